package io.pharos.app;

import org.jspecify.annotations.Nullable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Prints a shell completion script. */
@Command(
        name = "completion",
        description = "Prints the completion script for bash and zsh.",
        footer = "Usage in a shell: source <(pharos completion)",
        subcommands = NameCompletion.class,
        mixinStandardHelpOptions = true)
final class CompletionCommand implements Runnable {
    /** Asks the cluster where the generated function has no proposal. The line is split here, because bash also splits at a colon. */
    private static final String NAMES = """
            function _complete_pharos_with_names() {
              _complete_pharos "$@"
              local current=${COMP_WORDS[COMP_CWORD]} typed=${COMP_LINE:0:COMP_POINT} name
              if [[ -z ${COMPREPLY[*]} && $current != -* ]]; then
                COMPREPLY=()
                for name in $(xargs "${COMP_WORDS[0]}" completion names -- <<<"${typed%"$current"}" 2>/dev/null); do
                  [[ $name != "$current"* ]] || COMPREPLY+=("$name")
                done
              fi
            }
            complete -F _complete_pharos_with_names -o default pharos""";

    enum Shell {
        BASH,
        ZSH
    }

    @Spec
    private @Nullable CommandSpec spec;

    @Parameters(arity = "0..1", paramLabel = "SHELL", description = "bash or zsh; the same script serves both.")
    Shell shell = Shell.BASH;

    @Override
    public void run() {
        CommandLine line = VersionCommand.lineOf(spec);
        line.getOut().println(AutoComplete.bash("pharos", line.getParent()));
        line.getOut().println(NAMES);
    }
}

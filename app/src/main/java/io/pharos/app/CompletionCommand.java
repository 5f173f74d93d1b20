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
        mixinStandardHelpOptions = true)
final class CompletionCommand implements Runnable {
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
    }
}

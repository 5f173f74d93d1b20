package io.pharos.app;

import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.group.GroupAdmin;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.app.cli.ClientCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Parameters;

/** Prints the topics or groups that can follow the words of a command line, which begin with the program. The completion script runs it. */
@Command(name = "names", hidden = true)
final class NameCompletion extends ClientCommand {
    @Parameters(paramLabel = "WORD")
    private List<String> words = new ArrayList<>();

    /** Gives this command the connection options of the line that is being completed. */
    static String[] withConnection(String[] args) {
        List<String> typed = List.of(args);
        if (typed.size() < 3 || !typed.subList(0, 3).equals(List.of("completion", "names", "--"))) {
            return args;
        }
        List<String> all = new ArrayList<>(typed);
        all.addAll(2, ArgumentRewriter.sharedIn(typed));
        return all.toArray(String[]::new);
    }

    @Override
    protected int run() {
        Stream<String> names = switch (nextLabel()) {
            case "TOPIC" ->
                new TopicAdmin(admin()).list(Scope.ALL, false).value().stream().map(TopicAdmin.Summary::name);
            case "GROUP", "LANE" ->
                new GroupAdmin(admin())
                        .names(Scope.ALL).value().stream().filter(group -> !ResourceNames.isSystemGroup(group));
            default -> Stream.empty();
        };
        // The shell inserts a name as it is.
        names.filter(name -> name.matches("[\\w%.-]+")).forEach(commandLine().getOut()::println);
        return DONE;
    }

    /** The label of the value that the words call for next; empty if they call for none. */
    private String nextLabel() {
        CommandSpec command = commandLine().getCommandSpec().root();
        String[] line = Main.normalized(words.stream().skip(1).toArray(String[]::new));
        int given = 0;
        for (int i = 0; i < line.length; i++) {
            CommandLine verb = given == 0 ? command.subcommands().get(line[i]) : null;
            OptionSpec option = command.optionsMap().get(line[i]);
            if (verb != null) {
                command = verb.getCommandSpec();
            } else if (!line[i].startsWith("-")) {
                given++;
            } else if (option != null && option.arity().min() > 0) {
                // Shared options may have moved behind the last word.
                if (line[i].equals(words.getLast())) {
                    return option.paramLabel();
                }
                i++;
            }
        }
        int index = given;
        return command.positionalParameters().stream()
                .filter(parameter -> parameter.index().contains(index))
                .map(CommandLine.Model.ArgSpec::paramLabel)
                .findFirst()
                .orElse("");
    }
}

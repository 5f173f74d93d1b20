package io.pharos.app;

import io.pharos.testkit.ManualTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Generates the tables of commands and options in {@code commands.md} from the help texts. */
class CommandTablesTest {
    private static final String PAGE = "commands.md";

    /** The sections of the page by top-level command. The others are under "Cluster". */
    private static final Map<String, Set<String>> SECTIONS = Map.of(
            "## Load tests", Set.of("perf"),
            "## Topics", Set.of("topic"),
            "## Consumer groups", Set.of("group", "lite"),
            "## Messages and dead letters", Set.of("message", "transaction", "dlq"),
            "## Users", Set.of("user", "acl", "quota"));

    /** These have a table of their options, or start a server and have a page of their own. */
    private static final Set<String> UNLISTED =
            Set.of("produce", "consume", "standalone", "nameserver", "broker", "console");

    private final CommandLine root = new CommandLine(CommandSpec.create().name("pharos"));

    CommandTablesTest() {
        Main.commands().forEach((name, command) -> root.addSubcommand(name, command.get()));
    }

    @Test
    void everyCommandIsListedWithItsOptions() throws IOException {
        Map<String, List<String>> tables = new TreeMap<>();
        root.getSubcommands().values().stream()
                .distinct()
                .forEach(top -> runnable(top)
                        .filter(command -> !UNLISTED.contains(nameOf(command)))
                        .forEach(command -> tables.computeIfAbsent(sectionOf(top), absent -> new ArrayList<>())
                                .add(row(command))));

        for (Map.Entry<String, List<String>> table : tables.entrySet()) {
            new ManualTable(PAGE, table.getKey()).check(table.getValue());
        }
    }

    @Test
    void optionsAreDescribedAsInTheHelp() throws IOException {
        new ManualTable(PAGE, "## Common options").check(optionRows(commonOptions()));
        new ManualTable(PAGE, "| Option of `produce` | Meaning |").check(optionRows(ownOptions(command("produce"))));
        new ManualTable(PAGE, "| Option of `consume` | Meaning |").check(optionRows(ownOptions(command("consume"))));
    }

    private CommandSpec command(String name) {
        return root.getSubcommands().get(name).getCommandSpec();
    }

    /** {@code cluster} has no option of its own. */
    private Stream<OptionSpec> commonOptions() {
        return command("cluster").options().stream().filter(option -> !option.hidden() && !option.usageHelp());
    }

    /** Sorted, because reflection lists the options that are methods in any order. */
    private Stream<OptionSpec> ownOptions(CommandSpec command) {
        return command.options().stream()
                .sorted(Comparator.comparing(OptionSpec::longestName))
                .filter(option -> !option.hidden() && !option.usageHelp() && !option.versionHelp())
                .filter(option ->
                        commonOptions().noneMatch(common -> common.longestName().equals(option.longestName())));
    }

    private static String sectionOf(CommandLine top) {
        return SECTIONS.keySet().stream()
                .filter(section -> SECTIONS.get(section).contains(top.getCommandName()))
                .findAny()
                .orElse("## Cluster");
    }

    private static Stream<CommandSpec> runnable(CommandLine line) {
        CommandSpec command = line.getCommandSpec();
        boolean runs = line.getSubcommands().isEmpty()
                || !command.positionalParameters().isEmpty();
        return Stream.concat(
                runs && !command.usageMessage().hidden() ? Stream.of(command) : Stream.empty(),
                line.getSubcommands().values().stream().distinct().flatMap(CommandTablesTest::runnable));
    }

    private static String nameOf(CommandSpec command) {
        return command.qualifiedName().substring("pharos ".length());
    }

    private String row(CommandSpec command) {
        String required = Stream.concat(
                        command.positionalParameters().stream().map(CommandTablesTest::parameter),
                        ownOptions(command)
                                .filter(CommandTablesTest::isRequired)
                                .map(option -> option.longestName() + valueOf(option)))
                .map(word -> " " + word)
                .collect(Collectors.joining());
        String optional = ownOptions(command)
                .filter(option -> !isRequired(option))
                .map(option -> "`"
                        + (option.negatable() ? option.longestName().replace("--", "--[no-]") : option.longestName())
                        + "`")
                .collect(Collectors.joining(" "));
        return row(
                "`" + nameOf(command) + required + "`",
                optional,
                command.usageMessage().description()[0]);
    }

    private static String row(String... cells) {
        return Stream.of(cells)
                .map(cell -> cell.replace("|", "\\|").replace("%%", "%"))
                .collect(Collectors.joining(" | ", "| ", " |"));
    }

    private static boolean isRequired(OptionSpec option) {
        return option.required() && option.group() == null;
    }

    private static String parameter(ArgSpec parameter) {
        String label = parameter.paramLabel() + (parameter.isMultiValue() ? "..." : "");
        return parameter.required() ? label : "[" + label + "]";
    }

    private static String valueOf(OptionSpec option) {
        return option.arity().max() == 0 ? "" : " " + option.paramLabel();
    }

    private static List<String> optionRows(Stream<OptionSpec> options) {
        return options.map(option -> row(
                        "`" + String.join("`, `", option.names()) + valueOf(option) + "`",
                        String.join(" ", option.description())))
                .toList();
    }
}

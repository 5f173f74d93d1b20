package io.pharos.app;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Divides the commands of {@code pharos --help} by the reader's job. */
final class CommandSections {
    /** By the first command of each section, in the order of {@link Main#commands}. */
    private static final Map<String, String> HEADINGS = Map.of(
            "standalone", "Start servers",
            "produce", "Work with messages",
            "user", "Control access and settings",
            "cluster", "Check the cluster",
            "restart", "Change the cluster",
            "perf", "Other commands");

    private CommandSections() {}

    static void install(CommandLine root) {
        root.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, CommandSections::render);
    }

    private static String render(Help help) {
        List<String> lines = help.commandList().lines().toList();
        Map<String, String> pending = new LinkedHashMap<>(HEADINGS);
        StringBuilder text = new StringBuilder();
        for (String line : lines) {
            // The line of a command has its name at a fixed indent, possibly after the codes of a style.
            String plain = line.replaceAll("\u001B\\[[\\d;]*m", "");
            String heading =
                    plain.matches(" {2}\\S.*") ? pending.remove(plain.strip().split("[ ,]", 2)[0]) : null;
            if (heading != null) {
                text.append(String.format("%n%s:%n", heading));
            }
            text.append(line).append(System.lineSeparator());
        }
        return text.toString();
    }
}

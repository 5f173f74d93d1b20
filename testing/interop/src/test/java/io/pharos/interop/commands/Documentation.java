package io.pharos.interop.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.interop.peer.CommandRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The commands and options that a build documents. An <i>item</i> is {@code topic purge}, or {@code topic purge --before}. */
final class Documentation {
    private static final Pattern OPTIONS = Pattern.compile("(?m)^ {2,6}(-[^\\s=,]+(?:, -[^\\s=,]+)*)");
    private static final Pattern VERB = Pattern.compile("(?m)^  ([a-z][a-z-]*(?:, [a-z-]+)*)  ");
    private static final Pattern EXAMPLE = Pattern.compile("(?:^|[ `(]|\\./)pharos ([a-z][^`|#;&>]*)");

    /** Such an argument may have the options of another program. */
    private static final Pattern QUOTED = Pattern.compile("'[^']*'?|\\$\\([^)]*\\)?");

    /** For each command, the names of its options, each with the option's longest name. */
    private final Map<String, Map<String, String>> commands = new TreeMap<>();

    private final Set<String> items = new TreeSet<>();

    /** Reads the help texts of all commands. */
    Documentation(CommandRunner build) {
        readHelp(build, List.of());
    }

    private void readHelp(CommandRunner build, List<String> command) {
        CommandRunner.Result help = build.run(with(command, "--help"));
        String[] sections = (help.out() + help.err()).split("(?m)^Commands:$", 2);
        Map<String, String> options = new TreeMap<>();
        OPTIONS.matcher(sections[0]).results().forEach(found -> {
            List<String> names = List.of(found.group(1).split(", ", -1));
            String longest = names.get(names.size() - 1).replace("[no-]", "");
            for (String name : names) {
                options.put(name.replace("[no-]", ""), longest);
                options.put(
                        name.replace("[no-]", "no-"), name.contains("[no-]") ? name.replace("[no-]", "no-") : longest);
            }
        });
        String name = String.join(" ", command);
        commands.put(name, options);
        // A command that only groups verbs has no options but the help.
        if (!command.isEmpty() && (sections.length == 1 || options.size() > 2)) {
            items.add(name);
            options.values().forEach(option -> items.add(name + " " + option));
        }
        if (sections.length > 1) {
            VERB.matcher(sections[1]).results().forEach(found -> {
                List<String> verbs = List.of(found.group(1).split(", ", -1));
                readHelp(build, with(command, verbs.get(0)));
                verbs.forEach(alias -> commands.putIfAbsent(String.join(" ", with(command, alias)), Map.of()));
            });
        }
    }

    private static List<String> with(List<String> words, String last) {
        return Stream.concat(words.stream(), Stream.of(last)).toList();
    }

    /** Adds what the manual in a release's sources shows, which includes options that the help hides. */
    void readManual(Path sources) throws IOException {
        List<String> lines = new ArrayList<>(Files.readAllLines(sources.resolve("README.md")));
        try (Stream<Path> files = Files.walk(sources.resolve("docs"))) {
            for (Path page :
                    files.filter(file -> file.toString().endsWith(".md")).toList()) {
                lines.addAll(Files.readAllLines(page));
            }
        }
        List<String> shown = lines.stream()
                .flatMap(line -> EXAMPLE.matcher(line).results())
                .map(example -> List.of(QUOTED.matcher(example.group(1))
                        .replaceAll("TEXT")
                        .strip()
                        .split(" +", -1)))
                .filter(words -> items.contains(commandOf(words)))
                .flatMap(words -> itemsOf(words).stream())
                .toList();
        assertThat(shown).as("the examples of the manual").contains("topic create --queues");
        items.addAll(shown);
    }

    Set<String> items() {
        return items;
    }

    /** All names of all options, also the short ones, each after its command. */
    List<String> spellings() {
        return commands.entrySet().stream()
                .flatMap(command -> Stream.concat(Stream.of(""), command.getValue().keySet().stream())
                        .map(option -> (command.getKey() + " " + option).strip()))
                .toList();
    }

    /** The items that a command line uses, whether or not they are documented. */
    List<String> itemsOf(List<String> words) {
        String command = commandOf(words);
        Map<String, String> options = commands.getOrDefault(command, Map.of());
        return Stream.concat(
                        Stream.of(command),
                        words.stream()
                                .filter(word -> word.matches("--?[a-z].*"))
                                .map(word -> word.replaceFirst("[^\\w-].*", ""))
                                .map(option -> command + " " + options.getOrDefault(option, option)))
                .toList();
    }

    private String commandOf(List<String> words) {
        String verb = String.join(" ", words.subList(0, Math.min(2, words.size())));
        return commands.containsKey(verb) ? verb : words.get(0);
    }
}

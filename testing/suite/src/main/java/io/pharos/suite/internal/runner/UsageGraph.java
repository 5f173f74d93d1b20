package io.pharos.suite.internal.runner;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Which class uses which, in a finished build. A node is a source file, by the name of its class. A class uses:
 *
 * <ul>
 *   <li>the classes that its compiled code names;
 *   <li>the server's classes that name a request that it sends;
 *   <li>in a test, the commands whose lines it types.
 * </ul>
 */
final class UsageGraph {
    private static final Pattern SOURCE =
            Pattern.compile("(" + BuiltModule.NAME + ")/src/(main|test)/java/(.+)\\.java");
    private static final Pattern CLASS_NAME = Pattern.compile("io[./]pharos(?:[./]\\w+)+");
    private static final Pattern SERVER = Pattern.compile("io\\.pharos\\.(broker|nameserver|controller)\\..*");
    private static final Pattern COMMAND = Pattern.compile("@Command\\([^)]*?name = \"([\\w-]+)\"");
    private static final Pattern COMMAND_LINE = Pattern.compile("\"(?:pharos )?([a-z-]+)(?: ([a-z-]+))?[ \"]");

    private final Map<String, Node> nodes = new TreeMap<>();
    private final Map<String, Set<String>> users = new HashMap<>();

    private record Node(String name, String module, boolean isTestCode, String source, Set<String> references) {
        boolean isServer() {
            return !isTestCode && SERVER.matcher(name).matches();
        }

        boolean isProtocol() {
            return !isTestCode && module.equals("protocol");
        }

        boolean isRequest() {
            return isProtocol() && source.contains("RequestSpec<" + name.substring(name.lastIndexOf('.') + 1) + ">");
        }
    }

    UsageGraph(Path root) throws IOException {
        for (BuiltModule module : BuiltModule.allIn(root)) {
            read(module, "main", "classes");
            read(module, "test", "test-classes");
        }
        Set<String> requests =
                nodes.values().stream().filter(Node::isRequest).map(Node::name).collect(Collectors.toSet());
        for (Node node : nodes.values()) {
            for (String used : node.references()) {
                if (!requests.contains(used)) {
                    link(node.name(), used);
                } else if (node.isServer()) {
                    link(used, node.name());
                } else if (!node.isProtocol()) {
                    // The protocol's own lists of requests send none of them.
                    link(node.name(), used);
                }
            }
        }
        linkCommands(root);
    }

    /** The class of a path in the checkout, or an empty text if it is no Java source of a module. */
    static String classOf(String file) {
        Matcher source = SOURCE.matcher(file);
        return source.matches() ? source.group(3).replace('/', '.') : "";
    }

    Set<String> mainClasses() {
        return nodes.values().stream()
                .filter(node -> !node.isTestCode())
                .map(Node::name)
                .collect(Collectors.toSet());
    }

    boolean isTestCode(String name) {
        return nodes.containsKey(name) && nodes.get(name).isTestCode();
    }

    Set<String> usersOf(String name) {
        return users.getOrDefault(name, Set.of());
    }

    /** The classes whose source has a text. */
    Set<String> containing(String text) {
        return nodes.values().stream()
                .filter(node -> node.source().contains(text))
                .map(Node::name)
                .collect(Collectors.toSet());
    }

    /** The given classes, and the test code that uses one of them, directly or through other test code. */
    Set<String> withTestCodeThatUses(Collection<String> names) {
        Set<String> found = new HashSet<>(names);
        Deque<String> open = new ArrayDeque<>(names);
        while (!open.isEmpty()) {
            usersOf(open.pop()).stream()
                    .filter(user -> isTestCode(user) && found.add(user))
                    .forEach(open::push);
        }
        return found;
    }

    private void link(String user, String used) {
        if (!user.equals(used) && nodes.containsKey(used)) {
            users.computeIfAbsent(used, unused -> new TreeSet<>()).add(user);
        }
    }

    /** A line names a command by its first word, and a subcommand by its second. */
    private void linkCommands(Path root) {
        Map<String, Set<String>> commands = new HashMap<>();
        for (Node node : nodes.values()) {
            Matcher command = COMMAND.matcher(node.source());
            if (!node.isTestCode() && node.module().equals("app") && command.find()) {
                commands.computeIfAbsent(command.group(1), unused -> new HashSet<>())
                        .add(node.name());
            }
        }
        Map<String, Boolean> hasCommands = new HashMap<>();
        for (Node node : nodes.values()) {
            if (node.isTestCode()
                    && hasCommands.computeIfAbsent(
                            node.module(), module -> new BuiltModule(root, module).uses(root.resolve("app")))) {
                COMMAND_LINE
                        .matcher(node.source())
                        .results()
                        .flatMap(line -> Stream.of(line.group(1), line.group(2)))
                        .flatMap(word -> commands.getOrDefault(word, Set.of()).stream())
                        .forEach(command -> link(node.name(), command));
            }
        }
    }

    /** Starts from the sources, because the classes of a deleted one can stay in {@code target}. */
    private void read(BuiltModule module, String kind, String output) throws IOException {
        Path sources = module.directory().resolve("src").resolve(kind).resolve("java");
        if (!Files.isDirectory(sources)) {
            return;
        }
        Map<String, Node> read = new HashMap<>();
        for (Path file : filesIn(sources, ".java")) {
            String name = nameOf(sources.relativize(file));
            String source = new String(Files.readAllBytes(file), UTF_8);
            read.put(name, new Node(name, module.name(), kind.equals("test"), source, new HashSet<>()));
        }
        Path classes = module.directory().resolve("target").resolve(output);
        for (Path file : filesIn(classes, ".class")) {
            Node node = read.get(nameOf(classes.relativize(file)));
            if (node != null) {
                // A class file has the names of all classes that it uses as plain text.
                CLASS_NAME
                        .matcher(Files.readString(file, ISO_8859_1))
                        .results()
                        .map(MatchResult::group)
                        .forEach(name -> node.references().add(name.replace('/', '.')));
            }
        }
        nodes.putAll(read);
    }

    /** A nested class counts as its top-level class. */
    private static String nameOf(Path file) {
        return file.toString().replaceFirst("[$.].*", "").replace(File.separatorChar, '.');
    }

    private static List<Path> filesIn(Path directory, String suffix) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(suffix)).toList();
        }
    }
}

package io.pharos.suite.internal.runner;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Decides which tests a set of changed files can affect, for {@code ./verify --changed}.
 *
 * <ul>
 *   <li>Any file: the tests that name it, directly or through other test sources of their module.
 *   <li>Main code or a POM: the unit tests of its module, and of the modules that use it.
 *   <li>A subject of the broker, such as {@code pop}: the broker's unit tests, other unit tests that mention the subject, and
 *       integration tests that have it in their name. Other modules reach a subject only through its requests.
 *   <li>A page of the manual: also the unit tests that read any page.
 * </ul>
 *
 * A cluster test runs only if its own source has changed.
 */
final class Changes {
    private static final Pattern BROKER_SUBJECT = Pattern.compile("broker/src/main/java/io/pharos/broker/(\\w+)/.*");
    private static final Pattern BUILD_OF_MODULE = Pattern.compile("([\\w-]+)/(src/main/.*|pom\\.xml)");

    private final Path root;
    private final List<String> files;
    private final Map<String, Map<String, String>> sourcesByModule = new HashMap<>();
    private final Map<String, List<String>> namesByModule = new HashMap<>();

    /** The files are relative to the root. */
    Changes(Path root, List<String> files) {
        this.root = root;
        this.files = files;
    }

    boolean affect(TestClass test) {
        String path = test.module() + "/src/test/java/" + test.name().replace('.', '/') + ".java";
        if (files.contains(path)) {
            return true;
        }
        String source = sources(test.module()).getOrDefault(path, "");
        return !test.isCluster()
                && (names(source, changedNames(test.module()))
                        || files.stream().anyMatch(file -> affects(file, test, source)));
    }

    private boolean affects(String file, TestClass test, String source) {
        Matcher subject = BROKER_SUBJECT.matcher(file);
        if (subject.matches() && !subject.group(1).equals("internal")) {
            String text = test.isUnit() ? source : test.simpleName();
            return (test.isUnit() && test.module().equals("broker"))
                    || text.toLowerCase(Locale.ROOT).contains(subject.group(1));
        }
        if (!test.isUnit()) {
            return false;
        }
        Matcher module = BUILD_OF_MODULE.matcher(file);
        if (module.matches()) {
            return new BuiltModule(root.resolve(test.module())).uses(root.resolve(module.group(1)));
        }
        return file.equals("pom.xml")
                || file.startsWith(test.module() + "/src/test/resources/")
                || (file.endsWith(".md") && source.contains(".md"));
    }

    /** The names of the changed files, and of the module's test sources that use one of them. */
    private List<String> changedNames(String module) {
        return namesByModule.computeIfAbsent(module, unused -> {
            List<String> names = new ArrayList<>(files.stream()
                    .filter(file -> !file.contains("/src/test/java/") || file.startsWith(module + "/"))
                    .filter(file -> file.contains(".") && !file.endsWith("pom.xml"))
                    .map(Changes::nameOf)
                    .toList());
            List<String> added = files.stream()
                    .filter(file -> file.startsWith(module + "/src/test/java/"))
                    .map(Changes::nameOf)
                    .toList();
            while (!added.isEmpty()) {
                List<String> previous = added;
                added = sources(module).entrySet().stream()
                        .filter(source ->
                                !names.contains(nameOf(source.getKey())) && names(source.getValue(), previous))
                        .map(source -> nameOf(source.getKey()))
                        .toList();
                names.addAll(added);
            }
            return names;
        });
    }

    private static String nameOf(String file) {
        return Path.of(file).getFileName().toString().replaceFirst("\\.java$", "");
    }

    private static boolean names(String source, List<String> names) {
        return names.stream()
                .anyMatch(name -> source.contains(name)
                        && Pattern.compile("\\b" + Pattern.quote(name) + "\\b")
                                .matcher(source)
                                .find());
    }

    private Map<String, String> sources(String module) {
        return sourcesByModule.computeIfAbsent(module, unused -> {
            Map<String, String> sources = new HashMap<>();
            try (Stream<Path> paths = Files.walk(root.resolve(module).resolve("src/test/java"))) {
                for (Path path : paths.filter(Files::isRegularFile).toList()) {
                    sources.put(root.relativize(path).toString(), Files.readString(path));
                }
            } catch (IOException e) {
                throw new UncheckedIOException("cannot read the tests of " + module, e);
            }
            return sources;
        });
    }
}

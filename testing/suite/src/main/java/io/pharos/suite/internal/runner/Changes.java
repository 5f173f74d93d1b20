package io.pharos.suite.internal.runner;

import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Selects the tests for changed files, for {@code ./verify --changed}. design/testing.md lists the rules. */
final class Changes {
    static final int CLOSEST_UNIT_TESTS = 40;
    static final int CLOSEST_INTEGRATION_TESTS = 16;

    private static final Pattern BUILD_OF_MODULE =
            Pattern.compile("(" + BuiltModule.NAME + ")/(src/main/.*|pom\\.xml)");
    private static final Pattern BUILD_OF_ALL = Pattern.compile("pom\\.xml|\\.mvn/.*");

    private final Path root;
    private final List<TestClass> tests;
    private final UsageGraph graph;
    private final Relevance relevance;

    Changes(Path root, List<TestClass> tests) throws IOException {
        this.root = root;
        this.tests = tests;
        this.graph = new UsageGraph(root);
        this.relevance = new Relevance(graph);
    }

    /** The files are relative to the root. A cluster test runs only if its own source has changed. */
    List<TestClass> affectedBy(List<String> files) {
        Set<TestClass> selected = new HashSet<>();
        for (String file : files) {
            String name = UsageGraph.classOf(file);
            Stream<TestClass> affected = name.isEmpty()
                    ? ofOtherFile(file)
                    : file.contains("/src/test/") ? usersOf(Set.of(name)) : ofMainClass(file, name);
            affected.filter(test -> !test.isCluster() || test.name().equals(name))
                    .forEach(selected::add);
        }
        return tests.stream().filter(selected::contains).toList();
    }

    private Stream<TestClass> ofMainClass(String file, String name) {
        List<TestClass> ranked = relevance.rank(name, tests).stream()
                .filter(test -> !test.isCluster() && !test.tags().contains(Tags.SOAK))
                .toList();
        Set<String> architectureTests = graph.containing("import com.tngtech.archunit");
        return Stream.of(
                        where(test -> graph.usersOf(name).contains(test.name())),
                        unitTests(test -> file.startsWith(test.module() + "/")),
                        unitTests(test -> architectureTests.contains(test.name())),
                        ranked.stream().filter(TestClass::isUnit).limit(CLOSEST_UNIT_TESTS),
                        ranked.stream().filter(test -> !test.isUnit()).limit(CLOSEST_INTEGRATION_TESTS))
                .flatMap(selected -> selected);
    }

    private Stream<TestClass> ofOtherFile(String file) {
        Matcher module = BUILD_OF_MODULE.matcher(file);
        if (module.matches()) {
            Path changed = root.resolve(module.group(1));
            return unitTests(test -> new BuiltModule(root, test.module()).uses(changed));
        }
        if (BUILD_OF_ALL.matcher(file).matches()) {
            return unitTests(test -> true);
        }
        String name = Path.of(file).getFileName().toString();
        // The name of a script, such as "pharos", is also a common word.
        Set<String> readers = graph.containing(name.contains(".") ? name : "\"" + name + "\"");
        Set<String> pageReaders = name.endsWith(".md") ? graph.containing(".md") : Set.of();
        return Stream.concat(
                usersOf(readers.stream().filter(graph::isTestCode).toList()),
                unitTests(test ->
                        pageReaders.contains(test.name()) || file.startsWith(test.module() + "/src/test/resources/")));
    }

    private Stream<TestClass> usersOf(Collection<String> testCode) {
        Set<String> users = graph.withTestCodeThatUses(testCode);
        return where(test -> users.contains(test.name()));
    }

    private Stream<TestClass> unitTests(Predicate<TestClass> condition) {
        return where(test -> test.isUnit() && condition.test(test));
    }

    private Stream<TestClass> where(Predicate<TestClass> condition) {
        return tests.stream().filter(condition);
    }
}

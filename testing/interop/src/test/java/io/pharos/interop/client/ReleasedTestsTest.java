package io.pharos.interop.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.interop.peer.PreviousBuild;
import io.pharos.suite.internal.Tags;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Runs the last release's tests of the public API of the client and the starter against this build. */
@Tag(Tags.INTEGRATION)
class ReleasedTestsTest {
    /** The tests that expect a wrong result, each with that result. No other reason excuses a test. */
    private static final Map<String, String> CORRECTED = Map.of();

    private static final Pattern INTERNAL = Pattern.compile("import io\\.pharos\\.(client|spring)\\.internal\\.");

    /** The import of a type that the manual does not promise. Its group is the top-level class. */
    private static final Pattern UNPROMISED = Pattern.compile(
            "import (?:static )?(?!io\\.pharos\\.(?:client(?:\\.(?:message|producer|consumer|error|metrics))?|admin|junit|spring)\\.[A-Z])"
                    + "(io\\.pharos(?:\\.[a-z]\\w*)+\\.[A-Z]\\w*)");

    @TempDir
    private Path directory;

    /** The others run in their own modules, where they still have every line. */
    @ParameterizedTest
    @CsvSource({"client, client", "spring-boot-starter, spring"})
    void testsThatWereEditedSinceTheLastReleasePassAsReleased(String module, String subpackage) throws Exception {
        PreviousBuild.LAST_RELEASE.unpack(directory);
        Path sources = directory.resolve(module + "/src/test/java");
        Path target = Path.of("../..", module, "target").toAbsolutePath();
        String classes = Files.createDirectory(directory.resolve("classes")).toString();
        String classPath = String.join(
                File.pathSeparator,
                classes,
                sources.resolveSibling("resources").toString(),
                target.resolve("pharos-" + module + "-" + System.getProperty("pharos.version") + ".jar")
                        .toString(),
                Files.readString(target.resolve("test.classpath")).strip());
        updateFilesWithRenamedTypes(sources, classPath);
        List<Path> tests = select(sources.resolve("io/pharos/" + subpackage));
        if (tests.isEmpty()) {
            return;
        }
        List<String> javac = new ArrayList<>(List.of(
                "-parameters",
                "-proc:none",
                "-encoding",
                "UTF-8",
                "-d",
                classes,
                "-cp",
                classPath,
                "-sourcepath",
                sources.toString()));
        tests.forEach(test -> javac.add(test.toString()));
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, errors, errors, javac.toArray(String[]::new)))
                .as("%s", errors)
                .isZero();

        List<String> java = new ArrayList<>(List.of(
                System.getProperty("java.home") + "/bin/java",
                "@" + target.resolve("test-classes/test-jvm.options"),
                "-cp",
                classPath + File.pathSeparator + Path.of("target/test-classes").toAbsolutePath(),
                Child.class.getName()));
        java.addAll(CORRECTED.keySet());
        tests.forEach(test -> java.add(
                sources.relativize(test).toString().replace(".java", "").replace('/', '.')));
        Path log = Path.of("target", "released-" + module + ".log").toAbsolutePath();
        // Some tests compare the code with the manual, which must be today's.
        Process process = new ProcessBuilder(java)
                .directory(Path.of("../..", module).toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor(20, TimeUnit.MINUTES) && process.exitValue() == 0)
                    .as("the tests pass; see the end of %s", log)
                    .isTrue();
        } finally {
            process.destroyForcibly();
        }
    }

    /**
     * A type outside the promise may be renamed, moved or deleted. A released file that imports such a type no longer compiles, so
     * today's version of the file takes its place. A missing type of the public API still fails the compilation.
     */
    private void updateFilesWithRenamedTypes(Path sources, String classPath) throws IOException {
        List<URL> entries = new ArrayList<>();
        for (String entry : classPath.split(File.pathSeparator, -1)) {
            entries.add(Path.of(entry).toUri().toURL());
        }
        try (URLClassLoader build = new URLClassLoader(entries.toArray(URL[]::new), null);
                Stream<Path> files = Files.walk(sources)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                boolean lacksType = UNPROMISED
                        .matcher(Files.readString(file))
                        .results()
                        .map(found -> found.group(1).replace('.', '/'))
                        .anyMatch(type -> build.findResource(type + ".class") == null
                                && !Files.exists(sources.resolve(type + ".java")));
                if (lacksType && Files.exists(todays(file))) {
                    Files.copy(todays(file), file, StandardCopyOption.REPLACE_EXISTING);
                }
            }
        }
    }

    private Path todays(Path released) {
        return Path.of("../..").resolve(directory.relativize(released));
    }

    /** The tests in subpackages use package-private types. An edited fixture selects all tests. */
    private List<Path> select(Path tests) throws IOException {
        List<Path> all = new ArrayList<>();
        List<Path> edited = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(tests, "*.java")) {
            for (Path file : files) {
                if (INTERNAL.matcher(Files.readString(file)).find()) {
                    continue;
                }
                if (file.toString().endsWith("Test.java")) {
                    all.add(file);
                }
                if (!hasAllLines(todays(file), file)) {
                    edited.add(file);
                }
            }
        }
        assertThat(all).isNotEmpty();
        return all.containsAll(edited) ? edited : all;
    }

    /** New imports and new members are no edit, but a new line within a member is one. */
    private static boolean hasAllLines(Path current, Path released) throws IOException {
        String text = Files.exists(current) ? Files.readString(current) : "";
        String members = Files.readString(released)
                .replaceFirst("(?s).*\nimport [^\n]*\n", "")
                .replaceFirst("}\\s*$", "");
        return Stream.of(members.split("\n(?= {4}\\S)(?<=\n\n)", -1)).allMatch(text::contains);
    }

    /** Runs the classes in its arguments, without the methods that further arguments name as {@code CLASS#METHOD}. */
    static final class Child {
        private Child() {}

        public static void main(String[] args) {
            List<String> names = List.of(args);
            PostDiscoveryFilter corrected =
                    test -> FilterResult.includedIf(!(test.getSource().orElse(null) instanceof MethodSource method
                            && names.contains(method.getClassName() + "#" + method.getMethodName())));
            SummaryGeneratingListener listener = new SummaryGeneratingListener();
            LauncherFactory.create()
                    .execute(
                            LauncherDiscoveryRequestBuilder.request()
                                    .selectors(names.stream()
                                            .filter(name -> !name.contains("#"))
                                            .map(DiscoverySelectors::selectClass)
                                            .toList())
                                    .filters(corrected, TagFilter.excludeTags(Tags.SOAK))
                                    .build(),
                            listener);
            PrintWriter out = new PrintWriter(System.out, true, UTF_8);
            listener.getSummary().printFailuresTo(out, 10);
            listener.getSummary().printTo(out);
            System.exit(
                    listener.getSummary().getTotalFailureCount() == 0
                                    && listener.getSummary().getTestsSucceededCount() > 0
                            ? 0
                            : 1);
        }
    }
}

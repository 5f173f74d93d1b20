package io.pharos.interop.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.interop.peer.PreviousBuild;
import io.pharos.suite.internal.Tags;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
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

/** Runs an earlier release's tests of the public API of the client and the starter against this build. */
@Tag(Tags.INTEGRATION)
class ReleasedTestsTest {
    /** The tests that expect a wrong result, each with that result. No other reason excuses a test. */
    private static final Map<PreviousBuild, Map<String, String>> CORRECTED = Map.of(
            PreviousBuild.RELEASE_1_2_0,
            Map.of(
                    "io.pharos.spring.ExhaustedChecksTest#ownCheckerDecidesAfterASlowStartup",
                    "The broker discarded a committed transaction while its checker could not decide.",
                    "io.pharos.spring.DeclarationsTest#declarationMovesNoKeys",
                    "A used topic kept fewer queues than declared, unlike on 1.1.0.",
                    "io.pharos.spring.DeclarationsTest#stoppedBrokerDelaysOnlyWhatIsMissing",
                    "One broker group that was down kept an application with a new topic from starting."),
            PreviousBuild.RELEASE_1_1_0,
            Map.of(
                    "io.pharos.spring.DeclarationsTest#stoppedBrokerDelaysOnlyWhatIsMissing",
                    "One broker group that was down kept an application with a new topic from starting.",
                    "io.pharos.spring.TransactionTableTest#errorThatIsCaughtDuringTheCommitDeliversNothing",
                    "A commit returned normally, although the database had aborted it and its message was dropped."));

    private static final Pattern INTERNAL = Pattern.compile("import io\\.pharos\\.(client|spring)\\.internal\\.");

    @TempDir
    private Path directory;

    /** The others run in their own modules, where they still have every line. */
    @ParameterizedTest
    @CsvSource({"client, client", "spring-boot-starter, spring"})
    void testsThatWereEditedSinceTheLastReleasePassAsReleased(String module, String subpackage) throws Exception {
        run(PreviousBuild.LAST_RELEASE, module, subpackage);
    }

    @Tag(Tags.SOAK)
    @ParameterizedTest
    @CsvSource({
        "RELEASE_1_3_0, client, client",
        "RELEASE_1_3_0, spring-boot-starter, spring",
        "RELEASE_1_2_0, client, client",
        "RELEASE_1_2_0, spring-boot-starter, spring",
        "RELEASE_1_1_0, client, client",
        "RELEASE_1_1_0, spring-boot-starter, spring"
    })
    void testsThatWereEditedSinceAnEarlierReleasePassAsReleased(PreviousBuild release, String module, String subpackage)
            throws Exception {
        run(release, module, subpackage);
    }

    private void run(PreviousBuild release, String module, String subpackage) throws Exception {
        release.unpack(directory);
        Path sources = directory.resolve(module + "/src/test/java");
        List<Path> tests = select(sources.resolve("io/pharos/" + subpackage));
        if (tests.isEmpty()) {
            return;
        }
        Path target = Path.of("../..", module, "target").toAbsolutePath();
        String classes = Files.createDirectory(directory.resolve("classes")).toString();
        String classPath = String.join(
                File.pathSeparator,
                classes,
                sources.resolveSibling("resources").toString(),
                target.resolve("pharos-" + module + "-" + System.getProperty("pharos.version") + ".jar")
                        .toString(),
                Files.readString(target.resolve("test.classpath")).strip());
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
        java.addAll(CORRECTED.getOrDefault(release, Map.of()).keySet());
        tests.forEach(test -> java.add(
                sources.relativize(test).toString().replace(".java", "").replace('/', '.')));
        Path log = Path.of("target", release + "-" + module + ".log").toAbsolutePath();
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
                if (!hasAllLines(Path.of("../..").resolve(directory.relativize(file)), file)) {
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

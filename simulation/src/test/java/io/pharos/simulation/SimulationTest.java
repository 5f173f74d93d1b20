package io.pharos.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.pharos.suite.internal.Prerequisites;
import io.pharos.suite.internal.Soak;
import io.pharos.suite.internal.Tags;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link SimulationMain} on JDK 25, and reports each of its results as a test. */
@Tag(Tags.INTEGRATION)
@Tag(Tags.SCALED)
class SimulationTest {
    private static final long MINUTES_PER_JVM = 15;

    /** More than a search can play. */
    private static final long SEEDS_PER_MINUTE = 1_000;

    @TestFactory
    List<DynamicTest> simulation(@TempDir Path directory) throws Exception {
        Optional<Path> jdk = SimulationJvm.findJdk25();
        Prerequisites.require(jdk.isPresent(), "the simulation", "it needs JDK 25; install it, or set JAVA25_HOME");
        List<DynamicTest> tests = new ArrayList<>();
        for (List<String> options : jvmOptions()) {
            tests.addAll(run(SimulationJvm.prepare(jdk.orElseThrow(), directory, SimulationMain.class, options)));
        }
        return tests;
    }

    /** A killed process frees none of its memory and files, so a long search takes several JVMs, one after the other. */
    private static List<List<String>> jvmOptions() {
        if (!Soak.isRunning() || System.getProperty("scenario") != null) {
            return List.of(List.of());
        }
        long minutes = Long.getLong("minutes", 10);
        return LongStream.iterate(0, passed -> passed < minutes, passed -> passed + MINUTES_PER_JVM)
                .mapToObj(passed -> List.of(
                        "-Dminutes=" + Math.min(MINUTES_PER_JVM, minutes - passed),
                        "-Dseed=" + (Soak.seed() + passed * SEEDS_PER_MINUTE)))
                .toList();
    }

    private static List<DynamicTest> run(ProcessBuilder prepared) throws IOException, InterruptedException {
        Process jvm = prepared.start();
        List<DynamicTest> tests = new ArrayList<>();
        StringBuilder output = new StringBuilder();
        try (BufferedReader lines = jvm.inputReader(UTF_8)) {
            for (String line; (line = lines.readLine()) != null; ) {
                System.out.println(line);
                if (line.startsWith(SimulationMain.PASSED) || line.startsWith(SimulationMain.FAILED)) {
                    tests.add(result(line.split(" ", 2)[1], line.startsWith(SimulationMain.PASSED), output.toString()));
                    output.setLength(0);
                } else {
                    output.append(line).append('\n');
                }
            }
            tests.add(result("the simulation ends", jvm.waitFor() == 0 && !tests.isEmpty(), output.toString()));
        } finally {
            jvm.destroyForcibly();
        }
        return tests;
    }

    @Test
    void contributorsGuideShowsAScenarioThatRuns() throws IOException {
        String scenario = Files.readString(Path.of("src/test/resources/scenarios/fixed/dead-group-after-move.txt"));

        assertThat(Path.of("../CONTRIBUTING.md")).content(UTF_8).contains(scenario.replaceFirst("#.*\n", "") + "```");
    }

    private static DynamicTest result(String name, boolean hasPassed, String output) {
        return dynamicTest(
                name,
                () -> assertThat(hasPassed)
                        .withFailMessage("%s%n%s", name, output)
                        .isTrue());
    }
}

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
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link SimulationMain} in a JVM of its own, and reports each of its results as a test. */
@Tag(Tags.INTEGRATION)
@Tag(Tags.SCALED)
class SimulationTest {
    @TestFactory
    List<DynamicTest> simulation(@TempDir Path directory) throws Exception {
        Prerequisites.require(Runtime.version().feature() == 25, "the simulation", "it uses internals of JDK 25");
        return Soak.isRunning() && System.getProperty("scenario") == null
                ? search(directory)
                : run(SimulationJvm.prepare(directory, SimulationMain.class, List.of()));
    }

    /** A long search takes several JVMs, one after the other. */
    private static List<DynamicTest> search(Path directory) throws Exception {
        List<DynamicTest> tests = new ArrayList<>();
        long minutes = Long.getLong("minutes", 10);
        long startNanos = System.nanoTime();
        for (long seed = Soak.seed(), left = minutes; left > 0; seed += SimulationMain.RUNS_PER_JVM) {
            List<String> options = List.of("-Dminutes=" + left, "-Dseed=" + seed);
            tests.addAll(run(SimulationJvm.prepare(directory, SimulationMain.class, options)));
            left = minutes - Duration.ofNanos(System.nanoTime() - startNanos).toMinutes();
        }
        return tests;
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

        assertThat(Path.of("../../design/testing.md"))
                .content(UTF_8)
                .contains(scenario.replaceFirst("#.*\n", "") + "```");
    }

    private static DynamicTest result(String name, boolean hasPassed, String output) {
        return dynamicTest(
                name,
                () -> assertThat(hasPassed)
                        .withFailMessage("%s%n%s", name, output)
                        .isTrue());
    }
}

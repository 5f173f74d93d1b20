package io.pharos.simulation;

import io.pharos.simulation.run.Run;
import io.pharos.simulation.scenario.Scenario;
import io.pharos.suite.internal.Soak;
import io.prometheus.metrics.core.util.Scheduler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.apache.rocketmq.logging.org.slf4j.LoggerFactory;

/** The main class of the simulation's JVM. It prints a line for each result, which {@link SimulationTest} reads. */
public final class SimulationMain {
    static final String PASSED = "PASSED ";
    static final String FAILED = "FAILED ";

    /** A killed process frees none of its memory and files, so a search ends after this many runs, with those that shrink a fault. */
    static final int RUNS_PER_JVM = 40;

    private static final Path SCENARIOS = Path.of("src/test/resources/scenarios");
    private static final int FIXED_SEEDS = 4;

    private final Search search = new Search(Duration.ofSeconds(Long.getLong("shrink", Soak.count(0, 120))));

    private SimulationMain() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        startSharedThreads();
        Watchdog.start();
        new SimulationMain().run();
        // Some libraries have started real threads.
        System.exit(0);
    }

    /** These threads exist once in a JVM. As simulated ones, they would make the first run differ from the others. */
    private static void startSharedThreads() throws InterruptedException {
        Scheduler.awaitInitialization();
        var unused = LoggerFactory.getILoggerFactory();
    }

    private void run() throws IOException {
        String files = System.getProperty("scenario");
        if (files != null) {
            Stream.of(files.split(",", -1)).forEach(file -> report(file, () -> replay(Path.of(file))));
        } else if (Soak.isRunning()) {
            Duration time = Duration.ofMinutes(Long.getLong("minutes", 10));
            for (long seed = Soak.seed();
                    search.realTime().compareTo(time) < 0 && search.runs() < RUNS_PER_JVM;
                    seed++) {
                playSeed(seed);
            }
        } else if (Long.getLong("seed") != null) {
            playSeed(Soak.seed());
        } else {
            runFixedTests();
        }
        search.summary().forEach(System.out::println);
    }

    private void runFixedTests() throws IOException {
        SimulatorChecks.all()
                .forEach((name, check) -> report(name, () -> {
                    check.run();
                    return true;
                }));
        for (Path file : list(SCENARIOS.resolve("fixed"))) {
            report("the scenario " + nameOf(file), () -> replay(file));
        }
        Soak.seeds(FIXED_SEEDS, 0).forEach(this::playSeed);
    }

    private void playSeed(long seed) {
        report("seed " + seed, () -> search.playSeed(seed));
    }

    private boolean replay(Path file) throws IOException {
        Run.Result result = search.play(read(file), Soak.seed());
        result.findings().forEach(System.out::println);
        System.out.println("History: " + Search.save("replay-" + nameOf(file), result));
        return result.findings().isEmpty();
    }

    private static Scenario read(Path file) throws IOException {
        return Scenario.parse(Files.readString(file));
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        }
    }

    private static String nameOf(Path file) {
        return file.getFileName().toString().replace(".txt", "");
    }

    private static void report(String name, Callable<Boolean> test) {
        boolean hasPassed = false;
        try {
            hasPassed = test.call();
        } catch (Exception | AssertionError failure) {
            failure.printStackTrace(System.out);
        }
        System.out.println((hasPassed ? PASSED : FAILED) + name);
    }
}

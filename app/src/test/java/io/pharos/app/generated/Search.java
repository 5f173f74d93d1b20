package io.pharos.app.generated;

import static org.junit.jupiter.api.Assertions.assertAll;

import io.pharos.app.generated.cluster.Outage;
import io.pharos.app.generated.cluster.Topology;
import io.pharos.base.Clock;
import io.pharos.suite.internal.Soak;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Runs the programs of a topology: fixed seeds, fresh ones for a time, or the one that a failure has printed. */
final class Search {
    private static final Duration SHRINK_TIME = Duration.ofSeconds(Long.getLong("shrink", 300));
    private static final double SOAK_MINUTES = Double.parseDouble(System.getProperty("minutes", "2"));

    /** The name of a step's record. A search skips the seeds whose programs lack it. */
    private static final String REQUIRED_STEP = System.getProperty("with");

    private final Class<?> test;
    private final Topology topology;
    private final Path directory;
    private final PairCoverage pairs;
    private final CrossingCoverage crossings = new CrossingCoverage();
    private final Map<String, Integer> skipped = new TreeMap<>();

    /** The first failure of each signature. */
    private final Map<String, AssertionError> failures = new LinkedHashMap<>();

    private long cpuNanos;
    private int programs;
    private long steps;

    /** {@code test} is the class that replays a failure. */
    Search(Class<?> test, Topology topology, Path directory) {
        this.test = test;
        this.topology = topology;
        this.directory = directory;
        pairs = new PairCoverage(topology);
    }

    /** Throws at the end if there were new disagreements, and prints each at once. An ordinary run takes this many fixed seeds. */
    void run(int fixedSeeds) {
        run(fixedSeeds, Generator::generate);
    }

    /** The same with other programs. */
    void run(int fixedSeeds, BiFunction<Topology, Long, Program> generator) {
        if (!System.getProperty("topology", topology.name()).equals(topology.name())) {
            return;
        }
        long start = Clock.system().monotonicNanos();
        Duration limit = Duration.ofSeconds(Math.round(SOAK_MINUTES * 60));
        Soak.seeds(fixedSeeds, Integer.MAX_VALUE)
                .takeWhile(seed -> !Soak.isRunning() || since(start).compareTo(limit) < 0)
                .forEach(seed -> check(seed, generator.apply(topology, seed)));
        System.out.printf(
                "generated user topology=[%s] programs=[%d] steps=[%d] seconds=[%d] stepsPerCpuSecond=[%.0f] pairs=[%s]%n",
                topology, programs, steps, since(start).toSeconds(), steps * 1e9 / cpuNanos, pairs);
        System.out.printf("generated user combinations=[%s] skippedSteps=%s%n", crossings, skipped);
        assertAll(failures.values().stream().map(failure -> () -> {
            throw failure;
        }));
        pairs.check();
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(Clock.system().monotonicNanos() - nanos);
    }

    /** That of the whole process, with all servers. */
    private static long cpuNanos() {
        return ProcessHandle.current()
                .info()
                .totalCpuDuration()
                .orElse(Duration.ZERO)
                .toNanos();
    }

    private void check(long seed, Program program) {
        if (REQUIRED_STEP != null
                && program.steps().stream()
                        .noneMatch(step -> step.getClass().getSimpleName().equals(REQUIRED_STEP))) {
            return;
        }
        String keep = System.getProperty("keep");
        long cpuBefore = cpuNanos();
        Run run = Run.of(
                keep == null ? program : program.keeping(parse(keep)), directory, Run.PATIENCE, failures.keySet());
        cpuNanos += cpuNanos() - cpuBefore;
        programs++;
        steps += run.transcript().size();
        pairs.add(run.history());
        crossings.add(run.history());
        IntStream.range(0, program.steps().size())
                .filter(index -> !run.taken().contains(index))
                .forEach(index ->
                        skipped.merge(program.steps().get(index).getClass().getSimpleName(), 1, Integer::sum));
        if (run.disagreement() == null || failures.containsKey(run.signature())) {
            return;
        }
        AssertionError failure =
                keep == null ? shrunk(seed, program, run) : failure(seed, program.outage(), parse(keep), run);
        failures.put(run.signature(), failure);
        System.out.printf("%s, in program %d: %s%n", run.signature(), programs, failure.getMessage());
    }

    private static List<Integer> parse(String indexes) {
        return Stream.of(indexes.split(",", -1)).map(Integer::valueOf).toList();
    }

    /** Shrinking waits only briefly for a view, so its result may fail only because the machine is busy. It then does not count. */
    private AssertionError shrunk(long seed, Program program, Run first) {
        long start = Clock.system().monotonicNanos();
        AtomicReference<Run> smallest = new AtomicReference<>(first);
        List<Integer> kept = Shrinker.shrink(program, first.taken(), candidate -> {
            if (since(start).compareTo(SHRINK_TIME) > 0) {
                return false;
            }
            Run run = Run.of(candidate, directory, Run.SHORT_PATIENCE);
            if (run.failsLike(first)) {
                smallest.set(run);
            }
            return run.failsLike(first);
        });
        if (!Run.of(program.keeping(kept), directory, Run.PATIENCE).failsLike(first)) {
            return failure(seed, program.outage(), first.taken(), first);
        }
        AssertionError failure = failure(seed, program.outage(), kept, smallest.get());
        if (!smallest.get().signature().equals(first.signature())) {
            failure.addSuppressed(
                    new AssertionError("The shrunk program fails in another kind of step. The whole one was:%n%s"
                            .formatted(first.report())));
        }
        return failure;
    }

    private AssertionError failure(long seed, Outage outage, List<Integer> kept, Run run) {
        String keep = kept.stream().map(String::valueOf).collect(Collectors.joining(","));
        String replay = "./verify --test %s -Dtopology=%s -Dseed=%d -Dkeep=%s -Dpatience=2"
                .formatted(test.getSimpleName(), topology, seed, keep);
        return new AssertionError(
                "seed %d, with the outage %s, disagrees with the manual:%n%s%nReplay it with: %s"
                        .formatted(seed, outage, run.report(), replay),
                run.disagreement().getCause());
    }
}

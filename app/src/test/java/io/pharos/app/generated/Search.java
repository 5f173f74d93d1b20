package io.pharos.app.generated;

import io.pharos.app.generated.cluster.Patience;
import io.pharos.app.generated.cluster.Topology;
import io.pharos.base.Clock;
import io.pharos.suite.internal.Soak;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs the programs of a topology: fixed seeds, fresh ones for a time, or the one that a failure has printed. */
final class Search {
    private static final Duration PATIENCE = Duration.ofSeconds(Long.getLong("patience", Patience.LONG.toSeconds()));
    private static final Duration SHRINK_TIME = Duration.ofMinutes(5);
    private static final double SOAK_MINUTES = Double.parseDouble(System.getProperty("minutes", "2"));

    /** The name of a known disagreement that is to fail like a new one. */
    private static final String WANTED = System.getProperty("find", "");

    private final Class<?> test;
    private final Topology topology;
    private final Path directory;
    private final PairCoverage pairs;
    private final Map<KnownDisagreement, Integer> known = new EnumMap<>(KnownDisagreement.class);
    private int programs;
    private long steps;

    /** {@code test} is the class that replays a failure. */
    Search(Class<?> test, Topology topology, Path directory) {
        this.test = test;
        this.topology = topology;
        this.directory = directory;
        pairs = new PairCoverage(topology);
    }

    /** Throws at the first new disagreement. An ordinary run takes this many fixed seeds. */
    void run(int fixedSeeds) {
        if (!System.getProperty("topology", topology.name()).equals(topology.name())) {
            return;
        }
        long start = Clock.system().monotonicNanos();
        Duration limit = Duration.ofSeconds(Math.round(SOAK_MINUTES * 60));
        Soak.seeds(fixedSeeds, Integer.MAX_VALUE)
                .takeWhile(seed -> !Soak.isRunning() || since(start).compareTo(limit) < 0)
                .forEach(this::check);
        System.out.printf(
                "generated user topology=[%s] programs=[%d] steps=[%d] seconds=[%d] pairs=[%s] known=[%s]%n",
                topology, programs, steps, since(start).toSeconds(), pairs, known);
        pairs.check();
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(Clock.system().monotonicNanos() - nanos);
    }

    private void check(long seed) {
        Program program = Generator.generate(topology, seed);
        String keep = System.getProperty("keep");
        Run run = Run.of(keep == null ? program : program.keeping(parse(keep)), directory, PATIENCE);
        programs++;
        steps += run.transcript().size();
        pairs.add(run.history());
        run.known().ifPresent(name -> known.merge(name, 1, Integer::sum));
        if (run.disagreement() == null
                || run.known().filter(name -> !name.name().equals(WANTED)).isPresent()) {
            return;
        }
        throw keep == null ? shrunk(seed, program, run) : failure(seed, parse(keep), run);
    }

    private static List<Integer> parse(String indexes) {
        return Stream.of(indexes.split(",", -1)).map(Integer::valueOf).toList();
    }

    /** Shrinking waits only briefly for a view, so it is the first run that proves the fault. */
    private AssertionError shrunk(long seed, Program program, Run first) {
        long start = Clock.system().monotonicNanos();
        AtomicReference<Run> smallest = new AtomicReference<>(first);
        List<Integer> kept = Shrinker.shrink(program, candidate -> {
            if (since(start).compareTo(SHRINK_TIME) > 0) {
                return false;
            }
            Run run = Run.of(candidate, directory, Run.SHORT_PATIENCE);
            if (run.failsLike(first)) {
                smallest.set(run);
            }
            return run.failsLike(first);
        });
        return failure(seed, kept, smallest.get());
    }

    private AssertionError failure(long seed, List<Integer> kept, Run run) {
        String keep = kept.stream().map(String::valueOf).collect(Collectors.joining(","));
        String replay = "./verify --test %s -Dtopology=%s -Dseed=%d -Dkeep=%s -Dpatience=2%s"
                .formatted(test.getSimpleName(), topology, seed, keep, WANTED.isEmpty() ? "" : " -Dfind=" + WANTED);
        return new AssertionError(
                "seed %d disagrees with the manual:%n%s%nReplay it with: %s".formatted(seed, run.report(), replay),
                run.disagreement().getCause());
    }
}

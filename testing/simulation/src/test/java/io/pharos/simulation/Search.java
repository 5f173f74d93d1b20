package io.pharos.simulation;

import io.pharos.simulation.rule.Excuse;
import io.pharos.simulation.rule.Finding;
import io.pharos.simulation.run.Run;
import io.pharos.simulation.scenario.Generator;
import io.pharos.simulation.scenario.Scenario;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Plays scenarios, and prints each new fault once, with its scenario and the file that has its history. */
final class Search {
    private static final Path REPORTS = Path.of("target/simulation").toAbsolutePath();

    private final Duration shrinkTime;
    private final Map<String, Integer> faults = new TreeMap<>();
    private final Map<Excuse, Integer> excuses = new EnumMap<>(Excuse.class);
    private final Map<Excuse, Integer> excusedSeeds = new EnumMap<>(Excuse.class);
    private final long startNanos = System.nanoTime();
    private double simulatedSeconds;
    private int runs;

    Search(Duration shrinkTime) {
        this.shrinkTime = shrinkTime;
    }

    /** Returns false after a fault. */
    boolean playSeed(long seed) throws IOException {
        Run.Result result = play(Generator.generate(seed), seed);
        System.out.printf("seed %d: %.0f simulated seconds%n", seed, result.seconds());
        for (Excuse excuse : Excuse.values()) {
            excuses.merge(excuse, result.excuses().count(excuse), Integer::sum);
            excusedSeeds.merge(excuse, Math.min(1, result.excuses().count(excuse)), Integer::sum);
        }
        if (Boolean.getBoolean("twice")) {
            compare(result, play(result.scenario(), seed));
        }
        return judge("seed-" + seed, result);
    }

    /** Prints where two runs of a seed part, if they do. */
    private static void compare(Run.Result first, Run.Result second) throws IOException {
        List<String> one = first.history().trace();
        List<String> other = second.history().trace();
        int line = Arrays.mismatch(one.toArray(), other.toArray());
        if (line < 0) {
            System.out.printf("seed %d repeats its history%n", first.seed());
        } else {
            System.out.printf(
                    "seed %d differs in %s and %s:%n  %s%n  %s%n",
                    first.seed(),
                    save("seed-" + first.seed() + "-first", first),
                    save("seed-" + first.seed() + "-second", second),
                    one.get(Math.min(line, one.size() - 1)),
                    other.get(Math.min(line, other.size() - 1)));
        }
    }

    Run.Result play(Scenario scenario, long seed) throws IOException {
        Run.Result result = Run.play(scenario, seed);
        simulatedSeconds += result.seconds();
        runs++;
        return result;
    }

    private boolean judge(String name, Run.Result result) throws IOException {
        for (Finding finding : result.findings()) {
            if (faults.merge(finding.signature(), 1, Integer::sum) == 1) {
                report(name, result, finding);
            } else {
                System.out.println(name + ": again " + finding.signature() + ", in " + save(name, result));
            }
        }
        return result.findings().isEmpty();
    }

    private void report(String name, Run.Result result, Finding finding) throws IOException {
        System.out.printf("%n%s: NEW FAULT after %d s%n  %s%n", name, realTime().toSeconds(), finding);
        Run.Result shortest = shrink(result, finding.signature());
        Path history = save(
                shortest.scenario().equals(result.scenario())
                        ? name
                        : name + "-" + finding.kind().name().toLowerCase(Locale.ROOT),
                shortest);
        System.out.print(shortest.scenario().toString().indent(4));
        System.out.println("  History: " + history);
        System.out.printf(
                "  Replay: ./verify --test SimulationTest -Dseed=%d -Dscenario=%s%n%n",
                shortest.seed(), history.toString().replaceAll("log$", "txt"));
    }

    /** Returns the file with the history. The scenario is beside it. */
    static Path save(String name, Run.Result result) throws IOException {
        Files.createDirectories(REPORTS);
        Files.writeString(REPORTS.resolve(name + ".txt"), result.scenario() + "\n");
        List<String> lines = Stream.concat(
                        result.history().lines().stream(),
                        result.findings().stream().map(Finding::toString))
                .toList();
        return Files.write(REPORTS.resolve(name + ".log"), lines);
    }

    /** Drops ever shorter ranges of steps while the fault stays, or until the time is over. */
    private Run.Result shrink(Run.Result failing, String signature) throws IOException {
        Duration deadline = realTime().plus(shrinkTime);
        Run.Result shortest = failing;
        int setup = (int) failing.scenario().steps().stream()
                .filter(step -> step.verb().isSetup())
                .count();
        for (int size = (failing.scenario().steps().size() - setup) / 2; size >= 1; size /= 2) {
            int end = shortest.scenario().steps().size();
            for (; end - size >= setup && realTime().compareTo(deadline) < 0; end -= size) {
                Run.Result shorter = play(shortest.scenario().without(end - size, end), failing.seed());
                if (shorter.findings().stream()
                        .anyMatch(finding -> finding.signature().equals(signature))) {
                    shortest = shorter;
                }
            }
        }
        return shortest;
    }

    int runs() {
        return runs;
    }

    Duration realTime() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    List<String> summary() {
        double realSeconds = realTime().toMillis() / 1e3;
        Stream<String> totals = Stream.of(
                String.format(
                        Locale.ROOT,
                        "%d runs: %.0f simulated seconds in %.0f real ones, which is %.0f for each",
                        runs,
                        simulatedSeconds,
                        realSeconds,
                        simulatedSeconds / realSeconds),
                "Faults: " + faults);
        Stream<String> uses = excuses.keySet().stream()
                .map(excuse -> "Excuse %s (%s): %d times in %d seeds"
                        .formatted(excuse, excuse.row(), excuses.get(excuse), excusedSeeds.get(excuse)));
        return Stream.concat(uses, totals).toList();
    }
}

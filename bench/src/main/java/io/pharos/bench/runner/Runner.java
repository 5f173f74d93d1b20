package io.pharos.bench.runner;

import com.google.common.collect.Maps;
import io.pharos.bench.process.ProcessCost;
import io.pharos.bench.results.Figure;
import io.pharos.bench.results.Results;
import io.pharos.bench.subject.Subject;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Warms subjects up, gives them their turns, and records the values of each round.
 *
 * @param seconds of each measured turn
 * @param progress receives a line for each turn
 */
public record Runner(Results results, int rounds, int seconds, PrintStream progress) {
    /** One turn of a subject. It verifies what it measures, and returns its values by metric. */
    public interface Workload<S> {
        Map<String, Double> run(S subject, Turn turn) throws IOException, InterruptedException;
    }

    /** A workload that is bound to its only subject. */
    public interface Load {
        Map<String, Double> run(Turn turn) throws IOException, InterruptedException;
    }

    public Runner withRounds(int count) {
        return new Runner(results, count, seconds, progress);
    }

    /** Runs all rounds of one subject, which is never suspended. */
    public void measure(String name, Subject subject, WarmUp warmUp, Load load) throws IOException {
        record Running(String label) implements Subject {}
        compare(name, List.of(new Running(subject.label())), warmUp, (only, turn) -> load.run(turn));
    }

    /** Warms each subject up, and then runs the rounds. In each round, the subjects take turns in their order. */
    public <S extends Subject> void compare(String name, List<S> subjects, WarmUp warmUp, Workload<S> workload)
            throws IOException {
        for (S subject : subjects) {
            subject.suspend();
        }
        Map<S, Integer> warmUpTurns = new LinkedHashMap<>();
        for (S subject : subjects) {
            warmUpTurns.put(subject, warmUp(name, subject, warmUp, workload));
        }
        for (int round = 0; round < rounds; round++) {
            for (Map.Entry<S, Integer> subject : warmUpTurns.entrySet()) {
                Turn turn = new Turn(subject.getValue() + round, false, seconds);
                record(name, subject.getKey(), run(subject.getKey(), turn, workload));
            }
        }
    }

    /** Records one round. A benchmark calls it itself for what it can measure only once. */
    public void record(String name, Subject subject, Map<String, Double> values) {
        report(name + ", " + subject.label(), values);
        new TreeMap<>(values).forEach((metric, value) -> results.add(name, subject.label(), metric, value));
    }

    /** Returns the number of turns. */
    private <S extends Subject> int warmUp(String name, S subject, WarmUp warmUp, Workload<S> workload)
            throws IOException {
        String title = name + ", " + subject.label() + ", warm-up";
        List<WarmUp.Sample> turns = new ArrayList<>();
        while (!warmUp.isWarm().test(turns)) {
            if (warmUp.isAtLimit().test(turns)) {
                progress.println(title + ": reached its limit, so the subject may still get faster");
                break;
            }
            report(title, run(subject, new Turn(turns.size(), true, warmUp.turnSeconds()), sampled(workload, turns)));
        }
        return turns.size();
    }

    private static <S extends Subject> Workload<S> sampled(Workload<S> workload, List<WarmUp.Sample> samples) {
        return (subject, turn) -> {
            Map<Long, ProcessCost> before = Maps.toMap(subject.compilingPids(), ProcessCost::of);
            long start = System.nanoTime();
            Map<String, Double> values = workload.run(subject, turn);
            double nanos = (double) (System.nanoTime() - start);
            long compilerNanos = 0;
            for (Map.Entry<Long, ProcessCost> process : before.entrySet()) {
                compilerNanos += ProcessCost.of(process.getKey())
                        .since(process.getValue())
                        .compilerNanos();
            }
            samples.add(new WarmUp.Sample(rateOf(values), compilerNanos / nanos, nanos / 1e9));
            return values;
        };
    }

    /** The messages per second among the values of a turn; 0 if it has none. */
    public static double rateOf(Map<String, Double> values) {
        return values.entrySet().stream()
                .filter(value -> value.getKey().endsWith("messages/s"))
                .mapToDouble(Map.Entry::getValue)
                .sum();
    }

    private static <S extends Subject> Map<String, Double> run(S subject, Turn turn, Workload<S> workload)
            throws IOException {
        try {
            subject.resume();
            Map<String, Double> values = workload.run(subject, turn);
            subject.suspend();
            return values;
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", stopped);
        }
    }

    private void report(String title, Map<String, Double> values) {
        progress.println(title + ": " + new TreeMap<>(Maps.transformValues(values, Figure::number)));
    }
}

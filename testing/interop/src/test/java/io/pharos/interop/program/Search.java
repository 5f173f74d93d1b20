package io.pharos.interop.program;

import io.pharos.interop.program.Cluster.Servers;
import io.pharos.interop.program.Step.Fault;
import io.pharos.interop.program.Violation.Rule;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** Judges batches by the model, and by Apache RocketMQ's servers where they can run the same programs. Thread-safe. */
final class Search {
    /** Repeats depend on races, so a program is worse only if each of its copies is, against each copy on Apache RocketMQ. */
    private static final int COPIES = 5;

    private final String name;
    private final Servers servers;
    private final boolean compares;
    final AtomicInteger programs = new AtomicInteger();
    final AtomicInteger compared = new AtomicInteger();
    final Coverage coverage = new Coverage();

    /** {@code name} starts the names of its labs. Unless it {@code compares}, only the model judges. */
    Search(String name, Servers servers, boolean compares) {
        this.compares = compares;
        this.name = name;
        this.servers = servers;
    }

    /** Returns the failures of a batch. {@code label} tells it from the others. */
    List<Result> failures(String label, Batch batch) {
        List<Program> portable = batch.programs().stream()
                .filter(program -> compares && batch.topology() != Topology.ELECTED && program.isPortable())
                .toList();
        CompletableFuture<List<Result>> oracle = start(label + "-apache", Servers.APACHE, batch.topology(), portable);
        List<Result> results =
                start(label, servers, batch.topology(), batch.programs()).join();
        List<Result> onApache = oracle.join();
        programs.addAndGet(results.size());
        results.forEach(coverage::add);
        compared.addAndGet(onApache.size());
        List<Result> failures = new ArrayList<>();
        List<Program> suspects = new ArrayList<>();
        for (Result result : results) {
            Optional<Result> other = onApache.stream()
                    .filter(each -> each.program().equals(result.program()))
                    .findFirst();
            if (result.violation().isPresent()) {
                failures.add(other.map(result::beside).orElse(result));
            } else if (other.isPresent() && result.repeatsMoreThan(other.get())) {
                suspects.add(result.program());
            }
        }
        failures.addAll(worseThanApache(label + "-repeats", batch.topology(), suspects));
        return failures;
    }

    private List<Result> worseThanApache(String label, Topology topology, List<Program> suspects) {
        List<Program> copies = Collections.nCopies(COPIES, suspects).stream()
                .flatMap(List::stream)
                .toList();
        CompletableFuture<List<Result>> oracle = start(label + "-apache", Servers.APACHE, topology, copies);
        Map<Program, List<Result>> ours = byProgram(start(label, servers, topology, copies));
        Map<Program, List<Result>> theirs = byProgram(oracle);
        List<Result> worse = new ArrayList<>();
        ours.forEach((program, results) -> {
            List<Result> others = theirs.get(program);
            if (results.stream().allMatch(result -> others.stream().allMatch(result::repeatsMoreThan))) {
                worse.add(results.get(0)
                        .failing(new Violation(
                                Rule.WORSE_THAN_APACHE,
                                repeats(results) + " repeats, and on Apache RocketMQ " + repeats(others))));
            }
        });
        return worse;
    }

    private static Map<Program, List<Result>> byProgram(CompletableFuture<List<Result>> run) {
        return run.join().stream().collect(Collectors.groupingBy(Result::program));
    }

    private static String repeats(List<Result> results) {
        IntSummaryStatistics repeats =
                results.stream().mapToInt(Result::repeats).summaryStatistics();
        return repeats.getMin() + " to " + repeats.getMax();
    }

    /** Returns the smallest program that was seen to break the same rule. */
    Program shrink(Topology topology, Result failure, BooleanSupplier hasTime) {
        Rule rule = failure.violation().orElseThrow().rule();
        return new Shrinker(candidates -> failing(topology, rule, candidates), hasTime).shrink(failure.program());
    }

    private Set<Program> failing(Topology topology, Rule rule, List<Program> candidates) {
        Map<List<Fault>, List<Program>> batches =
                candidates.stream().distinct().collect(Collectors.groupingBy(Program::faults));
        List<CompletableFuture<List<Result>>> runs = new ArrayList<>();
        for (List<Program> batch : batches.values()) {
            String label = "shrink-" + runs.size();
            runs.add(
                    rule == Rule.WORSE_THAN_APACHE
                            ? BatchRun.inBackground(() -> worseThanApache(label, topology, batch))
                            : start(label, servers, topology, batch));
        }
        return runs.stream()
                .flatMap(run -> run.join().stream())
                .filter(result -> result.breaks(rule))
                .map(Result::program)
                .collect(Collectors.toSet());
    }

    private CompletableFuture<List<Result>> start(String label, Servers on, Topology topology, List<Program> batch) {
        return BatchRun.inBackground(
                () -> batch.isEmpty() ? List.of() : BatchRun.run(name + "-" + label, on, new Batch(topology, batch)));
    }
}

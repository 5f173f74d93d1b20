package io.pharos.interop.program;

import io.pharos.interop.peer.Lab;
import io.pharos.interop.program.Cluster.Servers;
import io.pharos.interop.program.Step.Fault;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Runs a batch on a new cluster. Each program has a thread, and all wait for each other at a fault. */
final class BatchRun {
    private final Batch batch;
    private final Cluster cluster;
    private final Hosts hosts;
    private final List<ProgramRun> runs = new CopyOnWriteArrayList<>();

    private BatchRun(Batch batch, Lab lab, Cluster cluster) throws IOException {
        this.batch = batch;
        this.cluster = cluster;
        hosts = new Hosts(lab, cluster, this::delivered);
        for (Program program : batch.programs()) {
            runs.add(new ProgramRun("p" + runs.size(), new History(program, batch.excused()), cluster, hosts));
        }
    }

    /** Returns the results in the order of the programs. The logs and histories stay in {@code target/lab/NAME}. */
    static List<Result> run(String name, Servers servers, Batch batch) {
        try (Lab lab = new Lab(name);
                Cluster cluster = new Cluster(lab, servers, batch.topology())) {
            List<Result> results = new BatchRun(batch, lab, cluster).run();
            for (Result result : results) {
                Files.writeString(
                        Path.of("target", "lab", name, result.name() + ".txt"),
                        result + "\n" + result.history() + "\n");
            }
            return results;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private void delivered(List<String> words) {
        runs.get(Integer.parseInt(words.get(0).substring(1)))
                .delivered(
                        Integer.parseInt(words.get(1)),
                        Long.parseLong(words.get(2)),
                        Integer.parseInt(words.get(3)),
                        Boolean.parseBoolean(words.get(4)));
    }

    private List<Result> run() {
        hosts.prepare(batch.programs());
        inParallel(program -> runs.get(program).begin());
        List<Fault> faults = batch.faults();
        for (int round = 0; round < faults.size(); round++) {
            Fault fault = faults.get(round);
            int current = round;
            inParallel(program -> {
                stepsOf(program, current).forEach(runs.get(program)::run);
                runs.get(program).prepareFor(fault);
            });
            if (!inject(fault)) {
                return results();
            }
            inParallel(program -> runs.get(program).recoverFrom(fault));
        }
        inParallel(program -> {
            stepsOf(program, faults.size()).forEach(runs.get(program)::run);
            runs.get(program).finish();
        });
        if (!cluster.isApache()) {
            String doctor = cluster.doctor();
            inParallel(program -> runs.get(program).checkDiagnosis(doctor));
        }
        return results();
    }

    private List<Result> results() {
        return runs.stream().map(ProgramRun::result).toList();
    }

    /** Returns false if the fault could not be completed. The programs that its error names have then failed, or else all. */
    private boolean inject(Fault fault) {
        runs.forEach(run -> run.expect(fault));
        try {
            switch (fault) {
                case KILL_CONSUMERS -> {
                    hosts.kill();
                    hosts.prepare(batch.programs());
                }
                case FREEZE_CONSUMERS -> hosts.freeze();
                default ->
                    cluster.inject(
                            fault,
                            runs.stream()
                                    .filter(ProgramRun::isInvisibleToDrain)
                                    .map(run -> run.result().name())
                                    .toList(),
                            () -> inParallel(program -> runs.get(program).duringOutage()));
            }
            return true;
        } catch (RuntimeException failure) {
            String text = String.valueOf(failure.getMessage());
            String end = text.substring(Math.max(0, text.length() - 2_000));
            List<ProgramRun> named = runs.stream()
                    .filter(run -> end.matches("(?s).*\\b" + run.result().name() + "\\b.*"))
                    .toList();
            (named.isEmpty() ? runs : named)
                    .forEach(run -> run.attempt(fault.toString(), () -> {
                        throw new IllegalStateException(end, failure);
                    }));
            return false;
        }
    }

    /** The steps of a program between two faults. */
    private List<Step> stepsOf(int program, int round) {
        List<Step> steps = new ArrayList<>();
        int faults = 0;
        for (Step step : batch.programs().get(program).steps()) {
            if (step instanceof Fault) {
                faults++;
            } else if (faults == round) {
                steps.add(step);
            }
        }
        return steps;
    }

    private void inParallel(IntConsumer work) {
        IntStream.range(0, runs.size())
                .mapToObj(program -> CompletableFuture.runAsync(() -> work.accept(program), BatchRun::onNewThread))
                .toList()
                .forEach(CompletableFuture::join);
    }

    /** Runs work that mostly waits. */
    static <T> CompletableFuture<T> inBackground(Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, BatchRun::onNewThread);
    }

    private static void onNewThread(Runnable task) {
        new Thread(task, "program").start();
    }
}

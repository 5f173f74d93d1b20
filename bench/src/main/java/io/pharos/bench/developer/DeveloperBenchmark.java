package io.pharos.bench.developer;

import com.google.common.io.Closer;
import io.pharos.bench.process.Processes;
import io.pharos.bench.runner.Benchmark;
import io.pharos.bench.runner.Runner;
import io.pharos.bench.runner.WarmUp;
import io.pharos.bench.subject.Broker;
import io.pharos.bench.subject.Server;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;

/** Measures Pharos alone, on its default heap. */
@Command(name = "developer", description = "Deduplication, and the start of pharos-junit.")
public final class DeveloperBenchmark extends Benchmark {
    private static final int STARTS = 5;

    public DeveloperBenchmark() {
        super(10, "produce", "junit");
    }

    @Override
    protected void run(String workload, Runner runner, Closer opened) throws IOException {
        if (workload.equals("junit")) {
            runner.withRounds(STARTS).measure(workload, Server.Kind.PHAROS, WarmUp.NONE, turn -> firstMessage());
            return;
        }
        for (int batch : List.of(1, DeveloperWorkloads.BATCH)) {
            produce(runner, batch, false);
            produce(runner, batch, true);
        }
    }

    private void produce(Runner runner, int batch, boolean deduplicated) throws IOException {
        try (Broker broker = Broker.start(Server.Kind.PHAROS, launcher(List.of()), false)) {
            DeveloperWorkloads workloads = new DeveloperWorkloads(broker, deduplicated);
            runner.measure(
                    "batches of " + batch,
                    () -> deduplicated ? "With a window" : "Without a window",
                    WarmUp.seconds(warmUp),
                    turn -> workloads.produce(batch, turn.seconds()));
            if (deduplicated) {
                workloads.requireDuplicatesDropped();
            }
        }
    }

    private static Map<String, Double> firstMessage() throws IOException {
        String output =
                Processes.run(Processes.java(List.of(), Processes.OWN_CLASS_PATH, FirstMessage.class.getName()));
        Matcher result = Pattern.compile("(?m)^millis=(.*)$").matcher(output);
        if (!result.find()) {
            throw new IOException("no first message: " + output);
        }
        return Map.of("first message ms", Double.parseDouble(result.group(1)));
    }
}

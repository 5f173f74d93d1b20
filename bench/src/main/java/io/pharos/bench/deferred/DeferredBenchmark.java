package io.pharos.bench.deferred;

import com.google.common.io.Closer;
import io.pharos.bench.load.BlockingConnection;
import io.pharos.bench.process.Machine;
import io.pharos.bench.runner.Benchmark;
import io.pharos.bench.runner.Runner;
import io.pharos.bench.subject.Broker;
import io.pharos.bench.subject.Server;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures one broker after the other, because timers keep real time. */
@Command(name = "deferred", description = "Timed messages, transactions and SQL filters, beside Apache RocketMQ.")
public final class DeferredBenchmark extends Benchmark {

    /** Lets the broker write its checkpoint and snapshots, so that a restart measures the timers and not the log. */
    private static final Duration SETTLE = Duration.ofSeconds(25);

    @Option(names = "--pending", description = "pending timers; restart also measures ten times as many")
    private int pending = 1_000_000;

    public DeferredBenchmark() {
        super(10, "filter", "timers", "transactions", "restart");
    }

    @Override
    protected void run(String workload, Runner runner, Closer opened) throws IOException {
        if (workload.equals("restart")) {
            restarts(runner);
            return;
        }
        for (Server.Kind kind : servers()) {
            try (Broker broker = start(kind, Server.COMPARED_HEAP)) {
                DeferredWorkloads workloads = new DeferredWorkloads(broker, runner, warmUp);
                switch (workload) {
                    case "filter" -> workloads.filter();
                    case "timers" -> workloads.timers(pending);
                    default -> workloads.transactions();
                }
            }
        }
    }

    /** Pharos alone, on its default heap. */
    private void restarts(Runner runner) throws IOException {
        try (Broker broker = start(Server.Kind.PHAROS, List.of())) {
            DeferredWorkloads workloads = new DeferredWorkloads(broker, runner, warmUp);
            int sent = 0;
            for (int count : List.of(pending, 10 * pending)) {
                try (BlockingConnection producer = new BlockingConnection(broker.port())) {
                    workloads.addFarTimers(producer, count - sent);
                }
                sent = count;
                Machine.pause(SETTLE);
                workloads.restart(count);
            }
        }
    }

    private Broker start(Server.Kind kind, List<String> jvmOptions) throws IOException {
        return Broker.start(kind, launcher(jvmOptions), false, Map.of("enablePropertyFilter", "true"));
    }
}

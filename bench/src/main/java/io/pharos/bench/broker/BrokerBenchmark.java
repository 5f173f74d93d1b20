package io.pharos.bench.broker;

import com.google.common.io.Closer;
import io.pharos.bench.load.ClientFrames;
import io.pharos.bench.load.Generator;
import io.pharos.bench.load.Sends;
import io.pharos.bench.process.Machine;
import io.pharos.bench.runner.Benchmark;
import io.pharos.bench.runner.Runner;
import io.pharos.bench.runner.WarmUp;
import io.pharos.bench.subject.Broker;
import io.pharos.bench.subject.Server;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures single brokers with the same heap in turns. The waiting one is suspended. */
@Command(name = "broker", description = "Sends, delivery and crash recovery, beside Apache RocketMQ.")
public final class BrokerBenchmark extends Benchmark {
    private static final int QUEUES = 8;
    private static final int BATCH = 16;
    private static final int FILLERS = 4;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** The size of a batched message in the commit log. */
    private static final int RECORD_BYTES = 1190;

    @Option(names = "--log-mib", description = "messages in a broker's log when it is killed")
    private int logMib = 1024;

    public BrokerBenchmark() {
        super(4, "send-16x8", "sync-16x8", "deliver-5000", "crash");
    }

    @Override
    protected void run(String workload, Runner runner, Closer opened) throws IOException {
        if (workload.equals("crash")) {
            runner.compare(workload, servers(), WarmUp.NONE, (kind, turn) -> crash(kind));
            return;
        }
        List<Broker> brokers = new ArrayList<>();
        for (Server.Kind kind : servers()) {
            brokers.add(
                    opened.register(Broker.start(kind, launcher(Server.COMPARED_HEAP), workload.equals("sync-16x8"))));
        }
        runner.compare(
                workload,
                brokers,
                WarmUp.untilCompiled(warmUp),
                (broker, turn) -> workload.equals("deliver-5000")
                        ? deliver(broker, workload, turn.time())
                        : send(broker, workload, turn.time()));
    }

    private static Map<String, Double> send(Broker broker, String topic, Duration time) throws IOException {
        Sends sends = new Sends(topic, QUEUES, 1);
        long before = stored(broker, topic);
        try (Generator generator = new Generator(broker.port(), 16)) {
            Broker.Cost cost = broker.measure(() -> {
                Generator.Run run = generator.keepInFlight(8, time, sends);
                // Acknowledged messages must also be stored and readable by consumers.
                awaitStored(broker, topic, before + sends.stored());
                return run;
            });
            Map<String, Double> figures = cost.run().figures("message", sends.stored(), cost.spent());
            double sent = (double) sends.stored() * ClientFrames.BODY_BYTES;
            figures.put("bytes given to the system/byte sent", cost.dirtied() / sent);
            figures.put("bytes on the disk/byte sent", cost.written() / sent);
            figures.put("messages refused", (double) sends.refused());
            return figures;
        }
    }

    private static Map<String, Double> deliver(Broker broker, String topic, Duration time) throws IOException {
        fill(broker, topic, QUEUES * BATCH);
        try (Deliveries deliveries = new Deliveries(broker, topic)) {
            Broker.Cost cost = broker.measure(() -> deliveries.run(5_000, time));
            return cost.run().figures("message", cost.run().requests(), cost.spent());
        }
    }

    /** Measures the time from a restart after a kill to the first message read. */
    private Map<String, Double> crash(Server.Kind kind) throws IOException {
        // Each round needs a new log, because a second startup would find nothing left to repair.
        try (Broker broker = Broker.start(kind, launcher(Server.COMPARED_HEAP), false)) {
            fill(broker, "crash", logMib * (1L << 20) / RECORD_BYTES);
            broker.crash(new Server.StartupProbe(ClientFrames.pull("crash", 0), "\"code\":0,"));
            return broker.server().startFigures();
        }
    }

    private static void fill(Broker broker, String topic, long messages) throws IOException {
        try (Generator generator = new Generator(broker.port(), FILLERS)) {
            long before = stored(broker, topic);
            Sends sends = new Sends(topic, QUEUES, BATCH);
            Generator.Run unused = generator.keepInFlight(FILLERS, messages / BATCH, sends);
            awaitStored(broker, topic, before + sends.stored());
        }
    }

    private static void awaitStored(Broker broker, String topic, long messages) throws IOException {
        long start = System.nanoTime();
        long stored = stored(broker, topic);
        while (stored < messages && System.nanoTime() - start < TIMEOUT.toNanos()) {
            Machine.pause(Duration.ofMillis(20));
            stored = stored(broker, topic);
        }
        if (stored != messages) {
            throw new IOException(messages + " messages were acknowledged, " + stored + " are there");
        }
    }

    private static long stored(Broker broker, String topic) throws IOException {
        long stored = 0;
        for (int queue = 0; queue < QUEUES; queue++) {
            stored += broker.maxOffset(topic, queue);
        }
        return stored;
    }
}

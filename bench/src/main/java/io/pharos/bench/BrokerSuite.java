package io.pharos.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** Runs the producer and consumer workloads against each broker in turn and collects the results. */
final class BrokerSuite {
    /** The workloads that share one pair of brokers. */
    private static final List<String> MESSAGES =
            List.of("send-1x1", "send-16x8", "batch-16x8", "pull-4", "deliver-1000", "deliver-5000", "groups");

    private static final String SIZE = "-";
    private static final int QUEUES = 8;
    private static final int BATCH = 16;
    private static final int CONSUMERS = 4;
    private static final int PULLED = 100_000;
    private static final int GROUPS = 200;
    private static final int HEARTBEATS_PER_SECOND = 2000;
    private static final int LEAVING = 3;

    /** The size of a batched message in the commit log. */
    private static final int RECORD_BYTES = 1190;

    private static final Duration SETTLE = Duration.ofSeconds(10);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final NameServerSuite.Options options;
    private final int logMib;
    private final ResultCollector collector = new ResultCollector();

    /**
     * @param logMib the size of the log before a crash, in MiB
     */
    BrokerSuite(NameServerSuite.Options options, int logMib) {
        this.options = options;
        this.logMib = logMib;
    }

    List<Measured> results() {
        return collector.values();
    }

    /** Measures the time from launch to the first response, and the resource usage when idle. */
    void starts() throws IOException {
        withFresh("start", (broker, round) -> started("start", broker, round));
        withFresh("idle", this::idle);
    }

    /** A workload that needs a newly started broker. */
    private interface FreshWorkload {
        void run(Broker broker, int round) throws IOException;
    }

    /** If the workload is selected, runs all its rounds on each server in turn, each time with a new broker. */
    private void withFresh(String workload, FreshWorkload driver) throws IOException {
        if (!options.workloads().contains(workload)) {
            return;
        }
        for (int round = 1; round <= options.rounds(); round++) {
            for (Server.Kind kind : options.servers()) {
                try (Broker broker = Broker.start(kind, options.launcher(), false)) {
                    driver.run(broker, round);
                }
            }
        }
    }

    private void started(String workload, Broker broker, int round) {
        add(workload, broker, round, Measured.START_WALL, broker.server().startNanos() / 1e6);
        add(workload, broker, round, Measured.START_CPU, broker.server().startCpuNanos() / 1e6);
    }

    private void idle(Broker broker, int round) throws IOException {
        Server.pause(SETTLE);
        long pid = broker.server().pid();
        ProcessCost before = ProcessCost.of(pid);
        long start = System.nanoTime();
        Server.pause(Duration.ofSeconds(2L * options.seconds()));
        double elapsed = System.nanoTime() - start;
        double spent = ProcessCost.of(pid).since(before).workNanos();
        add("idle", broker, round, Measured.CORE_SHARE, spent * 100 / elapsed);
        add("idle", broker, round, Measured.RESIDENT, ProcessCost.residentKib(pid) / 1024.0);
    }

    /** Runs the producer and consumer workloads with asynchronous flush. */
    void messages() throws IOException {
        if (Collections.disjoint(MESSAGES, options.workloads())) {
            return;
        }
        try (BrokerRotation rotation = new BrokerRotation(options, false)) {
            rotation.run("send-1x1", (broker, time, round) -> send("send-1x1", broker, new Load(1, 1, 1), time, round));
            rotation.run(
                    "send-16x8", (broker, time, round) -> send("send-16x8", broker, new Load(16, 8, 1), time, round));
            rotation.run(
                    "batch-16x8",
                    (broker, time, round) -> send("batch-16x8", broker, new Load(16, 8, BATCH), time, round));
            rotation.run("pull-4", this::pull);
            rotation.run("deliver-1000", (broker, time, round) -> deliver("deliver-1000", broker, 1000, time, round));
            rotation.run("deliver-5000", (broker, time, round) -> deliver("deliver-5000", broker, 5000, time, round));
            rotation.run("groups", this::groups);
        }
    }

    /** Runs producers with synchronous flush. */
    void sync() throws IOException {
        if (!options.workloads().contains("sync-16x8")) {
            return;
        }
        try (BrokerRotation rotation = new BrokerRotation(options, true)) {
            rotation.run(
                    "sync-16x8", (broker, time, round) -> send("sync-16x8", broker, new Load(16, 8, 1), time, round));
        }
    }

    /**
     * @param messages the number of messages in each request
     */
    private record Load(int producers, int inFlight, int messages) {}

    private Broker.Cost send(String workload, Broker broker, Load load, Duration time, int round) throws IOException {
        Sends sends = new Sends(workload, QUEUES, load.messages);
        long before = stored(broker, workload);
        try (Generator generator = new Generator(broker.port(), load.producers)) {
            Broker.Cost cost = broker.measure(() -> {
                Generator.Run run = generator.keepInFlight(load.inFlight, time, sends);
                // Acknowledged messages must also be stored and readable by consumers.
                awaitStored(broker, workload, before + sends.stored());
                return run;
            });
            record(workload, broker, round, cost, sends.stored());
            if (round > 0) {
                double sent = (double) sends.stored() * ClientFrames.BODY_BYTES;
                add(workload, broker, round, Measured.DIRTIED, cost.dirtied() / sent);
                add(workload, broker, round, Measured.WRITTEN, cost.written() / sent);
                add(workload, broker, round, Measured.REFUSED, (double) sends.refused());
            }
            return cost;
        }
    }

    private static void awaitStored(Broker broker, String topic, long messages) throws IOException {
        long start = System.nanoTime();
        long stored = stored(broker, topic);
        while (stored < messages && System.nanoTime() - start < TIMEOUT.toNanos()) {
            Server.pause(Duration.ofMillis(20));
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

    private Broker.Cost pull(Broker broker, Duration time, int round) throws IOException {
        String topic = "pull-4";
        long missing = PULLED - stored(broker, topic);
        if (missing > 0) {
            fill(broker, topic, missing);
        }
        long[] ends = new long[QUEUES];
        for (int queue = 0; queue < QUEUES; queue++) {
            ends[queue] = broker.maxOffset(topic, queue);
        }
        try (Generator generator = new Generator(broker.port(), CONSUMERS)) {
            Pulls pulls = new Pulls(topic, ends, CONSUMERS);
            Broker.Cost cost = broker.measure(() -> generator.keepInFlight(1, time, pulls));
            record(topic, broker, round, cost, pulls.messages());
            return cost;
        }
    }

    private static void fill(Broker broker, String topic, long messages) throws IOException {
        try (Generator generator = new Generator(broker.port(), CONSUMERS)) {
            long before = stored(broker, topic);
            Sends sends = new Sends(topic, QUEUES, BATCH);
            Generator.Run unused = generator.keepInFlight(CONSUMERS, messages / BATCH, sends);
            awaitStored(broker, topic, before + sends.stored());
        }
    }

    private Broker.Cost deliver(String workload, Broker broker, int perSecond, Duration time, int round)
            throws IOException {
        fill(broker, workload, QUEUES * BATCH);
        try (Deliveries deliveries = new Deliveries(broker, workload)) {
            Broker.Cost cost = broker.measure(() -> deliveries.run(perSecond, time));
            record(workload, broker, round, cost, cost.run().requests());
            return cost;
        }
    }

    private Broker.Cost groups(Broker broker, Duration time, int round) throws IOException {
        fill(broker, "groups", QUEUES * BATCH);
        try (ConsumerPool consumers = new ConsumerPool(broker.port(), GROUPS, "groups")) {
            ConsumerPool.Joined joined = consumers.join();
            Broker.Cost cost = broker.measure(() -> consumers.beat(HEARTBEATS_PER_SECOND, time));
            ConsumerPool.Left left = consumers.leave(LEAVING);
            if (round == 0) {
                return cost;
            }
            add("groups-join", broker, round, Measured.ALL_TOLD, joined.nanos() / 1e6);
            add("groups-join", broker, round, Measured.NOTICES, joined.notices() / (double) consumers.size());
            add("groups-join", broker, round, Measured.NOTICE_RATE, (double) joined.max());
            add("groups-join", broker, round, Measured.UNTOLD, (double) joined.unnotified());
            record("groups-heartbeat", broker, round, cost, cost.run().requests());
            add("groups-leave", broker, round, Measured.MEDIAN, left.latency().getValueAtPercentile(50) / 1e3);
            add("groups-leave", broker, round, Measured.P99, left.latency().getValueAtPercentile(99) / 1e3);
            add("groups-leave", broker, round, Measured.MISSING, (double) left.missing());
            return cost;
        }
    }

    /** Measures the time from a restart after a kill to the first message read. */
    void crash() throws IOException {
        // Each round needs a new log, because a second startup would find nothing left to repair.
        withFresh("crash", (broker, round) -> {
            fill(broker, "crash", logMib * (1L << 20) / RECORD_BYTES);
            broker.crash(new Server.StartupProbe(ClientFrames.pull("crash", 0), "\"code\":0,"));
            started("crash", broker, round);
        });
    }

    private void record(String workload, Broker broker, int round, Broker.Cost cost, long messages) {
        if (round == 0) {
            return;
        }
        add(workload, broker, round, Measured.MESSAGE_CPU, cost.spent().workNanos() / 1e3 / messages);
        add(workload, broker, round, Measured.MESSAGE_COLLECTOR, cost.spent().collectorNanos() / 1e3 / messages);
        add(workload, broker, round, Measured.MESSAGE_COMPILER, cost.spent().compilerNanos() / 1e3 / messages);
        add(workload, broker, round, Measured.MESSAGE_GENERATOR, cost.run().cpuNanos() / 1e3 / messages);
        add(
                workload,
                broker,
                round,
                Measured.MESSAGE_RATE,
                messages * 1e9 / cost.run().elapsedNanos());
        add(workload, broker, round, Measured.MEDIAN, cost.run().latency().getValueAtPercentile(50) / 1e3);
        add(workload, broker, round, Measured.P99, cost.run().latency().getValueAtPercentile(99) / 1e3);
        add(workload, broker, round, Measured.MAXIMUM, cost.run().latency().getMaxValue() / 1e3);
    }

    private void add(String workload, Broker broker, int round, String metric, double value) {
        collector.add(workload, SIZE, broker.kind(), round, metric, value);
    }
}

package io.pharos.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/** Runs the name server workloads against each server in turn and collects the results. */
final class NameServerSuite {
    private static final int IDLE_CONNECTIONS = 19_500;
    private static final int WATCHERS = 10_000;
    private static final int PROBED = 300;
    private static final int PROBE_TIMES = 5;
    private static final double PROBE_PERIOD_NANOS = 5e9;

    /** The number of changes that take about one second. */
    private static final int CHANGES = 5;

    private static final Set<String> STEADY = Set.of(
            "route-8x32",
            "route-64x1",
            "poll-8x32",
            "heartbeat",
            "register-same-bytes",
            "register-same-topics",
            "register-deflated",
            "register-one-changed");

    private final Options options;
    private final ResultCollector collector = new ResultCollector();

    /**
     * What to run.
     *
     * @param servers in the order of their turns
     * @param workloads the names of the selected workloads
     * @param rounds timed runs per server and workload
     * @param seconds the duration of one timed run
     * @param warmUp seconds before the first round, per server and workload
     * @param steadySeconds the duration of the re-registrations in the memory workload
     * @param launcher starts the servers
     */
    record Options(
            List<Server.Kind> servers,
            Set<String> workloads,
            int rounds,
            int seconds,
            int warmUp,
            int steadySeconds,
            Server.Launcher launcher) {}

    NameServerSuite(Options options) {
        this.options = options;
    }

    List<Measured> results() {
        return collector.values();
    }

    /** One run of a workload on one server. */
    private interface Workload {
        void run(NameServerUnderTest subject, Duration time, Consumer<NameServerUnderTest.Cost> result)
                throws IOException;
    }

    /** Runs the steady-state workloads at one cluster size. */
    void steady(ClusterLayout layout) throws IOException {
        if (Collections.disjoint(STEADY, options.workloads())) {
            return;
        }
        List<NameServerUnderTest> subjects = new ArrayList<>();
        try {
            for (Server.Kind kind : options.servers()) {
                subjects.add(new NameServerUnderTest(start(kind), layout));
            }
            inTurns(
                    subjects,
                    "route-8x32",
                    (s, time, result) -> s.query(8, 32, new Traffics.Routes(layout, true), time, result));
            inTurns(
                    subjects,
                    "route-64x1",
                    (s, time, result) -> s.query(64, 1, new Traffics.Routes(layout, true), time, result));
            inTurns(
                    subjects,
                    "poll-8x32",
                    (s, time, result) -> s.query(8, 32, new Traffics.Polls(layout), time, result));
            inTurns(subjects, "heartbeat", (s, time, result) -> s.heartbeat(time, result));
            inTurns(
                    subjects,
                    "register-same-bytes",
                    (s, time, result) -> s.register(Traffics.Sequence.SAME_BYTES, time, result));
            inTurns(
                    subjects,
                    "register-same-topics",
                    (s, time, result) -> s.register(Traffics.Sequence.SAME_TOPICS, time, result));
            inTurns(
                    subjects,
                    "register-deflated",
                    (s, time, result) -> s.register(Traffics.Sequence.DEFLATED, time, result));
            inTurns(
                    subjects,
                    "register-one-changed",
                    (s, time, result) -> s.register(Traffics.Sequence.ONE_CHANGED, time, result));
        } finally {
            closeAll(subjects);
        }
    }

    /** Route queries over a number of topics that fits the response cache, and over one that does not. */
    void routeScaling() throws IOException {
        if (!options.workloads().contains("route-scaling")) {
            return;
        }
        for (ClusterLayout layout : List.of(new ClusterLayout(32, 2_000, 8), new ClusterLayout(32, 40_000, 8))) {
            List<NameServerUnderTest> subjects = new ArrayList<>();
            Map<NameServerUnderTest, Traffics.Routes> traffic = new HashMap<>();
            try {
                for (Server.Kind kind : options.servers()) {
                    subjects.add(new NameServerUnderTest(start(kind), layout));
                }
                subjects.forEach(subject -> traffic.put(subject, new Traffics.Routes(layout, true)));
                inTurns(
                        subjects,
                        "route-scaling",
                        (s, time, result) -> s.query(8, 32, Objects.requireNonNull(traffic.get(s)), time, result));
            } finally {
                closeAll(subjects);
            }
        }
    }

    private static void closeAll(List<NameServerUnderTest> subjects) throws IOException {
        for (NameServerUnderTest subject : subjects) {
            subject.close();
        }
    }

    private void inTurns(List<NameServerUnderTest> subjects, String workload, Workload driver) throws IOException {
        if (!options.workloads().contains(workload)) {
            return;
        }
        for (int round = 0; round <= options.rounds(); round++) {
            for (NameServerUnderTest subject : subjects) {
                subject.keepAlive();
                Duration time = Duration.ofSeconds(round == 0 ? options.warmUp() : options.seconds());
                int number = round;
                driver.run(subject, time, cost -> {
                    if (number > 0) {
                        record(
                                workload,
                                subject.layout().toString(),
                                subject.server().kind(),
                                number,
                                cost);
                    }
                });
            }
        }
    }

    private void record(String workload, String size, Server.Kind kind, int round, NameServerUnderTest.Cost cost) {
        double requests = cost.run().requests();
        Object[][] values = {
            {Measured.CPU, cost.spent().workNanos() / 1e3 / requests},
            {Measured.COLLECTOR, cost.spent().collectorNanos() / 1e3 / requests},
            {Measured.COMPILER, cost.spent().compilerNanos() / 1e3 / requests},
            {Measured.GENERATOR, cost.run().cpuNanos() / 1e3 / requests},
            {Measured.RATE, requests * 1e9 / cost.run().elapsedNanos()},
            {Measured.MEDIAN, cost.run().latency().getValueAtPercentile(50) / 1e3},
            {Measured.P99, cost.run().latency().getValueAtPercentile(99) / 1e3},
            {Measured.MAXIMUM, cost.run().latency().getMaxValue() / 1e3}
        };
        for (Object[] value : values) {
            add(workload, size, kind, round, (String) value[0], (Double) value[1]);
        }
    }

    private void add(String workload, String size, Server.Kind kind, int round, String metric, double value) {
        collector.add(workload, size, kind, round, metric, value);
    }

    private Server start(Server.Kind kind) throws IOException {
        return Server.start(kind, options.launcher());
    }

    /** Measures the bare echo server with the connection counts of the route and heartbeat workloads. */
    void floor(List<ClusterLayout> layouts) throws IOException {
        floor("echo-64x1", "-", 64);
        for (ClusterLayout layout : layouts) {
            floor("echo-per-broker", layout.toString(), layout.brokers());
        }
    }

    private void floor(String workload, String size, int connections) throws IOException {
        if (!options.workloads().contains(workload)) {
            return;
        }
        try (Server echo = start(Server.Kind.ECHO)) {
            for (int round = 0; round <= options.rounds(); round++) {
                try (Generator generator = new Generator(echo.port(), connections)) {
                    ProcessCost before = ProcessCost.of(echo.pid());
                    Generator.Run run =
                            generator.keepInFlight(1, Duration.ofSeconds(options.seconds()), new Traffics.Echoes());
                    if (round > 0) {
                        ProcessCost.Spent spent = ProcessCost.of(echo.pid()).since(before);
                        record(workload, size, Server.Kind.ECHO, round, new NameServerUnderTest.Cost(run, spent));
                    }
                }
            }
        }
    }

    /** Measures the time from launch to the first response. */
    void starts() throws IOException {
        if (!options.workloads().contains("start")) {
            return;
        }
        for (int round = 1; round <= options.rounds(); round++) {
            for (Server.Kind kind : options.servers()) {
                try (Server server = start(kind)) {
                    add("start", "-", kind, round, Measured.START_WALL, server.startNanos() / 1e6);
                    add("start", "-", kind, round, Measured.START_CPU, server.startCpuNanos() / 1e6);
                }
            }
        }
    }

    /** Measures many idle connections. */
    void idle() throws IOException {
        if (!options.workloads().contains("idle")) {
            return;
        }
        ClusterLayout layout = new ClusterLayout(2, 100);
        for (int round = 1; round <= options.rounds(); round++) {
            for (Server.Kind kind : options.servers()) {
                try (NameServerUnderTest subject = new NameServerUnderTest(start(kind), layout);
                        IdleConnections idleConnections =
                                new IdleConnections(subject.server().port())) {
                    subject.query(8, 8, new Traffics.Routes(layout, true), Duration.ofSeconds(2), cost -> {});
                    idle(subject, idleConnections, round);
                }
            }
        }
    }

    private void idle(NameServerUnderTest subject, IdleConnections idleConnections, int round) throws IOException {
        Server.Kind kind = subject.server().kind();
        long pid = subject.server().pid();
        long overflows = ProcessCost.acceptOverflows();
        long resident = ProcessCost.residentKib(pid);
        ProcessCost before = ProcessCost.of(pid);
        long took = idleConnections.arrive(IDLE_CONNECTIONS);
        Server.pause(Duration.ofSeconds(2));
        ProcessCost accepted = ProcessCost.of(pid);
        double each = IDLE_CONNECTIONS;
        add("idle", "-", kind, round, Measured.ACCEPT_TIME, took / 1e6);
        add(
                "idle",
                "-",
                kind,
                round,
                Measured.ACCEPT_CPU,
                accepted.since(before).workNanos() / 1e3 / each);
        add("idle", "-", kind, round, Measured.ACCEPT_BYTES, (ProcessCost.residentKib(pid) - resident) * 1024.0 / each);
        add("idle", "-", kind, round, Measured.OVERFLOWS, (double) (ProcessCost.acceptOverflows() - overflows));
        idleConnections.queryOnEach(new Traffics.Routes(subject.layout(), true));
        double queryCpu = ProcessCost.of(pid).since(accepted).workNanos() / 1e3 / each;
        add("idle", "-", kind, round, Measured.FIRST_QUERY_CPU, queryCpu);
    }

    /** Measures the time from a topic change until thousands of watching clients have received it. */
    void watch() throws IOException {
        if (!options.workloads().contains("watch")) {
            return;
        }
        ClusterLayout layout = new ClusterLayout(10, 1);
        try (NameServerUnderTest subject = new NameServerUnderTest(start(Server.Kind.PHAROS), layout);
                Watchers watchers = new Watchers(subject.server().port(), WATCHERS, layout.topic(0))) {
            for (int round = 0; round <= options.rounds(); round++) {
                int number = round;
                subject.keepAlive();
                subject.measure(() -> watchers.changes(CHANGES * options.seconds(), subject::changeOne), cost -> {
                    if (number > 0) {
                        record("watch", Integer.toString(WATCHERS), Server.Kind.PHAROS, number, cost);
                    }
                });
            }
        }
    }

    /** Measures the cost of liveness probes to idle brokers. */
    void probe() throws IOException {
        if (!options.workloads().contains("probe")) {
            return;
        }
        probe("probe", Map.of(), true);
        probe("probe-off", Map.of("probeAfterMillis", "0"), false);
    }

    private void probe(String workload, Map<String, String> settings, boolean probing) throws IOException {
        Duration time = Duration.ofSeconds(options.seconds()).multipliedBy(PROBE_TIMES);
        try (NameServerUnderTest subject = new NameServerUnderTest(
                Server.start(Server.Kind.PHAROS, options.launcher(), settings), new ClusterLayout(PROBED, 1))) {
            // Wait until the probes arrive at a steady rate and the server has warmed up.
            long unused = subject.listen(Duration.ofSeconds(10 + options.warmUp()));
            for (int round = 1; round <= options.rounds(); round++) {
                ProcessCost before = ProcessCost.of(subject.server().pid());
                long start = System.nanoTime();
                long probes = subject.listen(time);
                double elapsed = System.nanoTime() - start;
                double expected = probing ? PROBED * elapsed / PROBE_PERIOD_NANOS : 0;
                if (probes < expected * 0.7 || probes > expected * 1.3) {
                    throw new IOException(probes + " probes came, about " + expected + " were expected");
                }
                double spent =
                        ProcessCost.of(subject.server().pid()).since(before).workNanos();
                add(
                        workload,
                        Integer.toString(PROBED),
                        Server.Kind.PHAROS,
                        round,
                        Measured.CORE_SHARE,
                        spent * 100 / elapsed);
                add(
                        workload,
                        Integer.toString(PROBED),
                        Server.Kind.PHAROS,
                        round,
                        Measured.PROBES,
                        probes * 1e9 / elapsed);
            }
        }
    }

    /** Alternates between route queries with and without background load. */
    void paired(ClusterLayout layout) throws IOException {
        if (!options.workloads().contains("paired")) {
            return;
        }
        int metrics = Server.freePort();
        Map<String, String> with = Map.of("metricsPort", Integer.toString(metrics));
        ClusterLayout watched = new ClusterLayout(1, 1);
        try (NameServerUnderTest busy =
                        new NameServerUnderTest(Server.start(Server.Kind.PHAROS, options.launcher(), with), layout);
                BackgroundLoad background = new BackgroundLoad(busy, metrics, watched.topic(0) + "-watched");
                NameServerUnderTest bare = new NameServerUnderTest(
                        Server.start(Server.Kind.PHAROS, options.launcher(), BackgroundLoad.none()), layout)) {
            for (int round = 0; round <= 2 * options.rounds(); round++) {
                boolean bareFirst = round % 2 == 0;
                if (bareFirst) {
                    queries("paired-without", bare, round);
                }
                CompletableFuture<Void> running = background.begin();
                queries("paired-with", busy, round);
                background.end(running);
                if (!bareFirst) {
                    queries("paired-without", bare, round);
                }
            }
        }
    }

    private void queries(String workload, NameServerUnderTest subject, int round) throws IOException {
        Duration time = Duration.ofSeconds(round == 0 ? options.warmUp() : options.seconds());
        subject.query(8, 32, new Traffics.Routes(subject.layout(), true), time, cost -> {
            if (round > 0) {
                record(workload, subject.layout().toString(), Server.Kind.PHAROS, round, cost);
            }
        });
    }

    /** Measures memory after all topics are registered and queried, and again after a period of re-registrations. */
    void memory(ClusterLayout layout) throws IOException {
        if (!options.workloads().contains("memory")) {
            return;
        }
        for (Server.Kind kind : options.servers()) {
            try (NameServerUnderTest subject = new NameServerUnderTest(start(kind), layout);
                    Generator clients = new Generator(subject.server().port(), 8)) {
                long pid = subject.server().pid();
                clients.inTurns(Duration.ofMinutes(2), layout.topics(), new Traffics.EveryTopic(layout));
                add("memory", layout.toString(), kind, 1, Measured.RESIDENT, ProcessCost.residentKib(pid) / 1024.0);
                long end = System.nanoTime()
                        + Duration.ofSeconds(options.steadySeconds()).toNanos();
                while (System.nanoTime() < end) {
                    subject.reregister();
                    subject.changeAtOnce();
                    clients.inTurns(Duration.ofSeconds(10), 1000, new Traffics.EveryTopic(layout));
                    Server.pause(Duration.ofMillis(500));
                }
                double later = ProcessCost.residentKib(pid) / 1024.0;
                add("memory", layout.toString(), kind, 1, Measured.RESIDENT_LATER, later);
            }
        }
    }

    /** Route latency at a fixed rate while every broker re-registers with a change each second. */
    void storm(ClusterLayout layout) throws IOException {
        if (!options.workloads().contains("storm")) {
            return;
        }
        List<NameServerUnderTest> subjects = new ArrayList<>();
        try {
            for (Server.Kind kind : options.servers()) {
                subjects.add(new NameServerUnderTest(start(kind), layout));
            }
            for (int round = 0; round <= options.rounds(); round++) {
                for (NameServerUnderTest subject : subjects) {
                    subject.keepAlive();
                    storm(subject, round);
                }
            }
        } finally {
            closeAll(subjects);
        }
    }

    private void storm(NameServerUnderTest subject, int round) throws IOException {
        Duration time = Duration.ofSeconds(3L * (round == 0 ? options.warmUp() : options.seconds()));
        String size = subject.layout().toString();
        Server.Kind kind = subject.server().kind();
        ExecutorService registering = Executors.newSingleThreadExecutor();
        try (Generator clients = new Generator(subject.server().port(), 16)) {
            Future<Integer> rounds = registering.submit(() -> reregisterEachSecond(subject, time));
            Traffics.Routes traffic = new Traffics.Routes(subject.layout(), false);
            subject.measure(() -> clients.atRate(2000, time, traffic), cost -> {
                if (round > 0) {
                    record("storm", size, kind, round, cost);
                }
            });
            int done = rounds.get();
            if (round > 0) {
                add("storm", size, kind, round, Measured.ROUNDS, done / (double) time.toSeconds());
            }
        } catch (InterruptedException | ExecutionException e) {
            throw new IOException("registrations beside the queries failed", e);
        } finally {
            registering.shutdownNow();
        }
    }

    private static int reregisterEachSecond(NameServerUnderTest subject, Duration time) throws IOException {
        long start = System.nanoTime();
        int done = 0;
        while (System.nanoTime() - start < time.toNanos()) {
            subject.changeAtOnce();
            done++;
            long due = start + done * 1_000_000_000L - System.nanoTime();
            Server.pause(Duration.ofNanos(Math.max(due, 0)));
        }
        return done;
    }
}

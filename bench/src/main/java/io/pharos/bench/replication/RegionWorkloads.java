package io.pharos.bench.replication;

import static java.util.Objects.requireNonNull;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerRef;
import io.pharos.admin.internal.mirror.Mirror;
import io.pharos.admin.internal.mirror.MirrorSearch;
import io.pharos.admin.internal.mirror.RegionChanges;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.bench.load.Generator;
import io.pharos.bench.load.Sends;
import io.pharos.bench.process.Machine;
import io.pharos.bench.process.Processes;
import io.pharos.bench.runner.Runner;
import io.pharos.bench.runner.Turn;
import io.pharos.bench.runner.WarmUp;
import io.pharos.bench.subject.Broker;
import io.pharos.bench.subject.BrokerGroup;
import io.pharos.bench.subject.Server;
import io.pharos.protocol.internal.mirror.GetMirrorStatus;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Two regions of two replicas each, 100 ms apart. Name servers and clients are near both. Pharos only. */
final class RegionWorkloads implements Closeable {
    private static final Duration ROUND_TRIP = Duration.ofMillis(100);
    private static final int BATCH = 16;
    private static final int RECORD_BYTES = 1_190;
    private static final int LATENCY_RATE = 2_000;

    private final Server.Launcher launcher;
    private final Runner runner;
    private final List<Closeable> opened = new ArrayList<>();
    private final Map<String, String> controllers = new HashMap<>();
    private final Map<String, List<Broker>> brokers =
            Map.of("east", new CopyOnWriteArrayList<>(), "west", new CopyOnWriteArrayList<>());
    private final Map<String, Broker> byAddress = new HashMap<>();
    private final Map<String, Server> nameServers = new TreeMap<>();
    private final AdminClient admin;

    RegionWorkloads(Server.Launcher launcher, Runner runner) throws IOException {
        this.launcher = launcher;
        this.runner = runner;
        for (String region : brokers.keySet()) {
            controllers.put(region, "127.0.0.1:" + Machine.freePort());
            Server server = Server.start(
                    Server.Kind.PHAROS,
                    launcher,
                    Map.of(
                            "enableControllerInNamesrv", "true",
                            "controllerDLegerPeers", "n0-" + controllers.get(region),
                            "controllerDLegerSelfId", "n0"));
            nameServers.put(region, server);
            opened.add(server::close);
        }
        admin = new AdminClient(
                new AdminConfig(List.of(addresses().split(";", -1)), Duration.ofSeconds(5), null, null),
                Clock.system());
    }

    private String addresses() {
        return nameServers.values().stream()
                .map(server -> "127.0.0.1:" + server.port())
                .collect(Collectors.joining(";"));
    }

    private List<Broker> in(String region) {
        return requireNonNull(brokers.get(region));
    }

    private void start(String region, String other) throws IOException {
        for (int replica = 0; replica < 2; replica++) {
            RegionRelay relay = new RegionRelay(
                    ROUND_TRIP,
                    () -> in(other).stream()
                            .map(broker -> broker.server().pid())
                            .toList());
            opened.add(relay::close);
            Broker broker = Broker.start(
                    Server.Kind.PHAROS,
                    launcher,
                    false,
                    Map.of(
                            "namesrvAddr",
                            addresses(),
                            "enableControllerMode",
                            "true",
                            "controllerAddr",
                            requireNonNull(controllers.get(region)),
                            "advertisedPort",
                            Integer.toString(relay.port()),
                            "haAllow",
                            "127.0.0.1",
                            "leaveRelaySeconds",
                            "0",
                            "mirrorRegion",
                            region,
                            "mirrorStandby",
                            Boolean.toString(region.equals("west"))));
            opened.add(broker);
            in(region).add(broker);
            byAddress.put("127.0.0.1:" + relay.port(), broker);
            relay.forwardTo(broker.port());
        }
    }

    void run(int warmUpSeconds, int mibPerSecond) throws IOException {
        start("east", "west");
        String address = retry(() -> mirror().master()
                .filter(master -> master.getValue().problem().isEmpty())
                .orElseThrow()
                .getKey());
        new BrokerClient(admin, new BrokerRef("bench", BrokerGroup.NAME, address, List.of()))
                .putTopic(BrokerGroup.topic(BrokerGroup.TOPIC));
        start("west", "east");
        awaitReady("west");
        try (Generator generator =
                new Generator(requireNonNull(byAddress.get(address)).port(), 4)) {
            // Six new JVMs that compile at once cannot take the full rate on a small machine.
            int[] ramp = IntStream.iterate(1, rate -> rate < mibPerSecond, rate -> 3 * rate)
                    .toArray();
            measure(runner, WarmUp.rounds(ramp.length, warmUpSeconds), turn -> {
                awaitReady("west");
                return lag(generator, address, turn.time(), turn.isWarmUp() ? ramp[turn.index()] : mibPerSecond);
            });
            measure(runner, WarmUp.seconds(runner.seconds()), turn -> latencies(generator, turn));
        }
        switches();
        promotion();
    }

    private static void measure(Runner runner, WarmUp warmUp, Runner.Load load) throws IOException {
        runner.measure("regions", Server.Kind.PHAROS, warmUp, load);
    }

    private Map<String, Double> lag(Generator generator, String master, Duration time, int mibPerSecond)
            throws IOException {
        AtomicLong largest = new AtomicLong();
        long from = status(master).log().end();
        try (EventLoop sampler = new EventLoop("lag")) {
            sampler.every(
                    Duration.ofMillis(100),
                    () -> status(master)
                            .standbys()
                            .forEach(standby -> largest.accumulateAndGet(standby.lagMillis(), Math::max)));
            Generator.Run run = generator.atRate(
                    (mibPerSecond << 20) / RECORD_BYTES / BATCH,
                    time,
                    new Sends(BrokerGroup.TOPIC, BrokerGroup.QUEUES, BATCH));
            double mib = (double) (status(master).log().end() - from) / (1 << 20);
            return Map.of(
                    "largest lag ms",
                    (double) largest.get(),
                    "log growth MiB/s",
                    mib * 1e9 / (double) run.elapsedNanos());
        }
    }

    private GetMirrorStatus.Status status(String address) {
        return admin.read(address, new GetMirrorStatus(), GetMirrorStatus.Status::decode);
    }

    private Map<String, Double> latencies(Generator generator, Turn turn) throws IOException {
        awaitReady("west");
        Map<String, Double> figures = new HashMap<>();
        figures.put("send p99, standbys following, ms", p99(generator, turn.time()));
        if (!turn.isWarmUp()) {
            freeze("west", true);
            figures.put("send p99, standbys frozen, ms", p99(generator, turn.time()));
            // The master closes the session of a silent standby after haHousekeepingInterval.
            Machine.pause(Duration.ofSeconds(21).minus(turn.time()));
            figures.put("send p99, no standby connected, ms", p99(generator, turn.time()));
            freeze("west", false);
        }
        return figures;
    }

    private static double p99(Generator generator, Duration time) throws IOException {
        return (double) generator
                        .atRate(LATENCY_RATE, time, new Sends(BrokerGroup.TOPIC, BrokerGroup.QUEUES, 1))
                        .latency()
                        .getValueAtPercentile(99)
                / 1e6;
    }

    private void freeze(String region, boolean frozen) throws IOException {
        for (Broker broker : in(region)) {
            broker.server().freeze(frozen);
        }
    }

    private void switches() throws IOException {
        try (OutageProbe probe = OutageProbe.ofPharosClient(addresses())) {
            probe.awaitSending();
            measure(runner.withRounds(2 * runner.rounds()), WarmUp.NONE, turn -> {
                String region = turn.index() % 2 == 0 ? "west" : "east";
                awaitReady(region);
                var unusedBefore = probe.takeLongestPause();
                var unused = new RegionChanges(admin, Machine.TIMEOUT).switchTo(mirror(), region);
                Machine.pause(Duration.ofSeconds(5));
                return Map.of("longest send in a switch, ms", probe.takeLongestPause());
            });
        }
    }

    /** The lost region is frozen, so that its servers time out instead of refusing connections. */
    private void promotion() throws IOException {
        awaitReady("west");
        Server nameServer = requireNonNull(nameServers.get("east"));
        try (OutageProbe probe = OutageProbe.ofPharosClient(addresses())) {
            probe.awaitSending();
            freeze("east", true);
            nameServer.freeze(true);
            probe.faultInjected();
            Machine.pause(Duration.ofSeconds(10));
            long start = System.nanoTime();
            Processes.run(launcher.pharos().toString(), "mirror", "promote", "west", "--yes", "-n", addresses());
            runner.record(
                    "regions",
                    Server.Kind.PHAROS,
                    Map.of("promotion to the first send, ms", probe.awaitRecovery(start)));
        } finally {
            in("east").forEach(broker -> broker.server().kill());
            nameServer.kill();
        }
    }

    private Mirror mirror() {
        return MirrorSearch.everywhere(admin).value().stream().findFirst().orElseThrow();
    }

    private void awaitReady(String region) throws IOException {
        var unused = retry(() -> {
            new RegionChanges(admin, Machine.TIMEOUT).checkSwitch(mirror(), region);
            return region;
        });
    }

    private static <T> T retry(Supplier<T> attempt) throws IOException {
        long start = System.nanoTime();
        while (true) {
            try {
                return attempt.get();
            } catch (AdminException | NoSuchElementException notYet) {
                Machine.requireInTime(start, "the regions are not ready: " + notYet.getMessage());
                Machine.pause(Duration.ofMillis(250));
            }
        }
    }

    @Override
    public void close() throws IOException {
        admin.close();
        for (int i = opened.size() - 1; i >= 0; i--) {
            opened.get(i).close();
        }
    }
}

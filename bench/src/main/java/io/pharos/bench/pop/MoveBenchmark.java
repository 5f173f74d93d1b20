package io.pharos.bench.pop;

import com.google.common.io.Closer;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerRef;
import io.pharos.admin.internal.order.KeyMoves;
import io.pharos.admin.internal.order.OrderedStops;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.base.Clock;
import io.pharos.bench.process.Machine;
import io.pharos.bench.runner.Benchmark;
import io.pharos.bench.runner.Runner;
import io.pharos.bench.runner.WarmUp;
import io.pharos.bench.subject.Broker;
import io.pharos.bench.subject.BrokerGroup;
import io.pharos.bench.subject.Server;
import io.pharos.bench.subject.Subject;
import io.pharos.client.PharosClient;
import io.pharos.protocol.internal.order.GetSlots;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** What it costs the keys of a topic that is read in order when one of three broker groups leaves or returns. */
@Command(
        name = "move",
        description = "How long a move of keys takes, the longest wait, and the peak lag. The warm-up is in rounds.")
public final class MoveBenchmark extends Benchmark {
    private static final List<String> GROUPS = List.of("broker-a", "broker-b", "broker-c");
    private static final String TOPIC = "moving";

    @Option(names = "--rate", description = "messages per second")
    private int rate = 5_000;

    private record Cluster(String label) implements Subject {}

    public MoveBenchmark() {
        super(1, "pharos-and-grpc", "apache");
    }

    @Override
    protected void run(String workload, Runner runner, Closer opened) throws IOException {
        require(rate >= 500, "--rate must be at least 500");
        Server.Launcher launcher = launcher(List.of());
        Server server = Server.start(Server.Kind.PHAROS, launcher);
        opened.register(server::close);
        String nameServer = "127.0.0.1:" + server.port();
        AdminClient admin = new AdminClient(
                new AdminConfig(List.of(nameServer), Duration.ofSeconds(30), null, null), Clock.system());
        opened.register(admin::close);
        int grpcPort = 0;
        List<BrokerClient> masters = new ArrayList<>();
        for (String name : GROUPS) {
            grpcPort = Machine.freePort();
            Broker broker = opened.register(Broker.start(
                    Server.Kind.PHAROS,
                    launcher,
                    false,
                    Map.of(
                            "brokerName",
                            name,
                            "namesrvAddr",
                            nameServer,
                            "grpcServerPort",
                            Integer.toString(grpcPort))));
            BrokerClient master =
                    new BrokerClient(admin, new BrokerRef("bench", name, "127.0.0.1:" + broker.port(), List.of()));
            master.putTopic(BrokerGroup.topic(TOPIC));
            masters.add(master);
        }
        PharosClient client = PharosClient.connect(nameServer);
        opened.register(client::close);
        long start = System.nanoTime();
        while (client.queues(TOPIC).size() < GROUPS.size() * BrokerGroup.QUEUES) {
            Machine.requireInTime(start, "the route lacks a broker group");
            Machine.pause(Duration.ofMillis(100));
        }
        var unused = new KeyMoves(admin).rebalance(TOPIC);
        KeyLoad load = opened.register(new KeyLoad(client, TOPIC));
        if (workload.equals("apache")) {
            load.sendByApache(nameServer, rate);
        } else {
            load.sendByPharosAndGrpc(client, grpcPort, rate);
        }
        runner.measure(
                workload, new Cluster("Pharos"), WarmUp.rounds(warmUp, 0), turn -> measure(load, masters, turn.time()));
    }

    /** The first group leaves in one round, and returns in the next. */
    private static Map<String, Double> measure(KeyLoad load, List<BrokerClient> masters, Duration time)
            throws IOException {
        load.awaitCalm();
        KeyLoad.Period before = load.observe(() -> Machine.pause(time));
        BrokerClient last = masters.get(masters.size() - 1);
        boolean leaves = status(last).slots().owners().size() == GROUPS.size();
        int owners = GROUPS.size() - (leaves ? 1 : 0);
        AtomicLong nanos = new AtomicLong();
        KeyLoad.Period during = load.observe(() -> {
            long start = System.nanoTime();
            OrderedStops stops = new OrderedStops(last.client());
            var unused = leaves
                    ? stops.setFence(GROUPS.get(0), null, "benchmark", null)
                    : stops.liftFence(GROUPS.get(0), null);
            BooleanSupplier hasEnded = () -> {
                GetSlots.Status status = status(last);
                // A step on the way may have as many slots, on fewer queues.
                return Set.copyOf(status.slots().places()).size() == owners * BrokerGroup.QUEUES
                        && status.phase() == GetSlots.Phase.SETTLED;
            };
            if (!last.client().poller().until(Duration.ofMinutes(3), hasEnded)) {
                throw new IOException("the keys have not moved");
            }
            nanos.set(System.nanoTime() - start);
            Machine.pause(time);
        });
        return Map.of(
                "duration of the move, s",
                nanos.get() / 1e9,
                "longest wait, ms",
                during.longestWaitMillis(),
                "longest wait before the move, ms",
                before.longestWaitMillis(),
                "messages/s",
                during.messages() / (nanos.get() / 1e9 + time.toSeconds()),
                "peak lag, messages",
                (double) during.peakLag());
    }

    private static GetSlots.Status status(BrokerClient master) {
        return master.read(new GetSlots(TOPIC), GetSlots::decodeStatus).get(0);
    }
}

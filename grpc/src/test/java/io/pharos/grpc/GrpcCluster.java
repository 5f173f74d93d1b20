package io.pharos.grpc;

import static io.pharos.grpc.GrpcRig.TOPIC;
import static org.awaitility.Awaitility.await;

import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.nameserver.NameServer;
import io.pharos.protocol.broker.GetMaxOffset;
import io.pharos.testcluster.BrokerNode;
import io.pharos.testcluster.TestCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** A name server, and brokers with gRPC that share a clock. */
final class GrpcCluster implements AutoCloseable {
    final GrpcRig.SkippingClock clock = new GrpcRig.SkippingClock();
    final List<GrpcRig> rigs = new ArrayList<>();
    final NameServer names;

    private final TestCluster servers;

    GrpcCluster(Path directory) throws Exception {
        servers = TestCluster.local(directory).start();
        names = servers.nameServer(1).server();
    }

    /** The settings are keys and values in turn. */
    GrpcRig broker(String name, String... settings) throws Exception {
        return broker(name, core -> core, settings);
    }

    /** Its front end sees the broker through {@code view}. */
    GrpcRig broker(String name, UnaryOperator<BrokerCore> view, String... settings) throws Exception {
        BrokerNode node = servers.addBroker("store" + rigs.size(), "brokerName=" + name);
        GrpcRig rig = new GrpcRig(node, clock, view, Runtime.getRuntime().maxMemory(), settings);
        rigs.add(rig);
        return rig;
    }

    /** Waits until the name server lists a topic on so many broker groups. */
    void awaitRoute(String topic, int groups) {
        await().until(() -> rigs.get(0)
                .broker
                .core()
                .cluster()
                .route(topic)
                .join()
                .filter(route -> route.queues().size() == groups)
                .isPresent());
    }

    /** The messages of the rig's topic. */
    static long stored(GrpcRig rig) {
        return IntStream.range(0, 2)
                .mapToLong(queue -> Long.parseLong(rig.remoting(new GetMaxOffset(TOPIC.getName(), queue, true))
                        .ext()
                        .get("offset")))
                .sum();
    }

    @Override
    public void close() {
        rigs.forEach(GrpcRig::close);
        servers.close();
    }
}

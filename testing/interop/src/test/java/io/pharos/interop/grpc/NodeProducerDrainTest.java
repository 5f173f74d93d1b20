package io.pharos.interop.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.app.InProcessCommand;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.GrpcClient;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.PopPeers;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The Node.js producer keeps a topic's first route. Its endpoint is the broker that stays, and the other one is drained. */
@Tag(Tags.INTEGRATION)
class NodeProducerDrainTest {
    private static final String OPTIONS = " leaving --ignore-topic orders";

    private final Lab lab = new Lab(getClass());
    private final PopPeers peers = new PopPeers(lab);
    private final NameServer nameServer = lab.nameServer(NameServer.Kind.PHAROS);
    private final int leavingPort = TestPorts.reserve();
    private final int stayingPort = TestPorts.reserve();
    private Broker leaving;

    @AfterEach
    void stop() {
        lab.close();
    }

    @Test
    void drainWaitsForTheRestartOfProducersThatWouldFail() {
        start("DIRECT");
        GrpcClient plain = producer();
        GrpcClient keyed = producer();
        GrpcClient transactional = producer();
        repeat(body -> plain.send("orders", body, "tag"));
        repeat(body -> keyed.sendFifo("orders", body, body));
        repeat(body -> transactional.transact("orders", body, "commit"));
        String ignore = " --ignore-endpoint 127.0.0.1:" + leavingPort;

        ok("drain" + OPTIONS + " -y --deadline 3m" + ignore);
        InProcessCommand waiting = run("drain" + OPTIONS + " -y --deadline 3s");

        assertThat(waiting.exitCode()).as(waiting.output()).isOne();
        assertThat(waiting.output()).contains("2 producers", "restart them", ignore);

        keyed.shutDownProducer();
        transactional.shutDownProducer();
        GrpcClient restarted = producer();
        repeat(body -> restarted.sendFifo("orders", body, body));
        drainAndStop();

        repeat(body -> restarted.sendFifo("orders", body, body));
        repeat(body -> restarted.transact("orders", body, "commit"));
        repeat(body -> plain.send("orders", body, "tag"));
    }

    @Test
    void producerInProxyModeNeedsNoRestart() {
        start("PROXY");
        GrpcClient keyed = producer();
        repeat(body -> keyed.sendFifo("orders", body, body));

        drainAndStop();

        repeat(body -> keyed.sendFifo("orders", body, body));
    }

    private void start(String mode) {
        leaving = broker("leaving", mode, leavingPort);
        List.of(leaving, broker("staying", mode, stayingPort)).forEach(broker -> broker.awaitRegistered(nameServer));
        ok("topic create orders -q 1");
        await().untilAsserted(
                        () -> assertThat(nameServer.route("orders").body()).contains("leaving", "staying"));
    }

    private Broker broker(String name, String mode, int port) {
        return lab.broker(BrokerSpec.master(name, nameServer.address())
                .as(Broker.Kind.PHAROS)
                .with("permissionGraceSeconds", "2")
                .with("grpcRouteMode", mode)
                .with("grpcServerPort", Integer.toString(port)));
    }

    private GrpcClient producer() {
        return peers.node("127.0.0.1:" + stayingPort);
    }

    /** Sends enough messages to reach both brokers. A send that fails throws. */
    private static void repeat(Consumer<String> send) {
        IntStream.range(0, 12).mapToObj(number -> "order-" + number).forEach(send);
    }

    private void drainAndStop() {
        assertThat(ok("drain" + OPTIONS + " -y --deadline 3m")).contains("leaving is safe to stop");
        leaving.child().terminate();
    }

    private InProcessCommand run(String line) {
        return InProcessCommand.run((line + " -n " + nameServer.address()).split(" ", -1));
    }

    private String ok(String line) {
        InProcessCommand command = run(line);
        assertThat(command.exitCode()).as(command.output()).isZero();
        return command.output();
    }
}

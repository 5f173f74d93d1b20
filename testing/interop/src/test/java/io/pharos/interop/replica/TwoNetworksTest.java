package io.pharos.interop.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pharos.interop.peer.ChildJvm;
import io.pharos.interop.peer.GrpcClient;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.PopPeers;
import io.pharos.interop.peer.Receiver;
import io.pharos.interop.peer.Release;
import io.pharos.interop.peer.Sender;
import io.pharos.interop.peer.Subnet;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Apache's clients and our tools in two networks, neither of which has a route to the other's addresses. In every run,
 * {@code NetworksTest} checks the addresses that each network gets.
 */
@Tag(Tags.INTEGRATION)
@Tag(Tags.SOAK)
class TwoNetworksTest {
    private static final int SERVERS = 0;
    private static final int INSIDE = 1;
    private static final int OUTSIDE = 2;

    @TempDir
    private Path directory;

    private final Lab lab = new Lab(TwoNetworksTest.class);
    private final Optional<Subnet> network = Subnet.create(3);
    private Subnet subnet;
    private String inner;
    private String outer;

    @AfterEach
    void stop() {
        lab.close();
        network.ifPresent(Subnet::close);
    }

    /** The clients of one network. Each side consumes what both send. */
    private final class Side {
        private final String name;
        private final Sender sender;
        private final Receiver receiver;
        private final GrpcClient grpc;

        Side(String name, int host, String address, int nameServerPort) {
            this.name = name;
            lab.runClientsAfter(subnet.prefix(host));
            sender = lab.sender(Release.V5_5_0, address + ":" + nameServerPort, name);
            receiver = lab.receiver(Release.V5_5_0, address + ":" + nameServerPort);
            receiver.start(name, "concurrently", name, "orders");
            grpc = new PopPeers(lab).java(address + ":8081;" + address + ":8091", PopPeers.LONG_TIMEOUT);
            grpc.push(name + "-grpc", "orders");
        }

        /** Sends a number by remoting, and the next one by gRPC. */
        void send(int number) {
            Inspector.nowOrEventually("a send from " + name).untilAsserted(() -> {
                sender.send("sync", "orders", number, 1);
                assertThat(sender.sent())
                        .anyMatch(sent -> sent.ok() && sent.body().equals("" + number));
            });
            Inspector.nowOrEventually("a gRPC send from " + name).until(() -> {
                grpc.send("orders", Integer.toString(number + 1), "tag");
                return true;
            });
        }

        void awaitReceived(String... bodies) {
            Inspector.nowOrEventually("deliveries to " + name).untilAsserted(() -> {
                assertThat(receiver.consumed(name)).map(Receiver.Consumed::body).contains(bodies);
                assertThat(grpc.pushed(name + "-grpc"))
                        .map(text -> text.substring(0, text.indexOf('|')))
                        .contains(bodies);
            });
        }
    }

    @Test
    void bothSidesSendAndConsumeThroughAFailover() throws Exception {
        assumeTrue(network.isPresent());
        subnet = network.get();
        inner = subnet.address(SERVERS);
        outer = subnet.moveToSecondNetwork(OUTSIDE, SERVERS);
        startNameServer();
        List<Server> brokers = List.of(startBroker(10_911, 8_081), startBroker(10_921, 8_091));
        try (Inspector inspector = Inspector.withShortTimeout(inner + ":9876")) {
            String master = inspector.awaitHealthy(2);
            fromOutside("topic", "create", "orders", "--queues", "1");
            List<Side> sides = List.of(new Side("in", INSIDE, inner, 9876), new Side("out", OUTSIDE, outer, 9877));
            sides.get(0).send(10);
            sides.get(1).send(20);
            sides.forEach(side -> side.awaitReceived("10", "11", "20", "21"));
            assertThat(lab.mqAdmin()
                            .run(outer + ":9877", "topicStatus", "-t", "orders")
                            .out())
                    .contains(Inspector.GROUP);
            assertThat(fromOutside("doctor")).contains("No problems found");

            brokers.get(master.endsWith(":10911") ? 0 : 1).process().kill();

            sides.get(0).send(30);
            sides.get(1).send(40);
            sides.forEach(side -> side.awaitReceived("30", "31", "40", "41"));
            assertThat(fromOutside("consume", "orders", "--count", "1")).isEqualTo("10\n");
        }
    }

    private void startNameServer() {
        start(
                "nameserver",
                9876,
                "networkListeners=outside=9877",
                "networkAliases=outside/" + inner + ":9878=" + outer + ":9878",
                "enableControllerInNamesrv=true",
                "controllerDLegerPeers=n0-" + inner + ":9878",
                "controllerDLegerSelfId=n0");
    }

    private Server startBroker(int port, int grpcPort) {
        return start(
                "broker",
                port,
                "brokerName=" + Inspector.GROUP,
                "brokerIP1=" + inner,
                "advertisedAddresses=outside=" + outer + ":" + port,
                "grpcServerPort=" + grpcPort,
                "grpcAdvertisedAddresses=outside=" + outer + ":" + grpcPort,
                "namesrvAddr=" + inner + ":9876",
                "enableControllerMode=true",
                "controllerAddr=" + inner + ":9878",
                "minInSyncReplicas=1",
                "mappedFileSizeCommitLog=" + Cluster.SEGMENT_BYTES);
    }

    private Server start(String command, int port, String... settings) {
        List<String> all = new ArrayList<>(List.of(settings));
        all.addAll(List.of("operatorAllow=10.0.0.0/8", "brokerAllow=" + subnet.range()));
        return new Server(lab, subnet.prefix(SERVERS), command, "0.0.0.0:" + port, directory.resolve("" + port), all);
    }

    private String fromOutside(String... words) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(words));
        arguments.addAll(List.of("-n", outer + ":9877", "--timeout", "30s"));
        ChildJvm command = lab.pharos(subnet.prefix(OUTSIDE), arguments);
        Inspector.eventually("the command").until(() -> !command.isAlive());
        String output = Files.readString(command.directory().resolve("output.log"));
        assertThat(output + Files.readString(command.directory().resolve("errors.log")))
                .doesNotContain("unreachable", "no response", "no answer");
        return output;
    }
}

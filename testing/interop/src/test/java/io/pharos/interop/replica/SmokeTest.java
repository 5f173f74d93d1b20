package io.pharos.interop.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.client.PharosClient;
import io.pharos.client.consumer.PopConsumer;
import io.pharos.client.consumer.PoppedMessage;
import io.pharos.interop.peer.GrpcClient;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.PopPeers;
import io.pharos.interop.peer.Receiver;
import io.pharos.interop.peer.Release;
import io.pharos.interop.peer.Sender;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Apache's remoting and gRPC clients and our pop consumer, while the master is killed. */
@Tag(Tags.CLUSTER)
@Tag(Tags.SMOKE)
class SmokeTest {
    private static final String PUSHED = "pushed";
    private static final String STREAM = "stream";

    @TempDir
    private Path directory;

    private final Lab lab = new Lab(SmokeTest.class);
    private final String nameServer = newAddress();
    private final String controller = newAddress();

    @AfterEach
    void stop() {
        lab.close();
    }

    private static String newAddress() {
        return "127.0.0.1:" + TestPorts.reserve();
    }

    @Test
    void clientsGoOnAndReceiptsStayValid() {
        startController();
        List<Integer> grpcPorts = List.of(TestPorts.reserve(), TestPorts.reserve());
        List<Server> brokers = grpcPorts.stream().map(this::startBroker).toList();
        try (Inspector inspector = new Inspector(nameServer);
                PharosClient client = PharosClient.builder(nameServer)
                        .requestTimeout(Inspector.TIMEOUT)
                        .connect()) {
            String master = inspector.awaitHealthy(2);
            inspector.createTopic(Inspector.TOPIC);
            inspector.createTopic("urgent", Map.of("message.type", "PRIORITY"));
            inspector.broker(master).putGroup(GroupConfig.of(PUSHED));
            GrpcClient grpc = new PopPeers(lab)
                    .java("127.0.0.1:" + grpcPorts.get(0) + ";127.0.0.1:" + grpcPorts.get(1), PopPeers.LONG_TIMEOUT);
            Inspector.eventually("a gRPC send").untilAsserted(() -> grpc.send(Inspector.TOPIC, "before", "t"));
            Inspector.eventually("a gRPC send").untilAsserted(() -> grpc.sendWithPriority("urgent", "low", 0));
            grpc.push(PUSHED, Inspector.TOPIC);
            awaitPushed(grpc, "before");
            inspector.createTopic(STREAM);
            Receiver receiver = lab.receiver(Release.V5_5_0, nameServer);
            receiver.start(STREAM, "concurrently", STREAM, STREAM);
            Sender sender = lab.sender(Release.V5_5_0, nameServer, STREAM);
            sender.stream(STREAM, 50, 1, 0);
            Inspector.eventually("the remoting consumer")
                    .until(() -> !receiver.consumed(STREAM).isEmpty());
            PopConsumer consumer =
                    client.consumer("popped").subscribe(Inspector.TOPIC).startPopping();
            PoppedMessage held =
                    consumer.receive(1, Duration.ofHours(1), Inspector.TIMEOUT).get(0);

            brokers.stream()
                    .filter(broker -> broker.address.equals(master))
                    .forEach(broker -> broker.process().kill());

            Inspector.eventually("the receipt at the new master")
                    .untilAsserted(() -> consumer.changeInvisibleTime(held, Duration.ofMillis(1)));
            PoppedMessage again =
                    consumer.receive(1, Duration.ofHours(1), Inspector.TIMEOUT).get(0);
            assertThat(again.message().text()).isEqualTo("before");
            consumer.ack(again);
            Inspector.eventually("a gRPC send").untilAsserted(() -> grpc.send(Inspector.TOPIC, "after", "t"));
            awaitPushed(grpc, "after");
            Inspector.eventually("a gRPC send").untilAsserted(() -> grpc.sendWithPriority("urgent", "high", 3));
            assertThat(client.consumer("urgent")
                            .subscribe("urgent")
                            .startPopping()
                            .receive(32, Duration.ofHours(1), Inspector.TIMEOUT))
                    .extracting(popped -> popped.message().text())
                    .startsWith("high")
                    .endsWith("low");
            assertSendsContinueAndNothingIsLost(sender, receiver);
        }
    }

    private static void assertSendsContinueAndNothingIsLost(Sender sender, Receiver receiver) {
        int before = acknowledged(sender).size();
        Inspector.eventually("remoting sends to the new master")
                .until(() -> acknowledged(sender).size() > before + 50);
        sender.halt();
        List<String> acknowledged = acknowledged(sender);
        Inspector.eventually("every acknowledged message")
                .untilAsserted(() -> assertThat(receiver.consumed(STREAM))
                        .map(Receiver.Consumed::body)
                        .containsAll(acknowledged));
    }

    private static List<String> acknowledged(Sender sender) {
        return sender.sent().stream()
                .filter(Sender.Sent::ok)
                .map(Sender.Sent::body)
                .toList();
    }

    private static void awaitPushed(GrpcClient grpc, String body) {
        Inspector.eventually("the push consumer")
                .untilAsserted(() -> assertThat(grpc.pushed(PUSHED)).anyMatch(text -> text.startsWith(body + "|")));
    }

    private void startController() {
        var unused = new Server(
                lab,
                List.of(),
                "nameserver",
                nameServer,
                directory.resolve("nameserver"),
                List.of(
                        "enableControllerInNamesrv=true",
                        "controllerDLegerPeers=n0-" + controller,
                        "controllerDLegerSelfId=n0",
                        "controllerRaftPortOffset=1"));
    }

    private Server startBroker(int grpcPort) {
        return new Server(
                lab,
                List.of(),
                "broker",
                newAddress(),
                directory.resolve("broker-" + grpcPort),
                List.of(
                        "brokerName=" + Inspector.GROUP,
                        "namesrvAddr=" + nameServer,
                        "enableControllerMode=true",
                        "controllerAddr=" + controller,
                        "minInSyncReplicas=1",
                        "grpcServerPort=" + grpcPort,
                        "mappedFileSizeCommitLog=1048576",
                        // A loaded machine must not cause a failover of its own.
                        "controllerHeartBeatTimeoutMills=20000",
                        "haMaxTimeSlaveNotCatchup=20000",
                        "slaveTimeout=20000"));
    }
}

package io.pharos.interop.broker;

import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.nameserver.NameServer;
import io.pharos.nameserver.config.NameServerConfig;
import io.pharos.protocol.broker.GetMaxOffset;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.controller.GetSyncStateData;
import io.pharos.remoting.RemotingClient;
import io.pharos.remoting.RemotingClientConfig;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A consumer with its own offsets reads messages that were sent after a broker's process was killed. */
@Tag(Tags.INTEGRATION)
class HarmlessCrashTest {
    private final Lab lab = new Lab(HarmlessCrashTest.class);
    private final EventLoop timer = new EventLoop("test");
    private final String controller = "127.0.0.1:" + TestPorts.reserve();
    private final RemotingClient client;
    private final NameServer server;
    private Broker broker;

    HarmlessCrashTest(@TempDir Path directory) throws Exception {

        Map<String, String> flags = Map.of(
                "bindAddress",
                "127.0.0.1",
                "metricsPort",
                "-1",
                "dataDir",
                directory.toString(),
                "listenPort",
                Integer.toString(TestPorts.reserve()),
                "enableControllerInNamesrv",
                "true",
                "controllerDLegerSelfId",
                "n1",
                "controllerRaftPortOffset",
                "1",
                "controllerDLegerPeers",
                "n1-" + controller);
        server = NameServer.start(NameServerConfig.reader().flags(flags).build(), Clock.system());
        client = new RemotingClient("test", RemotingClientConfig.DEFAULT, Clock.system(), timer);
    }

    @AfterEach
    void stop() {
        client.close();
        timer.close();
        lab.close();
        server.close();
    }

    @Test
    void killIsABreakOnlyIfTheLogHasLostItsEnd() throws Exception {
        start(spec());
        restartAndSend();
        assertThat(pull("first", 8).code()).isZero();

        long lastRecord = pull("first", 9).body().getLong(28);
        awaitMark();
        broker.child().kill();
        try (FileChannel log = FileChannel.open(store().resolve("commitlog/00000000000000000000"), WRITE)) {
            log.write(ByteBuffer.allocate(100_000), lastRecord);
        }
        restartAndSend();

        Command moved = pull("second", 10);
        assertThat(moved.code()).isEqualTo(ResponseCode.PULL_OFFSET_MOVED);
        assertThat(PullMessage.Answer.from(moved.ext()).nextOffset()).isEqualTo(9);
    }

    @Test
    void neitherAKillNorAStopOfTheOnlyReplicaUnderAControllerIsABreak() throws Exception {
        start(controlled());
        restartAndSend();
        assertThat(pull("first", 8).code()).isZero();

        broker.child().terminate();
        restartAndSend();
        assertThat(pull("second", 13).code()).isZero();
    }

    @Test
    void electionOfAKilledSlaveThatWasInSyncIsNoBreak() throws Exception {
        broker = lab.broker(controlled());
        sendFive();
        Broker master = broker;
        broker = lab.broker(controlled());
        broker.awaiting("two replicas in sync").until(() -> replicasInSync() == 2);
        awaitMark();
        // A running master would take the slave out of the sync state set as soon as its connection closes.
        master.child().freeze();
        broker.child().kill();
        master.child().kill();

        restartAndSend();

        assertThat(pull("first", 8).code()).isZero();
    }

    private BrokerSpec controlled() {
        return spec().with("enableControllerMode", "true")
                .with("minInSyncReplicas", "1")
                .with("leaveRelaySeconds", "0")
                .with("controllerAddr", controller);
    }

    private BrokerSpec spec() {
        return BrokerSpec.master("b", server.address()).as(Broker.Kind.PHAROS).with("autoCreateTopicEnable", "true");
    }

    /** Starts a broker, sends five messages, and kills it. */
    private void start(BrokerSpec spec) throws Exception {
        broker = lab.broker(spec);
        sendFive();
        awaitMark();
        broker.child().kill();
    }

    private void restartAndSend() throws Exception {
        broker.restart();
        sendFive();
    }

    private Path store() {
        return broker.child().directory().resolve("store");
    }

    private void awaitMark() {
        broker.awaiting("its mark")
                .until(() -> ByteBuffer.wrap(Files.readAllBytes(store().resolve("intact")))
                                .getLong()
                        > 0);
    }

    private long replicasInSync() throws Exception {
        Command response = client.call(controller, new GetSyncStateData(List.of("b")), Duration.ofMinutes(1))
                .get();
        return GetSyncStateData.decodeGroups(response.body()).get(0).replicas().stream()
                .filter(GetSyncStateData.Replica::inSync)
                .count();
    }

    private void sendFive() throws Exception {
        broker.awaiting("its port")
                .until(() -> call(new GetMaxOffset("T", 0, true)).code() == 0);
        for (int i = 0; i < 5; i++) {
            broker.awaiting("a send")
                    .until(() -> call(new SendMessage(
                                            SendMessage.Form.SHORT,
                                            "p",
                                            "T",
                                            "TBW102",
                                            1,
                                            0,
                                            0,
                                            1,
                                            0,
                                            "",
                                            0,
                                            false,
                                            null,
                                            false,
                                            ByteBuffer.allocate(8)))
                                    .code()
                            == 0);
        }
    }

    private Command pull(String group, long offset) throws Exception {
        return call(
                new PullMessage(false, group, "T", 0, offset, 32, PullMessage.SUBSCRIPTION, 0, 0, "*", 0, "TAG", null));
    }

    private Command call(Request request) throws Exception {
        return client.call(broker.address(), request, Duration.ofMinutes(1)).get();
    }
}

package io.pharos.broker;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.admin.handler.SettingsFeature;
import io.pharos.broker.admin.handler.TopicHandlers;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.send.producer.SendHandlers;
import io.pharos.nameserver.NameServer;
import io.pharos.protocol.broker.CleanUp;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.CreateGroups;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.GetAllTopicConfig;
import io.pharos.protocol.broker.GetBrokerConfig;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.broker.TablePage;
import io.pharos.protocol.broker.UpdateBrokerConfig;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.FrameCodec;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.frame.SerializeType;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.testcluster.TestCluster;
import io.pharos.testkit.LogLines;
import io.pharos.testkit.ManualClock;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What an operator does to a running broker, and who may do so. */
class OperatorTest {
    private static final String FROM_AFAR = "PROXY TCP4 192.0.2.7 127.0.0.1 4711 10911\r\n";

    @TempDir
    private Path folder;

    private BrokerRig rig;

    @BeforeEach
    void open() throws IOException {
        rig = new BrokerRig();
    }

    @AfterEach
    void close() {
        rig.close();
    }

    @Test
    void readOnlyBrokerRejectsSendsAcrossRestartsAndStillDelivers() throws Exception {
        Broker broker = rig.broker(folder, "permissionGraceSeconds", "0");
        rig.send(broker, "T", "one", "");
        assertThat(rig.ask(broker, update("brokerPermission=4")).code()).isZero();
        assertThat(rig.send(broker, "T", "two", "").code()).isEqualTo(ResponseCode.NO_PERMISSION);
        broker.close();

        Broker again = rig.broker(folder, "permissionGraceSeconds", "0");
        assertThat(rig.send(again, "T", "two", "").code()).isEqualTo(ResponseCode.NO_PERMISSION);
        assertThat(BrokerRig.bodies(rig.ask(again, BrokerRig.pull("T", 0, 0)))).containsExactly("one");
        assertThat(rig.ask(again, update("brokerPermission=6")).code()).isZero();
        assertThat(rig.send(again, "T", "two", "").code()).isZero();
    }

    @Test
    void startupLogsThatSendsAreRejectedAndTheRemedy() throws Exception {
        try (LogLines log = new LogLines(SettingsFeature.class.getName())) {
            rig.broker(folder.resolve("in"), "brokerPermission", "6");
            assertThat(log.of("messages are refused")).isEmpty();

            // Apache RocketMQ writes this into its file when it is taken out of service.
            Broker out = rig.broker(folder.resolve("out"), "brokerPermission", "4");
            assertThat(log.of("messages are refused"))
                    .containsExactly("messages are refused because of brokerPermission permission=[4]"
                            + " toTakeThem=[mqadmin updateBrokerConfig -b " + out.address()
                            + " -k brokerPermission -v 6]");
        }
    }

    @Test
    void aBrokerIsTakenOutOfServiceThoughTheRestOfTheUpdateFailsUntilItIsSentAgain() throws Exception {
        Broker broker = rig.broker(folder, "permissionGraceSeconds", "0");
        rig.send(broker, "T", "one", "");
        Path obstacle = BrokerRig.blockTable(folder, "topics.json");
        Command failed = rig.ask(broker, update("brokerPermission=4\nautoCreateTopicEnable=false"));
        assertThat(failed.code()).isEqualTo(ResponseCode.SYSTEM_ERROR);
        assertThat(failed.remark()).contains("send it again: topic[TBW102] not changed");
        assertThat(rig.send(broker, "T", "two", "").code()).isEqualTo(ResponseCode.NO_PERMISSION);

        Files.move(obstacle, folder.resolve("removed"));
        assertThat(rig.ask(broker, update("brokerPermission=4\nautoCreateTopicEnable=false"))
                        .code())
                .isZero();
        assertThat(rig.ask(broker, update("brokerPermission=6")).code()).isZero();
        assertThat(rig.send(broker, "new", "one", "").code()).isEqualTo(ResponseCode.TOPIC_NOT_EXIST);
    }

    @Test
    void topicsAreNoLongerCreatedByMessagesAndThenAgain() throws Exception {
        Broker broker = rig.broker(folder);
        assertThat(rig.ask(broker, update("autoCreateTopicEnable=false")).code())
                .isZero();
        assertThat(rig.send(broker, "T", "one", "").code()).isEqualTo(ResponseCode.TOPIC_NOT_EXIST);
        broker.close();

        Broker again = rig.broker(folder);
        assertThat(rig.send(again, "T", "one", "").code()).isEqualTo(ResponseCode.TOPIC_NOT_EXIST);
        assertThat(rig.ask(again, update("autoCreateTopicEnable=true")).code()).isZero();
        assertThat(rig.send(again, "T", "one", "").code()).isZero();
    }

    @Test
    void producersGetAGracePeriodBeforeSendsAreRejected() throws Exception {
        Broker broker = rig.broker(folder);

        assertThat(rig.ask(broker, update("brokerPermission=4")).code()).isZero();
        assertThat(rig.send(broker, "T", "one", "").code()).isZero();
    }

    @Test
    void nothingCanBeChangedFromAnotherHostUnlessItIsListed() throws Exception {
        Broker broker = rig.broker(folder);
        Command refused = fromAfar(broker, update("maxMessageSize=1"));

        assertThat(refused.code()).isEqualTo(ResponseCode.NO_PERMISSION);
        assertThat(refused.remark())
                .startsWith("UPDATE_BROKER_CONFIG refused: 192.0.2.7:4711 is not among the addresses that may send it"
                        + " (operatorAllow=127.0.0.0/8;::1)")
                .endsWith("add the address to operatorAllow in the broker's configuration file and restart it");
        assertThat(fromAfar(broker, new GetBrokerConfig()).code()).isZero();
        assertThat(rig.send(broker, "T", "one", "").code()).isZero();
        broker.close();

        Broker listed = rig.broker(folder, "operatorAllow", "192.0.2.0/24;127.0.0.1");
        assertThat(fromAfar(listed, update("maxMessageSize=1")).code()).isZero();
        assertThat(rig.send(listed, "T", "one", "").code()).isEqualTo(ResponseCode.MESSAGE_ILLEGAL);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void messagesAreKeptForTheTimeThatWasSet(boolean whileRunning) throws Exception {
        ManualClock clock = new ManualClock();
        BrokerConfig config = BrokerRig.config(folder, "fileReservedTime", whileRunning ? "72" : "1");
        Broker broker = rig.broker(config, BrokerThreads.start(config, clock));
        for (int segment = 0; segment < 2; segment++) {
            assertThat(rig.send(broker, "T", "x".repeat(600_000), "").code()).isZero();
        }
        assertThat(rig.ask(broker, BrokerRig.pull("T", 0, 0)).code()).isZero();

        clock.jumpWallTo(clock.wallMillis() + Duration.ofHours(2).toMillis());
        if (whileRunning) {
            assertThat(rig.ask(broker, update("fileReservedTime=1")).code()).isZero();
        }
        assertThat(rig.ask(broker, new CleanUp(CleanUp.What.EXPIRED_LOG)).code())
                .isZero();

        Awaitility.await()
                .atMost(BrokerRig.TIMEOUT)
                .until(() -> rig.ask(broker, BrokerRig.pull("T", 0, 0)).code() == ResponseCode.PULL_OFFSET_MOVED);
        assertThat(BrokerRig.bodies(rig.ask(broker, BrokerRig.pull("T", 1, 0)))).hasSize(1);
    }

    @Test
    void aBrokerThatStopsGracefullySendsItsPeersAway() throws Exception {
        Broker broker = rig.broker(folder, "enableShutdownGracefully", "true", "shutdownWaitTimeSeconds", "5");
        rig.send(broker, "T", "one", "");
        CompletableFuture<Broker.LeftBehind> stop = CompletableFuture.supplyAsync(broker::stop);

        Awaitility.await()
                .atMost(BrokerRig.TIMEOUT)
                .until(() -> rig.ask(broker, BrokerRig.pull("T", 0, 0)).code() == ResponseCode.GO_AWAY);
        assertThat(rig.send(broker, "T", "two", "").code()).isEqualTo(ResponseCode.GO_AWAY);
        assertThat(stop.get(BrokerRig.TIMEOUT.toSeconds(), TimeUnit.SECONDS).isNothing())
                .isTrue();
    }

    @Test
    void brokerSignsItsRequestsToNameServers() throws Exception {
        Path credentials = Files.writeString(
                folder.resolve("credentials.json"),
                "{\"credentials\": [{\"accessKey\": \"b\", \"secretKey\": \"hush\", \"planes\": [\"broker\"]}]}");
        Files.setPosixFilePermissions(credentials, PosixFilePermissions.fromString("rw-------"));
        try (NameServer server = TestCluster.loneNameServer(folder.resolve("nameserver"))
                .start("brokerSigned=true", "credentialsFile=" + credentials)) {
            Broker broker = rig.broker(
                    folder.resolve("broker"),
                    "namesrvAddr",
                    server.address(),
                    "credentialsFile",
                    credentials.toString(),
                    "peerAccessKey",
                    "b");
            rig.send(broker, "T", "one", "");

            Awaitility.await()
                    .atMost(BrokerRig.TIMEOUT)
                    .until(() -> rig.asking(server.address(), new GetRouteInfo("T", true, false, null))
                                    .get(BrokerRig.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                                    .code()
                            == ResponseCode.SUCCESS);
        }
    }

    @Test
    void clientsCreateButDoNotChangeTopicsAndGroupsWhileAutomaticCreationIsOn() throws Exception {
        Broker broker = rig.broker(folder);
        GroupConfig disabled = GroupConfig.decode(US_ASCII.encode("{'groupName':'g','consumeEnable':false}"));

        assertThat(fromAfar(broker, topic("T", 4, 4, 6)).code()).isZero();
        assertThat(fromAfar(broker, topic("T", 4, 4, 6)).code()).as("repeated").isZero();
        assertThat(fromAfar(broker, topic("T", 1, 1, 6)).remark()).contains("operatorAllow");
        assertThat(US_ASCII.decode(rig.ask(broker, new GetAllTopicConfig(TablePage.WHOLE))
                                .body())
                        .toString())
                .containsPattern("\"T\":.{1,60}\"readQueueNums\":4");
        assertThat(fromAfar(broker, new CreateGroup(GroupConfig.of("g"))).code())
                .isZero();
        assertThat(fromAfar(broker, new CreateGroups(List.of(GroupConfig.of("h"), disabled)))
                        .code())
                .isEqualTo(16);
        assertThat(rig.ask(broker, new CreateGroup(disabled)).code()).isZero();

        rig.ask(broker, update("autoCreateTopicEnable=false\nautoCreateSubscriptionGroup=false"));
        assertThat(fromAfar(broker, topic("U", 4, 4, 6)).code()).isEqualTo(16);
        assertThat(fromAfar(broker, new CreateGroup(GroupConfig.of("h"))).code())
                .isEqualTo(16);
    }

    @Test
    void aHostThatIsNoClientCreatesNothing() throws Exception {
        Broker broker = rig.broker(folder, "clientAllow", "127.0.0.1");

        assertThat(fromAfar(broker, topic("T", 4, 4, 6)).code()).isEqualTo(16);
    }

    @Test
    void aReadOnlyTopicAcceptsMessagesDuringTheGracePeriod() throws Exception {
        ManualClock clock = new ManualClock();
        BrokerConfig config = BrokerRig.config(folder);
        Broker broker = rig.broker(config, BrokerThreads.start(config, clock));
        rig.ask(broker, topic("T", 4, 4, 6));
        rig.ask(broker, topic("T", 4, 4, 4));

        clock.advance(Duration.ofSeconds(34));
        assertThat(rig.send(broker, "T", "one", "").code()).isZero();
        clock.advance(Duration.ofSeconds(1));
        assertThat(rig.send(broker, "T", "two", "").code()).isEqualTo(16);
    }

    @Test
    void aTopicShrinksWithAWarningAndItsMessagesStayReadable() throws Exception {
        Broker broker = rig.broker(folder);
        rig.send(broker, "T", "one", "");

        try (LogLines log = new LogLines(TopicHandlers.class.getName())) {
            assertThat(rig.ask(broker, topic("T", 4, 0, 6)).code()).isZero();
            assertThat(rig.ask(broker, topic("T", 0, 0, 6)).code()).isZero();
            assertThat(log.of("topic shrunk topic=[T]")).hasSize(1);
        }
        assertThat(BrokerRig.bodies(rig.ask(broker, BrokerRig.pull("T", 0, 0)))).containsExactly("one");
    }

    @Test
    void aRefusedOneWaySendIsLogged() throws Exception {
        Broker broker = rig.broker(folder, "brokerPermission", "4");
        SendMessage send = MessagingFixture.message("T", "", "lost");

        try (LogLines log = new LogLines(SendHandlers.class.getName());
                Socket socket = new Socket(InetAddress.getLoopbackAddress(), broker.port())) {
            socket.getOutputStream()
                    .write(FrameCodec.encode(
                            Command.oneWay(send.spec().code(), 1, send.toExt(), send.body()), SerializeType.JSON));
            Awaitility.await()
                    .atMost(BrokerRig.TIMEOUT)
                    .untilAsserted(() -> assertThat(log.of("one-way message refused and lost topic=[T]"))
                            .hasSize(1));
        }
    }

    private static CreateTopic topic(String name, int readQueues, int writeQueues, int permission) {
        return new CreateTopic(
                new TopicConfig(name, readQueues, writeQueues, permission, 0, false, "SINGLE_TAG", Map.of()), "", null);
    }

    private static UpdateBrokerConfig update(String text) {
        return new UpdateBrokerConfig(ByteBuffer.wrap(text.getBytes(US_ASCII)));
    }

    /** An announced address stands for a peer on another host. */
    private static Command fromAfar(Broker broker, Request request) throws Exception {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), broker.port())) {
            socket.setSoTimeout(Math.toIntExact(BrokerRig.TIMEOUT.toMillis()));
            socket.getOutputStream().write(FROM_AFAR.getBytes(US_ASCII));
            Command command = Command.request(request.spec().code(), 1, request.toExt(), request.body());
            socket.getOutputStream().write(FrameCodec.encode(command, SerializeType.JSON));
            DataInputStream in = new DataInputStream(socket.getInputStream());
            return FrameCodec.decode(ByteBuffer.wrap(in.readNBytes(in.readInt())));
        }
    }
}

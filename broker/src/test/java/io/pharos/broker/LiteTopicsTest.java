package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.broker.client.session.ClientsFeature;
import io.pharos.broker.client.session.FakeConnection;
import io.pharos.broker.client.session.StuckQueues;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.protocol.broker.AckMessage;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.DeleteGroup;
import io.pharos.protocol.broker.DeleteTopicInBroker;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.InvokeBrokerToResetOffset;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.broker.PopNotification;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.lite.ChangeLiteSubscriptions;
import io.pharos.protocol.internal.lite.ListLiteTopics;
import io.pharos.protocol.internal.lite.LiteQuery;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.testkit.ManualClock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lite topics in whole brokers, over remoting. */
class LiteTopicsTest {
    private static final long LONG = 600_000;

    @TempDir
    private Path directory;

    @Test
    void aSlaveThatStartedEmptyTakesOverWithCursorsLeasesAndSubscriptions() throws Exception {
        try (GroupRig group = new GroupRig(directory, true)) {
            LiteRig lite = new LiteRig(group.rig);
            Broker first = group.start(1, "minInSyncReplicas", "1");
            group.sendUntilStored(first, "the broker is the master");
            lite.ok(first, LiteRig.parent(Map.of("+dedup.window", "10m")));
            lite.ok(first, LiteRig.group());
            lite.ok(first, LiteRig.subscribe("a", "b"));
            lite.send(first, "a0");
            assertThat(lite.consume(first)).containsExactly("a0");
            lite.send(first, "a1", "a1", "a2");
            AckMessage held = lite.receive(first, 1, LONG).get(0).ack();
            Broker second = group.start(2, "minInSyncReplicas", "1");
            group.awaitSlaves(first, 1);
            lite.send(second, "b0", "b1");
            assertThat(lite.receive(second, 1, 0))
                    .extracting(LiteRig.Received::text)
                    .containsExactly("b0");

            first.close();

            await().until(() -> "master".equals(group.info(second).get("pharosRole")));
            await().untilAsserted(() -> lite.send(second, "b1"));
            assertThat(lite.consume(second)).containsExactly("b0!", "b1");
            lite.ok(second, held);
            assertThat(lite.consume(second)).containsExactly("a2");
        }
    }

    @Test
    void notificationOfALiteConsumerConcernsItsOwnNames() throws Exception {
        try (BrokerRig rig = new BrokerRig()) {
            LiteRig lite = new LiteRig(rig);
            Broker broker = rig.broker(directory);
            lite.ok(broker, LiteRig.parent(Map.of()));
            lite.ok(broker, LiteRig.group());
            lite.ok(broker, LiteRig.subscribe("a"));
            lite.send(broker, "b0");
            assertThat(lite.ok(broker, notification(0)).ext().get("hasMsg")).isEqualTo("false");

            lite.send(broker, "a0");

            assertThat(lite.ok(broker, notification(LONG)).ext().get("hasMsg")).isEqualTo("true");
            assertThat(lite.consume(broker)).containsExactly("a0");
        }
    }

    /** As Apache's proxy 5.5.1 sends it. */
    private static Request notification(long pollMillis) {
        return new Request() {
            @Override
            public RequestSpec<?> spec() {
                return PopNotification.SPEC;
            }

            @Override
            public ExtFields toExt() {
                return ExtFields.builder()
                        .put("consumerGroup", LiteRig.GROUP)
                        .put("topic", LiteRig.TOPIC)
                        .put("queueId", -1)
                        .put("pollTime", pollMillis)
                        .put("isLiteConsumer", true)
                        .put("clientId", "client")
                        .build();
            }
        };
    }

    @Test
    void deletionsLeaveNothingAndAStopReportsWhatIsUnconsumed() throws Exception {
        try (BrokerRig rig = new BrokerRig()) {
            LiteRig lite = new LiteRig(rig);
            Broker broker = rig.broker(directory);
            lite.ok(broker, LiteRig.parent(Map.of()));
            lite.ok(broker, LiteRig.group());
            lite.ok(broker, LiteRig.subscribe("a"));
            lite.send(broker, "a0");
            assertThat(lite.consume(broker)).containsExactly("a0");

            lite.ok(broker, new DeleteGroup(LiteRig.GROUP, true));
            lite.ok(broker, LiteRig.group());
            assertThat(lite.consume(broker)).isEmpty();
            assertThat(broker.stop().sentence()).contains("lite topics in [Chats]", "pharos drain");
            broker = rig.broker(directory);
            lite.ok(broker, LiteRig.subscribe("a"));
            assertThat(lite.consume(broker)).containsExactly("a0");

            lite.ok(broker, new DeleteTopicInBroker(LiteRig.TOPIC));
            lite.ok(broker, LiteRig.parent(Map.of()));
            assertThat(lite.list(broker).total()).isZero();
            assertThat(broker.stop().isNothing()).isTrue();
            assertThat(directory.resolve("lite")).isEmptyDirectory();
        }
    }

    @Test
    void queuesOfAParentAreNotStuckForItsLiteGroup() throws Exception {
        try (BrokerRig rig = new BrokerRig()) {
            LiteRig lite = new LiteRig(rig);
            ManualClock clock = new ManualClock();
            BrokerConfig config = BrokerRig.config(directory, "stuckQueueSeconds", "3600");
            Broker broker = rig.broker(config, BrokerThreads.start(config, clock));
            lite.ok(broker, LiteRig.parent(Map.of()));
            lite.ok(broker, LiteRig.group());
            ClientsFeature clients = broker.features().feature(ClientsFeature.class);
            TreeMap<String, Membership> groups = new TreeMap<>();
            for (String group : List.of(LiteRig.GROUP, "pulling")) {
                groups.put(group, GroupFixture.member(group, Subscription.toTags(LiteRig.TOPIC, "*", 1)));
            }
            clients.registry()
                    .heartbeat(
                            new HeartBeatBody("client", new TreeSet<>(), groups, 0, false),
                            new FakeConnection(-1, clock),
                            Command.request(34, 1, ExtFields.EMPTY, Command.NO_BODY));

            clients.stuck().look();
            clock.advance(Duration.ofHours(1));
            clients.stuck().look();

            assertThat(clients.stuck().found())
                    .extracting(StuckQueues.Stuck::group)
                    .containsExactly("pulling");
        }
    }

    @Test
    void infoOfAParentCountsOnlyItsOwnNames() throws Exception {
        try (BrokerRig rig = new BrokerRig()) {
            LiteRig lite = new LiteRig(rig);
            Broker broker = rig.broker(directory);
            lite.ok(broker, LiteRig.parent(Map.of()));
            TopicConfig empty =
                    new TopicConfig("Empty", 1, 1, 6, 0, false, "SINGLE_TAG", Map.of("+message.type", "LITE"));
            lite.ok(broker, new CreateTopic(empty, "TBW102", null));
            lite.send(broker, "a0", "b0");
            await().until(() -> lite.list(broker).total() == 2);

            assertThat(AccessRig.text(rig.ask(broker, new LiteQuery(LiteQuery.Kind.PARENT, "Empty", "", "", "", 0))))
                    .contains("\"lmqNum\":0");
        }
    }

    @Test
    void badInputIsRefusedWithItsCause() throws Exception {
        try (BrokerRig rig = new BrokerRig()) {
            LiteRig lite = new LiteRig(rig);
            Broker broker = rig.broker(directory);
            lite.ok(broker, LiteRig.parent(Map.of()));
            assertRefused(rig.ask(broker, LiteRig.pop(1, LONG)), 26, "lite.bind.topic");
            lite.ok(broker, LiteRig.group());

            assertRefused(rig.send(broker, LiteRig.TOPIC, "x", "__LITE_TOPIC\1a,%LMQ%b\2"), 13, "letters, digits");
            assertRefused(
                    rig.send(broker, LiteRig.TOPIC, "x", "INNER_MULTI_DISPATCH\1%LMQ%$Chats$a\2"),
                    13,
                    "only the broker sets");
            assertRefused(rig.send(broker, LiteRig.TOPIC, "x", "__LITE_TOPIC\1a\2DELAY\0011\2"), 13, "delayed");
            assertRefused(
                    rig.send(broker, LiteRig.TOPIC, "x", "__LITE_TOPIC\1a\2big\1" + "x".repeat(32_400) + "\2"),
                    13,
                    "properties");
            assertRefused(rig.send(broker, "Plain", "x", "__LITE_TOPIC\1a\2"), 13, "message.type=LITE");
            assertRefused(
                    rig.send(broker, "%RETRY%" + LiteRig.GROUP, "x", "__LITE_TOPIC\1a\2"), 13, "reads no retry topic");
            assertRefused(rig.ask(broker, LiteRig.parent(Map.of("+lite.topic.expiration", "43201"))), 29, "43200");
            assertRefused(rig.ask(broker, LiteRig.pop(33, LONG)), 29, "1 to 32");
            assertRefused(rig.ask(broker, LiteRig.subscribe("a", "b c")), 29, "letters, digits");
            assertRefused(
                    rig.ask(
                            broker,
                            LiteRig.subscribe(IntStream.range(0, 2_001)
                                    .mapToObj(n -> "n" + n)
                                    .toArray(String[]::new))),
                    2_018,
                    "2000");
            assertRefused(rig.ask(broker, new ChangeLiteSubscriptions(List.of())), 604, "subscriptionSet");
            assertRefused(
                    rig.ask(broker, new InvokeBrokerToResetOffset(LiteRig.GROUP, LiteRig.TOPIC, -1, null, 0, true)),
                    29,
                    "pharos lite reset");

            assertThat(lite.list(broker))
                    .isEqualTo(new ListLiteTopics.Listing(
                            0,
                            0,
                            0,
                            List.of(new ListLiteTopics.Group(LiteRig.GROUP, 0, 0, 0, 0)),
                            List.of(),
                            List.of()));
        }
    }

    private static void assertRefused(Command response, int code, String cause) {
        assertThat(response.code()).as(response.remark()).isEqualTo(code);
        assertThat(response.remark()).contains(cause);
    }

    @Test
    void aStoreWithApachesLiteTopicsIsNotTakenOverSilently() throws Exception {
        Files.createDirectories(directory.resolve("consumequeue/%LMQ%$Chats$a/0"));
        Files.createDirectories(directory.resolve("consumequeue/InRocksDb/0"));
        Files.writeString(Files.createDirectories(directory.resolve("config")).resolve("topics.json"), """
                {"topicConfigTable": {"InRocksDb": {"topicName": "InRocksDb", "attributes": {"message.type": "LITE"}}}}""");

        try (BrokerRig rig = new BrokerRig()) {
            assertThatThrownBy(() -> rig.broker(directory))
                    .hasMessageContaining("lite topics and light queues, by parent: 2 [Chats, InRocksDb]");
        }
    }
}

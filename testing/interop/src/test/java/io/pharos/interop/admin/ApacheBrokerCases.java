package io.pharos.interop.admin;

import static io.pharos.interop.admin.Fixtures.send;
import static io.pharos.interop.admin.Fixtures.succeeds;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.PharosAdmin;
import io.pharos.admin.TopicDescription;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ClusterSnapshot;
import io.pharos.admin.internal.cluster.ConfigAdmin;
import io.pharos.admin.internal.cluster.FenceAdmin;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.doctor.Doctor;
import io.pharos.admin.internal.doctor.Finding;
import io.pharos.admin.internal.drain.Blocker;
import io.pharos.admin.internal.drain.Blocker.Kind;
import io.pharos.admin.internal.drain.Drain;
import io.pharos.admin.internal.drain.DrainOptions;
import io.pharos.admin.internal.drain.DrainStatus;
import io.pharos.admin.internal.drain.StopWrite;
import io.pharos.admin.internal.group.GroupAdmin;
import io.pharos.admin.internal.group.GroupPauses;
import io.pharos.admin.internal.group.OffsetReset;
import io.pharos.admin.internal.message.DeadLetterResend;
import io.pharos.admin.internal.message.DeadLetters;
import io.pharos.admin.internal.message.LetterFilter;
import io.pharos.admin.internal.message.MessageFinder;
import io.pharos.admin.internal.message.StoredMessage;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.Receiver;
import io.pharos.interop.peer.Release;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.SendBack;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.SysFlag;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The operator library against Apache RocketMQ's brokers and name server. Each test deletes or consumes its messages. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ApacheBrokerCases {
    private final Release release;
    private final Lab lab = new Lab(getClass(), "-Drocketmq.client.rebalance.waitInterval=1000");
    private final Receiver consumers;
    private final AdminClient client;
    private final PharosAdmin admin;
    final BrokerClient broker;

    ApacheBrokerCases(Broker.Kind kind, Release release) {
        this.release = release;
        NameServer nameServer = lab.nameServer(NameServer.Kind.STOCK);
        Broker process = lab.broker(BrokerSpec.master("apache", nameServer.address())
                .as(kind)
                .with("transactionCheckInterval", "500")
                .with("transactionOpBatchInterval", "200")
                .with("transactionTimeOut", "600000"));
        consumers = lab.receiver(release, nameServer.address());
        process.awaitRegistered(nameServer);
        client = Fixtures.client(nameServer);
        admin = PharosAdmin.connect(nameServer.address());
        broker = Roster.read(client).broker("apache");
    }

    @AfterEach
    void undrain() {
        succeeds(new StopWrite(broker).resume(Roster.read(broker.client())));
    }

    @AfterAll
    void close() {
        admin.close();
        client.close();
        lab.close();
    }

    @Test
    void findsResetsResendsAndDeletes() {
        String topic = topic("verbs");
        GroupAdmin groups = new GroupAdmin(client);
        succeeds(groups.create(Scope.ALL, "readers", 3));
        String offsetId = send(broker, topic, "first", Map.of("KEYS", "Aa")).msgId();
        send(broker, topic, "second", Map.of("KEYS", "BB"));
        MessageFinder finder = new MessageFinder(client);
        MessageFinder.TimeRange always = MessageFinder.TimeRange.of(null, null);
        await().untilAsserted(() ->
                assertThat(bodies(finder.byKey(topic, "BB", always, 9))).containsExactly("second"));
        assertThat(bodies(finder.byId(topic, "first"))).containsExactly("first");
        assertThat(bodies(finder.byId(topic, offsetId))).containsExactly("first");
        assertThat(bodies(finder.byTime(topic, always, 9))).containsExactly("first", "second");

        succeeds(new OffsetReset(client, Scope.ALL, "readers", topic, Instant.EPOCH).apply());
        assertThat(groups.describe(Scope.ALL, "readers").value().lag()).isEqualTo(2);
        succeeds(new OffsetReset(
                        client, Scope.ALL, "readers", topic, Instant.now().plusSeconds(1))
                .apply());
        assertThat(groups.describe(Scope.ALL, "readers").value().lag()).isZero();

        broker.call(new SendBack(MessageId.parse(offsetId).physicalOffset(), "readers", -1, null, topic, false, 3));
        DeadLetters deadLetters = new DeadLetters(client);
        await().untilAsserted(
                        () -> assertThat(bodies(deadLetters.list("readers", 9))).containsExactly("first"));
        succeeds(deadLetters.resendAll("readers"));
        assertThat(bodies(deadLetters.list("readers", 9))).isEmpty();
        Fixtures.awaitWritable(broker, "%RETRY%readers");
        consumers.start("reader", "concurrently", "readers", topic);
        await().untilAsserted(() -> assertThat(consumers.consumed("reader"))
                .extracting(Receiver.Consumed::body)
                .containsExactly("first"));
        consumers.stop("reader");

        succeeds(groups.delete(null, "readers"));
        succeeds(new TopicAdmin(client).delete(null, topic));
        assertThat(broker.topics()).doesNotContainKeys(topic, "%DLQ%readers");
    }

    @Test
    void publicApiManagesTopicsGroupsAndOffsets() {
        String topic = topic("api");
        admin.groups().create("billing", 3, Map.of());
        send(broker, topic, "first", Map.of());
        await().untilAsserted(() -> assertThat(admin.topics().describe(topic).queues())
                .contains(new TopicDescription.Queue("apache", 0, 0, 1)));

        admin.groups().resetOffsets("billing", topic, Instant.EPOCH);
        assertThat(admin.groups().describe("billing").lag()).hasValue(1);
        admin.groups().skipToEnd("billing", topic);
        assertThat(admin.groups().describe("billing").lag()).hasValue(0);

        admin.groups().delete("billing");
        admin.topics().delete(topic);
        assertThat(admin.groups().list()).doesNotContain("billing");
        assertThat(broker.topics()).doesNotContainKey(topic);
    }

    @Test
    void onlyTheResetOfTheRepairsIsPossible() {
        String topic = topic("repairs");
        admin.groups().create("oncall", 3, Map.of());
        String id = send(broker, topic, "first", Map.of()).msgId();
        broker.call(new SendBack(MessageId.parse(id).physicalOffset(), "oncall", -1, null, topic, false, 3));
        await().until(() -> bodies(new DeadLetters(client).list("oncall", 9)).size() == 1);
        assertThat(new GroupPauses(client).set(Scope.ALL, "oncall", true))
                .isNotEmpty()
                .allMatch(outcome -> outcome.detail().contains("cannot pause a group"));
        DeadLetterResend resend = new DeadLetterResend(client, "oncall", false);
        assertThat(resend.plan(new LetterFilter(Instant.EPOCH, null, null, null, null, null), 1)
                        .apply())
                .anyMatch(outcome -> outcome.detail().contains("cannot resend a selection"));
        assertThat(resend.one("first").detail()).contains("it stays pending");

        admin.groups().planReset("oncall", topic, "apache", 0, 1).apply();

        assertThat(broker.offsets().get("oncall", topic, 0)).isEqualTo(1);
        for (Runnable repair : List.<Runnable>of(
                () -> admin.topics().planPurge(topic),
                () -> admin.groups().planSkip("oncall", topic, "apache", 0),
                () -> admin.groups().planDropDeadLetters("oncall", List.of("first")),
                () -> admin.groups().planForget("oncall", topic))) {
            assertThatThrownBy(repair::run).hasMessageContainingAll("broker apache cannot", "it runs Apache RocketMQ");
        }
        admin.groups().delete("oncall");
        admin.topics().delete(topic);
    }

    @Test
    void configThatTheBrokerIgnoresIsAFailure() {
        ConfigAdmin configs = new ConfigAdmin(client);
        succeeds(configs.setOnBrokers(Scope.ALL, Map.of("fileReservedTime", "48")));
        assertThat(configs.setOnBrokers(Scope.ALL, Map.of("fileReservedTime", "soon")))
                .extracting(Outcome::ok)
                .containsExactly(false);
        assertThat(ClusterSnapshot.read(client).groups())
                .extracting(group ->
                        requireNonNull(group.master().orElseThrow().stats()).version())
                .containsExactly(release.name());
    }

    @Test
    void doctorFindsMixedSubscriptionsAndAWipedPermission() {
        String topic = topic("mixed");
        consumers.start("even", "concurrently", "mixed", topic, "tags=even");
        consumers.start("odd", "concurrently", "mixed", topic, "tags=odd");
        await().untilAsserted(() -> {
            succeeds(new FenceAdmin(client).set("apache", null, "test", null));
            assertThat(new Doctor(client).examine())
                    .extracting(Finding::check)
                    .contains(Finding.Check.MIXED_SUBSCRIPTIONS, Finding.Check.STOP_WRITE);
        });
    }

    @Test
    void stopWriteIsRepeatedAndSendBacksSucceed() {
        String topic = topic("fenced");
        broker.putGroup(GroupConfig.of("lagging"));
        broker.commit("lagging", topic, 0, 0);
        Drain drain = drain();
        drain.inspect();
        String id = send(broker, topic, "one", Map.of()).msgId();
        await().until(() -> kinds(drain.step()).contains(Kind.LATE_PRODUCER));
        await().until(() -> !isRouted(drain.step()));

        Fixtures.createTopic(broker, "wears-off", 1);
        await().until(() -> isRouted(drain.inspect()));
        await().until(() -> !isRouted(drain.step()));
        broker.call(new SendBack(MessageId.parse(id).physicalOffset(), "lagging", 1, null, topic, false, 3));
        broker.commit("lagging", topic, 0, 1);
        neverSafeUntil(drain, "group lagging on %RETRY%lagging");
        broker.commit("lagging", "%RETRY%lagging", 0, 1);
        awaitSafe(drain);
        assertThat(broker.permission()).isEqualTo(4);
        succeeds(new StopWrite(broker).resume(Roster.read(broker.client())));
        Fixtures.awaitWritable(broker, topic);
    }

    @Test
    void waitsForHalfMessagesAndThenForBroadcastingConsumers() {
        String topic = topic("half");
        SendMessage.Answer half = send(broker, topic, "half", Map.of("TRAN_MSG", "true", "PGROUP", "producers"));
        Drain drain = drain();
        neverSafeUntil(drain, "transactions");
        broker.call(new Fixtures.RawRequest(
                37,
                Map.of(
                        "topic",
                        topic,
                        "producerGroup",
                        "producers",
                        "tranStateTableOffset",
                        half.queueOffset(),
                        "commitLogOffset",
                        MessageId.parse(half.msgId()).physicalOffset(),
                        "commitOrRollback",
                        SysFlag.COMMIT,
                        "msgId",
                        "half")));
        neverSafeUntil(drain, "topic half");
        consumers.start("listener", "broadcasting", "listeners", topic);
        awaitSafe(drain);
        assertThat(consumers.consumed("listener")).hasSize(1);
    }

    @Test
    void handedOverMessageHidesNeitherLagNorALaterSend() {
        String topic = topic("handed-over");
        broker.putGroup(GroupConfig.of("waiting"));
        broker.putGroup(GroupConfig.of(ResourceNames.HANDOVER_GROUP));
        broker.commit("waiting", topic, 0, 0);
        send(broker, topic, "now", Map.of());
        send(broker, topic, "later", Map.of("DELAY", "18"));
        Drain drain = drain();
        neverSafeUntil(drain, "delayed messages");
        broker.commit(ResourceNames.HANDOVER_GROUP, DelayLevels.TOPIC, 17, 1);
        neverSafeUntil(drain, "group waiting on handed-over");
        broker.commit("waiting", topic, 0, 1);
        awaitSafe(drain);
        send(broker, topic, "late", Map.of());
        neverSafeUntil(drain, "group waiting on handed-over");
        broker.commit("waiting", topic, 0, 2);
    }

    String topic(String name) {
        Fixtures.createTopic(broker, name, 1);
        Fixtures.awaitWritable(broker, name);
        return name;
    }

    /** Without a quiet period, only the messages on the broker keep the verdict from "safe". */
    Drain drain() {
        return new Drain(broker, new DrainOptions(false, true, Set.of(), Set.of(), Duration.ZERO));
    }

    static void neverSafeUntil(Drain drain, String subject) {
        await(subject).until(() -> {
            DrainStatus status = drain.step();
            assertThat(status.safeToStop()).isFalse();
            return status.blockers().stream()
                    .anyMatch(blocker -> blocker.subject().equals(subject));
        });
    }

    static void awaitSafe(Drain drain) {
        await().untilAsserted(() -> assertThat(drain.step().blockers()).isEmpty());
    }

    private static boolean isRouted(DrainStatus status) {
        return status.blockers().stream().anyMatch(blocker -> blocker.subject().startsWith("name server"));
    }

    static List<Kind> kinds(DrainStatus status) {
        return status.blockers().stream().map(Blocker::kind).toList();
    }

    private static List<String> bodies(Partial<List<StoredMessage>> found) {
        found.requireComplete();
        return found.value().stream().map(StoredMessage::body).toList();
    }
}

package io.pharos.app.admin.drain;

import static io.pharos.app.fixture.Messages.send;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.FenceAdmin;
import io.pharos.admin.internal.cluster.TopicRoutes;
import io.pharos.admin.internal.drain.Blocker;
import io.pharos.admin.internal.drain.Blocker.Kind;
import io.pharos.admin.internal.drain.Drain;
import io.pharos.admin.internal.drain.DrainOptions;
import io.pharos.admin.internal.drain.DrainStatus;
import io.pharos.admin.internal.drain.IgnoredByDrain;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.client.PharosClient;
import io.pharos.client.consumer.StartPosition;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.extension.ListTimers;
import io.pharos.protocol.extension.SkipDelayedMessages;
import io.pharos.protocol.extension.TimerKey;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.namesrv.PutKvConfig;
import io.pharos.suite.internal.Tags;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Drains a Pharos broker in this process, step by step and through the command line. */
@Timeout(180)
@Tag(Tags.INTEGRATION)
class DrainTest {
    private static final int TWO_HOURS = 18;

    private OperatedCluster cluster;
    private BrokerClient old;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        cluster = new OperatedCluster(directory, 2);
        old = cluster.startBroker("old");
        cluster.ok("topic create orders -q 2 --ordered");
        cluster.ok("group create billing --max-retries 3");
        old.commit("billing", "orders", 0, 0);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void refusesThenDrainsThenUndoes() throws Exception {
        cluster.ok("topic create archive --permission r");
        assertThat(cluster.fails("drain old -y")).contains("warning: ordered topics: orders");
        cluster.ok("group create shipping --attribute key.max.inflight=1");
        cluster.ok("group create ledger --ordered");
        assertThat(cluster.fails("drain old -y"))
                .contains("these topics: orders.", "copy-metadata")
                .doesNotContain("overtake");
        BrokerClient fresh = replacement();
        assertThat(fresh.groups().get("billing")).isEqualTo(old.groups().get("billing"));
        assertThat(fresh.offsets().get("billing", "orders", 1)).isZero();
        send(old, "orders", "one");
        assertThat(cluster.ok("drain old --dry-run")).contains("group billing on orders: 1 unconsumed");
        cluster.expect(2, "drain old");
        assertThat(cluster.ok("drain status")).contains("No broker is draining");

        assertThat(cluster.fails("drain old -y --deadline 0s"))
                .contains("Do not stop old", "offline, or it pops", "--ignore-group billing")
                .doesNotContain("safe to stop");
        assertThatThrownBy(() -> send(old, "orders", "late")).hasMessageContaining("code 16");
        assertThat(cluster.fails("drain status -o json")).contains("\"safeToStop\":false", "\"kind\":\"lag\"");
        old.commit("billing", "orders", 0, 1);
        assertThat(cluster.ok("drain old -y")).endsWith("old is safe to stop.\n");
        assertThat(cluster.ok("drain status old")).endsWith("old is safe to stop.\n");

        cluster.ok("undrain old");
        cluster.ok("undrain old");
        send(old, "orders", "again");
        for (String nameServer : old.client().nameServers()) {
            await().until(() -> new TopicRoutes(old.client())
                    .writableBrokers(nameServer, "orders")
                    .contains(old.ref()));
            assertThat(new TopicRoutes(old.client()).writableBrokers(nameServer, "archive"))
                    .isEmpty();
        }
    }

    @Test
    void waitsForTheGracePeriodAndNamesLateProducers() throws Exception {
        cluster.stopBroker("old");
        old = cluster.startBroker("old", "permissionGraceSeconds=3600");
        Drain drain = drain(false);
        assertThat(settle(drain).blockers()).extracting(Blocker::kind).containsExactly(Kind.SETTLING);
        send(old, "orders", "late");
        assertThat(drain.step().blockers()).extracting(Blocker::subject).contains("producer 127.0.0.1 to orders");
    }

    @Test
    void waitsWhileAProducerWithAnOldRouteIsRefused() {
        Drain drain = drain(false);
        assertThat(settle(drain).safeToStop()).isTrue();
        for (int send = 0; send < 2; send++) {
            cluster.freezeBrokers(Duration.ofSeconds(15));
            assertThatThrownBy(() -> send(old, "orders", "late")).hasMessageContaining("code 16");
        }

        assertThat(cluster.fails("drain status old")).contains("producers of orders", "their sends are refused");
        cluster.freezeBrokers(Duration.ofSeconds(31));
        assertThat(settle(drain).safeToStop()).isTrue();
    }

    @Test
    void waitsForARetryThatIsSentBackDuringTheDrain() {
        MessageId id = send(old, "orders", "one");
        Drain drain = drain(false);
        assertThat(settle(drain).safeToStop()).isFalse();
        Messages.sendBack(old, "billing", id, 1);
        old.commit("billing", "orders", 0, 1);
        await().until(() -> {
            DrainStatus status = drain.step();
            assertThat(status.safeToStop()).isFalse();
            return status.blockers().stream()
                    .anyMatch(blocker -> blocker.subject().equals("group billing on %RETRY%billing"));
        });
        old.commit("billing", "%RETRY%billing", 0, 1);
        assertThat(settle(drain).blockers()).isEmpty();
    }

    @Test
    void findsConsumersThatHaveNoOffsetOnTheBroker() throws Exception {
        cluster.ok("topic create unread");
        cluster.ok("group create elsewhere");
        BrokerClient fresh = replacement();
        fresh.commit("elsewhere", "orders", 0, 0);
        cluster.join(old, "joined", "one", "CLUSTERING", Subscription.toTags("orders", "*", 1));
        cluster.join(old, "broadcast", "two", "BROADCASTING", Subscription.toTags("orders", "*", 1));
        send(old, "unread", "one");
        Messages.sendBack(old, "billing", send(old, "orders", "one"), -1);
        old.commit("billing", "orders", 0, 1);

        assertThat(settle(drain(false)).blockers())
                .extracting(Blocker::subject)
                .containsExactlyInAnyOrder(
                        "group elsewhere on orders",
                        "group joined on orders",
                        "group broadcast on orders",
                        "topic unread");
        assertThat(cluster.expect(0, "drain old -y --ignore-group elsewhere,joined,broadcast --ignore-topic unread")
                        .err())
                .contains("ignored: group joined on orders", "1 dead letters of group billing have moved");
        cluster.stopBroker("old");
        await().untilAsserted(() -> assertThat(cluster.ok("dlq list")).contains("billing fresh 1 1"));
        cluster.ok("dlq resend billing -y");
        assertThat(Messages.read(fresh, "%RETRY%billing", 0)).hasSize(1);
    }

    @Test
    void movesDeadLettersThatAnotherGroupHasRead() throws Exception {
        cluster.ok("group create pager");
        replacement();
        Messages.sendBack(old, "billing", send(old, "orders", "one"), -1);
        old.commit("billing", "orders", 0, 1);
        old.commit("pager", "%DLQ%billing", 0, 1);

        assertThat(cluster.expect(0, "drain old -y").err()).contains("1 dead letters of group billing have moved");
        cluster.stopBroker("old");
        await().untilAsserted(() -> assertThat(cluster.ok("dlq list")).contains("billing fresh 1 1"));
    }

    @Test
    void uncheckedStateIsNotSafe() {
        Drain drain = drain(false);
        assertThat(settle(drain).safeToStop()).isTrue();
        cluster.nameServer(2).stop();
        assertThat(settle(drain).blockers()).extracting(Blocker::kind).containsExactly(Kind.UNCHECKED);
        cluster.stopBroker("old");
        assertThat(drain.step().blockers()).extracting(Blocker::subject).containsExactly("old");
    }

    @Test
    void statusIgnoresWhatTheLatestDrainIgnores() throws Exception {
        replacement();
        send(old, "orders", "unconsumed");
        cluster.ok("drain old -y --ignore-group billing");
        assertThat(cluster.ok("kv get PHAROS_DRAIN old -o json")).containsPattern("\"\\d{13} billing +\"");
        assertThat(cluster.expect(0, "drain status old").err()).contains("ignored: group billing");

        cluster.fails("drain old -y --deadline 0s");
        assertThat(cluster.fails("drain status old")).contains("--ignore-group billing");

        cluster.ok("drain old -y --ignore-group billing");
        cluster.ok("undrain old");
        cluster.ok("fence set old --reason drain -y");
        assertThat(cluster.fails("drain status old")).contains("--ignore-group billing");
    }

    /** The entry is stored on name servers, so never change its text here. */
    @Test
    void storedListsOfADrainKeepTheirMeaning() {
        cluster.ok("fence set old -y");
        AdminClient client = old.client();
        long since = new FenceAdmin(client)
                .list(client.nameServers()).value().stream()
                        .mapToLong(fence -> fence.since().toEpochMilli())
                        .max()
                        .orElseThrow();
        for (String nameServer : client.nameServers()) {
            client.call(nameServer, new PutKvConfig("PHAROS_DRAIN", "old", since + " billing,audit orders mq:8081"));
        }

        assertThat(new IgnoredByDrain(old)
                        .addTo(new DrainOptions(false, false, Set.of(), Set.of(), Duration.ZERO, Set.of())))
                .returns(Set.of("billing", "audit"), DrainOptions::ignoredGroups)
                .returns(Set.of("orders"), DrainOptions::ignoredTopics)
                .returns(Set.of("mq:8081"), DrainOptions::ignoredEndpoints);
    }

    @Test
    void undrainEndsARunningDrain() {
        send(old, "orders", "unconsumed");
        AtomicInteger steps = new AtomicInteger();

        assertThatThrownBy(() -> drain(false).run(Duration.ofSeconds(30), status -> {
                    if (steps.incrementAndGet() == 2) {
                        cluster.ok("undrain old");
                        cluster.ok("fence set old --reason drain -y");
                    }
                }))
                .hasMessageContaining("somebody has let old accept writes again");

        send(old, "orders", "accepted");
        assertThat(cluster.ok("fence list")).hasLineCount(1);
    }

    @Test
    void stopsWritesAgainWhenTheyWereResumed() {
        Drain drain = drain(false);
        assertThat(settle(drain).safeToStop()).isTrue();
        cluster.ok("undrain old");
        assertThat(drain.step().blockers()).extracting(Blocker::kind).contains(Kind.WRITABLE);
        assertThat(settle(drain).safeToStop()).isTrue();
    }

    @Test
    void handoverMovesEachDelayedMessageOnce() throws Exception {
        IntStream.range(0, 70)
                .forEach(i -> send(old, "orders", "m" + i, "DELAY=" + TWO_HOURS, "UNIQ_KEY=U" + i, "TAGS=paid"));
        Messages.sendBack(old, "billing", send(old, "orders", "retry", "UNIQ_KEY=U70", "TAGS=paid"), TWO_HOURS);
        old.commit("billing", "orders", 0, 1);
        BrokerClient fresh = replacement("messageDelayLevel=1h 3h 5h", "timerWheelEnable=false");
        assertThat(settle(drain(false)).blockers()).extracting(Blocker::count).containsExactly(71L);

        DrainStatus status = settle(drain(true));

        assertThat(status.blockers()).isEmpty();
        assertThat(status.handedOver()).isEqualTo(71);
        assertThat(status.maxLateSeconds()).isBetween(3600L, 3800L);
        cluster.stopBroker("old");
        old = cluster.startBroker("old");
        assertThat(old.runtime().delayOffset(TWO_HOURS)).isEqualTo(71);
        assertThat(settle(drain(true)).handedOver()).isZero();
        List<MessageRecord> moved = Messages.read(fresh, DelayLevels.TOPIC, 1);
        assertThat(moved).hasSize(71);
        assertThat(moved)
                .extracting(record -> MessageProperties.get(record.properties(), "UNIQ_KEY"))
                .containsAll(IntStream.rangeClosed(0, 70).mapToObj(i -> "U" + i).toList());
        for (MessageRecord record : moved) {
            boolean retry = UTF_8.decode(record.body()).toString().equals("retry");
            assertThat(MessageProperties.parse(record.properties()))
                    .containsEntry("TAGS", "paid")
                    .containsEntry("REAL_TOPIC", retry ? "%RETRY%billing" : "orders");
            assertThat(record.reconsumeTimes()).isEqualTo(retry ? 1 : 0);
        }
    }

    @Test
    void handoverLeavesOutTheDelayedMessagesOfADeletedTopic() throws Exception {
        cluster.ok("topic create payroll -q 1");
        old.commit("billing", "payroll", 0, 0);
        send(old, "payroll", "deleted", "DELAY=" + TWO_HOURS);
        Messages.sendBack(old, "billing", send(old, "payroll", "deleted retry"), TWO_HOURS);
        cluster.ok("topic delete payroll --yes");
        cluster.ok("topic create payroll -q 1");
        send(old, "payroll", "new", "DELAY=" + TWO_HOURS);
        BrokerClient fresh = replacement("timerWheelEnable=false");

        assertThat(settle(drain(true)).blockers()).isEmpty();

        assertThat(Messages.read(fresh, DelayLevels.TOPIC, TWO_HOURS - 1))
                .extracting(record -> UTF_8.decode(record.body()).toString())
                .containsExactly("new");
    }

    @Test
    void listenerThatFailsDuringADrainKeepsItsLettersAndRetries() throws Exception {
        cluster.ok("topic create jobs -q 1");
        cluster.ok("group create workers --backoff 20m");
        List.of("hopeless", "retry").forEach(body -> send(old, "jobs", body));
        old.commit("workers", "jobs", 0, 0);
        BrokerClient fresh = replacement();
        Drain drain = drain(true);
        await().until(() -> !drain.step().safeToStop() && old.config().number("brokerPermission") == 4);

        try (PharosClient client = PharosClient.connect(cluster.addresses())) {
            var unused = client.consumer("workers")
                    .subscribe("jobs")
                    .startFrom(StartPosition.EARLIEST)
                    .usePop(Duration.ofMinutes(1))
                    .deadLetterOn(IllegalArgumentException.class)
                    .recordFailureCause()
                    .listen(message -> {
                        throw message.text().equals("hopeless")
                                ? new IllegalArgumentException("no such account")
                                : new IllegalStateException("try later");
                    });

            await().until(() -> drain.step().safeToStop());
        }
        assertThat(cluster.ok("dlq list workers")).contains("no such account");
        assertThat(fresh.read(new ListTimers(TimerKey.FIRST), ListTimers::decodePage))
                .extracting(timer -> UTF_8.decode(timer.record().body()).toString())
                .containsExactly("retry");
    }

    @Test
    void handoverKeepsMessagesThatWouldBeEarlyOrAreRejected() throws Exception {
        send(old, "orders", "early", "DELAY=" + TWO_HOURS);
        send(old, "orders", "small", "DELAY=17");
        send(old, "orders", "large".repeat(100), "DELAY=17");
        BrokerClient fresh = replacement("messageDelayLevel=1h", "timerWheelEnable=false", "maxMessageSize=100");

        DrainStatus status = settle(drain(true));

        assertThat(status.blockers()).extracting(Blocker::count).containsExactly(2L);
        assertThat(String.join("\n", status.warnings())).contains("long enough", "maxMessageSize");
        assertThat(Messages.read(fresh, DelayLevels.TOPIC, 0)).hasSize(1);
    }

    @Test
    void brokerSkipsDelayedMessagesOnlyWhenReadOnlyAndWithinTheQueue() {
        send(old, "orders", "one", "DELAY=" + TWO_HOURS);
        assertThatThrownBy(() -> old.call(new SkipDelayedMessages(TWO_HOURS, 1)))
                .hasMessageContaining("read-only");
        cluster.ok("config set brokerPermission=4 -y");
        assertThatThrownBy(() -> old.call(new SkipDelayedMessages(TWO_HOURS, 2)))
                .hasMessageContaining("code 29");
        assertThatThrownBy(() -> old.call(new SkipDelayedMessages(19, 0))).hasMessageContaining("code 29");
        old.call(new SkipDelayedMessages(TWO_HOURS, 1));
        old.call(new SkipDelayedMessages(TWO_HOURS, 0));
        assertThat(old.runtime().delayOffset(TWO_HOURS)).isEqualTo(1);
    }

    @Test
    void failsAtOnceWithoutTheOperatorPermission() throws Exception {
        cluster.startBroker("locked", "operatorAllow=192.0.2.0/24");
        assertThat(cluster.fails("drain locked -y")).contains("operatorAllow");
        assertThat(cluster.ok("fence list")).hasLineCount(1);
    }

    @Test
    void copyCompletesAnInterruptedCopyAndCoversGroupsWithoutOffsets() throws Exception {
        BrokerClient fresh = cluster.startBroker("fresh");
        cluster.ok("topic create orders -q 2 --ordered --permission none -b fresh");
        cluster.join(old, "joined", "one", "CLUSTERING", Subscription.toTags("orders", "*", 1));
        cluster.ok("broker copy-metadata old fresh");
        assertThat(fresh.topics().get("orders")).isEqualTo(old.topics().get("orders"));
        assertThat(fresh.offsets().get("joined", "orders", 1)).isZero();
    }

    private BrokerClient replacement(String... settings) throws Exception {
        BrokerClient fresh = cluster.startBroker("fresh", settings);
        cluster.ok("broker copy-metadata old fresh");
        return fresh;
    }

    private Drain drain(boolean handover) {
        return new Drain(old, new DrainOptions(handover, true, Set.of(), Set.of(), DrainOptions.DEFAULT_QUIET_PERIOD));
    }

    /** Stops writes, sees the effect, and confirms it. */
    private static DrainStatus settle(Drain drain) {
        drain.step();
        drain.step();
        return drain.step();
    }
}

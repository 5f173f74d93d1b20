package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.PeekMessage;
import io.pharos.protocol.broker.SendBack;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.protocol.extension.TraceEvent;
import io.pharos.protocol.extension.TraceMessage;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.lifetime.TimeToLive;
import io.pharos.protocol.internal.retry.FailureCause;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The expiry of single messages, through the requests of running brokers. */
@Tag(Tags.INTEGRATION)
class MessageExpiryTest {
    private static final String GROUP = LifetimeRig.GROUP;
    private static final String LETTERS = "%DLQ%" + GROUP;
    private static final String RETRIES = "%RETRY%" + GROUP;
    private static final String HOUR = "message.ttl=1h";
    private static final String TEN_MINUTES = "PHAROS_TTL_MS=600000";
    private static final Map<String, String> MAKES_LETTERS = Map.of("ttl.dead.letter", "true");
    private static final Duration LONG_LEASE = Duration.ofHours(10);

    @TempDir
    Path directory;

    private LifetimeRig rig;

    @AfterEach
    void stop() {
        rig.close();
    }

    private void start(String... settings) throws Exception {
        rig = new LifetimeRig(new GroupRig(directory, false));
        rig.broker = rig.group.start(0, settings);
        rig.topic(HOUR);
        rig.group(GROUP, Map.of());
    }

    private void assertCounted(String outcome, int count) throws IOException {
        assertThat(GroupRig.page(rig.broker, "/metrics"))
                .containsPattern("pharos_expired_messages_total.*consumer_group=\"\\w+\".*outcome=\"" + outcome
                        + "\".*} " + count + "\\.0");
    }

    private TraceEvent stateOf(String id) throws Exception {
        return TraceEvent.decode(rig.ok(new TraceMessage("T", id, true)).body()).stream()
                .filter(event ->
                        event.millis() == TraceEvent.NOW && event.group().equals(GROUP))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void pullsSkipExpiredMessagesAndCountEachOnce() throws Exception {
        start();
        rig.send("short", TEN_MINUTES);
        rig.send("default");
        rig.send("short too", TEN_MINUTES);

        rig.after(Duration.ofMinutes(9));
        assertThat(rig.pull("T")).containsExactly("short", "default", "short too");
        rig.after(Duration.ofMinutes(11));
        assertThat(rig.pull("T")).containsExactly("default");
        rig.after(Duration.ofMinutes(61));
        assertThat(rig.pull("T")).isEmpty();

        assertCounted("dropped", 3);
        assertThat(rig.stored("T")).hasSize(3);
        assertThat(rig.stored(LETTERS)).isEmpty();
    }

    @Test
    void aChangeOfTheTopicAffectsOnlyLaterMessagesUnlessItEndsExpiry() throws Exception {
        start();
        rig.topic("message.ttl=off");
        rig.send("before");
        rig.topic(HOUR);
        rig.send("hour");
        rig.topic("message.ttl=5m");
        rig.send("minutes");

        rig.after(Duration.ofMinutes(30));
        assertThat(rig.pull("T")).containsExactly("before", "hour");
        rig.topic("message.ttl=off");
        assertThat(rig.pull("T")).containsExactly("before", "hour", "minutes");
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "ordered", "keys"})
    void popsLeaveALeasedMessageAloneUntilItsLeaseEnds(String kind) throws Exception {
        start();
        rig.group(GROUP, kind.equals("keys") ? Map.of("key.max.inflight", "1") : Map.of());
        boolean ordered = kind.equals("ordered");
        assertThat(rig.pop(1, LONG_LEASE, ordered)).isEmpty();
        rig.send("leased", TEN_MINUTES, "__SHARDINGKEY=k");
        rig.send("unread", TEN_MINUTES, "__SHARDINGKEY=k");
        rig.send("fresh", "__SHARDINGKEY=k");
        assertThat(rig.pop(1, Duration.ofMinutes(20), ordered)).containsExactly("leased");

        rig.after(Duration.ofMinutes(15));
        List<String> received = new ArrayList<>(rig.pop(32, LONG_LEASE, ordered));
        assertThat(received).isEqualTo(ordered || kind.equals("keys") ? List.of() : List.of("fresh"));
        rig.after(Duration.ofMinutes(25));

        await().untilAsserted(() -> {
            received.addAll(rig.pop(32, LONG_LEASE, ordered));
            assertThat(received).containsExactly("fresh");
            assertCounted("dropped", 2);
        });
    }

    @Test
    void theEndOfOneLeaseMakesNoDeadLetterOfTheNextLeasedMessage() throws Exception {
        start();
        rig.group(GROUP, MAKES_LETTERS);
        rig.send("first", TEN_MINUTES);
        rig.send("second", TEN_MINUTES);
        assertThat(rig.pop(1, Duration.ofMinutes(1), false)).containsExactly("first");
        assertThat(rig.pop(1, LONG_LEASE, false)).containsExactly("second");

        rig.after(Duration.ofMinutes(15));

        assertThat(rig.pop(32, LONG_LEASE, false)).isEmpty();
        assertThat(rig.stored(LETTERS)).containsExactly("first");
        assertThat(stateOf("second").kind()).isEqualTo(TraceEvent.Kind.HELD);
    }

    @Test
    void aPeekHidesExpiredMessagesAndChangesNothing() throws Exception {
        start();
        rig.group(GROUP, MAKES_LETTERS);
        rig.ok(new UpdateConsumerOffset(GROUP, "T", 0, 0));
        rig.send("short", TEN_MINUTES);
        rig.send("default");
        rig.after(Duration.ofMinutes(15));

        assertThat(BrokerRig.bodies(rig.ask(new PeekMessage(GROUP, "T", 0, 32))))
                .containsExactly("default");
        assertThat(rig.stored(LETTERS)).isEmpty();
    }

    @Test
    void eachExpiredMessageBecomesOneDeadLetterThatDoesNotExpire() throws Exception {
        start();
        rig.group(GROUP, MAKES_LETTERS);
        List<String> expiring = IntStream.range(0, 300).mapToObj(i -> "m" + i).toList();
        rig.send("first");
        for (String body : expiring) {
            rig.send(body, TEN_MINUTES);
        }
        rig.send("last");
        rig.after(Duration.ofMinutes(15));

        assertThat(rig.pull("T")).containsExactly("first", "last");
        assertThat(rig.pull("T")).containsExactly("first", "last");

        assertCounted("dead_letter", 300);
        rig.after(Duration.ofHours(5));
        assertThat(rig.pull(LETTERS)).isEqualTo(expiring);
        assertThat(MessageProperties.parse(rig.records(GROUP, LETTERS).get(0).properties()))
                .containsEntry(FailureCause.PROPERTY, TimeToLive.CAUSE)
                .containsEntry(MessageProperties.RETRY_TOPIC, "T")
                .doesNotContainKey(TimeToLive.APPLIED);
    }

    @Test
    void aGroupWaitsUntilItsDeadLetterCanBeStored() throws Exception {
        start();
        rig.group(GROUP, MAKES_LETTERS);
        rig.send("short", TEN_MINUTES);
        rig.ok(new CreateTopic(new TopicConfig(LETTERS, 1, 1, 4, 0, false, "SINGLE_TAG", Map.of()), "TBW102", null));
        rig.after(Duration.ofMinutes(15));

        assertThat(rig.ask(BrokerRig.pull("T", 0, 0)).remark()).contains("did not become a dead letter");

        rig.ok(BatchTopicsTest.topic(LETTERS));
        assertThat(rig.pull("T")).isEmpty();
        assertThat(rig.stored(LETTERS)).containsExactly("short");
    }

    @Test
    void aRetryExpiresWithItsOriginal() throws Exception {
        start();
        rig.send("short", TEN_MINUTES);
        rig.send("default");
        List<MessageRecord> originals = rig.records(GROUP, "T");
        rig.after(Duration.ofMinutes(8));
        for (MessageRecord record : originals) {
            rig.ok(new SendBack(record.physicalOffset(), GROUP, 1, null, null, false, 16));
        }
        await().untilAsserted(() -> assertThat(rig.pull(RETRIES)).containsExactly("short", "default"));

        rig.after(Duration.ofMinutes(11));

        assertThat(rig.pull(RETRIES)).containsExactly("default");
        rig.ok(new UpdateConsumerOffset(GROUP, "T", 0, 2));
        assertThat(stateOf("short").detail()).endsWith("was dropped");
        List<String> popped = new ArrayList<>();
        await().until(() -> popped.addAll(rig.pop(32, LONG_LEASE, false)));
        assertThat(popped).as("after the retries have moved to pop").containsExactly("default");
    }

    @Test
    void theTimeCountsFromWhenADelayedMessageIsDue() throws Exception {
        start();
        rig.send("timed", TEN_MINUTES, "TIMER_DELAY_SEC=7200");

        rig.after(Duration.ofMinutes(121));
        await().untilAsserted(() -> assertThat(rig.pull("T")).containsExactly("timed"));
        rig.after(Duration.ofMinutes(135));
        assertThat(rig.pull("T")).isEmpty();
    }

    @Test
    void aForwardedMessageDoesNotPassItsTimeToLiveOn() throws Exception {
        start();
        rig.ok(BatchTopicsTest.topic("Next", HOUR));
        rig.send("short", TEN_MINUTES);
        String received = rig.records(GROUP, "T").get(0).properties() + TimeToLive.START + "\0011\2";
        for (String topic : List.of("Next", "Plain")) {
            assertThat(rig.group.rig.send(rig.broker, topic, "copy", received).code())
                    .isZero();
        }

        rig.after(Duration.ofMinutes(30));

        assertThat(rig.pull("Next")).containsExactly("copy");
        assertThat(rig.records(GROUP, "Plain").get(0).properties()).doesNotContain(TimeToLive.PREFIX);
    }

    @ParameterizedTest
    @ValueSource(strings = {"SimpleCQ", "BatchCQ"})
    void theMessagesOfABatchExpireSingly(String type) throws Exception {
        start();
        rig.ok(BatchTopicsTest.topic("B", HOUR, "queue.type=" + type));
        rig.ok(batch("B", "", "PHAROS_TTL_MS\001600000\2", ""));
        assertThat(rig.ask(batch("B", "", "PHAROS_TTL_MS\001soon\2")).code()).isEqualTo(ResponseCode.MESSAGE_ILLEGAL);

        rig.after(Duration.ofMinutes(15));
        assertThat(rig.pull("B")).containsExactly("0", "2");
        rig.after(Duration.ofMinutes(65));
        assertThat(rig.pull("B")).isEmpty();
    }

    private static SendMessage batch(String topic, String... properties) {
        ByteBuffer batch = ByteBuffer.allocate(1_000);
        for (int i = 0; i < properties.length; i++) {
            byte[] text = ("UNIQ_KEY\1id" + i + "\2" + properties[i]).getBytes(StandardCharsets.UTF_8);
            batch.putInt(23 + text.length).putLong(0).putInt(0).putInt(1).put((byte) ('0' + i));
            batch.putShort((short) text.length).put(text);
        }
        return new SendMessage(
                SendMessage.Form.BATCH, "p", topic, "TBW102", 1, 0, 0, 1, 0, "", 0, false, null, true, batch.flip());
    }

    @Test
    void liteTopicsSkipExpiredMessagesInOrder() throws Exception {
        start();
        LiteRig lite = new LiteRig(rig.group.rig);
        rig.ok(LiteRig.parent(Map.of("+message.ttl", "1h")));
        rig.ok(LiteRig.group());
        rig.ok(LiteRig.subscribe("a"));
        lite.send(rig.broker, "a1", "a2");
        await().until(() -> lite.receive(rig.broker, 1, 60_000).size() == 1);
        rig.after(Duration.ofMinutes(50));
        lite.send(rig.broker, "a3");

        rig.after(Duration.ofMinutes(70));

        List<String> received = new ArrayList<>();
        await().until(() -> received.addAll(lite.consume(rig.broker)));
        assertThat(received).containsExactly("a3");
        assertCounted("dropped", 2);
    }

    @Test
    void messagesInTieredStorageExpire() throws Exception {
        TierRig tier = new TierRig(directory, false);
        rig = new LifetimeRig(tier.group);
        rig.broker = tier.start(0);
        rig.topic(HOUR);
        rig.group(GROUP, MAKES_LETTERS);
        rig.send("short", TEN_MINUTES);
        rig.send("default");
        tier.evict(rig.broker);

        rig.after(Duration.ofMinutes(15));

        assertThat(rig.pull("T")).containsExactly("default");
        assertThat(rig.stored(LETTERS)).containsExactly("short");
    }

    @Test
    void aSlaveSkipsExpiredMessagesButLeavesDeadLettersToItsMaster() throws Exception {
        start("haAllow", "127.0.0.1");
        rig.group("careful", MAKES_LETTERS);
        rig.send("first");
        rig.send("short", TEN_MINUTES);
        rig.send("last");
        rig.group.registered(rig.broker);
        rig.broker = rig.group.slave(1, "haAllow", "127.0.0.1");
        await().untilAsserted(() -> assertThat(rig.pull("T")).hasSize(3));

        rig.after(Duration.ofMinutes(15));

        await().untilAsserted(() -> assertThat(rig.pull("T")).containsExactly("first", "last"));
        assertThatThrownBy(() -> rig.records("careful", "T")).hasMessageContaining("only the master");
    }

    @ParameterizedTest
    @ValueSource(longs = {50, 3_600, 50_000_000})
    void aClockThatJumpsAheadExpiresNothing(long seconds) throws Exception {
        start("clockJumpHoldSeconds", "86400");
        rig.send("kept", "PHAROS_TTL_MS=" + Math.min(seconds - 1, 3_600) * 1_000);

        rig.after(Duration.ofSeconds(seconds));

        assertThat(rig.pull("T")).containsExactly("kept");
    }

    @Test
    void aTraceSaysWhatBecameOfAnExpiredMessage() throws Exception {
        start();
        rig.ok(new UpdateConsumerOffset(GROUP, "T", 0, 0));
        rig.send("consumed", TEN_MINUTES);
        rig.send("dropped", TEN_MINUTES);
        rig.ok(new UpdateConsumerOffset(GROUP, "T", 0, 1));
        rig.after(Duration.ofMinutes(15));
        await().ignoreExceptions().until(() -> stateOf("dropped").kind() == TraceEvent.Kind.EXPIRED);
        assertThat(stateOf("dropped").detail()).endsWith("is dropped when the group reaches it");

        assertThat(rig.pop(32, LONG_LEASE, false)).isEmpty();

        assertThat(stateOf("dropped").detail()).endsWith("was dropped");
        assertThat(stateOf("consumed").kind()).isNotEqualTo(TraceEvent.Kind.EXPIRED);
    }

    @Test
    void aTimeThatCannotWorkIsRefused() throws Exception {
        start();
        assertThat(rig.trySend("T", "x", "PHAROS_TTL_MS=0").remark()).contains("positive number");
        assertThat(rig.trySend("T", "x", "PHAROS_TTL_MS=-5").remark()).contains("positive number");
        assertThat(rig.trySend("T", "x", "PHAROS_TTL_MS=3600001").remark()).contains("exceeds the 3600000 ms");
        assertThat(rig.trySend("Plain", "x", TEN_MINUTES).remark()).contains("do not expire", "--ttl");
        assertThat(rig.trySend("Plain", "x", TEN_MINUTES, "DELAY=1").code()).isEqualTo(ResponseCode.MESSAGE_ILLEGAL);
        assertThat(rig.stored("T")).isEmpty();
        assertThat(rig.stored("Plain")).isEmpty();

        for (String time : List.of("0s", "366d", "10", "1w", "s", "99999999999999999d")) {
            assertThat(rig.ask(BatchTopicsTest.topic("T", "message.ttl=" + time))
                            .remark())
                    .contains("1s to 365d");
        }
        assertThat(rig.ask(BatchTopicsTest.topic(LETTERS, HOUR)).remark()).contains("has no message.ttl");
    }
}

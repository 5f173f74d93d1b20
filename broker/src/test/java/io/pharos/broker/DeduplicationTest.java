package io.pharos.broker;

import static io.pharos.broker.DeferredRig.GROUP;
import static io.pharos.broker.DeferredRig.TOPIC;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.base.FileOps;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.DeleteTopicInBroker;
import io.pharos.protocol.broker.EndTransaction;
import io.pharos.protocol.broker.SendBack;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.broker.UpdateBrokerConfig;
import io.pharos.protocol.extension.Deduplication;
import io.pharos.protocol.extension.GetDedupWindow;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.internal.message.BodyCodec;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.SysFlag;
import io.pharos.protocol.route.TopicConfig;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeduplicationTest {
    private static final String HALF = "TRAN_MSG=true";

    @TempDir
    Path folder;

    private DeferredRig rig;

    @BeforeEach
    void start() throws Exception {
        rig = new DeferredRig(folder, "haAllow", "127.0.0.1", "maxHashSlotNum", "100", "maxIndexNum", "40000");
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    static CreateTopic topic(String name, String window) {
        return new CreateTopic(
                new TopicConfig(name, 2, 2, 6, 0, false, "SINGLE_TAG", Map.of("+dedup.window", window)),
                "TBW102",
                null);
    }

    private void window(String window) throws Exception {
        Command response = rig.ask(topic(TOPIC, window));
        assertThat(response.code()).as(response.remark()).isZero();
    }

    private static SendMessage request(String group, int queue, boolean batch, String properties, ByteBuffer body) {
        SendMessage.Form form = batch ? SendMessage.Form.BATCH : SendMessage.Form.SHORT;
        return new SendMessage(
                form, group, TOPIC, "TBW102", 4, queue, 0, 1, 0, properties, 0, false, null, batch, body);
    }

    /** Each message's unique key is its body. */
    private static SendMessage batch(int queue, List<String> bodies) {
        ByteBuffer all = ByteBuffer.allocate(100 * bodies.size());
        for (String text : bodies) {
            byte[] body = text.getBytes(UTF_8);
            byte[] properties =
                    MessageProperties.format(Map.of("UNIQ_KEY", text)).getBytes(UTF_8);
            all.putInt(22 + body.length + properties.length).putInt(0).putInt(0).putInt(0);
            all.putInt(body.length)
                    .put(body)
                    .putShort((short) properties.length)
                    .put(properties);
        }
        return request(GROUP, queue, true, "", all.flip());
    }

    private Command end(String id, SendMessage.Answer half, int decision) throws Exception {
        long offset = MessageId.parse(half.msgId()).physicalOffset();
        return rig.ask(new EndTransaction(TOPIC, GROUP, half.queueOffset(), offset, decision, false, id));
    }

    private static void assertRefused(Command response, int code, String reason) {
        assertThat(response.remark()).contains(reason);
        assertThat(response.code()).isEqualTo(code);
    }

    @Test
    void repeatGetsTheFirstReceiptUntilTheWindowEnds() throws Exception {
        window("10m");
        SendMessage.Answer first = rig.send("a");
        rig.advance(Duration.ofMinutes(5));

        Command elsewhere = rig.ask(request(GROUP, 1, false, "UNIQ_KEY\1a\2", UTF_8.encode("a")));
        assertThat(SendMessage.Answer.from(elsewhere.ext())).isEqualTo(first);
        assertThat(rig.ask(new GetDedupWindow(TOPIC)).ext().get("dedupWindow")).isEqualTo("600000");
        rig.advance(Duration.ofMinutes(5));
        SendMessage.Answer second = rig.send("a");

        assertThat(second.queueOffset()).isEqualTo(1);
        assertThat(rig.send("a")).isEqualTo(second);
        assertThat(rig.bodies(TOPIC)).containsExactly("a", "a");
    }

    @Test
    void idsAreSeparateByTopicAndKind() throws Exception {
        window("10m");
        rig.ask(topic("Other", "10m"));
        rig.send("a");
        rig.trySend("Other", "a");
        SendMessage.Answer keyed = rig.send("b", "IDEMPOTENCY_KEY=a");

        assertThat(rig.send("c", "IDEMPOTENCY_KEY=a")).isEqualTo(keyed);
        assertThat(rig.bodies(TOPIC)).containsExactly("a", "b");
        assertThat(rig.bodies("Other")).containsExactly("a");
    }

    @Test
    void deletedTopicAndDisabledWindowForgetTheirIds() throws Exception {
        window("10m");
        rig.send("a");
        assertThat(rig.ask(new DeleteTopicInBroker(TOPIC)).code()).isZero();
        window("10m");
        rig.send("a");
        window("off");
        rig.send("a");

        assertThat(rig.bodies(TOPIC)).containsExactly("a", "a");
    }

    @Test
    void batchStoresOnlyItsNewMessages() throws Exception {
        window("10m");
        rig.ask(batch(1, List.of("old1", "old2")));

        Command mixed = rig.ask(batch(0, List.of("new1", "old2", "new2", "new1")));
        Command repeated = rig.ask(batch(1, List.of("new1", "old2", "new2", "new1")));

        assertThat(Deduplication.decodeReceipts(mixed.ext()))
                .containsExactly(
                        new Deduplication.Receipt(0, 0, "new1"),
                        new Deduplication.Receipt(1, 1, "old2"),
                        new Deduplication.Receipt(0, 1, "new2"),
                        new Deduplication.Receipt(0, 0, "new1"));
        assertThat(SendMessage.Answer.from(mixed.ext()).msgId().split(",", -1)).hasSize(4);
        assertThat(repeated.ext()).isEqualTo(mixed.ext());
        assertThat(rig.send("new2").queueOffset()).isEqualTo(1);
        assertThat(rig.bodies(TOPIC)).containsExactly("new1", "new2");
    }

    @Test
    void concurrentOverlappingBatchesStoreEachIdOnce() throws Exception {
        window("10m");
        Random random = new Random(1);
        Set<String> sent = new HashSet<>();
        try (BrokerRig second = new BrokerRig()) {
            for (int round = 0; round < 10; round++) {
                List<CompletableFuture<Command>> responses = new ArrayList<>();
                for (int i = 0; i < 40; i++) {
                    List<String> ids = random.ints(5, round * 100, round * 100 + 150)
                            .mapToObj(Integer::toString)
                            .toList();
                    sent.addAll(ids);
                    responses.add(i % 2 == 0 ? rig.asking(batch(0, ids)) : second.asking(rig.broker(), batch(0, ids)));
                }
                assertThat(responses)
                        .allSatisfy(
                                response -> assertThat(response.join().remark()).isNull());
            }
        }

        assertThat(rig.bodies(TOPIC)).containsExactlyInAnyOrderElementsOf(sent);
    }

    @Test
    void timedAndDelayedMessagesAreDeliveredOnce() throws Exception {
        window("2h");
        SendMessage.Answer timed = rig.send("timed", "TIMER_DELAY_SEC=600");
        SendMessage.Answer delayed = rig.send("delayed", "DELAY=16");

        assertThat(rig.send("timed", "TIMER_DELAY_SEC=600")).isEqualTo(timed);
        assertThat(timed.recallHandle()).isNotNull();
        assertThat(rig.send("delayed", "DELAY=16")).isEqualTo(delayed);
        rig.advance(Duration.ofMinutes(11));
        rig.awaitBodies(TOPIC, "timed");
        rig.advance(Duration.ofMinutes(20));
        rig.awaitBodies(TOPIC, "timed", "delayed");

        assertThat(rig.send("timed", "TIMER_DELAY_SEC=600")).isEqualTo(timed);
        assertThat(rig.send("delayed", "DELAY=16")).isEqualTo(delayed);
        assertThat(rig.stat("pharosDedupIds")).isEqualTo(2);
    }

    @Test
    void halfMessageOpensOneTransaction() throws Exception {
        window("10m");
        SendMessage.Answer half = rig.send("paid", HALF, "IDEMPOTENCY_KEY=order");

        assertThat(rig.send("paid", HALF, "IDEMPOTENCY_KEY=order")).isEqualTo(half);
        assertRefused(rig.trySend(TOPIC, "again", HALF, "IDEMPOTENCY_KEY=order"), 13, "cannot share its id");
        assertRefused(rig.trySend(TOPIC, "plain", "IDEMPOTENCY_KEY=order"), 13, "cannot share its id");
        assertThat(rig.stat("pharosOpenTransactions")).isEqualTo(1);
        assertThat(end("paid", half, SysFlag.COMMIT).code()).isZero();
        assertThat(rig.bodies(TOPIC)).containsExactly("paid");
    }

    @Test
    void repeatAfterARollbackIsRefusedBecauseItCouldNotCommit() throws Exception {
        window("10m");
        assertThat(end("a", rig.send("a", HALF), SysFlag.ROLLBACK).code()).isZero();

        assertRefused(rig.trySend(TOPIC, "a", HALF), 13, "has ended");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyARollbackFreesAnIdempotencyKey(boolean restarts) throws Exception {
        String key = "IDEMPOTENCY_KEY=order";
        window("10m");
        for (String attempt : List.of("first", "second", "third")) {
            SendMessage.Answer half = rig.send(attempt, HALF, key);
            assertThat(rig.send(attempt, HALF, key)).isEqualTo(half);
            assertRefused(rig.trySend(TOPIC, "early", HALF, key), 13, "cannot share its id");
            int decision = attempt.equals("third") ? SysFlag.COMMIT : SysFlag.ROLLBACK;
            assertThat(end(attempt, half, decision).code()).isZero();
            if (restarts) {
                Broker.LeftBehind unused = rig.restart(() -> null);
            }
            assertRefused(rig.trySend(TOPIC, attempt, HALF, key), 13, "has ended");
        }

        assertRefused(rig.trySend(TOPIC, "fourth", HALF, key), 13, "cannot share its id");
        assertThat(rig.bodies(TOPIC)).containsExactly("third");
    }

    @Test
    void plainMessageTakesOverTheKeyOfARolledBackTransaction() throws Exception {
        window("10m");
        SendMessage.Answer half = rig.send("half", HALF, "IDEMPOTENCY_KEY=order");
        assertThat(end("half", half, SysFlag.ROLLBACK).code()).isZero();

        rig.send("plain", "IDEMPOTENCY_KEY=order");
        rig.send("repeat", "IDEMPOTENCY_KEY=order");

        assertThat(rig.bodies(TOPIC)).containsExactly("plain");
    }

    @Test
    void discardedTransactionKeepsItsKeyBecauseItMayStillCommit() throws Exception {
        window("24h");
        assertThat(rig.ask(new UpdateBrokerConfig(UTF_8.encode("transactionCheckMax=1")))
                        .code())
                .isZero();
        SendMessage.Answer half = rig.send("slow", HALF, "IDEMPOTENCY_KEY=order");
        rig.connectProducer();
        await().until(() -> {
            rig.advance(Duration.ofSeconds(10));
            return rig.stat("pharosOpenTransactions") == 0;
        });

        assertRefused(rig.trySend(TOPIC, "again", HALF, "IDEMPOTENCY_KEY=order"), 13, "cannot share its id");
        assertThat(end("slow", half, SysFlag.ROLLBACK).code()).isZero();
        assertThat(rig.trySend(TOPIC, "again", HALF, "IDEMPOTENCY_KEY=order").code())
                .isZero();
    }

    @Test
    void retriesAndMovedMessagesAreNoDuplicates() throws Exception {
        window("10m");
        long offset = MessageId.parse(rig.send("a").msgId()).physicalOffset();
        for (int i = 0; i < 2; i++) {
            assertThat(rig.ask(new SendBack(offset, "workers", -1, null, null, false, 16))
                            .code())
                    .isZero();
            assertThat(rig.trySend("%RETRY%workers", "a").code()).isZero();
        }
        rig.ask(request(Deduplication.TOOLS_GROUP, 0, false, "UNIQ_KEY\1a\2", UTF_8.encode("a")));

        assertThat(rig.bodies("%DLQ%workers")).containsExactly("a", "a");
        assertThat(rig.bodies("%RETRY%workers")).containsExactly("a", "a");
        assertThat(rig.bodies(TOPIC)).containsExactly("a", "a");
        assertThat(rig.stat("pharosDedupIds")).isEqualTo(1);
    }

    @Test
    void badWindowsAndIdsAreRefused() throws Exception {
        for (String window : List.of("25h", "0s", "10", "-1m", "1.5h", "1d", "99999999999999999999s")) {
            assertRefused(rig.ask(topic(TOPIC, window)), 29, "use 1s to 24h");
        }
        assertRefused(rig.ask(topic("%RETRY%workers", "1m")), 29, "not duplicates");
        window("24h");
        rig.send("fits", "IDEMPOTENCY_KEY=" + "é".repeat(128));

        assertRefused(rig.trySend(TOPIC, "long", "IDEMPOTENCY_KEY=" + "é".repeat(129)), 13, "more than 256 bytes");
        assertThat(rig.bodies(TOPIC)).containsExactly("fits");
    }

    @Test
    void changedMessageWithAUsedUniqueKeyIsStored() throws Exception {
        window("10m");
        SendMessage.Answer first = rig.send("a", "TAGS=x");

        rig.send("other body", "UNIQ_KEY=a", "TAGS=x");
        rig.send("a", "TAGS=y");
        rig.send("a", "TAGS=x", "KEYS=k");
        rig.send("a", "TAGS=x", "attempt=2");
        rig.send("a", "TAGS=x", "DELAY=18");

        assertThat(rig.send("a", "TAGS=x", "traceparent=of another attempt")).isEqualTo(first);
        rig.advance(Duration.ofHours(2));
        rig.awaitBodies(TOPIC, "a", "other body", "a", "a", "a", "a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"TAGS=x", "IDEMPOTENCY_KEY=order"})
    void messageThatAListenerRequeuesIsStoredEachTime(String property) throws Exception {
        window("10m");
        rig.send("a", property);

        rig.send("a", property, "MIN_OFFSET=0", "MAX_OFFSET=1");
        rig.send("a", property, "MIN_OFFSET=0", "MAX_OFFSET=1");

        assertThat(rig.bodies(TOPIC)).containsExactly("a", "a", "a");
    }

    @Test
    void messageThatIsForwardedTwiceWithItsIdempotencyKeyIsStoredOnce() throws Exception {
        window("10m");
        SendMessage.Answer first = rig.send("a", "IDEMPOTENCY_KEY=order", "CONSUME_START_TIME=1");

        assertThat(rig.send("a", "IDEMPOTENCY_KEY=order", "CONSUME_START_TIME=2"))
                .isEqualTo(first);
    }

    @Test
    void messageObjectIsRefusedInASecondQueueButItsRetryOverANewConnectionIsARepeat() throws Exception {
        window("10m");
        SendMessage.Answer first = rig.send("a", "WAIT=true");
        SendMessage elsewhere = request(GROUP, 1, false, "UNIQ_KEY\1a\2WAIT\1true\2", UTF_8.encode("a"));

        assertRefused(rig.ask(elsewhere), 13, "already stored in queue 0");
        try (BrokerRig reconnected = new BrokerRig()) {
            assertThat(SendMessage.Answer.from(
                            reconnected.ask(rig.broker(), elsewhere).ext()))
                    .isEqualTo(first);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {BodyCodec.ZLIB, BodyCodec.LZ4, BodyCodec.ZSTD})
    void compressedRepeatOfABatchedMessageIsRecognized(int compression) throws Exception {
        window("10m");
        rig.ask(batch(0, List.of("a")));

        for (String body : List.of("a", "b", "ab")) {
            ByteBuffer compressed = ByteBuffer.wrap(BodyCodec.compress(compression, body.getBytes(UTF_8)));
            Command response = rig.ask(new SendMessage(
                    SendMessage.Form.SHORT,
                    GROUP,
                    TOPIC,
                    "",
                    4,
                    1,
                    compression,
                    1,
                    0,
                    "UNIQ_KEY\1a\2WAIT\1true\2",
                    0,
                    false,
                    null,
                    false,
                    compressed));
            assertThat(SendMessage.Answer.from(response.ext()).queueId()).isEqualTo(body.equals("a") ? 0 : 1);
        }
    }

    @Test
    void fullWindowRefusesNewIdsAndStillRecognizesOldOnes() throws Exception {
        window("10m");
        assertThat(rig.ask(new UpdateBrokerConfig(UTF_8.encode("dedupMaxIds=2")))
                        .code())
                .isZero();
        SendMessage.Answer first = rig.send("a");
        rig.send("b");
        await().until(() -> rig.stat("pharosDedupIds") == 2);

        assertRefused(rig.trySend(TOPIC, "c"), 14, "raise dedupMaxIds");
        assertThat(rig.send("a")).isEqualTo(first);
        rig.advance(Duration.ofMinutes(10));
        await().until(() -> FileOps.system().list(folder.resolve("dedup")).isEmpty());
        rig.send("c");
        assertThat(rig.bodies(TOPIC)).containsExactly("a", "b", "c");
    }

    @ParameterizedTest
    @ValueSource(strings = {"intact", "deleted", "zeroed", "truncated", "no snapshot"})
    void idsOutliveARestartWhateverHappensToTheIndex(String fate) throws Exception {
        window("10m");
        rig.send("a");
        rig.send("timed", "TIMER_DELAY_SEC=600");
        rig.restart(() -> {
            Path table = FileOps.system().list(folder.resolve("dedup")).get(0);
            switch (fate) {
                case "deleted" -> Files.delete(table);
                case "zeroed" -> Files.write(table, new byte[(int) Files.size(table)]);
                case "truncated" -> Files.write(table, new byte[8]);
                case "no snapshot" -> {
                    for (Path file : FileOps.system().list(folder.resolve("config/state"))) {
                        if (String.valueOf(file.getFileName()).startsWith("dedup")) {
                            Files.delete(file);
                        }
                    }
                }
                default -> {}
            }
            return null;
        });

        assertThat(rig.send("a").queueOffset()).isZero();
        rig.send("timed", "TIMER_DELAY_SEC=600");
        assertThat(rig.bodies(TOPIC)).containsExactly("a");
        assertThat(rig.stat("timerCongestNum")).isEqualTo(1);
    }

    @Test
    void sendsAreRefusedWhileTheIndexCannotBeWritten() throws Exception {
        window("10m");
        Path obstacle = Files.createFile(folder.resolve("dedup"));
        SendMessage.Answer first = rig.send("a");

        assertRefused(rig.trySend(TOPIC, "a"), 14, "index is being rebuilt");
        Files.delete(obstacle);
        await().until(() -> rig.trySend(TOPIC, "a").code() == 0);
        assertThat(rig.send("a")).isEqualTo(first);
        assertThat(rig.bodies(TOPIC)).containsExactly("a");
    }
}

package io.pharos.broker.send.producer;

import static io.pharos.broker.MessagingFixture.body;
import static io.pharos.broker.MessagingFixture.bytes;
import static io.pharos.broker.MessagingFixture.message;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.FullDisk;
import io.pharos.broker.MessagingFixture;
import io.pharos.broker.client.session.RetryGroups;
import io.pharos.broker.consume.pull.PullSettings;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.broker.SendMessage.Form;
import io.pharos.protocol.frame.BodyCrc;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.testkit.HangingDisk;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class SendingTest {
    @TempDir
    private Path folder;

    private MessagingFixture broker;

    @BeforeEach
    void open() throws Exception {
        broker = new MessagingFixture(folder);
    }

    @AfterEach
    void close() {
        broker.close();
    }

    private static SendMessage.Answer header(Reply reply) {
        assertThat(reply.code()).as(String.valueOf(reply.remark())).isZero();
        return SendMessage.Answer.from(reply.ext());
    }

    private static void assertRefused(Reply reply, int code, String remark) {
        assertThat(reply.remark()).contains(remark);
        assertThat(reply.code()).isEqualTo(code);
    }

    @Test
    void firstSendAfterRestartStaysOnTheEventLoop() throws Exception {
        assertThat(broker.ask(message("T", "", "before")).code()).isZero();
        broker.close();
        broker = new MessagingFixture(folder);
        assertThat(broker.ask(message("T", "", "first")).code()).isZero();
        assertThat(broker.creations).hasValue(0);
    }

    @ParameterizedTest
    @EnumSource(names = {"LONG", "SHORT"})
    void messageIsStoredAsSentAndAcknowledgedWithItsPosition(Form form) throws Exception {
        String unused = header(broker.ask(message("T", "", "before"))).msgId();
        Reply reply = broker.ask(message(form, "T", 3, "KEYS\u0001k\u0002UNIQ_KEY\u0001u\u0002", bytes("body")));

        MessageRecord stored = broker.records("T", 3).get(0);
        assertThat(header(reply))
                .isEqualTo(new SendMessage.Answer(
                        MessageId.text(MessagingFixture.HOST, stored.physicalOffset()), 3, 0, "u", "region", true));
        assertThat(body(stored)).isEqualTo("body");
        assertThat(stored.flag()).isEqualTo(7);
        assertThat(stored.bornMillis()).isEqualTo(5);
        assertThat(stored.bornHost()).hasToString(broker.client.peer());
        assertThat(MessageProperties.parse(stored.properties()))
                .isEqualTo(Map.of(
                        "KEYS",
                        "k",
                        "UNIQ_KEY",
                        "u",
                        "MSG_REGION",
                        "region",
                        "TRACE_ON",
                        "true",
                        "CLUSTER",
                        "cluster"));
        assertThat(broker.heard).containsExactly("stored T 0 1 6", "stored T 3 1 4");
    }

    @Test
    void aMessageWithoutAUniqueKeyGetsOneThatIsUnique() throws Exception {
        List<String> keys = Stream.generate(() -> header(broker.ask(message("T", "KEYS\u0001k", "body"))))
                .limit(100)
                .map(SendMessage.Answer::transactionId)
                .toList();
        assertThat(keys).doesNotHaveDuplicates().allMatch(key -> key.matches("[0-9A-F]{32}"));
        assertThat(broker.records("T", 0))
                .extracting(record -> MessageProperties.get(record.properties(), "UNIQ_KEY"))
                .isEqualTo(keys);
        assertThat(broker.records("T", 0))
                .extracting(record -> MessageProperties.get(record.properties(), "KEYS"))
                .containsOnly("k");
    }

    @Test
    void brokerPropertiesFromAClientAreReplaced() throws Exception {
        String sent = "CLUSTER\u0001other\u0002MSG_REGION\u0001other\u0002POP_CK\u0001receipt\u0002a\u0001b\u0002";
        String unused = header(broker.ask(message("T", sent, "body"))).msgId();
        assertThat(MessageProperties.parse(broker.records("T", 0).get(0).properties()))
                .containsEntry("CLUSTER", "cluster")
                .containsEntry("MSG_REGION", "region")
                .containsEntry("a", "b")
                .doesNotContainKey("POP_CK");
    }

    static Stream<Arguments> refusals() {
        return Stream.of(
                Arguments.of(message("T", "", "x".repeat(MessagingFixture.MOST_BYTES + 1)), 13, "maxMessageSize"),
                Arguments.of(message("T", "x\u0001" + "y".repeat(33_000), "a"), 13, "32767 fit"),
                Arguments.of(message("bad topic", "", "a"), 29, "bad topic"),
                Arguments.of(message("SCHEDULE_TOPIC_XXXX", "", "a"), 16, "is forbidden"),
                Arguments.of(message("rmq_sys_pharos_timer", "", "a"), 16, "is forbidden"),
                Arguments.of(message("T", "TRAN_MSG\u0001true\u0002", "a"), 16, "transactional"),
                Arguments.of(message("T", "TIMER_DELAY_SEC\u00015\u0002", "a"), 16, "timed"),
                Arguments.of(message("T", "TIMER_DELAY_MS\u00015\u0002", "a"), 16, "timed"),
                Arguments.of(message("T", "TIMER_DELIVER_MS\u00015\u0002", "a"), 16, "timed"),
                Arguments.of(message(Form.LONG, "T", 4, "", bytes("a")), 29, "queueId[4] is illegal"),
                Arguments.of(message(Form.BATCH, "T", 0, "", bytes("a")), 13, "message 1 of the batch"),
                Arguments.of(flagged("T", 0x1, bytes("plain")), 13, "mark the body as compressed"),
                Arguments.of(
                        message(Form.BATCH, "T", 0, "DELAY\u00011\u0002", summed("a", 0)),
                        13,
                        "a batch cannot be delayed"),
                Arguments.of(message("T", "", ""), 13, "the body is empty"),
                Arguments.of(flagged("T", 0x80, bytes("a")), 13, "0x80"),
                Arguments.of(message(Form.BATCH, "T", 0, "", summed("a", 1)), 13, "does not match its checksum"),
                Arguments.of(message(Form.BATCH, "T", 0, "", bytes("")), 13, "no message"),
                Arguments.of(message(Form.BATCH, "%RETRY%g", 0, "", batch("", "a")), 13, "a batch cannot go"),
                Arguments.of(message(Form.BATCH, "T", 0, "", batch("DELAY\u00012\u0002", "a")), 13, "delayed"),
                Arguments.of(message(Form.BATCH, "T", 0, "", batch("TIMER_DELAY_MS\u00012\u0002", "a")), 13, "delayed"),
                Arguments.of(message(Form.BATCH, "T", 0, "", batch("__LITE_TOPIC\u0001x\u0002", "a")), 13, "LITE"),
                Arguments.of(
                        message(Form.BATCH, "T", 0, "", batch("INNER_MULTI_DISPATCH\u0001x\u0002", "a")),
                        13,
                        "only the broker"),
                Arguments.of(message(Form.BATCH, "T", 0, "", batch("KEYS\u0001a\u0000\u0002", "a")), 13, "NUL"),
                Arguments.of(message(Form.BATCH, "T", 0, "TRAN_MSG\u0001true\u0002", batch("", "a")), 13, "transact"),
                Arguments.of(message(Form.BATCH, "T", 0, "", batch("UNIQ_KEY\1u", "a", "")), 13, "the body is empty"),
                Arguments.of(message(Form.BATCH, "T", 0, "", batch("TRAN_MSG\u0001true\u0002", "a")), 13, "transact"));
    }

    private static SendMessage flagged(String topic, int sysFlag, ByteBuffer body) {
        return new SendMessage(
                Form.SHORT, "producers", topic, "TBW102", 4, 0, sysFlag, 5, 7, "", 0, false, null, false, body);
    }

    @ParameterizedTest
    @MethodSource("refusals")
    void invalidSendIsRejectedWithTheReasonAndNothingIsStored(SendMessage request, int code, String remark) {
        assertRefused(broker.ask(request), code, remark);
        assertThat(broker.store.logEnd()).isZero();
        assertThat(broker.heard).isEmpty();
    }

    @Test
    void aTopicIsCreatedByItsFirstMessageWhereThatIsAllowed() throws Exception {
        assertThat(header(broker.ask(message("new", "", "a"))).queueOffset()).isZero();
        assertThat(broker.topics.find("new"))
                .isEqualTo(new TopicConfig("new", 4, 4, 6, 0, false, "SINGLE_TAG", Map.of()));
        broker.topics.autoCreate(false);
        assertRefused(broker.ask(message("newer", "", "a")), 17, "autoCreateTopicEnable is false");
        assertThat(broker.topics.find("newer")).isNull();
    }

    @ParameterizedTest
    @EnumSource(names = {"LONG", "SHORT", "BATCH"})
    void bothPermissionsAreCheckedForEachMessage(Form form) {
        SendMessage toKnown = message(form, "T", 0, "", form == Form.BATCH ? batch("", "a") : bytes("a"));
        SendMessage toNew = message(form, "new", 0, "", toKnown.body());
        broker.permission = 4;
        assertRefused(broker.ask(toKnown), 16, "it is being taken out of service");
        assertRefused(broker.ask(toNew), 16, "it is being taken out of service");
        assertThat(broker.topics.find("new")).isNull();
        broker.permission = 6;
        broker.topics.put(new TopicConfig("T", 4, 4, 4, 0, false, "SINGLE_TAG", Map.of()));
        assertRefused(broker.ask(toKnown), 16, "the topic[T] sending message is forbidden");
        broker.topics.put(new TopicConfig("T", 4, 4, 2, 0, false, "SINGLE_TAG", Map.of()));
        assertThat(header(broker.ask(toKnown)).queueOffset()).isZero();
    }

    @Test
    void aMessageForAnyQueueGoesToOneThatMayBeWritten() throws Exception {
        broker.topics.put(new TopicConfig("T", 8, 2, 6, 0, false, "SINGLE_TAG", Map.of()));
        for (int i = 0; i < 50; i++) {
            assertThat(header(broker.ask(message(Form.SHORT, "T", -1, "", bytes("a"))))
                            .queueId())
                    .isBetween(0, 1);
        }
        assertThat(broker.records("T", 0).size() + broker.records("T", 1).size())
                .isEqualTo(50);
    }

    /** Builds a batch as Apache RocketMQ's clients do, with one message per body. */
    static ByteBuffer batch(String properties, String... bodies) {
        ByteBuffer batch = ByteBuffer.allocate(100_000);
        byte[] pairs = properties.getBytes(StandardCharsets.UTF_8);
        for (String text : bodies) {
            byte[] body = text.getBytes(StandardCharsets.UTF_8);
            batch.putInt(22 + body.length + pairs.length)
                    .putInt(0)
                    .putInt(0)
                    .putInt(9)
                    .putInt(body.length)
                    .put(body)
                    .putShort((short) pairs.length)
                    .put(pairs);
        }
        return batch.flip();
    }

    @Test
    void messagesToATopicThatIsBeingCreatedAreStoredInTheirOrder() throws Exception {
        Deque<Runnable> held = new ArrayDeque<>();
        broker.creating = held::add;
        List<CompletableFuture<Reply>> responses = new ArrayList<>();
        responses.add(broker.ask(message("New", "", "m1"), broker.client));
        responses.add(broker.ask(message("New", "", "m2"), broker.client));
        // As when the first is about to be stored.
        broker.topics.createForSend("New", "TBW102", 4);
        responses.add(broker.ask(message("New", "", "m3"), broker.client));
        assertThat(broker.ask(message("T", "", "other")).code()).isZero();
        assertThat(responses).noneMatch(CompletableFuture::isDone);

        while (!held.isEmpty()) {
            // The last first: a pool has several threads.
            held.removeLast().run();
        }
        broker.creating = task -> {
            throw new AssertionError("nothing has to be created");
        };
        responses.add(broker.ask(message("New", "", "m4"), broker.client));

        assertThat(responses).allMatch(response -> response.join().code() == 0);
        assertThat(broker.records("New", 0)).extracting(MessagingFixture::body).containsExactly("m1", "m2", "m3", "m4");
    }

    @Test
    void whenTooManyTopicsWaitToBeCreatedProducersTryAnotherBroker() {
        broker.creating = task -> {
            throw new RejectedExecutionException("full");
        };
        assertRefused(broker.ask(message("New", "", "a")), 14, "too many topics wait to be created");
        broker.creating = Runnable::run;
        assertThat(broker.ask(message("New", "", "a")).code()).isZero();
    }

    @Test
    void oneHostCannotUseUpTheTopicQuota() {
        for (int i = 0; i < 20; i++) {
            assertThat(broker.ask(message("no topic", "", "a")).code()).isEqualTo(29);
            assertThat(broker.ask(message("New" + i % MessagingFixture.MAX_TOPICS, "", "a"))
                            .code())
                    .isZero();
        }
        Reply refused = broker.ask(message("OneMore", "", "a"));
        assertThat(refused.code()).isEqualTo(1);
        assertThat(refused.remark()).startsWith("1 topics not created").contains("may have 5");
        assertThat(broker.ask(message("T", "", "a")).code()).isZero();
    }

    /** A batch of one message with a checksum, which only clients of other makers send. */
    private static ByteBuffer summed(String body, int checksum) {
        return batch("", body).putInt(8, checksum);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, Integer.MIN_VALUE})
    void aBatchMayHaveTheChecksumsOfItsBodies(int signBit) {
        int checksum = BodyCrc.of(bytes("a")) | signBit;
        assertThat(broker.ask(message(Form.BATCH, "T", 2, "", summed("a", checksum)))
                        .code())
                .isZero();
    }

    @Test
    void batchMayRequestOnlyItsFirstId() throws Exception {
        ByteBuffer body = batch("UNIQ_KEY\u0001u\u0002", "a", "bb");
        SendMessage.Answer response = header(broker.ask(new SendMessage(
                Form.BATCH,
                "p",
                "T",
                "TBW102",
                4,
                2,
                0,
                0,
                SendMessage.FIRST_ID_ONLY,
                "",
                0,
                false,
                null,
                true,
                body)));

        List<MessageRecord> stored = broker.records("T", 2);
        assertThat(stored).extracting(MessageRecord::flag).containsExactly(9, 9);
        assertThat(response.msgId())
                .isEqualTo(MessageId.text(MessagingFixture.HOST, stored.get(0).physicalOffset()));
    }

    @Test
    void batchIsStoredMessageByMessageAndAcknowledgedWithAllPositions() throws Exception {
        SendMessage.Answer response =
                header(broker.ask(message(Form.BATCH, "T", 2, "", batch("UNIQ_KEY\u0001u\u0002", "a", "bb", "ccc"))));
        List<MessageRecord> stored = broker.records("T", 2);
        assertThat(stored).extracting(MessagingFixture::body).containsExactly("a", "bb", "ccc");
        assertThat(stored).extracting(MessageRecord::queueOffset).containsExactly(0L, 1L, 2L);
        assertThat(stored).extracting(MessageRecord::flag).containsOnly(9);
        assertThat(response.msgId())
                .isEqualTo(String.join(
                        ",",
                        stored.stream()
                                .map(record -> MessageId.text(MessagingFixture.HOST, record.physicalOffset()))
                                .toList()));
        assertThat(response.queueOffset()).isZero();
    }

    /**
     * The positions in the second message of its size, its body length, and its properties length with the two bytes
     * before.
     */
    @ParameterizedTest
    @CsvSource({"0, 28, 2147483647", "16, 2, 2147483647", "20, 4, 32767"})
    void aBatchWithAForgedLengthIsRefusedAsAWhole(int position, int length, int max) {
        int second = batch("a\u0001b\u0002", "a").limit();
        for (int forged : new int[] {-1, length - 1, length + 1, max}) {
            ByteBuffer batch = batch("a\u0001b\u0002", "a", "bb").putInt(second + position, forged);
            assertRefused(broker.ask(message(Form.BATCH, "T", 0, "", batch)), 13, "message 2 of the batch");
        }
        assertThat(broker.store.logEnd()).isZero();
        assertThat(broker.ask(message(Form.BATCH, "T", 0, "", batch("a\u0001b\u0002", "a", "bb")))
                        .code())
                .isZero();
    }

    @Test
    void hangingDiskTimesOutWaitingSendsAndRejectsNewOnes() throws Exception {
        HangingDisk disk = new HangingDisk(folder);
        try (MessagingFixture slow =
                new MessagingFixture(disk.root().resolve("slow"), new PullSettings(true, 1_000, true, 100), true)) {
            assertThat(slow.ask(message("T", "", "first"), slow.client).get().code())
                    .isZero();
            disk.hang();
            CompletableFuture<Reply> waiting = slow.ask(message("T", "", "second"), slow.client);
            slow.clock.advance(Duration.ofSeconds(2));
            assertRefused(slow.ask(message("T", "", "third")), 14, "[PC_SYNCHRONIZED]broker busy");
            assertThat(waiting).isNotDone();
            slow.clock.advance(Duration.ofSeconds(3));
            Reply late = waiting.get(60, TimeUnit.SECONDS);
            assertRefused(late, 10, "stored, but not flushed in time");
            assertThat(SendMessage.Answer.from(late.ext()).queueOffset()).isEqualTo(1);
            disk.goOn();
        }
    }

    @Test
    void fullDiskMakesProducersTryAnotherBroker() throws Exception {
        FullDisk disk = new FullDisk();
        Path root = disk.wrapPath(folder).resolve("full");
        try (MessagingFixture full = new MessagingFixture(root, new PullSettings(true, 1_000, true, 100), false)) {
            // To an existing topic and to missing ones, which must not be created for a rejected message.
            for (String topic : List.of("T", "New", "%RETRY%new")) {
                assertRefused(
                        full.ask(message(topic, "", "a")),
                        14,
                        "100 % full and sends are rejected above 90 %; free disk space");
            }
            assertThat(full.topics.all()).doesNotContainKeys("New", "%RETRY%new");

            // This store has no reserve from which to take the space for a dead letter.
            full.retry = new RetryGroups.Retry(0, 0, false);
            assertRefused(full.ask(message("%RETRY%dead", "", "a")), 14, "100 % full");
        }
    }

    @Test
    void delayedMessageWaitsAndIsAcknowledgedLikeAnyOther() throws Exception {
        SendMessage.Answer response = header(broker.ask(message("T", "DELAY\u00013\u0002", "later")));
        assertThat(response.queueId()).isZero();
        assertThat(broker.records("T", 0)).isEmpty();
        assertThat(broker.records("SCHEDULE_TOPIC_XXXX", 2))
                .singleElement()
                .satisfies(record -> assertThat(MessageProperties.parse(record.properties()))
                        .containsEntry("REAL_TOPIC", "T")
                        .containsEntry("REAL_QID", "0"));
    }
}

package io.pharos.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.broker.UpdateBrokerConfig;
import io.pharos.protocol.broker.ViewMessageById;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.message.BodyCodec;
import io.pharos.protocol.internal.message.InnerBatch;
import io.pharos.protocol.internal.message.TopicType;
import io.pharos.protocol.internal.quota.Limit;
import io.pharos.protocol.internal.quota.Quota;
import io.pharos.protocol.internal.quota.QuotaSubject;
import io.pharos.protocol.internal.quota.SetQuota;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.Records;
import io.pharos.protocol.route.TopicConfig;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BatchTopicsTest {
    static final String BATCHED = "queue.type=BatchCQ";
    private static final int PACKED_LZ4 = InnerBatch.FLAGS | BodyCodec.LZ4;

    @TempDir
    Path directory;

    private BrokerRig rig;
    private Broker broker;

    @BeforeEach
    void start() throws Exception {
        rig = new BrokerRig();
        broker = rig.broker(directory, "haAllow", "127.0.0.1", "maxMessageSize", "100000");
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    private Command ask(Request request) throws Exception {
        return rig.ask(broker, request);
    }

    private Command ok(Request request) throws Exception {
        Command response = ask(request);
        assertThat(response.code()).as(response.remark()).isZero();
        return response;
    }

    private void assertRefused(Request request, int code, String cause) throws Exception {
        Command response = ask(request);
        assertThat(response.remark()).contains(cause);
        assertThat(response.code()).isEqualTo(code);
    }

    static CreateTopic topic(String name, String... attributes) {
        Map<String, String> changes = new HashMap<>();
        Stream.of(attributes)
                .map(pair -> pair.split("=", -1))
                .forEach(pair -> changes.put(pair[0].startsWith("-") ? pair[0] : "+" + pair[0], pair[1]));
        return new CreateTopic(new TopicConfig(name, 1, 1, 6, 0, false, "SINGLE_TAG", changes), "TBW102", null);
    }

    /** Messages whose bodies are their numbers. Their ids count up. */
    private static ByteBuffer batch(int from, int to, String properties) {
        ByteBuffer batch = ByteBuffer.allocate((to - from) * 200);
        for (int i = from; i < to; i++) {
            byte[] body = Integer.toString(i).getBytes(UTF_8);
            byte[] text = ("UNIQ_KEY\u0001" + (1_000_000_000_000_000L + i) + "\u0002" + properties).getBytes(UTF_8);
            batch.putInt(22 + body.length + text.length)
                    .putLong(0)
                    .putInt(0)
                    .putInt(body.length)
                    .put(body);
            batch.putShort((short) text.length).put(text);
        }
        return batch.flip();
    }

    private static SendMessage send(String topic, int sysFlag, String properties, ByteBuffer body) {
        return new SendMessage(
                SendMessage.Form.BATCH,
                "p",
                topic,
                "TBW102",
                1,
                0,
                sysFlag,
                1,
                0,
                properties,
                0,
                false,
                null,
                true,
                body);
    }

    static SendMessage packed(String topic, int from, int to) {
        ByteBuffer batch = batch(from, to, "");
        return send(
                topic,
                PACKED_LZ4,
                InnerBatch.describe(to - from, batch.remaining()),
                BodyCodec.compress(BodyCodec.LZ4, batch));
    }

    static PullMessage bulk(String topic, long offset, int flag) {
        int flags = PullMessage.SUBSCRIPTION | PullMessage.BULK | flag;
        return new PullMessage(false, "g", topic, 0, offset, 1, flags, 0, 0, "*", 0, "TAG", null);
    }

    private static List<String> numbers(int from, int to) {
        return IntStream.range(from, to).mapToObj(Integer::toString).toList();
    }

    private List<Integer> messagesPerRecord(String topic) throws Exception {
        return Records.of(ok(bulk(topic, 0, InnerBatch.PULL_FLAG)).body()).stream()
                .map(InnerBatch::messages)
                .toList();
    }

    @Test
    void onlyAConsumerThatSaysSoGetsBatchRecords() throws Exception {
        ok(topic("B", BATCHED));
        assertThat(ok(send("B", 0, "", batch(0, 10, ""))).ext().get(TopicType.RESPONSE_FIELD))
                .isEqualTo("true");
        String[] ids =
                SendMessage.Answer.from(ok(packed("B", 10, 30)).ext()).msgId().split(",", -1);
        // A property that the broker removes makes it decode each message.
        ok(send("B", 0, "", batch(30, 35, "POP_CK\u0001stale")));
        rig.send(broker, "B", "35", "");

        assertThat(messagesPerRecord("B")).containsExactly(10, 20, 5, 1);
        assertThat(BrokerRig.bodies(ok(bulk("B", 0, 0)))).isEqualTo(numbers(0, 36));
        assertThat(BrokerRig.bodies(ok(BrokerRig.pull("B", 3, 0)))).isEqualTo(numbers(3, 35));
        assertThat(BrokerRig.bodies(
                        ok(new ViewMessageById("B", MessageId.parse(ids[7]).physicalOffset()))))
                .containsExactly("17");
    }

    @ParameterizedTest
    @CsvSource({"订单, off", "paid, 10m", "订单, 10m"})
    void producersBytesAreStoredWhateverTheTagOrTheWindow(String tag, String window) throws Exception {
        ok(topic("B", BATCHED, "dedup.window=" + window));
        ByteBuffer plain = batch(0, 100, "TAGS\u0001" + tag + "\u0002");
        ByteBuffer sent = BodyCodec.compress(BodyCodec.ZSTD, plain);

        ok(send("B", InnerBatch.FLAGS | BodyCodec.ZSTD, InnerBatch.describe(100, plain.remaining()), sent.duplicate()));

        assertThat(Records.of(ok(bulk("B", 0, InnerBatch.PULL_FLAG)).body()))
                .map(MessageRecord::body)
                .containsExactly(sent);
        PullMessage tagged =
                new PullMessage(false, "g", "B", 0, 98, 32, PullMessage.SUBSCRIPTION, 0, 0, tag, 0, "TAG", null);
        Command response = ok(tagged);
        assertThat(BrokerRig.bodies(response)).containsExactly("98", "99");
        assertThat(Records.of(response.body()).get(0).properties()).containsOnlyOnce("CLUSTER");
    }

    @Test
    void batchThatLosesADuplicateKeepsItsCompressionMethod() throws Exception {
        ok(topic("B", BATCHED, "dedup.window=10m"));
        ok(packed("B", 0, 2));
        ByteBuffer plain = batch(0, 100, "");

        ok(send(
                "B",
                InnerBatch.FLAGS | BodyCodec.ZSTD,
                InnerBatch.describe(100, plain.remaining()),
                BodyCodec.compress(BodyCodec.ZSTD, plain)));

        MessageRecord record =
                Records.of(ok(bulk("B", 2, InnerBatch.PULL_FLAG)).body()).get(0);
        assertThat(record.sysFlag() & InnerBatch.BODY_FLAGS).isEqualTo(BodyCodec.ZSTD);
        assertThat(BrokerRig.bodies(ok(bulk("B", 2, 0)))).isEqualTo(numbers(2, 100));
    }

    @Test
    void packedBatchForAnOrdinaryTopicIsUnpacked() throws Exception {
        ok(topic("T"));

        assertThat(ok(packed("T", 0, 3)).ext().get(TopicType.RESPONSE_FIELD)).isNull();
        assertThat(messagesPerRecord("T")).containsExactly(1, 1, 1);
        assertThat(BrokerRig.bodies(ok(BrokerRig.pull("T", 0, 0)))).isEqualTo(numbers(0, 3));
    }

    @Test
    void badBatchIsRefusedWithItsCauseAndStoresNothing() throws Exception {
        ok(topic("B", BATCHED));
        ByteBuffer plain = batch(0, 5, "");
        int size = plain.remaining();
        ByteBuffer good = BodyCodec.compress(BodyCodec.LZ4, plain);
        ByteBuffer bomb = BodyCodec.compress(BodyCodec.ZSTD, ByteBuffer.allocate(50_000_000));
        ByteBuffer torn = plain.slice(0, size - 1);

        Map<SendMessage, String> causes = Map.of(
                send("B", PACKED_LZ4, InnerBatch.describe(6, size), good), "has 5 messages, and its header says 6",
                send("B", PACKED_LZ4, InnerBatch.describe(5, size + 1), good), "and its header says " + (size + 1),
                send("B", PACKED_LZ4, "", good), "needs the properties INNER_NUM and INNER_SIZE",
                send("B", PACKED_LZ4, InnerBatch.describe(5, size), good.slice(0, 30)), "cannot be decompressed",
                send("B", InnerBatch.FLAGS | BodyCodec.ZSTD, InnerBatch.describe(5, size), bomb),
                        "inflates to more than " + size,
                send("B", InnerBatch.FLAGS | BodyCodec.ZSTD, InnerBatch.describe(5, 50_000_000), bomb),
                        "maxMessageSize is 100000",
                send("B", InnerBatch.FLAGS, InnerBatch.describe(5, size - 1), torn), "message 5 of the batch",
                send("B", 0, "", batch(0, 5, "INNER_NUM\u00012")), "marks a nested batch",
                send("B", 0x80, "", plain), "marks an inner batch",
                send("B", 0, "", batch(0, 5, "DELAY\u00012")), "cannot be delayed");
        for (Map.Entry<SendMessage, String> bad : causes.entrySet()) {
            assertRefused(bad.getKey(), ResponseCode.MESSAGE_ILLEGAL, bad.getValue());
        }

        assertThat(ask(BrokerRig.pull("B", 0, 0)).code()).isEqualTo(ResponseCode.PULL_NOT_FOUND);
    }

    @Test
    void typeCannotChangeAndExcludesPrioritiesLiteTopicsAndRetries() throws Exception {
        ok(topic("B", BATCHED));
        ok(topic("T"));
        int invalid = ResponseCode.INVALID_PARAMETER;

        assertRefused(topic("T", BATCHED), invalid, "it is an ordinary topic, and queue.type cannot change");
        assertRefused(topic("B", "queue.type=SimpleCQ"), invalid, "it is a batch topic");
        assertRefused(topic("B", "-queue.type="), invalid, "it is a batch topic");
        assertRefused(topic("B", "message.type=PRIORITY"), invalid, "a priority topic cannot be a batch topic");
        assertRefused(topic("L", BATCHED, "message.type=LITE"), invalid, "lite topics cannot be a batch topic");
        assertRefused(topic("%DLQ%g", BATCHED), invalid, "dead letters cannot be a batch topic");
        ok(topic("B", "message.type=FIFO"));
        ok(topic("T", "queue.type=SimpleCQ"));
    }

    @Test
    void brokersDefaultAppliesToNewTopicsThatCanHaveIt() throws Exception {
        ok(topic("Old"));
        ok(new UpdateBrokerConfig(UTF_8.encode("defaultTopicQueueType=BatchCQ")));
        ok(topic("Old", "message.type=FIFO"));
        ok(topic("New"));
        ok(topic("Chosen", "queue.type=SimpleCQ"));
        ok(topic("Urgent", "message.type=PRIORITY"));

        for (String topic : List.of("Old", "New", "Chosen", "Urgent", "BySend")) {
            ok(send(topic, 0, "", batch(0, 2, "")));
            assertThat(messagesPerRecord(topic)).as(topic).hasSize(topic.matches("New|BySend") ? 1 : 2);
        }
    }

    @Test
    void membersAreDeduplicatedOneByOneAlsoAfterARestart() throws Exception {
        ok(topic("B", BATCHED, "dedup.window=10m"));
        String[] first =
                SendMessage.Answer.from(ok(packed("B", 0, 10)).ext()).msgId().split(",", -1);
        broker.close();
        broker = rig.broker(directory);

        String[] second =
                SendMessage.Answer.from(ok(packed("B", 5, 15)).ext()).msgId().split(",", -1);

        assertThat(MessageId.parse(second[2]).physicalOffset())
                .isEqualTo(MessageId.parse(first[7]).physicalOffset());
        assertThat(messagesPerRecord("B")).containsExactly(10, 5);
        assertThat(BrokerRig.bodies(ok(BrokerRig.pull("B", 0, 0)))).isEqualTo(numbers(0, 15));
    }

    @Test
    void groupsLimitsCountMembersAndANewBatchIsNotCold() throws Exception {
        ok(topic("B", BATCHED));
        ok(packed("B", 0, 2));
        ok(bulk("B", 0, 0));
        ok(new SetQuota(new Quota(QuotaSubject.group("g"), Map.of(Limit.COLD_BYTES_OUT, 1L))));
        ok(packed("B", 2, 500));

        assertThat(Records.of(ok(bulk("B", 2, InnerBatch.PULL_FLAG)).body()))
                .map(InnerBatch::messages)
                .containsExactly(498);
        assertThat(BrokerRig.bodies(ok(bulk("B", 2, 0)))).hasSize(498);

        ok(new SetQuota(new Quota(QuotaSubject.group("consumers"), Map.of(Limit.MESSAGES_OUT, 10L))));
        assertThat(BrokerRig.bodies(ok(BrokerRig.pull("B", 2, 0)))).isEqualTo(numbers(2, 12));
    }

    @Test
    void quotasCountMembersAndUncompressedBytes() throws Exception {
        for (Limit limit : List.of(Limit.MESSAGES_IN, Limit.BYTES_IN, Limit.MESSAGES_OUT, Limit.BYTES_OUT)) {
            String topic = limit.key();
            // Either limit would allow one compressed record within seconds.
            long rate = limit == Limit.MESSAGES_IN || limit == Limit.MESSAGES_OUT ? 2 : 200;
            ok(topic(topic, BATCHED));
            ok(new SetQuota(new Quota(QuotaSubject.topic(topic), Map.of(limit, rate))));
            ByteBuffer batch = batch(0, 1_500, "");
            ByteBuffer small = BodyCodec.compress(BodyCodec.ZSTD, batch);
            SendMessage send = send(
                    topic, InnerBatch.FLAGS | BodyCodec.ZSTD, InnerBatch.describe(1_500, batch.remaining()), small);

            if (limit == Limit.MESSAGES_IN || limit == Limit.BYTES_IN) {
                assertThat(ask(send).remark())
                        .contains("the batch counts " + (limit == Limit.MESSAGES_IN ? 1_500 : batch.remaining()));
            } else {
                ok(send);
                assertThat(messagesPerRecord(topic)).containsExactly(1);
            }
        }
    }
}

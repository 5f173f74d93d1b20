package io.pharos.broker.send.producer;

import static io.pharos.broker.MessagingFixture.bytes;
import static io.pharos.broker.MessagingFixture.message;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.MessagingFixture;
import io.pharos.protocol.broker.SendMessage.Form;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A message gets the same checks and the same properties in a batch as when it is sent by itself. */
class BatchEquivalenceTest {
    private static final List<String> ORDINARY = List.of("TAGS", "KEYS", "WAIT", "color", "__SHARDINGKEY");
    private static final List<String> UNUSUAL = List.of(
            "POP_CK",
            "1ST_POP_TIME",
            "MSG_REGION",
            "TRACE_ON",
            "CLUSTER",
            "RETRY_TOPIC",
            "ORIGIN_MESSAGE_ID",
            "REAL_TOPIC",
            "REAL_QID",
            "INNER_MULTI_DISPATCH",
            "INNER_MULTI_QUEUE_OFFSET",
            "__LITE_TOPIC",
            "_SYS_MSG_PRIORITY_",
            "DELAY",
            "TRAN_MSG",
            "TIMER_OUT_MS",
            "颜色",
            "a\0b");

    private MessagingFixture broker;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        broker = new MessagingFixture(directory);
        broker.maxMessageBytes = 100_000;
    }

    @AfterEach
    void close() {
        broker.close();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void batchedMessageIsStoredOrRefusedLikeASingleOne(long seed) {
        Random random = new Random(seed);
        Set<Integer> codes = new HashSet<>();
        for (int i = 0; i < 700; i++) {
            String properties = randomProperties(random);
            String body = random.nextInt(30) == 0 ? "" : "body " + i;

            long singleAt = broker.store.logEnd();
            Reply single = broker.ask(message(Form.SHORT, "T", 0, properties, bytes(body)));
            long batchedAt = broker.store.logEnd();
            Reply batched = broker.ask(message(Form.BATCH, "T", 0, "", SendingTest.batch(properties, body)));

            assertThat(batched.code()).as("message %d: %s", i, batched.remark()).isEqualTo(single.code());
            if (single.code() == 0) {
                assertThat(storedFrom(batchedAt)).isEqualTo(storedFrom(singleAt));
            } else {
                assertThat(broker.store.logEnd()).isEqualTo(singleAt);
            }
            codes.add(single.code());
        }
        assertThat(codes).containsExactlyInAnyOrder(0, 13);
    }

    @Test
    void propertiesOfAnEarlierDeliveryAreNotStored() throws IOException {
        String received = Stream.of(
                        "UNIQ_KEY",
                        "POP_CK",
                        "1ST_POP_TIME",
                        "TRACE_ON",
                        "RETRY_TOPIC",
                        "ORIGIN_MESSAGE_ID",
                        "REAL_TOPIC",
                        "REAL_QID",
                        "INNER_MULTI_DISPATCH",
                        "INNER_MULTI_QUEUE_OFFSET")
                .map(name -> name + "\1old\2")
                .collect(Collectors.joining());

        broker.ask(message("T", received, "forwarded"));

        assertThat(MessageProperties.parse(broker.records("T", 0).get(0).properties()))
                .isEqualTo(Map.of("UNIQ_KEY", "old", "MSG_REGION", "region", "TRACE_ON", "true", "CLUSTER", "cluster"));
    }

    /** The value 0 requests no delay or transaction, which a batch would refuse. */
    private static String randomProperties(Random random) {
        StringBuilder text = new StringBuilder();
        if (random.nextInt(10) > 0) {
            MessageProperties.append(text, "UNIQ_KEY", "key");
        }
        for (int i = random.nextInt(4); i > 0; i--) {
            List<String> names = random.nextInt(3) == 0 ? UNUSUAL : ORDINARY;
            MessageProperties.append(text, names.get(random.nextInt(names.size())), "0");
        }
        if (random.nextInt(8) == 0) {
            // Around the length at which the broker's properties no longer fit.
            int length = MessageProperties.MAX_BYTES - text.length() - 50 - random.nextInt(12);
            MessageProperties.append(text, "large", "x".repeat(length));
        }
        return text.substring(0, Math.max(0, text.length() - random.nextInt(2)));
    }

    /** The body and properties of the next record, with a generated unique key replaced by its length. */
    private List<Object> storedFrom(long offset) {
        MessageRecord record = broker.store
                .recordAt(offset)
                .or(() -> broker.store.recordAt((offset | ((1 << 20) - 1)) + 1))
                .orElseThrow();
        Map<String, String> properties = MessageProperties.parse(record.properties());
        properties.computeIfPresent("UNIQ_KEY", (name, key) -> Integer.toString(key.length()));
        return List.of(MessagingFixture.body(record), record.sysFlag(), properties);
    }
}

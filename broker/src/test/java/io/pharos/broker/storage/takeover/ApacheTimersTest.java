package io.pharos.broker.storage.takeover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.core.message.TimerFormat;
import io.pharos.protocol.message.Host;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.store.MessageStore;
import io.pharos.store.ReadLimits;
import io.pharos.store.StoreSettings;
import io.pharos.testkit.ManualClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What Apache RocketMQ finds pending in a store whose timers Pharos has delivered. */
class ApacheTimersTest {
    private static final Host HOST = Host.parse("127.0.0.1:10911");
    private static final String REVIVE = PopRecord.REVIVE_PREFIX + "cluster";
    private static final String CHECKPOINT = "{\"t\":\"jobs\",\"c\":\"g\",\"pt\":1,\"so\":7,\"n\":1}";
    private static final String ACK = "{\"t\":\"jobs\",\"c\":\"g\",\"pt\":1,\"ao\":7}";

    @TempDir
    private Path root;

    private MessageStore store;

    @BeforeEach
    void open() throws IOException {
        StoreSettings settings = StoreSettings.in(root, HOST).withSizes(1 << 16, 100);
        store = MessageStore.open(settings, ReadLimits.DEFAULT, 1 << 20, new ManualClock(), (topic, queue, next) -> {});
        Files.createDirectories(root.resolve("config"));
        appendTimer("orders", "tag", "delivered");
        appendTimer(REVIVE, "ck", CHECKPOINT);
    }

    @AfterEach
    void close() {
        store.close();
    }

    private void appendTimer(String topic, String tag, String body) {
        String properties =
                MessageProperties.format(Map.of(MessageProperties.REAL_TOPIC, topic, MessageProperties.TAGS, tag));
        store.append(
                        new Message(TimerFormat.APACHE_TOPIC, 0, 0, 0, 1, HOST, 0, 0, properties, UTF_8.encode(body)),
                        true)
                .join();
    }

    private void writeApachesCheckpoint() throws IOException {
        Files.write(root.resolve("config/timercheck"), new byte[4_096]);
    }

    private List<String> pendingAfterStop() throws IOException {
        ApacheTimers.retire(store, 1_000, 1);
        List<String> bodies = new ArrayList<>();
        ApacheTimers.replay(
                store, 1_000, record -> bodies.add(UTF_8.decode(record.body()).toString()));
        return bodies;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void acknowledgedPopKeepsNoTimerPending(boolean isTakeover) throws IOException {
        appendTimer(REVIVE, "ack", ACK);
        if (isTakeover) {
            writeApachesCheckpoint();
        }

        assertThat(pendingAfterStop()).isEmpty();
    }

    /** Pharos 1.4.0 has left checkpoints inside a slot. */
    @ParameterizedTest
    @CsvSource({"1000, 5400, 5000 6000", "1000, 6000, 6000", "100, 5430, 6000", "100, 5030, 5000 6000"})
    void timerIsPendingUntilItsSlotIsRead(long slotMillis, long readMillis, String pending) throws IOException {
        ByteBuffer log = ByteBuffer.allocate(1_024);
        for (long due : List.of(4_000L, 5_000L, 6_000L)) {
            log.putInt(52)
                    .putLong(-1)
                    .putInt(1)
                    .putLong(0)
                    .putInt((int) due)
                    .putLong(due)
                    .putInt(1)
                    .putInt(0)
                    .putLong(0);
        }
        Files.write(Files.createDirectory(root.resolve("timerlog")).resolve("0".repeat(20)), log.array());
        Files.write(
                root.resolve("config/timercheck"),
                ByteBuffer.allocate(4_096).putLong(readMillis).array());

        List<String> found = new ArrayList<>();
        new ApacheTimers(root, slotMillis).scanLog((due, size) -> found.add(Long.toString(due)));

        assertThat(String.join(" ", found)).isEqualTo(pending);
    }

    @Test
    void checkpointIsAtTheStartOfASlot() throws IOException {
        ApacheTimers.retire(store, 200, 5_430);

        assertThat(ByteBuffer.wrap(Files.readAllBytes(root.resolve("config/timercheck")))
                        .getLong())
                .isEqualTo(5_400);
    }

    @Test
    void popThatWasRevivedBeforeAMigrationIsNotRevivedAgain() throws IOException {
        assertThat(pendingAfterStop()).isEmpty();
    }

    @Test
    void onlyTheUnacknowledgedPopOfAForcedTakeoverStaysPending() throws IOException {
        writeApachesCheckpoint();

        assertThat(pendingAfterStop()).containsExactly(CHECKPOINT);
        assertThat(pendingAfterStop()).containsExactly(CHECKPOINT);
        assertThat(store.maxOffset(TimerFormat.APACHE_TOPIC, 0)).isEqualTo(3);
    }
}

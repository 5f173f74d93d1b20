package io.pharos.broker.send.delay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.base.FileOps;
import io.pharos.broker.MasterLog;
import io.pharos.broker.MessagingFixture;
import io.pharos.broker.core.schedule.WorkLoop;
import io.pharos.protocol.broker.DelayOffsets;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.Host;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.DataVersion;
import io.pharos.store.Found;
import io.pharos.store.MessageStore;
import io.pharos.store.TagFilter;
import io.pharos.testkit.ManualClock;
import io.pharos.testkit.ManualScheduler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DelayedMessagesTest {
    private static final DelayLevels LEVELS = DelayLevels.parse("1s 10s");
    private static final WaitingRoom DELAY_MAPPING = new WaitingRoom(LEVELS);

    @TempDir
    private Path folder;

    private final ManualClock clock = new ManualClock();
    private final Map<String, Integer> topics = new HashMap<>(Map.of("T", 4));
    private @Nullable DelayedMessages delayed;
    private ManualScheduler scheduler = new ManualScheduler(clock);
    private MasterLog log;
    private MessageStore store;

    @BeforeEach
    void start() throws IOException {
        log = new MasterLog(folder, clock, (topic, queueId, next) -> {
            if (delayed != null) {
                delayed.arrived(topic, queueId, next);
            }
        });
        open(LEVELS);
    }

    /** Restarts, after a crash unless the log was closed. */
    private void open(DelayLevels levels) throws IOException {
        scheduler = new ManualScheduler(clock);
        delayed = log.start(() -> {
            store = log.store();
            // Waiting here keeps all steps on the test's thread.
            WorkLoop loop = new WorkLoop(
                    scheduler,
                    clock,
                    () -> CompletableFuture.completedFuture(
                            log.state().applied().join()));
            DelayedMessages opened = DelayedMessages.load(
                    store,
                    levels,
                    folder.resolve("config/delayOffset.json"),
                    this::queuesOf,
                    clock,
                    scheduler,
                    new DelayedMessages.Replication(log.state(), loop));
            opened.settle();
            log.state().register(opened.component());
            log.role().register(loop);
            return opened;
        });
    }

    /** With other levels, and another progress than the store's. */
    private void restart(DelayLevels levels, Map<Integer, Long> offsets) throws IOException {
        log.close();
        Path file = folder.resolve("config/delayOffset.json");
        Files.createDirectories(file.getParent());
        Files.write(file, new DelayOffsets(DataVersion.NONE, new TreeMap<>(offsets)).encode());
        open(levels);
    }

    @AfterEach
    void close() {
        log.close();
    }

    @Test
    void messageIsDeliveredWhenItIsDueAndNotBefore() throws Exception {
        send("one", 1);
        send("ten", 2);
        send("now", 0);
        assertThat(bodies("T", 3)).containsExactly("now");

        scheduler.advance(Duration.ofMillis(999));
        assertThat(bodies("T", 3)).containsExactly("now");
        scheduler.advance(Duration.ofMillis(1));
        assertThat(bodies("T", 3)).containsExactly("now", "one");

        scheduler.advance(Duration.ofMillis(8_999));
        assertThat(bodies("T", 3)).containsExactly("now", "one");
        scheduler.advance(Duration.ofMillis(1));
        assertThat(bodies("T", 3)).containsExactly("now", "one", "ten");
    }

    @Test
    void aDeliveredMessageKeepsItsContentAndDelayLevel() throws Exception {
        send("one", 1);
        scheduler.advance(Duration.ofSeconds(1));

        MessageRecord record = records("T", 3).get(0);
        assertThat(record.bornHost()).isEqualTo(Host.parse("10.0.0.9:1"));
        assertThat(record.reconsumeTimes()).isEqualTo(2);
        assertThat(MessageProperties.parse(record.properties()))
                .containsEntry("KEYS", "k")
                .containsEntry("DELAY", "1")
                .doesNotContainKey("TIMER_DELAY_SEC");
    }

    @Test
    void nulInPropertiesIsRemovedOnDelivery() throws Exception {
        send("one", 1);
        MessagingFixture.zeroKey(folder);
        scheduler.advance(Duration.ofSeconds(1));

        assertThat(bodies("T", 3)).containsExactly("one");
        assertThat(records("T", 3).get(0).properties()).doesNotContain("KEYS", "\0");
    }

    @Test
    void messagesDueTogetherAreDeliveredInOrder() throws Exception {
        List<String> sent = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            send("m" + i, 1);
            sent.add("m" + i);
        }
        scheduler.advance(Duration.ofSeconds(1));
        assertThat(bodies("T", 3)).isEqualTo(sent);
    }

    @Test
    void messagesPendingAtShutdownAreDeliveredOnceAfterTheRestart() throws Exception {
        send("before", 1);
        scheduler.advance(Duration.ofSeconds(1));
        send("during", 1);
        send("after", 2);
        log.close();
        clock.advance(Duration.ofSeconds(5));
        open(LEVELS);
        scheduler.advance(Duration.ZERO);
        assertThat(bodies("T", 3)).containsExactly("before", "during");
        assertThat(delayed().waiting()).isEqualTo(1);
        scheduler.advance(Duration.ofSeconds(5));
        assertThat(bodies("T", 3)).containsExactly("before", "during", "after");
        assertThat(delayed().waiting()).isZero();
    }

    @Test
    void aCrashBeforeTheSnapshotRepeatsNoDelivery() throws Exception {
        send("one", 1);
        scheduler.advance(Duration.ofSeconds(1));

        open(LEVELS);
        scheduler.advance(Duration.ofSeconds(1));

        assertThat(bodies("T", 3)).containsExactly("one");
        assertThat(delayed().waiting()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void progressAheadOfTheQueueSkipsNoNewMessage(boolean crashes) throws Exception {
        restart(LEVELS, Map.of(1, 5L));
        List<String> sent = List.of("a", "b", "c", "d", "e", "f", "g");
        for (String body : sent) {
            send(body, 1);
        }
        if (crashes) {
            open(LEVELS);
        }
        scheduler.advance(Duration.ofSeconds(1));
        assertThat(bodies("T", 3)).isEqualTo(sent);
    }

    @Test
    void messagesInARemovedLevelUseTheLastDelay() throws Exception {
        topics.put(DelayLevels.TOPIC, 2);
        send("ten", 2);
        restart(DelayLevels.parse("3s"), Map.of());
        assertThat(delayed().waiting()).isEqualTo(1);
        scheduler.advance(Duration.ofMillis(2_999));
        assertThat(bodies("T", 3)).isEmpty();
        scheduler.advance(Duration.ofMillis(1));
        assertThat(bodies("T", 3)).containsExactly("ten");
        assertThat(delayed().waiting()).isZero();
    }

    @Test
    void corruptOffsetFileFailsStartupInsteadOfRedelivering() throws Exception {
        Path file = folder.resolve("other/delayOffset.json");
        Files.createDirectories(file.getParent());
        Files.createFile(file);
        for (int start = 0; start < 2; start++) {
            assertThatThrownBy(() -> DelayProgress.open(file, FileOps.system(), clock))
                    .isInstanceOf(IOException.class)
                    .hasMessageContainingAll(file.toString(), "delivered once more");
        }
    }

    @Test
    void backwardClockJumpDelaysNoMessage() throws Exception {
        send("one", 1);
        clock.jumpWallTo(clock.wallMillis() - 3_600_000);
        scheduler.advance(Duration.ofSeconds(1));
        assertThat(bodies("T", 3)).containsExactly("one");
    }

    @Test
    void aMessageWhoseTopicWasDeletedHoldsUpNoOther() throws Exception {
        topics.remove("T");
        topics.put("U", 4);
        send("lost", 1);
        store.append(DELAY_MAPPING.enter(message("U", "kept", 1)), false).get();
        scheduler.advance(Duration.ofSeconds(1));
        assertThat(bodies("T", 3)).isEmpty();
        assertThat(bodies("U", 3)).containsExactly("kept");
    }

    @Test
    void recreatedTopicGetsNoDelayedMessagesOfTheOldOne() throws Exception {
        send("old", 1);
        send("older", 2);
        store.beginAnew("T");
        store.deleteQueues("T", () -> {});
        send("new", 1);
        scheduler.advance(Duration.ofSeconds(1));
        assertThat(bodies("T", 3)).containsExactly("new");

        log.close();
        open(LEVELS);
        scheduler.advance(Duration.ofSeconds(9));
        assertThat(delayed().waiting()).isZero();
        assertThat(bodies("T", 3)).containsExactly("new");
    }

    @Test
    void messageForARemovedQueueGoesToAnExistingOne() throws Exception {
        send("one", 1);
        topics.put("T", 2);
        scheduler.advance(Duration.ofSeconds(1));
        assertThat(bodies("T", 3)).isEmpty();
        assertThat(bodies("T", 1)).containsExactly("one");
    }

    @Test
    void laterArrivalsDoNotPostponeAnEarlierMessage() throws Exception {
        send("first", 2);
        for (int i = 0; i < 10; i++) {
            assertThat(bodies("T", 3)).isEmpty();
            send("later", 2);
            scheduler.advance(Duration.ofSeconds(1));
        }

        assertThat(bodies("T", 3)).containsExactly("first", "later");
    }

    private int queuesOf(String topic) {
        return topics.getOrDefault(topic, 0);
    }

    private DelayedMessages delayed() {
        return Objects.requireNonNull(delayed);
    }

    private void send(String body, int level) throws Exception {
        store.append(DELAY_MAPPING.enter(message("T", body, level)), false).get();
    }

    private static Message message(String topic, String body, int level) {
        String properties = "KEYS\u0001k\u0002DELAY\u0001" + level + "\u0002TIMER_DELAY_SEC\u00015\u0002";
        return new Message(
                topic,
                3,
                0,
                0,
                5,
                Host.parse("10.0.0.9:1"),
                2,
                0,
                properties,
                ByteBuffer.wrap(body.getBytes(StandardCharsets.UTF_8)));
    }

    private List<String> bodies(String topic, int queueId) throws IOException {
        return records(topic, queueId).stream()
                .map(record -> StandardCharsets.UTF_8.decode(record.body()).toString())
                .toList();
    }

    private List<MessageRecord> records(String topic, int queueId) throws IOException {
        List<MessageRecord> records = new ArrayList<>();
        long max = store.maxOffset(topic, queueId);
        for (long offset = 0; offset < max; offset++) {
            Found found = store.read(topic, queueId, offset, 1, 1 << 20, TagFilter.ALL);
            ByteBuffer buffer = found.buffers().get(0);
            records.add(Objects.requireNonNull(MessageRecord.at(buffer, 0, buffer.limit()))
                    .copy());
            found.release();
        }
        return records;
    }
}

package io.pharos.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.base.Clock;
import io.pharos.protocol.message.Host;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.SysFlag;
import io.pharos.store.log.Segment;
import io.pharos.testkit.ManualClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.lucene.tests.mockfile.FilterFileSystemProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MessageStoreTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void storedMessagesAreReadBack(boolean sync) throws Exception {
        StoreSettings settings = StoreRig.settings(directory).withSyncFlush(sync);
        List<String> sent = new ArrayList<>();
        try (MessageStore store = StoreRig.open(settings)) {
            for (int i = 0; i < 2_000; i++) {
                String body = "message " + i + "x".repeat(i % 300);
                Appended appended =
                        store.append(StoreRig.message("T", i % 3, body), true).get();
                assertThat(appended.queueOffset()).isEqualTo(i / 3);
                assertThat(appended.durable()).isTrue();
                sent.add(body);
            }
            check(store, sent);
        }
        assertThat(directory.resolve("abort")).doesNotExist();
        try (MessageStore store = StoreRig.open(settings)) {
            assertThat(store.report()).isEmpty();
            check(store, sent);
            assertThat(store.append(StoreRig.message("T", 0, "one more"), true)
                            .get()
                            .queueOffset())
                    .isEqualTo(667);
        }
    }

    private static void check(MessageStore store, List<String> sent) throws IOException {
        for (int queue = 0; queue < 3; queue++) {
            int from = queue;
            assertThat(StoreRig.bodies(store, "T", queue))
                    .isEqualTo(IntStream.range(0, sent.size())
                            .filter(i -> i % 3 == from)
                            .mapToObj(sent::get)
                            .toList());
        }
    }

    @Test
    void recordKeepsAllFieldsOfTheMessage() throws Exception {
        try (MessageStore store = StoreRig.open(StoreRig.settings(directory))) {
            Message sent = StoreRig.message("Größe", 4, "body");
            Appended appended = store.append(sent, true).get();
            MessageRecord record = store.recordAt(appended.physicalOffset(0)).orElseThrow();
            assertThat(record.toMessage()).isEqualTo(sent);
            assertThat(record.bodyIsIntact()).isTrue();
            assertThat(record.storeHost()).isEqualTo(StoreRig.BROKER);
            assertThat(record.storeMillis()).isEqualTo(appended.storeMillis());
            assertThat(record.queueOffset()).isZero();
            assertThat(store.recordAt(appended.physicalOffset(0) + 1)).isEmpty();
            assertThat(store.recordAt(-5)).isEmpty();
            assertThat(store.recordAt(Long.MAX_VALUE)).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {127, 128, 255})
    void aTopicMayHaveAnyLengthThatFits(int length) throws Exception {
        String topic = "t".repeat(length);
        StoreSettings settings = StoreRig.settings(directory);
        Message sent = StoreRig.message(topic, 0, "body");
        try (MessageStore store = StoreRig.open(settings)) {
            store.appendAll(List.of(sent, sent), true).get();
            store.append(StoreRig.message("T", 0, "next"), true).get();
            assertThat(StoreRig.all(store, topic, 0))
                    .hasSize(2)
                    .allSatisfy(record -> assertThat(record.toMessage()).isEqualTo(sent));
        }
        loseAllButTheLog();
        try (MessageStore store = StoreRig.open(settings)) {
            assertThat(StoreRig.all(store, topic, 0))
                    .hasSize(2)
                    .allSatisfy(record -> assertThat(record.toMessage()).isEqualTo(sent));
            assertThat(StoreRig.bodies(store, "T", 0)).containsExactly("next");
            assertThat(store.find(new KeyQuery(topic, "tag", true, 9, 0, Long.MAX_VALUE))
                            .messages())
                    .hasSize(2);
        }
    }

    /** The next startup rebuilds the queues and the key index, which must be the same as before. */
    private void loseAllButTheLog() throws IOException {
        Files.delete(directory.resolve("checkpoint"));
        Files.move(directory.resolve("consumequeue"), directory.resolve("lost"));
        Files.move(directory.resolve("index"), directory.resolve("lost-index"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.1:10911", "[2001:db8::1]:10911"})
    void hostsAreStoredCorrectlyWhateverTheProducersFlags(String broker) throws Exception {
        Host storeHost = Host.parse(broker);
        StoreSettings settings = StoreSettings.in(directory, storeHost).withSizes(StoreRig.SEGMENT, StoreRig.ENTRIES);
        Host v6 = Host.parse("[2001:db8::7]:4711");
        int both = SysFlag.BORN_HOST_V6 | SysFlag.STORE_HOST_V6;
        try (MessageStore store = StoreRig.open(settings)) {
            for (Host producer : List.of(StoreRig.PRODUCER, v6)) {
                store.append(from(producer, both), true).get();
                store.append(from(producer, 0), true).get();
            }
        }
        loseAllButTheLog();
        try (MessageStore store = StoreRig.open(settings)) {
            assertThat(store.report()).noneMatch(line -> line.contains("corrupt"));
            assertThat(StoreRig.all(store, "T", 0))
                    .allMatch(MessageRecord::bodyIsIntact)
                    .allMatch(record -> record.storeHost().equals(storeHost))
                    .extracting(record -> record.toMessage().bornHost())
                    .containsExactly(StoreRig.PRODUCER, StoreRig.PRODUCER, v6, v6);
            assertThat(store.find(new KeyQuery("T", "tag", true, 9, 0, Long.MAX_VALUE))
                            .messages())
                    .hasSize(4);
            assertThat(store.append(from(v6, 0), true).get().queueOffset()).isEqualTo(4);
        }
    }

    private static Message from(Host producer, int sysFlag) {
        Message plain = StoreRig.message("T", 0, "body");
        return new Message("T", 0, 0, sysFlag, 1_000, producer, 0, 0, plain.properties(), plain.body());
    }

    @Test
    void unreadableQueueFailsUntilItIsReadable() throws Exception {
        StoreSettings settings = StoreRig.settings(directory);
        try (MessageStore store = StoreRig.open(settings)) {
            store.append(StoreRig.message("T", 0, "a"), true).get();
        }
        Path file = directory.resolve("consumequeue/T/0").resolve(Segment.name(0));
        try (MessageStore store = StoreRig.open(settings)) {
            Path aside = Files.move(file, directory.resolve("aside"));
            Files.createDirectory(file);

            assertThat(store.hasQueue("T", 0)).isTrue();
            assertThatThrownBy(() -> store.maxOffset("T", 0))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("consume queue T/0 cannot be read");
            assertThatThrownBy(() -> store.read("T", 0, 0, 32, 1 << 20, TagFilter.ALL))
                    .isInstanceOf(IOException.class);
            assertRefused(store, StoreRig.message("T", 0, "b"), "consume queue T/0 cannot be read");

            Files.delete(file);
            Files.move(aside, file);
            assertThat(StoreRig.bodies(store, "T", 0)).containsExactly("a");
        }
    }

    @Test
    void aBatchIsStoredTogetherOrNotAtAll() throws Exception {
        try (MessageStore store = StoreRig.open(StoreRig.settings(directory))) {
            store.append(StoreRig.message("T", 0, "x".repeat(60_000)), true).get();
            List<Message> batch = IntStream.range(0, 100)
                    .mapToObj(i -> StoreRig.message("T", 0, "b" + i))
                    .toList();
            Appended appended = store.appendAll(batch, true).get();
            assertThat(appended.count()).isEqualTo(100);
            assertThat(appended.queueOffset()).isEqualTo(1);
            assertThat(appended.physicalOffset(0)).as("in the next segment").isEqualTo(StoreRig.SEGMENT);
            assertThat(StoreRig.bodies(store, "T", 0)).hasSize(101).endsWith("b99");
            List<Message> tooMuch = IntStream.range(0, 2)
                    .mapToObj(i -> StoreRig.message("T", 0, "x".repeat(40_000)))
                    .toList();
            assertThatThrownBy(() -> store.appendAll(tooMuch, true))
                    .isInstanceOf(StoreRefused.class)
                    .hasMessageContaining("a segment of the log holds 65528");
            assertThat(store.maxOffset("T", 0)).isEqualTo(101);
        }
    }

    @Test
    void offsetsOutOfRangeGetApacheRocketMqStatuses() throws Exception {
        try (MessageStore store = StoreRig.open(StoreRig.settings(directory))) {
            assertThat(store.read("T", 0, 5, 32, 1 << 20, TagFilter.ALL).status())
                    .isEqualTo(Found.Status.NO_MATCHED_LOGIC_QUEUE);
            store.append(StoreRig.message("T", 0, "a"), true).get();
            Found one = store.read("T", 0, 1, 32, 1 << 20, TagFilter.ALL);
            assertThat(one.status()).isEqualTo(Found.Status.OFFSET_OVERFLOW_ONE);
            assertThat(one.next()).isEqualTo(1);
            Found far = store.read("T", 0, 1_000_000_000_000L, 32, 1 << 20, TagFilter.ALL);
            assertThat(far.status()).isEqualTo(Found.Status.OFFSET_OVERFLOW_BADLY);
            assertThat(far.next()).isEqualTo(1);
            Found below = store.read("T", 0, -3, 32, 1 << 20, TagFilter.ALL);
            assertThat(below.status()).isEqualTo(Found.Status.OFFSET_TOO_SMALL);
            assertThat(below.next()).isZero();
        }
    }

    @Test
    void filterSkipsMessagesAndAdvancesTheNextOffset() throws Exception {
        try (MessageStore store = StoreRig.open(StoreRig.settings(directory))) {
            for (int i = 0; i < 200; i++) {
                store.append(StoreRig.message("T", 0, "m" + i, i % 100 == 7 ? "rare" : "often"), true)
                        .get();
            }
            TagFilter rare = code -> code == "rare".hashCode();
            Found found = store.read("T", 0, 0, 32, 1 << 20, rare);
            assertThat(StoreRig.records(found).stream().map(StoreRig::body)).containsExactly("m7", "m107");
            assertThat(found.next()).isEqualTo(200);
            found.release();
            Found nothing = store.read("T", 0, 108, 32, 1 << 20, rare);
            assertThat(nothing.status()).isEqualTo(Found.Status.NO_MATCHED_MESSAGE);
            assertThat(nothing.next()).isEqualTo(200);
        }
    }

    @Test
    void countAndBytesBoundARead() throws Exception {
        try (MessageStore store = StoreRig.open(StoreRig.settings(directory))) {
            for (int i = 0; i < 100; i++) {
                store.append(StoreRig.message("T", 0, "x".repeat(1000)), true).get();
            }
            assertThat(store.read("T", 0, 0, 10, 1 << 20, TagFilter.ALL).messages())
                    .isEqualTo(10);
            assertThat(store.read("T", 0, 0, 1000, 1 << 20, TagFilter.ALL).messages())
                    .isEqualTo(32);
            assertThat(store.read("T", 0, 0, 10, 5, TagFilter.ALL).messages())
                    .as("the first is given whatever its size")
                    .isEqualTo(1);
            assertThat(store.read("T", 0, 0, 10, 3_000, TagFilter.ALL).bytes()).isLessThanOrEqualTo(3_000);
        }
    }

    @Test
    void offsetsAreFoundByTime() throws Exception {
        try (MessageStore store = StoreRig.open(StoreRig.settings(directory))) {
            List<Long> times = new ArrayList<>();
            for (int i = 0; i < 50; i++) {
                times.add(
                        store.append(StoreRig.message("T", 0, "m"), true).get().storeMillis());
            }
            long first = times.get(0);
            long last = times.get(49);
            assertThat(store.offsetByTime("T", 0, first - 1, true)).isZero();
            assertThat(store.offsetByTime("T", 0, first, true)).isZero();
            assertThat(store.offsetByTime("T", 0, last + 1, true)).isEqualTo(50);
            assertThat(store.offsetByTime("T", 0, last, false)).isEqualTo(49);
            assertThat(store.offsetByTime("T", 0, first - 1, false)).isZero();
            assertThat(store.offsetByTime("T", 0, last, true)).isEqualTo(times.indexOf(last));
            assertThat(store.storeTime("T", 0, 49)).isEqualTo(last);
            assertThat(store.storeTime("T", 0, 50)).isEqualTo(-1);
            assertThat(store.earliestTime()).isEqualTo(first);
        }
    }

    @Test
    void messageThatDoesNotFitIsRejectedWithTheReason() throws Exception {
        try (MessageStore store = StoreRig.open(StoreRig.settings(directory))) {
            assertRefused(store, StoreRig.message("T", 0, "x".repeat(StoreRig.SEGMENT)), "a segment of the log holds");
            assertRefused(store, StoreRig.message("x".repeat(256), 0, "a"), "its topic has 256 bytes");
            assertRefused(store, StoreRig.message("T", 0, "a", "x".repeat(32_768)), "32767 fit");
            assertRefused(store, StoreRig.message("T", -1, "a"), "its queue is -1");
            assertRefused(store, StoreRig.message("T\0", 0, "a"), "NUL");
            assertRefused(store, StoreRig.message("T", 0, "a", "x\0y"), "NUL");
            assertThat(store.logEnd()).isZero();
        }
    }

    private static void assertRefused(MessageStore store, Message message, String reason) {
        assertThatThrownBy(() -> store.append(message, true))
                .isInstanceOf(StoreRefused.class)
                .hasMessageContaining(reason);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void failingArrivalListenerBlocksNothing(boolean sync) throws Exception {
        StoreSettings settings = StoreRig.settings(directory).withSyncFlush(sync);
        ArrivalListener stopped = (topic, queue, next) -> {
            throw new RejectedExecutionException("stopped");
        };
        try (MessageStore store = MessageStore.open(settings, ReadLimits.DEFAULT, 1L << 30, Clock.system(), stopped)) {
            for (String body : List.of("a", "b", "c")) {
                assertThat(store.append(StoreRig.message("T", 0, body), true)
                                .get()
                                .durable())
                        .isTrue();
            }
            assertThat(StoreRig.bodies(store, "T", 0)).containsExactly("a", "b", "c");
        }
    }

    @Test
    void storeTimesRecoverFromAClockThatWasFarAhead() throws Exception {
        StoreSettings settings = StoreRig.settings(directory);
        ManualClock clock = new ManualClock();
        long now = clock.wallMillis();
        long[] clocks = {now + 28_800_000, now, now - 500, now, now + 1};
        List<Appended> stored = new ArrayList<>();
        try (MessageStore store =
                MessageStore.open(settings, ReadLimits.DEFAULT, 1L << 30, clock, (topic, queue, next) -> {})) {
            for (long wall : clocks) {
                clock.jumpWallTo(wall);
                stored.add(store.append(StoreRig.message("T", 0, "at " + wall), true)
                        .get());
            }
        }
        assertThat(stored)
                .extracting(Appended::storeMillis)
                .as("it goes back by hours, not by moments")
                .containsExactly(clocks[0], now, now, now, now + 1);

        // After corruption, too, store times are compared with that of the previous record.
        try (FileChannel log =
                FileChannel.open(settings.commitLog().resolve(Segment.name(0)), StandardOpenOption.WRITE)) {
            log.write(ByteBuffer.allocate(4), stored.get(2).physicalOffset(0) + 90);
        }
        Files.delete(directory.resolve("checkpoint"));
        try (MessageStore store = StoreRig.open(settings)) {
            assertThat(StoreRig.bodies(store, "T", 0)).hasSize(4).endsWith("at " + (now + 1));
        }
    }

    @Test
    void corruptBodyIsSkippedAndCounted() throws Exception {
        StoreSettings settings = StoreRig.settings(directory);
        long second;
        try (MessageStore store = StoreRig.open(settings)) {
            store.append(StoreRig.message("T", 0, "first"), true).get();
            second =
                    store.append(StoreRig.message("T", 0, "second"), true).get().physicalOffset(0);
            store.append(StoreRig.message("T", 0, "third"), true).get();
        }
        try (FileChannel log =
                FileChannel.open(settings.commitLog().resolve(Segment.name(0)), StandardOpenOption.WRITE)) {
            // The first byte of the body.
            log.write(ByteBuffer.wrap(new byte[] {'S'}), second + 88);
        }
        try (MessageStore store = StoreRig.open(settings)) {
            assertThat(store.damagedMessages()).isZero();
            assertThat(StoreRig.bodies(store, "T", 0)).containsExactly("first", "third");
            assertThat(StoreRig.bodies(store, "T", 0)).hasSize(2);
            assertThat(store.damagedMessages()).as("once each").isEqualTo(1);
        }
    }

    @Test
    void badBlockLosesItsMessageButAFailedDiskLosesNone() throws Exception {
        BadBlockDisk disk = new BadBlockDisk();
        StoreSettings settings = StoreRig.settings(disk.wrapPath(directory));
        List<String> bodies = Stream.of("a", "b", "c", "d")
                .map(letter -> letter.repeat(10_000))
                .toList();
        List<Long> stored = new ArrayList<>();
        try (MessageStore store = StoreRig.open(settings)) {
            for (String body : bodies) {
                stored.add(
                        store.append(StoreRig.message("T", 0, body), true).get().physicalOffset(0));
            }
        }
        try (MessageStore store = StoreRig.open(settings)) {
            for (int i = 0; i < bodies.size(); i++) {
                disk.setGone(stored.get(i));
                assertThatThrownBy(() -> StoreRig.bodies(store, "T", 0))
                        .as("all others are in memory")
                        .hasMessageContaining("Input/output error");
                assertThat(store.damagedMessages()).isEqualTo(i);
                disk.setBad(stored.get(i));
                List<String> left = new ArrayList<>(bodies);
                left.remove(i);
                assertThat(StoreRig.bodies(store, "T", 0)).isEqualTo(left);
                assertThat(store.damagedMessages()).isEqualTo(i + 1);
            }
        }
    }

    @Test
    void queueWithAnUnreadableLastMessageAcceptsAppends() throws Exception {
        BadBlockDisk disk = new BadBlockDisk();
        StoreSettings settings = StoreRig.settings(disk.wrapPath(directory));
        List<String> bodies = new ArrayList<>(List.of("a".repeat(5_000), "b".repeat(5_000), "c".repeat(5_000)));
        long last = -1;
        try (MessageStore store = StoreRig.open(settings)) {
            for (String body : bodies) {
                last = store.append(StoreRig.message("T", 0, body), true).get().physicalOffset(0);
            }
        }
        try (MessageStore store = StoreRig.open(settings)) {
            long within = 3 * 4096;
            disk.setBad(within);
            disk.cut(settings.commitLog().resolve(Segment.name(0)), within);
            assertThat(store.recordAt(last)).isEmpty();
            assertThat(store.storeTime("T", 0, 2)).isEqualTo(-1);
            assertThat(store.append(StoreRig.message("T", 0, "d"), true).get().queueOffset())
                    .isEqualTo(3);
            bodies.set(2, "d");
            assertThat(StoreRig.bodies(store, "T", 0)).isEqualTo(bodies);
        }
    }

    @Test
    void messageWithACorruptBodyIsNotFoundByOffsetOrKey() throws Exception {
        StoreSettings settings = StoreRig.settings(directory);
        KeyQuery query = new KeyQuery("T", "tag", true, 10, 0, Long.MAX_VALUE);
        List<Long> stored = new ArrayList<>();
        try (MessageStore store = StoreRig.open(settings)) {
            for (String body : List.of("first", "second")) {
                stored.add(
                        store.append(StoreRig.message("T", 0, body), true).get().physicalOffset(0));
            }
            assertThat(store.find(query).messages()).hasSize(2);
        }
        Path log = settings.commitLog().resolve(Segment.name(0));
        byte[] bytes = Files.readAllBytes(log);
        bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf("first")]++;
        Files.write(log, bytes);
        try (MessageStore store = StoreRig.open(settings)) {
            assertThat(store.recordAt(stored.get(0))).isEmpty();
            assertThat(store.recordAt(stored.get(1))).isPresent();
            assertThat(store.find(query).messages())
                    .extracting(MessageRecord::physicalOffset)
                    .containsExactly(stored.get(1));
        }
    }

    @Test
    void nonBlockingReadSkipsEntriesOfAnEarlierRun() throws Exception {
        BadBlockDisk disk = new BadBlockDisk("consumequeue");
        StoreSettings settings = StoreRig.settings(disk.wrapPath(directory));
        try (MessageStore store = StoreRig.open(settings)) {
            store.append(StoreRig.message("T", 0, "old"), true).get();
        }
        try (MessageStore store = StoreRig.open(settings)) {
            store.append(StoreRig.message("T", 0, "new"), true).get();
            assertThat(store.minOffset("T", 0)).isZero();
            disk.setBad(0);
            assertThat(store.readFromMemory("T", 0, 0, 32, 1 << 20, TagFilter.ALL))
                    .isNull();
            Found found = Objects.requireNonNull(store.readFromMemory("T", 0, 1, 32, 1 << 20, TagFilter.ALL));
            assertThat(found.messages()).isEqualTo(1);
            found.release();
        }
    }

    @Test
    void readFromDiskHasLowerLimits() throws Exception {
        StoreSettings settings = StoreRig.settings(directory);
        try (MessageStore store =
                MessageStore.open(settings, ReadLimits.DEFAULT, 0, Clock.system(), (topic, queue, next) -> {})) {
            for (int i = 0; i < 10; i++) {
                store.append(StoreRig.message("short", 0, "a"), true).get();
                store.append(StoreRig.message("long", 0, "a".repeat(20_000)), true)
                        .get();
            }
            assertThat(messages(store, "short")).isEqualTo(8);
            assertThat(messages(store, "long")).as("in 64 KiB").isEqualTo(3);
        }
        try (MessageStore store = StoreRig.open(settings)) {
            assertThat(messages(store, "short")).as("from memory").isEqualTo(10);
        }
    }

    private static int messages(MessageStore store, String topic) throws IOException {
        Found found = store.read(topic, 0, 0, 32, 1 << 20, TagFilter.ALL);
        found.release();
        return found.messages();
    }

    @Test
    void aSecondBrokerIsKeptOut() throws Exception {
        StoreSettings settings = StoreRig.settings(directory);
        try (MessageStore store = StoreRig.open(settings)) {
            assertThat(store.report()).isEmpty();
            assertThatThrownBy(() -> StoreRig.open(settings))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining(directory.toString())
                    .hasMessageContaining("storePathRootDir");
        }
        StoreRig.open(settings).close();
    }

    @Test
    void unwritableLogIsReportedWithTheRemedy() throws Exception {
        try (MessageStore store = StoreRig.open(StoreRig.settings(directory))) {
            store.append(StoreRig.message("T", 0, "a"), true).get();
        }
        FilterFileSystemProvider disk = new FilterFileSystemProvider("readonly://", FileSystems.getDefault()) {
            @Override
            public FileChannel newFileChannel(
                    Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes) throws IOException {
                if (path.toString().contains("commitlog") && options.contains(StandardOpenOption.WRITE)) {
                    throw new FileSystemException(path.toString(), null, "Read-only file system");
                }
                return super.newFileChannel(path, options, attributes);
            }
        };
        assertThatThrownBy(() -> StoreRig.open(StoreRig.settings(disk.wrapPath(directory))))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(directory.resolve("commitlog").resolve(Segment.name(0)) + " cannot be opened")
                .hasMessageContaining("(Read-only file system); the broker must be able to write to it");
    }

    @Test
    void logWithAnotherSegmentSizeIsNotTouched() throws Exception {
        StoreSettings larger = StoreRig.settings(directory).withSizes(2 * StoreRig.SEGMENT, StoreRig.ENTRIES);
        try (MessageStore store = StoreRig.open(larger)) {
            store.append(StoreRig.message("T", 0, "a"), true).get();
        }
        assertThatThrownBy(() -> StoreRig.open(StoreRig.settings(directory)).close())
                .isInstanceOf(IOException.class)
                .hasMessageContaining("mappedFileSizeCommitLog");
        try (MessageStore store = StoreRig.open(larger)) {
            assertThat(StoreRig.bodies(store, "T", 0)).containsExactly("a");
        }
    }

    @Test
    void queueEndsAtStartupAreRemembered() throws Exception {
        StoreSettings live = StoreRig.settings(directory.resolve("living"));
        Path killed = directory.resolve("killed");
        try (MessageStore store = StoreRig.open(live)) {
            fill(store, "written", 3);
            fill(store, "deleted", 3);
            assertThat(store.checkpoint()).isTrue();
            fill(store, "recovered", 4);
            assertThat(store.endAtStart("written", 0)).isZero();
            StoreRig.copy(live.root(), killed);
        }
        try (MessageStore store = StoreRig.open(StoreRig.settings(killed))) {
            fill(store, "written", 2);
            fill(store, "recovered", 2);
            fill(store, "new", 2);
            store.deleteQueues("deleted", () -> {});
            fill(store, "deleted", 2);
            assertThat(store.endAtStart("written", 0)).isEqualTo(3);
            assertThat(store.endAtStart("recovered", 0)).isEqualTo(4);
            assertThat(store.endAtStart("new", 0)).isZero();
            assertThat(store.endAtStart("deleted", 0)).isZero();
            assertThat(store.endAtStart("none", 0)).isZero();
        }
    }

    private static void fill(MessageStore store, String topic, int messages) throws Exception {
        for (int i = 0; i < messages; i++) {
            store.append(StoreRig.message(topic, 0, "x"), true).get();
        }
    }

    @Test
    void deletedTopicRestartsAtOffsetZero() throws Exception {
        try (MessageStore store = StoreRig.open(StoreRig.settings(directory))) {
            store.append(StoreRig.message("T", 0, "a"), true).get();
            store.deleteQueues("T", () -> {});
            assertThat(store.maxOffset("T", 0)).isZero();
            store.append(StoreRig.message("T", 0, "b"), true).get();
            assertThat(StoreRig.bodies(store, "T", 0)).containsExactly("b");
        }
    }
}

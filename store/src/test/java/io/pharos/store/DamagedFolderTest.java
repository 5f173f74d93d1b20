package io.pharos.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.pharos.base.Clock;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.RecordFormat;
import io.pharos.store.log.Segment;
import io.pharos.store.queue.Entries;
import io.pharos.store.queue.OpenFiles;
import io.pharos.store.queue.QueueFiles;
import io.pharos.store.recovery.StoreLoader;
import io.pharos.testkit.LogLines;
import io.pharos.testkit.ManualClock;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.lucene.tests.mockfile.FilterFileChannel;
import org.apache.lucene.tests.mockfile.FilterFileSystemProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests crash recovery of a store directory with lost or corrupt files. */
class DamagedFolderTest {
    private static final int MESSAGES = 900;

    @TempDir
    private Path root;

    private Path crashed;
    private StoreSettings settings;
    private final List<Appended> sent = new ArrayList<>();

    /** Creates the directory of a killed process, with half of its messages before a checkpoint and half after it. */
    @BeforeEach
    void crash() throws Exception {
        StoreSettings live = StoreRig.settings(root.resolve("living"));
        crashed = root.resolve("crashed");
        settings = StoreRig.settings(crashed);
        for (int half = 0; half < 2; half++) {
            MessageStore store = StoreRig.open(live);
            for (int i = 0; i < MESSAGES / 2; i++) {
                sent.add(
                        store.append(NumberedMessage.message(sent.size()), true).get());
            }
            if (half == 1) {
                StoreRig.copy(live.root(), crashed);
            }
            store.close();
        }
    }

    private Path segment(long number) {
        return settings.commitLog().resolve(Segment.name(number * StoreRig.SEGMENT));
    }

    private Path lastSegment() {
        return segment(sent.get(MESSAGES - 1).physicalOffset(0) / StoreRig.SEGMENT);
    }

    private static void overwrite(Path file, long at, byte[] bytes) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(bytes), at);
        }
    }

    private static void truncate(Path file, long length) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(length);
        }
    }

    /** Checks that all but the lost messages are at their offsets, and that new messages reuse no offset. */
    private List<String> check(long... lost) throws Exception {
        List<String> report;
        try (MessageStore store = StoreRig.open(settings)) {
            report = store.report();
            check(store, lost);
            for (long number = MESSAGES; number < MESSAGES + NumberedMessage.QUEUES; number++) {
                assertThat(store.append(NumberedMessage.message(number), true)
                                .get()
                                .queueOffset())
                        .isEqualTo(number / NumberedMessage.QUEUES);
            }
        }
        try (MessageStore store = StoreRig.open(settings)) {
            assertThat(store.report()).isEmpty();
            assertThat(store.recordsRead()).isZero();
            check(store, lost);
        }
        return report;
    }

    private static void check(MessageStore store, long... lost) throws IOException {
        List<Long> missing = LongStream.of(lost).boxed().toList();
        for (int queue = 0; queue < NumberedMessage.QUEUES; queue++) {
            int of = queue;
            List<Long> wanted = LongStream.range(0, MESSAGES)
                    .filter(number -> NumberedMessage.queue(number) == of && !missing.contains(number))
                    .boxed()
                    .toList();
            List<Long> found = StoreRig.all(store, NumberedMessage.TOPIC, queue).stream()
                    .filter(record -> record.queueOffset() < MESSAGES / NumberedMessage.QUEUES)
                    .peek(record -> assertThat(record.queueOffset())
                            .isEqualTo(NumberedMessage.number(record) / NumberedMessage.QUEUES))
                    .map(NumberedMessage::number)
                    .toList();
            assertThat(found).as("queue %d", queue).isEqualTo(wanted);
        }
    }

    @Test
    void killedProcessNeedsNoRepair() throws Exception {
        try (MessageStore store = StoreRig.open(settings)) {
            assertThat(store.recordsRead())
                    .as("only what the checkpoint does not cover")
                    .isEqualTo(MESSAGES / 2);
        }
        assertThat(check()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 4, 8, 20, 28, 36, 84, 100})
    void corruptRecordLosesOnlyItself(int position) throws Exception {
        int number = MESSAGES - 100;
        long at = sent.get(number).physicalOffset(0);
        overwrite(
                segment(at / StoreRig.SEGMENT), at % StoreRig.SEGMENT + position, new byte[] {0x55, 0x55, 0x55, 0x55});
        assertThat(check(number)).anySatisfy(line -> assertThat(line).contains("corrupt from offset " + at));
    }

    @ParameterizedTest
    @CsvSource({"12, 1", "24, 5"})
    void recordWithAnotherRecordsQueueOffsetLosesOnlyItself(int position, byte value) throws Exception {
        int number = MESSAGES - 100;
        long at = sent.get(number).physicalOffset(0);
        overwrite(segment(at / StoreRig.SEGMENT), at % StoreRig.SEGMENT + position, new byte[] {0, 0, 0, value});
        assertThat(check(number)).anySatisfy(line -> assertThat(line).contains("the first is at offset " + at));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void recordWithAQueueOffsetFarAheadLosesOnlyItself(int corrupt) throws Exception {
        StoreSettings small = StoreRig.settings(root.resolve("small"));
        List<String> bodies = new ArrayList<>(List.of("a", "b", "c", "d"));
        long at = -1;
        try (MessageStore store = StoreRig.open(small)) {
            for (String body : bodies) {
                long position =
                        store.append(StoreRig.message("T", 0, body), true).get().physicalOffset(0);
                at = body.equals(bodies.get(corrupt)) ? position : at;
            }
        }
        overwrite(small.commitLog().resolve(Segment.name(0)), at + RecordFormat.QUEUE_OFFSET_AT + 5, new byte[] {1});
        Loss.CHECKPOINT_AND_QUEUES.apply(small);
        bodies.remove(corrupt);
        try (MessageStore store = StoreRig.open(small)) {
            assertThat(store.report()).isNotEmpty();
            assertThat(StoreRig.bodies(store, "T", 0)).isEqualTo(bodies);
            assertThat(store.maxOffset("T", 0)).isEqualTo(4);
        }
    }

    @Test
    void recordWithAQueueOffsetFarAheadDoesNotExhaustMemory() throws Exception {
        StoreSettings small = StoreRig.settings(root.resolve("small")).withSizes(StoreRig.SEGMENT, 1_000_000);
        long at;
        try (MessageStore store = StoreRig.open(small)) {
            store.append(StoreRig.message("T", 0, "a"), true).get();
            at = store.append(StoreRig.message("T", 0, "b"), true).get().physicalOffset(0);
        }
        overwrite(small.commitLog().resolve(Segment.name(0)), at + RecordFormat.QUEUE_OFFSET_AT + 5, new byte[] {0x10});
        Loss.CHECKPOINT_AND_QUEUES.apply(small);
        AtomicInteger largest = new AtomicInteger();
        FilterFileSystemProvider disk = new FilterFileSystemProvider("measured://", FileSystems.getDefault()) {
            @Override
            public FileChannel newFileChannel(
                    Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes) throws IOException {
                return new FilterFileChannel(super.newFileChannel(path, options, attributes)) {
                    @Override
                    public int write(ByteBuffer bytes, long position) throws IOException {
                        largest.accumulateAndGet(bytes.remaining(), Math::max);
                        return super.write(bytes, position);
                    }
                };
            }
        };
        StoreSettings measured = StoreRig.settings(disk.wrapPath(small.root())).withSizes(StoreRig.SEGMENT, 1_000_000);
        StoreLoader.Opened opened = new StoreLoader(measured.layout(), true).open();
        assertThat(opened.queues().findOrCreate("T", 0).next()).isEqualTo((1 << 20) + 2);
        assertThat(largest.get()).as("bytes of entries that were in memory").isBetween(1 << 20, 11_000_000);
        opened.queues().close();
        opened.log().close();
    }

    @Test
    void segmentWithALostEndIsNotLoadedOntoTheHeap() throws Exception {
        int bytes = 64 << 20;
        StoreSettings large = StoreRig.settings(root.resolve("large")).withSizes(bytes, StoreRig.ENTRIES);
        byte[] next;
        try (MessageStore store = StoreRig.open(large)) {
            store.append(StoreRig.message("T", 0, "a"), true).get();
            int second = (int) store.logEnd();
            store.append(StoreRig.message("T", 0, "b"), true).get();
            next = new byte[(int) store.logEnd() - second];
            try (FileChannel log = FileChannel.open(large.commitLog().resolve(Segment.name(0)))) {
                log.read(ByteBuffer.wrap(next), second);
            }
            overwrite(large.commitLog().resolve(Segment.name(0)), second, new byte[next.length]);
        }
        ByteBuffer.wrap(next).putLong(RecordFormat.PHYSICAL_OFFSET_AT, bytes);
        Path following = large.commitLog().resolve(Segment.name(bytes));
        Files.write(following, next);
        Loss.CHECKPOINT_AND_QUEUES.apply(large);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        try (MessageStore store = StoreRig.open(large)) {
            assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(bytes / 2);
            assertThat(StoreRig.bodies(store, "T", 0)).containsExactly("a", "b");
        }
    }

    @Test
    void corruptRecordLongerThanTheLookAheadLosesOnlyItself() throws Exception {
        int body = 40 << 20;
        StoreSettings large = StoreRig.settings(root.resolve("large")).withSizes(64 << 20, StoreRig.ENTRIES);
        long at;
        try (MessageStore store = StoreRig.open(large)) {
            at = store.append(StoreRig.message("T", 0, "a".repeat(body)), true)
                    .get()
                    .physicalOffset(0);
            store.append(StoreRig.message("T", 0, "b"), true).get();
        }
        overwrite(large.commitLog().resolve(Segment.name(0)), at + body / 2, new byte[1]);
        Loss.CHECKPOINT_AND_QUEUES.apply(large);
        try (MessageStore store = StoreRig.open(large)) {
            assertThat(StoreRig.bodies(store, "T", 0)).containsExactly("b");
        }
    }

    @Test
    void corruptLastMessageOfAQueueKeepsItsOffset() throws Exception {
        int number = MESSAGES - 3;
        long at = sent.get(number).physicalOffset(0);
        overwrite(segment(at / StoreRig.SEGMENT), at % StoreRig.SEGMENT + 90, new byte[] {1, 2, 3, 4});
        check(number);
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0})
    void corruptRecordAtABackwardClockJumpLosesOnlyItself(int position) throws Exception {
        ManualClock clock = new ManualClock();
        StoreSettings live = StoreRig.settings(root.resolve("clock"));
        Path copy = root.resolve("clock-crashed");
        int messages = 20;
        int back = messages / 2;
        long corrupt = -1;
        try (MessageStore store = StoreRig.open(live, clock)) {
            for (int number = 0; number < messages; number++) {
                if (number == back) {
                    clock.jumpWallTo(clock.wallMillis() - Duration.ofHours(1).toMillis());
                }
                long at = store.append(NumberedMessage.message(number), true)
                        .get()
                        .physicalOffset(0);
                corrupt = number == back + position ? at : corrupt;
            }
            StoreRig.copy(live.root(), copy);
        }
        StoreSettings left = StoreRig.settings(copy);
        overwrite(left.commitLog().resolve(Segment.name(0)), corrupt, new byte[] {0x55, 0x55});
        try (MessageStore store = StoreRig.open(left, clock)) {
            List<Long> found = new ArrayList<>();
            for (int queue = 0; queue < NumberedMessage.QUEUES; queue++) {
                StoreRig.all(store, NumberedMessage.TOPIC, queue)
                        .forEach(record -> found.add(NumberedMessage.number(record)));
            }
            assertThat(found)
                    .containsExactlyInAnyOrderElementsOf(LongStream.range(0, messages)
                            .filter(number -> number != back + position)
                            .boxed()
                            .toList());
        }
    }

    @Test
    void corruptionUpToTheEndOfASegmentIsSkipped() throws Exception {
        long border = sent.get(MESSAGES - 1).physicalOffset(0) / StoreRig.SEGMENT * StoreRig.SEGMENT;
        int from = 0;
        while (sent.get(from).physicalOffset(0) < border - 2_000) {
            from++;
        }
        int to = from;
        while (sent.get(to).physicalOffset(0) < border) {
            to++;
        }
        long at = sent.get(from).physicalOffset(0);
        overwrite(segment(at / StoreRig.SEGMENT), at % StoreRig.SEGMENT, new byte[(int) (border - at)]);
        check(LongStream.range(from, to).toArray());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void truncatedOrZeroedTailLosesOnlyItsRecords(boolean zeroed) throws Exception {
        int first = MESSAGES - 5;
        long at = sent.get(first).physicalOffset(0) + 30;
        int inSegment = (int) (at % StoreRig.SEGMENT);
        if (zeroed) {
            overwrite(lastSegment(), inSegment, new byte[StoreRig.SEGMENT - inSegment]);
        } else {
            truncate(lastSegment(), inSegment);
        }
        try (LogLines lines = new LogLines(MessageStore.class.getName());
                MessageStore store = StoreRig.open(settings)) {
            check(store, LongStream.range(first, MESSAGES).toArray());
            assertThat(lines.of("store put right"))
                    .anySatisfy(line -> assertThat(line).contains("unfinished record"));
            assertThat(store.logEnd()).isEqualTo(at - 30);
        }
    }

    @Test
    void lastRecordWithoutItsStartIsTruncatedAndReported() throws Exception {
        int last = MESSAGES - 1;
        long at = sent.get(last).physicalOffset(0);
        overwrite(lastSegment(), at % StoreRig.SEGMENT, new byte[Long.BYTES]);
        try (MessageStore store = StoreRig.open(settings)) {
            check(store, last);
            assertThat(store.report())
                    .containsExactly(
                            "the log ended with an unfinished record at offset " + at + ", which is truncated");
        }
    }

    @Test
    void lossIsDetectedAfterARunWithoutMessages() throws Exception {
        StoreRig.open(settings).close();
        StoreRig.open(settings).close();
        int last = MESSAGES - 1;
        int inSegment = (int) (sent.get(last).physicalOffset(0) % StoreRig.SEGMENT);
        overwrite(lastSegment(), inSegment, new byte[StoreRig.SEGMENT - inSegment]);
        assertThat(check(last)).anySatisfy(line -> assertThat(line).contains("lacks messages before offset"));
    }

    @Test
    void shortestRecordIsReplacedByAFiller() throws Exception {
        StoreSettings small = StoreRig.settings(root.resolve("small"));
        Message shortest = new Message("T", 0, 0, 0, 0, StoreRig.PRODUCER, 0, 0, "", ByteBuffer.allocate(0));
        try (MessageStore store = StoreRig.open(small)) {
            store.append(shortest, true).get();
            store.append(StoreRig.message("T", 0, "next"), true).get();
        }
        overwrite(small.commitLog().resolve(Segment.name(0)), RecordFormat.MAGIC_AT, new byte[1]);
        Loss.delete(small.queueDirectory());
        try (MessageStore store = StoreRig.open(small)) {
            assertThat(store.recordAt(0)).isPresent();
            assertThat(StoreRig.bodies(store, "T", 0)).containsExactly("next");
        }
    }

    @Test
    void emptyLastSegmentIsDeleted() throws Exception {
        Path following = segment(Loss.list(settings.commitLog()).size());
        Files.write(following, new byte[0]);
        assertThat(check()).containsExactly("the last segment " + following + " was empty and is deleted");
    }

    /** A write that fails truncates its segment, and the next one may exist already, with or without its length. */
    @ParameterizedTest
    @ValueSource(ints = {0, StoreRig.SEGMENT})
    void shortSegmentBeforeAnUnusedOneIsPadded(int unusedBytes) throws Exception {
        long last = sent.get(MESSAGES - 1).physicalOffset(0) / StoreRig.SEGMENT;
        truncate(segment(last), StoreRig.SEGMENT - 1);
        Files.write(segment(last + 1), new byte[unusedBytes]);
        assertThat(check()).anySatisfy(line -> assertThat(line).contains(segment(last) + " had", "padded with zeros"));
    }

    @Test
    void shortSegmentBeforeAUsedOneIsRefusedUntouched() throws Exception {
        truncate(segment(0), 1_000);
        assertThatThrownBy(() -> StoreRig.open(settings)).hasMessageContaining(segment(0) + " has 1000 bytes");
        assertThat(segment(0)).hasSize(1_000);
    }

    @Test
    void offsetsAreNotReusedAfterTheLastSegmentIsLost() throws Exception {
        // A checkpoint covers the segment, so the disk has lost flushed data.
        StoreRig.open(settings).close();
        long start = sent.get(MESSAGES - 1).physicalOffset(0) / StoreRig.SEGMENT * StoreRig.SEGMENT;
        for (long number = start / StoreRig.SEGMENT; Files.deleteIfExists(segment(number)); number++) {
            assertThat(segment(number)).doesNotExist();
        }
        long[] lost = LongStream.range(0, MESSAGES)
                .filter(number -> sent.get((int) number).physicalOffset(0) >= start)
                .toArray();
        assertThat(check(lost)).anySatisfy(line -> assertThat(line).contains("lacks messages before offset"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void queuesAreUntouchedIfTheLogIsElsewhere(boolean isApacheStore) throws Exception {
        StoreRig.open(settings).close();
        if (isApacheStore) {
            markAsApacheStore(settings);
        }
        Path elsewhere = Files.move(settings.commitLog(), root.resolve("elsewhere"));
        assertThatThrownBy(() -> StoreRig.open(settings))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("no log in " + settings.commitLog())
                .hasMessageContaining("storePathCommitLog");
        Files.delete(settings.commitLog());
        Files.move(elsewhere, settings.commitLog());
        assertThat(check()).isEmpty();
    }

    @Test
    void badBlockAtStartupFailsWithARemedy() throws Exception {
        BadBlockDisk disk = new BadBlockDisk();
        StoreSettings worn = StoreRig.settings(disk.wrapPath(root.resolve("worn")));
        try (MessageStore store = StoreRig.open(worn)) {
            store.append(StoreRig.message("T", 0, "a"), true).join();
        }
        disk.failInMappings();
        assertThatThrownBy(() -> StoreRig.open(worn))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(worn.commitLog().toString())
                .hasMessageContaining("copy it to another disk with zeros");
    }

    @Test
    void queueWithAnUnreadableLastEntryIsRebuilt() throws Exception {
        StoreRig.open(settings).close();
        BadBlockDisk disk = new BadBlockDisk("consumequeue/" + NumberedMessage.TOPIC + "/2");
        int last = (MESSAGES / NumberedMessage.QUEUES - 1) % StoreRig.ENTRIES;
        disk.setBad((long) last * StoreSettings.ENTRY_BYTES);
        StoreLoader.Opened opened =
                new StoreLoader(StoreRig.settings(disk.wrapPath(crashed)).layout(), false).open();
        assertThat(opened.report())
                .singleElement()
                .asString()
                .contains("1 consume queues")
                .contains("rebuilt from the commit log");
        opened.keys().close();
        opened.queues().close();
        opened.log().close();
        check();
    }

    @Test
    void readOfAnUnreadableEntryFailsWithARemedy() throws Exception {
        StoreRig.open(settings).close();
        Path queue = settings.queueDirectory().resolve(NumberedMessage.TOPIC).resolve("2");
        BadBlockDisk disk = new BadBlockDisk(queue.toString());
        try (MessageStore store = StoreRig.open(StoreRig.settings(disk.wrapPath(crashed)))) {
            assertThat(StoreRig.all(store, NumberedMessage.TOPIC, 2)).isNotEmpty();
            disk.setBad(0);
            assertThatThrownBy(() -> StoreRig.all(store, NumberedMessage.TOPIC, 2))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining(queue.resolve(Segment.name(0)).toString())
                    .hasMessageContaining("delete the file's directory");
            disk.replace();
        }
        Loss.delete(queue);
        check();
    }

    @Test
    void queueWithABadBlockIsRebuiltAtTheNextStartup() throws Exception {
        int messages = 500;
        BadBlockDisk disk = new BadBlockDisk("consumequeue");
        StoreSettings worn =
                StoreRig.settings(disk.wrapPath(root.resolve("worn"))).withSizes(StoreRig.SEGMENT, 2 * messages);
        try (MessageStore store = StoreRig.open(worn)) {
            for (int i = 0; i < messages; i++) {
                store.append(StoreRig.message("T", 0, "m"), true).get();
            }
            assertThat(store.checkpoint()).isTrue();
            disk.setGone(0);
            assertThatThrownBy(() -> StoreRig.all(store, "T", 0)).isInstanceOf(IOException.class);
            disk.replace();
        }
        try (MessageStore store = StoreRig.open(worn)) {
            assertThat(store.report()).as("a disk that was away costs nothing").isEmpty();
            disk.setBad(0);
            assertThatThrownBy(() -> StoreRig.all(store, "T", 0))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("restart the broker to rebuild the queue");
        }
        disk.replace();
        try (MessageStore store = StoreRig.open(worn)) {
            assertThat(store.report()).singleElement().asString().contains("1 consume queues");
            assertThat(StoreRig.all(store, "T", 0)).hasSize(messages);
        }
        try (MessageStore store = StoreRig.open(worn)) {
            assertThat(store.report()).isEmpty();
        }
    }

    @Test
    void queueWhoseLossIsDetectedLateIsRebuiltAtTheNextStartup() throws Exception {
        StoreRig.open(settings).close();
        try (MessageStore store = StoreRig.open(settings)) {
            // As if startup had checked only other queues.
            Loss.ONE.apply(settings);
            assertThat(StoreRig.all(store, NumberedMessage.TOPIC, 1)).isEmpty();
            assertThat(store.maxOffset(NumberedMessage.TOPIC, 1)).isEqualTo(MESSAGES / NumberedMessage.QUEUES);
        }
        assertThat(check()).singleElement().asString().contains("1 consume queues");
    }

    @Test
    void queueIsRebuiltEvenIfWrittenAfterItsLossWasDetected() throws Exception {
        StoreRig.open(settings).close();
        StoreSettings killed = StoreRig.settings(root.resolve("killed"));
        try (MessageStore store = StoreRig.open(settings)) {
            Loss.ONE.apply(settings);
            assertThat(StoreRig.all(store, NumberedMessage.TOPIC, 1)).isEmpty();
            StoreRig.copy(settings.root(), killed.root());
        }
        // The files that a message at the next offset leaves if the process is killed before its checkpoint.
        Path queue = killed.queueDirectory().resolve(NumberedMessage.TOPIC).resolve("1");
        ByteBuffer holes = ByteBuffer.allocate(StoreRig.ENTRIES * StoreSettings.ENTRY_BYTES);
        while (holes.hasRemaining()) {
            holes.putLong(0).putInt(Entries.HOLE).putLong(0);
        }
        for (int entry = 0; entry < MESSAGES / NumberedMessage.QUEUES; entry += StoreRig.ENTRIES) {
            new QueueFiles(queue, 20, StoreRig.ENTRIES, new OpenFiles(1)).write(entry, holes.rewind());
        }
        settings = killed;
        assertThat(check()).anySatisfy(line -> assertThat(line).contains("1 consume queues"));
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "0, -1", "30, 0", "30, -1", "30, 85"})
    void readsDoNotSkipACorruptEntry(int lost, byte left) throws Exception {
        StoreRig.open(settings).close();
        Path file = settings.queueDirectory()
                .resolve(NumberedMessage.TOPIC)
                .resolve("1")
                .resolve(Segment.name(0));
        byte[] bytes = new byte[5 * StoreSettings.ENTRY_BYTES];
        Arrays.fill(bytes, left);
        overwrite(file, (long) lost * StoreSettings.ENTRY_BYTES, bytes);
        try (MessageStore store = StoreRig.open(settings)) {
            assertThatThrownBy(() -> StoreRig.all(store, NumberedMessage.TOPIC, 1))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("offset " + lost + " of queue");
        }
        assertThat(check()).singleElement().asString().contains("1 consume queues");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2 * StoreRig.ENTRIES})
    void readsDoNotSkipAQueueFileDeletedAtRunTime(int lost) throws Exception {
        StoreRig.open(settings).close();
        try (MessageStore store = StoreRig.open(settings)) {
            assertThat(store.maxOffset(NumberedMessage.TOPIC, 1)).isEqualTo(MESSAGES / NumberedMessage.QUEUES);
            Path queue =
                    settings.queueDirectory().resolve(NumberedMessage.TOPIC).resolve("1");
            Files.delete(queue.resolve(Segment.name((long) lost * StoreSettings.ENTRY_BYTES)));
            assertThatThrownBy(() -> StoreRig.all(store, NumberedMessage.TOPIC, 1))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("offset " + lost + " of queue");
        }
        assertThat(check()).singleElement().asString().contains("1 consume queues");
    }

    @Test
    void queueFileDeletedBetweenAppendsIsRebuilt() throws Exception {
        StoreRig.open(settings).close();
        try (MessageStore store = StoreRig.open(settings)) {
            store.append(StoreRig.message(NumberedMessage.TOPIC, 1, "before"), true)
                    .join();
            assertThat(store.checkpoint()).isTrue();
            // Reading the first file makes the queue close the last one.
            store.read(NumberedMessage.TOPIC, 1, 0, 1, 1, TagFilter.ALL).release();
            List<Path> files = Loss.list(
                    settings.queueDirectory().resolve(NumberedMessage.TOPIC).resolve("1"));
            Files.delete(files.get(files.size() - 1));
            store.append(StoreRig.message(NumberedMessage.TOPIC, 1, "after"), true)
                    .join();
        }
        try (MessageStore store = StoreRig.open(settings)) {
            assertThat(store.report()).singleElement().asString().contains("1 consume queues");
            check(store);
            assertThat(StoreRig.bodies(store, NumberedMessage.TOPIC, 1)).endsWith("before", "after");
        }
    }

    @Test
    void corruptMessageAtTheEndOfASegmentKeepsItsOffset() throws Exception {
        Path killed = root.resolve("killed");
        Appended last;
        int topics = 0;
        try (MessageStore store = StoreRig.open(settings)) {
            Appended next =
                    store.append(StoreRig.message("last0", 0, "content"), true).get();
            do {
                last = next;
                topics++;
                next = store.append(StoreRig.message("last" + topics, 0, "content"), true)
                        .get();
            } while (next.physicalOffset(0) / StoreRig.SEGMENT == last.physicalOffset(0) / StoreRig.SEGMENT);
            StoreRig.copy(settings.root(), killed);
        }
        settings = StoreRig.settings(killed);
        long at = last.physicalOffset(0);
        overwrite(segment(at / StoreRig.SEGMENT), at % StoreRig.SEGMENT + 88, new byte[] {0x55});
        try (MessageStore store = StoreRig.open(settings)) {
            Message next = StoreRig.message("last" + (topics - 1), 0, "next");
            assertThat(store.append(next, true).get().queueOffset()).isEqualTo(1);
        }
    }

    @Test
    void storeStartsWithoutItsLogOnceTheQueuesAreMoved() throws Exception {
        StoreRig.open(settings).close();
        Loss.delete(settings.commitLog());
        assertThatThrownBy(() -> StoreRig.open(settings))
                .hasMessageEndingWith("move " + settings.queueDirectory() + " away");
        Files.move(settings.queueDirectory(), root.resolve("away"));
        StoreRig.open(settings).close();
        check(LongStream.range(0, MESSAGES).toArray());
    }

    /** The ways in which consume queues can be lost. */
    enum Loss {
        ALL {
            @Override
            void apply(StoreSettings settings) throws IOException {
                delete(settings.queueDirectory());
            }
        },
        ONE {
            @Override
            void apply(StoreSettings settings) throws IOException {
                delete(settings.queueDirectory().resolve(NumberedMessage.TOPIC).resolve("1"));
            }
        },
        MOVED_ASIDE {
            @Override
            void apply(StoreSettings settings) throws IOException {
                for (Path file : files(settings)) {
                    Files.move(file, file.resolveSibling(file.getFileName() + ".bad"));
                }
            }
        },
        FIRST_FILE {
            @Override
            void apply(StoreSettings settings) throws IOException {
                Files.delete(files(settings).get(0));
            }
        },
        MIDDLE_FILE {
            @Override
            void apply(StoreSettings settings) throws IOException {
                Files.delete(files(settings).get(1));
            }
        },
        LAST_FILE {
            @Override
            void apply(StoreSettings settings) throws IOException {
                Files.delete(last(settings));
            }
        },
        LAST_FILE_EMPTY {
            @Override
            void apply(StoreSettings settings) throws IOException {
                truncate(last(settings), 0);
            }
        },
        LAST_FILE_ZEROED {
            @Override
            void apply(StoreSettings settings) throws IOException {
                overwrite(last(settings), 0, new byte[StoreRig.ENTRIES * StoreSettings.ENTRY_BYTES]);
            }
        },
        MANIFEST {
            @Override
            void apply(StoreSettings settings) throws IOException {
                for (Path file : list(settings.root())) {
                    if (file.getFileName().toString().startsWith("queues.")) {
                        Files.write(file, new byte[0]);
                    }
                }
            }
        },
        MANIFEST_AND_QUEUES {
            @Override
            void apply(StoreSettings settings) throws IOException {
                for (Path file : list(settings.root())) {
                    if (file.getFileName().toString().startsWith("queues.")) {
                        Files.delete(file);
                    }
                }
                delete(settings.queueDirectory());
            }
        },
        CHECKPOINT {
            @Override
            void apply(StoreSettings settings) throws IOException {
                Files.write(settings.root().resolve("checkpoint"), new byte[0]);
            }
        },
        CHECKPOINT_AND_QUEUES {
            @Override
            void apply(StoreSettings settings) throws IOException {
                Files.delete(settings.root().resolve("checkpoint"));
                delete(settings.queueDirectory());
            }
        };

        abstract void apply(StoreSettings settings) throws IOException;

        static Path last(StoreSettings settings) throws IOException {
            List<Path> files = files(settings);
            return files.get(files.size() - 1);
        }

        private static List<Path> files(StoreSettings settings) throws IOException {
            List<Path> files = list(
                    settings.queueDirectory().resolve(NumberedMessage.TOPIC).resolve("2"));
            assertThat(files).hasSizeGreaterThan(2);
            return files;
        }

        static List<Path> list(Path directory) throws IOException {
            try (Stream<Path> files = Files.list(directory)) {
                return files.sorted().toList();
            }
        }

        static void delete(Path directory) throws IOException {
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted((a, b) -> b.compareTo(a)).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void derivedFilesAreRebuiltAfterACrash(Loss loss) throws Exception {
        loss.apply(settings);
        check();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void interruptedBuildOfApacheQueuesIsCompletedAtTheNextStartup(boolean opened) throws Exception {
        StoreRig.open(settings).close();
        Loss.MANIFEST_AND_QUEUES.apply(settings);
        markAsApacheStore(settings);
        StoreLoader.Opened interrupted = new StoreLoader(settings.layout(), false).open();
        interrupted.queues().write(sent.get(MESSAGES / 2).physicalOffset(0));
        interrupted.queues().close();
        interrupted.log().close();
        if (opened) {
            Files.createFile(settings.root().resolve("abort"));
        }
        check();
    }

    /** Makes a directory look like Apache RocketMQ's, whose checkpoint has only times. */
    private static void markAsApacheStore(StoreSettings settings) throws IOException {
        long later = Clock.system().wallMillis() + 60_000;
        ByteBuffer times =
                ByteBuffer.allocate(4096).putLong(later).putLong(later).putLong(later);
        Files.write(settings.root().resolve("checkpoint"), times.array());
    }

    @Test
    void apacheMessageMayHaveZerosInItsProperties() throws Exception {
        StoreSettings apache = StoreRig.settings(root.resolve("theirs"));
        List<String> bodies = List.of("a", "b", "c");
        List<Long> ends = new ArrayList<>();
        try (MessageStore store = StoreRig.open(apache)) {
            for (String body : bodies) {
                store.append(StoreRig.message("T", 0, body), true).get();
                ends.add(store.logEnd());
            }
        }
        for (long end : ends.subList(1, 3)) {
            overwrite(apache.commitLog().resolve(Segment.name(0)), end - 2, new byte[1]);
        }
        markAsApacheStore(apache);
        try (MessageStore store = StoreRig.open(apache)) {
            assertThat(store.report()).isEmpty();
            assertThat(StoreRig.bodies(store, "T", 0)).isEqualTo(bodies);
        }
        Loss.ALL.apply(apache);
        StoreLoader.Opened interrupted = new StoreLoader(apache.layout(), false).open();
        interrupted.queues().close();
        interrupted.log().close();
        try (MessageStore store = StoreRig.open(apache)) {
            assertThat(StoreRig.bodies(store, "T", 0)).isEqualTo(bodies);
        }
    }

    @Test
    void powerLossDuringAQueueRebuildLosesNothing() throws Exception {
        StoreRig.open(settings).close();
        Loss.ALL.apply(settings);
        for (int seed = 0; seed < 20; seed++) {
            Path directory = root.resolve("again-" + seed);
            StoreRig.copy(crashed, directory);
            FaultyDisk disk = new FaultyDisk(directory);
            StoreLoader.Opened opened =
                    new StoreLoader(StoreRig.settings(disk.root()).layout(), true).open();
            opened.queues().write(opened.log().end());
            Path left = root.resolve("left-" + seed);
            disk.losePower(new SplittableRandom(seed), left);
            opened.queues().close();
            opened.log().close();
            try (MessageStore store = StoreRig.open(StoreRig.settings(left))) {
                check(store);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void derivedFilesAreRebuiltAfterACleanShutdown(Loss loss) throws Exception {
        StoreRig.open(settings).close();
        loss.apply(settings);
        check();
    }
}

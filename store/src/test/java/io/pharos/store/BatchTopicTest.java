package io.pharos.store;

import static io.pharos.store.TwinTopics.BATCH;
import static io.pharos.store.TwinTopics.PLAIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.protocol.internal.message.BodyCodec;
import io.pharos.protocol.internal.message.InnerBatch;
import io.pharos.protocol.message.BatchBody;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.batch.StoredBody;
import io.pharos.store.log.Segment;
import io.pharos.suite.internal.Soak;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.ManualClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag(Tags.SCALED)
class BatchTopicTest {
    @TempDir
    Path directory;

    private final ManualClock clock = new ManualClock();

    static LongStream seeds() {
        return Soak.seeds(1, 40);
    }

    private StoreSettings settings(String name) {
        return StoreRig.settings(directory.resolve(name)).withKeyIndex(new KeyIndexSettings(true, 1_000, 100_000));
    }

    private MessageStore open(String name) throws IOException {
        return TwinTopics.open(settings(name), clock);
    }

    private Appended send(TwinTopics twins, MessageStore store, int batches) {
        Appended last = null;
        for (int i = 0; i < batches; i++) {
            clock.advance(Duration.ofMillis(i % 3));
            last = twins.send(store);
        }
        return last;
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void bothTypesGiveTheSameResultsThroughRestartsCrashesAndLostIndexes(long seed) throws Exception {
        TwinTopics twins = new TwinTopics(seed);
        try (MessageStore store = open("store")) {
            send(twins, store, 70);
            twins.compare(store, 0);
            assertThat(store.checkpoint()).isTrue();
            send(twins, store, 50);
            twins.compare(store, 0);
            StoreRig.copy(directory.resolve("store"), directory.resolve("killed"));
        }
        assertThat(directory.resolve("store/consumequeue").toFile().list()).containsExactly(PLAIN);
        try (MessageStore killed = open("killed")) {
            twins.compare(killed, 0);
        }
        for (String lost : List.of(
                "index", "batchconsumequeue/batch/0/" + Segment.name(46 * StoreRig.ENTRIES), "batchconsumequeue")) {
            delete(directory.resolve("store").resolve(lost));
            try (MessageStore store = open("store")) {
                send(twins, store, 5);
                twins.compare(store, 0);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void slaveNeedsNoTopicTableAndTruncatesWholeBatches(long seed) throws Exception {
        TwinTopics twins = new TwinTopics(seed);
        try (MessageStore master = open("master");
                MessageStore slave = StoreRig.open(settings("slave"), clock)) {
            slave.log().fence("a slave");
            Appended kept = send(twins, master, 40);
            send(twins, master, 40);
            copyLog(master, slave);
            assertThat(slave.checkpoint()).isTrue();

            slave.log().truncate(kept.endOffset());
            assertThat(slave.maxOffset(BATCH, 0)).isEqualTo(kept.queueOffset() + kept.count());
            copyLog(master, slave);

            slave.batchBy(BATCH::equals, 1 << 20);
            twins.compare(slave, 0);
        }
    }

    private static void copyLog(MessageStore master, MessageStore slave) throws IOException {
        while (slave.logEnd() < master.logEnd()) {
            ByteBuffer bytes = ByteBuffer.allocate((int) (StoreRig.SEGMENT - slave.logEnd() % StoreRig.SEGMENT));
            master.log().read(slave.logEnd(), bytes);
            slave.log().append(slave.logEnd(), bytes.flip());
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void bothTypesGiveTheSameResultsFromTieredStorage(long seed) throws Exception {
        TwinTopics twins = new TwinTopics(seed);
        try (MessageStore store = open("store");
                TieredStore tier = new TieredStore(store, directory, 1)) {
            for (int window = 0; window < 4; window++) {
                send(twins, store, 40);
                tier.upload(topic -> 1);
            }
            long lastSegment = store.logEnd() / StoreRig.SEGMENT * StoreRig.SEGMENT;
            await().until(() -> {
                store.checkpoint();
                store.deleteExpired();
                return store.logStart() >= lastSegment - StoreRig.SEGMENT;
            });

            assertThat(store.minOffset(BATCH, 0)).isZero();
            twins.compare(store, 0);
        }
    }

    @Test
    void recordHasApachesFormatAndTheProducersBytes() throws Exception {
        try (MessageStore store = open("store")) {
            TwinTopics.append(store, BATCH, events(0, 7, "a"), false);
            ByteBuffer batch = TwinTopics.encode(events(7, 100, "a"));
            ByteBuffer packed = BodyCodec.compress(BodyCodec.ZSTD, batch);
            Message shared = new Message(BATCH, 0, 0, 0, 5, StoreRig.PRODUCER, 0, 0, "", batch);
            Appended appended = store.appendIfPlain(shared, new StoredBody(BodyCodec.ZSTD, packed), List.of(), true)
                    .join();

            Found found = store.read(BATCH, 0, 7, MessageStore.WHOLE_BATCHES, 1 << 20, code -> code == 'a');
            MessageRecord record = StoreRig.records(found).get(0).copy();
            found.release();
            assertThat(record.sysFlag()).isEqualTo(0x2C1);
            assertThat(record.body()).isEqualTo(packed);
            Map<String, String> properties = MessageProperties.parse(record.properties());
            assertThat(properties).containsEntry("INNER_NUM", "100").containsEntry("TAGS", "a");
            assertThat(Long.parseLong(properties.get("INNER_BASE"))).isEqualTo(7);
            assertThat(appended.physicalOffset(99)).isEqualTo(record.physicalOffset() + 99);
            assertThat(store.recordAt(record.physicalOffset() + 100)).isEmpty();

            assertThat(store.checkpoint()).isTrue();
            ByteBuffer entry = ByteBuffer.allocate(46)
                    .putLong(record.physicalOffset())
                    .putInt(record.size())
                    .putLong('a')
                    .putLong(record.storeMillis())
                    .putLong(7)
                    .putShort((short) 100)
                    .putInt(-1)
                    .putInt(0);
            assertThat(ByteBuffer.wrap(Files.readAllBytes(queueFile("store")), 46, 46))
                    .isEqualTo(entry.flip());
        }
    }

    @Test
    void membersHaveIdsOfTheirOwnHoweverWellTheyCompress() throws Exception {
        BatchBody.Part same = events(0, 1, "a").get(0);
        ByteBuffer batch =
                TwinTopics.encode(Stream.generate(() -> same).limit(600).toList());
        StoredBody packed = new StoredBody(BodyCodec.ZSTD, BodyCodec.compress(BodyCodec.ZSTD, batch));
        try (MessageStore store = open("store")) {
            Message shared = new Message(BATCH, 0, 0, 0, 5, StoreRig.PRODUCER, 0, 0, "", batch);
            Appended appended =
                    store.appendIfPlain(shared, packed, List.of(), true).join();

            assertThat(packed.bytes().remaining()).isLessThan(200);
            assertThat(appended.physicalOffset(599)).isLessThan(appended.endOffset());
            assertThat(store.recordAt(appended.physicalOffset(599))
                            .orElseThrow()
                            .queueOffset())
                    .isEqualTo(599);
        }
    }

    @Test
    void batchOfMoreMessagesThanAnEntryCountsIsSplit() throws Exception {
        try (MessageStore store = TwinTopics.open(settings("store").withSizes(8 << 20, 50), clock)) {
            Appended appended = TwinTopics.append(store, BATCH, events(0, 40_000, "a"), false);

            assertThat(appended.count()).isEqualTo(40_000);
            assertThat(store.entries(BATCH, 0, 0, 100)).hasSizeBetween(2, 20);
            assertThat(StoreRig.body(
                            store.recordAt(appended.physicalOffset(39_999)).orElseThrow()))
                    .isEqualTo("event 39999");
        }
    }

    @Test
    void threadThatMustNotBlockUnpacksNoLargeBatchButServesItOnceItIsUnpacked() throws Exception {
        try (MessageStore store = open("store")) {
            Appended appended = TwinTopics.append(store, BATCH, events(0, 500, "a"), false);
            store.minOffset(BATCH, 0);

            Found whole = store.readFromMemory(BATCH, 0, 0, MessageStore.WHOLE_BATCHES, 1 << 20, TagFilter.ALL);
            assertThat(whole.messages()).isEqualTo(500);
            whole.release();
            assertThat(store.readFromMemory(BATCH, 0, 0, 8, 1 << 20, TagFilter.ALL))
                    .isNull();
            assertThat(store.isInMemory(appended.physicalOffset(0)) || store.isInMemory(appended.physicalOffset(9)))
                    .isFalse();

            store.read(BATCH, 0, 0, 8, 1 << 20, TagFilter.ALL).release();
            Found next = store.readFromMemory(BATCH, 0, 8, 8, 1 << 20, TagFilter.ALL);
            assertThat(next.next()).isEqualTo(16);
            next.release();
        }
    }

    @Test
    void responsesThatAreNotReleasedShrinkTheNextOnes() throws Exception {
        try (MessageStore store = open("store")) {
            store.batchBy(BATCH::equals, 100_000);
            TwinTopics.append(store, BATCH, events(0, 500, "a"), false);
            Found held = store.read(BATCH, 0, 0, MessageStore.NO_COUNT_LIMIT, 1 << 20, TagFilter.ALL);

            assertThat(List.of(held.messages(), messagesOfARead(store))).containsExactly(500, 1);
            held.release();
            assertThat(messagesOfARead(store)).isEqualTo(32);
        }
    }

    private static int messagesOfARead(MessageStore store) throws IOException {
        Found found = store.read(BATCH, 0, 0, 32, 1 << 20, TagFilter.ALL);
        found.release();
        return found.messages();
    }

    @Test
    void corruptBatchIsReportedWithAllItsMembersAndKeepsTheirOffsets() throws Exception {
        Appended corrupt;
        try (MessageStore store = open("store")) {
            TwinTopics.append(store, BATCH, events(0, 10, "a"), false);
            corrupt = TwinTopics.append(store, BATCH, events(10, 20, "a"), false);
            TwinTopics.append(store, BATCH, events(30, 10, "a"), false);
        }
        overwrite(directory.resolve("store/commitlog").resolve(Segment.name(0)), corrupt.physicalOffset(0) + 120, 8);
        List<Long> intact = LongStream.concat(LongStream.range(0, 10), LongStream.range(30, 40))
                .boxed()
                .toList();

        try (MessageStore store = open("store")) {
            assertThat(StoreRig.all(store, BATCH, 0))
                    .map(MessageRecord::queueOffset)
                    .isEqualTo(intact);
            assertThat(store.damagedMessages()).isEqualTo(20);
            assertThat(store.recordAt(corrupt.physicalOffset(5))).isEmpty();
        }
        delete(directory.resolve("store/batchconsumequeue"));
        try (MessageStore rebuilt = open("store")) {
            assertThat(rebuilt.report()).anyMatch(line -> line.contains("lost its messages from offset 10 to 29"));
            assertThat(StoreRig.all(rebuilt, BATCH, 0))
                    .map(MessageRecord::queueOffset)
                    .isEqualTo(intact);
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void lostEntriesFailTheirReadsUntilARestartRebuildsThem(long seed) throws Exception {
        int lost = 1 + new Random(seed).nextInt(20);
        try (MessageStore store = open("store")) {
            IntStream.range(0, 70).forEach(i -> TwinTopics.append(store, BATCH, events(3 * i, 3, "a"), false));
        }
        overwrite(queueFile("store"), 46L * lost, 46 * 25);

        try (MessageStore store = open("store")) {
            for (int offset = 0; offset < 210; offset++) {
                long from = offset;
                if (offset / 3 >= lost && offset / 3 < lost + 25) {
                    assertThatThrownBy(() -> store.read(BATCH, 0, from, 1, 1, TagFilter.ALL))
                            .hasMessageContaining("restart the broker");
                } else {
                    Found found = store.read(BATCH, 0, from, 1, 1, TagFilter.ALL);
                    assertThat(StoreRig.records(found)).map(StoreRig::body).containsExactly("event " + offset);
                    found.release();
                }
            }
        }
        try (MessageStore store = open("store")) {
            assertThat(StoreRig.all(store, BATCH, 0)).hasSize(210);
        }
    }

    /** Apache RocketMQ stores a single message of a batch topic as an ordinary record. */
    @Test
    void queueOfUnmarkedRecordsIsConvertedAlsoIfACrashInterruptsThat() throws Exception {
        List<String> bodies = new ArrayList<>();
        try (MessageStore store = StoreRig.open(settings("store"), clock)) {
            TwinTopics.append(store, BATCH, events(0, 120, "a"), false);
            assertThat(store.checkpoint()).isTrue();
            TwinTopics.append(store, BATCH, events(120, 5, "a"), false);
            StoreRig.copy(directory.resolve("store/consumequeue/batch/0"), directory.resolve("before"));

            store.batchBy(BATCH::equals, 1 << 20);
            TwinTopics.append(store, BATCH, events(125, 50, "a"), false);
            IntStream.range(0, 175).forEach(i -> bodies.add("event " + i));
            assertThat(StoreRig.bodies(store, BATCH, 0)).isEqualTo(bodies);
            StoreRig.copy(directory.resolve("store"), directory.resolve("early"));
            StoreRig.copy(directory.resolve("store"), directory.resolve("late"));
        }
        for (String name : List.of("early", "late")) {
            StoreRig.copy(directory.resolve("before"), directory.resolve(name + "/consumequeue/batch/0"));
        }
        delete(directory.resolve("early/batchconsumequeue/batch/0").resolve(Segment.name(46 * 100)));
        delete(directory.resolve("late/consumequeue/batch/0").resolve(Segment.name(0)));

        for (String name : List.of("store", "early", "late")) {
            try (MessageStore store = open(name)) {
                assertThat(StoreRig.bodies(store, BATCH, 0)).as(name).isEqualTo(bodies);
            }
            assertThat(directory.resolve(name + "/consumequeue/batch/0")).doesNotExist();
        }
    }

    @Test
    void deletedBatchTopicCanReturnAsAnOrdinaryOneAndCopiesLoseTheFlag() throws Exception {
        try (MessageStore store = open("store")) {
            store.append(StoreRig.message(BATCH, 0, "single"), true).join();
            Message copy = StoreRig.all(store, BATCH, 0).get(0).toMessage();
            TwinTopics.append(store, BATCH, events(0, 50, "a"), false);
            assertThat(store.checkpoint()).isTrue();
            store.deleteQueues(BATCH, () -> {});
            store.batchBy(topic -> false, 1 << 20);

            store.append(copy, true).join();
            assertThat(StoreRig.all(store, BATCH, 0))
                    .singleElement()
                    .matches(record -> (record.sysFlag() & InnerBatch.FLAGS) == 0);
        }
        assertThat(directory.resolve("store/batchconsumequeue")).isEmptyDirectory();
    }

    @Test
    void retentionDeletesQueueFilesAndKeepsTheOffsets() throws Exception {
        TwinTopics twins = new TwinTopics(5);
        long min;
        try (MessageStore store = open("store")) {
            send(twins, store, 200);
            await().until(() -> {
                clock.advance(Duration.ofDays(1));
                store.checkpoint();
                store.deleteExpired();
                return store.logEnd() - store.logStart() <= StoreRig.SEGMENT && !Files.exists(queueFile("store"));
            });
            min = store.minOffset(BATCH, 0);
            assertThat(store.read(BATCH, 0, 0, 1, 1, TagFilter.ALL).next())
                    .isEqualTo(min)
                    .isPositive();
        }
        try (MessageStore store = open("store")) {
            assertThat(store.report()).isEmpty();
            assertThat(store.minOffset(BATCH, 0)).isEqualTo(min);
            send(twins, store, 3);
            assertThat(StoreRig.all(store, BATCH, 0)).hasSize((int) (store.maxOffset(PLAIN, 0) - min));
        }
    }

    private static List<BatchBody.Part> events(int first, int count, String tag) {
        return IntStream.range(first, first + count)
                .mapToObj(i -> new BatchBody.Part(
                        0,
                        "UNIQ_KEY\u0001" + (1_000_000_000_000_000L + i) + "\u0002TAGS\u0001" + tag,
                        StoreRig.message(BATCH, 0, "event " + i).body()))
                .toList();
    }

    private Path queueFile(String store) {
        return directory.resolve(store + "/batchconsumequeue/batch/0").resolve(Segment.name(0));
    }

    private static void overwrite(Path file, long position, int bytes) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.allocate(bytes), position);
        }
    }

    private static void delete(Path path) throws IOException {
        try (Stream<Path> all = Files.walk(path)) {
            for (Path file : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}

package io.pharos.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.file.DiskSpace;
import io.pharos.store.index.RecordKeys;
import io.pharos.store.queue.QueueKey;
import io.pharos.store.tier.CatalogChange;
import io.pharos.store.tier.CorruptPackException;
import io.pharos.store.tier.ObjectCatalog;
import io.pharos.store.tier.Pack;
import io.pharos.store.tier.PackName;
import io.pharos.store.tier.PackReader;
import io.pharos.store.tier.TierReader;
import io.pharos.suite.internal.Soak;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.ManualClock;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag(Tags.SCALED)
class TieredStoreTest {
    private static final long GIB = 1L << 30;

    @TempDir
    Path directory;

    private final ManualClock clock = new ManualClock();

    static LongStream seeds() {
        return Soak.seeds(1, 30);
    }

    private StoreSettings settings(int segmentBytes) {
        return StoreRig.settings(directory.resolve("store"))
                .withSizes(segmentBytes, 1_000)
                .withKeyIndex(new KeyIndexSettings(true, 1_000, 100_000));
    }

    /** Dense and sparse queues, eleven retentions that change, and records from no body to more than a block. */
    @ParameterizedTest
    @MethodSource("seeds")
    void packsReturnTheRecordsOfTheLogByOffsetTimeAndPosition(long seed) throws Exception {
        Random random = new Random(seed);
        try (MessageStore store = StoreRig.open(settings(1 << 20), clock);
                TieredStore tier = new TieredStore(store, directory, 0)) {
            Set<QueueKey> queues = new HashSet<>();
            for (int window = 0; window < 12; window++) {
                for (int left = random.nextInt(300); left >= 0; left--) {
                    QueueKey queue = new QueueKey(
                            "T" + Integer.numberOfTrailingZeros(random.nextInt() | 1024), random.nextInt(2));
                    int length = random.nextInt(200) == 0 ? 300_000 : random.nextInt(4_000);
                    clock.advance(Duration.ofMillis(random.nextInt(3)));
                    store.append(
                                    StoreRig.message(
                                            queue.topic(),
                                            queue.queueId(),
                                            Long.toString(random.nextLong()).repeat(length / 20)),
                                    true)
                            .get();
                    queues.add(queue);
                }
                int shift = window / 5;
                tier.upload(topic -> (Integer.parseInt(topic.substring(1)) + shift) % 11);
            }
            assertThat(tier.catalog.packs().stream()
                            .collect(Collectors.groupingBy(Pack::from))
                            .values())
                    .allMatch(packs -> packs.size() <= 8);
            for (QueueKey queue : queues) {
                List<MessageRecord> records = StoreRig.all(store, queue.topic(), queue.queueId());
                Collections.shuffle(records, random);
                for (MessageRecord record : records) {
                    assertThat(tier.reader
                                    .read(queue, record.queueOffset())
                                    .get(0)
                                    .bytes())
                            .isEqualTo(record.bytes());
                    assertThat(tier.reader.firstSince(queue, 0, record.storeMillis()))
                            .isEqualTo(store.offsetByTime(queue.topic(), queue.queueId(), record.storeMillis(), true));
                    assertThat(tier.reader.recordAt(record.physicalOffset()).bytes())
                            .isEqualTo(record.bytes());
                    assertThat(tier.reader.recordAt(record.physicalOffset() + 1))
                            .isNull();
                }
                assertThat(tier.reader.read(queue, records.size())).isEmpty();
                assertThat(tier.reader.firstSince(queue, 0, clock.wallMillis() + 1))
                        .isEqualTo(-1);
            }
        }
    }

    @Test
    void aQuietQueueNeedsOnlyItsOwnPacks() throws Exception {
        QueueKey quiet = new QueueKey("T", 1);
        try (MessageStore store = StoreRig.open(settings(1 << 20), clock);
                TieredStore tier = new TieredStore(store, directory, 0)) {
            for (int window = 0; window <= 40; window++) {
                store.append(StoreRig.message("T", window % 20 == 0 ? 1 : 0, "m" + window), true)
                        .get();
                tier.upload(topic -> 1);
            }
            ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
            tier.catalog.writeTo(snapshot);
            ObjectCatalog restored = ObjectCatalog.readFrom(new ByteArrayInputStream(snapshot.toByteArray()));
            Pack first = restored.packs().get(0);
            TierReader reader = tier.readerOf(restored, clock);
            for (int offset : List.of(1, 0, 2)) {
                assertThat(StoreRig.body(reader.messageAt(quiet, offset))).isEqualTo("m" + 20 * offset);
            }
            assertThat(directory.resolve("indexes").toFile().list()).hasSize(3);

            restored.apply(new CatalogChange.Expire(first, tier.packs.spans(first)), 0);
            assertThat(StoreRig.body(reader.read(quiet, 1).get(0))).isEqualTo("m20");
            assertThat(reader.endOffset(quiet)).isEqualTo(3);
            assertThat(directory.resolve("indexes").toFile().list()).hasSize(3);
        }
    }

    @Test
    void aKeySearchReportsTheUnsearchedRange() throws Exception {
        try (MessageStore store = StoreRig.open(settings(1 << 20), clock);
                TieredStore tier = new TieredStore(store, directory, 0, clock)) {
            for (int window = 0; window < 20; window++) {
                store.append(StoreRig.message("T", 0, "m"), true).get();
                tier.upload(topic -> 1);
                clock.advance(Duration.ofSeconds(1));
            }
            List<Long> found = new ArrayList<>();
            TierReader.KeyCandidates slowly = record -> {
                clock.advance(Duration.ofSeconds(1));
                found.add(record.queueOffset());
            };
            int hash = RecordKeys.ofTag("T", "tag");
            long rest = tier.reader.findByKey("T", new int[] {hash}, 0, Long.MAX_VALUE, Long.MAX_VALUE, slowly);
            assertThat(rest).isEqualTo(store.storeTime("T", 0, 19 - found.size()));
            assertThat(tier.reader.findByKey("T", new int[] {hash}, 0, rest, Long.MAX_VALUE, slowly))
                    .isEqualTo(-1);
            assertThat(found).hasSize(20).doesNotHaveDuplicates();
        }
    }

    /** Each queue has several blocks, and the pack has them in another order than the log. */
    @Test
    void keySearchReturnsTheNewestMessagesAsOnTheLocalDisk() throws Exception {
        try (MessageStore store = StoreRig.open(settings(1 << 20), clock);
                TieredStore tier = new TieredStore(store, directory, 1)) {
            for (int queueId : List.of(1, 0, 2, 0)) {
                for (int i = 0; i < 32; i++) {
                    store.append(StoreRig.message("T", queueId, "x".repeat(20_000)), true)
                            .get();
                }
            }
            long end = store.logEnd();
            List<Integer> limits = List.of(1, 32, 40, 100, 200);
            List<List<Long>> local =
                    limits.stream().map(limit -> tagged(store, limit)).toList();
            for (int i = 0; i < 2; i++) {
                store.append(StoreRig.message("Filler", 0, "x".repeat(600_000)), true)
                        .get();
            }
            tier.upload(topic -> 1);
            await().until(() -> store.logStart() >= end);

            assertThat(limits).map(limit -> tagged(store, limit)).isEqualTo(local);
            assertThat(local).map(List::size).containsExactly(1, 32, 40, 100, 128);
        }
    }

    private static List<Long> tagged(MessageStore store, int limit) {
        return store.find(new KeyQuery("T", "tag", true, limit, 0, Long.MAX_VALUE)).messages().stream()
                .map(MessageRecord::physicalOffset)
                .toList();
    }

    @Test
    void indexesSpanPages() throws Exception {
        try (MessageStore store = StoreRig.open(settings(8 << 20), clock);
                TieredStore tier = new TieredStore(store, directory, 0)) {
            int messages = 17_100;
            for (int i = 0; i < messages; i++) {
                store.append(StoreRig.message("T", i % 300, "m"), true).get();
            }
            tier.upload(topic -> 1);
            for (int queueId : List.of(0, 255, 256, 299)) {
                List<MessageRecord> records = tier.reader.read(new QueueKey("T", queueId), 56);
                assertThat(records).map(MessageRecord::queueId).containsExactly(queueId);
                assertThat(tier.reader.recordAt(records.get(0).physicalOffset()).bytes())
                        .isEqualTo(records.get(0).bytes());
            }
            Set<Long> tagged = new HashSet<>();
            tier.reader.findByKey(
                    "T",
                    new int[] {RecordKeys.ofTag("T", "tag")},
                    0,
                    Long.MAX_VALUE,
                    Long.MAX_VALUE,
                    record -> tagged.add(record.physicalOffset()));
            assertThat(tagged).hasSize(messages);
        }
    }

    @Test
    void aChecksumCoversEveryByteOfAPack() throws Exception {
        try (MessageStore store = StoreRig.open(settings(StoreRig.SEGMENT), clock);
                TieredStore tier = new TieredStore(store, directory, 0)) {
            store.append(StoreRig.message("T", 0, "body"), true).get();
            tier.upload(topic -> 1);
            Pack pack = tier.catalog.packs().get(0);
            PackReader.verify(tier.objects, pack);
            Path file = directory.resolve("bucket").resolve(pack.key());
            byte[] intact = Files.readAllBytes(file);
            for (int at = 0; at < intact.length; at++) {
                byte[] wrong = intact.clone();
                wrong[at] ^= 4;
                Files.write(file, wrong);
                assertThatThrownBy(() -> PackReader.verify(tier.objects, pack))
                        .isInstanceOf(CorruptPackException.class);
            }
        }
    }

    @Test
    void fullDiskRejectsSendsInsteadOfDeletingWhatIsNotUploaded() throws Exception {
        AtomicReference<DiskSpace.Use> use = new AtomicReference<>(new DiskSpace.Use(0, GIB));
        try (MessageStore store = MessageStore.open(
                        settings(StoreRig.SEGMENT),
                        RetentionSettings.DEFAULT,
                        ReadLimits.DEFAULT,
                        GIB,
                        clock,
                        (topic, queue, next) -> {},
                        path -> use.get());
                TieredStore tier = new TieredStore(store, directory, 1)) {
            Message message = StoreRig.message("T", 0, "x".repeat(10_000));
            for (int i = 0; i < 10; i++) {
                store.append(message, true).get();
            }
            clock.advance(Duration.ofDays(10));
            use.set(new DiskSpace.Use(95_000, 5_000));
            await().until(() -> store.refusal().isPresent());
            assertThatThrownBy(() -> store.append(message, true)).hasMessageContaining("stay until they are uploaded");
            assertThat(store.logStart()).isZero();

            tier.upload(topic -> 1_000);
            await().until(() -> store.logStart() > 0);
            assertThat(store.log().lacksUnexpired()).isFalse();
            assertThat(StoreRig.bodies(store, "T", 0)).hasSize(10);
        }
    }

    @Test
    void uploadedSegmentsStayWhileTheyMustBeLocal() throws Exception {
        try (MessageStore store = StoreRig.open(settings(StoreRig.SEGMENT), clock);
                TieredStore tier = new TieredStore(store, directory, 1)) {
            AtomicInteger checks = new AtomicInteger();
            store.localTier().keepLocal(() -> {
                checks.incrementAndGet();
                return Duration.ofHours(1).toMillis();
            });
            for (int i = 0; i < 2; i++) {
                store.append(StoreRig.message("T", 0, "x".repeat(40_000)), true).get();
            }
            assertThat(store.checkpoint()).isTrue();
            tier.upload(topic -> 1);
            int before = checks.get();
            await().until(() -> checks.get() > before + 2);
            assertThat(store.logStart()).isZero();

            clock.advance(Duration.ofHours(1).plusMillis(1));
            await().until(() -> store.logStart() > 0);
        }
    }

    @Test
    void clockJumpDeletesNoSegmentThatMustBeLocal() throws Exception {
        try (MessageStore store = StoreRig.open(settings(StoreRig.SEGMENT), clock);
                TieredStore tier = new TieredStore(store, directory, 1)) {
            store.expiry().holdClockJumps(Duration.ofDays(1));
            AtomicInteger checks = new AtomicInteger();
            store.localTier().keepLocal(() -> {
                checks.incrementAndGet();
                return Duration.ofHours(1).toMillis();
            });
            for (int i = 0; i < 2; i++) {
                store.append(StoreRig.message("T", 0, "x".repeat(40_000)), true).get();
            }
            assertThat(store.checkpoint()).isTrue();
            tier.upload(topic -> 1);

            clock.jumpWallTo(clock.wallMillis() + Duration.ofHours(2).toMillis());
            int before = checks.get();
            await().until(() -> checks.get() > before + 2 || store.logStart() > 0);
            assertThat(store.logStart()).isZero();

            clock.advance(Duration.ofHours(1).plusMillis(1));
            await().until(() -> store.logStart() > 0);
        }
    }

    @Test
    void corruptRecordIsLeftOutAsALocalReadWould() throws Exception {
        try (MessageStore store = StoreRig.open(settings(StoreRig.SEGMENT), clock);
                TieredStore tier = new TieredStore(store, directory, 1)) {
            for (String body : List.of("first", "second", "third")) {
                store.append(StoreRig.message("T", 0, body), true).get();
            }
            for (int i = 0; i < 2; i++) {
                store.append(StoreRig.message("Filler", 0, "x".repeat(40_000)), true)
                        .get();
            }
            Path segment = directory.resolve("store/commitlog/00000000000000000000");
            try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
                file.write(
                        ByteBuffer.allocate(1),
                        Files.readString(segment, StandardCharsets.ISO_8859_1).indexOf("second"));
            }
            tier.upload(topic -> 1);
            await().until(() -> store.logStart() > 0);
            assertThat(StoreRig.bodies(store, "T", 0)).containsExactly("first", "third");
            assertThat(store.read("T", 0, 1, 1, 1 << 20, TagFilter.ALL))
                    .extracting(Found::messages, Found::next)
                    .containsExactly(0, 2L);
        }
    }

    /** As on a replica that has moved its log to its master's start, and has not installed the master's state yet. */
    @Test
    void outdatedCatalogFailsReadsInsteadOfSkippingMessages() throws Exception {
        try (MessageStore store = StoreRig.open(settings(StoreRig.SEGMENT), clock);
                TieredStore tier = new TieredStore(store, directory, 1)) {
            store.append(StoreRig.message("T", 0, "listed"), true).get();
            tier.upload(topic -> 1);
            ObjectCatalog outdated = tier.catalog.copy();
            for (String topic : List.of("T", "Unlisted", "Filler")) {
                store.append(StoreRig.message(topic, 0, "x".repeat(25_000)), true)
                        .get();
            }
            tier.upload(topic -> 1);
            await().until(() -> store.logStart() > 0);

            TierReader reader = tier.readerOf(outdated, clock);
            store.localTier().attach(reader, outdated::uploadedTo, 1);
            assertThat(store.read("T", 0, 0, 1, 1 << 20, TagFilter.ALL).messages())
                    .isOne();
            assertThatThrownBy(() -> store.read("T", 0, 1, 1, 1 << 20, TagFilter.ALL))
                    .hasMessageContaining("before its commit log starts");
            assertThatThrownBy(() -> store.read("Unlisted", 0, 0, 1, 1 << 20, TagFilter.ALL))
                    .hasMessageContaining("before its commit log starts");
        }
    }

    @Test
    void catalogOf100TibIsSmallAndSurvivesItsEncoding() throws Exception {
        long window = 512L << 20;
        List<Pack> packs = LongStream.range(0, 100 * 2_048)
                .mapToObj(i ->
                        new Pack(new PackName(0, i * window, i, 72), (i + 1) * window, i, i, -1, window, 100, 10, 0))
                .toList();
        ObjectCatalog catalog = new ObjectCatalog();
        catalog.apply(new CatalogChange.Claim(new ObjectCatalog.Identity("store", 0)), 0);
        catalog.apply(new CatalogChange.Commit(0, packs.size() * window, packs, List.of()), 0);
        assertThat(catalog.packs()).as("committed without an intent").isEmpty();
        catalog.apply(new CatalogChange.Intent(packs.stream().map(Pack::key).toList(), 0), 0);
        catalog.apply(new CatalogChange.Commit(0, packs.size() * window, packs, List.of()), 0);

        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        catalog.writeTo(bytes);
        ObjectCatalog read = ObjectCatalog.readFrom(new ByteArrayInputStream(bytes.toByteArray()));
        assertThat(read.packs().equals(packs)).isTrue();
        assertThat(read.storedBytes()).isEqualTo(100L << 40);
        assertThat(read.heapBytes()).isLessThan(25L << 20);
    }
}

package io.pharos.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.base.Clock;
import io.pharos.protocol.message.Message;
import io.pharos.store.log.RawBatch;
import io.pharos.store.replica.AckPolicy;
import io.pharos.store.replica.LogBase;
import io.pharos.testkit.ManualClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplicaLogTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    @TempDir
    private Path directory;

    private StoreSettings settings(String name) {
        return StoreRig.settings(directory.resolve(name));
    }

    private static MessageStore slave(StoreSettings settings) throws IOException {
        MessageStore store = StoreRig.open(settings);
        store.log().fence("slave");
        return store;
    }

    private static MessageStore unconfirmed(StoreSettings settings) throws IOException {
        return MessageStore.openUnconfirmed(
                settings,
                RetentionSettings.DEFAULT,
                ReadLimits.DEFAULT,
                1L << 30,
                Clock.system(),
                (topic, queue, next) -> {});
    }

    private static CompletableFuture<Appended> send(MessageStore store, int queue, String body) {
        return store.append(
                new Message("T", queue, 0, 0, 1, StoreRig.PRODUCER, 0, 0, "KEYS\u0001key", UTF_8.encode(body)), true);
    }

    private static void copy(MessageStore from, MessageStore to, Random random) throws IOException {
        while (to.logEnd() < from.logEnd()) {
            ByteBuffer bytes = ByteBuffer.allocate(1 + random.nextInt(9_000));
            from.log().read(to.logEnd(), bytes);
            to.log().append(to.logEnd(), bytes.flip());
        }
        to.log().flush();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void copyInArbitraryChunksHasTheSameQueues(boolean sync) throws IOException {
        Random random = new Random(1);
        try (MessageStore master = StoreRig.open(settings("master"));
                MessageStore slave = slave(settings("slave").withSyncFlush(sync))) {
            for (int i = 0; i < 400; i++) {
                send(master, i % 3, i + "x".repeat(random.nextInt(2_000))).join();
            }
            copy(master, slave, random);
            for (int queue = 0; queue < 3; queue++) {
                assertThat(StoreRig.bodies(slave, "T", queue))
                        .isEqualTo(StoreRig.bodies(master, "T", queue))
                        .hasSizeGreaterThan(130);
            }
            assertThatThrownBy(() -> send(slave, 0, "refused").join()).hasMessage("slave");
            slave.log().fence(null);
            assertThat(send(slave, 0, "promoted").join().queueOffset()).isEqualTo(134);
        }
    }

    /** A broker flushes before each snapshot, on a thread of its own. */
    @Test
    void flushDuringATruncationEnds() throws Exception {
        try (MessageStore master = StoreRig.open(settings("master"));
                MessageStore slave = slave(settings("slave").withSyncFlush(true))) {
            send(master, 0, "kept").join();
            long kept = master.logEnd();
            send(master, 0, "lost").join();
            for (int round = 0; round < 20; round++) {
                copy(master, slave, new Random(1));
                FutureTask<Long> flushes = new FutureTask<>(() -> {
                    while (slave.log().end() > kept) {
                        slave.log().flush();
                    }
                    return slave.log().flushed();
                });
                new Thread(flushes).start();
                try {
                    slave.log().truncate(kept);
                    assertThat(flushes.get(30, TimeUnit.SECONDS)).isEqualTo(kept);
                } finally {
                    flushes.cancel(true);
                }
            }
        }
    }

    @Test
    void skippedRecordsStaySkippedAfterAKill() throws IOException {
        StoreSettings settings = settings("slave");
        try (MessageStore master = StoreRig.open(settings("master"));
                MessageStore slave = slave(settings)) {
            send(master, 0, "deleted").join();
            slave.log().startAt(master.log().base());
            slave.log().skipDeleted(Map.of("T", master.logEnd()));
            copy(master, slave, new Random(1));
            StoreRig.copy(settings.root(), directory.resolve("killed"));
        }
        try (MessageStore killed = slave(settings("killed"))) {
            assertThat(killed.logEnd()).isPositive();
            assertThat(killed.maxOffset("T", 0)).isZero();
        }
    }

    @Test
    void corruptRecordAndOtherSegmentSizeAreRefused() throws IOException {
        try (MessageStore master = StoreRig.open(settings("master"));
                MessageStore slave = slave(settings("slave").withSizes(2 * StoreRig.SEGMENT, 50))) {
            for (int i = 0; i < 100; i++) {
                send(master, 0, "x".repeat(1_000)).join();
            }
            ByteBuffer bytes = ByteBuffer.allocate(2_000);
            master.log().read(0, bytes);
            bytes.flip().put(500, (byte) 'y');
            assertThatThrownBy(() -> slave.log().append(0, bytes)).hasMessageContaining("offset 0 is corrupt");
            assertThat(slave.logEnd()).isZero();
            assertThatThrownBy(() -> copy(master, slave, new Random(1)))
                    .hasMessageContaining("mappedFileSizeCommitLog");
        }
    }

    @Test
    void mutatedBytesAreParsedOrRefused() throws IOException {
        ByteBuffer original = ByteBuffer.allocate(500);
        try (MessageStore master = StoreRig.open(settings("master"))) {
            for (int i = 0; i < 9; i++) {
                send(master, 0, "body").join();
            }
            master.log().read(0, original);
        }
        Random random = new Random(2);
        for (int round = 0; round < 20_000; round++) {
            byte[] bytes = original.array().clone();
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            try {
                assertThat(RawBatch.parse(0, ByteBuffer.wrap(bytes), StoreRig.SEGMENT)
                                .records())
                        .allMatch(record -> StoreRig.body(record).equals("body"));
            } catch (IOException refused) {
                assertThat(refused).hasMessageContaining("offset");
            }
        }
    }

    @Test
    void unconfirmedMessagesStayHiddenAcrossARestart() throws IOException {
        try (MessageStore store = unconfirmed(settings("a"))) {
            store.log().fence(null);
            CompletableFuture<Appended> first = send(store, 0, "first");
            long end = store.logEnd();
            CompletableFuture<Appended> second = send(store, 0, "second");
            assertThat(first).isNotDone();
            assertThat(store.maxOffset("T", 0)).isZero();
            store.log().replicatedTo(end);
            assertThat(first.join().endOffset()).isEqualTo(end);
            assertThat(second).isNotDone();
            assertThat(store.recordAt(end)).isEmpty();
        }
        try (MessageStore store = unconfirmed(settings("a"))) {
            assertThat(StoreRig.bodies(store, "T", 0)).containsExactly("first");
            store.log().replicatedTo(store.logEnd());
            assertThat(StoreRig.bodies(store, "T", 0)).containsExactly("first", "second");
        }
    }

    @Test
    void slowAndMissingReplicasAreReported() throws IOException {
        ManualClock clock = new ManualClock();
        try (MessageStore store = StoreRig.open(settings("a"), clock)) {
            store.log().policy(AckPolicy.REPLICATED, TIMEOUT);
            CompletableFuture<Appended> slow = send(store, 0, "slow");
            assertThat(slow).isNotDone();
            assertThat(store.maxOffset("T", 0)).isZero();
            clock.advance(TIMEOUT);
            assertThat(slow.join().replicated()).isFalse();
            assertThat(store.maxOffset("T", 0)).isEqualTo(1);
            assertThat(slow.join().replicaMissing()).isFalse();
            store.log().policy(AckPolicy.REPLICAS_MISSING, TIMEOUT);
            assertThat(send(store, 0, "missing").join().replicaMissing()).isTrue();
            store.log().policy(AckPolicy.CONFIRMED, TIMEOUT);
            CompletableFuture<Appended> strict = send(store, 0, "strict");
            clock.advance(TIMEOUT);
            assertThatThrownBy(strict::join).hasMessageContaining("did not confirm");
        }
    }

    @Test
    void synchronousMasterHidesWhatItsSlaveLacks() throws IOException {
        try (MessageStore store = StoreRig.open(settings("a"), new ManualClock())) {
            store.log().policy(AckPolicy.REPLICATED, TIMEOUT);
            CompletableFuture<Appended> first = send(store, 0, "first");
            long firstEnd = store.logEnd();
            CompletableFuture<Appended> second = send(store, 0, "second");
            assertThat(store.maxOffset("T", 0)).isZero();

            store.log().replicatedTo(firstEnd + 7);
            assertThat(first).isCompleted();
            assertThat(second).isNotDone();
            assertThat(store.maxOffset("T", 0)).isEqualTo(1);
            assertThat(store.log().confirmed()).as("a record boundary").isEqualTo(firstEnd);

            store.log().policy(AckPolicy.REPLICAS_MISSING, TIMEOUT);
            assertThat(store.maxOffset("T", 0)).isEqualTo(2);
        }
    }

    @Test
    void messageThatNobodyWaitsForIsHiddenOnlyUntilTheTimeout() throws IOException {
        ManualClock clock = new ManualClock();
        try (MessageStore store = StoreRig.open(settings("a"), clock)) {
            store.log().policy(AckPolicy.REPLICATED, TIMEOUT);
            Message message = new Message("T", 0, 0, 0, 1, StoreRig.PRODUCER, 0, 0, "", UTF_8.encode("one-way"));
            assertThat(store.append(message, false)).isCompleted();
            assertThat(store.maxOffset("T", 0)).isZero();

            clock.advance(TIMEOUT);
            await().until(() -> store.maxOffset("T", 0) == 1);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5})
    void truncationRewindsQueuesIndexAndCheckpoint(int seed) throws IOException {
        Random random = new Random(seed);
        List<String> bodies = new ArrayList<>();
        List<Long> offsets = new ArrayList<>();
        StoreSettings settings = settings("a").withSyncFlush(seed == 1);
        try (MessageStore store = StoreRig.open(settings)) {
            for (int round = 0; round < 4; round++) {
                store.log().fence(null);
                for (int i = 0; i < 120; i++) {
                    bodies.add(round + "-" + i + "x".repeat(random.nextInt(2_000)));
                    offsets.add(
                            send(store, 0, bodies.get(bodies.size() - 1)).join().physicalOffset(0));
                }
                assertThat(byKey(store)).isEqualTo(bodies);
                if (random.nextBoolean()) {
                    assertThat(store.checkpoint()).isTrue();
                }
                int keep = seed == round ? 0 : random.nextInt(bodies.size());
                store.log().fence("slave");
                store.log().truncate(offsets.get(keep));
                bodies.subList(keep, bodies.size()).clear();
                offsets.subList(keep, offsets.size()).clear();
                assertThat(StoreRig.bodies(store, "T", 0)).isEqualTo(bodies);
                assertThat(byKey(store)).isEqualTo(bodies);
            }
            StoreRig.copy(settings.root(), directory.resolve("killed"));
        }
        for (String name : List.of("a", "killed")) {
            try (MessageStore store = StoreRig.open(settings(name))) {
                assertThat(StoreRig.bodies(store, "T", 0)).isEqualTo(bodies);
                assertThat(send(store, 0, "next").join().queueOffset()).isEqualTo(bodies.size());
            }
        }
    }

    private static List<String> byKey(MessageStore store) {
        return store.find(new KeyQuery("T", "key", false, 1_000, 0, Long.MAX_VALUE)).messages().stream()
                .map(StoreRig::body)
                .toList();
    }

    @Test
    void recordsAreNotConfirmedWhileTheyAreBeingTruncated() throws IOException {
        try (MessageStore store = unconfirmed(settings("a"))) {
            store.log().fence(null);
            store.log().policy(AckPolicy.LOCAL, TIMEOUT);
            long end = send(store, 0, "kept").join().endOffset();
            store.log().policy(AckPolicy.CONFIRMED, Duration.ofMinutes(1));
            // The truncation fails this append before it removes the record.
            CompletableFuture<Long> confirmedMeanwhile = send(store, 0, "lost").handle((appended, failure) -> {
                store.log().policy(AckPolicy.LOCAL, TIMEOUT);
                return store.log().confirmed();
            });
            store.log().fence("slave");

            store.log().truncate(end);

            assertThat(confirmedMeanwhile).isCompletedWithValue(end);
            assertThat(store.log().confirmed()).isEqualTo(end);
        }
    }

    @Test
    void truncationFailsWaitingAppendsAndSparesHeldBytes() throws IOException {
        try (MessageStore store = unconfirmed(settings("a"))) {
            store.log().fence(null);
            CompletableFuture<Appended> kept = send(store, 0, "kept");
            long end = store.logEnd();
            CompletableFuture<Appended> lost = send(store, 0, "lost");
            store.log().replicatedTo(end);
            store.log().fence("slave");
            Found held = store.read("T", 0, 0, 1, 1_000, TagFilter.ALL);
            store.log().truncate(end);
            assertThat(kept).isCompleted();
            assertThat(lost).isCompletedExceptionally();
            assertThatThrownBy(() -> store.log().truncate(0)).hasMessageContaining("while consumers read");
            assertThatThrownBy(() -> store.log().truncate(1)).hasMessageContaining("no record starts there");
            held.release();
            assertThat(StoreRig.bodies(store, "T", 0)).containsExactly("kept");
        }
    }

    @Test
    void baseKeepsTheOffsetsOfExpiredQueues() throws IOException {
        LogBase base = new LogBase(5L * StoreRig.SEGMENT, Map.of("T", Map.of(0, 1_234L)));
        try (MessageStore store = slave(settings("a"))) {
            store.log().startAt(base);
            assertThat(store.log().base()).isEqualTo(base);
        }
        try (MessageStore store = StoreRig.open(settings("a"))) {
            Appended first = send(store, 0, "first").join();
            assertThat(first.physicalOffset(0)).isEqualTo(base.start());
            assertThat(first.queueOffset()).isEqualTo(1_234);
            assertThat(StoreRig.bodies(store, "T", 0)).containsExactly("first");
        }
    }

    @Test
    void lateDeletionSparesRecreatedQueues() throws IOException {
        try (MessageStore master = StoreRig.open(settings("master"));
                MessageStore slave = slave(settings("slave"))) {
            for (int i = 0; i < 6; i++) {
                send(master, i % 2, "old").join();
            }
            long deletedAt = master.logEnd();
            master.deleteQueues("T", () -> {});
            send(master, 0, "new").join();
            copy(master, slave, new Random(1));
            slave.deleteQueuesBefore("T", deletedAt);
            slave.deleteQueuesBefore("T", deletedAt);
            assertThat(StoreRig.bodies(slave, "T", 0)).containsExactly("new");
            assertThat(slave.hasQueue("T", 1)).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void truncatedDeletionIsUndoneBackToTheMastersDeletion(boolean killed) throws IOException {
        Path root = settings("old").root();
        try (MessageStore master = slave(settings("master"))) {
            try (MessageStore old = StoreRig.open(settings("old"))) {
                send(old, 0, "deleted for good").join();
                old.deleteQueues("T", () -> {});
                IntStream.range(0, 200)
                        .forEach(i -> send(old, i % 2, i + "x".repeat(999)).join());
                copy(old, master, new Random(1));
                master.deleteQueuesBefore("T", old.begun("T"));
                old.append(StoreRig.message("other", 0, "tail"), true).join();
                old.deleteQueues("T", () -> {});
                send(old, 2, "abandoned").join();

                old.log().fence("slave");
                old.log().truncate(master.logEnd());
                if (killed) {
                    StoreRig.copy(root, directory.resolve("killed"));
                }
            }
            try (MessageStore old = slave(settings(killed ? "killed" : "old"))) {
                old.log()
                        .adoptDeletions(
                                master.log().deletedTopics(), master.log().base());
                assertSameQueues(old, master);
                StoreRig.copy(old.settings().root(), directory.resolve("afterwards"));
            }
            try (MessageStore old = slave(settings("afterwards"))) {
                assertSameQueues(old, master);
            }
        }
    }

    private static void assertSameQueues(MessageStore replica, MessageStore master) throws IOException {
        assertThat(replica.log().queues()).isEqualTo(master.log().queues()).hasSize(2);
        assertThat(replica.log().deletedTopics()).isEqualTo(master.log().deletedTopics());
        assertThat(byKey(replica)).isEqualTo(byKey(master)).hasSize(200);
        for (int queue = 0; queue < 2; queue++) {
            assertThat(StoreRig.bodies(replica, "T", queue)).isEqualTo(StoreRig.bodies(master, "T", queue));
        }
    }

    @Test
    void undoneDeletionKeepsTheEndOfAQueueWithoutLocalMessages() throws IOException {
        try (MessageStore master = StoreRig.open(settings("master"));
                MessageStore slave = slave(settings("slave"))) {
            IntStream.range(0, 3).forEach(i -> send(master, 1, "early").join());
            IntStream.range(0, 100)
                    .forEach(i -> send(master, 0, "x".repeat(999)).join());
            slave.log().startAt(new LogBase(StoreRig.SEGMENT, Map.of("T", Map.of(1, 3L))));
            copy(master, slave, new Random(1));
            slave.deleteQueues("T", () -> {});

            slave.log().adoptDeletions(Map.of(), master.log().baseFor(StoreRig.SEGMENT));

            assertThat(slave.maxOffset("T", 0)).isEqualTo(100);
            assertThat(slave.maxOffset("T", 1)).isEqualTo(3);
        }
    }

    @Test
    void corruptionIsRememberedAcrossRestartsUntilItIsTruncated() throws IOException {
        StoreSettings settings = settings("replica");
        long corrupt;
        try (MessageStore store = StoreRig.open(settings)) {
            send(store, 0, "first").join();
            corrupt = send(store, 0, "x".repeat(500)).join().physicalOffset(0);
            send(store, 0, "last").join();
        }
        try (FileChannel segment =
                FileChannel.open(settings.commitLog().resolve("0".repeat(20)), StandardOpenOption.WRITE)) {
            segment.write(ByteBuffer.wrap(new byte[] {'y'}), corrupt + 300);
        }
        Files.move(settings.root().resolve("consumequeue"), directory.resolve("lost"));

        for (int start = 0; start < 3; start++) {
            try (MessageStore store = unconfirmed(settings)) {
                assertThat(store.log().firstCorrupt()).isEqualTo(start < 2 ? corrupt : -1);
                if (start == 1) {
                    store.log().truncate(corrupt);
                }
            }
        }
    }
}

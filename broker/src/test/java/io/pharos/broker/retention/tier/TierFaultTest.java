package io.pharos.broker.retention.tier;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.base.Clock;
import io.pharos.base.internal.RemoteWaits;
import io.pharos.broker.MessagingFixture;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.remoting.WorkerPool;
import io.pharos.store.Found;
import io.pharos.store.TagFilter;
import io.pharos.store.object.ObjectInfo;
import io.pharos.store.object.ObjectStore;
import io.pharos.store.object.ObjectStores;
import io.pharos.store.object.S3Settings;
import io.pharos.store.queue.QueueKey;
import io.pharos.store.tier.CatalogChange;
import io.pharos.store.tier.ObjectCatalog;
import io.pharos.store.tier.Pack;
import io.pharos.store.tier.PackReader;
import io.pharos.store.tier.TierPools;
import io.pharos.store.tier.TierReader;
import io.pharos.suite.internal.Soak;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.ManualClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills, failovers and a failing bucket at each step of uploads and deletions. {@code -Dseed=N} repeats a run. */
@Tag(Tags.SCALED)
class TierFaultTest {
    private static final long SEED = Soak.seed();
    private static final List<String> WRITES = List.of("put packs", "put backups", "delete packs", "delete backups");
    private static final Map<String, Duration> RETENTIONS =
            Map.of("short", Duration.ofHours(1), "medium", Duration.ofHours(5), "long", Duration.ofDays(10_000));

    @TempDir
    Path folder;

    private final ManualClock clock = new ManualClock();
    private final Random random = new Random(SEED);
    private final Map<QueueKey, List<Sent>> sent = new HashMap<>();
    private final List<TierNode> nodes = new ArrayList<>();
    private ObjectStore real;
    private FaultyObjects bucket;
    private TierNode master;
    private TierNode slave;
    private int restores;
    private Duration readWait = Duration.ofMinutes(1);

    private record Sent(String body, long millis, long endOffset) {}

    @BeforeEach
    void start() throws IOException {
        real = ObjectStores.open("file://" + folder.resolve("bucket"), S3Settings.DEFAULTS);
        bucket = new FaultyObjects(real);
        master = node("first", "b");
    }

    @AfterEach
    void stop() {
        nodes.forEach(TierNode::close);
    }

    private TierNode node(String directory, String brokerName) throws IOException {
        TierNode node = new TierNode(folder.resolve(directory), bucket, clock, brokerName, readWait);
        node.retentions.putAll(RETENTIONS);
        nodes.add(node);
        return node;
    }

    private void send(int messages) {
        for (int i = 0; i < messages; i++) {
            QueueKey queue = new QueueKey(
                    List.of("short", "medium", "long").get(i % 3),
                    Integer.numberOfTrailingZeros(random.nextInt() | 32));
            List<Sent> before = sent.computeIfAbsent(queue, first -> new ArrayList<>());
            String body = queue + "#" + before.size() + "x".repeat(random.nextInt(600));
            before.add(new Sent(
                    body,
                    clock.wallMillis(),
                    master.send(queue.topic(), queue.queueId(), body).endOffset()));
        }
    }

    @Test
    void noMessageIsLostOrRepeatedAndNoObjectLeaks() throws IOException {
        slave = node("second", "b");
        slave.follow();
        for (int i = 0; i < 3; i++) {
            round(false);
        }
        List<Runnable> faults = new ArrayList<>();
        for (int repetition = 0; repetition < Soak.count(1, 20); repetition++) {
            for (String write : WRITES) {
                for (FaultyObjects.Fault fault : FaultyObjects.Fault.values()) {
                    faults.add(() -> bucket.arm(write, write.equals("put packs") ? random.nextInt(3) : 0, fault));
                }
            }
        }
        Collections.shuffle(faults, random);
        for (Runnable fault : faults) {
            int earlier = bucket.late.size();
            fault.run();
            round(random.nextBoolean());
            bucket.disarm();
            // Hours late, so after the first deletion, but within the day that a tombstone stays.
            for (int i = 0; i < earlier; i++) {
                bucket.late.remove(0).run();
            }
            if (random.nextBoolean()) {
                master.work();
                slave.replicate(master);
            }
            checkMessages(random.nextBoolean() ? master : slave);
            checkBackup();
        }
        assertThat(bucket.occurred).as("seed %d", SEED).hasSize(WRITES.size() * FaultyObjects.Fault.values().length);

        master.work();
        for (FaultyObjects.Write write : bucket.late) {
            write.run();
        }
        clock.advance(Cleaner.SWEEP_AFTER);
        master.work();
        master.work();
        slave.replicate(master);
        TierVerification found = master.tier.verify(true);
        assertThat(List.of(found.missing(), found.corrupt(), found.strays()))
                .as("seed %d", SEED)
                .allMatch(List::isEmpty);
        assertThat(master.catalog().tombstones()).isEmpty();
        assertThat(real.list(""))
                .as("the packs, two backups, the owner and its site")
                .hasSize(master.catalog().packs().size() + 4);
        assertThat(master.catalog().packs())
                .isEqualTo(slave.catalog().packs())
                .allMatch(pack -> pack.name().retentionHours() > 5);
        checkMessages(master);
    }

    /** Sends, and works until a kill. The killed master then restarts, as the master or as the slave. */
    private void round(boolean failOver) throws IOException {
        clock.advance(Duration.ofMinutes(61 + random.nextInt(60)));
        send(6 + random.nextInt(30));
        try {
            master.work();
            master.work();
            slave.replicate(master);
        } catch (FaultyObjects.Killed killed) {
            slave.replicate(master);
            master.restart();
            if (failOver) {
                TierNode former = master;
                former.follow();
                master = slave;
                slave = former;
                master.lead();
            }
        }
        if (random.nextInt(3) == 0) {
            (random.nextBoolean() ? master : slave).log.snapshot();
        }
    }

    /** The tier must have each uploaded and unexpired message once, and the local log all others. */
    private void checkMessages(TierNode node) throws IOException {
        ObjectCatalog catalog = node.catalog();
        assertThat(node.log.store().logStart()).isLessThanOrEqualTo(catalog.uploadedTo());
        try (TierPools pools = new TierPools()) {
            PackReader packs = new PackReader(real, folder.resolve("indexes"), 1 << 22, readWait, pools.downloads());
            TierReader reader = new TierReader(() -> catalog, packs, pools.prefetches(), clock);
            for (Map.Entry<QueueKey, List<Sent>> queue : sent.entrySet()) {
                List<Sent> uploaded = queue.getValue().stream()
                        .filter(each -> each.endOffset <= catalog.uploadedTo())
                        .toList();
                int min = (int) Math.min(uploaded.size(), reader.minOffset(queue.getKey()));
                long expiredBefore = clock.wallMillis()
                        - RETENTIONS.get(queue.getKey().topic()).toMillis();
                assertThat(uploaded.subList(0, min)).as("seed %d", SEED).allMatch(each -> each.millis < expiredBefore);
                List<String> bodies = new ArrayList<>();
                while (min + bodies.size() < uploaded.size()) {
                    List<MessageRecord> records = reader.read(queue.getKey(), min + (long) bodies.size());
                    assertThat(records).as("seed %d", SEED).isNotEmpty();
                    records.forEach(record -> bodies.add(MessagingFixture.body(record)));
                }
                assertThat(bodies)
                        .as("seed %d", SEED)
                        .isEqualTo(uploaded.stream().skip(min).map(Sent::body).toList());
            }
        }
    }

    private void checkBackup() throws IOException {
        assertThat(Restore.run(real, folder.resolve("restore" + restores++), false)
                        .warnings())
                .as("seed %d", SEED)
                .isEmpty();
    }

    /** Uploads messages, waits until they have left the disk, and restarts with empty caches. Returns the fullest queue. */
    private QueueKey tierOnly() throws IOException {
        send(500);
        master.work();
        master.log.snapshot();
        await().until(() -> master.log.store().logStart() > 0);
        master.close();
        readWait = Duration.ofMillis(100);
        master = node("first", "b");
        return new QueueKey("long", 0);
    }

    private List<String> read(QueueKey queue, long offset) throws IOException {
        Found found = master.log.store().read(queue.topic(), queue.queueId(), offset, 3, 1 << 20, TagFilter.ALL);
        assertThat(found.status()).isEqualTo(Found.Status.FOUND);
        List<String> bodies = found.buffers().stream()
                .flatMap(buffer -> MessagingFixture.records(buffer).stream())
                .map(MessagingFixture::body)
                .toList();
        assertThat(found.next()).isEqualTo(offset + bodies.size());
        found.release();
        return bodies;
    }

    @Test
    void readsFailWhileTheBucketIsDownWrongOrSlow() throws IOException {
        QueueKey queue = tierOnly();
        bucket.down = true;
        assertThatThrownBy(() -> read(queue, 0)).isInstanceOf(IOException.class);
        assertThat(master.log.store().minOffset(queue.topic(), queue.queueId())).isZero();
        bucket.down = false;

        CompletableFuture<Void> released = new CompletableFuture<>();
        bucket.responses = bytes -> {
            released.join();
            return bytes;
        };
        await().untilAsserted(() -> assertThatThrownBy(() -> read(queue, 0)).hasMessageContaining("is slow"));
        bucket.responses = bytes -> {
            if (random.nextInt(3) > 0) {
                bytes[random.nextInt(bytes.length)] ^= 1;
            }
            return bytes;
        };
        released.complete(null);

        List<String> bodies = new ArrayList<>();
        await().pollInterval(Duration.ofMillis(1))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> {
                    bodies.addAll(read(queue, bodies.size()));
                    return bodies.size() == sent.get(queue).size();
                });
        assertThat(bodies).isEqualTo(sent.get(queue).stream().map(Sent::body).toList());
    }

    @Test
    void hangingBucketHoldsUpNoLocalWork() throws Exception {
        QueueKey queue = tierOnly();
        master.close();
        readWait = Duration.ofMinutes(10);
        master = node("first", "b");
        CompletableFuture<Void> released = new CompletableFuture<>();
        bucket.responses = bytes -> {
            released.join();
            return bytes;
        };
        try (WorkerPool pool = new WorkerPool("reads", 1, 10)) {
            List<CompletableFuture<Long>> tiered = Stream.generate(
                            () -> CompletableFuture.supplyAsync(() -> firstStoreTime(queue), pool))
                    .limit(4)
                    .toList();
            try {
                assertThat(CompletableFuture.supplyAsync(() -> "local", pool)).succeedsWithin(Duration.ofMinutes(1));
                RemoteWaits.run(
                        RemoteWaits.never(1),
                        () -> assertThat(firstStoreTime(queue)).isEqualTo(-1));
                assertThat(tiered).noneMatch(CompletableFuture::isDone);
            } finally {
                released.complete(null);
            }
            assertThat(tiered).map(CompletableFuture::join).containsOnly(clock.wallMillis());
        }
        assertThat(master.tier.status().readFailures()).isZero();
    }

    private long firstStoreTime(QueueKey queue) {
        try {
            return master.log.store().storeTime(queue.topic(), queue.queueId(), 0);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Test
    void slaveThatCannotStoreTheCommitsDeletesWhatTheMasterHasUploaded() throws IOException {
        slave = node("second", "b");
        slave.follow();
        bucket.down = true;
        send(800);
        slave.replicate(master);
        slave.log.snapshot();
        slave.work();
        bucket.down = false;
        master.work();

        slave.work();
        await().until(() -> slave.log.store().logStart() > 0);
        assertThatThrownBy(() -> slave.log.store().read("long", 0, 0, 1, 1 << 20, TagFilter.ALL))
                .hasMessageContaining("read from the master");

        slave.replicate(master);
        checkMessages(slave);
    }

    @Test
    void outageIsReportedAndTheUploadsCatchUp() throws IOException {
        master.work();
        bucket.down = true;
        send(30);
        clock.advance(Duration.ofMinutes(20));
        master.work();
        assertThat(master.tier.status().problem()).isEqualTo("connection refused");
        assertThat(master.tier.status().lagMillis())
                .isEqualTo(Duration.ofMinutes(20).toMillis());

        bucket.down = false;
        master.work();
        assertThat(master.tier.status())
                .extracting(TierStatus::problem, TierStatus::lagMillis, TierStatus::lagBytes)
                .containsExactly("", 0L, 0L);
        checkMessages(master);
    }

    @Test
    void messageWaitsForOneWindowAndAnIdleBrokerUploadsNothing() {
        master.work();
        send(1);
        int puts = bucket.puts.get();
        clock.advance(Duration.ofMinutes(14));
        assertThat(master.tier.step(false)).isFalse();
        clock.advance(Duration.ofMinutes(1));
        assertThat(List.of(master.tier.step(false), master.tier.step(false))).containsOnly(true);
        assertThat(bucket.puts).as("a pack and a backup").hasValue(puts + 2);

        long end = master.log.store().logEnd();
        clock.advance(Duration.ofMinutes(30));
        master.work();
        assertThat(master.log.store().logEnd()).isEqualTo(end);
    }

    @Test
    void changedRetentionAppliesToWhatIsUploaded() {
        send(3);
        master.work();
        master.retentions.putAll(Map.of("short", Duration.ofDays(2), "long", Duration.ofHours(2)));
        clock.advance(Duration.ofHours(3));
        master.work();
        assertThat(master.catalog().packs())
                .map(pack -> pack.name().retentionHours())
                .containsExactly(1, 5);
        assertThat(master.tier.topicBytes()).containsEntry("long", 0L);
    }

    @Test
    void restoreTakesTheBackupOfAPromotedSlaveWithAShorterLog() throws IOException {
        slave = node("second", "b");
        slave.follow();
        master.work();
        slave.replicate(master);
        send(100);
        master.work();
        long lostEnd = master.log.store().logEnd();

        slave.lead();
        long end = slave.send("long", 0, "after the promotion").endOffset();
        slave.work();

        assertThat(Restore.run(real, folder.resolve("restored"), false).logOffset())
                .isBetween(end, lostEnd)
                .isEqualTo(slave.catalog().backups().get(1).offset());
    }

    @Test
    void clockIsConfirmedOnlyWhileItIsNotAheadOfTheBuckets() {
        bucket.isS3 = true;
        assertThat(master.tier.isClockConfirmed()).isFalse();
        send(3);
        master.work();
        assertThat(master.tier.isClockConfirmed()).isTrue();

        clock.jumpWallTo(Clock.system().wallMillis() + Duration.ofDays(730).toMillis());
        assertThat(master.tier.isClockConfirmed()).isFalse();
        master.work();
        assertThat(master.tier.status().problem()).contains("no message expires");
        assertThat(master.catalog().packs()).hasSize(3);
    }

    @Test
    void packStaysWhileAMessageInItWaits() {
        AtomicLong firstWaiting = new AtomicLong();
        master.log.store().expiry().keepWaiting(() -> Map.of(new QueueKey("short", 0), firstWaiting.get()));
        for (int i = 0; i < 2; i++) {
            master.send("short", 0, "m");
            master.work();
        }
        clock.advance(Duration.ofHours(2));
        for (int packs = 2; packs >= 0; packs--) {
            master.work();
            assertThat(master.catalog().packs()).hasSize(packs);
            firstWaiting.incrementAndGet();
        }
    }

    @Test
    void onlyTheOwnerWritesToAPrefix() throws IOException {
        send(3);
        master.work();
        real.put("packs/not-ours", new byte[1]);
        List<ObjectInfo> before = real.list("");
        clock.advance(Duration.ofDays(2));

        TierNode stranger = node("stranger", "other");
        stranger.send("T", 0, "m");
        stranger.work();
        assertThat(stranger.tier.status().problem()).contains("belongs to another store", "cluster/b");
        master.close();
        master = node("first", "renamed-copy");
        master.work();
        assertThat(master.tier.status().problem()).contains("belongs to another store");
        assertThat(real.list("")).isEqualTo(before);

        master.close();
        master = node("first", "b");
        Restore.run(real, folder.resolve("drill"), false);
        master.work();
        assertThat(master.tier.status().problem()).isEmpty();
        assertThat(master.tier.verify(false).strays()).containsExactly("packs/not-ours");

        Restore.run(real, folder.resolve("successor"), true);
        before = real.list("");
        send(3);
        master.work();
        assertThat(master.tier.status().problem()).contains("belongs to another store");
        assertThat(real.list("")).isEqualTo(before);
    }

    @Test
    void copyAtAnotherSiteWritesAndDeletesNothing() throws IOException {
        send(3);
        master.work();
        List<ObjectInfo> before = real.list("");
        clock.advance(Duration.ofDays(400));

        startAt("10.9.0.1:/store", "10.9.0.1:9876");
        assertThat(master.tier.status().problem()).contains("a copy of this store at 10.0.0.1:/store");
        assertThat(real.list("")).isEqualTo(before);

        real.delete(Site.KEY);
        master.work();
        assertThat(master.tier.status().problem()).isEmpty();
        assertThat(real.list("")).isNotEqualTo(before);
    }

    /** Never change the text of this object, because later releases must read it. */
    @Test
    void storedSiteIsRead() throws IOException {
        master.work();
        String id = new String(real.get("site"), UTF_8).lines().findFirst().orElseThrow();
        real.put("site", (id + "\n10.5.0.1:/data\n10.5.0.1:9876\n10.5.0.2:9876\n").getBytes(UTF_8));

        startAt("10.9.0.1:/data", "10.9.0.1:9876");
        assertThat(master.tier.status().problem()).contains("a copy of this store at 10.5.0.1:/data");

        startAt("10.9.0.1:/data", "10.5.0.2:9876");
        assertThat(master.tier.status().problem()).isEmpty();
        assertThat(new String(real.get("site"), UTF_8)).isEqualTo(id + "\n10.9.0.1:/data\n10.5.0.2:9876\n");
    }

    @Test
    void groupKeepsItsPrefixWhileItsMachinesAreReplaced() throws IOException {
        master.work();
        List<Runnable> steps = List.of(
                () -> startAt("10.0.0.2:/store", "10.0.0.2:9876", "10.0.0.3:9876"),
                () -> startAt("10.0.0.2:/store", "10.0.0.7:9876"),
                () -> master.site = new Site("10.0.0.2:/store", List.of("localhost:9876")),
                () -> startAt("10.0.0.4:/store", "127.0.0.1:9876"));
        for (Runnable step : steps) {
            step.run();
            master.work();
            assertThat(master.tier.status().problem()).isEmpty();
            assertThat(new String(real.get(Site.KEY), UTF_8)).contains(master.site.directory());
        }
        startAt("10.0.0.5:/store");
        assertThat(master.tier.status().problem()).isEmpty();
    }

    private void startAt(String directory, String... nameServers) {
        master.site = new Site(directory, List.of(nameServers));
        try {
            master.restart();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        master.work();
    }

    @Test
    void renamedBrokerKeepsItsPrefix() throws IOException {
        send(3);
        master.work();
        master.close();
        master = node("first", "renamed");
        master.formerName = "cluster/b";
        master.work();
        assertThat(master.tier.status().problem()).isEmpty();
        assertThat(Owner.read(real).broker()).isEqualTo("cluster/renamed");
    }

    @Test
    void brokerThatHasLostItsLogLeavesTheTierForARestore() throws IOException {
        send(3);
        master.work();
        master.close();
        List<ObjectInfo> before = real.list("");
        Files.move(
                folder.resolve("first/state"),
                Files.createDirectory(folder.resolve("emptied")).resolve("state"));

        master = node("emptied", "b");
        master.send("long", 0, "x".repeat(10_000));
        master.work();
        assertThat(master.tier.status().problem()).contains("belongs to another store");
        assertThat(master.tier.status().uploadedTo()).isZero();
        assertThat(real.list("")).isEqualTo(before);
    }

    @Test
    void verifyAndRestoreNameMissingAndCorruptObjects() throws IOException {
        send(3);
        master.work();
        send(3);
        master.work();
        List<Pack> packs = master.catalog().packs();
        String newest = master.catalog().backups().get(1).key();
        real.delete(packs.get(0).key());
        for (String key : List.of(packs.get(1).key(), newest)) {
            byte[] bytes = real.get(key);
            bytes[10] ^= 1;
            real.put(key, bytes);
        }

        TierVerification found = master.tier.verify(true);
        assertThat(found.missing()).containsExactly(packs.get(0).key());
        assertThat(found.corrupt()).containsExactly(packs.get(1).key(), newest);
        Restore.Result restored = Restore.run(real, folder.resolve("restored"), false);
        assertThat(restored.logOffset())
                .isEqualTo(master.catalog().backups().get(0).offset());
        assertThat(String.join(" ", restored.warnings()))
                .contains("is corrupt, so an older one", packs.get(0).key());
    }

    @Test
    void changeOfManyQueuesSpansRecordsAndASnapshotBetweenThem() throws IOException {
        List<String> keys =
                Stream.generate(() -> "packs/" + random.nextLong()).limit(200).toList();
        List<byte[]> records = TierState.recordsOf(new CatalogChange.Intent(keys, 0), 100);
        TierState state = new TierState();
        state.catalog().apply(new CatalogChange.Claim(new ObjectCatalog.Identity("id", 0)), 0);
        // The previous master has left a change incomplete.
        state.apply(
                ByteBuffer.wrap(TierState.recordsOf(new CatalogChange.Intent(keys, 1), 100)
                        .get(0)),
                0);
        for (byte[] record : records) {
            assertThat(state.catalog().intended()).isEmpty();
            state.restore(state.snapshot().encode());
            state.apply(ByteBuffer.wrap(record), 0);
        }
        assertThat(state.catalog().intended()).isEqualTo(keys);
    }
}

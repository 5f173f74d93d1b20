package io.pharos.store;

import io.pharos.base.FileOps;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.file.IntactMark;
import io.pharos.store.file.StoreDirectory;
import io.pharos.store.log.CommitLog;
import io.pharos.store.log.LogScanner;
import io.pharos.store.log.RawBatch;
import io.pharos.store.log.Segment;
import io.pharos.store.queue.ConsumeQueue;
import io.pharos.store.queue.QueueKey;
import io.pharos.store.queue.Queues;
import io.pharos.store.recovery.Fillers;
import io.pharos.store.recovery.StoreLoader;
import io.pharos.store.replica.AckPolicy;
import io.pharos.store.replica.LogBase;
import io.pharos.store.replica.ReplicaLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The {@link ReplicaLog} of a {@link MessageStore}. */
final class StoreReplica implements ReplicaLog {
    private final CommitLog log;
    private final Queues queues;
    private final LogWriter writer;
    private final LogFlusher flusher;
    private final Retention retention;
    private final Truncation truncation;
    private final CorruptRecords corrupt;
    private final Fillers fillers;
    private final DelayLevels delays;
    private final boolean crashed;
    private final IntactMark intact;
    private final boolean syncFlush;
    private volatile boolean survivedCrash;
    private volatile long firstCorrupt;
    private @Nullable Path corruptionFile;

    StoreReplica(
            StoreLoader.Opened opened,
            LogWriter writer,
            LogFlusher flusher,
            Retention retention,
            Truncation truncation,
            CorruptRecords corrupt,
            StoreSettings settings,
            StoreDirectory directory) {
        delays = settings.delays();
        fillers = new Fillers(settings.root().resolve("damaged"), delays);
        this.corrupt = corrupt;
        log = opened.log();
        queues = opened.queues();
        firstCorrupt = opened.firstCorrupt();
        this.writer = writer;
        this.flusher = flusher;
        this.retention = retention;
        this.truncation = truncation;
        crashed = directory.crashed();
        intact = directory.intact();
        syncFlush = settings.syncFlush();
        survivedCrash = intact.proves(log.end());
        writer.tracker().onAdvance(() -> intact.advance(writer.tracker().stored()));
    }

    /** Recovery replaces a corrupt range only once, so a replica keeps its offset until it has dealt with it. */
    void keepCorruptionIn(Path file) throws IOException {
        corruptionFile = file;
        byte[] kept = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
        if (kept.length == Long.BYTES) {
            long earlier = Math.max(
                    log.start(), Math.min(log.end(), ByteBuffer.wrap(kept).getLong()));
            firstCorrupt = firstCorrupt < 0 ? earlier : Math.min(firstCorrupt, earlier);
        }
        if (firstCorrupt >= 0) {
            FileOps.system()
                    .writeAndSync(
                            file,
                            ByteBuffer.allocate(Long.BYTES)
                                    .putLong(firstCorrupt)
                                    .array());
            FileOps.system().syncFolder(file.resolveSibling("."));
        }
    }

    @Override
    public long start() {
        return log.start();
    }

    @Override
    public long end() {
        return log.end();
    }

    @Override
    public long stored() {
        return writer.tracker().stored();
    }

    @Override
    public long confirmed() {
        return log.confirmed();
    }

    @Override
    public long flushed() {
        return flusher.flushedTo();
    }

    @Override
    public long lastRecord() {
        return writer.mark().lastRecord();
    }

    @Override
    public long firstCorrupt() {
        return firstCorrupt;
    }

    @Override
    public void acceptCorruption() throws IOException {
        if (corruptionFile != null && Files.deleteIfExists(corruptionFile)) {
            FileOps.system().syncFolder(corruptionFile.resolveSibling("."));
        }
        firstCorrupt = -1;
    }

    @Override
    public boolean crashed() {
        return crashed;
    }

    @Override
    public boolean survivedCrash() {
        return survivedCrash && firstCorrupt < 0;
    }

    @Override
    public boolean isMarkedIntact() {
        return intact.isSet();
    }

    @Override
    public void markIntact() {
        intact.set(stored(), syncFlush);
    }

    @Override
    public void unmarkIntact() {
        survivedCrash = false;
        intact.clear();
    }

    @Override
    public int segmentBytes() {
        return log.segmentBytes();
    }

    @Override
    public void flush() throws IOException {
        flusher.flushAll();
    }

    @Override
    public long scan(long from, long to, Consumer<MessageRecord> visitor) throws IOException {
        LogScanner scanner = LogScanner.from(log, from);
        scanner.walk(Math.min(to, stored()), Integer.MAX_VALUE, visitor::accept);
        return scanner.at();
    }

    @Override
    public void read(long offset, ByteBuffer into) throws IOException {
        long available = stored() - offset;
        if (available <= 0) {
            return;
        }
        Segment segment = log.segmentOf(offset);
        if (segment == null || !segment.retain()) {
            throw new IOException("retention has deleted offset " + offset + "; the log starts at " + log.start());
        }
        int limit = into.limit();
        try {
            into.limit(into.position() + (int) Math.min(into.remaining(), available));
            if (!segment.read(into, segment.index(offset))) {
                throw new IOException("the disk cannot read offset " + offset + " in " + segment.file());
            }
        } finally {
            into.limit(limit);
            segment.release();
        }
    }

    @Override
    public long append(long offset, ByteBuffer bytes) throws IOException {
        RawBatch batch = RawBatch.parse(offset, bytes, log.segmentBytes());
        if (batch.end() > offset) {
            writer.append(batch);
        }
        return batch.end();
    }

    @Override
    public LogBase baseFor(long replicaStart) throws IOException {
        long start = log.start();
        long shared = Math.max(start, replicaStart);
        Map<String, Map<Integer, Long>> empty = new HashMap<>();
        for (QueueKey name : shared == 0 ? Set.<QueueKey>of() : queues.names()) {
            ConsumeQueue queue = queues.find(name.topic(), name.queueId());
            if (queue == null) {
                continue;
            }
            long min = shared == start ? queue.min(start) : queue.endBefore(shared);
            if (min > 0 && min >= queue.readable()) {
                empty.computeIfAbsent(name.topic(), topic -> new HashMap<>()).put(name.queueId(), min);
            }
        }
        return new LogBase(start, empty);
    }

    @Override
    public void startAt(LogBase base) throws IOException {
        truncation.startAt(base);
    }

    @Override
    public Map<String, Long> deletedTopics() {
        return queues.begun();
    }

    @Override
    public void skipDeleted(Map<String, Long> topics) throws IOException {
        topics.forEach((topic, offset) -> {
            if (offset > log.end() && RawBatch.isDirectoryName(topic)) {
                queues.beginAt(topic, offset);
            }
        });
        // Otherwise recovery would dispatch the records that were skipped.
        truncation.writeManifest();
    }

    @Override
    public void adoptDeletions(Map<String, Long> topics, LogBase base) throws IOException {
        truncation.adoptDeletions(topics, base, delays);
    }

    @Override
    public Set<QueueKey> queues() throws IOException {
        Set<QueueKey> names = new HashSet<>();
        for (QueueKey name : queues.names()) {
            ConsumeQueue queue = queues.find(name.topic(), name.queueId());
            if (queue != null && (queue.next() > 0 || queue.isCorrupt())) {
                names.add(name);
            }
        }
        return names;
    }

    @Override
    public List<QueueKey> clearQueues(Set<QueueKey> names, long before) throws IOException {
        return truncation.clearQueues(names, before);
    }

    @Override
    public void truncate(long offset) throws IOException {
        if (offset < log.end()) {
            unmarkIntact();
        }
        truncation.truncate(offset);
        corrupt.forgetFrom(offset);
        if (offset <= firstCorrupt) {
            acceptCorruption();
        }
    }

    @Override
    public long queueEndBefore(String topic, int queueId, long logOffset) throws IOException {
        ConsumeQueue queue = queues.find(topic, queueId);
        try {
            return queue == null ? 0 : queue.endBefore(logOffset);
        } finally {
            queues.trim();
        }
    }

    @Override
    public long queueEndAtLeast(String topic, int queueId) {
        return Math.max(0, queues.endAtLeast(new QueueKey(topic, queueId)));
    }

    @Override
    public void fence(@Nullable String reason) {
        writer.fence(reason == null ? null : new StoreRefused(StoreRefused.Reason.UNAVAILABLE, reason));
    }

    @Override
    public void policy(AckPolicy policy, Duration timeout) {
        writer.tracker().policy(policy, timeout);
    }

    @Override
    public void replicatedTo(long offset) {
        writer.tracker().replicatedTo(offset);
    }

    @Override
    public void onAdvance(Runnable listener) {
        writer.tracker().onAdvance(listener);
    }

    @Override
    public void pin(LongSupplier offset) {
        retention.pin(offset);
    }

    @Override
    public boolean lacksUnexpired() {
        return retention.lacksUnexpired();
    }

    @Override
    public boolean isExpired() {
        return retention.isExpired();
    }

    @Override
    public boolean hasCapacityFor(long bytes) {
        return retention.hasCapacityFor(bytes);
    }

    @Override
    public void clear() throws IOException {
        unmarkIntact();
        truncation.clear(retention::displaceLog);
        corrupt.forgetFrom(0);
        acceptCorruption();
    }

    @Override
    public long corruptRecord() {
        return corrupt.first();
    }

    @Override
    public boolean findCorruption(long from, long to) throws IOException {
        return from < stored() && corrupt.find(from, Math.min(to, stored()));
    }

    @Override
    public ByteBuffer copyRecord(long offset) throws IOException {
        return offset < stored() ? corrupt.copy(offset) : ByteBuffer.allocate(0);
    }

    @Override
    public void repair(long offset, ByteBuffer record) throws IOException {
        corrupt.repair(offset, record);
    }

    @Override
    public void discard(long offset) throws IOException {
        corrupt.discard(offset, fillers, writer.mark().storeMillis());
    }
}

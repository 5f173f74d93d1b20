package io.pharos.store;

import io.pharos.protocol.internal.message.InnerBatch;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.log.CommitLog;
import io.pharos.store.log.Segment;
import io.pharos.store.queue.ConsumeQueue;
import io.pharos.store.queue.Cutoff;
import io.pharos.store.queue.Entries;
import io.pharos.store.queue.QueueSample;
import io.pharos.store.queue.QueueSearch;
import io.pharos.store.queue.Queues;
import io.pharos.store.queue.TopicExpiry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads messages of queues. Thread-safe. */
final class QueueReader {
    private static final Logger LOG = LoggerFactory.getLogger(QueueReader.class);

    private final CommitLog log;
    private final Queues queues;
    private volatile ReadLimits limits;
    private volatile long memoryBytes;
    private volatile @Nullable TierReads tier;
    private volatile TopicExpiry expiry = TopicExpiry.NONE;
    private final SkippedMessages skipped = new SkippedMessages();
    private final CorruptRecords corrupt;
    private final BatchCache batches = new BatchCache();
    private final RecordReader records;

    /** The end of the log at startup. Data written since then is in the page cache until it is evicted. */
    private final long endAtStart;

    /**
     * Creates a reader.
     *
     * @param memoryBytes data within this distance of the log's end is probably in the page cache
     */
    QueueReader(CommitLog log, Queues queues, ReadLimits limits, long memoryBytes) {
        corrupt = new CorruptRecords(log);
        this.log = log;
        this.queues = queues;
        this.limits = limits;
        this.memoryBytes = memoryBytes;
        endAtStart = log.end();
        records = new RecordReader(log, queues, corrupt, batches, this::mayBeOnDisk);
    }

    RecordReader records() {
        return records;
    }

    BatchCache batches() {
        return batches;
    }

    void configure(ReadLimits nextLimits, long nextMemoryBytes) {
        limits = nextLimits;
        memoryBytes = nextMemoryBytes;
    }

    CorruptRecords corruptRecords() {
        return corrupt;
    }

    /** The number of corrupt messages that reads have skipped. */
    int skippedMessages() {
        return skipped.count();
    }

    /** The offset of the first message that is still available. */
    long min(ConsumeQueue queue) throws IOException {
        return minOfBothTiers(queue, queue.min(log.start()));
    }

    private long minOfBothTiers(ConsumeQueue queue, long localMin) {
        TierReads second = tier;
        return unexpired(
                queue,
                second == null ? localMin : Math.min(localMin, second.reader().minOffset(queue.name())));
    }

    private Found tooSmall(long min, long max, long logStart) throws IOException {
        TierReads second = tier;
        if (second != null) {
            second.reader().requireCovers(logStart);
        }
        return new Found(Found.Status.OFFSET_TOO_SMALL, min, min, max);
    }

    void attach(TierReads second) {
        tier = second;
    }

    /** Null unless tiered storage is in use. */
    @Nullable
    TierReads tier() {
        TierReads second = tier;
        return second != null && second.reader().isInUse() ? second : null;
    }

    /** The queues forget a deletion once the log starts after it, but delayed and half messages before it may be in the tier. */
    long begun(String topic) {
        long local = queues.begun(topic);
        TierReads second = local == 0 ? tier : null;
        long tiered = second == null ? 0 : second.reader().deletedAt(topic);
        return tiered > 0 && tiered < log.start() ? tiered : local;
    }

    long logStart() {
        return log.start();
    }

    void expireBy(TopicExpiry topics) {
        expiry = topics;
    }

    /** Raises a minimum offset past expired messages. A limit after the queue's end belongs to an earlier queue of that name. */
    private long unexpired(ConsumeQueue queue, long min) {
        long limit = expiry.expiredBefore(queue.name().topic(), queue.name().queueId());
        return limit > min && limit <= queue.readable() ? limit : min;
    }

    boolean isInMemory(long physical) {
        return log.end() - physical <= memoryBytes;
    }

    /** False if the queue has no message at the offset. */
    boolean isInMemory(ConsumeQueue queue, long offset) throws IOException {
        if (offset < queue.first() || offset >= queue.next()) {
            return false;
        }
        Entries one = new Entries(1);
        queue.read(offset, offset + 1, one);
        return one.count() == 1 && !one.isHole(0) && isInMemory(one.physical(0));
    }

    /** Whether a record may need a disk read or may have been deleted. After a reboot the page cache is empty. */
    boolean mayBeOnDisk(long physical) {
        return physical < endAtStart || !isInMemory(physical) || physical < log.start();
    }

    /**
     * Reads messages of a queue.
     *
     * @param mayBlock whether the caller may block on disk I/O
     * @return null if the read would block and the caller may not
     */
    @Nullable
    Found read(
            String topic, int queueId, long offset, int maxMessages, int maxBytes, TagFilter filter, boolean mayBlock)
            throws IOException {
        ConsumeQueue queue = queues.inUse(topic, queueId);
        if (queue == null && !mayBlock && queues.isUnopened(topic, queueId)) {
            return null;
        }
        queue = queue == null ? queues.find(topic, queueId) : queue;
        if (queue == null) {
            return new Found(Found.Status.NO_MATCHED_LOGIC_QUEUE, 0, 0, 0);
        }
        long logStart = log.start();
        // Messages that were just deleted are not in memory, so the blocking read that follows reports them.
        long localMin = mayBlock ? queue.min(log.start()) : queue.lastMin();
        if (localMin < 0) {
            return null;
        }
        long min = minOfBothTiers(queue, localMin);
        long max = queue.readable();
        if (max == 0) {
            return new Found(Found.Status.NO_MESSAGE_IN_QUEUE, 0, min, max);
        }
        TierReads second = tier;
        if (offset < min) {
            return tooSmall(min, max, logStart);
        }
        if (offset >= max) {
            return offset == max
                    ? new Found(Found.Status.OFFSET_OVERFLOW_ONE, offset, min, max)
                    : new Found(Found.Status.OFFSET_OVERFLOW_BADLY, max, min, max);
        }
        if (!mayBlock && offset < Math.max(localMin, queue.endAtStart())) {
            // The entry, like its message, may be only on disk.
            return null;
        }
        Found found = new Found(Found.Status.FOUND, offset, min, max);
        ReadCursor.Request request = new ReadCursor.Request(queue.name(), maxMessages, maxBytes, filter, mayBlock);
        ReadCursor cursor = new ReadCursor(request, found, limits, batches, skipped);
        Found collected;
        try {
            if (second != null && offset < localMin) {
                return second.read(cursor, localMin, logStart);
            }
            collected = collect(queue, cursor, max);
        } catch (IOException | RuntimeException | Error failure) {
            found.release();
            throw failure;
        }
        if (collected != null && (log.start() != logStart || localMin < queue.lastMin()) && tier() != null) {
            // The messages of a segment that was deleted meanwhile were skipped, although tiered storage has them.
            collected.release();
            return read(topic, queueId, offset, maxMessages, maxBytes, filter, mayBlock);
        }
        return collected;
    }

    private @Nullable Found collect(ConsumeQueue queue, ReadCursor cursor, long max) throws IOException {
        ReadCursor.Request request = cursor.request();
        TagFilter filter = request.filter();
        long from = cursor.next();
        int scanned = limits.scannedEntries();
        int wanted = request.isCounted() && filter.equals(TagFilter.ALL)
                ? Math.min(Math.max(1, request.maxMessages()), scanned)
                : scanned;
        Entries entries = new Entries(
                (int) Math.min(max - from, wanted),
                filter.equals(TagFilter.ALL) ? cursor.maxBufferedBytes() : Long.MAX_VALUE);
        // An entry of a batch topic stands for many messages, which only a counted read limits.
        queue.read(from, wanted < scanned ? Math.min(max, from + wanted) : max, entries);
        RangeLoader loader = new RangeLoader(entries, filter);
        int i = 0;
        for (; i < entries.count() && !entries.isLost(i, log.end()); i++) {
            if (entries.isHole(i) || (entries.hasCommonCode(i) && !filter.matches(entries.tagsCode(i)))) {
                cursor.skipTo(Math.min(max, entries.end(i)));
                continue;
            }
            if (cursor.isEmpty() && !request.mayBlock() && mayBeOnDisk(entries.physical(i))) {
                return null;
            } else if (request.mode() == ReadMode.LOCATE_ONLY) {
                return cursor.result();
            }
            if (cursor.isEmpty() && !isInMemory(entries.physical(i))) {
                cursor.limitTo(limits.diskMessages(), limits.diskBytes());
            }
            if (cursor.endsBefore(entries.size(i)) || !offer(cursor, entries, i, loader)) {
                return cursor.mustBlock() ? null : cursor.result();
            }
        }
        // Files that were just deleted, by retention or with their topic, are not lost. The next read reports that.
        if (i == 0 && from >= queue.first() && !queue.isDeleted()) {
            throw lostEntry(queue, from);
        }
        return cursor.result();
    }

    /** Fails a read at a corrupt entry, so that no consumer skips a message that the log still has. */
    private static IOException lostEntry(ConsumeQueue queue, long offset) {
        if (!queue.isCorrupt()) {
            LOG.error(
                    "consume queue entries are corrupt and block its consumers; restart the broker to"
                            + " rebuild the queue from the whole commit log queue=[{}] offset=[{}]",
                    queue.name(),
                    offset);
        }
        queue.markCorrupt();
        return new IOException("the disk has lost the entry at offset " + offset + " of queue " + queue.name()
                + "; restart the broker to rebuild the queue from the whole commit log");
    }

    /** Offers the record of an entry, unless it is corrupt. Returns false if the read ends before the record's end. */
    private boolean offer(ReadCursor cursor, Entries entries, int i, RangeLoader loader) throws IOException {
        long physical = entries.physical(i);
        Segment segment = log.segmentOf(physical);
        if (segment == null || (!cursor.holds(segment) && !segment.retain())) {
            cursor.skipTo(entries.end(i));
            return true;
        }
        try {
            boolean isReadable = !mayBeOnDisk(physical)
                    || loader.load(segment, i, cursor.expectedMessages(), cursor.maxBufferedBytes());
            MessageRecord record = isReadable ? intactRecord(segment, entries, i) : null;
            if (record == null && !corrupt.report(physical)) {
                isReadable = !mayBeOnDisk(physical) || segment.load(segment.index(physical), entries.size(i));
                record = isReadable ? intactRecord(segment, entries, i) : null;
            }
            boolean isTagMatched =
                    entries.hasCommonCode(i) || cursor.request().filter().equals(TagFilter.ALL);
            if (record == null) {
                cursor.skip(physical, entries.offset(i), entries.end(i));
            } else if (entries.isBatched() && InnerBatch.isBatch(record.sysFlag())) {
                return cursor.offerBatch(record, segment, isTagMatched, entries.end(i));
            } else if (entries.end(i) > entries.offset(i) + 1) {
                // The disk has changed the record's flags.
                cursor.skip(physical, entries.offset(i), entries.end(i));
            } else {
                cursor.offerSingle(record, segment, isTagMatched);
            }
            return true;
        } finally {
            if (!cursor.holds(segment)) {
                segment.release();
            }
        }
    }

    /**
     * The record of an entry; null if it is corrupt. Recent records are checked too, because the kernel may have evicted any
     * page and read it from the disk again.
     */
    private static @Nullable MessageRecord intactRecord(Segment segment, Entries entries, int i) {
        MessageRecord record = CommitLog.recordAt(segment, entries.physical(i));
        boolean isIntact = record != null
                && record.size() == entries.size(i)
                && record.queueOffset() == entries.offset(i)
                && record.bodyIsIntact();
        return isIntact ? record : null;
    }

    /** Store time of the message at an offset, milliseconds since 1970; -1 when there is none. */
    long storeMillis(ConsumeQueue queue, long offset) throws IOException {
        long local = localStoreMillis(queue, offset);
        TierReads second = local < 0 ? tier() : null;
        return second != null && offset >= min(queue) && offset < queue.min(log.start())
                ? second.storeMillis(queue.name(), offset)
                : local;
    }

    private long localStoreMillis(ConsumeQueue queue, long offset) throws IOException {
        if (offset < queue.first() || offset >= queue.next()) {
            return -1;
        }
        Entries one = new Entries(1);
        queue.read(offset, offset + 1, one);
        return one.count() == 0 || one.isHole(0) ? -1 : storeMillis(one, 0);
    }

    /** Returns the tags code of the entry at an offset; empty if there is no message, or only its record tells. */
    OptionalLong tagsCode(ConsumeQueue queue, long offset) throws IOException {
        if (offset < queue.first() || offset >= queue.readable()) {
            return OptionalLong.empty();
        }
        Entries one = new Entries(1);
        queue.read(offset, offset + 1, one);
        return one.count() == 0 || one.isHole(0) || !one.hasCommonCode(0)
                ? OptionalLong.empty()
                : OptionalLong.of(one.tagsCode(0));
    }

    /** Returns the raw entries of a queue, without the holes. */
    List<QueueEntry> entries(ConsumeQueue queue, long from, int maxEntries) throws IOException {
        long start = Math.max(from, unexpired(queue, queue.min(log.start())));
        long end = Math.min(queue.readable(), start + Math.min(maxEntries, limits.scannedEntries()));
        List<QueueEntry> found = new ArrayList<>();
        if (start >= end) {
            return found;
        }
        Entries entries = new Entries((int) (end - start));
        queue.read(start, queue.readable(), entries);
        for (int i = 0; i < entries.count(); i++) {
            if (!entries.isHole(i)) {
                found.add(new QueueEntry(entries.offset(i), entries.physical(i), entries.size(i), entries.tagsCode(i)));
            }
        }
        return found;
    }

    /** Measures the records that have a queue's newest messages. */
    QueueSample sample(ConsumeQueue queue, int maxMessages) throws IOException {
        long end = queue.readable();
        long start = Math.max(end - maxMessages, unexpired(queue, queue.min(log.start())));
        Entries entries = new Entries((int) Math.max(0, end - start));
        queue.read(start, end, entries);
        long messages = 0;
        long stored = 0;
        long unpacked = 0;
        for (int i = 0; i < entries.count(); i++) {
            if (!entries.isHole(i)) {
                long count = entries.end(i) - entries.offset(i);
                int size = entries.size(i);
                messages += count;
                stored += size;
                unpacked +=
                        count == 1 ? size : records.applyToRecord(entries.physical(i), InnerBatch::unpackedBytes, size);
            }
        }
        return new QueueSample(messages, stored, unpacked);
    }

    /**
     * A copy of an intact message in either tier. Fails as {@link RecordReader#withRecord}, and while a corrupt one
     * waits for its repair.
     */
    Optional<MessageRecord> copyOf(long physical) {
        Optional<MessageRecord> local = records.copyOf(physical);
        TierReads second = local.isEmpty() && physical >= 0 && physical < log.start() ? tier() : null;
        return second == null
                ? local
                : second.recordOf(physical).flatMap(record -> records.messageOf(record, physical));
    }

    /** First offset whose message was stored at or after a time; the queue's next offset when all are older. */
    long firstSince(ConsumeQueue queue, long millis) throws IOException {
        long logStart;
        long from;
        long found;
        do {
            logStart = log.start();
            from = unexpired(queue, queue.min(logStart));
            found = QueueSearch.search(queue, from, queue.readable(), millis, this::storeMillis);
        } while (from < queue.first() || logStart != log.start());
        TierReads second = found == from ? tier() : null;
        long min = min(queue);
        long tiered = second == null || min >= from ? -1 : second.reader().firstSince(queue.name(), min, millis);
        return tiered < 0 ? found : Math.min(found, tiered);
    }

    /** Last offset whose message was stored at or before a time; the queue's first offset when all are newer. */
    long lastUntil(ConsumeQueue queue, long millis) throws IOException {
        long after = millis == Long.MAX_VALUE ? queue.readable() : firstSince(queue, millis + 1);
        return Math.max(min(queue), after - 1);
    }

    /**
     * As {@link io.pharos.store.queue.Expiry#firstUnexpired}. The tier is searched first, so that no local
     * store time expires its messages.
     */
    long firstUnexpired(ConsumeQueue queue, Cutoff cutoff) throws IOException {
        long logStart = log.start();
        long localMin = queue.min(logStart);
        long min = minOfBothTiers(queue, localMin);
        TierReads second = tier();
        long from = second == null || min >= localMin ? min : second.reader().firstUnexpired(queue.name(), min, cutoff);
        if (from < localMin || from >= queue.readable() || logStart >= cutoff.keepFrom()) {
            return Math.min(from, queue.readable());
        }
        // The first message decides whether a search is needed.
        if (localStoreMillis(queue, from) >= cutoff.millis()) {
            return from;
        }
        long found = QueueSearch.search(
                queue,
                from,
                queue.readable(),
                cutoff.millis(),
                (entries, i) -> entries.physical(i) < cutoff.keepFrom() ? storeMillis(entries, i) : Long.MAX_VALUE);
        return logStart == log.start() ? found : from;
    }

    private long storeMillis(Entries entries, int i) throws IOException {
        return records.applyToRecord(entries.physical(i), MessageRecord::storeMillis, -1L);
    }
}

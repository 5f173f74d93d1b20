package io.pharos.store;

import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.internal.log.CommitLog;
import io.pharos.store.internal.log.Segment;
import io.pharos.store.internal.queue.ConsumeQueue;
import io.pharos.store.internal.queue.Cutoff;
import io.pharos.store.internal.queue.Entries;
import io.pharos.store.internal.queue.QueueKey;
import io.pharos.store.internal.queue.QueueSearch;
import io.pharos.store.internal.queue.Queues;
import io.pharos.store.internal.queue.RecordFilter;
import io.pharos.store.internal.queue.TopicExpiry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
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

    /** Null unless a second tier is in use. */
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
        if (second != null && offset < localMin) {
            int messages = maxMessages == MessageStore.NO_COUNT_LIMIT
                    ? Integer.MAX_VALUE
                    : Math.min(maxMessages, limits.memoryMessages());
            int bytes = Math.min(maxBytes, limits.memoryBytes());
            return second.read(queue.name(), found, localMin, logStart, messages, bytes, filter);
        }
        Found collected;
        try {
            collected = collect(queue, found, maxMessages, maxBytes, filter, mayBlock);
        } catch (IOException | RuntimeException | Error failure) {
            found.release();
            throw failure;
        }
        if (collected != null && (log.start() != logStart || localMin < queue.lastMin()) && tier() != null) {
            // The messages of a segment that was deleted meanwhile were skipped, although the second tier has them.
            collected.release();
            return read(topic, queueId, offset, maxMessages, maxBytes, filter, mayBlock);
        }
        return collected;
    }

    private @Nullable Found collect(
            ConsumeQueue queue, Found found, int maxMessages, int maxBytes, TagFilter filter, boolean mayBlock)
            throws IOException {
        long from = found.next();
        int scanned = limits.scannedEntries();
        boolean counted = maxMessages != MessageStore.NO_COUNT_LIMIT;
        long to = Math.min(
                found.max(), from + (counted && filter == TagFilter.ALL ? Math.min(maxMessages, scanned) : scanned));
        Entries entries = new Entries((int) (to - from));
        queue.read(from, to, entries);
        int allowed = Math.min(maxMessages, limits.memoryMessages());
        int bytes = Math.min(maxBytes, limits.memoryBytes());
        RecordFilter byRecord = filter instanceof RecordFilter records ? records : null;
        RangeLoader loader = new RangeLoader(entries, filter);
        boolean first = true;
        int i = 0;
        for (; i < entries.count() && !entries.isLost(i, log.end()); i++) {
            if (entries.isHole(i) || !filter.matches(entries.tagsCode(i))) {
                continue;
            }
            if (first && !mayBlock && mayBeOnDisk(entries.physical(i))) {
                return null;
            }
            if (first && !isInMemory(entries.physical(i))) {
                allowed = Math.min(allowed, limits.diskMessages());
                bytes = Math.min(bytes, limits.diskBytes());
            }
            boolean full = (counted && found.messages() >= allowed) || found.bytes() + entries.size(i) > bytes;
            if ((!first && full) || (i > 0 && byRecord != null && byRecord.isOutOfTime())) {
                break;
            }
            if (add(found, queue.name(), entries, i, byRecord, loader)) {
                first = false;
            }
        }
        // Files that were just deleted, by retention or with their topic, are not lost. The next read reports that.
        if (i == 0 && from >= queue.first() && !queue.isDeleted()) {
            throw lostEntry(queue, from);
        }
        long next = from + i;
        return found.messages() > 0
                ? found.as(Found.Status.FOUND, next)
                : found.as(Found.Status.NO_MATCHED_MESSAGE, next);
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

    /** Adds the record of an entry, unless it is corrupt or the filter rejects it. */
    private boolean add(
            Found found, QueueKey queue, Entries entries, int i, @Nullable RecordFilter filter, RangeLoader loader)
            throws IOException {
        long physical = entries.physical(i);
        Segment segment = log.segmentOf(physical);
        boolean held = segment != null && found.holds(segment);
        if (segment == null || (!held && !segment.retain())) {
            return false;
        }
        boolean added = false;
        try {
            MessageRecord record = intactRecord(segment, entries, i, loader);
            if (record == null && !corrupt.report(physical)) {
                record = intactRecord(segment, entries, i, new RangeLoader(entries, tagsCode -> false));
            }
            if (record == null) {
                skipped.recordSkipped(queue, entries.offset(i), physical);
            } else if (filter == null || filter.accepts(record)) {
                found.add(segment, physical, record.size());
                added = true;
            }
        } finally {
            if (!added && !held) {
                segment.release();
            }
        }
        return added;
    }

    /**
     * The record of an entry; null if it is corrupt. Recent records are checked too, because the kernel may have evicted any
     * page and read it from the disk again.
     */
    private @Nullable MessageRecord intactRecord(Segment segment, Entries entries, int i, RangeLoader loader)
            throws IOException {
        long physical = entries.physical(i);
        boolean isReadable = !mayBeOnDisk(physical) || loader.load(segment, i);
        MessageRecord record = isReadable ? CommitLog.recordAt(segment, physical) : null;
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

    /** Returns the tags code of the entry at an offset; empty if there is no message. */
    OptionalLong tagsCode(ConsumeQueue queue, long offset) throws IOException {
        if (offset < queue.first() || offset >= queue.readable()) {
            return OptionalLong.empty();
        }
        Entries one = new Entries(1);
        queue.read(offset, offset + 1, one);
        return one.count() == 0 || one.isHole(0) ? OptionalLong.empty() : OptionalLong.of(one.tagsCode(0));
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
        queue.read(start, end, entries);
        for (int i = 0; i < entries.count(); i++) {
            if (!entries.isHole(i)) {
                found.add(new QueueEntry(entries.offset(i), entries.physical(i), entries.size(i), entries.tagsCode(i)));
            }
        }
        return found;
    }

    /**
     * Applies a function to a record, whose body is not verified. Returns {@code otherwise} if no record starts at the
     * offset or it is unreadable.
     *
     * @throws UncheckedIOException if the whole disk may have failed
     */
    <T> T withRecord(long physical, Function<MessageRecord, T> function, T otherwise) {
        try {
            return applyToRecord(physical, function, otherwise);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** A copy of an intact record. Fails as {@link #withRecord}, and while a corrupt one waits for its repair. */
    Optional<MessageRecord> copyOf(long physical) {
        Optional<MessageRecord> local = localCopyOf(physical);
        TierReads second = local.isEmpty() && physical >= 0 && physical < log.start() ? tier() : null;
        return second == null ? local : second.copyOf(physical);
    }

    private Optional<MessageRecord> localCopyOf(long physical) {
        return withRecord(
                physical,
                record -> {
                    try {
                        boolean isIntact = record.bodyIsIntact();
                        if ((!isIntact || hasNul(record)) && !isQueued(record)) {
                            return Optional.empty();
                        }
                        return isIntact || (!corrupt.report(physical) && record.bodyIsIntact())
                                ? Optional.of(record.copy())
                                : Optional.empty();
                    } catch (IOException failure) {
                        throw new UncheckedIOException(failure);
                    }
                },
                Optional.empty());
    }

    /**
     * A crafted body can look like a record whose topic or properties extend over the records after it. No checksum covers those
     * parts, but they then have the NUL bytes of a header. Apache RocketMQ accepts NUL in properties, so this alone proves nothing.
     */
    private static boolean hasNul(MessageRecord record) {
        return record.topic().indexOf('\0') >= 0 || record.properties().indexOf('\0') >= 0;
    }

    /** Whether a consume queue points to a record, which is then not a part of another one's body. */
    private boolean isQueued(MessageRecord record) throws IOException {
        ConsumeQueue queue = queues.find(record.topic(), record.queueId());
        long offset = record.queueOffset();
        if (queue == null || offset < queue.first() || offset >= queue.next()) {
            return false;
        }
        Entries one = new Entries(1);
        queue.read(offset, offset + 1, one);
        return one.count() > 0 && !one.isHole(0) && one.physical(0) == record.physicalOffset();
    }

    private <T> T applyToRecord(long physical, Function<MessageRecord, T> function, T otherwise) throws IOException {
        Segment segment = log.segmentOf(physical);
        if (physical < 0 || physical >= log.confirmed() || segment == null || !segment.retain()) {
            return otherwise;
        }
        try {
            boolean isReadable = !mayBeOnDisk(physical) || CommitLog.load(segment, physical);
            MessageRecord record = isReadable ? CommitLog.recordAt(segment, physical) : null;
            return record == null ? otherwise : function.apply(record);
        } finally {
            segment.release();
        }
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
     * As {@link io.pharos.store.internal.queue.Expiry#firstUnexpired}. The tier is searched first, so that no local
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
        return applyToRecord(entries.physical(i), MessageRecord::storeMillis, -1L);
    }
}

package io.pharos.broker.consume.expiry;

import static java.util.Objects.requireNonNull;

import io.pharos.broker.core.queue.QueueRead;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.TagFilter;
import io.pharos.store.queue.Cutoff;
import io.pharos.store.queue.RecordFilter;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The filter of one read. It rejects the expired ones among the messages that the reader's own filter selects, and collects them. */
final class ExpiryFilter implements TagFilter, RecordFilter {
    /** Bounds the time for which a read of expired messages occupies an event loop. */
    private static final int MAX_SKIPPED_BYTES = 4 << 20;

    private static final int MAX_LETTERS = 256;
    private static final int MAX_LETTER_BYTES = 1 << 20;

    private final QueueRead read;
    private final @Nullable RecordFilter byRecord;
    private final ExpiringTopics topics;
    private final ExpiryClock clock;
    private final Predicate<MessageRecord> needsLetter;
    private final boolean mayMakeLetters;

    /** By the topic that they were sent to, the distances of the expired messages from the read's offset. */
    private final Map<String, BitSet> expired = new HashMap<>();

    /** By offset, because the store repeats a read during which a segment was deleted. */
    private final Map<Long, MessageRecord> letters = new TreeMap<>();

    private final long requestedEnd;
    private long end;
    private long examinedTo;
    private long skippedBytes;
    private long cutoffTtl;
    private @Nullable Cutoff cutoff;

    /** Unless it {@code mayMakeLetters}, it ends the read before the first message that needs one. */
    ExpiryFilter(
            QueueRead read,
            ExpiringTopics topics,
            ExpiryClock clock,
            Predicate<MessageRecord> needsLetter,
            boolean mayMakeLetters) {
        this.read = read;
        this.topics = topics;
        this.clock = clock;
        this.needsLetter = needsLetter;
        this.mayMakeLetters = mayMakeLetters;
        byRecord = read.filter() instanceof RecordFilter records ? records : null;
        requestedEnd = requireNonNull(read.receiver()).end();
        end = requestedEnd;
    }

    @Override
    public boolean matches(long tagsCode) {
        return read.filter().matches(tagsCode);
    }

    @Override
    public boolean accepts(MessageRecord record) {
        long offset = record.queueOffset();
        examinedTo = offset + 1;
        if (offset >= end || (byRecord != null && !byRecord.accepts(record))) {
            return false;
        }
        Lifetime life = topics.lifetimeOf(read.topic(), record);
        if (life == null || !life.hasEnded(record, cutoffOf(life.ttlMillis()))) {
            return true;
        }
        if (needsLetter.test(record)) {
            if (!mayMakeLetters) {
                end = offset;
                return false;
            }
            letters.put(offset, record.copy());
        }
        expired.computeIfAbsent(life.topic(), absent -> new BitSet()).set(Math.toIntExact(offset - read.offset()));
        skippedBytes += record.size();
        return false;
    }

    private Cutoff cutoffOf(long ttlMillis) {
        if (cutoff == null || cutoffTtl != ttlMillis) {
            cutoff = clock.cutoff(ttlMillis);
            cutoffTtl = ttlMillis;
        }
        return cutoff;
    }

    @Override
    public boolean isOutOfTime() {
        return examinedTo >= end
                || skippedBytes >= (letters.isEmpty() ? MAX_SKIPPED_BYTES : MAX_LETTER_BYTES)
                || letters.size() >= MAX_LETTERS
                || (byRecord != null && byRecord.isOutOfTime());
    }

    /** The offset that the read must not pass. */
    long end() {
        return end;
    }

    /** Whether the read has ended before a message that needs a dead letter. */
    boolean awaitsLetter() {
        return end < requestedEnd;
    }

    Map<String, BitSet> expired() {
        return expired;
    }

    Collection<MessageRecord> letters() {
        return letters.values();
    }
}

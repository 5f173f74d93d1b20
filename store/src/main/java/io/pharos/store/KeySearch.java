package io.pharos.store;

import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.internal.index.IndexHeader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Looks at the messages that an index proposes for one key: a hash says little, the record decides. Not thread-safe.
 */
final class KeySearch implements LongPredicate {
    /** What fits an answer; one message is taken whatever its size. */
    private static final int MOST_BYTES = 12 * 1024 * 1024;

    /** Messages of other keys after which it gives up: only keys that were made to share a hash are so many. */
    private static final int MOST_OTHERS = 10_000;

    private final QueueReader reader;
    private final KeyQuery query;
    private final long from;
    private final List<MessageRecord> found = new ArrayList<>();
    private long before = Long.MAX_VALUE;
    private long bytes;
    private int others;
    private long unsearchedToMillis = -1;

    /**
     * Has looked at none yet.
     *
     * @param from what lies before this offset of the log belongs to a deleted topic of the name
     */
    KeySearch(QueueReader reader, KeyQuery query, long from) {
        this.reader = reader;
        this.query = query;
        this.from = from;
    }

    /** Takes the message at an offset, when it is one; false when no more are wanted. */
    @Override
    public boolean test(long physicalOffset) {
        if (found.size() >= query.most() || physicalOffset < from || others == MOST_OTHERS) {
            return false;
        }
        if (physicalOffset >= before) {
            // Proposed twice.
            return true;
        }
        before = physicalOffset;
        others++;
        return reader.withRecord(physicalOffset, this::take, true);
    }

    private boolean take(MessageRecord record) {
        if (!hasKey(record)) {
            return true;
        }
        others--;
        long millis = record.storeMillis();
        if (millis < query.fromMillis() || millis > query.toMillis() || !record.bodyIsIntact()) {
            return true;
        }
        bytes += record.size();
        if (!found.isEmpty() && bytes > MOST_BYTES) {
            return false;
        }
        found.add(record.copy());
        return true;
    }

    private boolean hasKey(MessageRecord record) {
        if (!query.topic().equals(record.topic())) {
            return false;
        }
        String properties = record.properties();
        if (query.isTag()) {
            return query.key().equals(MessageProperties.get(properties, MessageProperties.TAGS));
        }
        String keys = MessageProperties.get(properties, MessageProperties.KEYS);
        return query.key().equals(MessageProperties.get(properties, MessageProperties.UNIQUE_KEY))
                || (keys != null && List.of(keys.split(" ", -1)).contains(query.key()));
    }

    /** Continues in the second tier. During an outage, a search that has local matches returns those. */
    private void searchTier() {
        TierReads tier = reader.tier();
        long logStart = reader.logStart();
        if (tier == null || logStart <= from || !wantsMore()) {
            return;
        }
        Set<Long> known = found.stream().map(MessageRecord::physicalOffset).collect(Collectors.toSet());
        try {
            unsearchedToMillis = tier.reader()
                    .findByKey(
                            query.topic(),
                            query.hash(),
                            query.fromMillis(),
                            query.toMillis(),
                            logStart,
                            record -> known.contains(record.physicalOffset()) || (take(record) && wantsMore()));
        } catch (IOException outage) {
            if (known.isEmpty()) {
                throw new UncheckedIOException(outage);
            }
            unsearchedToMillis = Math.min(query.toMillis(), tier.reader().lastMillis());
        }
    }

    private boolean wantsMore() {
        return found.size() < query.most() && bytes <= MOST_BYTES;
    }

    /** Ends the search. */
    KeyMatches finish(@Nullable IndexHeader last) {
        searchTier();
        found.sort(Comparator.comparingLong(MessageRecord::physicalOffset));
        return new KeyMatches(
                List.copyOf(found),
                last == null ? 0 : last.endMillis(),
                last == null ? 0 : last.end(),
                unsearchedToMillis);
    }
}

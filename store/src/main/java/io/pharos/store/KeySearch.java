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
 * Checks the candidates that the index finds for a key against their records, because hashes can collide. Not
 * thread-safe.
 */
final class KeySearch implements LongPredicate {
    /** The size limit of a response. The first message is accepted whatever its size. */
    private static final int MAX_BYTES = 12 * 1024 * 1024;

    /** The search stops after this many messages of other keys. Only crafted hash collisions reach this number. */
    private static final int MAX_COLLISIONS = 10_000;

    private final QueueReader reader;
    private final KeyQuery query;
    private final long from;
    private final List<MessageRecord> found = new ArrayList<>();
    private long previousOffset = Long.MAX_VALUE;
    private long bytes;
    private int collisions;
    private long unsearchedToMillis = -1;

    /**
     * Creates a search.
     *
     * @param from records before this log offset belong to a deleted topic of the same name
     */
    KeySearch(QueueReader reader, KeyQuery query, long from) {
        this.reader = reader;
        this.query = query;
        this.from = from;
    }

    /** Collects the message at an offset if it matches. Returns false to stop the search. */
    @Override
    public boolean test(long physicalOffset) {
        if (found.size() >= query.most() || physicalOffset < from || collisions == MAX_COLLISIONS) {
            return false;
        }
        if (physicalOffset >= previousOffset) {
            // The index has returned this offset twice.
            return true;
        }
        previousOffset = physicalOffset;
        collisions++;
        return reader.withRecord(physicalOffset, this::collect, true);
    }

    private boolean collect(MessageRecord record) {
        if (!hasKey(record)) {
            return true;
        }
        collisions--;
        long millis = record.storeMillis();
        if (millis < query.fromMillis() || millis > query.toMillis() || !record.bodyIsIntact()) {
            return true;
        }
        bytes += record.size();
        if (!found.isEmpty() && bytes > MAX_BYTES) {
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
                            record -> known.contains(record.physicalOffset()) || (collect(record) && wantsMore()));
        } catch (IOException outage) {
            if (known.isEmpty()) {
                throw new UncheckedIOException(outage);
            }
            unsearchedToMillis = Math.min(query.toMillis(), tier.reader().lastMillis());
        }
    }

    private boolean wantsMore() {
        return found.size() < query.most() && bytes <= MAX_BYTES;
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

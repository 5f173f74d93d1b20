package io.pharos.store;

import io.pharos.protocol.internal.message.BatchMembers;
import io.pharos.protocol.internal.message.InnerBatch;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.index.IndexHeader;
import io.pharos.store.index.KeyIndex;
import io.pharos.store.index.RecordKeys;
import io.pharos.store.tier.TierReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Checks the candidates that the indexes find for a key against their records, because hashes can collide, and keeps the
 * newest matches. Not thread-safe.
 */
final class KeySearch implements TierReader.KeyCandidates {
    /** The size limit of a response. The first message is accepted whatever its size. */
    private static final int MAX_BYTES = 12 * 1024 * 1024;

    /** The search stops after this many messages of other keys. Only crafted hash collisions reach this number. */
    private static final int MAX_COLLISIONS = 10_000;

    /** Unpacking this much of a batch costs as much as a collision. */
    private static final int BYTES_PER_COLLISION = 64 << 10;

    /** Batches whose ids differ only in their counter share an index entry. A search unpacks this much of them. */
    private static final long MAX_NEIGHBOR_BYTES = 1L << 30;

    /** So that all 65,536 values of a counter can be searched, however small their batches are. */
    private static final int MIN_NEIGHBOR_BYTES = 16 << 10;

    private final QueueReader reader;
    private final KeyQuery query;
    private final long from;
    private final String indexedPart;

    /** By log offset. */
    private final NavigableMap<Long, MessageRecord> found = new TreeMap<>();

    /** Older messages would not fit into the result. */
    private long neededFrom;

    private long previousOffset;
    private long bytes;
    private int collisions;
    private long neighborBytes;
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
        neededFrom = query.most() > 0 ? from : Long.MAX_VALUE;
        indexedPart = RecordKeys.indexedPartOf(query.key());
    }

    /** Searches both tiers. */
    KeyMatches in(KeyIndex index, boolean isBatchTopic) {
        int[] hashes = query.hashes(isBatchTopic);
        for (int hash : hashes) {
            previousOffset = Long.MAX_VALUE;
            collisions = 0;
            index.find(hash, query.fromMillis(), query.toMillis(), this::test);
        }
        searchTier(hashes);
        IndexHeader last = index.last();
        return new KeyMatches(
                List.copyOf(found.values()),
                last == null ? 0 : last.endMillis(),
                last == null ? 0 : last.end(),
                unsearchedToMillis);
    }

    /** Collects the messages of the record at an offset that match. Returns false to stop the search. */
    private boolean test(long physicalOffset) {
        if (physicalOffset < from || query.most() <= 0) {
            return false;
        }
        if (physicalOffset >= previousOffset) {
            // The index has returned this offset twice.
            return true;
        }
        previousOffset = physicalOffset;
        if (collisions >= MAX_COLLISIONS || neighborBytes >= MAX_NEIGHBOR_BYTES) {
            leaveOut(reader.records().withRecord(physicalOffset, MessageRecord::storeMillis, query.toMillis()));
            return false;
        }
        collisions += reader.records().withRecord(physicalOffset, this::collect, 1);
        return physicalOffset > neededFrom;
    }

    @Override
    public void offer(MessageRecord record) {
        int unused = collect(record);
    }

    @Override
    public long neededFrom() {
        return neededFrom;
    }

    /** Keeps the messages of a record that match. Returns the number of collisions that it counts for. */
    private int collect(MessageRecord record) {
        if (!query.topic().equals(record.topic())) {
            return 1;
        } else if (record.physicalOffset() + InnerBatch.messages(record) <= neededFrom) {
            return 0;
        } else if (InnerBatch.isBatch(record.sysFlag())) {
            return collectMembers(record);
        } else if (!hasKey(record.properties())) {
            return 1;
        }
        if (isInRange(record) && record.bodyIsIntact()) {
            keep(record.copy());
        }
        return 0;
    }

    private int collectMembers(MessageRecord record) {
        if (!isInRange(record) || !record.bodyIsIntact()) {
            return 1;
        }
        BatchMembers members;
        try {
            members = reader.batches().unpackOnce(record);
        } catch (IOException malformed) {
            return 1;
        }
        boolean hasMatch = false;
        boolean hasNeighbor = false;
        for (int i = members.count() - 1; i >= 0 && record.physicalOffset() + i >= neededFrom; i--) {
            String properties = members.properties(i);
            if (hasKey(properties)) {
                hasMatch = true;
                keep(members.record(i));
            }
            hasNeighbor = hasNeighbor || hasNeighboringId(properties);
        }
        if (!hasMatch && hasNeighbor) {
            neighborBytes += Math.max(MIN_NEIGHBOR_BYTES, members.heapBytes());
        }
        return hasMatch || hasNeighbor ? 0 : 1 + members.heapBytes() / BYTES_PER_COLLISION;
    }

    private boolean hasNeighboringId(String properties) {
        String id = MessageProperties.get(properties, MessageProperties.UNIQUE_KEY);
        return id != null && id.length() == query.key().length() && id.startsWith(indexedPart);
    }

    private boolean isInRange(MessageRecord record) {
        return record.storeMillis() >= query.fromMillis() && record.storeMillis() <= query.toMillis();
    }

    /** Adds a match, and drops the oldest ones that exceed a limit. */
    private void keep(MessageRecord message) {
        if (found.putIfAbsent(message.physicalOffset(), message) != null) {
            return;
        }
        bytes += message.size();
        while (found.size() > query.most() || (bytes > MAX_BYTES && found.size() > 1)) {
            boolean isWanted = found.size() <= query.most();
            MessageRecord oldest = found.pollFirstEntry().getValue();
            bytes -= oldest.size();
            neededFrom = Math.max(neededFrom, oldest.physicalOffset() + 1);
            if (isWanted) {
                leaveOut(oldest.storeMillis());
            }
        }
        if (found.size() == query.most()) {
            neededFrom = Math.max(neededFrom, found.firstKey());
        }
    }

    /** Records that matches up to a store time may be missing. */
    private void leaveOut(long toMillis) {
        unsearchedToMillis = Math.max(unsearchedToMillis, Math.min(query.toMillis(), toMillis));
    }

    private boolean hasKey(String properties) {
        if (query.isTag()) {
            return query.key().equals(MessageProperties.get(properties, MessageProperties.TAGS));
        }
        String keys = MessageProperties.get(properties, MessageProperties.KEYS);
        return query.key().equals(MessageProperties.get(properties, MessageProperties.UNIQUE_KEY))
                || (keys != null && List.of(keys.split(" ", -1)).contains(query.key()));
    }

    /** Continues in tiered storage. During an outage, a search that has local matches returns those. */
    private void searchTier(int[] hashes) {
        TierReads tier = reader.tier();
        long logStart = reader.logStart();
        if (tier == null || logStart <= neededFrom) {
            return;
        }
        boolean hasLocalMatch = !found.isEmpty();
        try {
            leaveOut(tier.reader()
                    .findByKey(query.topic(), hashes, query.fromMillis(), query.toMillis(), logStart, this));
        } catch (IOException outage) {
            if (!hasLocalMatch) {
                throw new UncheckedIOException(outage);
            }
            leaveOut(tier.reader().lastMillis());
        }
    }
}

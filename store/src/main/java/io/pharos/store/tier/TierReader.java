package io.pharos.store.tier;

import io.pharos.base.Clock;
import io.pharos.base.internal.RemoteWaits;
import io.pharos.protocol.internal.message.InnerBatch;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.SysFlag;
import io.pharos.store.queue.Cutoff;
import io.pharos.store.queue.QueueKey;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads messages from tiered storage. An empty result means that the catalog has no such message: an outage or a wrong
 * checksum is always an {@link IOException}. Thread-safe. A method that declares that exception may block.
 */
public final class TierReader {
    /** A key query searches the newest packs of its topic and time range, up to this many. */
    public static final int MAX_KEY_PACKS = 1_024;

    /** Once it has searched this many, it also ends after a time, so that its response arrives before the client's timeout. */
    private static final int MIN_KEY_PACKS = 16;

    private static final Duration KEY_SEARCH_TIME = Duration.ofSeconds(2);
    private static final int MAX_CURSORS = 8_192;
    private static final int PREFETCHED_PACKS = 2;

    private final Supplier<ObjectCatalog> catalog;
    private final Clock clock;
    private final @Nullable PackReader packs;
    private final Executor prefetching;
    private final LongAdder failures = new LongAdder();

    /** For a queue and the offset at which a read has ended, the start of the window in which it ended. */
    private final WeightedCache<Cursor, Long> cursors = new WeightedCache<>(MAX_CURSORS);

    private volatile boolean catalogLags;

    private record Cursor(QueueKey queue, long offset) {}

    private interface Reading<T> {
        T from(PackReader reader) throws IOException;
    }

    /** Creates a reader; without {@code packs}, every read of a tiered message fails. */
    public TierReader(Supplier<ObjectCatalog> catalog, @Nullable PackReader packs, Executor prefetching, Clock clock) {
        this.prefetching = prefetching;
        this.clock = clock;
        this.catalog = catalog;
        this.packs = packs;
    }

    public boolean isInUse() {
        return catalog.get().identity() != null;
    }

    /** The latest store time in the tier; 0 if it is empty. */
    public long lastMillis() {
        return catalog.get().packs().stream().mapToLong(Pack::lastMillis).max().orElse(0);
    }

    /** Reads that have failed since the start. */
    public long failures() {
        return failures.sum();
    }

    /** A queue's first offset in the tier; {@link Long#MAX_VALUE} if the tier never had the queue. */
    public long minOffset(QueueKey queue) {
        ObjectCatalog.Extent extent = catalog.get().extent(queue);
        return extent == null ? Long.MAX_VALUE : extent.first();
    }

    /**
     * Throws if the catalog may lack uploads from before the local log's start. A replica that copies its master's log again has
     * the new start before it has the new catalog, and must not report the messages in between as deleted.
     */
    public void requireCovers(long logStart) throws IOException {
        long uploadedTo = catalog.get().uploadedTo();
        if ((uploadedTo > 0 || catalogLags) && uploadedTo < logStart) {
            throw new IOException("this replica's catalog of tiered storage ends at offset " + uploadedTo
                    + ", before its commit log starts at " + logStart + "; retry, or read from the master");
        }
    }

    /** Sets whether this replica may have deleted segments whose uploads its catalog does not list yet. */
    public void setCatalogLags(boolean lags) {
        catalogLags = lags;
    }

    /** The offset after a queue's last uploaded message, expired or not; 0 if the tier never had the queue. */
    public long endOffset(QueueKey queue) throws IOException {
        ObjectCatalog now = catalog.get();
        ObjectCatalog.Extent extent = now.extent(queue);
        return extent == null
                ? 0
                : Math.max(extent.first(), counted(reader -> new RunSearch(reader, now.packs(), queue, extent).end()));
    }

    /** See {@link ObjectCatalog#deletedAt}. */
    public long deletedAt(String topic) {
        return catalog.get().deletedAt(topic);
    }

    /** The next messages of a queue from an offset on: those of one block. They are shared, and must not be changed. */
    public List<MessageRecord> read(QueueKey queue, long offset) throws IOException {
        return read(queue, offset, true);
    }

    /** As {@link #read} for the record of one message, without reading ahead; null if there is none. */
    public @Nullable MessageRecord messageAt(QueueKey queue, long offset) throws IOException {
        List<MessageRecord> records = read(queue, offset, false);
        return records.isEmpty() || records.get(0).queueOffset() > offset ? null : records.get(0);
    }

    private List<MessageRecord> read(QueueKey queue, long offset, boolean ahead) throws IOException {
        ObjectCatalog now = catalog.get();
        ObjectCatalog.Extent extent = now.extent(queue);
        if (extent == null) {
            return List.of();
        }
        return counted(reader -> {
            RunSearch search = new RunSearch(reader, now.packs(), queue, extent);
            Long resumeAt = offset <= extent.first() ? Long.valueOf(0) : cursors.get(new Cursor(queue, offset));
            RunSearch.Hit hit = resumeAt == null ? search.byOffset(offset) : search.scanFrom(resumeAt, offset);
            if (hit == null) {
                return List.of();
            }
            if (ahead && offset <= hit.runs().get(0).first()) {
                prefetch(() -> readAhead(reader, search, hit));
            }
            List<MessageRecord> records = recordsOf(reader, queue, hit, ahead ? hit.lastBlock() : 0);
            return records.subList(firstFrom(records, offset), records.size());
        });
    }

    /** Records where the next read of a queue is likely to start, so that it needs no search. */
    public void expectRead(QueueKey queue, long offset, MessageRecord previous) {
        cursors.put(new Cursor(queue, offset), previous.physicalOffset(), 1);
    }

    private static int firstFrom(List<MessageRecord> records, long offset) {
        int index = 0;
        while (index < records.size() && InnerBatch.endOffset(records.get(index)) <= offset) {
            index++;
        }
        return index;
    }

    private static List<MessageRecord> recordsOf(PackReader reader, QueueKey queue, RunSearch.Hit hit, int lastWanted)
            throws IOException {
        List<MessageRecord> block = reader.records(hit.pack(), hit.run().block(), lastWanted);
        for (int from = 0; from < block.size(); from++) {
            MessageRecord first = block.get(from);
            if (first.queueOffset() == hit.run().first() && queueOf(first).equals(queue)) {
                int to = from;
                for (int bytes = 0; bytes < hit.run().bytes(); to++) {
                    bytes += block.get(to).size();
                }
                return block.subList(from, to);
            }
        }
        throw new IOException(
                "the object " + hit.pack().key() + " lacks messages of " + queue + " that its index lists");
    }

    private static QueueKey queueOf(MessageRecord record) {
        return new QueueKey(record.topic(), SysFlag.isQueued(record.sysFlag()) ? record.queueId() : LogWindow.NO_QUEUE);
    }

    private static void readAhead(PackReader reader, RunSearch search, RunSearch.Hit current) throws IOException {
        RunSearch.Hit next = current;
        for (int i = 0; i < PREFETCHED_PACKS && next != null; i++) {
            next = search.scanFrom(next.pack().to(), next.end());
            if (next != null) {
                reader.prefetch(next.pack(), next.run().block(), next.lastBlock());
            }
        }
    }

    private interface Prefetch {
        void run() throws IOException;
    }

    private void prefetch(Prefetch task) {
        try {
            prefetching.execute(() -> {
                try {
                    task.run();
                } catch (IOException _) {
                    // The read that needs these blocks fails too, and reports it.
                }
            });
        } catch (RejectedExecutionException _) {
            // The blocks are downloaded when they are read.
        }
    }

    /** The first offset from {@code min} on whose message was stored at or after a time; -1 if the tier has none. */
    public long firstSince(QueueKey queue, long min, long millis) throws IOException {
        ObjectCatalog now = catalog.get();
        ObjectCatalog.Extent extent = now.extent(queue);
        if (extent == null) {
            return -1;
        }
        return counted(reader -> {
            RunSearch.Hit hit = new RunSearch(reader, now.packs(), queue, extent).byTime(min, millis);
            if (hit == null) {
                return -1L;
            }
            if (hit.pack().firstMillis() >= millis) {
                return Math.max(min, hit.run().first());
            }
            return recordsOf(reader, queue, hit, 0).stream()
                    .filter(record -> InnerBatch.endOffset(record) > min && record.storeMillis() >= millis)
                    .map(record -> Math.max(min, record.queueOffset()))
                    .findFirst()
                    .orElse(hit.run().end());
        });
    }

    /** The offset after the expired messages that follow {@code min}. Reads only from packs that have such old messages. */
    public long firstUnexpired(QueueKey queue, long min, Cutoff cutoff) throws IOException {
        ObjectCatalog now = catalog.get();
        ObjectCatalog.Extent extent = now.extent(queue);
        if (extent == null) {
            return min;
        }
        return counted(reader -> {
            RunSearch search = new RunSearch(reader, now.packs(), queue, extent).before(cutoff);
            long offset = min;
            for (RunSearch.Hit hit = search.byOffset(offset);
                    hit != null;
                    hit = search.scanFrom(hit.pack().from(), offset)) {
                if (!cutoff.covers(hit.pack().to(), hit.run().lastMillis())) {
                    for (MessageRecord record : recordsOf(reader, queue, hit, 0)) {
                        if (InnerBatch.endOffset(record) > offset
                                && !cutoff.covers(record.physicalOffset() + 1, record.storeMillis())) {
                            return Math.max(offset, record.queueOffset());
                        }
                    }
                }
                offset = hit.run().end();
            }
            return offset;
        });
    }

    /**
     * The record at a log offset, or the batch record with a member there; null if there is none, or it has expired. It
     * is shared, and must not be changed.
     */
    public @Nullable MessageRecord recordAt(long logOffset) throws IOException {
        MessageRecord record = recordAt(logOffset, 0);
        return record != null ? record : recordAt(logOffset, InnerBatch.MAX_MESSAGES - 1);
    }

    private @Nullable MessageRecord recordAt(long logOffset, int maxDistance) throws IOException {
        ObjectCatalog now = catalog.get();
        List<Pack> all = now.packs();
        for (int i = RunSearch.firstEndingAfter(all, logOffset);
                i < all.size() && all.get(i).from() <= logOffset;
                i++) {
            Pack pack = all.get(i);
            int position = (int) (logOffset - pack.from());
            List<MessageRecord> candidates = counted(reader -> recordsIn(
                    reader,
                    pack,
                    reader.lookUp(
                            pack, reader.index(pack).positions(), Math.max(0, position - maxDistance), position)));
            for (MessageRecord record : candidates) {
                long index = logOffset - record.physicalOffset();
                if (index >= 0 && index <= maxDistance && index < InnerBatch.messages(record)) {
                    return isLive(now, pack, record) ? record : null;
                }
            }
        }
        return null;
    }

    private static List<MessageRecord> recordsIn(PackReader reader, Pack pack, Set<Integer> blocks) throws IOException {
        List<MessageRecord> records = new ArrayList<>();
        for (int block : blocks) {
            records.addAll(reader.records(pack, block, block));
        }
        return records;
    }

    private boolean isLive(ObjectCatalog now, Pack pack, MessageRecord record) {
        QueueKey queue = queueOf(record);
        return now.isVisible(queue, pack)
                && (queue.queueId() == LogWindow.NO_QUEUE || InnerBatch.endOffset(record) > minOffset(queue));
    }

    /** Receives the records that may have a key. */
    public interface KeyCandidates {
        /** The record is shared, and must be copied to be kept. */
        void offer(MessageRecord record);

        /** The log offset before which no more records are needed. */
        default long neededFrom() {
            return 0;
        }
    }

    /**
     * Proposes the records that may have a key, from the newest pack to the oldest. A pack is sorted by queue, so its
     * records do not come in the order of the log.
     *
     * @param before only records before this log offset
     * @return the latest store time in the packs that the search's limits have left out; -1 if there are none
     */
    public long findByKey(
            String topic, int[] hashes, long fromMillis, long toMillis, long before, KeyCandidates candidates)
            throws IOException {
        ObjectCatalog now = catalog.get();
        long began = clock.monotonicNanos();
        List<Pack> searched = now.packsOf(topic).stream()
                .filter(pack ->
                        pack.from() < before && pack.lastMillis() >= fromMillis && pack.firstMillis() <= toMillis)
                .sorted(Comparator.comparingLong(Pack::from).reversed())
                .toList();

        for (int i = 0; i < searched.size() && searched.get(i).to() > candidates.neededFrom(); i++) {
            if (i == MAX_KEY_PACKS
                    || (i >= MIN_KEY_PACKS && clock.monotonicNanos() - began > KEY_SEARCH_TIME.toNanos())) {
                return searched.stream()
                        .skip(i)
                        .mapToLong(Pack::lastMillis)
                        .max()
                        .orElseThrow();
            }
            Pack pack = searched.get(i);
            Pack later = searched.get(Math.min(searched.size() - 1, i + 2 * TierPools.PREFETCH_THREADS));
            var unused = counted(reader -> {
                NavigableSet<Integer> blocks = new TreeSet<>();
                for (int hash : hashes) {
                    prefetch(() -> reader.prefetchKey(later, hash));
                    blocks.addAll(reader.lookUp(pack, reader.index(pack).keys(), hash, hash));
                }
                for (Integer block = blocks.pollLast(); block != null; block = blocks.pollLast()) {
                    List<MessageRecord> records = reader.records(pack, block, block);
                    for (int at = records.size() - 1; at >= 0; at--) {
                        MessageRecord record = records.get(at);
                        if (record.physicalOffset() < before && isLive(now, pack, record)) {
                            candidates.offer(record);
                        }
                    }
                    MessageRecord first = records.get(0);
                    if (first.physicalOffset() < candidates.neededFrom()) {
                        // The earlier blocks of that queue are older still. Its first one may have other queues too.
                        List<QueueSlice> runs = reader.runs(pack, queueOf(first));
                        blocks.tailSet(runs.get(0).block(), false).clear();
                    }
                }
                return pack;
            });
        }
        return -1;
    }

    private <T> T counted(Reading<T> reading) throws IOException {
        try {
            if (packs == null) {
                throw new IOException(
                        "the messages are in tiered storage, and this broker has no tieredStoreUrl; set it as on the other replicas");
            }
            return reading.from(packs);
        } catch (IOException failure) {
            failures.add(RemoteWaits.isPending(failure) ? 0 : 1);
            throw failure;
        }
    }
}

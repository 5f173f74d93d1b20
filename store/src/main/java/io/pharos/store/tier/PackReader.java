package io.pharos.store.tier;

import io.pharos.base.internal.RemoteWaits;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.object.ObjectStore;
import io.pharos.store.queue.QueueKey;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;

/** Reads the parts of packs, through bounded caches. Returns nothing that has not passed its checksum. Thread-safe. */
public final class PackReader {
    /** One download takes further blocks of its queue up to this length. */
    private static final int RANGE_BYTES = 1024 * 1024;

    /** Heap that decoded index pages take for each byte of their content. */
    private static final int INDEX_WEIGHT = 4;

    private static final int RECORD_VIEW_BYTES = 56;

    private final Downloads downloads;
    private final IndexFiles indexFiles;
    private final WeightedCache<Downloads.Place, PackIndex> roots;
    private final WeightedCache<Downloads.Place, Map<QueueKey, List<QueueSlice>>> pages;
    private final WeightedCache<Downloads.Place, List<MessageRecord>> blocks;

    /**
     * Creates a reader.
     *
     * @param indexDirectory for local copies of indexes
     * @param cacheBytes heap for all caches together
     * @param wait how long a read waits for a download before it fails
     * @param downloading calls the object store
     */
    public PackReader(ObjectStore objects, Path indexDirectory, long cacheBytes, Duration wait, Executor downloading) {
        downloads = new Downloads(objects, cacheBytes * 3 / 8, wait, downloading);
        indexFiles = new IndexFiles(indexDirectory);
        roots = new WeightedCache<>(cacheBytes / 8);
        pages = new WeightedCache<>(cacheBytes / 8);
        blocks = new WeightedCache<>(cacheBytes * 3 / 8);
    }

    /** The estimated heap of all caches. */
    public long cachedBytes() {
        return downloads.cachedBytes() + roots.weight() + pages.weight() + blocks.weight();
    }

    PackIndex index(Pack pack) throws IOException {
        Downloads.Place place = new Downloads.Place(pack, pack.root());
        PackIndex index = roots.get(place);
        if (index == null) {
            byte[] content = indexBlock(pack, pack.root());
            index = PackIndex.decode(content);
            roots.put(place, index, (long) content.length * INDEX_WEIGHT + 512);
        }
        return index;
    }

    private byte[] indexBlock(Pack pack, Block block) throws IOException {
        byte[] copy = indexFiles.read(pack, block);
        if (copy != null) {
            return ZstdFrames.expand(copy);
        }
        Block whole = new Block(pack.indexAt(), pack.indexBytes(), 0);
        byte[] index = downloads.get(pack, List.of(whole));
        byte[] stored = block.slice(index, pack.indexAt());
        if (!block.matches(stored) || indexFiles.write(pack, index)) {
            downloads.forget(pack, whole);
        }
        return block.decode(pack, stored);
    }

    /** A queue's runs in a pack, in order; empty if it has none. */
    List<QueueSlice> runs(Pack pack, QueueKey queue) throws IOException {
        PackIndex.Page page = pack.mayHold(queue.topic()) ? index(pack).pageOf(queue) : null;
        if (page == null) {
            return List.of();
        }
        Downloads.Place place = new Downloads.Place(pack, page.block());
        Map<QueueKey, List<QueueSlice>> queues = pages.get(place);
        if (queues == null) {
            byte[] content = indexBlock(pack, page.block());
            queues = PackIndex.decodePage(content);
            pages.put(place, queues, (long) content.length * INDEX_WEIGHT + 512);
        }
        return queues.getOrDefault(queue, List.of());
    }

    /** What a pack has of each queue. The log offsets are those of the pack's window. */
    public List<QueueSpan> spans(Pack pack) throws IOException {
        List<QueueSpan> spans = new ArrayList<>();
        for (PackIndex.Page page : index(pack).directory()) {
            PackIndex.decodePage(indexBlock(pack, page.block()))
                    .forEach((queue, runs) -> spans.add(new QueueSpan(
                            queue,
                            runs.get(0).first(),
                            runs.getLast().end(),
                            pack.from(),
                            runs.stream().mapToLong(QueueSlice::bytes).sum())));
        }
        return spans;
    }

    /**
     * The records of a data block. They are shared, and must not be changed.
     *
     * @param lastWanted the last block that the caller is likely to read soon
     */
    List<MessageRecord> records(Pack pack, int number, int lastWanted) throws IOException {
        List<Block> all = index(pack).blocks();
        Downloads.Place place = new Downloads.Place(pack, all.get(number));
        List<MessageRecord> records = blocks.get(place);
        if (records == null) {
            byte[] content = download(pack, range(all, number, lastWanted));
            records = RecordBlocks.decode(content);
            blocks.put(place, records, content.length + (long) records.size() * RECORD_VIEW_BYTES);
        }
        return records;
    }

    /** Starts the download of a pack's index, unless there is a copy. */
    void prefetchIndex(Pack pack) {
        if (roots.get(new Downloads.Place(pack, pack.root())) == null
                && !indexFiles.has(pack)
                && RemoteWaits.current().tryRequest()) {
            var unused = downloads.start(pack, List.of(new Block(pack.indexAt(), pack.indexBytes(), 0)));
        }
    }

    /** Starts the download that {@link #records} would need. */
    void prefetch(Pack pack, int number, int lastWanted) throws IOException {
        var unused = downloads.start(pack, range(index(pack).blocks(), number, lastWanted));
    }

    private static List<Block> range(List<Block> all, int first, int lastWanted) {
        int last = first;
        while (last < lastWanted && all.get(last + 1).end() - all.get(first).position() <= RANGE_BYTES) {
            last++;
        }
        return all.subList(first, last + 1);
    }

    private byte[] download(Pack pack, List<Block> range) throws IOException {
        byte[] stored = downloads.get(pack, range);
        try {
            return range.get(0).decode(pack, stored);
        } catch (CorruptPackException wrong) {
            range.forEach(block -> downloads.forget(pack, block));
            throw wrong;
        }
    }

    /** The data blocks that a table names for the highest number that it has in a range, both ends included. */
    NavigableSet<Integer> lookUp(Pack pack, LookupTable table, int low, int high) throws IOException {
        NavigableMap<Integer, NavigableSet<Integer>> found = new TreeMap<>();
        for (LookupTable.Page page : table.pagesOf(high)) {
            LookupTable.find(
                    page,
                    download(pack, List.of(page.block())),
                    low,
                    high,
                    (number, block) -> found.computeIfAbsent(number, first -> new TreeSet<>())
                            .add(block));
        }
        return found.isEmpty() ? new TreeSet<>() : found.lastEntry().getValue();
    }

    /** Starts the downloads that a {@link #lookUp} of a key's hash would need. */
    void prefetchKey(Pack pack, int hash) throws IOException {
        for (LookupTable.Page page : index(pack).keys().pagesOf(hash)) {
            var unused = downloads.start(pack, List.of(page.block()));
        }
    }

    /** Deletes the local index copies of all other packs. */
    public void retainIndexes(List<Pack> packs) throws IOException {
        indexFiles.retain(packs);
    }

    /** Reads a whole pack past all caches, and checks every block. */
    public static void verify(ObjectStore objects, Pack pack) throws IOException {
        Block root = pack.root();
        List<Block> all = PackIndex.decode(root.decode(pack, objects.get(pack.key(), root.position(), root.length())))
                .allBlocks();
        int next = 0;
        while (next < all.size()) {
            List<Block> range = range(all, next, all.size() - 1);
            long from = range.get(0).position();
            byte[] bytes = objects.get(pack.key(), from, (int) (range.getLast().end() - from));
            for (Block block : range) {
                if (!block.matches(block.slice(bytes, from))) {
                    throw new CorruptPackException(pack, block.position());
                }
            }
            next += range.size();
        }
    }
}

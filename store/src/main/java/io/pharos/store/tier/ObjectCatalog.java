package io.pharos.store.tier;

import io.pharos.protocol.internal.replication.Wire;
import io.pharos.store.queue.QueueKey;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The objects of tiered storage, and where each queue starts in them. It changes only by confirmed log records, on every
 * replica alike. Changes come from one thread at a time, and reads from any.
 */
public final class ObjectCatalog {
    private static final int VERSION = 1;
    private static final int KEPT_BACKUPS = 2;
    private static final int HEAP_PER_PACK = 120;
    private static final int HEAP_PER_QUEUE = 110;
    private static final int HEAP_PER_TOPIC = 130;
    private static final int HEAP_PER_GAP = 16;
    private static final int MAX_GAPS_PER_QUEUE = 1_024;
    /** All queues share this many, but each may have two. */
    private static final int MAX_GAPS = 500_000;

    private final Map<QueueKey, Extent> queues = new ConcurrentHashMap<>();
    private final Map<String, Long> topicBytes = new ConcurrentHashMap<>();

    /** Log offsets of the topic deletions that are after the start of the first pack. */
    private final Map<String, Long> deletions = new ConcurrentHashMap<>();

    private final Map<String, Tombstone> tombstones = new ConcurrentHashMap<>();
    private volatile @Nullable Identity identity;
    private volatile long uploadedTo;
    private volatile long storedBytes;
    private volatile long gaps;
    private volatile List<Pack> packs = List.of();
    private volatile List<String> intended = List.of();
    private volatile List<Backup> backups = List.of();

    /**
     * Names a store. A restored store gets a new one.
     *
     * @param generation how many restores precede it
     */
    public record Identity(String id, int generation) {
        /** Whether this is the same store after the promotion of another region. */
        public boolean succeeds(Identity other) {
            return id.equals(other.id) && generation > other.generation;
        }

        static Identity read(DataInput in) throws IOException {
            return new Identity(in.readUTF(), in.readInt());
        }

        void write(DataOutput out) throws IOException {
            out.writeUTF(id);
            out.writeInt(generation);
        }
    }

    /**
     * A queue in the tier.
     *
     * @param first its minimum offset
     * @param since the log offset of its first upload. Earlier packs have messages of a deleted topic of the same name
     * @param until the end of the last window that has it
     */
    record Extent(long first, long since, long until, Gaps gaps) {
        /** The packs that may have its unexpired messages. */
        List<Pack> packsOf(List<Pack> all) {
            int from = RunSearch.firstEndingAfter(all, since);
            return gaps.filter(all.subList(from, Math.max(from, RunSearch.firstEndingAfter(all, until))));
        }
    }

    /** An object with the broker's state at a log offset and a time. */
    public record Backup(String key, long offset, long millis) {
        static Backup read(DataInput in) throws IOException {
            return new Backup(in.readUTF(), in.readLong(), in.readLong());
        }

        void write(DataOutput out) throws IOException {
            out.writeUTF(key);
            out.writeLong(offset);
            out.writeLong(millis);
        }
    }

    /**
     * An object that is to be deleted.
     *
     * @param offset of the record that decided it
     * @param abandonedMillis when its upload was abandoned; negative for an object that was committed
     */
    public record Tombstone(long offset, long abandonedMillis) {}

    /** Null until a master has claimed a tier. */
    public @Nullable Identity identity() {
        return identity;
    }

    /** The log offset up to which all messages are uploaded. */
    public long uploadedTo() {
        return uploadedTo;
    }

    /** In the order of their windows. The list never changes. */
    public List<Pack> packs() {
        return packs;
    }

    /** The size of all packs. */
    public long storedBytes() {
        return storedBytes;
    }

    /** The keys of the upload that is in progress, or that the previous master left. */
    public List<String> intended() {
        return intended;
    }

    /** Oldest first. */
    public List<Backup> backups() {
        return backups;
    }

    public Map<String, Tombstone> tombstones() {
        return Collections.unmodifiableMap(tombstones);
    }

    /** Uncompressed bytes by topic. */
    public Map<String, Long> topicBytes() {
        return Collections.unmodifiableMap(topicBytes);
    }

    /** The queues that have or had messages in the tier. */
    public Set<QueueKey> queues() {
        return Collections.unmodifiableSet(queues.keySet());
    }

    @Nullable
    Extent extent(QueueKey queue) {
        return queues.get(queue);
    }

    /** The packs that may have unexpired messages of a topic, in the order of their windows. */
    List<Pack> packsOf(String topic) {
        List<Pack> all = packs;
        Set<Long> windows = new HashSet<>();
        for (Map.Entry<QueueKey, Extent> queue : queues.entrySet()) {
            if (queue.getKey().topic().equals(topic)) {
                queue.getValue().packsOf(all).forEach(pack -> windows.add(pack.from()));
            }
        }
        return all.stream()
                .filter(pack -> pack.mayHold(topic) && windows.contains(pack.from()))
                .toList();
    }

    /** The end of the last window that has a queue; 0 for none. */
    public long uploadedTo(QueueKey queue) {
        Extent extent = queues.get(queue);
        return extent == null ? 0 : extent.until;
    }

    /** The log offset before which records belong to a deleted topic of this name; 0 for none. */
    public long deletedAt(String topic) {
        return deletions.isEmpty() ? 0 : deletions.getOrDefault(topic, 0L);
    }

    /** Whether a pack's messages of a queue belong to a topic that still exists. */
    public boolean isVisible(QueueKey queue, Pack pack) {
        Extent extent = queues.get(queue);
        return extent != null && pack.to() > extent.since;
    }

    /** An estimate of the heap that this catalog takes. */
    public long heapBytes() {
        return (long) (packs.size() + tombstones.size()) * HEAP_PER_PACK
                + (long) queues.size() * HEAP_PER_QUEUE
                + gaps * HEAP_PER_GAP
                + (long) (topicBytes.size() + deletions.size()) * HEAP_PER_TOPIC;
    }

    /** Applies the change of the record at a log offset. */
    public void apply(CatalogChange change, long offset) {
        switch (change) {
            case CatalogChange.Claim claim ->
                identity = identity == null || claim.identity().succeeds(identity) ? claim.identity() : identity;
            case CatalogChange.Intent intent -> {
                intended.forEach(key -> tombstones.put(key, new Tombstone(offset, intent.millis())));
                intended = intent.keys();
            }
            case CatalogChange.Commit commit -> commit(commit);
            case CatalogChange.CommitBackup commit -> commit(commit.backup(), offset);
            case CatalogChange.Expire expire -> expire(expire, offset);
            case CatalogChange.Done done -> done.keys().forEach(tombstones::remove);
            case CatalogChange.Detach _ -> clear();
        }
    }

    private synchronized void commit(CatalogChange.Commit commit) {
        if (commit.previous() != uploadedTo
                || !intended.equals(commit.packs().stream().map(Pack::key).toList())) {
            return;
        }
        packs = Stream.concat(packs.stream(), commit.packs().stream()).toList();
        storedBytes += commit.packs().stream().mapToLong(Pack::size).sum();
        int maxGaps = Math.max(2, Math.min(MAX_GAPS_PER_QUEUE, MAX_GAPS / Math.max(1, queues.size())));
        for (QueueSpan span : commit.spans()) {
            if (span.logOffset() >= deletedAt(span.queue().topic())) {
                queues.merge(
                        span.queue(),
                        new Extent(span.first(), span.logOffset(), commit.to(), Gaps.NONE),
                        (known, added) -> new Extent(
                                known.first,
                                known.since,
                                added.until,
                                known.gaps.plus(known.until, commit.previous(), maxGaps)));
                topicBytes.merge(span.queue().topic(), span.bytes(), Long::sum);
            }
        }
        intended = List.of();
        uploadedTo = commit.to();
        long start = packs.isEmpty() ? commit.to() : packs.get(0).from();
        deletions.values().removeIf(deletedAt -> deletedAt <= start);
        countGaps();
    }

    private void countGaps() {
        gaps = queues.values().stream().mapToLong(extent -> extent.gaps.size()).sum();
    }

    private void commit(Backup backup, long offset) {
        if (intended.equals(List.of(backup.key))) {
            List<Backup> all = new ArrayList<>(backups);
            all.add(backup);
            while (all.size() > KEPT_BACKUPS) {
                tombstones.put(all.remove(0).key, new Tombstone(offset, -1));
            }
            backups = List.copyOf(all);
            intended = List.of();
        }
    }

    private synchronized void expire(CatalogChange.Expire expire, long offset) {
        Pack pack = expire.pack();
        List<Pack> rest = new ArrayList<>(packs);
        if (!rest.remove(pack)) {
            return;
        }
        for (QueueSpan span : expire.spans()) {
            if (isVisible(span.queue(), pack)) {
                queues.computeIfPresent(
                        span.queue(),
                        (queue, known) -> new Extent(
                                Math.max(known.first, span.end()),
                                known.since,
                                known.until,
                                known.gaps.before(pack.to())));
                topicBytes.merge(span.queue().topic(), -span.bytes(), Long::sum);
            }
        }
        packs = List.copyOf(rest);
        storedBytes -= pack.size();
        tombstones.put(pack.key(), new Tombstone(offset, -1));
    }

    private void clear() {
        identity = null;
        Stream.of(queues, topicBytes, deletions, tombstones).forEach(Map::clear);
        uploadedTo = 0;
        storedBytes = 0;
        gaps = 0;
        packs = List.of();
        intended = List.of();
        backups = List.of();
    }

    /** Hides a deleted topic's messages. Their bytes stay until their packs expire. Returns whether a tier is in use. */
    public boolean topicDeleted(String topic, long offset) {
        if (identity == null) {
            return false;
        }
        deletions.put(topic, offset);
        if (topicBytes.remove(topic) != null) {
            queues.keySet().removeIf(queue -> queue.topic().equals(topic));
        }
        return true;
    }

    /** Makes a backup's catalog that of a restored store, whose log continues after {@link #uploadedTo}. */
    public void continueAs(Identity next, Backup restored) {
        identity = next;
        deletions.values().removeIf(deletedAt -> deletedAt >= uploadedTo);
        intended = List.of(restored.key);
        commit(restored, 0);
        // The restored backup lists none of their objects, so they wait for no further one.
        tombstones.replaceAll((key, tombstone) -> new Tombstone(0, tombstone.abandonedMillis));
    }

    /** The log of a restored store starts at an offset, and has no records between that and the backup's. */
    public void skipTo(long logStart) {
        uploadedTo = logStart;
    }

    /** A copy that later changes do not affect. No change may be applied meanwhile. */
    public ObjectCatalog copy() {
        ObjectCatalog copy = new ObjectCatalog();
        copy.queues.putAll(queues);
        copy.topicBytes.putAll(topicBytes);
        copy.deletions.putAll(deletions);
        copy.tombstones.putAll(tombstones);
        copy.identity = identity;
        copy.uploadedTo = uploadedTo;
        copy.storedBytes = storedBytes;
        copy.packs = packs;
        copy.intended = intended;
        copy.backups = backups;
        return copy;
    }

    /** Writes nothing if no tier is in use. No change may be applied meanwhile. */
    public void writeTo(OutputStream target) throws IOException {
        Identity own = identity;
        if (own == null) {
            return;
        }
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(target));
        out.writeByte(VERSION);
        own.write(out);
        out.writeLong(uploadedTo);
        Wire.writeList(packs, out, Pack::write);
        Wire.writeList(intended, out, (key, to) -> to.writeUTF(key));
        Wire.writeList(backups, out, Backup::write);
        writeMap(topicBytes, out, (bytes, to) -> to.writeLong(bytes));
        writeMap(deletions, out, (offset, to) -> to.writeLong(offset));
        writeMap(tombstones, out, (tombstone, to) -> {
            to.writeLong(tombstone.offset);
            to.writeLong(tombstone.abandonedMillis);
        });
        // The hash code of a record differs between JDKs, and equal states must have equal bytes.
        List<Map.Entry<QueueKey, Extent>> sorted = queues.entrySet().stream()
                .sorted(Map.Entry.<QueueKey, Extent>comparingByValue(Comparator.comparingLong(Extent::since))
                        .thenComparing(queue -> queue.getKey().toString()))
                .toList();
        Wire.writeList(sorted, out, (queue, to) -> {
            PackIndex.writeQueue(queue.getKey(), to);
            to.writeLong(queue.getValue().first);
            to.writeLong(queue.getValue().since);
            to.writeLong(queue.getValue().until);
        });
        // Earlier builds stop reading here.
        Wire.writeList(
                sorted.stream()
                        .filter(queue -> queue.getValue().gaps.size() > 0)
                        .toList(),
                out,
                (queue, to) -> {
                    PackIndex.writeQueue(queue.getKey(), to);
                    queue.getValue().gaps.write(to);
                });
        out.flush();
    }

    private static <V> void writeMap(Map<String, V> map, DataOutput out, Wire.Writer<V> values) throws IOException {
        Wire.writeList(map.entrySet(), out, (entry, to) -> {
            to.writeUTF(entry.getKey());
            values.write(entry.getValue(), to);
        });
    }

    /** The inverse of {@link #writeTo}. */
    public static ObjectCatalog readFrom(InputStream source) throws IOException {
        ObjectCatalog catalog = new ObjectCatalog();
        DataInputStream in = new DataInputStream(new BufferedInputStream(source));
        int version = in.read();
        if (version < 0) {
            return catalog;
        }
        if (version != VERSION) {
            throw new IOException("the tier's catalog has format version " + version + "; upgrade this broker");
        }
        catalog.identity = Identity.read(in);
        catalog.uploadedTo = in.readLong();
        catalog.packs = Wire.readList(in, Pack::read);
        catalog.storedBytes = catalog.packs.stream().mapToLong(Pack::size).sum();
        catalog.intended = Wire.readList(in, key -> key.readUTF());
        catalog.backups = Wire.readList(in, Backup::read);
        readMap(in, catalog.topicBytes, DataInputStream::readLong);
        readMap(in, catalog.deletions, DataInputStream::readLong);
        readMap(in, catalog.tombstones, tombstone -> new Tombstone(tombstone.readLong(), tombstone.readLong()));
        for (int left = in.readInt(); left > 0; left--) {
            catalog.queues.put(
                    PackIndex.readQueue(in), new Extent(in.readLong(), in.readLong(), in.readLong(), Gaps.NONE));
        }
        catalog.readGaps(in);
        return catalog;
    }

    private void readGaps(DataInputStream in) throws IOException {
        byte[] count = in.readNBytes(Integer.BYTES);
        for (int left = count.length == 0 ? 0 : ByteBuffer.wrap(count).getInt(); left > 0; left--) {
            QueueKey queue = PackIndex.readQueue(in);
            Gaps read = Gaps.read(in);
            queues.computeIfPresent(queue, (same, known) -> new Extent(known.first, known.since, known.until, read));
        }
        countGaps();
    }

    private static <V> void readMap(DataInputStream in, Map<String, V> map, Wire.Reader<V> values) throws IOException {
        for (int left = in.readInt(); left > 0; left--) {
            map.put(in.readUTF(), values.read(in));
        }
    }
}

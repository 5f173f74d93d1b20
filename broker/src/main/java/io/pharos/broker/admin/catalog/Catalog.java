package io.pharos.broker.admin.catalog;

import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.EncodedComponent;
import io.pharos.broker.core.statelog.Encoder;
import io.pharos.broker.core.statelog.SnapshotFormat;
import io.pharos.broker.core.statelog.WayBack;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The cluster-wide changes that this broker group has applied. Entries are kept encoded, in buckets with a digest each,
 * so that two brokers find their differences without keeping state about each other. A record is a kind and an entry to merge, and the
 * snapshot is a list of entries. Thread-safe.
 */
final class Catalog implements EncodedComponent {
    static final int FEATURE_LEVEL = 7;
    static final int MAX_ENTRIES = 100_000;
    static final int BUCKETS = 256;

    /** The first buckets have the users, so a broker that is far behind learns of revocations first. */
    private static final int USER_BUCKETS = 64;

    private static final int OVERHEAD_BYTES = 130;
    private static final int MERGE = 1;
    private static final SnapshotFormat FORMAT = SnapshotFormat.versioned("the catalog", 1);

    private final List<SortedMap<Key, byte[]>> buckets =
            Stream.<SortedMap<Key, byte[]>>generate(TreeMap::new).limit(BUCKETS).toList();
    private final long[] digests = new long[BUCKETS];
    private final AtomicLong retainedBytes = new AtomicLong();
    private long latest;

    static byte[] record(Entry entry) {
        return new Encoder().int8(MERGE).bytes(entry.encode()).toBytes();
    }

    private static int bucketOf(Key key) {
        int hash = key.name().hashCode();
        return switch (key.kind()) {
            case CLUSTER, USER -> Math.floorMod(hash, USER_BUCKETS);
            default -> USER_BUCKETS + Math.floorMod(hash, BUCKETS - USER_BUCKETS);
        };
    }

    /** Without fields if there is none. */
    synchronized Entry get(Key key) {
        byte[] bytes = buckets.get(bucketOf(key)).get(key);
        return bytes == null ? Entry.empty(key) : Entry.decode(bytes);
    }

    synchronized void merge(Entry entry) {
        Key key = entry.key();
        int bucket = bucketOf(key);
        byte[] after = get(key).with(entry.fields()).encode();
        byte[] before = buckets.get(bucket).put(key, after);
        digests[bucket] ^= hash(after) ^ (before == null ? 0 : hash(before));
        retainedBytes.addAndGet(
                after.length + (before == null ? OVERHEAD_BYTES + key.name().length() : -before.length));
        latest = Math.max(latest, entry.latest());
    }

    private static long hash(byte[] entry) {
        return UUID.nameUUIDFromBytes(entry).getLeastSignificantBits();
    }

    synchronized List<Key> keysIn(int bucket) {
        return List.copyOf(buckets.get(bucket).keySet());
    }

    Stream<Key> keys() {
        return IntStream.range(0, BUCKETS).boxed().flatMap(bucket -> keysIn(bucket).stream());
    }

    synchronized long[] digests() {
        return digests.clone();
    }

    synchronized long digest() {
        return Arrays.stream(digests).sum();
    }

    /** The highest stamp; 0 if the catalog is empty. */
    synchronized long latest() {
        return latest;
    }

    synchronized int size() {
        return buckets.stream().mapToInt(Map::size).sum();
    }

    long retainedBytes() {
        return retainedBytes.get();
    }

    @Override
    public String name() {
        return "catalog";
    }

    @Override
    public WayBack wayBack() {
        return WayBack.ends(
                "The catalog, with its fields that begin with `~`",
                "The group fetches no change that it has missed, so it must be running for each.");
    }

    @Override
    public int featureLevel() {
        return FEATURE_LEVEL;
    }

    @Override
    public boolean isOptional() {
        return true;
    }

    @Override
    public void apply(ByteBuffer change, long offset) {
        Decoder in = new Decoder(change);
        in.kind("catalog", MERGE);
        merge(Entry.decode(in.bytes()));
    }

    @Override
    public SnapshotFormat format() {
        return FORMAT;
    }

    @Override
    public synchronized void load(@Nullable Decoder in) {
        buckets.forEach(Map::clear);
        Arrays.fill(digests, 0);
        retainedBytes.set(0);
        latest = 0;
        if (in != null) {
            for (int left = in.int32(); left > 0; left--) {
                merge(Entry.decode(in.bytes()));
            }
        }
    }

    @Override
    public synchronized Snapshot snapshot() {
        List<byte[]> entries =
                buckets.stream().flatMap(bucket -> bucket.values().stream()).toList();
        return FORMAT.snapshot(out -> out.list(entries, out::bytes));
    }
}

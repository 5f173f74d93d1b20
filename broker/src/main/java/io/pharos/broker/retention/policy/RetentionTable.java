package io.pharos.broker.retention.policy;

import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.EncodedComponent;
import io.pharos.broker.core.statelog.Encoder;
import io.pharos.broker.core.statelog.SnapshotFormat;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.protocol.internal.storage.ReserveTime;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The retention that requests have set for topics, and the offsets before which their messages have expired. Replicated
 * state, so all replicas hide the same messages whatever their clocks say. Thread-safe.
 *
 * <p>A record is a sequence of changes, each a kind, a topic and its values. A snapshot is such a sequence too.
 */
public final class RetentionTable implements EncodedComponent {
    private static final int FEATURE_LEVEL = 2;
    private static final SnapshotFormat FORMAT = SnapshotFormat.unversioned("retention");
    private static final int BYTES_PER_TOPIC = 512;

    /** Sets a topic's hours. The record's log offset becomes the topic's version. */
    private static final int SET = 1;

    /** Raises offsets, unless the topic's version has changed since they were computed. */
    private static final int EXPIRE = 2;

    /** A topic's hours and version in a snapshot. */
    private static final int RESTORE = 3;

    private static final Entry ABSENT = new Entry(ReserveTime.DEFAULT, -1, QueueOffsets.NONE);

    private final Map<String, Entry> entries = new ConcurrentHashMap<>();
    private volatile long bytes;

    /** A topic's state. Its offsets outlast its retention, because expired messages never return. */
    record Entry(long hours, long version, QueueOffsets expiredBefore) {}

    /** New offsets by queue id. */
    record Expiry(String topic, long version, Map<Integer, Long> offsets) {}

    Entry get(String topic) {
        return entries.getOrDefault(topic, ABSENT);
    }

    /** Whether a topic has a retention of its own, or expired messages. */
    public boolean has(String topic) {
        return entries.containsKey(topic);
    }

    Set<String> topics() {
        return entries.keySet();
    }

    /** The heap that the table uses. */
    public long bytes() {
        return bytes;
    }

    /** The heap that a topic's entry grows by when it covers this many queues. */
    long growth(String topic, int queues) {
        Entry entry = entries.get(topic);
        return Math.max(0, weight(queues) - weight(entry));
    }

    private static long weight(@Nullable Entry entry) {
        return entry == null ? 0 : weight(entry.expiredBefore.size());
    }

    private static long weight(int queues) {
        return BYTES_PER_TOPIC + (long) Long.BYTES * queues;
    }

    static byte[] setRecord(Map<String, Long> hours) {
        Encoder out = new Encoder();
        hours.forEach((topic, value) -> out.int8(SET).shortText(topic).int64(value));
        return out.toBytes();
    }

    static byte[] expiryRecord(List<Expiry> expiries) {
        Encoder out = new Encoder();
        expiries.forEach(expiry -> write(out, expiry));
        return out.toBytes();
    }

    private static void write(Encoder out, Expiry expiry) {
        out.int8(EXPIRE).shortText(expiry.topic).int64(expiry.version);
        out.list(expiry.offsets.entrySet(), queue -> out.int32(queue.getKey()).int64(queue.getValue()));
    }

    @Override
    public WayBack wayBack() {
        return WayBack.ends(
                "Retention per topic, and purges",
                "All topics are deleted by fileReservedTime, and expired or purged messages that the log still has can be read again.");
    }

    @Override
    public String name() {
        return "retention";
    }

    @Override
    public int featureLevel() {
        return FEATURE_LEVEL;
    }

    @Override
    public void apply(ByteBuffer change, long offset) {
        applyTo(entries, new Decoder(change), offset);
    }

    private void applyTo(Map<String, Entry> table, Decoder in, long offset) {
        while (in.hasMore()) {
            int kind = in.kind("retention", SET, EXPIRE, RESTORE);
            String topic = in.shortText();
            Entry before = table.getOrDefault(topic, ABSENT);
            Entry after = switch (kind) {
                case SET -> new Entry(in.int64(), offset, before.expiredBefore);
                case RESTORE -> new Entry(in.int64(), in.int64(), QueueOffsets.NONE);
                default -> expire(before, in);
            };
            boolean isUnused = after.hours == ReserveTime.DEFAULT && after.expiredBefore.size() == 0 && kind != RESTORE;
            put(table, topic, isUnused ? null : after);
        }
    }

    private static Entry expire(Entry before, Decoder in) {
        long version = in.int64();
        Map<Integer, Long> offsets = new HashMap<>();
        for (int left = in.int32(); left > 0; left--) {
            offsets.put(in.int32(), in.int64());
        }
        return version == before.version
                ? new Entry(before.hours, version, before.expiredBefore.raisedTo(offsets))
                : before;
    }

    private synchronized boolean put(Map<String, Entry> table, String topic, @Nullable Entry entry) {
        Entry replaced = entry == null ? table.remove(topic) : table.put(topic, entry);
        bytes += weight(entry) - weight(replaced);
        return replaced != null;
    }

    @Override
    public boolean topicDeleted(String topic, long offset) {
        return put(entries, topic, null);
    }

    @Override
    public SnapshotFormat format() {
        return FORMAT;
    }

    @Override
    public synchronized void load(@Nullable Decoder in) {
        // Built aside, so that readers never see expired messages in between.
        Map<String, Entry> restored = new HashMap<>();
        bytes = 0;
        if (in != null) {
            applyTo(restored, in, 0);
        }
        entries.putAll(restored);
        entries.keySet().retainAll(restored.keySet());
    }

    @Override
    public Snapshot snapshot() {
        Map<String, Entry> captured = new TreeMap<>(entries);
        return FORMAT.snapshot(out -> captured.forEach((topic, entry) -> {
            out.int8(RESTORE).shortText(topic).int64(entry.hours).int64(entry.version);
            write(out, new Expiry(topic, entry.version, entry.expiredBefore.toMap()));
        }));
    }
}

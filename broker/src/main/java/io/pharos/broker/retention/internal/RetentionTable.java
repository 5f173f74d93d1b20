package io.pharos.broker.retention.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.broker.state.internal.StateComponent;
import io.pharos.broker.state.internal.UnknownStateException;
import io.pharos.protocol.internal.storage.ReserveTime;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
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
public final class RetentionTable implements StateComponent {
    private static final int FEATURE_LEVEL = 2;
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
        return encode(out -> {
            for (Map.Entry<String, Long> topic : hours.entrySet()) {
                writeHead(out, SET, topic.getKey());
                out.writeLong(topic.getValue());
            }
        });
    }

    static byte[] expiryRecord(List<Expiry> expiries) {
        return encode(out -> {
            for (Expiry expiry : expiries) {
                write(out, expiry);
            }
        });
    }

    private interface Content {
        void writeTo(DataOutputStream out) throws IOException;
    }

    private static byte[] encode(Content content) {
        ByteArrayOutputStream record = new ByteArrayOutputStream();
        try {
            content.writeTo(new DataOutputStream(record));
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return record.toByteArray();
    }

    private static void writeHead(DataOutputStream out, int kind, String topic) throws IOException {
        byte[] name = topic.getBytes(UTF_8);
        out.writeByte(kind);
        out.writeShort(name.length);
        out.write(name);
    }

    private static void write(DataOutputStream out, Expiry expiry) throws IOException {
        writeHead(out, EXPIRE, expiry.topic);
        out.writeLong(expiry.version);
        out.writeInt(expiry.offsets.size());
        for (Map.Entry<Integer, Long> queue : expiry.offsets.entrySet()) {
            out.writeInt(queue.getKey());
            out.writeLong(queue.getValue());
        }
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
        applyTo(entries, change, offset);
    }

    private void applyTo(Map<String, Entry> table, ByteBuffer changes, long offset) {
        ByteBuffer in = changes.slice();
        while (in.hasRemaining()) {
            int kind = in.get();
            byte[] name = new byte[in.getShort()];
            in.get(name);
            String topic = new String(name, UTF_8);
            Entry before = table.getOrDefault(topic, ABSENT);
            Entry after = switch (kind) {
                case SET -> new Entry(in.getLong(), offset, before.expiredBefore);
                case RESTORE -> new Entry(in.getLong(), in.getLong(), QueueOffsets.NONE);
                case EXPIRE -> expire(before, in);
                default -> throw UnknownStateException.ofKind("retention", kind);
            };
            boolean isUnused = after.hours == ReserveTime.DEFAULT && after.expiredBefore.size() == 0 && kind != RESTORE;
            put(table, topic, isUnused ? null : after);
        }
    }

    private static Entry expire(Entry before, ByteBuffer in) {
        long version = in.getLong();
        Map<Integer, Long> offsets = new HashMap<>();
        for (int left = in.getInt(); left > 0; left--) {
            offsets.put(in.getInt(), in.getLong());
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
    public synchronized void restore(byte @Nullable [] snapshot) throws IOException {
        // Built aside, so that readers never see expired messages in between.
        Map<String, Entry> restored = new HashMap<>();
        bytes = 0;
        try {
            applyTo(restored, ByteBuffer.wrap(snapshot == null ? new byte[0] : snapshot), 0);
        } catch (BufferUnderflowException | UnknownStateException unreadable) {
            throw new IOException(
                    "the retention snapshot has an unknown format; use the version that wrote it", unreadable);
        }
        entries.putAll(restored);
        entries.keySet().retainAll(restored.keySet());
    }

    @Override
    public Snapshot snapshot() {
        Map<String, Entry> captured = new TreeMap<>(entries);
        return Snapshot.streamed(stream -> {
            DataOutputStream out = new DataOutputStream(stream);
            for (Map.Entry<String, Entry> topic : captured.entrySet()) {
                Entry entry = topic.getValue();
                writeHead(out, RESTORE, topic.getKey());
                out.writeLong(entry.hours);
                out.writeLong(entry.version);
                write(out, new Expiry(topic.getKey(), entry.version, entry.expiredBefore.toMap()));
            }
            out.flush();
        });
    }
}

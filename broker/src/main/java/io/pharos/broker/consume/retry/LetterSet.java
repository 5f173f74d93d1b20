package io.pharos.broker.consume.retry;

import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.EncodedComponent;
import io.pharos.broker.core.statelog.Encoder;
import io.pharos.broker.core.statelog.SnapshotFormat;
import io.pharos.broker.core.statelog.WayBack;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.QueueName;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A set of dead letters, by queue and offset. Replicated state. Thread-safe.
 *
 * <p>A record is a sequence of changes, and so is a snapshot. Each has a kind, a topic, a queue id, the offset before which the
 * queue's entries are no longer needed, and the offsets to add.
 */
public abstract class LetterSet implements EncodedComponent {
    private static final int ADD = 1;
    private static final long[] NONE = new long[0];

    /** Sorted offsets. An array is replaced, never changed. */
    private final Map<QueueName, long[]> queues = new ConcurrentHashMap<>();

    private final String name;
    private final int featureLevel;
    private final SnapshotFormat format;

    LetterSet(String name, int featureLevel) {
        this.name = name;
        this.featureLevel = featureLevel;
        format = SnapshotFormat.unversioned(name + " dead letters");
    }

    /** The record that adds messages of a queue whose oldest message has the offset {@code min}. */
    public static byte[] record(QueueName queue, long min, List<Long> offsets) {
        return write(new Encoder(), queue, min, offsets).toBytes();
    }

    private static Encoder write(Encoder out, QueueName queue, long min, List<Long> offsets) {
        return out.int8(ADD)
                .shortText(queue.topic())
                .int32(queue.queueId())
                .int64(min)
                .list(offsets, out::int64);
    }

    public boolean contains(MessageRecord record) {
        return contains(new QueueName(record.topic(), record.queueId()), record.queueOffset());
    }

    boolean contains(QueueName queue, long offset) {
        return Arrays.binarySearch(queues.getOrDefault(queue, NONE), offset) >= 0;
    }

    /** Those at or after an offset, in ascending order. */
    public LongStream offsetsFrom(QueueName queue, long first) {
        return Arrays.stream(queues.getOrDefault(queue, NONE)).filter(offset -> offset >= first);
    }

    /** The number of letters at or after an offset. */
    public int countFrom(String topic, int queueId, long offset) {
        long[] offsets = queues.getOrDefault(new QueueName(topic, queueId), NONE);
        int index = Arrays.binarySearch(offsets, offset);
        return offsets.length - (index < 0 ? -index - 1 : index);
    }

    /** The number of entries in all queues. */
    public long size() {
        return queues.values().stream().mapToLong(offsets -> offsets.length).sum();
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public WayBack wayBack() {
        return WayBack.ends("Dropped and singly resent dead letters", "They count as pending again.");
    }

    @Override
    public int featureLevel() {
        return featureLevel;
    }

    @Override
    public void apply(ByteBuffer change, long offset) {
        applyTo(queues, new Decoder(change));
    }

    private void applyTo(Map<QueueName, long[]> table, Decoder in) {
        while (in.hasMore()) {
            int unusedKind = in.kind(name + " dead letter", ADD);
            QueueName queue = new QueueName(in.shortText(), in.int32());
            long min = in.int64();
            LongStream added = in.list(in::int64).stream().mapToLong(Long::longValue);
            table.put(
                    queue,
                    LongStream.concat(Arrays.stream(table.getOrDefault(queue, NONE)), added)
                            .filter(offset -> offset >= min)
                            .sorted()
                            .distinct()
                            .toArray());
        }
    }

    @Override
    public boolean topicDeleted(String topic, long offset) {
        return queues.keySet().removeIf(queue -> queue.topic().equals(topic));
    }

    @Override
    public SnapshotFormat format() {
        return format;
    }

    @Override
    public void load(@Nullable Decoder in) {
        // Built aside, so that readers never miss a letter in between.
        Map<QueueName, long[]> restored = new HashMap<>();
        if (in != null) {
            applyTo(restored, in);
        }
        queues.putAll(restored);
        queues.keySet().retainAll(restored.keySet());
    }

    @Override
    public Snapshot snapshot() {
        Map<QueueName, long[]> captured =
                new TreeMap<>(Comparator.comparing(QueueName::topic).thenComparingInt(QueueName::queueId));
        captured.putAll(queues);
        return format.snapshot(out -> captured.forEach((queue, offsets) ->
                write(out, queue, 0, Arrays.stream(offsets).boxed().toList())));
    }
}

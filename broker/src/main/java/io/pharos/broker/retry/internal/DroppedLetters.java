package io.pharos.broker.retry.internal;

import io.pharos.broker.state.internal.Decoder;
import io.pharos.broker.state.internal.EncodedComponent;
import io.pharos.broker.state.internal.Encoder;
import io.pharos.broker.state.internal.SnapshotFormat;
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
 * The dead letters that operators have dropped, by queue and offset. Replicated state. Thread-safe.
 *
 * <p>A record is a sequence of changes, and so is a snapshot. Each has a kind, a topic, a queue id, the offset before which the
 * queue's entries are no longer needed, and the offsets to add.
 */
public final class DroppedLetters implements EncodedComponent {
    /** The most entries of one queue, which bounds the cost of a change. */
    public static final int MAX_PER_QUEUE = 100_000;

    private static final int FEATURE_LEVEL = 5;
    private static final SnapshotFormat FORMAT = SnapshotFormat.unversioned("dropped dead letters");
    private static final int DROP = 1;
    private static final long[] NONE = new long[0];

    /** Sorted offsets. An array is replaced, never changed. */
    private final Map<QueueName, long[]> queues = new ConcurrentHashMap<>();

    /** The record that drops messages of a queue whose oldest message has the offset {@code min}. */
    public static byte[] record(QueueName queue, long min, List<Long> offsets) {
        return write(new Encoder(), queue, min, offsets).toBytes();
    }

    private static Encoder write(Encoder out, QueueName queue, long min, List<Long> offsets) {
        return out.int8(DROP)
                .shortText(queue.topic())
                .int32(queue.queueId())
                .int64(min)
                .list(offsets, out::int64);
    }

    public boolean contains(MessageRecord record) {
        long[] offsets = queues.getOrDefault(new QueueName(record.topic(), record.queueId()), NONE);
        return Arrays.binarySearch(offsets, record.queueOffset()) >= 0;
    }

    /** The number of dropped messages at or after an offset. */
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
        return "dropped";
    }

    @Override
    public int featureLevel() {
        return FEATURE_LEVEL;
    }

    @Override
    public void apply(ByteBuffer change, long offset) {
        applyTo(queues, new Decoder(change));
    }

    private static void applyTo(Map<QueueName, long[]> table, Decoder in) {
        while (in.hasMore()) {
            int unusedKind = in.kind("dropped dead letter", DROP);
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
        return FORMAT;
    }

    @Override
    public void load(@Nullable Decoder in) {
        // Built aside, so that readers never see dropped letters in between.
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
                new TreeMap<>(Comparator.comparing(QueueName::topic).thenComparing(QueueName::queueId));
        captured.putAll(queues);
        return FORMAT.snapshot(out -> captured.forEach((queue, offsets) ->
                write(out, queue, 0, Arrays.stream(offsets).boxed().toList())));
    }
}

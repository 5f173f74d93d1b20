package io.pharos.broker.client.stats;

import io.pharos.protocol.message.MessageProperties;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Counts stored messages by topic and type, with the size buckets of Apache RocketMQ's metrics. Thread-safe. */
public final class StoredMessageCounts {
    private static final double[] SIZE_BOUNDS = {
        1 << 10, 4 << 10, 512 << 10, 1 << 20, 2 << 20, 4 << 20, Double.POSITIVE_INFINITY
    };

    private final Map<String, Sizes> normal = new ConcurrentHashMap<>();
    private final Map<String, Sizes> fifo = new ConcurrentHashMap<>();
    private final Map<String, Sizes> delayed = new ConcurrentHashMap<>();
    private final Map<String, Sizes> transactional = new ConcurrentHashMap<>();
    private final Map<String, Map<String, Sizes>> byType =
            Map.of("normal", normal, "fifo", fifo, "delay", delayed, "transaction", transactional);

    /** The record sizes of one topic and type. */
    public static final class Sizes {
        private final AtomicLongArray counts = new AtomicLongArray(SIZE_BOUNDS.length);
        private final AtomicLong bytes = new AtomicLong();

        public long bytes() {
            return bytes.get();
        }

        /** Number of messages of all sizes. */
        public long messages() {
            return counts().sum();
        }

        /** Number of messages per size bucket. */
        public ClassicHistogramBuckets buckets() {
            return ClassicHistogramBuckets.of(SIZE_BOUNDS, counts().toArray());
        }

        private LongStream counts() {
            return IntStream.range(0, counts.length()).mapToLong(counts::get);
        }
    }

    /** One time series; {@code type} is the value of the label {@code message_type}. */
    public record Series(String topic, String type, Sizes sizes) {}

    /** Counts one send. The messages of a batch count with their average size. */
    public void add(String topic, String properties, int messages, int recordBytes) {
        Sizes sizes = tableFor(properties).computeIfAbsent(topic, name -> new Sizes());
        int bucket = 0;
        while (recordBytes > SIZE_BOUNDS[bucket] * messages) {
            bucket++;
        }
        sizes.counts.addAndGet(bucket, messages);
        sizes.bytes.addAndGet(recordBytes);
    }

    /** All series, in no particular order. */
    public Stream<Series> series() {
        return byType.entrySet().stream()
                .flatMap(type -> type.getValue().entrySet().stream()
                        .map(topic -> new Series(topic.getKey(), type.getKey(), topic.getValue())));
    }

    /** Drops the series of a deleted topic. */
    public void remove(String topic) {
        byType.values().forEach(table -> table.remove(topic));
    }

    private Map<String, Sizes> tableFor(String properties) {
        if (MessageProperties.get(properties, "__SHARDINGKEY") != null) {
            return fifo;
        }
        if (Boolean.parseBoolean(MessageProperties.get(properties, MessageProperties.HALF))) {
            return transactional;
        }
        boolean isDelayed =
                MessageProperties.get(properties, MessageProperties.DELAY) != null || properties.contains("TIMER_DEL");
        return isDelayed ? delayed : normal;
    }
}

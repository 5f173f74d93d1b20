package io.pharos.grpc;

import io.pharos.base.Clock;
import io.pharos.protocol.broker.PopMessage;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Limits a simple consumer's receives to what it can finish in time. Apache RocketMQ delivers at most 32 messages, so an
 * application may ask for far more than its invisible time covers. The pace is measured on one response at a time, because
 * many slow threads can share a client. Thread-safe.
 */
final class ReceivePace {
    /** A consumer may become this many times slower before its messages expire. */
    private static final int SAFETY_FACTOR = 10;

    private final Clock clock;
    private @Nullable Sample sample;
    private @Nullable Pace pace;

    /** A response that is being timed. It keeps only the hashes of the receipt handles, to save memory. */
    private record Sample(String topic, int size, long startNanos, Set<Integer> unacknowledged) {}

    private record Pace(String topic, long nanosPerMessage, long measuredNanos) {}

    ReceivePace(Clock clock) {
        this.clock = clock;
    }

    /** The maximum number of messages for the next receive. */
    synchronized long limit(String topic, long invisibleMillis) {
        long now = clock.monotonicNanos();
        long budgetNanos = TimeUnit.MILLISECONDS.toNanos(invisibleMillis) / SAFETY_FACTOR;
        if (sample != null && now - sample.startNanos > budgetNanos) {
            sample = null;
            pace = null;
        }
        if (pace == null || !pace.topic.equals(topic) || now - pace.measuredNanos > budgetNanos) {
            return PopMessage.MAX_MESSAGES;
        }
        return Math.max(PopMessage.MAX_MESSAGES, budgetNanos / pace.nanosPerMessage);
    }

    /** Starts to time a response, unless it is small or another one is being timed. */
    synchronized void delivered(String topic, List<String> handles) {
        if (sample == null && handles.size() >= PopMessage.MAX_MESSAGES) {
            Set<Integer> hashes = new HashSet<>();
            handles.forEach(handle -> hashes.add(handle.hashCode()));
            sample = new Sample(topic, handles.size(), clock.monotonicNanos(), hashes);
        }
    }

    synchronized void acknowledged(String handle) {
        if (sample != null && sample.unacknowledged.remove(handle.hashCode()) && sample.unacknowledged.isEmpty()) {
            long now = clock.monotonicNanos();
            pace = new Pace(sample.topic, Math.max(1, (now - sample.startNanos) / sample.size), now);
            sample = null;
        }
    }
}

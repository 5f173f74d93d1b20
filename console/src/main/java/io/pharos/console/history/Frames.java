package io.pharos.console.history;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;

/**
 * The frames of the last hours, within a limit on their bytes. Older ones are merged. At the limit, all subjects first lose
 * detail and then their oldest frames, so that no subject is left out. Not thread-safe.
 */
final class Frames {
    private static final long DETAIL_NANOS = Duration.ofMinutes(15).toNanos();
    private static final long MERGED_NANOS = Duration.ofMinutes(3).toNanos();

    private final long maxBytes;
    private final Deque<Frame> merged = new ArrayDeque<>();
    private final Deque<Frame> recent = new ArrayDeque<>();

    Frames(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    void add(Frame frame) {
        recent.add(frame);
        while (hasRecentFor(DETAIL_NANOS + MERGED_NANOS)) {
            mergeOldest();
        }
        merged.removeIf(old -> frame.endNanos - old.endNanos >= RateHistory.RETENTION.toNanos());
        while (bytes() > maxBytes) {
            if (hasRecentFor(MERGED_NANOS)) {
                mergeOldest();
            } else {
                (merged.isEmpty() ? recent : merged).removeFirst();
            }
        }
    }

    private boolean hasRecentFor(long nanos) {
        return recent.size() > 1 && recent.getLast().endNanos - recent.getFirst().startNanos > nanos;
    }

    private void mergeOldest() {
        List<Frame> batch = new ArrayList<>(List.of(recent.removeFirst()));
        while (recent.size() > 1 && recent.getFirst().startNanos - batch.get(0).startNanos < MERGED_NANOS) {
            batch.add(recent.removeFirst());
        }
        merged.add(Frame.merge(batch));
    }

    /** A copy, the oldest first. */
    List<Frame> all() {
        return Stream.concat(merged.stream(), recent.stream()).toList();
    }

    long bytes() {
        return all().stream().mapToLong(Frame::bytes).sum();
    }
}

package io.pharos.broker.admin.usage;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Counts the messages that each group has finished in each topic, from the progress of its lag, which costs deliveries nothing.
 * No count exceeds the deliveries, so a reset or a filter does not look like work. Not thread-safe.
 */
final class FinishedCounts {
    private Map<Key, Count> last = new HashMap<>();
    private Map<Key, Count> next = new HashMap<>();
    private final Map<Key, Progress> measured = new HashMap<>();

    private record Key(String group, String topic) {}

    /** {@code passed} is the number of messages that are no longer owed. */
    private record Progress(long passed, long unconsumed) {}

    private record Count(long finished, @Nullable Progress progress) {}

    /** Sets the progress for the current report. */
    void measured(String group, String topic, long passed, long unconsumed) {
        measured.put(new Key(group, topic), new Progress(passed, unconsumed));
    }

    /** The count since startup. It equals the deliveries if the broker has no offsets of the group, as in a broadcast. */
    long finished(String group, String topic, long delivered) {
        Key key = new Key(group, topic);
        Count before = last.get(key);
        Progress now = measured.get(key);
        Count count;
        if (before == null || before.progress == null) {
            long known = before == null ? 0 : before.finished;
            count = new Count(now == null ? delivered : Math.max(known, delivered - now.unconsumed), now);
        } else if (now == null) {
            count = before;
        } else {
            long more = Math.max(0, now.passed - before.progress.passed);
            count = new Count(Math.min(delivered, before.finished + more), now);
        }
        next.put(key, count);
        return count.finished;
    }

    /** Ends a report, and forgets the groups and topics that it has not named. */
    void endReport() {
        last = next;
        next = new HashMap<>();
        measured.clear();
    }
}

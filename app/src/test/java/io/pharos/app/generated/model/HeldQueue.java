package io.pharos.app.generated.model;

import java.util.ArrayList;
import java.util.List;

/** A queue whose topic keeps the messages that one group has not consumed. */
public final class HeldQueue {
    public static final int RETENTION_HOURS = 1;
    public static final int MAX_AGE_HOURS = 3;

    private final List<Long> storeTimes = new ArrayList<>();
    private long first;
    private long offset;

    public void sent(long now) {
        storeTimes.add(now);
    }

    /** Finishes the group's next message, if it has one, and returns its new offset. */
    public long consumeOne() {
        offset = Math.min(storeTimes.size(), Math.max(first, offset) + 1);
        return offset;
    }

    public void groupDeleted() {
        offset = storeTimes.size();
    }

    private long countOlderThan(int hours, long now) {
        return storeTimes.stream()
                .filter(time -> time < now - Model.minutes(60L * hours))
                .count();
    }

    /** Checks the queue's first offset, once the broker has expired what is due. */
    public void observed(long actual, long now) {
        long held = Math.max(offset, countOlderThan(MAX_AGE_HOURS, now));
        first = Math.max(first, Math.min(held, countOlderThan(RETENTION_HOURS, now)));
        Rule.HOLD.expect("the first offset", actual, first);
    }
}

package io.pharos.broker.admin.quota;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Divides the read rate of a user or topic among its consumer groups. A group that has lately had more than an equal share
 * leaves a reserve in the bucket, so the others read first. The reserve is below a full bucket, so no part of the rate is
 * lost if they do not want it. Thread-safe.
 */
final class ReadShares {
    private static final long HALF_LIFE_NANOS = Duration.ofSeconds(5).toNanos();
    private static final long MAX_RESERVE_NANOS = Usage.BURST.toNanos() / 2;

    /** The name of a waiting group has not been checked yet. */
    private static final int MAX_WAITING_GROUPS = 100;

    /** Units that were read, halved from time to time. */
    private final Map<String, Long> byGroup = new HashMap<>();

    private long total;
    private long halvedNanos;

    synchronized void add(String group, long units, long nowNanos) {
        decay(nowNanos);
        if (units > 0) {
            byGroup.merge(group, units, Long::sum);
            total += units;
        }
    }

    /** A group counts from its first wait, or it might never get its first read. */
    synchronized void waits(String group, long nowNanos) {
        if (byGroup.size() < MAX_WAITING_GROUPS && !byGroup.containsKey(group)) {
            add(group, 1, nowNanos);
        }
    }

    /** The time of refilling that a group must leave in the bucket. */
    synchronized long reserveNanos(String group, long nowNanos) {
        decay(nowNanos);
        if (total == 0) {
            return 0;
        }
        double excess = (double) byGroup.getOrDefault(group, 0L) / total - 1.0 / byGroup.size();
        return (long) (Math.max(0, excess) * MAX_RESERVE_NANOS);
    }

    private void decay(long nowNanos) {
        if (total == 0) {
            halvedNanos = nowNanos;
        }
        long halvings = (nowNanos - halvedNanos) / HALF_LIFE_NANOS;
        if (halvings > 0) {
            halvedNanos += halvings * HALF_LIFE_NANOS;
            byGroup.replaceAll((group, units) -> units >> Math.min(halvings, Long.SIZE - 1));
            byGroup.values().removeIf(units -> units == 0);
            total = byGroup.values().stream().mapToLong(Long::longValue).sum();
        }
    }
}

package io.pharos.broker.client.stats;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Counts the messages of non-system topics, and keeps the totals at the last two midnights, so that a reader can
 * compute daily counts. Thread-safe. Source: Apache RocketMQ's {@code BrokerStats}.
 */
public final class Days {
    private final LongAdder total = new LongAdder();
    private final ZoneId zone;
    private @Nullable LocalDate day;
    private long todayMorning;
    private long yesterdayMorning;

    Days(ZoneId zone) {
        this.zone = zone;
    }

    void add(int messages) {
        total.add(messages);
    }

    /** Checks whether a new day has begun. */
    synchronized void sample(long wallMillis) {
        LocalDate now = LocalDate.ofInstant(Instant.ofEpochMilli(wallMillis), zone);
        if (day != null && now.isAfter(day)) {
            yesterdayMorning = todayMorning;
            todayMorning = total.sum();
        }
        day = now;
    }

    /** The total since startup. */
    public long now() {
        return total.sum();
    }

    /** The total at the start of today. */
    public synchronized long todayMorning() {
        return todayMorning;
    }

    /** The total at the start of yesterday. */
    public synchronized long yesterdayMorning() {
        return yesterdayMorning;
    }
}

package io.pharos.broker.send.producer;

import io.pharos.base.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Generates unique keys for messages without one, in the format of Apache RocketMQ's clients: address (4 bytes),
 * process id (2), identity hash of this object (4), milliseconds since the start of the month (4) and counter (2), in
 * upper-case hexadecimal. Tools search for a message around the time in its key. Thread-safe.
 */
public final class UniqueKeys {
    private final Clock clock;
    private final ZoneId zone;
    private final String prefix;
    private final AtomicInteger counter = new AtomicInteger();

    /**
     * Creates the generator.
     *
     * @param zone the time zone in which months start
     * @param address at least 4 bytes, of which the last four are used
     */
    public UniqueKeys(Clock clock, ZoneId zone, byte[] address) {
        this.clock = clock;
        this.zone = zone;
        HexFormat hex = HexFormat.of().withUpperCase();
        long process = ProcessHandle.current().pid();
        prefix = hex.formatHex(address, address.length - 4, address.length)
                + hex.toHexDigits((short) process)
                + hex.toHexDigits(System.identityHashCode(this));
    }

    /** A key that this generator has not returned before. */
    public String next() {
        HexFormat hex = HexFormat.of().withUpperCase();
        return prefix + hex.toHexDigits((int) sinceMonthBegan()) + hex.toHexDigits((short) counter.getAndIncrement());
    }

    private long sinceMonthBegan() {
        long now = clock.wallMillis();
        Instant month = Instant.ofEpochMilli(now)
                .atZone(zone)
                .toLocalDate()
                .withDayOfMonth(1)
                .atStartOfDay(zone)
                .toInstant();
        return now - month.toEpochMilli();
    }
}

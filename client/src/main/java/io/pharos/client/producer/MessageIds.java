package io.pharos.client.producer;

import java.security.SecureRandom;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.HexFormat;

/**
 * Generates unique keys in the layout of Apache's clients, whose tools read the send time from them: 10 bytes that identify
 * the producer, 4 of milliseconds since the start of the month, and a 2-byte counter, in hexadecimal. Thread-safe.
 */
final class MessageIds {
    /** The characters of an id. */
    static final int LENGTH = 32;

    private static final HexFormat HEX = HexFormat.of().withUpperCase();
    private static final int IDS_PER_PREFIX = 1 << 16;

    private final ZoneId zone;
    private final SecureRandom random = new SecureRandom();
    private String producer = "";
    private String prefix = "";
    private long monthStart;
    private long monthEnd;
    private long millis;
    private int counter;

    MessageIds(ZoneId zone) {
        this.zone = zone;
    }

    synchronized String next(long nowMillis) {
        // The time part never goes back, so a clock step cannot repeat an id.
        if (nowMillis > millis || counter == IDS_PER_PREFIX || prefix.isEmpty()) {
            millis = Math.max(nowMillis, millis + 1);
            if (millis >= monthEnd) {
                startMonth();
            }
            prefix = producer + HEX.toHexDigits((int) (millis - monthStart));
            counter = 0;
        }
        return prefix.concat(HEX.toHexDigits((short) counter++));
    }

    private void startMonth() {
        ZonedDateTime start = Instant.ofEpochMilli(millis)
                .atZone(zone)
                .toLocalDate()
                .withDayOfMonth(1)
                .atStartOfDay(zone);
        monthStart = start.toInstant().toEpochMilli();
        monthEnd = start.plusMonths(1).toInstant().toEpochMilli();
        producer = HEX.toHexDigits(random.nextLong()) + HEX.toHexDigits((short) random.nextInt());
    }
}

package io.pharos.client.producer;

import java.nio.charset.StandardCharsets;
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
    private static final byte[] DIGITS = "0123456789ABCDEF".getBytes(StandardCharsets.US_ASCII);
    private static final int COUNTER_DIGITS = 4;
    private static final int IDS_PER_PREFIX = 1 << 16;

    private final ZoneId zone;
    private final SecureRandom random = new SecureRandom();
    private String producer = "";
    private byte[] prefix = {};
    private long monthStart;
    private long monthEnd;
    private long millis;
    private int counter;

    MessageIds(ZoneId zone) {
        this.zone = zone;
    }

    /**
     * An id before it is text.
     *
     * @param prefix all but its last four characters, in ASCII; the ids of one millisecond share it
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Id(byte[] prefix, int counter) {}

    static void write(byte[] prefix, int counter, byte[] target, int at) {
        System.arraycopy(prefix, 0, target, at, LENGTH - COUNTER_DIGITS);
        for (int digit = 0; digit < COUNTER_DIGITS; digit++) {
            target[at + LENGTH - 1 - digit] = DIGITS[(counter >>> (4 * digit)) & 0xF];
        }
    }

    static String text(byte[] prefix, int counter) {
        byte[] text = new byte[LENGTH];
        write(prefix, counter, text, 0);
        return new String(text, StandardCharsets.ISO_8859_1);
    }

    synchronized Id next(long nowMillis) {
        // The time part never goes back, so a clock step cannot repeat an id.
        if (nowMillis > millis || counter == IDS_PER_PREFIX || prefix.length == 0) {
            millis = Math.max(nowMillis, millis + 1);
            if (millis >= monthEnd) {
                startMonth();
            }
            prefix = (producer + HEX.toHexDigits((int) (millis - monthStart))).getBytes(StandardCharsets.US_ASCII);
            counter = 0;
        }
        return new Id(prefix, counter++);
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

package io.pharos.store;

import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;

/**
 * When messages are deleted, and what a disk that fills leads to. Always whole segments of the log, the oldest first, never
 * the last. Immutable. Source of the defaults: the original's {@code MessageStoreConfig} and {@code DefaultMessageStore}.
 *
 * @param keep how long a message is kept; 72 hours by default
 * @param deleteHours hours of the day, 0 to 23 by the machine's clock, in which what is older is deleted; 4 by default
 * @param cleanPercent disk use above which it is deleted at any hour; 75 by default
 * @param forcePercent disk use above which messages are deleted before their time, where that helps; 85 by default
 * @param fullPercent disk use above which nothing more is stored, until it is no more than {@code forcePercent}; 90 by default
 * @param force whether messages may be deleted before their time; by default they may
 */
public record RetentionSettings(
        Duration keep, Set<Integer> deleteHours, int cleanPercent, int forcePercent, int fullPercent, boolean force) {
    /** The original's. */
    public static final RetentionSettings DEFAULT =
            new RetentionSettings(Duration.ofDays(3), Set.of(4), 75, 85, 90, true);

    private static final int HOURS = 24;

    /** Checks the ranges; a value outside is named in an {@link IllegalArgumentException}. */
    public RetentionSettings {
        deleteHours = Set.copyOf(deleteHours);
        if (keep.isNegative() || keep.isZero()) {
            throw new IllegalArgumentException(
                    "messages cannot be kept for " + keep + "; the retention time must be positive");
        }
        for (int hour : deleteHours) {
            if (hour < 0 || hour >= HOURS) {
                throw new IllegalArgumentException("the day has no hour " + hour + "; name hours from 0 to 23");
            }
        }
        if (cleanPercent < 1 || forcePercent < 1 || fullPercent < forcePercent || fullPercent > 100) {
            throw new IllegalArgumentException("of the disk levels " + cleanPercent + ", " + forcePercent + " and "
                    + fullPercent + " each must be from 1 to 100, and the last not below the one before it");
        }
    }

    /**
     * Reads hours as the original's {@code deleteWhen} has them, e.g. {@code 04} or {@code 04;16}.
     *
     * @throws IllegalArgumentException naming what is no hour
     */
    public static Set<Integer> hours(String text) {
        Set<Integer> hours = new TreeSet<>();
        for (String hour : text.split(";", -1)) {
            if (!hour.strip().matches("[01]?[0-9]|2[0-3]")) {
                throw new IllegalArgumentException("[" + hour
                        + "] is not an hour; write hours from 00 to 23 with ; between them, e.g. 04 or 04;16");
            }
            hours.add(Integer.parseInt(hour.strip()));
        }
        return hours;
    }
}

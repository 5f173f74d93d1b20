package io.pharos.store;

import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides when messages are deleted, and what happens as the disk fills. Deletion always removes whole log segments,
 * oldest first, and never the last one. Immutable. Source of the defaults: Apache RocketMQ's {@code MessageStoreConfig}
 * and {@code DefaultMessageStore}.
 *
 * @param keep the retention time; 72 hours by default
 * @param deleteHours the hours of the day, 0 to 23 in local time, in which expired messages are deleted; 4 by default
 * @param cleanPercent the disk usage above which expired messages are deleted at any hour; 75 by default
 * @param forcePercent the disk usage above which unexpired messages are deleted, if that helps; 85 by default
 * @param fullPercent the disk usage above which messages are rejected, until it has fallen to {@code forcePercent}; 90
 *     by default
 * @param force whether unexpired messages may be deleted; true by default
 */
public record RetentionSettings(
        Duration keep, Set<Integer> deleteHours, int cleanPercent, int forcePercent, int fullPercent, boolean force) {
    /** Apache RocketMQ's defaults. */
    public static final RetentionSettings DEFAULT =
            new RetentionSettings(Duration.ofDays(3), Set.of(4), 75, 85, 90, true);

    private static final int HOURS = 24;

    /** Throws an {@link IllegalArgumentException} that names any value out of range. */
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
     * Parses hours in the format of Apache RocketMQ's {@code deleteWhen}, such as {@code 04} or {@code 04;16}.
     *
     * @throws IllegalArgumentException if a part is not an hour; the message names it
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

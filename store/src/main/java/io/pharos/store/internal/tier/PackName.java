package io.pharos.store.internal.tier;

import java.util.HexFormat;

/**
 * What a pack's key is made of.
 *
 * @param generation how many restores precede the store that wrote it
 * @param from log offset at which its window starts
 * @param attempt a random number, so that no key is used twice
 * @param retentionHours the longest retention of its topics when it was written
 */
public record PackName(int generation, long from, long attempt, int retentionHours) {
    public static final String PREFIX = "packs/";

    public String key() {
        return PREFIX
                + padded(generation, 4)
                + '-'
                + padded(from, 20)
                + '-'
                + HexFormat.of().toHexDigits(attempt)
                + '-'
                + retentionHours
                + 'h';
    }

    private static String padded(long number, int digits) {
        String text = Long.toString(number);
        return "0".repeat(Math.max(0, digits - text.length())) + text;
    }
}

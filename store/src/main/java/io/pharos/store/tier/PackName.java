package io.pharos.store.tier;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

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

    private static final Pattern KEY = Pattern.compile(PREFIX + "\\d+-00(\\d{18})-\\p{XDigit}{16}-\\d+h");

    public String key() {
        return prefixOf(generation)
                + padded(from, 20)
                + '-'
                + HexFormat.of().toHexDigits(attempt)
                + '-'
                + retentionHours
                + 'h';
    }

    /** The start of the keys of one generation. */
    public static String prefixOf(int generation) {
        return PREFIX + padded(generation, 4) + '-';
    }

    /** The start of the window that a key names; 0 if it is no key of a pack. */
    public static long fromOf(String key) {
        Matcher parts = KEY.matcher(key);
        return parts.matches() ? Long.parseLong(parts.group(1)) : 0;
    }

    private static String padded(long number, int digits) {
        String text = Long.toString(number);
        return "0".repeat(Math.max(0, digits - text.length())) + text;
    }
}

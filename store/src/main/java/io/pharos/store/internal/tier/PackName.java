package io.pharos.store.internal.tier;

import java.util.Locale;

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
        return String.format(Locale.ROOT, "%s%04d-%020d-%016x-%dh", PREFIX, generation, from, attempt, retentionHours);
    }
}

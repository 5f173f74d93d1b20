package io.pharos.store;

import io.pharos.store.index.IndexFile;
import io.pharos.store.index.IndexLayout;

/**
 * The settings of the key index: Apache RocketMQ's {@code messageIndexEnable}, {@code maxHashSlotNum} and {@code
 * maxIndexNum}. Index files of another size are rebuilt. Immutable.
 *
 * @param enabled whether messages can be found by key
 * @param hashSlots the hash slots per file, at least 1; more slots make a search faster
 * @param fileEntries the entries per file, at least 2: one for each key of a message, and one that is never used
 */
public record KeyIndexSettings(boolean enabled, int hashSlots, int fileEntries) {
    /** Apache RocketMQ's defaults: sparse files of 420 MB, which use disk space only as they are written. */
    public static final KeyIndexSettings DEFAULT = new KeyIndexSettings(true, 5_000_000, 20_000_000);

    /** Throws an {@link IllegalArgumentException} that names any value out of range. */
    public KeyIndexSettings {
        if (hashSlots < 1) {
            throw new IllegalArgumentException("maxHashSlotNum is " + hashSlots + "; it must be 1 or more");
        }
        if (fileEntries < 2) {
            throw new IllegalArgumentException("maxIndexNum is " + fileEntries + "; it must be 2 or more");
        }
        long bytes = IndexFile.bytes(hashSlots, fileEntries);
        if (bytes > Integer.MAX_VALUE) {
            throw new IllegalArgumentException("maxHashSlotNum " + hashSlots + " and maxIndexNum " + fileEntries
                    + " make files of " + bytes + " bytes; " + Integer.MAX_VALUE + " are possible");
        }
    }

    /** Returns a copy with the index disabled. */
    public KeyIndexSettings disabled() {
        return new KeyIndexSettings(false, hashSlots, fileEntries);
    }

    IndexLayout layout() {
        return new IndexLayout(enabled, hashSlots, fileEntries);
    }
}

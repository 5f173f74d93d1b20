package io.pharos.store;

import io.pharos.store.internal.index.IndexFile;
import io.pharos.store.internal.index.IndexLayout;

/**
 * How the keys of messages are indexed. Immutable. The original's {@code messageIndexEnable}, {@code maxHashSlotNum} and
 * {@code maxIndexNum}; files of another size than these say are built anew.
 *
 * @param enabled whether messages are found by their keys at all
 * @param hashSlots of each file; more make a search shorter; 1 or more
 * @param fileEntries of each file, one for each key of a message, and one that is never used; 2 or more
 */
public record KeyIndexSettings(boolean enabled, int hashSlots, int fileEntries) {
    /** The original's: files of 420 MB, of which the disk holds what was written. */
    public static final KeyIndexSettings DEFAULT = new KeyIndexSettings(true, 5_000_000, 20_000_000);

    /** Checks the ranges; a value outside is named in an {@link IllegalArgumentException}. */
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

    /** No index. */
    public KeyIndexSettings disabled() {
        return new KeyIndexSettings(false, hashSlots, fileEntries);
    }

    IndexLayout layout() {
        return new IndexLayout(enabled, hashSlots, fileEntries);
    }
}

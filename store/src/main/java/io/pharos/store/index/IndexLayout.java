package io.pharos.store.index;

/** Whether keys are indexed, and the size of an index file. */
public record IndexLayout(boolean enabled, int hashSlots, int fileEntries) {
    /** Size of a file. */
    public int fileBytes() {
        return (int) IndexFile.bytes(hashSlots, fileEntries);
    }
}

package io.pharos.store.index;

/**
 * The key hashes of consecutive records, which their append has computed. With them the index need not read the records again.
 *
 * @param from the log offset of the first record
 * @param sizes of each record
 * @param hashEnds for each record, the index after its last hash
 */
@SuppressWarnings("ArrayRecordComponent")
public record BatchKeys(long from, long storeMillis, int[] sizes, int[] hashEnds, int[] hashes) {
    private static final int OVERHEAD_BYTES = 128;

    /** The log offset after the last record. */
    long end() {
        long end = from;
        for (int size : sizes) {
            end += size;
        }
        return end;
    }

    int hashCount() {
        return hashEnds[hashEnds.length - 1];
    }

    int heapBytes() {
        return OVERHEAD_BYTES + Integer.BYTES * (sizes.length + hashEnds.length + hashes.length);
    }
}

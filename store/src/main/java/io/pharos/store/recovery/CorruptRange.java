package io.pharos.store.recovery;

/**
 * A range of the log in which recovery found no valid record.
 *
 * @param from offset of its first byte
 * @param to offset of the intact record after it
 */
record CorruptRange(long from, long to) {
    long bytes() {
        return to - from;
    }
}

package io.pharos.store.internal.recovery;

/**
 * A part of the log that held no record where there should be one, found at a start.
 *
 * @param from offset of its first byte
 * @param to offset of the whole record behind it
 */
record CorruptRange(long from, long to) {
    long bytes() {
        return to - from;
    }
}

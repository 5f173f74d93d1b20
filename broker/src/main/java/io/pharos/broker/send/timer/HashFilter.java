package io.pharos.broker.send.timer;

import java.nio.ByteBuffer;

/** A Bloom filter of the hashes in one run. Each hash sets four bits of one word. Part of the stored format. */
final class HashFilter {
    /** Gives each name in the run 10 bits, and about 2% false positives. */
    private static final int RUN_BYTES_PER_WORD = 320;

    private final ByteBuffer words;

    /** Without a word, it may contain everything. */
    HashFilter(ByteBuffer words) {
        this.words = words;
    }

    static HashFilter forRunOf(long bytes) {
        return new HashFilter(ByteBuffer.allocate(Math.toIntExact((bytes / RUN_BYTES_PER_WORD + 1) * Long.BYTES)));
    }

    void add(long hash) {
        int at = positionOf(hash);
        words.putLong(at, words.getLong(at) | bitsOf(hash));
    }

    boolean mayContain(long hash) {
        return words.limit() < Long.BYTES || (words.getLong(positionOf(hash)) & bitsOf(hash)) == bitsOf(hash);
    }

    byte[] bytes() {
        byte[] bytes = new byte[words.limit()];
        words.get(0, bytes);
        return bytes;
    }

    private int positionOf(long hash) {
        return (int) (((hash >>> Integer.SIZE) * (words.limit() / Long.BYTES)) >>> Integer.SIZE) * Long.BYTES;
    }

    /** A shift uses only the lowest six bits of its distance. */
    private static long bitsOf(long hash) {
        return (1L << hash) | (1L << (hash >>> 6)) | (1L << (hash >>> 12)) | (1L << (hash >>> 18));
    }
}

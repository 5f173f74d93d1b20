package io.pharos.broker.quota.internal;

import java.nio.ByteBuffer;
import java.util.List;

/** Counts the messages of a batch or of a pull's response. In both, each message starts with its size. */
final class MessageCount {
    private MessageCount() {}

    /** A message may span several parts, but its size does not. Counting stops at an invalid size. */
    static int of(List<ByteBuffer> parts) {
        int count = 0;
        long skip = 0;
        for (ByteBuffer part : parts) {
            long at = part.position() + skip;
            while (at + Integer.BYTES <= part.limit()) {
                int size = part.getInt((int) at);
                if (size < Integer.BYTES) {
                    return count;
                }
                count++;
                at += size;
            }
            skip = Math.max(0, at - part.limit());
        }
        return count;
    }
}

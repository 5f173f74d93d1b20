package io.pharos.broker.core.queue;

import io.pharos.store.Found;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The outcome of a read. One without messages means that there are none, never that they could not be read.
 *
 * @param next the queue offset to continue at
 * @param min the queue's first offset
 * @param max the offset after the queue's last message
 * @param buffers whole records, valid until {@link #release}
 */
public record ReadResult(
        Found.Status status,
        long next,
        long min,
        long max,
        List<ByteBuffer> buffers,
        int messages,
        int bytes,
        Runnable onRelease) {
    static ReadResult of(Found found) {
        return new ReadResult(
                found.status(),
                found.next(),
                found.min(),
                found.max(),
                found.buffers(),
                found.messages(),
                found.bytes(),
                found::release);
    }

    /** Frees the buffers. May be called more than once. */
    public void release() {
        onRelease.run();
    }
}

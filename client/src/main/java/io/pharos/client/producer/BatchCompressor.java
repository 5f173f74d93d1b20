package io.pharos.client.producer;

import io.pharos.protocol.internal.message.BodyCodec;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Compresses the batches of one topic while that pays. Message headers always shrink a little, so without a threshold,
 * producer, broker and consumers would all work on bodies that do not compress. Thread-safe.
 */
final class BatchCompressor {
    /** A smaller batch says little about the next ones. */
    private static final int MIN_SAMPLE_BYTES = 16 << 10;

    private static final int MIN_SAVED_PART = 10;
    private static final int SKIPPED_BATCHES = 7;

    private final AtomicInteger skipsLeft = new AtomicInteger();

    /** The result is of use only if it is smaller than the batch. {@code method} is a flag of {@link BodyCodec}. */
    ByteBuffer compress(int method, ByteBuffer batch) {
        int size = batch.remaining();
        if (size < MIN_SAMPLE_BYTES) {
            return BodyCodec.compress(method, batch);
        }
        if (skipsLeft.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
            return batch;
        }
        ByteBuffer compressed = BodyCodec.compress(method, batch);
        if (compressed.remaining() <= size - size / MIN_SAVED_PART) {
            return compressed;
        }
        skipsLeft.set(SKIPPED_BATCHES);
        return batch;
    }
}

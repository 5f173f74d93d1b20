package io.pharos.store.batch;

import io.pharos.protocol.internal.message.BodyCodec;
import java.nio.ByteBuffer;

/**
 * The body of a batch record as it is to be stored.
 *
 * @param compression a flag of {@link BodyCodec}; 0 for none
 */
public record StoredBody(int compression, ByteBuffer bytes) {
    /** Compresses a batch by a method of {@link BodyCodec}, unless that is 0 or would not make it smaller. */
    static StoredBody of(ByteBuffer batch, int compression) {
        ByteBuffer compressed = compression == 0 ? batch : BodyCodec.compress(compression, batch);
        return compressed.remaining() < batch.remaining()
                ? new StoredBody(compression, compressed)
                : new StoredBody(0, batch);
    }
}

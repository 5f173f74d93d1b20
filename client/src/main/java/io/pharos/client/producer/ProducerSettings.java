package io.pharos.client.producer;

import io.pharos.client.message.Compression;
import io.pharos.protocol.internal.message.BodyCodec;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The values of a {@link ProducerBuilder}. The group is a wire name.
 *
 * @param compression null if the application has chosen none
 */
record ProducerSettings(
        String group,
        Duration sendTimeout,
        int bufferBytes,
        int maxMessageBytes,
        int maxBatchBytes,
        Duration linger,
        @Nullable Compression compression,
        int compressFromBytes,
        boolean autoCreateTopics) {
    /** The flag with which single bodies are compressed; 0 for none. */
    int bodyCompression() {
        return flagOf(Objects.requireNonNullElse(compression, Compression.NONE));
    }

    /** The flag with which the batches of a batch topic are compressed; 0 for none. */
    int batchCompression() {
        return flagOf(Objects.requireNonNullElse(compression, Compression.LZ4));
    }

    private static int flagOf(Compression compression) {
        return switch (compression) {
            case NONE -> 0;
            case ZLIB -> BodyCodec.ZLIB;
            case LZ4 -> BodyCodec.LZ4;
            case ZSTD -> BodyCodec.ZSTD;
        };
    }
}

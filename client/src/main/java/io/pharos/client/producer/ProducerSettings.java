package io.pharos.client.producer;

import io.pharos.client.message.Compression;
import java.time.Duration;

/** The values of a {@link ProducerBuilder}. The group is a wire name. */
record ProducerSettings(
        String group,
        Duration sendTimeout,
        int bufferBytes,
        int maxMessageBytes,
        int maxBatchBytes,
        Compression compression,
        int compressFromBytes,
        boolean autoCreateTopics) {}

package io.pharos.client.producer;

import io.pharos.client.error.InvalidArgumentException;
import io.pharos.client.internal.Arguments;
import io.pharos.client.internal.ClientContext;
import io.pharos.client.message.Compression;
import java.time.Duration;

/** Settings of a {@link Producer}. Not thread-safe. Invalid values throw {@link InvalidArgumentException}. */
public final class ProducerBuilder {
    /** Leaves space for the header in a frame of 16 MiB. */
    private static final int MAX_BODY_BYTES = (16 << 20) - (128 << 10);

    private final ClientContext context;
    private String group = "pharos-producer";
    private Duration sendTimeout = Duration.ofSeconds(10);
    private int bufferBytes = 32 << 20;
    private int maxMessageBytes = 4 << 20;
    private int maxBatchBytes = 256 << 10;
    private Compression compression = Compression.NONE;
    private int compressFromBytes;
    private boolean autoCreateTopics = true;

    /** Internal; applications call {@code PharosClient.producer()}. */
    public ProducerBuilder(ClientContext context) {
        this.context = context;
    }

    /** The producer group that operators see. Default {@code pharos-producer}. */
    public ProducerBuilder group(String value) {
        group = Arguments.group(value);
        return this;
    }

    /** The deadline of a send, covering the wait for the buffer and all attempts. Default 10 s. */
    public ProducerBuilder sendTimeout(Duration value) {
        sendTimeout = Arguments.duration("sendTimeout", value);
        return this;
    }

    /** Heap for unacknowledged messages. Sends block while it is full. Default 32 MiB. */
    public ProducerBuilder bufferBytes(int value) {
        bufferBytes = Arguments.inRange("bufferBytes", value, 1024, Integer.MAX_VALUE);
        return this;
    }

    /** The largest body, before compression. Default 4 MiB, as the broker's {@code maxMessageSize}. */
    public ProducerBuilder maxMessageBytes(int value) {
        maxMessageBytes = Arguments.inRange("maxMessageBytes", value, 1, MAX_BODY_BYTES);
        return this;
    }

    /** The largest batch; 0 turns batching off. Default 256 KiB. */
    public ProducerBuilder maxBatchBytes(int value) {
        maxBatchBytes = Arguments.inRange("maxBatchBytes", value, 0, 1 << 20);
        return this;
    }

    /** Compresses bodies of 4 KiB or more. Default: no compression. */
    public ProducerBuilder compression(Compression value) {
        return compression(value, 4096);
    }

    /** Compresses bodies of at least this size, if that makes them smaller. */
    public ProducerBuilder compression(Compression value, int fromBytes) {
        compressFromBytes = Arguments.inRange("fromBytes", fromBytes, 0, Integer.MAX_VALUE);
        compression = value;
        return this;
    }

    /** Whether a send creates a missing topic on brokers with {@code autoCreateTopicEnable}. Default true. */
    public ProducerBuilder autoCreateTopics(boolean value) {
        autoCreateTopics = value;
        return this;
    }

    /** Creates the producer, without contacting a server. */
    public Producer start() {
        context.children().checkOpen();
        Producer producer = new Producer(
                context,
                new ProducerSettings(
                        context.namespace().wrap(group),
                        sendTimeout,
                        bufferBytes,
                        maxMessageBytes,
                        maxBatchBytes,
                        compression,
                        compressFromBytes,
                        autoCreateTopics));
        context.children().addProducer(producer, producer::close);
        return producer;
    }
}

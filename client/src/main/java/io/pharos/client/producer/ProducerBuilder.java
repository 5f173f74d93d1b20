package io.pharos.client.producer;

import io.pharos.client.error.InvalidArgumentException;
import io.pharos.client.internal.Arguments;
import io.pharos.client.internal.ClientContext;
import io.pharos.client.internal.tracing.Observer;
import io.pharos.client.message.Compression;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Settings of a {@link Producer}. Not thread-safe. Invalid values throw {@link InvalidArgumentException}. */
public final class ProducerBuilder {
    /** Leaves space for the header in a frame of 16 MiB. */
    private static final int MAX_BODY_BYTES = (16 << 20) - (128 << 10);

    private static final String DEFAULT_GROUP = "pharos-producer";
    private static final Duration MAX_LINGER = Duration.ofMillis(100);

    private final ClientContext context;
    private final Observer observer;
    private String group = DEFAULT_GROUP;
    private Duration sendTimeout = Duration.ofSeconds(10);
    private int bufferBytes = 32 << 20;
    private int maxMessageBytes = 4 << 20;
    private int maxBatchBytes = 256 << 10;
    private Duration linger = Duration.ZERO;
    private @Nullable Compression compression;
    private int compressFromBytes;
    private boolean autoCreateTopics = true;
    private @Nullable TransactionChecker checker;
    private List<String> checkedTopics = List.of();

    /** Internal; applications call {@code PharosClient.producer()}. */
    public ProducerBuilder(ClientContext context) {
        this(context, Observer.NONE);
    }

    /** Not API: use {@code PharosClient.producer}. */
    public ProducerBuilder(ClientContext context, Observer observer) {
        this.observer = observer;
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

    /**
     * Lets asynchronous sends wait until this time has passed since their topic's previous request. A busy producer then makes
     * fewer requests, which saves CPU time in the broker and its consumers. A full batch, a synchronous send and the first
     * message after a pause do not wait. From 0, the default, to 100 ms.
     */
    public ProducerBuilder linger(Duration value) {
        Arguments.require(
                !value.isNegative() && value.compareTo(MAX_LINGER) <= 0,
                "linger must be from 0 to 100 ms, not " + value);
        linger = value;
        return this;
    }

    /**
     * Compresses bodies of 4 KiB or more, and on a batch topic each batch of smaller ones. By default, such batches are
     * compressed with LZ4, and bodies are not compressed.
     */
    public ProducerBuilder compression(Compression value) {
        return compression(value, 4096);
    }

    /** Compresses bodies of at least this size, if that makes them smaller. */
    public ProducerBuilder compression(Compression value, int fromBytes) {
        compressFromBytes = Arguments.inRange("fromBytes", fromBytes, 0, Integer.MAX_VALUE);
        compression = Objects.requireNonNull(value);
        return this;
    }

    /** Whether a send creates a missing topic on brokers with {@code autoCreateTopicEnable}. Default true. */
    public ProducerBuilder autoCreateTopics(boolean value) {
        autoCreateTopics = value;
        return this;
    }

    /**
     * Allows {@link Producer#begin}. The producer needs a {@link #group} that only this application uses.
     *
     * @param topics the producer registers at their brokers at its start, so that it receives checks after a restart
     */
    public ProducerBuilder transactionChecker(TransactionChecker value, String... topics) {
        checkedTopics = Stream.of(topics).map(Arguments::topic).toList();
        checker = value;
        return this;
    }

    /** Creates the producer, without waiting for a server. */
    public Producer start() {
        context.children().checkOpen();
        Arguments.require(
                checker == null || !group.equals(DEFAULT_GROUP),
                "a transactional producer needs its own group, because brokers ask any producer of the group; set group()");
        Arguments.require(linger.compareTo(sendTimeout) < 0, "linger must be shorter than sendTimeout");
        Producer producer = new Producer(
                context,
                new ProducerSettings(
                        context.namespace().wrap(group),
                        sendTimeout,
                        bufferBytes,
                        maxMessageBytes,
                        maxBatchBytes,
                        linger,
                        compression,
                        compressFromBytes,
                        autoCreateTopics),
                checker,
                checkedTopics,
                observer);
        context.children().addProducer(producer, producer::close);
        return producer;
    }
}

package io.pharos.client;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.client.internal.ClientContext;
import io.pharos.client.internal.Namespace;
import io.pharos.client.internal.tracing.Observer;
import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.client.message.SendReceipt;
import io.pharos.client.producer.Producer;
import io.pharos.client.producer.ProducerBuilder;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.internal.trace.TraceBuffer;
import io.pharos.protocol.internal.trace.TraceRecord;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.remoting.LogLimiter;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes Apache RocketMQ's trace records in the background, through a producer of its own. What it cannot send is dropped. */
final class TraceReporter implements Observer, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TraceReporter.class);

    private static final Duration FLUSH_PERIOD = Duration.ofMillis(100);
    private static final Duration SEND_TIMEOUT = Duration.ofSeconds(5);

    /** With one more drain, this stays below the producer's buffer, so that a send never blocks. */
    private static final long MAX_UNSENT_BYTES = 4 << 20;

    private static final String DEFAULT_REGION = "DefaultRegion";

    private final String topic;
    private final Namespace namespace;
    private final Clock clock;
    private final Producer producer;
    private final LogLimiter noise;
    private final Scheduler.Cancellation timer;
    private final TraceBuffer buffer = new TraceBuffer();
    private final AtomicLong requestIds = new AtomicLong(new SecureRandom().nextLong());
    private boolean isClosed;

    /**
     * Starts writing.
     *
     * @param own a context without a namespace or metrics
     * @param namespace that the records leave out
     */
    TraceReporter(ClientContext own, Namespace namespace, String topic) {
        this.topic = topic;
        this.namespace = namespace;
        clock = own.clock();
        noise = new LogLimiter(clock, "dropped trace records", Duration.ofMinutes(1), 1);
        producer = new ProducerBuilder(own)
                .group("_INNER_TRACE_PRODUCER")
                .autoCreateTopics(false)
                .sendTimeout(SEND_TIMEOUT)
                .start();
        timer = own.scheduler().every(FLUSH_PERIOD, this::flush);
    }

    @Override
    public Send sending(String group, Message message, boolean half) {
        long began = clock.wallMillis();
        return new Send() {
            @Override
            public Message message() {
                return message;
            }

            @Override
            public void succeeded(SendReceipt receipt, SendMessage.Answer response, String brokerAddress) {
                if (response.traceOn()) {
                    TraceRecord.Subject subject = new TraceRecord.Subject(
                            Objects.requireNonNullElse(response.region(), DEFAULT_REGION),
                            namespace.unwrap(group),
                            message.topic(),
                            receipt.messageId(),
                            message.tag().orElse(""),
                            String.join(" ", message.keys()));
                    add(subject.sent(
                            began,
                            brokerAddress,
                            message.bodyBuffer().remaining(),
                            clock.wallMillis() - began,
                            typeOf(message, receipt, half),
                            response.msgId()));
                }
            }

            @Override
            public void failed(Throwable failure) {
                // As in Apache RocketMQ, a failed send has no record.
            }
        };
    }

    private static TraceRecord.MessageType typeOf(Message message, SendReceipt receipt, boolean half) {
        if (half) {
            return TraceRecord.MessageType.HALF;
        }
        if (receipt.queueOffset() < 0) {
            return TraceRecord.MessageType.DELAYED;
        }
        return message.orderingKey().isPresent() ? TraceRecord.MessageType.ORDERED : TraceRecord.MessageType.NORMAL;
    }

    @Override
    public Processing processing(String group, ReceivedMessage message) {
        if (message.topic().equals(topic)
                || message.property(MessageProperties.TRACE).equals(Optional.of("false"))) {
            return failure -> {};
        }
        TraceRecord.Subject subject = new TraceRecord.Subject(
                message.property(MessageProperties.REGION).orElse(DEFAULT_REGION),
                namespace.unwrap(group),
                message.topic(),
                message.messageId(),
                "",
                String.join(" ", message.keys()));
        String requestId = Long.toHexString(requestIds.incrementAndGet());
        long began = clock.wallMillis();
        add(subject.received(began, requestId, message.retries()));
        return failure -> {
            long now = clock.wallMillis();
            add(subject.processed(now, requestId, now - began, failure == null));
        };
    }

    /** The client does not learn the outcome, so it reports only the delivery. */
    @Override
    public void received(String group, List<ReceivedMessage> messages) {
        for (ReceivedMessage message : messages) {
            Processing unused = processing(group, message);
        }
    }

    @Override
    public void transactionEnded(
            String group, String sentTo, String messageId, String brokerAddress, boolean commit, boolean fromCheck) {
        add(new TraceRecord.Subject(DEFAULT_REGION, namespace.unwrap(group), sentTo, messageId, "", "")
                .ended(clock.wallMillis(), brokerAddress, commit, fromCheck));
    }

    private void add(TraceRecord record) {
        if (!buffer.offer("", record)) {
            dropped("they arrive faster than they can be sent");
        }
    }

    private synchronized void flush() {
        if (isClosed || producer.bufferedBytes() > MAX_UNSENT_BYTES) {
            return;
        }
        for (TraceBuffer.Batch batch : buffer.drain()) {
            var unused = producer.sendAsync(Message.of(topic, batch.body())
                            .withKeys(batch.keys().toArray(String[]::new)))
                    .whenComplete((receipt, failure) -> {
                        if (failure != null) {
                            dropped(String.valueOf(failure.getMessage()));
                        }
                    });
        }
    }

    private void dropped(String reason) {
        if (noise.allows()) {
            LOG.warn("trace records dropped topic=[{}] reason=[{}]", topic, reason);
        }
    }

    /** Sends the remaining records. */
    @Override
    public void close() {
        timer.cancel();
        synchronized (this) {
            flush();
            isClosed = true;
        }
        producer.close();
    }
}

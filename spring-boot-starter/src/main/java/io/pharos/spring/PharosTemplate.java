package io.pharos.spring;

import io.pharos.client.error.PharosException;
import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.client.message.SendReceipt;
import io.pharos.client.producer.Producer;
import io.pharos.client.producer.Transaction;
import io.pharos.client.producer.TransactionChecker;
import io.pharos.spring.internal.Envelopes;
import io.pharos.spring.internal.HeaderMapping;
import io.pharos.spring.internal.Payloads;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Converts payloads and sends them. Thread-safe. A failed send throws a {@link PharosException}. */
public class PharosTemplate {
    private final Producer producer;
    private final PharosMessageConverter converter;

    /** Creates a template. It does not close the producer. */
    public PharosTemplate(Producer producer, PharosMessageConverter converter) {
        this.producer = producer;
        this.converter = converter;
    }

    /**
     * Makes a message, to which you can add a tag, keys or a delay. A {@code String} becomes a UTF-8 body, a {@code byte[]}
     * or a {@code ByteBuffer} stays as it is, and any other payload is converted. The headers of Spring's
     * {@code Message} become properties, and the settings that {@link PharosHeaders} names.
     *
     * @throws MessageConversionException if the payload cannot be converted
     */
    public Message message(String topic, Object payload) {
        Objects.requireNonNull(payload, "the payload is null; a message needs a body");
        if (payload instanceof String text) {
            return Message.of(topic, text);
        }
        if (payload instanceof ByteBuffer buffer) {
            byte[] remaining = new byte[buffer.remaining()];
            buffer.duplicate().get(remaining);
            return Message.of(topic, remaining);
        }
        if (Envelopes.isEnvelope(payload.getClass())) {
            if (payload instanceof org.springframework.messaging.Message<?> spring) {
                return HeaderMapping.addTo(message(topic, spring.getPayload()), spring.getHeaders());
            }
            throw new MessageConversionException(
                    "the payload is itself a message; pass its body(), or call send(message) without a topic", null);
        }
        return Message.of(topic, payload instanceof byte[] bytes ? bytes : converter.toBody(payload));
    }

    /** Sends a payload, and waits for the broker's acknowledgement. */
    public SendReceipt send(String topic, Object payload) {
        return send(message(topic, payload));
    }

    /** Sends a message, and waits for the broker's acknowledgement. It does not join a transaction. */
    public SendReceipt send(Message message) {
        return producer.send(message);
    }

    /** Sends a payload without waiting, as {@link Producer#sendAsync} does. */
    public CompletableFuture<SendReceipt> sendAsync(String topic, Object payload) {
        return sendAsync(message(topic, payload));
    }

    /** Sends a message without waiting, as {@link Producer#sendAsync} does. */
    public CompletableFuture<SendReceipt> sendAsync(Message message) {
        return producer.sendAsync(message);
    }

    /**
     * Sends a request, and waits for the value that its listener returns. The topic must exist.
     *
     * @throws ReplyTimeoutException if no reply arrives in time
     * @throws MessageConversionException if the reply cannot be read as this type
     */
    public <T> T request(String topic, Object payload, Class<T> replyType, Duration timeout) {
        Function<ReceivedMessage, Object> reader = Payloads.reader(replyType, converter);
        // A primitive type cannot cast its own wrapper.
        @SuppressWarnings("unchecked")
        T reply = (T) reader.apply(producer.request(message(topic, payload), timeout));
        return reply;
    }

    /**
     * Sends a message that is delivered only if the thread's Spring transaction commits. If the broker misses the outcome,
     * it asks the application. With {@code pharos.producer.transaction-table}, that table has the answer. For a
     * {@link TransactionChecker} bean of your own, store the receipt's message id in the same transaction.
     *
     * <p>An exception of the commit does not mean that the database has rolled back, so the checker then decides. With the
     * table, the commit throws if the database has silently undone the send, as MySQL does after a deadlock.
     *
     * <p>If such a bean has already rolled the message back, the commit of the Spring transaction throws an
     * {@link IllegalStateException}, although the database has committed.
     *
     * @throws IllegalStateException if no transaction is active, or there is no checker
     */
    public SendReceipt sendInTransaction(Message message) {
        if (!TransactionSynchronizationManager.isActualTransactionActive()
                || !TransactionSynchronizationManager.isSynchronizationActive()) {
            throw new IllegalStateException("no Spring transaction is active; call sendInTransaction in a"
                    + " @Transactional method, or use producer().begin(message)");
        }
        Transaction transaction = producer.begin(message);
        TransactionSynchronizationManager.registerSynchronization(new HalfMessageSynchronization(
                transaction, message.orderingKey().isPresent()));
        return transaction.receipt();
    }

    /** Cancels the pending timer that has a name, as {@link Producer#cancelTimer} does. It does not join a transaction. */
    public boolean cancelTimer(String topic, String name) {
        return producer.cancelTimer(topic, name);
    }

    /** Waits until every earlier send has succeeded or failed. */
    public void flush() {
        producer.flush();
    }

    /** The producer, for requests, recalls and transactions that Spring does not manage. Do not close it. */
    public Producer producer() {
        return producer;
    }
}

package io.pharos.spring;

import io.pharos.client.error.PharosException;
import io.pharos.client.message.Message;
import io.pharos.client.message.SendReceipt;
import io.pharos.client.producer.Producer;
import io.pharos.client.producer.Transaction;
import io.pharos.client.producer.TransactionChecker;
import io.pharos.spring.internal.Envelopes;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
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
     * or a {@code ByteBuffer} stays as it is, and any other payload is converted.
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
     * Sends a message that is delivered only if the thread's Spring transaction commits. If the broker misses the outcome,
     * it asks the {@link TransactionChecker} bean, so store the receipt's message id in the same transaction.
     *
     * <p>If a check has already rolled the message back, the commit of the Spring transaction throws an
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
        TransactionSynchronizationManager.registerSynchronization(new HalfMessageSynchronization(transaction));
        return transaction.receipt();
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

package io.pharos.broker.core.message;

import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.route.TopicConfig;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * A feature's part in a send. Only the messages that concern a stage reach it: those with one of its {@link #properties},
 * and those of a request that it {@link #concerns}. A batch that concerns no stage is stored without being decoded.
 *
 * <p>Methods run on the event loop and must not block. They refuse a request by throwing {@link RequestFailed} or {@link
 * StoreRefused}. Implementations must be thread-safe.
 */
public interface SendStage {
    /** The order of the stages. Stages at one position run in the order of their features. */
    enum Position {
        /** Chooses the queue. */
        ROUTE,
        /** Checks or changes messages. */
        CHECK,
        DEDUPLICATE,
        TRANSACTION,
        /** Stores a message in a system topic until it is due. */
        DELAY,
        /** Adds stored messages to an index of the feature. */
        INDEX
    }

    /** Why consumers do not see a stored message at once. A batch cannot be deferred. */
    enum Deferral {
        NONE,
        DELAYED,
        TRANSACTIONAL
    }

    /** The later stages, and then the store. */
    @FunctionalInterface
    interface Next {
        CompletionStage<Reply> store(List<Message> messages);
    }

    /** A message with another queue and other properties, for {@link #admit}. */
    static Message rewritten(Message message, int queueId, String properties) {
        return new Message(
                message.topic(),
                queueId,
                message.flag(),
                message.sysFlag(),
                message.bornMillis(),
                message.bornHost(),
                message.reconsumeTimes(),
                message.preparedOffset(),
                properties,
                message.body());
    }

    default Position position() {
        return Position.CHECK;
    }

    /**
     * The prefixes of the property names that concern this stage. Called once. A message whose text has such a prefix
     * elsewhere may reach the stage too.
     */
    default List<String> properties() {
        return List.of();
    }

    /** Whether all messages of a request concern this stage, because of their topic or the header. Must be cheap. */
    default boolean concerns(SendMessage request, TopicConfig topic) {
        return false;
    }

    /** How this stage defers a message with the given properties and system flag. */
    default Deferral deferral(String properties, int sysFlag) {
        return Deferral.NONE;
    }

    /** Checks the properties in the header of a batch, which are not stored. */
    default void checkBatch(SendMessage request) {}

    /**
     * Checks a single or batched message, and returns it as it is to be stored. No message of a request is stored before
     * all stages have admitted all of them.
     *
     * @param topic may be a retry topic
     * @param isDeferred whether the message is delayed or transactional
     */
    default Message admit(Message message, TopicConfig topic, boolean isDeferred) {
        return message;
    }

    /** Passes the admitted messages of a request on, or stores them itself and responds. They are for one queue. */
    default CompletionStage<Reply> store(List<Message> messages, Send send, Next next) {
        return next.store(messages);
    }
}

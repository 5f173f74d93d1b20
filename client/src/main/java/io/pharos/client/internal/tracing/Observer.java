package io.pharos.client.internal.tracing;

import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.client.message.SendReceipt;
import io.pharos.protocol.broker.SendMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Sees single messages, for tracing. Thread-safe; no method blocks or throws. Groups are wire names. */
public interface Observer {
    /** Sees nothing, and costs nothing. */
    Observer NONE = new Observer() {};

    /** A send in progress. */
    interface Send {
        /** The message to send, which may have further properties. */
        Message message();

        void succeeded(SendReceipt receipt, SendMessage.Answer response, String brokerAddress);

        void failed(Throwable failure);
    }

    /** A listener call in progress. It ends on its own thread. */
    @FunctionalInterface
    interface Processing {
        void ended(@Nullable Throwable failure);

        /** Runs an action with this message's trace as the current one. */
        default void inScope(Runnable action) {
            action.run();
        }
    }

    /** Runs on the sender's thread. Null if the send is not observed. */
    default @Nullable Send sending(String group, Message message, boolean half) {
        return null;
    }

    /** Runs on the listener's thread, just before its call. */
    default Processing processing(String group, ReceivedMessage message) {
        return failure -> {};
    }

    /** A poll or a pop returns messages to the application. */
    default void received(String group, List<ReceivedMessage> messages) {}

    default void transactionEnded(
            String group, String topic, String messageId, String brokerAddress, boolean commit, boolean fromCheck) {}
}

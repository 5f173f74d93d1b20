package io.pharos.spring;

import io.pharos.client.consumer.PushConsumer;
import io.pharos.client.consumer.StartPosition;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.protocol.broker.MessageQueue;
import java.util.Set;

/**
 * Controls the application's {@link PharosListener} methods by their groups. Thread-safe. A listener of a named connection
 * is addressed as {@code CONNECTION/GROUP}. A group without a listener causes an {@link IllegalArgumentException}.
 */
public interface PharosListenerRegistry {
    /** The groups of all listeners, sorted. */
    Set<String> groups();

    /** Joins the group, unless its listener is running. */
    void start(String group);

    /** Lets running calls finish, and leaves the group. Called from the listener itself, it does not wait. */
    void stop(String group);

    /** Whether the listener has been started, and not stopped since. */
    boolean isRunning(String group);

    /** Starts no further call, but stays in the group. It lasts until {@link #resume}, also over a stop and a start. */
    default void pause(String group) {
        throw new UnsupportedOperationException("pause");
    }

    /** Continues after {@link #pause}. */
    default void resume(String group) {
        throw new UnsupportedOperationException("resume");
    }

    /** Whether the listener has been paused, and not resumed since. */
    default boolean isPaused(String group) {
        return false;
    }

    /**
     * Moves the queues that this instance reads, as {@link PushConsumer#seek(StartPosition)} does.
     *
     * @throws IllegalStateException if the listener has not joined its group
     */
    default void seek(String group, StartPosition position) {
        throw new UnsupportedOperationException("seek");
    }

    /** As {@link #seek(String, StartPosition)}, for one queue, such as that of a {@link ReceivedMessage}. */
    default void seek(String group, MessageQueue queue, long offset) {
        throw new UnsupportedOperationException("seek");
    }
}

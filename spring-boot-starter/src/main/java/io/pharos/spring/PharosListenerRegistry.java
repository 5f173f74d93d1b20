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
    void pause(String group);

    /** Continues after {@link #pause}. */
    void resume(String group);

    /** Whether the listener has been paused, and not resumed since. */
    boolean isPaused(String group);

    /**
     * Moves the queues that this instance reads, as {@link PushConsumer#seek(StartPosition)} does.
     *
     * @throws IllegalStateException if the listener has not joined its group
     */
    void seek(String group, StartPosition position);

    /** As {@link #seek(String, StartPosition)}, for one queue, such as that of a {@link ReceivedMessage}. */
    void seek(String group, MessageQueue queue, long offset);
}

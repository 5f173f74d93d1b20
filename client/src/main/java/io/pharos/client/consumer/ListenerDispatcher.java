package io.pharos.client.consumer;

import io.pharos.protocol.broker.MessageQueue;
import java.util.List;

/** Gets the messages of a {@link PushConsumer}, by pull or by pop, and passes them to its listener. Thread-safe. */
interface ListenerDispatcher {
    void start();

    String clientId();

    List<MessageQueue> assignment();

    void checkFetching();

    void setPaused(boolean paused);

    void seek(StartPosition position);

    void seek(MessageQueue queue, long offset);

    /** Whether the calling thread is one that {@link #close} would wait for. */
    boolean isListenerThread();

    /** Starts no further call, and returns at once. */
    void stopDelivery();

    void close();
}

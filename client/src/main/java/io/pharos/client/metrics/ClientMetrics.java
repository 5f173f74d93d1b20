package io.pharos.client.metrics;

import java.util.function.LongSupplier;

/** Receives the client's measurements. Called on the client's threads: methods must be thread-safe, and must not block. */
public interface ClientMetrics {
    /** Records nothing. */
    ClientMetrics NONE = new ClientMetrics() {};

    /** The lag while a broker has not reported it yet, or does not respond. */
    long UNKNOWN_LAG = -1;

    /** A broker acknowledged a request with this many messages. */
    default void sent(String topic, int messages, long requestNanos) {}

    /** A request failed, and its messages wait for another attempt. */
    default void sendRetried(String topic, int messages) {}

    /** Messages failed for good. */
    default void sendFailed(String topic, int messages) {}

    /** A pull returned messages. */
    default void received(String group, String topic, int messages) {}

    /** A listener returned or threw. */
    default void processed(String group, String topic, boolean success, long listenerNanos) {}

    /**
     * A consumer has started to read a topic.
     *
     * @param lag returns the number of unconsumed messages, or {@link #UNKNOWN_LAG}, without waiting for a broker
     * @return what the consumer runs when it closes
     */
    default Runnable watchLag(String group, String topic, LongSupplier lag) {
        return () -> {};
    }

    /** A background request of a consumer failed and will be retried. */
    default void consumerRequestFailed(String group) {}
}

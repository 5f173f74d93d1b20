package io.pharos.client.metrics;

/** Receives the client's measurements. Called on the client's threads: methods must be thread-safe, and must not block. */
public interface ClientMetrics {
    /** Records nothing. */
    ClientMetrics NONE = new ClientMetrics() {};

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

    /** A background request of a consumer failed and will be retried. */
    default void consumerRequestFailed(String group) {}
}

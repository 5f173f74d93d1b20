package io.pharos.client.consumer;

/**
 * Ends the delivery of one listener call's messages, during the call or later. Thread-safe. An outcome takes effect
 * once the call has returned, and is then final. Until then, an exception, a timeout or a {@link #nack} overrides an
 * acknowledgment.
 */
public interface Acknowledgment {
    /** Marks the messages as consumed. */
    void acknowledge();

    /** Fails the messages, as if the listener had thrown this exception. An error handler may run on the calling thread. */
    void nack(Throwable cause);
}

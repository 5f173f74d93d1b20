package io.pharos.broker.state.position;

/**
 * Since when a broadcasting consumer has subscribed to a topic, in milliseconds since 1970. {@link Long#MAX_VALUE} means unknown.
 *
 * <p>An added broker group or a new store infers a push consumer's subscription time from its requests and its clock.
 * If that clock is slow, a new consumer may get earlier messages from a queue that has none older than two minutes.
 *
 * @param seenMillis as this broker has seen it
 * @param inferredMillis as the consumer's requests suggest it, because it may have run before it found this broker
 */
public record SubscriptionTime(long seenMillis, long inferredMillis) {
    public static final SubscriptionTime UNKNOWN = seen(Long.MAX_VALUE);

    public static SubscriptionTime seen(long millis) {
        return new SubscriptionTime(millis, Long.MAX_VALUE);
    }

    /** The inference relies on the client's clock, so it counts only in a queue that has no older messages to hand out by mistake. */
    public long millis(boolean isNewQueue) {
        return isNewQueue ? Math.min(seenMillis, inferredMillis) : seenMillis;
    }
}

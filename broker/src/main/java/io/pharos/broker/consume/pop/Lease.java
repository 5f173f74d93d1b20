package io.pharos.broker.consume.pop;

/**
 * The current delivery of an unacknowledged message.
 *
 * @param popTime identifies the delivery: each one of a message has a higher value than the last
 * @param visibleAt wall clock time from which the message may be delivered again
 * @param attempts deliveries that count toward the retry limit
 */
record Lease(long offset, long popTime, long visibleAt, int attempts) {
    boolean isExpired(long nowMillis) {
        return visibleAt <= nowMillis;
    }
}

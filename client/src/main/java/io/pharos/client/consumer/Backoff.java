package io.pharos.client.consumer;

import java.time.Duration;

/** A retry delay that doubles with each retry, up to a maximum. */
record Backoff(Duration first, Duration max) {
    /** Enough to get from the shortest delay to the longest, without an overflow. */
    private static final int MAX_DOUBLINGS = 36;

    /** The delay of a message that has had this many retries. */
    Duration after(int retries) {
        Duration delay = first.multipliedBy(1L << Math.max(0, Math.min(retries, MAX_DOUBLINGS)));
        return delay.compareTo(max) < 0 ? delay : max;
    }
}

package io.pharos.broker.core.queue;

import org.jspecify.annotations.Nullable;

/** The rate limits of reads, which the quota feature provides. Thread-safe. */
public interface ReadRateLimits {
    /** For a broker without quotas. */
    ReadRateLimits NONE = (group, place, wakeUp) -> null;

    /**
     * Creates the pacer of one reader. Returns null if the group has no limit now.
     *
     * @param place names the reader's position in the waiting line, which a later reader with an equal name inherits
     * @param wakeUp is called on the timer thread when a refused reader has its turn; must not block
     */
    @Nullable
    ReadPacer pacer(String group, Object place, Runnable wakeUp);

    /**
     * The size of a response that stays within one second of a user's and a topic's rates, however small its messages
     * are. Returns {@link Integer#MAX_VALUE} if they have no rate.
     */
    default int burstBytes(@Nullable String user, String topic) {
        return Integer.MAX_VALUE;
    }
}

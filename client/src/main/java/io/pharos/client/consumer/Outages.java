package io.pharos.client.consumer;

import io.pharos.client.message.ReceivedMessage;
import java.time.Duration;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The rules for the failures that {@link ConsumerBuilder#retryWithoutLimitIf} selects. */
record Outages(Predicate<Throwable> condition) {
    private static final Logger LOG = LoggerFactory.getLogger(Outages.class);
    private static final int MAX_COUNTED_RETRIES = 8;
    private static final int AGE_PER_DELAY = 10;
    private static final long MAX_STRETCHED_MILLIS = 60_000;

    /** False if the application has asked for a dead letter. */
    boolean include(Failure failure) {
        try {
            return failure.action() == ListenerErrorHandler.Action.RETRY && condition.test(failure.cause());
        } catch (RuntimeException thrown) {
            LOG.warn("retryWithoutLimitIf failed, the retry counts", thrown);
            return false;
        }
    }

    /**
     * Whether a retry through the broker keeps the message's count. The first ones raise it, because the delay grows with it.
     * At least half of the retries remain for failures after the outage.
     */
    static boolean keepsCount(ReceivedMessage message, int maxRetries) {
        return message.retries() >= Math.min(MAX_COUNTED_RETRIES, maxRetries / 2);
    }

    /** Lengthens a short delay as the message ages, because each retry of an unordered message stores a copy. */
    static Duration stretch(Duration delay, ReceivedMessage message, long nowMillis) {
        long ageMillis = nowMillis - message.bornTime().toEpochMilli();
        return Duration.ofMillis(Math.max(delay.toMillis(), Math.min(ageMillis / AGE_PER_DELAY, MAX_STRETCHED_MILLIS)));
    }
}

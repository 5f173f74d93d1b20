package io.pharos.client.consumer;

import io.pharos.protocol.internal.backoff.RetryBackoff;
import io.pharos.protocol.internal.group.GetRetryStatus;
import io.pharos.protocol.internal.retry.RetryDelays;
import io.pharos.protocol.internal.retry.RetryPolicy;
import io.pharos.protocol.message.DelayLevels;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The retry settings of a listener. Its group's policy supplies those that it has not set.
 *
 * @param defaultRetries the limit if neither has one
 * @param delayLevel 0 lets the broker choose the delay
 * @param backoff replaces the two other delays
 */
record RetryRules(
        @Nullable Integer maxRetries,
        int defaultRetries,
        int delayLevel,
        @Nullable Duration localDelay,
        @Nullable Backoff backoff,
        boolean recordsCause,
        Outages outages) {
    private static final Duration LOCAL_DELAY = Duration.ofSeconds(1);
    private static final Backoff POP_BACKOFF = new Backoff(Duration.ofSeconds(10), Duration.ofHours(2));

    /** How a listener retries. */
    enum Way {
        LOCAL,
        SEND_BACK,
        POP
    }

    /** False if the group's policy cannot change the outcome of a failure. */
    boolean needsPolicy(Way way) {
        return maxRetries == null || ownDelays(way) == null;
    }

    GetRetryStatus.Member describe(String clientId, Way way) {
        return new GetRetryStatus.Member(clientId, maxRetries, ownDelays(way), false);
    }

    private @Nullable String ownDelays(Way way) {
        if (backoff != null) {
            return text(backoff.first()) + (backoff.first().equals(backoff.max()) ? "" : ".." + text(backoff.max()));
        }
        if (way == Way.LOCAL && localDelay != null) {
            return text(localDelay);
        }
        return way == Way.SEND_BACK && delayLevel > 0 ? "level " + delayLevel : null;
    }

    private static String text(Duration delay) {
        return delay.toMillis() < 1_000
                ? delay.toMillis() + "ms"
                : delay.toString().substring("PT".length()).toLowerCase(Locale.ROOT);
    }

    /** Null unless the application records causes. */
    @Nullable
    String causeOf(Throwable failure) {
        try {
            return recordsCause ? RetryCopies.describe(failure) : null;
        } catch (RuntimeException brokenMessage) {
            return failure.getClass().getName();
        }
    }

    int limit(RetryPolicy group) {
        return maxRetries != null ? maxRetries : group.limitOr(defaultRetries);
    }

    /** The delay of a retry within the consumer. */
    Duration localDelay(RetryPolicy group, int retries) {
        if (backoff != null) {
            return backoff.after(retries);
        }
        return localDelay != null ? localDelay : groupDelay(group, retries, LOCAL_DELAY);
    }

    /** The delay of a retry through the broker, if that has the default levels. */
    Duration brokerDelay(RetryPolicy group, int retries) {
        if (backoff != null) {
            return backoff.after(retries);
        }
        return delayLevel > 0
                ? RetryDelays.ofLevel(DelayLevels.DEFAULT, delayLevel)
                : groupDelay(group, retries, RetryDelays.byDefault(retries));
    }

    Duration popDelay(RetryPolicy group, int retries) {
        return backoff != null ? backoff.after(retries) : groupDelay(group, retries, POP_BACKOFF.after(retries));
    }

    private static Duration groupDelay(RetryPolicy group, int retries, Duration fallback) {
        RetryBackoff ofGroup = group.backoff();
        return ofGroup == null ? fallback : ofGroup.after(retries);
    }
}

package io.pharos.push;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The result of one request.
 *
 * @param cause one line without secrets; empty for a delivery
 * @param retryAfter the response's {@code Retry-After}
 */
record Outcome(Kind kind, String cause, @Nullable Duration retryAfter) {
    static final Outcome DELIVERED = new Outcome(Kind.DELIVERED, "", null);

    /** What a result says about the endpoint. */
    enum Kind {
        /** A status of 2xx. */
        DELIVERED,
        /** Any other status that shows a running endpoint. */
        REJECTED,
        /** 429, which is about the rate of requests, and never about the message. */
        THROTTLED,
        /** 502, 503, 504, or no response. The endpoint may be down, or fail only for this message. */
        UNAVAILABLE,
        /** No connection, so the message is not the cause. */
        UNREACHABLE;

        static Kind ofStatus(int status) {
            return switch (status) {
                case 429 -> THROTTLED;
                case 502, 503, 504 -> UNAVAILABLE;
                default -> status / 100 == 2 ? DELIVERED : REJECTED;
            };
        }
    }
}

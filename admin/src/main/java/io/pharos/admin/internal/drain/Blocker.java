package io.pharos.admin.internal.drain;

import org.jspecify.annotations.Nullable;

/**
 * A reason why a broker is not yet safe to stop.
 *
 * @param subject the server, group, topic or producer concerned
 * @param count what is left; 0 if it is not countable
 * @param secondsLeft null if unknown
 */
public record Blocker(
        Kind kind, String subject, long count, @Nullable Long secondsLeft, String detail) {
    /** The kinds of blocker. */
    public enum Kind {
        /** Something could not be checked. */
        UNCHECKED,
        /** Writes have not been stopped. */
        WRITABLE,
        /** Writes are stopped, but the grace period, the quiet period or the final check is not over. */
        SETTLING,
        /** A producer has written recently. */
        LATE_PRODUCER,
        /** A group has unconsumed messages. */
        LAG,
        /** A topic has messages and no consumer group. */
        UNCONSUMED,
        /** Messages are waiting at a delay level. */
        DELAYED,
        /** Timer messages are pending. */
        TIMER,
        /** Half messages are unresolved. */
        TRANSACTION,
        /** Popped messages may still be redelivered. */
        POP,
        /** gRPC or HTTP clients know no other way into the cluster. */
        GRPC_CLIENT
    }

    static Blocker of(Kind kind, String subject, long count, String detail) {
        return new Blocker(kind, subject, count, null, detail);
    }

    static Blocker unchecked(String subject, String cause) {
        return of(Kind.UNCHECKED, subject, 0, "could not be checked: " + cause);
    }
}

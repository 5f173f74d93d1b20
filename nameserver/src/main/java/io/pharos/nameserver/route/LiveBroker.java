package io.pharos.nameserver.route;

import io.pharos.protocol.route.DataVersion;
import io.pharos.protocol.route.KnownBody;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One registration of one broker. It lasts from the first body on a connection until the broker is evicted, unregisters
 * or is replaced, or the connection closes. A broker that registers over another connection or with another timeout
 * gets a new object, so a stale reference cannot affect the new registration.
 *
 * <p>Any thread may update the deadline and the connection without a lock; the rest is owned by the route writer. An
 * ended registration stays ended, and {@link #touch} then returns false.
 */
final class LiveBroker {
    /** The connection id of a broker restored from the route snapshot. Every real connection is newer. */
    static final long NO_CONNECTION = 0;

    private static final long ENDED = Long.MIN_VALUE;

    private final BrokerIdentity identity;
    private final AtomicLong connection;
    private final AtomicLong deadlineNanos;
    private volatile Applied applied;
    private volatile boolean suspect;
    private final long registeredOver;
    private final RemovalRule rule;

    LiveBroker(BrokerIdentity identity, long connection, long deadlineNanos, Applied applied, RemovalRule rule) {
        this.identity = identity;
        this.registeredOver = connection;
        this.rule = rule;
        this.connection = new AtomicLong(connection);
        this.deadlineNanos = new AtomicLong(real(deadlineNanos));
        this.applied = applied;
    }

    BrokerIdentity identity() {
        return identity;
    }

    long connection() {
        return connection.get();
    }

    boolean restored() {
        return connection.get() == NO_CONNECTION;
    }

    Applied applied() {
        return applied;
    }

    /** Writer only. */
    void apply(Applied next) {
        applied = next;
    }

    /** Whether the broker is unresponsive but has not timed out yet. */
    boolean suspect() {
        return suspect;
    }

    /** Writer only. */
    void suspect(boolean next) {
        suspect = next;
    }

    /** Writer only: drops the cached bodies, so that the next body is applied in full even if it is unchanged. */
    void forgetBodies() {
        applied = applied.withoutBodies();
    }

    /**
     * Whether a registration continues this one. It compares the connection of the registration, not that of the last
     * heartbeat, because the evidence about removed topics is valid only for the former.
     */
    boolean isOf(BrokerIdentity other, long connectionId) {
        return identity.equals(other) && registeredOver == connectionId;
    }

    /** Writer only: the evidence about removed topics, which is valid for one connection. */
    RemovalRule rule() {
        return rule;
    }

    /** Whether an event over this connection belongs to this registration or is newer than it. */
    boolean accepts(long connectionId) {
        return connectionId >= connection.get();
    }

    /**
     * Extends the deadline after activity on a connection. A newer connection becomes the registration's connection, so
     * that its loss is detected.
     *
     * @return false when the event is older than the registration, or the registration has ended
     */
    boolean touch(long connectionId, long nowNanos) {
        long known = connection.get();
        while (connectionId > known) {
            if (connection.compareAndSet(known, connectionId)) {
                break;
            }
            known = connection.get();
        }
        return connectionId >= known && moveDeadline(real(nowNanos + applied.timeoutNanos()));
    }

    private boolean moveDeadline(long next) {
        long old = deadlineNanos.get();
        while (old != ENDED) {
            if (next - old <= 0 || deadlineNanos.compareAndSet(old, next)) {
                return true;
            }
            old = deadlineNanos.get();
        }
        return false;
    }

    /** The time since the last registration or heartbeat, excluding discounted pauses. */
    long idleNanos(long nowNanos) {
        return applied.timeoutNanos() - leftNanos(nowNanos);
    }

    /** The time until the deadline; negative if it has passed. */
    long leftNanos(long nowNanos) {
        long deadline = deadlineNanos.get();
        return deadline == ENDED ? 0 : deadline - nowNanos;
    }

    /** Extends the deadline, because a pause of this process does not count toward the broker's timeout. */
    void discountPause(long pausedNanos, long nowNanos) {
        long old = deadlineNanos.get();
        if (old != ENDED) {
            long max = nowNanos + applied.timeoutNanos();
            long moved = old + pausedNanos;
            moveDeadline(real(moved - max < 0 ? moved : max));
        }
    }

    /** Ends the registration if its deadline has passed and no concurrent {@link #touch} extends it. */
    boolean endIfExpired(long nowNanos) {
        long deadline = deadlineNanos.get();
        return deadline != ENDED && nowNanos - deadline >= 0 && deadlineNanos.compareAndSet(deadline, ENDED);
    }

    /** Ends the registration regardless of its deadline. */
    void end() {
        deadlineNanos.set(ENDED);
    }

    boolean hasEnded() {
        return deadlineNanos.get() == ENDED;
    }

    private static long real(long nanos) {
        return nanos == ENDED ? nanos + 1 : nanos;
    }

    /**
     * The last applied registration.
     *
     * @param header its header
     * @param version the data version of its body
     * @param timeoutNanos the heartbeat timeout
     * @param bodies the bodies that change nothing if they are repeated, the latest last
     */
    record Applied(RegistrationHeader header, DataVersion version, long timeoutNanos, List<KnownBody> bodies) {
        Applied {
            bodies = List.copyOf(bodies);
        }

        boolean matches(RegistrationHeader other, ByteBuffer body) {
            if (!header.equals(other)) {
                return false;
            }
            for (KnownBody known : bodies) {
                if (known.sameContent(body)) {
                    return true;
                }
            }
            return false;
        }

        Applied withoutBodies() {
            return new Applied(header, version, timeoutNanos, List.of());
        }
    }
}

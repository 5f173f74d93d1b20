package io.pharos.broker.state.position;

import io.pharos.base.Clock;
import io.pharos.broker.state.position.ConnectionCursors.Cursor;
import java.util.function.ToLongFunction;

/**
 * The offsets from before a break that Apache RocketMQ's polling consumers still commit. Such a consumer follows a redirect with
 * its pulls, but keeps what it has fetched, and commits its old offsets until the application reaches the new messages. Once the
 * pulls have passed those offsets, storing one would skip messages. Thread-safe.
 *
 * <p>So a commit is doubted if it lies just below the offset from which the consumer was moved. The doubt ends with a commit
 * outside that range, or with one that goes back.
 */
public final class StaleCommits {
    /** How far a consumer's commit can be behind its pulls. Apache RocketMQ's default {@code consumeMaxSpan} is 2,000. */
    private static final long MAX_SPAN = 10_000;

    private static final long NONE = -1;

    /** The highest offset that each caller had before the break. */
    private final ConnectionCursors ends = new ConnectionCursors();

    /** Its last doubted commit. */
    private final ConnectionCursors commits = new ConnectionCursors();

    private final ToLongFunction<QueueCaller> received;
    private final Clock clock;

    /** {@code received} is the end of what a caller has received in the current generation. */
    public StaleCommits(ToLongFunction<QueueCaller> received, Clock clock) {
        this.received = received;
        this.clock = clock;
    }

    /** A caller is moved back from an offset. */
    public void movedFrom(QueueCaller caller, long offset) {
        raise(ends, caller, offset);
    }

    /** A caller has committed an offset that it cannot have from the current generation. */
    public void rejected(QueueCaller caller, long offset) {
        raise(ends, caller, offset);
        raise(commits, caller, offset);
    }

    /** Records a commit, and returns whether it may be from before the break. */
    public boolean isStale(QueueCaller caller, long offset) {
        long end = find(ends, caller);
        if (end == NONE) {
            return false;
        }
        long last = find(commits, caller);
        if (offset > end || offset < Math.max(last, end - MAX_SPAN)) {
            forget(caller);
            return false;
        }
        // A consumer that has caught up commits what it has received. It would otherwise seem to lag until it passes
        // the end.
        boolean isStale = offset == last || offset == end || offset != received.applyAsLong(caller);
        if (isStale) {
            raise(commits, caller, offset);
        }
        return isStale;
    }

    /** Whether a caller may still commit offsets from before the break. */
    public boolean hasOldOffsets(QueueCaller caller) {
        return find(ends, caller) != NONE;
    }

    /** A caller no longer has offsets from before the break. */
    private void forget(QueueCaller caller) {
        if (!ends.isEmpty()) {
            ends.remove(caller.connection().id(), key(caller));
            commits.remove(caller.connection().id(), key(caller));
        }
    }

    /** Frees what is no longer needed. */
    public void expire() {
        ends.expire(clock.wallMillis());
        commits.expire(clock.wallMillis());
    }

    private void raise(ConnectionCursors offsets, QueueCaller caller, long offset) {
        boolean polls = caller.kind() == QueueCaller.Kind.POLL || caller.kind() == QueueCaller.Kind.LITE_PULL;
        if (polls && caller.generation() == null) {
            offsets.raise(caller.connection(), key(caller), new Cursor("", offset, clock.wallMillis()));
        }
    }

    private static long find(ConnectionCursors offsets, QueueCaller caller) {
        Cursor cursor =
                offsets.isEmpty() ? null : offsets.find(caller.connection().id(), key(caller));
        return cursor == null ? NONE : cursor.validTo();
    }

    private static long key(QueueCaller caller) {
        return Hashes.of(caller.queueId(), caller.group(), caller.topic());
    }
}

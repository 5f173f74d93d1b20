package io.pharos.broker.position.internal;

import io.pharos.base.Clock;
import io.pharos.broker.position.internal.ConnectionCursors.Cursor;
import org.jspecify.annotations.Nullable;

/**
 * The offsets from before a break that Apache RocketMQ's polling consumers still commit. Such a consumer follows a redirect with
 * its pulls, but repeats its last commit every 5 s until the application has taken new messages. Once the pulls have passed that
 * offset, storing it would skip them. Thread-safe.
 */
public final class StaleCommits {
    private final ConnectionCursors offsets = new ConnectionCursors();
    private final Clock clock;

    public StaleCommits(Clock clock) {
        this.clock = clock;
    }

    /** A caller is moved back from an offset. If it had consumed all its messages, it commits that offset. */
    public void movedFrom(Caller caller, long offset) {
        if (find(caller) == null) {
            rejected(caller, offset);
        }
    }

    /** A caller has committed an offset that it cannot have from the current generation. */
    public void rejected(Caller caller, long offset) {
        if (caller.kind() == Caller.Kind.POLL && caller.generation() == null) {
            forget(caller);
            offsets.raise(caller.connection(), key(caller), new Cursor("", offset, clock.wallMillis()));
        }
    }

    /** Whether a commit repeats the caller's offset from before the break. */
    public boolean contains(Caller caller, long offset) {
        Cursor stale = find(caller);
        return stale != null && stale.validTo() == offset;
    }

    /** A caller has committed a valid offset, so it has replaced the stale one. */
    public void forget(Caller caller) {
        if (!offsets.isEmpty()) {
            offsets.remove(caller.connection().id(), key(caller));
        }
    }

    /** Frees what is no longer needed. */
    public void expire() {
        offsets.expire(clock.wallMillis());
    }

    private @Nullable Cursor find(Caller caller) {
        return offsets.isEmpty() ? null : offsets.find(caller.connection().id(), key(caller));
    }

    private static long key(Caller caller) {
        return Hashes.of(caller.queueId(), caller.group(), caller.topic());
    }
}

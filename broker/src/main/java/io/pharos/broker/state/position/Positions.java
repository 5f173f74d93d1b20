package io.pharos.broker.state.position;

import io.pharos.remoting.Connection;
import org.jspecify.annotations.Nullable;

/** Applies the {@link PositionRules} to the positions of all groups. Thread-safe. */
public interface Positions {
    /** The current generation of a topic's queues. */
    String generation(String topic);

    /** Whether this broker can check a generation that a pull sends. A slave cannot until it has received that break. */
    boolean canCheck(@Nullable String generation);

    /** Whether a decision on offsets up to this one may read from disk. */
    boolean mayBlock(QueueCaller caller, long offset);

    /** Whether the offset of a pull may be from before a break. Changes nothing, and {@link #mayBlock may block}. */
    boolean isDoubted(QueueCaller caller, long offset);

    /**
     * Decides on a pull, and returns null if it is served.
     *
     * @param isContinuation see {@link PositionRules.Claim}
     * @param subscribed since when a broadcasting caller has subscribed
     */
    @Nullable
    Redirect pull(
            QueueCaller caller,
            long offset,
            boolean isContinuation,
            PositionRules.Buffer buffer,
            SubscriptionTime subscribed);

    /**
     * Decides on a commit. Pops continue at an accepted offset.
     *
     * @param isPeriodic whether a library repeats it by itself, so that it may be from before a break
     * @throws io.pharos.protocol.frame.RequestFailed with code 29 for an impossible offset, or 1 if the table is full
     */
    CommitResult commit(QueueCaller caller, long offset, boolean isContinuation, boolean isPeriodic);

    /** See {@link History#firstLossSince}. */
    long firstLossSince(long millis);

    QueueHandoverRule handover();

    Starts starts();

    EndLookups endLookups();

    /** Records that a connection has received a queue's messages up to before {@code next}. */
    void delivered(long connectionId, String group, String topic, int queueId, long next);

    /**
     * Records that a connection has looked up an offset, by a request that arrived in a generation.
     *
     * @param group empty if the request names none
     */
    void lookedUp(Connection connection, String group, String topic, int queueId, String generation, long offset);
}

package io.pharos.broker.state.position;

import io.pharos.protocol.broker.PullMessage;
import org.jspecify.annotations.Nullable;

/** The positions as pulls use them. Thread-safe. */
public interface PullPositions {
    /** The generation that a response to Pharos's client names; null on a slave that does not know the one that was sent. */
    default @Nullable String generation(String topic, @Nullable String sent) {
        return null;
    }

    /** The id of a group's member on a connection; null before its heartbeat. */
    default @Nullable String clientId(String group, long connectionId) {
        return null;
    }

    /** See {@link Positions#isDoubted}. */
    default boolean isDoubted(PullMessage pull, QueueCaller caller) {
        return false;
    }

    /** Whether {@link #decide} may read from disk. */
    default boolean mayBlock(PullMessage pull, QueueCaller caller) {
        return false;
    }

    /** What a group's member on a connection does with a redirect, if it is one of Apache RocketMQ's broadcasting consumers. */
    default QueueCaller.Client broadcastingClient(String group, long connectionId) {
        return QueueCaller.Client.LIBRARY;
    }

    default QueueHandoverRule handover() {
        return QueueHandoverRule.NONE;
    }

    /** Applies the commit that a pull carries, and decides on the pull. Returns null if it is served. */
    @Nullable
    Redirect decide(PullMessage pull, QueueCaller caller);

    /** Decides on a waiting pull after a reset. Returns null if it is still served. */
    @Nullable
    Redirect decideAgain(PullMessage pull, QueueCaller caller);

    /** The same after its topic was deleted. */
    default @Nullable Redirect decideAfterDeletion(PullMessage pull, QueueCaller caller) {
        return decideAgain(pull, caller);
    }
}

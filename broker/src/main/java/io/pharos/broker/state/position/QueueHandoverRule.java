package io.pharos.broker.state.position;

import io.pharos.protocol.broker.PullMessage;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The rule that a group reads a queue by pull or by pop, never by both at once, as pulls and commits use it. The defaults are
 * those of a broker without pop. Thread-safe; never blocks.
 */
public interface QueueHandoverRule {
    QueueHandoverRule NONE = new QueueHandoverRule() {};

    /** Gives a pull's consumer its queue. Returns false if the pull must wait, because the group pops that queue. */
    default boolean admit(PullMessage pull, QueueCaller caller, long holdMillis) {
        return true;
    }

    /** Whether a pull that was not admitted must still wait. */
    default boolean mustWait(QueueCaller caller) {
        return false;
    }

    /** Whether pops have taken the queue since a long poll was admitted. */
    default boolean hasLost(QueueCaller caller) {
        return false;
    }

    /** Moves an admitted pull to where pops have left the group. Returns null if it is served at its own offset. */
    default @Nullable Redirect redirect(QueueCaller caller, long offset) {
        return null;
    }

    /** The offsets that a pull must skip, because pops have finished them; null if there are none. */
    default @Nullable LongPredicate finished(QueueCaller caller, long offset) {
        return null;
    }

    /** Records the response to a pull, whose messages are those from one offset to before another. */
    default void responded(QueueCaller caller, long from, long to) {}

    /** Returns the result of a commit that must not be stored, because it would undo the work of pops; null for any other. */
    default @Nullable CommitResult refuse(QueueCaller caller, long offset) {
        return null;
    }

    /** Finishes the popped messages before a stored commit. Returns false if pops must start again at that offset instead. */
    default boolean finishBefore(QueueCaller caller, long offset) {
        return false;
    }
}

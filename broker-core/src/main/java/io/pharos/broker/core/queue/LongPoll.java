package io.pharos.broker.core.queue;

import java.util.OptionalLong;

/**
 * Something that waits in {@link LongPolls} for the messages of a queue. The two tests run under the registry's lock, so
 * they must be quick. The other methods run outside it.
 */
public interface LongPoll {
    /**
     * Whether new messages concern it.
     *
     * @param nextOffset the offset after them
     * @param lastTagsCode that of the last one; empty if it is not known
     */
    boolean isWokenBy(long nextOffset, OptionalLong lastTagsCode);

    /** Whether {@link #expire} has something to do. */
    boolean isDue(long nowNanos);

    /**
     * Whether it stands for several requests, and stays registered until it removes itself. Any other is removed before
     * it is woken, expired or released, and then belongs to that caller alone.
     */
    default boolean isShared() {
        return false;
    }

    /** It has left the registry. */
    default void removed() {}

    void wake();

    /** Responds to what has waited long enough, or whose consumer is gone. */
    void expire(long nowNanos);

    /** Responds now, because the broker stops. */
    void release();
}

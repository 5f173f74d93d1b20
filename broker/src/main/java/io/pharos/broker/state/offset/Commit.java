package io.pharos.broker.state.offset;

/** The result of an offset commit. */
public enum Commit {
    /** The offset was stored. */
    TAKEN,
    /** The group already had this offset. */
    SAME,
    /** The group has a higher offset, which a forward-only commit does not replace. */
    LOWER,
    /**
     * A reset is pending until a consumer follows it. Commits for messages consumed before the reset are ignored,
     * whichever member owned the queue then.
     */
    RESET_PENDING
}

package io.pharos.broker.offset;

/** What came of a commit. */
public enum Commit {
    /** It is the offset of the group now. */
    TAKEN,
    /** It was the offset of the group already. */
    SAME,
    /** The group has a higher offset, which a forward-only commit does not replace. */
    LOWER,
    /** A reset waits for the consumer to come for it; what was consumed before that does not count, whoever had the queue then. */
    RESET_PENDING
}

package io.pharos.broker.state.position;

/** The decision on a commit. */
public enum CommitResult {
    STORED,
    UNCHANGED,
    /** Another member has moved the group further. */
    OVERTAKEN,
    /** The commit is from before a reset or a break, and would skip messages. */
    OUTDATED
}

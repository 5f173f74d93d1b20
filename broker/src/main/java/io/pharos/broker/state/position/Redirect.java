package io.pharos.broker.state.position;

/**
 * The decision that a pull is not served, and where the consumer continues instead.
 *
 * @param dropsBuffer whether the consumer should discard the messages that it has fetched and not processed
 * @param crossesBreak whether the consumer's offset may be from before a break, which a reset can also redirect
 */
public record Redirect(long offset, Reason reason, boolean dropsBuffer, boolean crossesBreak) {
    /** A redirect that crosses a break only if that is its reason. */
    public Redirect(long offset, Reason reason, boolean dropsBuffer) {
        this(offset, reason, dropsBuffer, reason == Reason.MESSAGES_LOST);
    }

    /** Why the consumer's offset does not apply. */
    public enum Reason {
        /** The group was reset. */
        OFFSET_RESET,
        /** The offset may be one of lost messages, or of a deleted topic. */
        MESSAGES_LOST,
        /** Another member has consumed the messages there. */
        CONSUMED_MEANWHILE,
        /** The consumer starts at the end, although it is owed earlier messages. */
        STARTS_TOO_LATE
    }
}

package io.pharos.broker.position.internal;

/**
 * The decision that a pull is not served, and where the consumer continues instead.
 *
 * @param dropsBuffer whether the consumer should discard the messages that it has fetched and not processed
 */
public record Redirect(long offset, Reason reason, boolean dropsBuffer) {
    /** Why the consumer's offset does not apply. */
    public enum Reason {
        /** The group was reset. */
        OFFSET_RESET,
        /** The offset may be one of lost messages, or of a deleted topic. */
        MESSAGES_LOST,
        /** Another member has consumed the messages there. */
        CONSUMED_MEANWHILE
    }
}

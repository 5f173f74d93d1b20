package io.pharos.nameserver.route;

/**
 * The most likely reason why no broker has a topic.
 *
 * @param cause the machine-readable reason
 * @param sentence the human-readable reason: one line of bounded length without a final period
 */
record MissingTopicReason(Cause cause, String sentence) {
    /** The possible reasons, the most certain first. */
    enum Cause {
        IMPOSSIBLE_NAME,
        LEFT,
        NO_BROKER,
        OTHER_SPELLING,
        JUST_STARTED,
        CREATED_BY_USE,
        NO_AUTOMATIC_CREATION,
        BROKER_LEFT,
        NOT_CREATED
    }
}

package io.pharos.interop.program;

/** A broken promise, as the application or the operator sees it. */
record Violation(Rule rule, String detail) {
    enum Rule {
        /** An owed message is missing, although later ones of its queue have arrived, or the group has no lag. */
        SKIPPED,
        /** A running consumer does not get what it is owed. */
        STUCK,
        OUT_OF_ORDER,
        /** A message from before the consumer's start has arrived. */
        BEFORE_START,
        /** A message that was sent during a pause has arrived before its end. */
        DELIVERED_WHILE_PAUSED,
        /** A message has arrived again, and no step explains that. */
        REPEATED,
        /** More repeats than on Apache RocketMQ. */
        WORSE_THAN_APACHE,
        /** A skip took a message that nobody has failed. */
        GOOD_MESSAGE_SKIPPED,
        /** A message is a dead letter without a failure of its own. */
        GOOD_DEAD_LETTER,
        /** {@code doctor} misses a blocked group, or blames a healthy one. */
        WRONG_DIAGNOSIS,
        STEP_FAILED
    }
}

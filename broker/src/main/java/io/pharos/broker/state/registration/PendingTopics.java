package io.pharos.broker.state.registration;

import org.jspecify.annotations.Nullable;

/**
 * The topics that remain to be registered: none, a single one, or all. Immutable.
 *
 * @param all whether all topics are pending
 * @param topic the single pending topic; null for none
 */
record PendingTopics(boolean all, @Nullable String topic) {
    static final PendingTopics NOTHING = new PendingTopics(false, null);
    static final PendingTopics ALL = new PendingTopics(true, null);

    static PendingTopics topic(String name) {
        return new PendingTopics(false, name);
    }

    boolean isNothing() {
        return equals(NOTHING);
    }

    /**
     * Returns the union. Two topics become all topics: on their own they would look like a piece of a split
     * registration, after which a Pharos name server no longer removes the topics that this broker deletes.
     */
    PendingTopics and(PendingTopics other) {
        if (isNothing() || equals(other)) {
            return other;
        }
        return other.isNothing() ? this : ALL;
    }
}

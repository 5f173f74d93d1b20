package io.pharos.broker.client.session;

import io.pharos.protocol.internal.retry.RetryPolicy;

/** Provides the retry settings of groups. Thread-safe. */
public interface RetryGroups {

    /**
     * Returns the retry settings of a group.
     *
     * @throws io.pharos.protocol.frame.RequestFailed with code 26 when there is no such group and none may be created
     */
    Retry of(String group);

    /** A group's retry policy. */
    default RetryPolicy policyOf(String group) {
        return RetryPolicy.DEFAULT;
    }

    /** Whether a group is paused, so that the failures of its consumers use no retry. */
    default boolean isPaused(String group) {
        return false;
    }

    /**
     * The retry settings of a group.
     *
     * @param queues the number of queues of the retry topic; 0 or less if the group wants no retries
     * @param maxTimes the number of retries before a message becomes a dead letter
     * @param ordered whether a member of the group holds a queue lock; the messages that it gives up become dead
     *     letters
     */
    record Retry(int queues, int maxTimes, boolean ordered) {}
}

package io.pharos.broker.send;

/** What is known of groups whose messages come back. Thread-safe. */
public interface RetryGroups {

    /**
     * How a group wants its failed messages.
     *
     * @throws io.pharos.protocol.frame.RequestFailed with code 26 when there is no such group and none may be created
     */
    Retry of(String group);

    /** Whether a group consumes a topic only by pop, and so does not read its plain retry topic. */
    default boolean onlyPops(String group, String topic) {
        return false;
    }

    /**
     * How failed messages are treated.
     *
     * @param queues of the retry topic; 0 or less when the group wants no retries
     * @param maxTimes tries before a message is a dead letter
     * @param ordered whether a member of the group holds a queue for itself: what it gives up is a dead letter
     */
    record Retry(int queues, int maxTimes, boolean ordered) {}
}

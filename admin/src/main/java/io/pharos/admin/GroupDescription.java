package io.pharos.admin;

import java.util.List;
import java.util.OptionalLong;

/**
 * A consumer group across all brokers. Immutable.
 *
 * @param name the group's name
 * @param members the client ids of the online members
 * @param lag the number of messages that the group has not consumed, with its due retries and its lite topics; empty for a
 *     broadcasting group, whose members keep their own offsets
 * @param offsets its position in each queue of the topics that it subscribes to or has offsets in
 */
public record GroupDescription(String name, List<String> members, OptionalLong lag, List<Offset> offsets) {
    /** Copies the collections. */
    public GroupDescription {
        members = List.copyOf(members);
        offsets = List.copyOf(offsets);
    }

    /**
     * The group's position in one queue.
     *
     * @param topic the queue's topic, which may be the group's retry topic
     * @param broker the {@code brokerName} of the broker group that stores the queue
     * @param queueId the queue's number on that broker, from 0
     * @param committed the offset of the next message to consume; empty if the group has committed none
     * @param lag the number of retained messages that the group has not consumed
     */
    public record Offset(String topic, String broker, int queueId, OptionalLong committed, long lag) {}
}

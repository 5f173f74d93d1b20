package io.pharos.broker.admin.trace;

import io.pharos.broker.consume.pop.GroupQueue;
import io.pharos.broker.consume.pop.PopStatus;
import io.pharos.broker.core.queue.QueueRead;
import io.pharos.broker.core.queue.ReadResult;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.Records;
import io.pharos.store.TagFilter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds what keeps a group that reads in order from a message. It may wait for the disk. Thread-safe. */
record Obstacles(Tracer.Sources sources) {
    /**
     * A reason to wait.
     *
     * @param messageId of the message that must be finished first, if it is on this broker
     */
    record Obstacle(String text, @Nullable String messageId) {}

    /** For a record that the group has not finished, and has no lease on. */
    Optional<Obstacle> of(String group, String topic, MessageRecord record) {
        GroupQueue queue = new GroupQueue(group, record.topic(), record.queueId());
        return inKey(group, topic, record).or(() -> inQueue(queue, record)).or(() -> inMove(queue, record));
    }

    private Optional<Obstacle> inKey(String group, String topic, MessageRecord record) {
        return sources.pops()
                .keyReports()
                .ahead(group, topic, record)
                .map(first -> new Obstacle(
                        "it waits for message " + Quoted.bounded(first.messageId()) + " of its key "
                                + Quoted.bounded(first.key()) + describe(first.attempts(), first.visibleAt()),
                        first.messageId()));
    }

    private Optional<Obstacle> inQueue(GroupQueue queue, MessageRecord record) {
        boolean pops = sources.pops().poppedLast(queue.group(), queue.topic());
        long first = pops
                ? sources.pops().keyReports().firstLeaseInOrder(queue, record)
                : sources.ordered().locksQueues(queue.group())
                        ? sources.offsets()
                                .find(queue.group(), queue.topic(), queue.queueId())
                                .orElse(-1)
                        : -1;
        String id = first < 0 || first >= record.queueOffset() ? null : idAt(queue, first);
        if (id == null) {
            return Optional.empty();
        }
        PopStatus lease = pops ? sources.pops().statusOf(queue, first) : null;
        return Optional.of(new Obstacle(
                "its queue is consumed in order, so it waits for message " + Quoted.bounded(id) + " at offset " + first
                        + (lease == null ? "" : describe(lease.attempts(), lease.visibleAt())),
                id));
    }

    private Optional<Obstacle> inMove(GroupQueue queue, MessageRecord record) {
        return sources.ordered().barriers().isWaitingBefore(queue, record.queueOffset())
                        || sources.pops().keyReports().isHeld(queue.group(), record)
                ? Optional.of(new Obstacle(
                        "keys have moved to its queue, so it waits until the group has finished their former queue;"
                                + " 'pharos doctor' names that queue",
                        null))
                : Optional.empty();
    }

    private String describe(int attempts, long visibleAt) {
        return visibleAt > sources.clock().wallMillis()
                ? ", whose delivery " + attempts + " is invisible until " + Instant.ofEpochMilli(visibleAt)
                : ", which waits for its next delivery";
    }

    private @Nullable String idAt(GroupQueue queue, long offset) {
        ReadResult result;
        try {
            result = sources.ordered()
                    .readBlocking(new QueueRead(queue.topic(), queue.queueId(), offset, 1, 1, TagFilter.ALL));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
        try {
            return result.messages() == 0
                    ? null
                    : MessageSearch.idOf(Records.of(result.buffers().get(0)).get(0));
        } finally {
            result.release();
        }
    }
}

package io.pharos.app.generated.model;

import java.util.List;

/**
 * One request of a producer.
 *
 * @param messages one, or those of a batch
 * @param idempotencyKey null without one
 */
public record Send(QueueRef queue, List<Message> messages, Timing timing, int minutes, String idempotencyKey) {
    /** When the message reaches its queue. */
    public enum Timing {
        NOW,
        /** After a delay level. Level n has n minutes. */
        DELAYED,
        TIMED,
        /** When its transaction commits. */
        HALF
    }

    /**
     * The response.
     *
     * @param offsetId says where the messages are in the log, so that of a stored send is always new
     * @param recallHandle null unless the message is timed
     */
    public record Receipt(String offsetId, int queueId, long offset, String recallHandle) {}

    /** The idempotency key replaces the unique key as the id. */
    String id() {
        return idempotencyKey != null ? idempotencyKey : messages.get(0).toString();
    }
}

package io.pharos.broker.consume.retry;

import io.pharos.protocol.internal.group.MarkResentLetters;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.store.QueueName;

/** The dead letters that were resent ahead of the others. They are no longer pending, but stay readable. */
public final class ResentLetters extends LetterSet {
    private static final int FEATURE_LEVEL = 6;

    private final DroppedLetters dropped;

    public ResentLetters(DroppedLetters dropped) {
        super("resent", FEATURE_LEVEL);
        this.dropped = dropped;
    }

    /** The number of letters at or after an offset that a group is not owed: the dropped ones, and for resends also these. */
    public long notOwedFrom(String group, String topic, int queueId, long first) {
        long count = dropped.countFrom(topic, queueId, first);
        if (group.equals(MarkResentLetters.RESEND_GROUP)) {
            QueueName queue = new QueueName(topic, queueId);
            count += offsetsFrom(queue, first)
                    .filter(offset -> !dropped.contains(queue, offset))
                    .count();
        }
        return count;
    }

    /** Whether a letter was resent ahead of the others, or dropped. */
    public boolean isSettled(MessageRecord letter) {
        return contains(letter) || dropped.contains(letter);
    }

    /** The same for a position. */
    public boolean isSettled(String topic, int queueId, long offset) {
        QueueName queue = new QueueName(topic, queueId);
        return contains(queue, offset) || dropped.contains(queue, offset);
    }
}

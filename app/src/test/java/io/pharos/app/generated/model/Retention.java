package io.pharos.app.generated.model;

import java.util.Objects;

/** When the messages of a topic with a retention of its own expire. */
public record Retention(Model model) {
    private static final int CHECKS_PER_RETENTION = 60;

    /** The offset before which a queue's messages may have expired by now. */
    public long mayExpireBefore(Queue queue) {
        return expiredAt(queue, model.now());
    }

    private long expiredAt(Queue queue, long time) {
        long cutoff = time - retentionMillis(queue);
        if (cutoff == time) {
            return queue.first();
        }
        long kept = model.groups().stream()
                .map(group -> group.position(queue))
                .filter(Objects::nonNull)
                .mapToLong(position -> position.keptFrom(cutoff))
                .reduce(queue.offsetAt(cutoff + 1), Math::min);
        return Math.max(queue.first(), kept);
    }

    private long retentionMillis(Queue queue) {
        return Model.minutes(60L * model.topic(queue.ref().topic()).settings().retentionHours());
    }

    /** Checks and adopts a queue's first offset. The broker has checked it if a whole period has just passed. */
    public void observed(Queue queue, long first, int passedMinutes) {
        long period = retentionMillis(queue) / CHECKS_PER_RETENTION;
        long due = Model.minutes(passedMinutes) >= period ? expiredAt(queue, model.now() - period) : queue.first();
        long leased = model.lanes().mayKeepFrom(queue, model.now() - period - retentionMillis(queue));
        long min = queue.retained(Math.min(due, leased));
        long max = mayExpireBefore(queue);
        Rule.RETENTION.check(
                first >= min && first <= max,
                () -> queue.ref() + " starts at " + first + ", but the model has " + min + " to " + max);
        model.purge(queue, first);
    }
}

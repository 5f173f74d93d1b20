package io.pharos.broker.admin.handler;

import io.pharos.broker.client.stats.RecentFailures;
import io.pharos.broker.consume.pop.GroupQueue;
import io.pharos.broker.consume.pop.PopService;
import io.pharos.broker.state.offset.LagAges;
import io.pharos.protocol.internal.group.GetGroupLag;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;

/** Finds the evidence that a message was blocking its group before this broker began to watch. May read from disk. */
public record EarlierRetries(PopService pops, RecentFailures recent, LagAges ages) {
    /** One retry says little, because the restart itself may have caused it. */
    private static final int MIN_RETRIES = 2;

    /** The retries of a queue's oldest unfinished message; empty if they are few, or it is younger than an age. */
    OptionalInt of(String group, GetGroupLag.Queue queue, Duration minAge) {
        int reported = recent.of(group).stream()
                .map(RecentFailures.Entry::failure)
                .filter(failure -> failure.topic().equals(queue.topic())
                        && failure.queueId() == queue.queueId()
                        && failure.offset() == queue.first())
                .mapToInt(failure -> failure.attempt() - 1)
                .max()
                .orElse(0);
        int retries =
                Math.max(reported, pops.retries(new GroupQueue(group, queue.topic(), queue.queueId()), queue.first()));
        return retries >= MIN_RETRIES && ages.oldestMillis(List.of(queue)) >= minAge.toMillis()
                ? OptionalInt.of(retries)
                : OptionalInt.empty();
    }
}

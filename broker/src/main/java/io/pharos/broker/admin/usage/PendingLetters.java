package io.pharos.broker.admin.usage;

import io.pharos.base.internal.RemoteWaits;
import io.pharos.broker.consume.retry.ResentLetters;
import io.pharos.broker.state.offset.GroupLag;
import io.pharos.broker.state.offset.LagAges;
import io.pharos.broker.state.topic.Topics;
import io.pharos.protocol.internal.group.GetGroupLag;
import io.pharos.protocol.internal.group.MarkResentLetters;
import io.pharos.protocol.internal.storage.GetInventory;
import io.pharos.protocol.route.Names;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Counts the pending dead letters of all groups. Thread-safe; may read from disk, and does not use tiered storage. */
record PendingLetters(Topics topics, GroupLag lag, LagAges ages, ResentLetters settled) {
    List<GetInventory.Letters> all() {
        List<GetInventory.Letters> all = new ArrayList<>();
        RemoteWaits.run(
                RemoteWaits.never(0),
                () -> topics.all().keySet().stream()
                        .filter(topic -> topic.startsWith(Names.DEAD_LETTERS))
                        .forEach(topic -> in(topic).ifPresent(all::add)));
        return all;
    }

    private Optional<GetInventory.Letters> in(String topic) {
        long pending = 0;
        long oldest = Long.MAX_VALUE;
        long newest = 0;
        for (GetGroupLag.Queue queue : lag.of(MarkResentLetters.RESEND_GROUP, topic)) {
            if (queue.unconsumed() > 0) {
                long first = nextPending(queue, queue.first(), queue.max() - 1);
                pending += queue.unconsumed();
                oldest = Math.min(oldest, ages.storeMillis(queue, first));
                newest = Math.max(newest, ages.storeMillis(queue, nextPending(queue, queue.max() - 1, first)));
            }
        }
        String group = topic.substring(Names.DEAD_LETTERS.length());
        return pending == 0 ? Optional.empty() : Optional.of(new GetInventory.Letters(group, pending, oldest, newest));
    }

    /** Searches in either direction, and ends at {@code last}. */
    private long nextPending(GetGroupLag.Queue queue, long start, long last) {
        long offset = start;
        while (offset != last && settled.isSettled(queue.topic(), queue.queueId(), offset)) {
            offset += Long.signum(last - start);
        }
        return offset;
    }
}

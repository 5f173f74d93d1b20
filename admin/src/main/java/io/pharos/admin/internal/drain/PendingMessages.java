package io.pharos.admin.internal.drain;

import io.pharos.admin.internal.cluster.ApacheFeatures;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.QueueRange;
import io.pharos.admin.internal.drain.Blocker.Kind;
import io.pharos.admin.internal.message.QueueCursor;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds the messages that a broker has yet to deliver to their topics: delayed, timer, half and popped messages. */
final class PendingMessages {
    private static final String TRANSACTION_GROUP = "CID_RMQ_SYS_TRANS";
    private static final String REVIVE_GROUP = "CID_RMQ_SYS_REVIVE_GROUP";

    private final BrokerClient broker;
    private final PendingTimers timers;

    PendingMessages(BrokerClient broker, ApacheTimerQueue apacheTimers) {
        this.broker = broker;
        this.timers = new PendingTimers(apacheTimers);
    }

    List<Blocker> find(BrokerSnapshot snapshot) {
        List<Blocker> blockers = new ArrayList<>();
        delayed(snapshot).ifPresent(blockers::add);
        timers.find(snapshot).ifPresent(blockers::add);
        transactions(snapshot).ifPresent(blockers::add);
        // Pharos never processes the pop checkpoints in a store from Apache RocketMQ. Its offsets cover pop messages.
        if (!snapshot.runtime().isPharos()) {
            if (snapshot.queues().keySet().stream()
                    .anyMatch(topic ->
                            topic.startsWith(BrokerSnapshot.REVIVE_PREFIX) && hasPopCheckpoint(snapshot, topic))) {
                blockers.add(Blocker.of(Kind.POP, "pop consumers", 0, "popped messages may still be redelivered"));
            }
            ApacheFeatures.opaque(snapshot.config())
                    .forEach(key -> blockers.add(
                            Blocker.unchecked(key, "the broker does not report the messages that this feature holds")));
        }
        return blockers;
    }

    private static Optional<Blocker> transactions(BrokerSnapshot snapshot) {
        long count = 0;
        String detail = " half messages await the transaction check; keep their producers online";
        if (snapshot.runtime().isPharos()) {
            count = snapshot.runtime().openTransactions();
            detail = " open; keep their producers online, or see 'pharos transaction list'";
        } else {
            List<QueueRange> halfQueues = snapshot.queuesOf(BrokerSnapshot.HALF_TOPIC);
            for (int queueId = 0; queueId < halfQueues.size(); queueId++) {
                count += halfQueues
                        .get(queueId)
                        .countFrom(
                                snapshot.groups().offsets().get(TRANSACTION_GROUP, BrokerSnapshot.HALF_TOPIC, queueId));
            }
        }
        return count == 0
                ? Optional.empty()
                : Optional.of(Blocker.of(Kind.TRANSACTION, "transactions", count, count + detail));
    }

    private Optional<Blocker> delayed(BrokerSnapshot snapshot) {
        long count = 0;
        long secondsLeft = 0;
        for (DelayQueue queue : snapshot.delayQueues()) {
            if (queue.pending() > 0) {
                count += queue.pending();
                for (MessageRecord last : queue.cursor(broker, queue.end() - 1).next()) {
                    secondsLeft = Math.max(
                            secondsLeft,
                            queue.remaining(
                                            last.storeMillis(),
                                            snapshot.runtime().nowMillis())
                                    .toSeconds());
                }
            }
        }
        return count == 0
                ? Optional.empty()
                : Optional.of(new Blocker(
                        Kind.DELAYED, "delayed messages", count, secondsLeft, count + " pending, including retries"));
    }

    /** The revive offset is that of the last processed checkpoint; the acknowledgements after it never advance it. */
    private boolean hasPopCheckpoint(BrokerSnapshot snapshot, String topic) {
        for (int queueId = 0; queueId < snapshot.queuesOf(topic).size(); queueId++) {
            long start = snapshot.groups().offsets().get(REVIVE_GROUP, topic, queueId) + 1;
            QueueCursor cursor = new QueueCursor(broker, topic, queueId, start, snapshot.maxOffset(topic, queueId));
            while (cursor.hasNext()) {
                if (cursor.next().stream()
                        .anyMatch(record ->
                                "ck".equals(MessageProperties.get(record.properties(), MessageProperties.TAGS)))) {
                    return true;
                }
            }
        }
        return false;
    }
}

package io.pharos.broker.replication.mirror;

import io.pharos.broker.core.message.TimerFormat;
import io.pharos.broker.core.message.TransactionFormat;
import io.pharos.broker.core.statelog.Origin;
import io.pharos.broker.send.timer.TimerName;
import io.pharos.broker.send.timer.TimerRecords;
import io.pharos.broker.send.transaction.HalfMessages;
import io.pharos.broker.state.topic.Parking;
import io.pharos.protocol.internal.roster.SystemTopicNames;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.SysFlag;
import io.pharos.store.replica.ReplicaLog;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Selects the records of a log's tail that only their producers or consumers could bring back. The promoted region has the
 * sources of all others, so it repeats those deliveries and transaction checks by itself.
 */
final class UnsentMessages {
    private static final String SYSTEM_PREFIX = "rmq_sys_";

    /** A retry that a consumer has sent by itself is not among these: its source may be in another broker group. */
    private static final List<Origin> COPIES = List.of(Origin.DELAY, Origin.TIMER, Origin.SEND_BACK);

    private final long from;

    /** The log offsets of the half messages that the tail commits, and the queue offsets of those that it rolls back. */
    private final Set<Long> committed = new HashSet<>();

    private final Set<Long> rolledBack = new HashSet<>();

    /** The log offsets of the timed messages that the tail recalls, replaces, cancels, or hands over to another broker. */
    private final Set<Long> removedTimers = new HashSet<>();

    private final Set<Long> lostRetries;

    /** Reads the decisions in the tail that starts at an offset. */
    UnsentMessages(ReplicaLog log, long from) throws IOException {
        this.from = from;
        lostRetries = LostRetries.in(log, from);
        Map<TimerName, Long> named = new HashMap<>();
        log.scan(from, log.end(), record -> {
            if (record.topic().equals(TransactionFormat.OP_TOPIC)) {
                LongStream.of(HalfMessages.endedOffsets(record)).forEach(rolledBack::add);
            } else if (isCommit(record)) {
                committed.add(record.preparedOffset());
            } else if (record.topic().equals(TimerFormat.TOPIC)) {
                TimerName name = TimerName.ofWaiting(record.properties());
                removeTimer(name == null ? null : named.put(name, record.physicalOffset()));
            } else {
                TimerRecords.forEachRemoved(record, removedTimers::add, name -> removeTimer(named.remove(name)));
            }
        });
    }

    private void removeTimer(@Nullable Long offset) {
        if (offset != null) {
            removedTimers.add(offset);
        }
    }

    private static boolean isCommit(MessageRecord record) {
        return (record.sysFlag() & SysFlag.TRANSACTION) == SysFlag.COMMIT && record.preparedOffset() >= 0;
    }

    boolean includes(MessageRecord record) {
        if (lostRetries.contains(record.physicalOffset())) {
            return true;
        }
        String topic = record.topic();
        long mark = record.preparedOffset();
        if (COPIES.stream().anyMatch(origin -> origin.source(mark) >= 0) || (isCommit(record) && mark < from)) {
            return false;
        }
        if (topic.equals(TransactionFormat.HALF_TOPIC)
                && (committed.contains(record.physicalOffset()) || rolledBack.contains(record.queueOffset()))) {
            return false;
        }
        String destination = Parking.holdsWaitingMessages(topic)
                ? MessageProperties.get(record.properties(), MessageProperties.REAL_TOPIC)
                : topic;
        return destination != null
                && !removedTimers.contains(record.physicalOffset())
                && (!destination.regionMatches(true, 0, SYSTEM_PREFIX, 0, SYSTEM_PREFIX.length())
                        || SystemTopicNames.isOfClients(destination))
                && !destination.equals(TransactionFormat.DISCARD_TOPIC);
    }
}

package io.pharos.broker.consume.pop;

import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.core.memory.TableLimit;
import io.pharos.broker.core.queue.LongPolls;
import io.pharos.broker.core.queue.QueueSource;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.frame.RequestFailed;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The parts that all pops share.
 *
 * @param pendingLeases counts the messages of pops that wait for the log
 */
record PopContext(
        PopState state,
        PopLog log,
        PopOffsets offsets,
        KeyIndexes keys,
        Attempts attempts,
        QueueHandover handover,
        LongPolls polls,
        PopRules rules,
        PopService.Setup setup,
        MemoryAccount leases,
        TableLimit leaseLimit,
        AtomicInteger pendingLeases) {
    /** Beyond this, bulk pops are as small as ordinary ones. It bounds their memory while the log is slow. */
    private static final int MAX_PENDING_LEASES = 16_000;

    QueueSource source() {
        return polls.source();
    }

    Executor executor(ThreadKind thread) {
        return switch (thread) {
            case EVENT_LOOP -> setup.loop();
            case DISK -> setup.disk();
            case FILTER -> setup.filters().executor();
        };
    }

    /** How many messages a poll may get. A bulk pop exceeds the limits on leases by no more than an ordinary one. */
    int maxMessages(GroupTopic key, Poll poll) {
        int wanted = poll.bulkMessages();
        if (wanted == 0) {
            return poll.request().maxMessages();
        }
        int pending = pendingLeases.get();
        boolean fits = wanted <= PopMessage.MAX_MESSAGES
                || (pending < MAX_PENDING_LEASES && hasRoomForLeases(key, pending + wanted));
        return fits ? wanted : PopMessage.MAX_MESSAGES;
    }

    /** Whether a group may lease new messages: in a topic, it may hold no more than remain for all others, unless it holds little in all. */
    boolean hasRoomForLeases(GroupTopic key, int count) {
        long free = setup.limits().leases() - state.leaseCount() - 2L * (count - 1);
        long own = leaseLimit.usedBy(key.group());
        return (state.leaseCount() < free || state.leaseCount(key) < free || leaseLimit.hasReserveFor(own, count))
                && leases.hasRoomFor(count, own);
    }

    /** The refusal of a pop without room for a lease. Throws that of the memory budget if the broker is full. */
    RequestFailed leasesExhausted(GroupTopic key) {
        leases.require(1, PopCodes.POLLING_FULL, "no further messages are delivered until others are acknowledged");
        return new RequestFailed(
                PopCodes.POLLING_FULL,
                "group[" + key.group() + "] has " + state.leaseCount(key)
                        + " unacknowledged messages in topic[" + key.topic() + "], which is its limit, and "
                        + state.leasesByGroup().usedBy(key.group()) + " in all topics;"
                        + " acknowledge them, or raise the broker's PHAROS_HEAP");
    }
}

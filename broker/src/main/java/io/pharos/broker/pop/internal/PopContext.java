package io.pharos.broker.pop.internal;

import io.pharos.broker.memory.internal.MemoryAccount;
import io.pharos.broker.queue.internal.LongPolls;
import io.pharos.broker.queue.internal.QueueSource;
import java.util.concurrent.Executor;

/** The parts that all pops share. */
record PopContext(
        PopState state,
        PopLog log,
        PopOffsets offsets,
        LongPolls polls,
        PopRules rules,
        PopService.Setup setup,
        MemoryAccount leases) {
    QueueSource source() {
        return polls.source();
    }

    Executor executor(Lane lane) {
        return switch (lane) {
            case EVENT_LOOP -> setup.loop();
            case DISK -> setup.disk();
            case FILTER -> setup.filters().executor();
        };
    }

    /** Whether a group may lease new messages: it may hold no more than remain for all others. */
    boolean hasRoomForLeases(GroupTopic key) {
        long free = setup.limits().leases() - state.leaseCount();
        return (state.leaseCount() < free || state.leaseCount(key) < free) && leases.hasRoomFor(1);
    }
}

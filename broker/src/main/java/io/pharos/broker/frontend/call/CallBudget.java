package io.pharos.broker.frontend.call;

import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.core.memory.MemoryPool;
import io.pharos.server.config.ServerKeys;

/** The memory that the unfinished calls of all front ends of a broker share. Thread-safe. */
public final class CallBudget {
    /** What an open call costs besides its request and its response. */
    public static final int BYTES_PER_CALL = 4_096;

    /** Receives leave this part free, so that long polls never crowd out sends and acknowledgements. */
    private static final int PART_RESERVED_FOR_SHORT_CALLS = 8;

    private final MemoryPool pool;

    /** All instances for one {@code memory} count together. */
    public CallBudget(MemoryBudget memory, BrokerConfig config) {
        pool = memory.reserve(MemoryPool.Use.GRPC_CALLS, 3 * config.get(ServerKeys.FRAME_LIMIT));
    }

    /**
     * Counts bytes, or releases them if they are negative.
     *
     * @param own what their client holds, including these bytes
     * @return false if the client holds more than remains for all others
     */
    public boolean add(long bytes, long own) {
        return own <= pool.capacityBytes() - pool.add(bytes);
    }

    /** How many more bytes a receive should queue for a client that holds {@code own}. It is zero well before {@link #add} fails. */
    public long room(long own) {
        long free = pool.capacityBytes() - pool.usedBytes();
        return Math.min((free - 2 * own) / 2, freeForReceives(free));
    }

    /** Whether a client with so many open calls leaves at least as many receives to all others. */
    public boolean allowsLongPoll(long openCalls) {
        return openCalls * BYTES_PER_CALL <= freeForReceives(pool.capacityBytes() - pool.usedBytes());
    }

    private long freeForReceives(long free) {
        return free - pool.capacityBytes() / PART_RESERVED_FOR_SHORT_CALLS;
    }
}

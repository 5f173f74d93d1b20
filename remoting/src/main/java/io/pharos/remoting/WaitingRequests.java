package io.pharos.remoting;

import io.pharos.protocol.frame.Command;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Accounts for the memory of one connection's pending requests. If its share exceeds what remains free for others,
 * further counted requests are rejected. Thread-safe.
 */
final class WaitingRequests {
    /** Every request of at least this size is counted. */
    private static final int COUNTED_FROM = 16 * 1024;

    /** The approximate heap use of a header field, without its characters. */
    private static final int FIELD_BYTES = 100;

    private final ByteBudget budget;
    private final AtomicLong own = new AtomicLong();

    /**
     * Creates an empty account.
     *
     * @param budget the budget of all connections
     */
    WaitingRequests(ByteBudget budget) {
        this.budget = budget;
    }

    /**
     * The bytes that a request counts for. It is 0 for most requests, which are small and handled at once.
     *
     * @param size of its frame
     * @param mayWait whether thousands of such requests may be queued, so that it counts regardless of its size
     */
    static int weigh(Command request, int size, boolean mayWait) {
        int weight = size + FIELD_BYTES * request.ext().size();
        return mayWait || weight >= COUNTED_FROM ? weight : 0;
    }

    /** Reserves the weight of a request. Returns false if the budget does not allow it. */
    boolean accept(int weight) {
        if (weight > 0) {
            if (!budget.reserveFairly(own.get(), weight)) {
                return false;
            }
            own.addAndGet(weight);
        }
        return true;
    }

    /** Releases the weight of an accepted request. */
    void release(int weight) {
        if (weight > 0) {
            own.addAndGet(-weight);
            budget.release(weight);
        }
    }
}

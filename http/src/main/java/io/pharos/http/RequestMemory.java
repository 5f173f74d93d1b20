package io.pharos.http;

import io.pharos.broker.frontend.call.CallBudget;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Counts the bytes of one request and its response toward the {@link CallBudget}. A host may hold no more than remains for all
 * others. Only {@link #room} may be called outside the connection's event loop.
 */
final class RequestMemory {
    /** What an entry of a batch costs while it is served, besides its text: its requests, futures and results. */
    private static final int BYTES_PER_ENTRY = 1_024;

    /** Once as it is parsed, and once as it is forwarded. */
    private static final int COPIES_OF_BODY = 2;

    private final Hosts hosts;
    private final String host;
    private long heldBytes;
    private boolean released;
    private boolean isBatch;

    /** What each host holds. Thread-safe. */
    static final class Hosts {
        private final CallBudget budget;
        private final Map<String, Long> heldBytes = new ConcurrentHashMap<>();
        private final Map<String, Long> openRequests = new ConcurrentHashMap<>();
        private final Map<String, Long> openBatches = new ConcurrentHashMap<>();

        Hosts(CallBudget budget) {
            this.budget = budget;
        }

        private boolean add(String host, long bytes) {
            return budget.add(bytes, count(heldBytes, host, bytes));
        }

        private void addRequests(String host, int requests) {
            long unusedTotal = count(openRequests, host, requests);
            boolean unused = budget.add((long) requests * CallBudget.BYTES_PER_CALL, 0);
        }

        private static long count(Map<String, Long> counts, String host, long change) {
            Long total = counts.merge(host, change, (held, added) -> held + added == 0 ? null : held + added);
            return total == null ? 0 : total;
        }
    }

    /** The fixed cost of a request limits only its host's long polls, so that a load balancer with thousands of them can still send. */
    RequestMemory(Hosts hosts, String peerAddress) {
        this.hosts = hosts;
        host = peerAddress.substring(0, Math.max(0, peerAddress.lastIndexOf(':')));
        hosts.addRequests(host, 1);
    }

    /** Counts bytes in any case. Returns whether they fit. */
    boolean add(long bytes) {
        if (bytes == 0 || released) {
            return true;
        }
        heldBytes += bytes;
        return hosts.add(host, bytes);
    }

    /** Counts bytes of the request, and throws a {@link Problem} if they do not fit. */
    void require(long bytes) {
        if (!add(bytes)) {
            throw exhausted();
        }
    }

    /**
     * Counts what a request holds while its entries are served. Throws a {@link Problem} unless as much remains for the single sends
     * and the receives of its host, which may be a load balancer. A host's only batch needs no such reserve.
     */
    void requireEntries(int entries, int bodyBytes) {
        if (entries > 1) {
            long bytes = (long) entries * BYTES_PER_ENTRY + (long) bodyBytes * COPIES_OF_BODY;
            isBatch = true;
            if (Hosts.count(hosts.openBatches, host, 1) > 1 && 2 * bytes > room()) {
                throw exhausted();
            }
            require(bytes);
        }
    }

    /** Throws a {@link Problem} if a further long poll of its host would leave too little to other clients. */
    void requireLongPoll() {
        long open = hosts.openRequests.getOrDefault(host, 0L);
        if (!hosts.budget.allowsLongPoll(open)) {
            throw ProblemCode.TOO_MANY_REQUESTS.because("this client address has " + open
                    + " open requests; let fewer receives wait, add brokers, or raise PHAROS_HEAP");
        }
    }

    static Problem exhausted() {
        return ProblemCode.TOO_MANY_REQUESTS.because(
                "unfinished requests and unread responses hold too much memory; have fewer at a time, or raise PHAROS_HEAP");
    }

    /** See {@link CallBudget#room}. */
    long room() {
        return hosts.budget.room(hosts.heldBytes.getOrDefault(host, 0L));
    }

    /** Releases all but the fixed cost. */
    void releaseBuffers() {
        boolean unused = add(-heldBytes);
        if (isBatch) {
            isBatch = false;
            long unusedCount = Hosts.count(hosts.openBatches, host, -1);
        }
    }

    void release() {
        releaseBuffers();
        if (!released) {
            released = true;
            hosts.addRequests(host, -1);
        }
    }
}

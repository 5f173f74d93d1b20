package io.pharos.http.internal;

import io.pharos.broker.frontend.internal.call.CallBudget;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Counts the bytes of one request and its response toward the {@link CallBudget}. A host may hold no more than remains for all
 * others. Only {@link #room} may be called outside the connection's event loop.
 */
final class RequestMemory {
    private final Hosts hosts;
    private final String host;
    private long heldBytes;
    private boolean released;

    /** What each host holds. Thread-safe. */
    static final class Hosts {
        private final CallBudget budget;
        private final Map<String, Long> heldBytes = new ConcurrentHashMap<>();

        Hosts(CallBudget budget) {
            this.budget = budget;
        }

        private boolean add(String host, long bytes) {
            Long own = heldBytes.merge(host, bytes, (held, added) -> held + added == 0 ? null : held + added);
            return budget.add(bytes, own == null ? 0 : own);
        }
    }

    /** The fixed cost of a request is not its host's, so that one load balancer can have thousands of receives waiting. */
    RequestMemory(Hosts hosts, String peerAddress) {
        this.hosts = hosts;
        host = peerAddress.substring(0, Math.max(0, peerAddress.lastIndexOf(':')));
        boolean unused = hosts.budget.add(CallBudget.BYTES_PER_CALL, 0);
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
    }

    void release() {
        releaseBuffers();
        if (!released) {
            released = true;
            boolean unused = hosts.budget.add(-CallBudget.BYTES_PER_CALL, 0);
        }
    }
}

package io.pharos.remoting;

import java.net.InetAddress;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the total and per-peer connection limits, and gives the connections of one peer a shared rate limit.
 * Thread-safe.
 *
 * <p>A peer is a socket address, or the pair of a PROXY header's source and the proxy's address. Anyone who reaches the
 * port can forge a PROXY header, and must not be able to use up another peer's quota.
 */
final class ConnectionAdmission {
    private final int limit;
    private final int limitPerPeer;
    private final @Nullable PeerRates rates;
    private final Runnable whenEmpty;
    private final AtomicInteger open = new AtomicInteger();
    private final ConcurrentHashMap<String, Integer> openByPeer = new ConcurrentHashMap<>();

    /**
     * Creates the limits; zero means unlimited.
     *
     * @param rates null if rates are unlimited
     * @param whenEmpty runs each time that the last connection closes
     */
    ConnectionAdmission(int limit, int limitPerPeer, @Nullable PeerRates rates, Runnable whenEmpty) {
        this.whenEmpty = whenEmpty;
        this.limit = limit;
        this.limitPerPeer = limitPerPeer;
        this.rates = rates;
    }

    /** The number of admitted connections. */
    int open() {
        return open.get();
    }

    /** Takes a slot of the total limit. Returns null if there is none. */
    @Nullable
    Ticket admit() {
        if (open.incrementAndGet() > limit && limit > 0) {
            open.decrementAndGet();
            return null;
        }
        return new Ticket();
    }

    /** Removes rate state that is no longer needed. Called periodically. */
    void sweep() {
        if (rates != null) {
            rates.sweep();
        }
    }

    /** The number of peers with rate state: those with connections, and those whose buckets have not refilled. */
    int trackedRates() {
        return rates == null ? 0 : rates.size();
    }

    /** The slot of one connection. Confined to its event loop. */
    final class Ticket {
        private @Nullable String socket;
        private @Nullable String peer;
        private @Nullable PeerRate rate;
        private boolean released;

        /**
         * Counts the connection toward the limit of its socket address.
         *
         * @return false if the peer has too many connections; the connection then holds no per-peer slot
         */
        boolean countFor(InetAddress address) {
            if (limitPerPeer == 0 && rates == null) {
                return true;
            }
            socket = address.getHostAddress();
            return join(socket);
        }

        /** Like {@link #countFor}, for the source in a PROXY header. Releases the slot that was taken for the proxy. */
        boolean countForProxySource(String source) {
            if (socket == null || released) {
                return true;
            }
            leavePeer();
            return join(source + " via " + socket);
        }

        /** The rate limit shared by the connections of this peer; null if there is none. */
        @Nullable
        PeerRate rate() {
            return rate;
        }

        /** Releases all slots. Idempotent. */
        void release() {
            if (!released) {
                released = true;
                leavePeer();
                if (open.decrementAndGet() == 0) {
                    whenEmpty.run();
                }
            }
        }

        private boolean join(String name) {
            if (limitPerPeer > 0) {
                int count = openByPeer.merge(name, 1, Integer::sum);
                peer = name;
                if (count > limitPerPeer) {
                    leavePeer();
                    return false;
                }
            }
            rate = rates == null ? null : rates.join(name);
            return true;
        }

        private void leavePeer() {
            if (peer != null) {
                openByPeer.computeIfPresent(peer, (key, count) -> count > 1 ? count - 1 : null);
                peer = null;
            }
            if (rates != null && rate != null) {
                rates.leave(rate);
                rate = null;
            }
        }
    }
}

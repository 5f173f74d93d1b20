package io.pharos.broker.client.session;

import io.pharos.protocol.broker.HeartBeatBody;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Caches the last full heartbeat of each client. Clients with heartbeat V2 omit their subscriptions even on a new
 * connection, when their state was dropped with the old one, and send them again up to 30 s later. When the cache is
 * full, the least recently updated entries are evicted. Thread-safe.
 */
final class FullHeartbeats {
    private static final long MAX_BYTES = 16L << 20;

    /** By client id, with the most recent last. */
    private final Map<String, HeartBeatBody> heartbeats = new LinkedHashMap<>();

    private long bytes;

    /** Records the heartbeat of an admitted client. */
    synchronized void record(HeartBeatBody heartbeat) {
        if (heartbeat.fingerprint() == 0 || heartbeat.leavesSubscriptionsOut()) {
            return;
        }
        HeartBeatBody before = heartbeats.remove(heartbeat.clientId());
        heartbeats.put(heartbeat.clientId(), heartbeat);
        bytes += HeartbeatQuota.sizeOf(heartbeat) - (before == null ? 0 : HeartbeatQuota.sizeOf(before));
        for (Iterator<HeartBeatBody> oldest = heartbeats.values().iterator(); bytes > MAX_BYTES; oldest.remove()) {
            bytes -= HeartbeatQuota.sizeOf(oldest.next());
        }
    }

    /**
     * Fills in the subscriptions that the first heartbeat on a connection omits, or returns it unchanged if they are
     * unknown. The subscription versions may be newer by now, which a fingerprint does not reveal. The result therefore
     * has no fingerprint, so that the client is asked for a full heartbeat.
     */
    synchronized HeartBeatBody complete(HeartBeatBody heartbeat) {
        HeartBeatBody full = heartbeat.leavesSubscriptionsOut() ? heartbeats.get(heartbeat.clientId()) : null;
        return full != null
                        && full.fingerprint() == heartbeat.fingerprint()
                        && full.consumerGroups()
                                .keySet()
                                .equals(heartbeat.consumerGroups().keySet())
                ? new HeartBeatBody(heartbeat.clientId(), heartbeat.producerGroups(), full.consumerGroups(), 0, false)
                : heartbeat;
    }
}

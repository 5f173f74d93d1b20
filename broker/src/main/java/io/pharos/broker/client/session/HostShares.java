package io.pharos.broker.client.session;

import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * A per-host quota on the resources created automatically since startup, so that the clients of one host cannot use up
 * the broker's limit. Thread-safe.
 */
public final class HostShares {
    private final String resource;
    private final int maxPerHost;
    private final String remedy;
    private final Map<String, Integer> used = new ConcurrentHashMap<>();

    /**
     * Creates the quota.
     *
     * @param resource the name of the resource, in the plural
     * @param maxPerHost the limit for each host
     * @param remedy how an operator creates the resource, which this quota does not limit
     */
    public HostShares(String resource, int maxPerHost, String remedy) {
        this.resource = resource;
        this.maxPerHost = maxPerHost;
        this.remedy = remedy;
    }

    /**
     * Charges a host for resources that are about to be created.
     *
     * @param host the client's host
     * @throws RequestFailed if that exceeds the host's quota; nothing is charged then
     */
    public void take(String host, int count) {
        int now = used.merge(host, count, Integer::sum);
        if (now > maxPerHost) {
            giveBack(host, count);
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR,
                    count + " " + resource + " not created: clients on " + Quoted.bounded(host) + " have had "
                            + (now - count) + " created since this broker's start, and may have " + maxPerHost
                            + "; create further ones with " + remedy);
        }
    }

    /** Creates one resource for a client if {@link #take} allows it. A failed creation is not charged. */
    public <T> T create(String host, Supplier<T> creation) {
        take(host, 1);
        try {
            return creation.get();
        } catch (RuntimeException failure) {
            giveBack(host, 1);
            throw failure;
        }
    }

    /** Refunds resources that were not created after all. */
    public void giveBack(String host, int count) {
        used.computeIfPresent(host, (same, before) -> before == count ? null : (Integer) (before - count));
    }
}

package io.pharos.broker.client.session;

import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.core.memory.TableLimit;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;

/**
 * Limits the memory that heartbeat data uses, in total and per host. Heartbeats that are each within their own limits
 * could together exhaust the heap. Guarded by the lock of {@link Memberships}.
 */
final class HeartbeatQuota {
    // Measured heap sizes in bytes, rounded up, without the strings.
    private static final int CLIENT = 600;
    private static final int PRODUCER = 250;
    private static final int MEMBER = 1_200;
    private static final int SUBSCRIPTION = 550;
    private static final int TAG = 90;
    private static final int CODE = 24;

    private final HostTotals hosts;
    private volatile MemoryAccount memory = MemoryAccount.unlimited();

    /**
     * Creates the quota.
     *
     * @param maxBytes the limit for all clients; the clients of one host may use half of it
     */
    HeartbeatQuota(long maxBytes) {
        hosts = new HostTotals(
                new TableLimit.Description(
                        "heartbeats", "bytes of heartbeat data", "name fewer groups and topics, or raise PHAROS_HEAP"),
                maxBytes / 2,
                maxBytes);
    }

    void limitBy(MemoryAccount account) {
        memory = hosts.countIn(account);
    }

    /**
     * Charges a client for its new heartbeat in place of the previous one.
     *
     * @throws RequestFailed if that exceeds the quota; nothing has changed then
     */
    void change(Session session, HeartBeatBody heartbeat) {
        String host = session.connection.host();
        long size = sizeOf(heartbeat);
        long bytes = heartbeat.leavesSubscriptionsOut() ? Math.max(size, session.bytes) : size;
        long growth = bytes - session.bytes;
        if (growth > 0 && !hosts.hasRoomFor(host, growth)) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR,
                    "heartbeat of client[" + Quoted.bounded(heartbeat.clientId()) + "] refused: its "
                            + heartbeat.producerGroups().size() + " producer and "
                            + heartbeat.consumerGroups().size() + " consumer groups take " + growth / 1024
                            + " KiB more to remember; clients on " + host + " have " + hosts.of(host) / 1024
                            + " KiB of all clients' " + hosts.total() / 1024 + " and may have "
                            + hosts.maxPerHost() / 1024
                            + " of " + hosts.maxTotal() / 1024
                            + "; name fewer groups and topics, or give the broker more PHAROS_HEAP");
        }
        if (growth > 0) {
            memory.require(
                    growth,
                    hosts.of(host),
                    ResponseCode.SYSTEM_ERROR,
                    "heartbeat of client[" + Quoted.bounded(heartbeat.clientId()) + "] refused");
        }
        hosts.change(host, growth);
        session.bytes = bytes;
    }

    /** Releases the share of a client that was removed. */
    void forget(Session session) {
        hosts.change(session.connection.host(), -session.bytes);
        session.bytes = 0;
    }

    /** Estimates the heap size of a heartbeat's data in bytes. */
    static long sizeOf(HeartBeatBody heartbeat) {
        long bytes = CLIENT + stringBytes(heartbeat.clientId());
        for (String group : heartbeat.producerGroups()) {
            bytes += PRODUCER + stringBytes(group);
        }
        for (Membership membership : heartbeat.consumerGroups().values()) {
            bytes += MEMBER + stringBytes(membership.group());
            for (Subscription subscription : membership.subscriptions().values()) {
                bytes += SUBSCRIPTION + stringBytes(subscription.topic()) + stringBytes(subscription.expression());
                bytes += (long) CODE * subscription.tagCodes().size();
                for (String tag : subscription.tags()) {
                    bytes += TAG + stringBytes(tag);
                }
            }
        }
        return bytes;
    }

    /** Assumes the worst case of two bytes per character. */
    private static long stringBytes(String text) {
        return 2L * text.length();
    }
}

package io.pharos.broker.client;

import io.pharos.broker.memory.internal.MemoryAccount;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;

/**
 * The memory that clients take up by what their heartbeats say, in all and by host. Each heartbeat may be within its bounds,
 * and all together more than there is. Belongs to the lock of {@link Clients}.
 */
final class Remembered {
    // Bytes on the heap as measured, rounded up, beside the texts.
    private static final int CLIENT = 600;
    private static final int PRODUCER = 250;
    private static final int MEMBER = 1_200;
    private static final int SUBSCRIPTION = 550;
    private static final int TAG = 90;
    private static final int CODE = 24;

    private final HostTotals hosts;
    private volatile MemoryAccount memory = MemoryAccount.unlimited();

    /**
     * Remembers nobody yet.
     *
     * @param most bytes for all clients; half of them for those of one host
     */
    Remembered(long most) {
        hosts = new HostTotals(most / 2, most);
    }

    void limitBy(MemoryAccount account) {
        memory = account.countBy(hosts::total);
    }

    /**
     * A client says what it is from now on.
     *
     * @throws RequestFailed when that is more than there is room for; nothing has changed then
     */
    void change(Session session, HeartBeatBody beat) {
        String host = session.connection.host();
        long now = sizeOf(beat);
        long bytes = beat.leavesSubscriptionsOut() ? Math.max(now, session.bytes) : now;
        long more = bytes - session.bytes;
        if (more > 0 && !hosts.hasRoomFor(host, more)) {
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR,
                    "heartbeat of client[" + Quoted.bounded(beat.clientId()) + "] refused: its "
                            + beat.producerGroups().size() + " producer and "
                            + beat.consumerGroups().size() + " consumer groups take " + more / 1024
                            + " KiB more to remember; clients on " + host + " have " + hosts.of(host) / 1024
                            + " KiB of all clients' " + hosts.total() / 1024 + " and may have "
                            + hosts.mostOfAHost() / 1024
                            + " of " + hosts.most() / 1024
                            + "; name fewer groups and topics, or give the broker more PHAROS_HEAP");
        }
        if (more > 0) {
            memory.require(
                    more,
                    ResponseCode.SYSTEM_ERROR,
                    "heartbeat of client[" + Quoted.bounded(beat.clientId()) + "] refused");
        }
        hosts.change(host, more);
        session.bytes = bytes;
    }

    /** A client has ended. */
    void forget(Session session) {
        hosts.change(session.connection.host(), -session.bytes);
        session.bytes = 0;
    }

    /** Bytes on the heap of what a heartbeat says, about. */
    static long sizeOf(HeartBeatBody beat) {
        long bytes = CLIENT + textOf(beat.clientId());
        for (String group : beat.producerGroups()) {
            bytes += PRODUCER + textOf(group);
        }
        for (Membership membership : beat.consumerGroups().values()) {
            bytes += MEMBER + textOf(membership.group());
            for (Subscription subscription : membership.subscriptions().values()) {
                bytes += SUBSCRIPTION + textOf(subscription.topic()) + textOf(subscription.expression());
                bytes += (long) CODE * subscription.tagCodes().size();
                for (String tag : subscription.tags()) {
                    bytes += TAG + textOf(tag);
                }
            }
        }
        return bytes;
    }

    /** Not all texts take two bytes for a character; any may. */
    private static long textOf(String text) {
        return 2L * text.length();
    }
}

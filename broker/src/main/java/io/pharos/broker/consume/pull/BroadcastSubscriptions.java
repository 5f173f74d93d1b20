package io.pharos.broker.consume.pull;

import io.pharos.broker.client.session.Clients;
import io.pharos.broker.client.session.Member;
import io.pharos.broker.client.session.Reconnections;
import io.pharos.broker.state.position.EndLookups;
import io.pharos.broker.state.position.QueueCaller;
import io.pharos.broker.state.position.SubscriptionTime;
import io.pharos.protocol.broker.PullMessage;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Since when a broadcasting consumer has subscribed. One that was a member before this broker restarted counts from the
 * restart, although its heartbeat comes later: clients before 5.2 forget their offsets while a broker is down. Thread-safe.
 */
final class BroadcastSubscriptions {
    private final Clients clients;
    private final EndLookups lookups;

    /** The client ids by group. */
    private volatile Map<String, Set<String>> restored = Map.of();

    private volatile long startMillis;

    BroadcastSubscriptions(Clients clients, EndLookups lookups) {
        this.lookups = lookups;
        this.clients = clients;
    }

    /** The broker starts, and has restored its members. */
    void start(long nowMillis) {
        startMillis = nowMillis;
        restored = clients.members(Map.of()).stream()
                .filter(member -> member.membership().isBroadcasting())
                .collect(Collectors.groupingBy(
                        member -> member.membership().group(),
                        Collectors.mapping(member -> member.clientId(), Collectors.toSet())));
    }

    SubscriptionTime of(PullMessage pull, QueueCaller caller) {
        Set<String> returning = restored.getOrDefault(caller.group(), Set.of());
        Member member = clients.member(caller.group(), caller.connection().id());
        // A new consumer sends its heartbeat before it pulls.
        boolean hasReturned = member == null
                ? !returning.isEmpty()
                : returning.contains(member.clientId())
                        && member.subscribedMillis() - startMillis < Reconnections.RETURN_TIMEOUT.toMillis();
        if (hasReturned) {
            return SubscriptionTime.seen(startMillis);
        }
        long seen = member == null ? Long.MAX_VALUE : member.subscribedMillis();
        // Only a push consumer pulls without a subscription.
        boolean isPushed = member == null
                ? !pull.has(PullMessage.SUBSCRIPTION)
                : member.membership().isPushed();
        return isPushed ? new SubscriptionTime(seen, lookups.subscribedMillis(caller)) : SubscriptionTime.seen(seen);
    }
}

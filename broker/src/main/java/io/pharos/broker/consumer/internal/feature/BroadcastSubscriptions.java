package io.pharos.broker.consumer.internal.feature;

import io.pharos.broker.client.Clients;
import io.pharos.broker.client.Member;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Since when a broadcasting consumer has subscribed. One that was a member before this broker restarted counts from the
 * restart, although its heartbeat comes later: clients before 5.2 forget their offsets while a broker is down. Thread-safe.
 */
final class BroadcastSubscriptions {
    /** By then, a running consumer has refreshed its route and sent a heartbeat. */
    private static final Duration RETURN_TIMEOUT = Duration.ofMinutes(2);

    private final Clients clients;

    /** The client ids by group. */
    private volatile Map<String, Set<String>> restored = Map.of();

    private volatile long startMillis;

    BroadcastSubscriptions(Clients clients) {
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

    /** In milliseconds since 1970; {@link Long#MAX_VALUE} if it is not known. */
    long sinceMillis(String group, long connectionId) {
        Set<String> returning = restored.getOrDefault(group, Set.of());
        Member member = clients.member(group, connectionId);
        if (member == null) {
            // A new consumer sends its heartbeat before it pulls.
            return returning.isEmpty() ? Long.MAX_VALUE : startMillis;
        }
        boolean hasReturned = returning.contains(member.clientId())
                && member.subscribedMillis() - startMillis < RETURN_TIMEOUT.toMillis();
        return hasReturned ? startMillis : member.subscribedMillis();
    }
}

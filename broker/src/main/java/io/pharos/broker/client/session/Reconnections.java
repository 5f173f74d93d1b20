package io.pharos.broker.client.session;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pharos.base.Clock;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.remoting.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Remembers since when a client of a broadcast by pop has subscribed, across its connections. Apache RocketMQ's push consumer
 * replaces its connection after a timeout or a restart of the broker, and does not say that it has run before. Passes all
 * events on. Thread-safe.
 */
public final class Reconnections implements ClientEvents {
    /** So long after a restart, a running consumer has refreshed its route and sent a heartbeat. */
    public static final Duration RETURN_TIMEOUT = Duration.ofMinutes(2);

    private static final int MAX_CLIENTS = 2_000;

    private final ClientEvents next;
    private final Predicate<String> broadcasts;

    /** By group and client id. */
    private final Cache<List<String>, Long> subscribedMillis;

    /** The same for clients that are members again, which may take long to pop. */
    private final Map<List<String>, Long> reconnected = new ConcurrentHashMap<>();

    /** The groups that already broadcast when the broker started. Their clients may have subscribed while it was down. */
    private volatile Set<String> earlierGroups = Set.of();

    private volatile long startMillis;

    Reconnections(ClientEvents next, Predicate<String> broadcasts, Clock clock) {
        this.next = next;
        this.broadcasts = broadcasts;
        subscribedMillis = Caffeine.newBuilder()
                .executor(Runnable::run)
                .ticker(clock::monotonicNanos)
                .maximumSize(MAX_CLIENTS)
                .expireAfterWrite(PopMode.SILENCE)
                .build();
    }

    /** The broker has loaded its groups, and is about to accept messages. */
    void start(long nowMillis, Set<String> groups) {
        startMillis = nowMillis;
        earlierGroups = groups.stream().filter(broadcasts).collect(Collectors.toUnmodifiableSet());
    }

    /**
     * When a member's client has subscribed, on this connection, another open one, or one that has recently closed. A client
     * that appears soon after a restart counts from the restart.
     */
    public long subscribedMillis(ConsumerGroup group, Member member) {
        List<String> client = List.of(group.name(), member.clientId());
        long earliest = Math.min(
                reconnected.getOrDefault(client, Long.MAX_VALUE),
                subscribedMillis.asMap().getOrDefault(client, Long.MAX_VALUE));
        for (Member other : group.members()) {
            if (other.clientId().equals(member.clientId())) {
                earliest = Math.min(earliest, other.subscribedMillis());
            }
        }
        boolean mayHaveReturned =
                earlierGroups.contains(group.name()) && earliest - startMillis < RETURN_TIMEOUT.toMillis();
        return mayHaveReturned ? Math.min(earliest, startMillis) : earliest;
    }

    @Override
    public void left(String group, Member member, Leaving reason) {
        List<String> client = List.of(group, member.clientId());
        Long earlier = reconnected.remove(client);
        if (reason == Leaving.UNREGISTERED || reason == Leaving.DROPPED) {
            subscribedMillis.invalidate(client);
        } else if (broadcasts.test(group)) {
            subscribedMillis.asMap().merge(client, earlier == null ? member.subscribedMillis() : earlier, Math::min);
        }
        next.left(group, member, reason);
    }

    @Override
    public void tell(Member member, String group) {
        next.tell(member, group);
    }

    @Override
    public CompletionStage<?> ask(Connection connection) {
        return next.ask(connection);
    }

    @Override
    public void joined(String group, Member member) {
        List<String> client = List.of(group, member.clientId());
        Long remembered = subscribedMillis.getIfPresent(client);
        if (remembered != null) {
            reconnected.merge(client, remembered, Math::min);
        }
        next.joined(group, member);
    }

    @Override
    public void differs(String group, Member member, Member existingMember) {
        next.differs(group, member, existingMember);
    }

    @Override
    public void duplicate(String clientId, Connection existing, Connection duplicate, String consequence) {
        next.duplicate(clientId, existing, duplicate, consequence);
    }
}

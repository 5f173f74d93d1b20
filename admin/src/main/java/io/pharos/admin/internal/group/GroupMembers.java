package io.pharos.admin.internal.group;

import io.pharos.protocol.broker.ClientConnection;
import io.pharos.protocol.broker.ConsumerConnections;
import io.pharos.protocol.internal.pop.GetPopConsumers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Merges the members of one group that its brokers report. Not thread-safe. */
public final class GroupMembers {
    private final String group;
    private final boolean reportsHeld;
    private final Map<String, List<ClientConnection>> byClientId = new TreeMap<>();
    private final Map<String, Long> held = new HashMap<>();
    private final Map<Integer, Long> byHolder = new HashMap<>();
    private final Map<String, String> subscriptions = new TreeMap<>();

    /**
     * A running consumer.
     *
     * @param version as in {@link ClientConnection}
     * @param held the messages that it has popped and not acknowledged; null if it does not pop, or the brokers do not say
     */
    public record Member(
            @Nullable String clientId,
            @Nullable String address,
            @Nullable String language,
            int version,
            @Nullable Long held) {}

    /** The brokers do not report what the consumers of a lite group hold. */
    GroupMembers(String group, boolean isLite) {
        this.group = group;
        reportsHeld = !isLite;
    }

    /** {@code online} is null if the master has no members with heartbeats. */
    void add(@Nullable ConsumerConnections online, PopMembers pops) {
        Map<Integer, Long> holders = pops.heldBy(group);
        holders.forEach((holder, count) -> byHolder.merge(holder, count, Long::sum));
        if (online != null) {
            // A member connects to every broker, but two connections to one broker are two members.
            byClientId.putAll(online.connections().stream()
                    .collect(Collectors.groupingBy(member -> String.valueOf(member.clientId()))));
            online.subscriptions()
                    .forEach((topic, subscription) -> subscriptions.put(topic, subscription.expression()));
            for (ClientConnection member : online.connections()) {
                // The pops of Apache RocketMQ's push consumer name no id.
                Long count = holders.get(GetPopConsumers.holderOf(String.valueOf(member.address())));
                if (count != null) {
                    held.merge(String.valueOf(member.clientId()), count, Long::sum);
                }
            }
        }
        pops.consumersOf(group).forEach(consumer -> {
            byClientId.putIfAbsent(
                    consumer.clientId(),
                    List.of(new ClientConnection(consumer.clientId(), consumer.address(), consumer.language(), 0)));
            held.putIfAbsent(consumer.clientId(), 0L);
            if (!consumer.topic().isEmpty()) {
                subscriptions.putIfAbsent(consumer.topic(), consumer.expression());
            }
        });
    }

    /** Sorted by client id. */
    List<Member> members() {
        return byClientId.values().stream()
                .flatMap(List::stream)
                .map(member -> new Member(
                        member.clientId(),
                        member.address(),
                        member.language(),
                        member.version(),
                        heldBy(String.valueOf(member.clientId()))))
                .toList();
    }

    private @Nullable Long heldBy(String clientId) {
        Long byAddress = held.get(clientId);
        return byAddress == null || !reportsHeld
                ? null
                : byAddress + byHolder.getOrDefault(GetPopConsumers.holderOf(clientId), 0L);
    }

    Map<String, String> subscriptions() {
        return subscriptions;
    }
}

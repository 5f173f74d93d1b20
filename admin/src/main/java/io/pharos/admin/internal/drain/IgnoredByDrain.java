package io.pharos.admin.internal.drain;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.FenceAdmin;
import io.pharos.admin.internal.cluster.KvAdmin;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.namesrv.DeleteKvConfig;
import io.pharos.protocol.namesrv.PutKvConfig;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the latest drain of a broker ignores, so that its status gives the same verdict. Each name server has a key-value entry
 * with the start of the drain's fence, and then the groups, the topics and the endpoints. The entry counts only with that fence.
 */
public record IgnoredByDrain(BrokerClient broker) {
    private static final String NAMESPACE = "PHAROS_DRAIN";
    private static final int PARTS = 4;

    /** Returns whether every name server has the entry. Without it, a status only waits for more. */
    boolean store(DrainOptions options) {
        AdminClient client = broker.client();
        List<Set<String>> names = List.of(options.ignoredGroups(), options.ignoredTopics(), options.ignoredEndpoints());
        Optional<String> fence = latestFence();
        Partial<Map<String, Boolean>> stored = client.gather(client.nameServers(), address -> {
            if (names.stream().allMatch(Set::isEmpty)) {
                if (entryAt(address) != null) {
                    client.call(address, new DeleteKvConfig(NAMESPACE, broker.name()));
                }
                return true;
            }
            String lists = names.stream().map(list -> String.join(",", list)).collect(Collectors.joining(" "));
            fence.ifPresent(
                    since -> client.call(address, new PutKvConfig(NAMESPACE, broker.name(), since + " " + lists)));
            return fence.isPresent();
        });
        return stored.failures().isEmpty() && !stored.value().containsValue(false);
    }

    /** Adds what the drain ignores, if all name servers agree on it. */
    public DrainOptions addTo(DrainOptions options) {
        AdminClient client = broker.client();
        Optional<String> fence = latestFence();
        Partial<Map<String, List<String>>> entries =
                client.gather(client.nameServers(), address -> listsAt(address, fence));
        Set<List<String>> versions = Set.copyOf(entries.value().values());
        if (!entries.failures().isEmpty() || versions.size() != 1) {
            return options;
        }
        List<String> lists = versions.iterator().next();
        return new DrainOptions(
                options.handover(),
                options.force(),
                plus(options.ignoredGroups(), lists.get(0)),
                plus(options.ignoredTopics(), lists.get(1)),
                options.quietPeriod(),
                plus(options.ignoredEndpoints(), lists.get(2)));
    }

    private List<String> listsAt(String address, Optional<String> fence) {
        List<String> parts =
                List.of(Objects.requireNonNullElse(entryAt(address), "").split(" ", -1));
        return parts.size() == PARTS && fence.equals(Optional.of(parts.get(0)))
                ? parts.subList(1, PARTS)
                : List.of("", "", "");
    }

    private static Set<String> plus(Set<String> given, String list) {
        return Stream.concat(given.stream(), Stream.of(list.split(",", -1)).filter(name -> !name.isEmpty()))
                .collect(Collectors.toSet());
    }

    private @Nullable String entryAt(String address) {
        return new KvAdmin(broker.client()).table(address, NAMESPACE).get(broker.name());
    }

    /** Peers merge their fences, and keep the latest. */
    private Optional<String> latestFence() {
        return new FenceAdmin(broker.client())
                .list(broker.client().nameServers()).value().stream()
                        .filter(fence -> fence.isOn(broker.name(), null))
                        .map(fence -> fence.since().toEpochMilli())
                        .max(Long::compare)
                        .map(String::valueOf);
    }
}

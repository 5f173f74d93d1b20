package io.pharos.admin.internal.cluster;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.broker.UpdateBrokerConfig;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.namesrv.GetNamesrvConfig;
import io.pharos.protocol.namesrv.UpdateNamesrvConfig;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Reads and changes the configuration of running servers. */
public final class ConfigAdmin {
    private static final String RETENTION = "fileReservedTime";
    private static final String NAME_SERVERS_KEY = "namesrvAddr";

    private static final Set<String> OWN_KEYS = Set.of(
            NAME_SERVERS_KEY,
            BrokerClient.PERMISSION_KEY,
            "brokerIP1",
            "listenPort",
            "advertisedPort",
            "zoneName",
            "regionId");

    private final AdminClient client;

    public ConfigAdmin(AdminClient client) {
        this.client = client;
    }

    /** Whether broker groups should agree on a setting that can change at run time. The others describe one machine, or a drain. */
    public static boolean isClusterWide(String key) {
        return !OWN_KEYS.contains(key);
    }

    /** The values of these keys on brokers; all values if {@code keys} is empty. */
    public Partial<List<KeyValues>> ofBrokers(Scope scope, Collection<String> keys) {
        return select(Survey.of(client, scope, BrokerClient::config).partial(), keys);
    }

    /** The same on name servers. */
    public Partial<List<KeyValues>> ofNameServers(Collection<String> keys) {
        return select(client.gather(client.nameServers(), this::nameServerConfig), keys);
    }

    public List<Outcome> setOnBrokers(Scope scope, Map<String, String> changes) {
        Survey<KeyValues> current = Survey.of(client, scope, BrokerClient::config);
        current.requireOneCluster();
        ChangePlan plan = ChangePlan.of(
                ChangePlan.Kind.ADDITIVE,
                current,
                (broker, before) -> Step.of(() -> {
                    requireKnown(changes.keySet(), before.values().keySet());
                    broker.updateConfig(changes);
                    setNameServersOnSlaves(broker, changes);
                    return verify(changes, before, broker.config());
                }));
        return ChangeExecutor.run(
                changes.keySet().stream().allMatch(ConfigAdmin::isClusterWide)
                        ? plan.sharing(sharingOf(changes.keySet()))
                        : plan);
    }

    /** A group that is down must learn that the retention has changed before it expires messages. */
    private static Sharing sharingOf(Set<String> keys) {
        Sharing sharing = Sharing.of(CatalogKind.SETTING).setting(keys);
        return keys.contains(RETENTION) ? sharing.about(RETENTION) : sharing;
    }

    /** A group does not replicate this key, and a slave that kept the old list would be unknown once it is the master. */
    private void setNameServersOnSlaves(BrokerClient broker, Map<String, String> changes) {
        String addresses = changes.get(NAME_SERVERS_KEY);
        if (addresses != null) {
            for (String slave : broker.ref().slaves()) {
                client.call(slave, new UpdateBrokerConfig(KeyValues.encode(Map.of(NAME_SERVERS_KEY, addresses))));
            }
        }
    }

    public List<Outcome> setOnNameServers(Map<String, String> changes) {
        return ChangeExecutor.run(ChangePlan.onNameServers(
                client,
                address -> Step.of(() -> {
                    KeyValues before = nameServerConfig(address);
                    requireKnown(changes.keySet(), before.values().keySet());
                    client.call(address, new UpdateNamesrvConfig(KeyValues.encode(changes)));
                    return verify(changes, before, nameServerConfig(address));
                })));
    }

    public KeyValues nameServerConfig(String address) {
        return client.read(address, new GetNamesrvConfig(), body -> KeyValues.parse(address, body));
    }

    /** Apache RocketMQ responds with success to a value that it cannot parse. */
    private static String verify(Map<String, String> changes, KeyValues before, KeyValues after) {
        List<String> details = new ArrayList<>();
        changes.forEach((key, wanted) -> {
            String old = before.values().get(key);
            String now = after.values().get(key);
            if (Objects.equals(old, now) && !wanted.strip().equalsIgnoreCase(now)) {
                throw AdminException.rejected(key + " is still " + now + "; check the value");
            }
            details.add(key + ": " + old + " -> " + now);
        });
        return String.join(", ", details);
    }

    private static Partial<List<KeyValues>> select(
            Partial<? extends Map<?, KeyValues>> configs, Collection<String> keys) {
        List<KeyValues> all = List.copyOf(configs.value().values());
        if (all.isEmpty()) {
            configs.requireComplete();
        } else if (!keys.isEmpty()) {
            requireKnown(
                    keys,
                    all.stream()
                            .flatMap(config -> config.values().keySet().stream())
                            .toList());
            all.forEach(config -> config.values().keySet().retainAll(keys));
        }
        return new Partial<>(all, configs.failures());
    }

    private static void requireKnown(Collection<String> keys, Collection<String> known) {
        for (String key : keys) {
            if (!known.contains(key)) {
                throw AdminException.notFound("key", key, known, "see 'pharos config get'");
            }
        }
    }

    /** Compares counts, because the broker may know the same name servers by other addresses. */
    public static Optional<String> missingNameServers(AdminClient client, KeyValues brokerConfig) {
        String configured = brokerConfig.values().getOrDefault("namesrvAddr", "");
        long count = Stream.of(configured.split(";", -1))
                .filter(address -> !address.isBlank())
                .distinct()
                .count();
        return count > client.nameServers().size()
                ? Optional.of("the broker registers with " + count + " name servers (" + configured
                        + "); give all of them with -n")
                : Optional.empty();
    }
}

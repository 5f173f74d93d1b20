package io.pharos.interop.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.base.FileOps;
import io.pharos.base.GenerationalFile;
import io.pharos.interop.replica.Cluster.Machine;
import io.pharos.protocol.extension.ListTimers;
import io.pharos.protocol.extension.ListTransactions;
import io.pharos.protocol.extension.TimerKey;
import io.pharos.protocol.internal.catalog.GetCatalogStatus;
import io.pharos.protocol.route.TopicConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A part of a replica's state that must be equal on all replicas of an idle group. */
enum ReplicaState {
    TOPICS,
    GROUPS,
    OFFSETS,
    GENERATIONS,
    STARTS,
    SETTINGS,
    QUOTAS,
    RETENTION,
    USERS,
    QUEUES,
    DELAYS,
    TIMERS,
    TRANSACTIONS,
    LITE_TOPICS,
    LANES,
    SLOTS,
    CATALOG,
    POP;

    private Map<?, ?> read(BrokerClient broker, Path store) throws IOException {
        return switch (this) {
            case TOPICS -> broker.topics();
            case GROUPS -> broker.groups();
            case OFFSETS -> broker.offsets().entries();
            case GENERATIONS -> generations(store);
            case STARTS -> starts(store);
            case USERS -> UserLoad.read(broker);
            case QUOTAS -> QuotaLoad.read(broker);
            case RETENTION -> RetentionLoad.read(broker);
            case SETTINGS -> settings(broker);
            case QUEUES ->
                broker.topics().values().stream().collect(Collectors.toMap(TopicConfig::name, broker::ranges));
            case LITE_TOPICS -> LiteLoad.read(broker);
            case CATALOG ->
                Map.of(
                        "digest",
                        broker.read(new GetCatalogStatus(false, false), GetCatalogStatus.Status::decode)
                                .digest());
            case LANES -> LaneLoad.read(store);
            case SLOTS -> SlotLoad.read(broker);
            case DELAYS -> Map.of("level 1", broker.runtime().delayOffset(1));
            case TIMERS ->
                timers(broker).stream()
                        .collect(Collectors.toMap(
                                ListTimers.Timer::key, timer -> timer.record().body()));
            case TRANSACTIONS ->
                transactions(broker).stream()
                        .collect(Collectors.toMap(ListTransactions.Transaction::offset, open -> open));
            // A slave relays pop requests, so only its snapshot shows its own state.
            case POP -> PopSnapshot.read(store);
        };
    }

    /** The generation that the last break of the log has started, and each topic's last deletion, from the snapshot. */
    private static Map<String, String> generations(Path store) throws IOException {
        Map<String, String> generations = new TreeMap<>();
        Pattern.compile("break (\\w+) \\w+ \\d+ \\d+( .+)?")
                .matcher(offsetsSnapshot(store))
                .results()
                .forEach(line -> generations.put(Objects.requireNonNullElse(line.group(2), "the log"), line.group(1)));
        return generations;
    }

    /** Where each group has started in each topic. */
    private static Map<String, String> starts(Path store) throws IOException {
        return Pattern.compile("^start (.+) (\\S+)$", Pattern.MULTILINE)
                .matcher(offsetsSnapshot(store))
                .results()
                .collect(Collectors.toMap(line -> line.group(2), line -> line.group(1)));
    }

    private static String offsetsSnapshot(Path store) throws IOException {
        byte[] snapshot = GenerationalFile.sealed(store.resolve("config/state/offsets"), 2, FileOps.system())
                .load()
                .content()
                .orElseThrow();
        return new String(snapshot, StandardCharsets.ISO_8859_1);
    }

    void assertEqual(Cluster cluster) throws IOException {
        Map<String, Map<?, ?>> byReplica = new TreeMap<>();
        for (Machine machine : cluster.machines) {
            byReplica.put(machine.address(), read(cluster.client(machine), machine.broker().directory));
        }
        assertEqual(byReplica);
    }

    /** Fails with the entries that differ. The loads leave entries in every part, so an empty one fails too. */
    void assertEqual(Map<String, Map<?, ?>> byReplica) {
        Set<Object> keys = new HashSet<>();
        byReplica.values().forEach(entries -> keys.addAll(entries.keySet()));
        assertThat(keys).as("%s", this).isNotEmpty();
        List<String> differences = new ArrayList<>();
        for (Object key : keys) {
            Map<String, Object> values = new TreeMap<>();
            byReplica.forEach((replica, entries) -> values.put(replica, entries.get(key)));
            if (new HashSet<>(values.values()).size() > 1) {
                differences.add(key + ": " + values);
            }
        }
        assertThat(differences.stream().limit(20)).as("differences in %s", this).isEmpty();
    }

    /** Leaves out the keys that describe one machine. */
    private static Map<String, String> settings(BrokerClient broker) {
        Map<String, String> settings = new TreeMap<>(broker.config().values());
        settings.keySet()
                .removeIf(
                        key -> key.matches(
                                "rocketmqHome|brokerId|brokerRole|brokerIP.|bindAddress|advertisedAddresses|storePath.*|.*Port"));
        settings.put("required protection", broker.runtime().stats().values().get("pharosRequiredProtection"));
        return settings;
    }

    static List<ListTimers.Timer> timers(BrokerClient broker) {
        List<ListTimers.Timer> all = new ArrayList<>();
        List<ListTimers.Timer> page;
        do {
            TimerKey from = all.isEmpty()
                    ? TimerKey.FIRST
                    : all.get(all.size() - 1).key().next();
            page = broker.read(new ListTimers(from), ListTimers::decodePage);
        } while (all.addAll(page));
        return all;
    }

    static List<ListTransactions.Transaction> transactions(BrokerClient broker) {
        List<ListTransactions.Transaction> all = new ArrayList<>();
        List<ListTransactions.Transaction> page;
        do {
            long from = all.isEmpty() ? 0 : all.get(all.size() - 1).offset() + 1;
            page = broker.read(new ListTransactions(null, null, from), ListTransactions::decodePage);
        } while (all.addAll(page));
        return all;
    }
}

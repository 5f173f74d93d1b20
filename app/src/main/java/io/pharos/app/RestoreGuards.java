package io.pharos.app;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.storage.StorageAdmin;
import io.pharos.base.Clock;
import io.pharos.base.FileOps;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.retention.tier.Restore;
import io.pharos.protocol.broker.GetBrokerRuntimeInfo;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.storage.StorageStatus;
import io.pharos.server.RemotingSetup;
import io.pharos.store.object.ObjectStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Keeps a restored store from harming the group that still runs. */
final class RestoreGuards {
    /** An empty file in the root of a store that does not own its tiered storage. */
    private static final String DRILL_FILE = "drill";

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);

    private RestoreGuards() {}

    static void markAsDrill(Path storeRoot) throws IOException {
        Files.write(storeRoot.resolve(DRILL_FILE), new byte[0]);
        FileOps.system().syncFolder(storeRoot);
    }

    static boolean isDrill(Path storeRoot) {
        return Files.isRegularFile(storeRoot.resolve(DRILL_FILE));
    }

    /** The owner of the prefix counts, because the URL and the configuration file may be those of different groups. */
    static void requireOwnerIsDown(BrokerConfig config, ObjectStore objects) throws IOException {
        String name = Restore.ownerName(objects).orElse(config.identity().name());
        Set<String> running = runningReplicas(config, name, false);
        if (!running.isEmpty()) {
            throw new IOException(
                    name + " still runs at " + String.join(", ", running)
                            + ", and a restore would end its uploads; check --from, stop that group, or test the backup with --drill. --force restores anyway");
        }
    }

    /** A drill in its group's routes would accept messages that are thrown away with it. */
    static void refuseDrillBesideItsGroup(BrokerConfig config) throws IOException {
        Path root = config.place(BrokerKeys.STORE_PATH_ROOT_DIR);
        String name = config.identity().name();
        Set<String> running = isDrill(root) ? runningReplicas(config, name, true) : Set.of();
        if (!running.isEmpty()) {
            throw new IOException("this store is a backup drill, and " + name + " runs at " + String.join(", ", running)
                    + "; start it with 'pharos standalone --drill " + root
                    + " -c FILE'. If those brokers are part of the drill, delete "
                    + root.resolve(DRILL_FILE));
        }
    }

    /** A name server or a replica that does not respond counts as down, because that is when a restore is needed. */
    private static Set<String> runningReplicas(BrokerConfig config, String name, boolean countsEmpty)
            throws IOException {
        List<String> nameServers = Stream.of(config.get(BrokerKeys.NAMESRV_ADDR).split(";", -1))
                .map(String::strip)
                .filter(address -> !address.isEmpty())
                .toList();
        if (nameServers.isEmpty()) {
            return Set.of();
        }
        try (AdminClient client = new AdminClient(
                new AdminConfig(
                        nameServers,
                        PROBE_TIMEOUT,
                        RemotingSetup.ofClient(config).tls(),
                        null),
                Clock.system())) {
            Set<String> replicas = new TreeSet<>();
            client.gather(
                            nameServers,
                            address -> Roster.read(client, List.of(address)).addressesOf(name))
                    .value()
                    .values()
                    .forEach(views -> views.values().forEach(view -> replicas.addAll(view.values())));
            return client.gather(replicas, address -> isEmpty(client, name, address)).value().entrySet().stream()
                    .filter(replica -> countsEmpty || !replica.getValue())
                    .map(Map.Entry::getKey)
                    .collect(Collectors.toCollection(TreeSet::new));
        }
    }

    /** Whether a replica has neither a topic nor a backup of its own. Throws only if it does not respond. */
    private static boolean isEmpty(AdminClient client, String name, String address) {
        client.call(address, new GetBrokerRuntimeInfo(), ResponseCode.NO_PERMISSION);
        BrokerClient replica = BrokerClient.at(client, name, address);
        try {
            return !ResourceNames.hasUserTopic(replica)
                    && StorageAdmin.read(replica, null, 0)
                            .map(StorageStatus::tier)
                            .filter(tier -> tier.backupMillis() > 0)
                            .isEmpty();
        } catch (AdminException denied) {
            return false;
        }
    }
}

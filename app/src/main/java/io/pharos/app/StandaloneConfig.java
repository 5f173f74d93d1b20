package io.pharos.app;

import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.config.BrokerConfigReader;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.config.ReplicationKeys;
import io.pharos.nameserver.config.NameServerConfig;
import io.pharos.server.config.ConfigKey;
import io.pharos.server.config.InvalidConfig;
import io.pharos.server.config.KeyCatalog;
import io.pharos.server.config.SecretKeys;
import io.pharos.server.config.ServerKeys;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Derives the configurations of both servers from the options of {@code pharos standalone}.
 *
 * @param file broker properties; null for none
 * @param flags settings that win over the file
 * @param directory default parent of both data directories
 * @param isDrill whether the file is that of a replica in a running cluster, which this broker must stay out of
 */
record StandaloneConfig(@Nullable Path file, Map<String, String> flags, Path directory, boolean isDrill) {
    static final String NAME_SERVER_PREFIX = "nameserver.";
    private static final String LOOPBACK = "127.0.0.1";
    private static final Set<ConfigKey<?>> PER_SERVER =
            Set.of(ServerKeys.LISTEN_PORT, ServerKeys.METRICS_PORT, ServerKeys.BLACK_LIST);

    private static final List<ConfigKey<?>> OF_ONE_REPLICA = List.of(
            BrokerKeys.BROKER_ROLE,
            BrokerKeys.IN_SYNC_REPLICAS,
            BrokerKeys.BROKER_IP1,
            BrokerKeys.ADVERTISED_PORT,
            BrokerKeys.ADVERTISED_ADDRESSES,
            BrokerKeys.GRPC_ADVERTISED_HOST,
            BrokerKeys.GRPC_ADVERTISED_PORT,
            BrokerKeys.GRPC_ADVERTISED_ADDRESSES,
            BrokerKeys.STORE_PATH_COMMIT_LOG);

    StandaloneConfig(@Nullable Path file, Map<String, String> flags, Path directory) {
        this(file, flags, directory, false);
    }

    /** Inherits the broker's {@link ServerKeys}, so that securing the broker does not leave the name server open. */
    NameServerConfig nameServer(BrokerConfig broker) throws InvalidConfig {
        Map<String, String> own = new HashMap<>();
        for (ConfigKey<?> key : KeyCatalog.of("server", Object.class, List.of()).all()) {
            if (broker.isSet(key) && !PER_SERVER.contains(key)) {
                own.put(key.name(), String.valueOf(broker.get(key)));
            }
        }
        if (broker.get(ServerKeys.AUTHENTICATION) && !SecretKeys.signsAsServer(broker)) {
            // Without a server's credential, only the broker of this machine can be trusted.
            own.remove(ServerKeys.AUTHENTICATION.name());
            own.putIfAbsent(ServerKeys.BROKER_ALLOW.name(), ServerKeys.OPERATOR_ALLOW.defaultValue());
        }
        own.put("dataDir", directory.resolve("nameserver").toString());
        flags.forEach((name, value) -> {
            if (name.startsWith(NAME_SERVER_PREFIX)) {
                own.put(name.substring(NAME_SERVER_PREFIX.length()), value);
            }
        });
        return NameServerCommand.read(null, own, List.of());
    }

    /** The broker registers only with the given name server, whatever the file says. */
    BrokerConfig broker(String nameServer) throws InvalidConfig {
        BrokerConfigReader reader = BrokerConfig.reader()
                .systemProperties(ServerRun.properties())
                .environment(System.getenv())
                .flags(Map.of(
                        "bindAddress",
                        LOOPBACK,
                        "brokerName",
                        "broker-a",
                        "storePathRootDir",
                        directory.resolve("broker").toString()));
        if (file != null) {
            reader.file(file);
        }
        if (isDrill) {
            reader.without(ReplicationKeys.ALL).without(OF_ONE_REPLICA).flags(Map.of("bindAddress", LOOPBACK));
        }
        Map<String, String> own = new HashMap<>(flags);
        own.keySet().removeIf(name -> name.startsWith(NAME_SERVER_PREFIX));
        return reader.flags(own).embeddedNameServer(nameServer).build();
    }

    /** The host under which this process reaches the name server. */
    static String localHost(NameServerConfig config) {
        String bound = config.get(ServerKeys.BIND_ADDRESS);
        return Set.of("0.0.0.0", "::").contains(bound) ? LOOPBACK : bound;
    }
}

package io.pharos.broker.config;

import io.pharos.base.FileOps;
import io.pharos.protocol.message.Host;
import io.pharos.protocol.route.Names;
import io.pharos.remoting.LogLimiter;
import io.pharos.server.config.ConfigStore;
import io.pharos.server.config.ServerKeys;
import io.pharos.server.config.Settings;
import io.pharos.store.KeyIndexSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** All settings of one broker. Immutable. */
public final class BrokerConfig extends Settings {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerConfig.class);

    private final Host host;

    BrokerConfig(Settings settings, Host host) {
        super(settings);
        this.host = host;
    }

    /** Returns a reader that collects settings from all sources. */
    public static BrokerConfigReader reader() {
        return new BrokerConfigReader();
    }

    /**
     * Returns the effective settings: these, and the run-time updates of earlier runs.
     *
     * @param logLimiter limits the log lines about updates that are not applied
     * @throws IOException if files exist but none can be read; the message names the file and the reason
     */
    public ConfigStore<LiveSettings> inForce(FileOps ops, LogLimiter logLimiter) throws IOException {
        return ConfigStore.open(this, configFolder(), BrokerConfig::validated, ops, logLimiter);
    }

    private static LiveSettings validated(Settings settings) {
        Stream.concat(Stream.of(address(settings)), settings.list(BrokerKeys.NAMESRV_ADDR).stream())
                .forEach(address -> {
                    String problem = Names.addressProblem(address);
                    if (problem != null) {
                        throw new IllegalArgumentException(problem);
                    }
                });
        if (settings.get(BrokerKeys.BROKER_IP1).matches("[^:]*:[^:]*")) {
            throw new IllegalArgumentException("give only the host; the port belongs in advertisedPort");
        }
        return LiveSettings.of(settings);
    }

    /** This configuration after run-time updates. Blocks to resolve a changed {@code brokerIP1}. */
    public BrokerConfig updated(Settings current) {
        if (address(current).equals(address())) {
            return new BrokerConfig(current, host);
        }
        String name = current.get(BrokerKeys.BROKER_IP1);
        try {
            return new BrokerConfig(current, Host.of(InetAddress.getByName(name), advertisedPort(current)));
        } catch (UnknownHostException onlyKnownToClients) {
            LOG.warn("advertised host does not resolve here, message IDs keep the previous address host=[{}]", name);
            return new BrokerConfig(current, host);
        }
    }

    private static int advertisedPort(Settings settings) {
        int port = settings.whole(BrokerKeys.ADVERTISED_PORT);
        return port == 0 ? settings.whole(ServerKeys.LISTEN_PORT) : port;
    }

    /** The advertised {@code host:port} as the operator wrote it; the host may be a name. */
    public String address() {
        return address(this);
    }

    private static String address(Settings settings) {
        return settings.get(BrokerKeys.BROKER_IP1) + ":" + advertisedPort(settings);
    }

    /** The broker's cluster, name and address. */
    public BrokerIdentity identity() {
        return new BrokerIdentity(get(BrokerKeys.BROKER_CLUSTER_NAME), get(BrokerKeys.BROKER_NAME), address());
    }

    /** The numeric address that message IDs contain, resolved when the configuration was read. */
    public Host host() {
        return host;
    }

    /** The settings of the key index. */
    public KeyIndexSettings keyIndex() {
        return keyIndex(this);
    }

    static KeyIndexSettings keyIndex(Settings config) {
        return new KeyIndexSettings(
                config.get(BrokerKeys.MESSAGE_INDEX_ENABLE),
                config.whole(BrokerKeys.MAX_HASH_SLOT_NUM),
                config.whole(BrokerKeys.MAX_INDEX_NUM));
    }

    /** The absolute path of the directory for topics, groups, offsets and run-time updates. */
    public Path configFolder() {
        return place(BrokerKeys.STORE_PATH_ROOT_DIR).resolve("config");
    }
}

package io.pharos.broker.config;

import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.internal.network.AdvertisedHosts;
import io.pharos.protocol.internal.network.Networks;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.protocol.message.Host;
import io.pharos.protocol.route.Names;
import io.pharos.server.config.ConfigKey;
import io.pharos.server.config.InvalidConfig;
import io.pharos.server.config.KeyCatalog;
import io.pharos.server.config.ServerKeys;
import io.pharos.server.config.Settings;
import io.pharos.server.config.SettingsReader;
import io.pharos.store.RetentionSettings;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds a {@link BrokerConfig} from system properties, environment, file and flags; later sources win. Problems are
 * collected and reported together. Not thread-safe.
 */
public final class BrokerConfigReader {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerConfigReader.class);
    private static final KeyCatalog KEYS = KeyCatalog.of(
            "broker",
            BrokerKeys.class,
            Stream.of(ReplicationKeys.ALL, TierKeys.ALL, AccessKeys.ALL, LiteKeys.ALL, S3Keys.ALL, ApacheKeys.ALL)
                    .<ConfigKey<?>>flatMap(List::stream)
                    .toList());

    private static final long PORT = 10_911;
    private static final String BLACK_LIST = "configBlackList;brokerConfigPath";
    private static final String NAME_SERVERS_VARIABLE = "NAMESRV_ADDR";
    private static final String NAME_SERVERS_PROPERTY = "rocketmq.namesrv.addr";
    private static final long MIN_PROBE_RESPONSE_MILLIS = 1_000;
    private static final long MIN_STUCK_SECONDS = 30;
    private static final String DIRECTORY_SEPARATOR = ",";

    private final SettingsReader settings = new SettingsReader(KEYS);
    private @Nullable String nameServers;
    private @Nullable String plainAclFile;
    private Map<String, String> environment = Map.of();

    /** From system properties. As in Apache RocketMQ, these win over the file. */
    private final Map<String, String> diskRatios = new HashMap<>();

    /** Invalid input that was left out, which {@code strictConfig} refuses. */
    private final List<String> ignored = new ArrayList<>();

    BrokerConfigReader() {}

    /** Reads the system properties that Apache RocketMQ reads, including {@code user.home} and the TLS settings. */
    public BrokerConfigReader systemProperties(Map<String, String> properties) {
        Map<String, String> shared = new HashMap<>(properties);
        nameServers = properties.getOrDefault(NAME_SERVERS_PROPERTY, nameServers);
        shared.remove(NAME_SERVERS_PROPERTY);
        plainAclFile = shared.remove("rocketmq.acl.plain.file");
        String zone = shared.remove("rocketmq.zone");
        if (zone != null) {
            settings.set(BrokerKeys.ZONE_NAME, zone, "system property rocketmq.zone");
        }
        for (ConfigKey<Long> key :
                List.of(BrokerKeys.DISK_SPACE_CLEAN_FORCIBLY_RATIO, BrokerKeys.DISK_SPACE_WARNING_LEVEL_RATIO)) {
            String fraction = shared.remove("rocketmq.broker." + key);
            if (fraction != null) {
                readDiskRatio(key, fraction);
            }
        }
        settings.systemProperties(shared);
        return this;
    }

    private void readDiskRatio(ConfigKey<Long> key, String fraction) {
        try {
            String percent = Long.toString(Math.round(Double.parseDouble(fraction) * 100));
            diskRatios.put(key.name(), key.parse(percent).toString());
            settings.flags(diskRatios);
        } catch (IllegalArgumentException invalid) {
            ignored.add("system property rocketmq.broker." + key + " is ignored: use a fraction from 0.35 to 0.99");
        }
    }

    /** Reads ROCKETMQ_HOME, ROCKETMQ_ZONE and NAMESRV_ADDR, as Apache RocketMQ does. */
    public BrokerConfigReader environment(Map<String, String> variables) {
        settings.environment(variables);
        environment = Map.copyOf(variables);
        settings.setDefault(BrokerKeys.ZONE_NAME, variables.getOrDefault("ROCKETMQ_ZONE", ""));
        if (nameServers == null) {
            nameServers = variables.get(NAME_SERVERS_VARIABLE);
        }
        return this;
    }

    /** Reads a properties file in Apache RocketMQ's format. */
    public BrokerConfigReader file(Path file) {
        settings.file(file, BrokerKeys.BROKER_CONFIG_PATH);
        settings.flags(diskRatios);
        dropInvalidDeleteHours();
        return this;
    }

    private void dropInvalidDeleteHours() {
        ConfigKey<String> key = BrokerKeys.DELETE_WHEN;
        List<String> hours = new ArrayList<>();
        for (String hour : settings.get(key).split(";", 0)) {
            try {
                var unused = RetentionSettings.hours(hour);
                hours.add(hour);
            } catch (IllegalArgumentException invalid) {
                ignored.add("key " + key + ": entry ignored: " + invalid.getMessage());
            }
        }
        settings.set(key, hours.isEmpty() ? key.defaultValue() : String.join(";", hours), "file");
    }

    /** Adds warnings to those that are logged at startup. */
    public BrokerConfigReader remarks(List<String> remarks) {
        remarks.forEach(settings::remark);
        return this;
    }

    /** Sets keys that override all other sources. A commit log inside the old root directory moves with a new root. */
    public BrokerConfigReader flags(Map<String, String> flags) {
        Path from = root();
        Path log = absolute(settings.get(BrokerKeys.STORE_PATH_COMMIT_LOG));
        settings.flags(flags);
        // A log elsewhere was put there on purpose, and may be full of messages.
        boolean isInside = settings.isSet(BrokerKeys.STORE_PATH_COMMIT_LOG) && log.startsWith(from);
        if (isInside && !flags.containsKey(BrokerKeys.STORE_PATH_COMMIT_LOG.name())) {
            Path moved = root().resolve(from.relativize(log));
            settings.set(BrokerKeys.STORE_PATH_COMMIT_LOG, moved.toString(), "command line");
        }
        return this;
    }

    /** Registers only with a name server in the same process, and warns if {@code namesrvAddr} names others. */
    public BrokerConfigReader embeddedNameServer(String address) {
        if (settings.isSet(BrokerKeys.NAMESRV_ADDR)
                && !settings.get(BrokerKeys.NAMESRV_ADDR).equals(address)) {
            settings.remark(
                    "key namesrvAddr is ignored: the broker registers with the embedded name server " + address);
        }
        settings.set(BrokerKeys.NAMESRV_ADDR, address, "this process");
        return this;
    }

    /** Drops what the sources so far have set for these keys. */
    public BrokerConfigReader without(List<ConfigKey<?>> keys) {
        keys.forEach(settings::unset);
        return this;
    }

    private Path root() {
        return settings.isSet(BrokerKeys.STORE_PATH_ROOT_DIR)
                ? absolute(settings.get(BrokerKeys.STORE_PATH_ROOT_DIR))
                : absolute(settings.home().resolve("store").toString());
    }

    private static Path absolute(String path) {
        return Path.of(path).toAbsolutePath().normalize();
    }

    /**
     * Builds the configuration.
     *
     * @throws InvalidConfig with a list of all problems
     */
    public BrokerConfig build() throws InvalidConfig {
        ignored.forEach(settings.get(ServerKeys.STRICT) ? settings::problem : settings::remark);
        ignored.clear();
        settings.setDefault(ServerKeys.LISTEN_PORT, PORT);
        settings.setDefault(ServerKeys.BLACK_LIST, BLACK_LIST);
        if (nameServers != null) {
            settings.setDefault(BrokerKeys.NAMESRV_ADDR, nameServers);
        }
        if (settings.get(BrokerKeys.NAMESRV_ADDR).isBlank()) {
            settings.remark("no name servers: clients cannot find this broker; set namesrvAddr (-n host:9876)");
        }
        if (settings.get(BrokerKeys.BROKER_ROLE).equals("SYNC_MASTER")
                && settings.get(BrokerKeys.IN_SYNC_REPLICAS) == 1
                && !settings.get(ReplicationKeys.CONTROLLER_MODE)) {
            settings.remark(
                    "brokerRole=SYNC_MASTER also acknowledges sends that no slave has; set inSyncReplicas=2 to require one");
        }
        if (!settings.isSet(BrokerKeys.BROKER_NAME)) {
            settings.setDefault(BrokerKeys.BROKER_NAME, LocalHost.name(settings::remark));
        }
        if (!List.of("DISABLE", "PROM").contains(settings.get(BrokerKeys.METRICS_EXPORTER_TYPE))) {
            settings.remark("key metricsExporterType has no effect unless it is PROM; scrape metricsPort instead");
        }
        if (plainAclFile != null) {
            // Apache RocketMQ appends the property to its home directory.
            settings.setDefault(
                    AccessKeys.PLAIN_ACL_FILE,
                    Path.of(settings.get(ServerKeys.ROCKETMQ_HOME), plainAclFile)
                            .toString());
        }
        S3Keys.applyVariables(settings, environment);
        warnOfUnreachableHosts();
        Host host = host();
        settings.setDefault(BrokerKeys.STORE_PATH_ROOT_DIR, root().toString());
        settings.setDefault(
                BrokerKeys.STORE_PATH_COMMIT_LOG,
                Path.of(settings.get(BrokerKeys.STORE_PATH_ROOT_DIR))
                        .resolve("commitlog")
                        .toString());
        return new BrokerConfig(settings.build(BrokerConfigReader::problems), host);
    }

    /** Only a warning, because Apache RocketMQ accepts the wildcard address, and it works on one machine. */
    private void warnOfUnreachableHosts() {
        for (ConfigKey<String> key :
                List.of(BrokerKeys.BROKER_IP1, ReplicationKeys.BROKER_IP2, BrokerKeys.GRPC_ADVERTISED_HOST)) {
            String host = settings.get(key);
            String problem = host.isBlank() ? null : AdvertisedHosts.problem(host);
            if (problem != null) {
                settings.remark(key + "=" + Quoted.bounded(host) + " " + problem);
            }
        }
    }

    /** Returns the address that clients connect to. If it is invalid, records a problem and returns a placeholder. */
    private Host host() {
        int port = settings.get(ServerKeys.LISTEN_PORT).intValue();
        if (port == 0) {
            settings.problem("listenPort=0: clients know a broker by its port; give it one from 1 to 65535");
        }
        InetAddress address;
        if (settings.get(BrokerKeys.BROKER_IP1).isEmpty()) {
            // A broker that is bound to one address cannot be reached at any other.
            InetAddress bound = find(ServerKeys.BIND_ADDRESS);
            address = bound.isAnyLocalAddress() ? LocalHost.address(settings::remark) : bound;
            settings.set(BrokerKeys.BROKER_IP1, address.getHostAddress(), "this machine");
        } else {
            address = find(BrokerKeys.BROKER_IP1);
        }
        int advertised = settings.get(BrokerKeys.ADVERTISED_PORT).intValue();
        return Host.of(address, advertised == 0 ? port : advertised);
    }

    private InetAddress find(ConfigKey<String> key) {
        String host = settings.get(key);
        try {
            if (!host.isEmpty()) {
                return InetAddress.getByName(host);
            }
        } catch (UnknownHostException unknown) {
            LOG.debug("host not found name=[{}]", host, unknown);
        }
        settings.problem(key + "=" + Quoted.bounded(host) + " is not an address or a name that this host can resolve");
        return InetAddress.getLoopbackAddress();
    }

    private static List<String> problems(Settings config) {
        List<String> problems = new ArrayList<>(ApacheKeys.refused(config));
        checkNames(config, problems);
        problems.addAll(TierKeys.problems(config));
        problems.addAll(ReplicationKeys.problems(config, config.get(BrokerKeys.BROKER_ROLE)));
        problems.addAll(AccessKeys.problems(config));
        checkProbeResponseTime(config, problems);
        long stuckAfter = config.get(BrokerKeys.STUCK_QUEUE_SECONDS);
        if (stuckAfter > 0 && stuckAfter < MIN_STUCK_SECONDS) {
            problems.add("stuckQueueSeconds=" + stuckAfter
                    + " would report idle queues as stuck, because long polls last up to 20 s; it must be at least "
                    + MIN_STUCK_SECONDS + ", or 0 for never");
        }
        checkParses(
                BrokerKeys.MESSAGE_DELAY_LEVEL,
                () -> DelayLevels.parse(config.get(BrokerKeys.MESSAGE_DELAY_LEVEL)),
                problems);
        for (ConfigKey<String> key : List.of(BrokerKeys.ADVERTISED_ADDRESSES, BrokerKeys.GRPC_ADVERTISED_ADDRESSES)) {
            checkParses(key, () -> advertised(config.get(key)), problems);
        }
        checkParses(BrokerKeys.DELETE_WHEN, () -> LiveSettings.of(config), problems);
        checkParses(BrokerKeys.MAX_INDEX_NUM, () -> BrokerConfig.keyIndex(config), problems);
        String log = config.get(BrokerKeys.STORE_PATH_COMMIT_LOG);
        if (log.contains(DIRECTORY_SEPARATOR)) {
            problems.add(
                    BrokerKeys.STORE_PATH_COMMIT_LOG + "=" + log
                            + " are several directories; messages are kept in one only, and those elsewhere would not be found");
        }
        return problems;
    }

    private static Map<String, String> advertised(String list) {
        Map<String, String> addresses = Networks.addresses(list);
        addresses.values().forEach(AdvertisedHosts::requireAddress);
        return addresses;
    }

    private static void checkParses(ConfigKey<?> key, Supplier<?> parser, List<String> problems) {
        try {
            Object unused = parser.get();
        } catch (IllegalArgumentException invalid) {
            problems.add(key + ": " + invalid.getMessage());
        }
    }

    private static void checkNames(Settings config, List<String> problems) {
        add(BrokerKeys.BROKER_NAME, Names.brokerNameProblem(config.get(BrokerKeys.BROKER_NAME)), problems);
        add(
                BrokerKeys.BROKER_CLUSTER_NAME,
                Names.clusterNameProblem(config.get(BrokerKeys.BROKER_CLUSTER_NAME)),
                problems);
        config.list(BrokerKeys.NAMESRV_ADDR)
                .forEach(address -> add(BrokerKeys.NAMESRV_ADDR, Names.addressProblem(address), problems));
    }

    private static void add(ConfigKey<?> key, @Nullable String problem, List<String> problems) {
        if (problem != null) {
            problems.add(key + ": " + problem);
        }
    }

    private static void checkProbeResponseTime(Settings config, List<String> problems) {
        long probeAfter = config.get(ServerKeys.PROBE_AFTER_MILLIS);
        long lostAfter = config.get(BrokerKeys.CONSUMER_LOST_AFTER_MILLIS);
        if (lostAfter > 0 && probeAfter > 0 && lostAfter - probeAfter < MIN_PROBE_RESPONSE_MILLIS) {
            problems.add("consumerLostAfterMillis=" + lostAfter + " leaves less than " + MIN_PROBE_RESPONSE_MILLIS
                    + " ms for a probe response; it must be at least " + (probeAfter + MIN_PROBE_RESPONSE_MILLIS)
                    + " with probeAfterMillis=" + probeAfter + ", or 0 to never remove unresponsive consumers");
        }
    }
}

package io.pharos.nameserver.config;

import io.pharos.controller.ControllerKeys;
import io.pharos.nameserver.network.NetworkSettings;
import io.pharos.protocol.route.Names;
import io.pharos.server.config.ConfigKey;
import io.pharos.server.config.InvalidConfig;
import io.pharos.server.config.KeyCatalog;
import io.pharos.server.config.ServerKeys;
import io.pharos.server.config.Settings;
import io.pharos.server.config.SettingsReader;
import io.pharos.server.config.UnusedKeys;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Builds a {@link NameServerConfig} from system properties, environment, file and flags. A later source overrides an
 * earlier one. All problems are reported together. Not thread-safe.
 */
public final class NameServerConfigReader {
    private static final KeyCatalog KEYS = KeyCatalog.of(
            "name server",
            NameServerKeys.class,
            Stream.concat(ControllerKeys.ALL.stream(), UnusedKeys.ofTransport(ConfigKey.Use.HIDDEN).stream())
                    .toList());

    private static final long PORT = 9876;
    private static final String BLACK_LIST = "configBlackList;configStorePath;kvConfigPath";
    private static final long MIN_PROBE_RESPONSE_MILLIS = 1_000;
    private static final int MAX_PEERS = 16;

    private final SettingsReader settings = new SettingsReader(KEYS);

    NameServerConfigReader() {}

    /** Reads the system properties that Apache RocketMQ reads, including {@code user.home} and the TLS settings. */
    public NameServerConfigReader systemProperties(Map<String, String> properties) {
        settings.systemProperties(properties);
        return this;
    }

    /** Reads ROCKETMQ_HOME, which Apache RocketMQ's scripts set. Other variables are ignored. */
    public NameServerConfigReader environment(Map<String, String> variables) {
        settings.environment(variables);
        return this;
    }

    /** Reads a properties file in Apache RocketMQ's format. */
    public NameServerConfigReader file(Path file) {
        settings.file(file, NameServerKeys.CONFIG_STORE_PATH);
        return this;
    }

    /** Adds warnings to those that are logged at startup. */
    public NameServerConfigReader remarks(List<String> remarks) {
        remarks.forEach(settings::remark);
        return this;
    }

    /** Sets values by key name. They override all other sources. */
    public NameServerConfigReader flags(Map<String, String> flags) {
        settings.flags(flags);
        return this;
    }

    /**
     * Builds the configuration.
     *
     * @throws InvalidConfig with a list of all problems
     */
    public NameServerConfig build() throws InvalidConfig {
        settings.setDefault(ServerKeys.LISTEN_PORT, PORT);
        settings.setDefault(ServerKeys.BLACK_LIST, BLACK_LIST);
        setDefaultPaths();
        return new NameServerConfig(settings.build(NameServerConfigReader::problems));
    }

    private void setDefaultPaths() {
        Path namesrv = settings.home().resolve("namesrv");
        Path data = settings.isSet(NameServerKeys.DATA_FOLDER)
                ? Path.of(settings.get(NameServerKeys.DATA_FOLDER))
                : namesrv;
        settings.setDefault(
                NameServerKeys.KV_CONFIG_PATH, data.resolve("kvConfig.json").toString());
        settings.setDefault(
                NameServerKeys.DATA_FOLDER,
                namesrv.resolve("pharos-" + settings.get(ServerKeys.LISTEN_PORT))
                        .toString());
        settings.setDefault(
                NameServerKeys.CONFIG_STORE_PATH,
                namesrv.resolve("namesrv.properties").toString());
    }

    private static List<String> problems(Settings read) {
        NameServerConfig config = new NameServerConfig(read);
        List<String> problems = new ArrayList<>();
        refuseTrue(
                config, NameServerKeys.CLUSTER_TEST, "Apache RocketMQ's cluster-test mode is not supported", problems);
        if (config.get(NameServerKeys.CONTROLLER)) {
            problems.addAll(ControllerKeys.problems(config));
        }
        checkProbeResponseTime(config, problems);
        checkPeers(config, problems);
        try {
            NetworkSettings.parse(
                    config.get(NameServerKeys.NETWORK_LISTENERS),
                    config.get(NameServerKeys.NETWORK_ALIASES),
                    config.whole(ServerKeys.LISTEN_PORT));
        } catch (IllegalArgumentException invalid) {
            problems.add(String.valueOf(invalid.getMessage()));
        }
        return problems;
    }

    private static void refuseTrue(
            NameServerConfig config, ConfigKey<Boolean> key, String reason, List<String> problems) {
        if (config.get(key)) {
            problems.add(key.name() + "=true: " + reason);
        }
    }

    private static void checkProbeResponseTime(NameServerConfig config, List<String> problems) {
        long probeAfter = config.get(ServerKeys.PROBE_AFTER_MILLIS);
        long suspectAfter = config.get(NameServerKeys.SUSPECT_AFTER_MILLIS);
        if (probeAfter > 0 && suspectAfter - probeAfter < MIN_PROBE_RESPONSE_MILLIS) {
            problems.add("suspectAfterMillis=" + suspectAfter + " leaves less than " + MIN_PROBE_RESPONSE_MILLIS
                    + " ms for a probe response; it must be at least " + (probeAfter + MIN_PROBE_RESPONSE_MILLIS)
                    + " with probeAfterMillis=" + probeAfter + ", or set that to 0 to disable probes");
        }
    }

    static void checkPeers(Settings config, List<String> problems) {
        List<String> peers = config.list(NameServerKeys.PEERS);
        for (String peer : peers) {
            String problem = Names.addressProblem(peer);
            if (problem != null) {
                problems.add(NameServerKeys.PEERS.name() + ": " + problem);
            }
        }
        if (peers.size() > MAX_PEERS) {
            problems.add(NameServerKeys.PEERS.name() + ": " + peers.size() + " are named, at most " + MAX_PEERS
                    + " are allowed");
        }
        boolean signs = !config.get(ServerKeys.PEER_ACCESS_KEY).isEmpty();
        if (config.get(ServerKeys.OPERATOR_SIGNED) && !peers.isEmpty() && !signs) {
            problems.add("operatorSigned=true with peers needs peerAccessKey: responses of peers must be signed too");
        }
    }
}

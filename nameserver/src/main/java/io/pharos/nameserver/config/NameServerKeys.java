package io.pharos.nameserver.config;

import static io.pharos.server.config.ConfigKey.flag;
import static io.pharos.server.config.ConfigKey.number;
import static io.pharos.server.config.ConfigKey.path;
import static io.pharos.server.config.ConfigKey.text;

import io.pharos.server.config.ConfigKey;
import io.pharos.server.config.ConfigKey.Use;

/**
 * The name server's keys in addition to {@link io.pharos.server.config.ServerKeys}. Names and defaults come from Apache
 * RocketMQ's {@code NamesrvConfig}; the last group exists only in Pharos.
 */
public final class NameServerKeys {
    private static final long THREADS = 1024;
    private static final long QUEUE = 1_000_000;

    // NamesrvConfig
    public static final ConfigKey<String> KV_CONFIG_PATH = path(
            "kvConfigPath",
            "",
            "File of the key-value store; by default kvConfig.json in dataDir if that is set, otherwise in ~/namesrv.");
    public static final ConfigKey<String> CONFIG_STORE_PATH = text(
            "configStorePath", "", Use.PLACE, "The file given by -c; shown only, it is never written by this server.");
    public static final ConfigKey<String> PRODUCT_ENV_NAME =
            text("productEnvName", "center", Use.NONE, "Used only by Apache RocketMQ's cluster-test mode.");
    public static final ConfigKey<Boolean> CLUSTER_TEST = flag(
            "clusterTest", false, Use.START, "Apache RocketMQ's cluster-test mode; not supported, true fails startup.");
    public static final ConfigKey<Boolean> ORDER_MESSAGE_ENABLE = flag(
            "orderMessageEnable", false, Use.LIVE, "Route responses carry the order configuration of their topic.");
    public static final ConfigKey<Boolean> RETURN_ORDER_TOPIC_CONFIG = flag(
            "returnOrderTopicConfigToBroker",
            true,
            Use.LIVE,
            "Registration responses carry the order configuration of all topics.");
    public static final ConfigKey<Long> CLIENT_THREADS = number(
            "clientRequestThreadPoolNums", 8, 1, THREADS, Use.NONE, "Route queries are answered on the event loops.");
    public static final ConfigKey<Long> DEFAULT_THREADS = number(
            "defaultThreadPoolNums",
            16,
            1,
            THREADS,
            Use.START,
            "Maximum threads that decode registrations; capped by half of the processors and by the heap (4"
                    + " with 256m).");
    public static final ConfigKey<Long> CLIENT_QUEUE = number(
            "clientRequestThreadPoolQueueCapacity",
            50_000,
            1,
            QUEUE,
            Use.NONE,
            "Route queries are answered on the event loops and do not wait.");
    public static final ConfigKey<Long> DEFAULT_QUEUE = number(
            "defaultThreadPoolQueueCapacity",
            10_000,
            1,
            QUEUE,
            Use.START,
            "Queue capacity of each thread pool; further requests get SYSTEM_BUSY.");
    public static final ConfigKey<Long> SCAN_INTERVAL = number(
            "scanNotActiveBrokerInterval",
            5_000,
            10,
            3_600_000,
            Use.NONE,
            "Milliseconds; brokers have deadlines of their own, which need no scan.");
    public static final ConfigKey<Long> UNREGISTER_QUEUE = number(
            "unRegisterBrokerQueueCapacity",
            3_000,
            1,
            QUEUE,
            Use.NONE,
            "An unregistration is applied before it is answered and does not wait in a queue of its own.");
    public static final ConfigKey<Boolean> SUPPORT_ACTING_MASTER = flag(
            "supportActingMaster",
            false,
            Use.LIVE,
            "Routes show a slave as a read-only master when the master is lost.");
    public static final ConfigKey<Boolean> ENABLE_ALL_TOPIC_LIST =
            flag("enableAllTopicList", true, Use.LIVE, "Serves the list of all topics.");
    public static final ConfigKey<Boolean> ENABLE_TOPIC_LIST =
            flag("enableTopicList", true, Use.LIVE, "Serves topic lists by cluster and unit.");
    public static final ConfigKey<Boolean> NOTIFY_MIN_BROKER_ID = flag(
            "notifyMinBrokerIdChanged",
            false,
            Use.LIVE,
            "Notifies the brokers of a group when its smallest broker id changes.");
    public static final ConfigKey<Boolean> CONTROLLER = flag(
            "enableControllerInNamesrv",
            false,
            Use.START,
            "Runs a controller, which elects the masters of brokers in controller mode.");
    public static final ConfigKey<Boolean> NEED_WAIT =
            flag("needWaitForService", false, Use.LIVE, "Route queries are refused for a while after the start.");
    public static final ConfigKey<Long> WAIT_SECONDS =
            number("waitSecondsForService", 45, 0, 86_400, Use.LIVE, "Seconds for which needWaitForService refuses.");
    public static final ConfigKey<Boolean> DELETE_TOPIC_WITH_REGISTRATION = flag(
            "deleteTopicWithBrokerRegistration",
            false,
            Use.NONE,
            "Topics that a broker no longer registers are removed from its routes regardless of this key.");

    // Pharos only
    public static final ConfigKey<String> DATA_FOLDER = path(
            "dataDir",
            "",
            "Directory of the route snapshot, fences and run-time updates; by default ~/namesrv/pharos-<port>.");
    public static final ConfigKey<Long> ANSWER_CACHE_BYTES = number(
            "routeAnswerCacheBytes",
            32L << 20,
            0,
            1L << 40,
            Use.START,
            "Size of the cache of encoded route responses.");
    public static final ConfigKey<Boolean> ROUTE_COPY = flag(
            "routeCopyEnable",
            true,
            Use.START,
            "Writes a route snapshot to disk and serves it immediately after a restart.");
    public static final ConfigKey<Long> RESTORED_SECONDS = number(
            "restoredRouteDeadlineSeconds",
            120,
            1,
            86_400,
            Use.START,
            "Seconds after startup within which the brokers of restored routes must register.");
    public static final ConfigKey<Long> ROUTE_COPY_MILLIS = number(
            "routeCopyIntervalMillis",
            2_000,
            100,
            3_600_000,
            Use.START,
            "Milliseconds between route snapshots, if routes have changed.");
    public static final ConfigKey<Long> WATCH_TOPICS = number(
            "watchMaxTopicsPerConnection",
            10_000,
            1,
            50_000,
            Use.START,
            "Topics that one connection may watch; a longer list is refused.");
    public static final ConfigKey<Long> WATCH_SUBSCRIPTIONS = number(
            "watchMaxSubscriptions",
            500_000,
            1,
            100_000_000,
            Use.START,
            "Maximum pairs of connection and watched topic.");
    public static final ConfigKey<Long> WATCH_BYTES = number(
            "watchMaxBytes",
            48L << 20,
            1,
            1L << 40,
            Use.START,
            "Memory limit for watches, estimated as 110 bytes plus the zone per subscription and 200 plus"
                    + " the name per topic.");
    public static final ConfigKey<Long> WATCH_PENDING_BYTES = number(
            "watchMaxPendingBytes",
            32L << 20,
            1 << 16,
            1L << 40,
            Use.START,
            "Bytes of pushes not yet written to sockets, above which further pushes wait.");
    public static final ConfigKey<Long> WATCH_COALESCE_MILLIS = number(
            "watchCoalesceMillis",
            20,
            0,
            10_000,
            Use.START,
            "Minimum interval between pushes; the first change is pushed immediately.");

    public static final ConfigKey<Long> SUSPECT_AFTER_MILLIS = number(
            "suspectAfterMillis",
            10_000,
            1_000,
            3_600_000,
            Use.START,
            "Time after which an unresponsive broker becomes read-only in routes; at least 1000 above"
                    + " probeAfterMillis.");
    public static final ConfigKey<Long> DISBELIEF_SECONDS = number(
            "manySilentSeconds",
            600,
            0,
            86_400,
            Use.START,
            "How long routes are kept when over a third of the brokers are unresponsive; unlimited while"
                    + " hardly any responds; 0 disables this.");
    public static final ConfigKey<String> PEERS = text(
            "peers",
            "",
            Use.LIVE,
            "Peer name servers to learn fences from, host:port separated by semicolons; at most 16.");
    public static final ConfigKey<Long> PEER_POLL_MILLIS = number(
            "peerPollIntervalMillis", 5_000, 100, 3_600_000, Use.START, "Milliseconds between polls of each peer.");
    public static final ConfigKey<String> NETWORK_LISTENERS = text(
            "networkListeners",
            "",
            Use.START,
            "Ports for clients in other networks, NETWORK=PORT separated by semicolons; at most 8.");
    public static final ConfigKey<String> NETWORK_ALIASES = text(
            "networkAliases",
            "",
            Use.START,
            "Addresses in those networks of controllers and Apache RocketMQ brokers, NETWORK/HOST:PORT=HOST:PORT separated by semicolons.");

    private NameServerKeys() {}
}

package io.pharos.broker.config;

import static io.pharos.server.config.ConfigKey.choice;
import static io.pharos.server.config.ConfigKey.flag;
import static io.pharos.server.config.ConfigKey.number;
import static io.pharos.server.config.ConfigKey.path;
import static io.pharos.server.config.ConfigKey.text;

import io.pharos.protocol.internal.message.BodyCodec;
import io.pharos.server.config.ConfigKey;
import io.pharos.server.config.ConfigKey.Use;
import java.util.List;

/**
 * The broker's effective keys, in addition to {@link io.pharos.server.config.ServerKeys}. Names and defaults come from
 * Apache RocketMQ's {@code BrokerConfig} and {@code MessageStoreConfig}; the last group exists only in Pharos.
 */
public final class BrokerKeys {
    private static final long HOUR_MILLIS = 3_600_000;
    private static final long QUEUES = 65_535;
    private static final long GIB = 1L << 30;

    // BrokerConfig: identity
    public static final ConfigKey<String> BROKER_CONFIG_PATH =
            path("brokerConfigPath", "", "The file given by -c; shown only, it is never written by this server.");
    public static final ConfigKey<String> BROKER_CLUSTER_NAME =
            text("brokerClusterName", "DefaultCluster", Use.START, "Cluster that the broker belongs to.");
    public static final ConfigKey<String> BROKER_NAME =
            text("brokerName", "", Use.START, "Unique name of the broker; by default the host name.");
    public static final ConfigKey<String> BROKER_IP1 = text(
            "brokerIP1",
            "",
            Use.LIVE,
            "Address or name that clients reach the broker by; by default the first public one of the host, else the last private one.");
    public static final ConfigKey<Long> ADVERTISED_PORT = number(
            "advertisedPort",
            0,
            0,
            65_535,
            Use.LIVE,
            "Port in routes and message IDs, for Docker or NAT; 0 means listenPort. A run-time update of listenPort sets this key.");
    public static final ConfigKey<String> ADVERTISED_ADDRESSES = text(
            "advertisedAddresses",
            "",
            Use.START,
            "Addresses for clients in other networks, NETWORK=HOST:PORT separated by semicolons; at most 8.");
    public static final ConfigKey<String> ZONE_NAME = text(
            "zoneName",
            "",
            Use.LIVE,
            "Zone that the broker registers in; by default the system property rocketmq.zone, or ROCKETMQ_ZONE of the environment.");
    public static final ConfigKey<String> NAMESRV_ADDR = text(
            "namesrvAddr",
            "",
            Use.LIVE,
            "Name servers to register with, host:port separated by semicolons; by default NAMESRV_ADDR of the environment.");
    public static final ConfigKey<String> BROKER_ROLE = choice(
            "brokerRole",
            "ASYNC_MASTER",
            List.of("ASYNC_MASTER", "SYNC_MASTER", "SLAVE"),
            Use.START,
            "A SYNC_MASTER waits for slaves before it acknowledges a send; a SLAVE follows its master.");
    public static final ConfigKey<Long> IN_SYNC_REPLICAS = number(
            "inSyncReplicas",
            1,
            1,
            100,
            Use.START,
            "Copies that a SYNC_MASTER waits for, its own included. An explicit 1 waits for no slave; unset, it waits for one while one is connected.");
    public static final ConfigKey<String> REGION_ID =
            text("regionId", "DefaultRegion", Use.LIVE, "Region shown in message traces.");

    // BrokerConfig: topics and groups
    public static final ConfigKey<Long> BROKER_PERMISSION = number(
            "brokerPermission",
            6,
            0,
            7,
            Use.LIVE,
            "What the whole broker may be used for: 4 to read, 2 to write, 6 for both. It limits that of each topic.");
    public static final ConfigKey<Boolean> AUTO_CREATE_TOPIC_ENABLE =
            flag("autoCreateTopicEnable", true, Use.LIVE, "A message to an unknown topic creates it.");
    public static final ConfigKey<Boolean> VALIDATE_SYSTEM_TOPIC = flag(
            "validateSystemTopicWhenUpdateTopic",
            true,
            Use.LIVE,
            "With false, requests may create, change and delete the rmq_sys_ topics that clients write.");
    public static final ConfigKey<Long> DEFAULT_TOPIC_QUEUE_NUMS = number(
            "defaultTopicQueueNums", 8, 1, QUEUES, Use.START, "Maximum queues of an automatically created topic.");
    public static final ConfigKey<String> DEFAULT_TOPIC_QUEUE_TYPE = choice(
            "defaultTopicQueueType",
            "SimpleCQ",
            List.of("SimpleCQ", "BatchCQ"),
            Use.LIVE,
            "The queue.type of a new topic that names none. BatchCQ makes it a batch topic.");
    public static final ConfigKey<Boolean> AUTO_CREATE_SUBSCRIPTION_GROUP =
            flag("autoCreateSubscriptionGroup", true, Use.LIVE, "A consumer of an unknown group creates the group.");
    public static final ConfigKey<Boolean> CLUSTER_TOPIC_ENABLE =
            flag("clusterTopicEnable", true, Use.START, "The topic named as the cluster may be read and written.");
    public static final ConfigKey<Boolean> BROKER_TOPIC_ENABLE =
            flag("brokerTopicEnable", true, Use.START, "The topic named as the broker may be read and written.");
    public static final ConfigKey<Boolean> TRACE_TOPIC_ENABLE =
            flag("traceTopicEnable", false, Use.START, "Creates the topic for message traces.");
    public static final ConfigKey<String> MSG_TRACE_TOPIC_NAME =
            text("msgTraceTopicName", "RMQ_SYS_TRACE_TOPIC", Use.START, "Name of the topic for traces.");
    public static final ConfigKey<Boolean> TRACE_ON =
            flag("traceOn", true, Use.LIVE, "Send responses enable tracing in producers.");

    // BrokerConfig: consuming
    public static final ConfigKey<Boolean> LONG_POLLING_ENABLE =
            flag("longPollingEnable", true, Use.LIVE, "An empty pull waits for as long as its consumer requests.");
    public static final ConfigKey<Long> SHORT_POLLING_TIME_MILLS = number(
            "shortPollingTimeMills",
            1_000,
            0,
            60_000,
            Use.LIVE,
            "Milliseconds that an empty pull waits when longPollingEnable is false.");
    public static final ConfigKey<Boolean> LITE_PULL_MESSAGE_ENABLE =
            flag("litePullMessageEnable", true, Use.LIVE, "Serves lite pull consumers.");
    public static final ConfigKey<Long> FLUSH_CONSUMER_OFFSET_INTERVAL = number(
            "flushConsumerOffsetInterval",
            5_000,
            100,
            HOUR_MILLIS,
            Use.LIVE,
            "Milliseconds between snapshots of consumer offsets and all other broker state.");
    public static final ConfigKey<Long> CHANNEL_EXPIRED_TIMEOUT = number(
            "channelExpiredTimeout",
            120_000,
            10_000,
            HOUR_MILLIS,
            Use.START,
            "Milliseconds without a heartbeat after which a client is removed, even if it responds to probes.");

    // BrokerConfig: name servers
    public static final ConfigKey<Long> REGISTER_NAME_SERVER_PERIOD = number(
            "registerNameServerPeriod",
            30_000,
            1_000,
            60_000,
            Use.LIVE,
            "Milliseconds between full registrations; changes are registered immediately.");
    public static final ConfigKey<Long> REGISTER_BROKER_TIMEOUT_MILLS = number(
            "registerBrokerTimeoutMills",
            24_000,
            100,
            HOUR_MILLIS,
            Use.LIVE,
            "Timeout of a registration, in milliseconds.");
    public static final ConfigKey<Boolean> FETCH_NAME_SRV_ADDR_BY_DNS_LOOKUP = flag(
            "fetchNameSrvAddrByDnsLookup",
            false,
            Use.START,
            "Treats each DNS address of a name in namesrvAddr as a separate name server, such as the pods"
                    + " of a service.");
    public static final ConfigKey<Boolean> ENABLE_SINGLE_TOPIC_REGISTER = flag(
            "enableSingleTopicRegister",
            false,
            Use.START,
            "Registers all topics with each change, for Apache RocketMQ name servers whose"
                    + " deleteTopicWithBrokerRegistration would delete the others.");

    // BrokerConfig: metrics
    public static final ConfigKey<String> METRICS_EXPORTER_TYPE = text(
            "metricsExporterType",
            "DISABLE",
            Use.START,
            "PROM serves the metrics on metricsPromExporterPort as well as on metricsPort; other values have no effect.");
    public static final ConfigKey<String> METRICS_PROM_EXPORTER_HOST =
            text("metricsPromExporterHost", "", Use.PLACE, "Local address of that exporter; by default brokerIP1.");
    public static final ConfigKey<Long> METRICS_PROM_EXPORTER_PORT =
            number("metricsPromExporterPort", 5557, 0, 65_535, Use.START, "Port of that exporter.");

    // MessageStoreConfig: files
    public static final ConfigKey<String> STORE_PATH_ROOT_DIR =
            path("storePathRootDir", "", "Store directory; by default ~/store.");
    public static final ConfigKey<String> STORE_PATH_COMMIT_LOG =
            path("storePathCommitLog", "", "Commit log directory; by default commitlog in storePathRootDir.");
    public static final ConfigKey<Long> MAPPED_FILE_SIZE_COMMIT_LOG = number(
            "mappedFileSizeCommitLog",
            GIB,
            1 << 16,
            GIB,
            Use.START,
            "Bytes per commit log segment; must match the existing files.");
    public static final ConfigKey<Long> MAPPED_FILE_SIZE_CONSUME_QUEUE = number(
            "mappedFileSizeConsumeQueue",
            6_000_000,
            20,
            GIB,
            Use.START,
            "Bytes per consume queue file, 20 per message; must match the existing files.");
    public static final ConfigKey<Long> MAPPER_FILE_SIZE_BATCH_CONSUME_QUEUE = number(
            "mapperFileSizeBatchConsumeQueue",
            13_800_000,
            46,
            GIB,
            Use.START,
            "Bytes per queue file of a batch topic, 46 per record; must match the existing files.");
    public static final ConfigKey<Long> MAX_MESSAGE_SIZE = number(
            "maxMessageSize",
            4_194_304,
            1,
            BodyCodec.MAX_INFLATED_BYTES,
            Use.LIVE,
            "Maximum bytes of a body, or of a batch before compression; frameMaxLength also limits a body.");
    public static final ConfigKey<String> MESSAGE_DELAY_LEVEL = text(
            "messageDelayLevel",
            "1s 5s 10s 30s 1m 2m 3m 4m 5m 6m 7m 8m 9m 10m 20m 30m 1h 2h",
            Use.START,
            "Delays from level 1 on, separated by spaces; messages in a removed level use the last delay.");

    // MessageStoreConfig: flushing
    public static final ConfigKey<String> FLUSH_DISK_TYPE = choice(
            "flushDiskType",
            "ASYNC_FLUSH",
            List.of("ASYNC_FLUSH", "SYNC_FLUSH"),
            Use.START,
            "SYNC_FLUSH acknowledges a message only after it is flushed.");
    public static final ConfigKey<Long> FLUSH_INTERVAL_COMMIT_LOG = number(
            "flushIntervalCommitLog",
            500,
            1,
            HOUR_MILLIS,
            Use.LIVE,
            "Milliseconds between flush checks under ASYNC_FLUSH.");
    public static final ConfigKey<Long> FLUSH_COMMIT_LOG_LEAST_PAGES =
            number("flushCommitLogLeastPages", 4, 0, 1 << 18, Use.LIVE, "Minimum dirty pages of 4 KiB for a flush.");
    public static final ConfigKey<Long> FLUSH_COMMIT_LOG_THOROUGH_INTERVAL = number(
            "flushCommitLogThoroughInterval",
            10_000,
            1,
            HOUR_MILLIS,
            Use.LIVE,
            "Milliseconds after which fewer pages are flushed too.");
    public static final ConfigKey<Long> SYNC_FLUSH_TIMEOUT = number(
            "syncFlushTimeout",
            5_000,
            1,
            HOUR_MILLIS,
            Use.LIVE,
            "Milliseconds after which a producer gets a flush timeout.");
    public static final ConfigKey<Long> OS_PAGE_CACHE_BUSY_TIME_OUT_MILLS = number(
            "osPageCacheBusyTimeOutMills",
            1_000,
            1,
            HOUR_MILLIS,
            Use.LIVE,
            "Milliseconds that a write may block before further sends are rejected.");

    // MessageStoreConfig: pull limits
    public static final ConfigKey<Long> ACCESS_MESSAGE_IN_MEMORY_MAX_RATIO = number(
            "accessMessageInMemoryMaxRatio",
            40,
            0,
            100,
            Use.LIVE,
            "Percent of physical memory assumed to cache the newest messages.");
    public static final ConfigKey<Long> MAX_TRANSFER_BYTES_ON_MESSAGE_IN_MEMORY = number(
            "maxTransferBytesOnMessageInMemory",
            262_144,
            1,
            1 << 28,
            Use.LIVE,
            "Maximum bytes per pull from the page cache.");
    public static final ConfigKey<Long> MAX_TRANSFER_COUNT_ON_MESSAGE_IN_MEMORY = number(
            "maxTransferCountOnMessageInMemory",
            32,
            1,
            QUEUES,
            Use.LIVE,
            "Maximum messages per pull from the page cache.");
    public static final ConfigKey<Long> MAX_TRANSFER_BYTES_ON_MESSAGE_IN_DISK = number(
            "maxTransferBytesOnMessageInDisk", 65_536, 1, 1 << 28, Use.LIVE, "Maximum bytes per pull from disk.");
    public static final ConfigKey<Long> MAX_TRANSFER_COUNT_ON_MESSAGE_IN_DISK =
            number("maxTransferCountOnMessageInDisk", 8, 1, QUEUES, Use.LIVE, "Maximum messages per pull from disk.");

    // MessageStoreConfig: retention
    public static final ConfigKey<Long> FILE_RESERVED_TIME =
            number("fileReservedTime", 72, 1, 1_000_000, Use.LIVE, "Hours for which messages are kept.");
    public static final ConfigKey<Long> CLOCK_JUMP_HOLD_SECONDS = number(
            "clockJumpHoldSeconds",
            86_400,
            0,
            31_536_000,
            Use.LIVE,
            "How long a jump of the wall clock must last before retention follows it; 0 trusts the wall clock.");
    public static final ConfigKey<String> DELETE_WHEN = text(
            "deleteWhen",
            "04",
            Use.LIVE,
            "Hours of the day, 0 to 23, separated by semicolons, in which expired messages are deleted.");
    public static final ConfigKey<Long> DISK_MAX_USED_SPACE_RATIO = number(
            "diskMaxUsedSpaceRatio",
            75,
            10,
            95,
            Use.LIVE,
            "Disk usage in percent above which expired messages are deleted at any hour.");
    public static final ConfigKey<Long> DISK_SPACE_CLEAN_FORCIBLY_RATIO = number(
            "diskSpaceCleanForciblyRatio",
            85,
            30,
            99,
            Use.LIVE,
            "Disk usage in percent above which messages are deleted before they expire.");
    public static final ConfigKey<Long> DISK_SPACE_WARNING_LEVEL_RATIO = number(
            "diskSpaceWarningLevelRatio",
            90,
            35,
            99,
            Use.LIVE,
            "Percent of the disk in use above which messages are refused; a value below diskSpaceCleanForciblyRatio counts as"
                    + " that one.");
    public static final ConfigKey<Boolean> CLEAN_FILE_FORCIBLY_ENABLE =
            flag("cleanFileForciblyEnable", true, Use.LIVE, "Allows deleting messages before they expire.");

    // MessageStoreConfig: key index
    public static final ConfigKey<Boolean> MESSAGE_INDEX_ENABLE =
            flag("messageIndexEnable", true, Use.START, "Messages can be found by their keys.");
    public static final ConfigKey<Long> MAX_HASH_SLOT_NUM = number(
            "maxHashSlotNum",
            5_000_000,
            1,
            100_000_000,
            Use.START,
            "Hash slots per index file; files that differ are rebuilt.");
    public static final ConfigKey<Long> MAX_INDEX_NUM = number(
            "maxIndexNum",
            20_000_000,
            2,
            100_000_000,
            Use.START,
            "Entries per index file; files that differ are rebuilt.");
    public static final ConfigKey<Long> MAX_MSGS_NUM_BATCH =
            number("maxMsgsNumBatch", 64, 1, 10_000, Use.LIVE, "Maximum results of a query by key.");

    // Filters
    public static final ConfigKey<Boolean> ENABLE_PROPERTY_FILTER =
            flag("enablePropertyFilter", true, Use.LIVE, "Allows SQL92 filters.");
    public static final ConfigKey<Boolean> FILTER_SUPPORT_RETRY = flag(
            "filterSupportRetry", false, Use.LIVE, "Applies a consumer's SQL92 filter to its retried messages too.");

    // Transactions and timed messages
    public static final ConfigKey<Boolean> REJECT_TRANSACTION_MESSAGE =
            flag("rejectTransactionMessage", false, Use.LIVE, "Rejects transactional messages.");
    public static final ConfigKey<Long> TRANSACTION_TIME_OUT = number(
            "transactionTimeOut",
            6_000,
            0,
            Integer.MAX_VALUE,
            Use.LIVE,
            "Milliseconds from a half message to its first transaction check.");
    public static final ConfigKey<Long> TRANSACTION_CHECK_INTERVAL = number(
            "transactionCheckInterval",
            30_000,
            1,
            Integer.MAX_VALUE,
            Use.LIVE,
            "Milliseconds between two checks of a transaction.");
    public static final ConfigKey<Long> TRANSACTION_CHECK_MAX = number(
            "transactionCheckMax",
            15,
            0,
            Integer.MAX_VALUE,
            Use.LIVE,
            "Checks after which an undecided transaction is discarded.");
    public static final ConfigKey<Boolean> TIMER_WHEEL_ENABLE =
            flag("timerWheelEnable", true, Use.LIVE, "Accepts timed messages. Pending ones are delivered in any case.");
    public static final ConfigKey<Long> TIMER_MAX_DELAY_SEC = number(
            "timerMaxDelaySec", 259_200, 0, 31_622_400, Use.LIVE, "Longest delay of a timed message, in seconds.");
    public static final ConfigKey<Boolean> TIMER_START_DELIVER_TIME = flag(
            "timerStartDeliverTime",
            false,
            Use.LIVE,
            "Treats Alibaba Cloud's property __STARTDELIVERTIME as a delivery time.");
    public static final ConfigKey<Boolean> TIMER_STOP_DEQUEUE =
            flag("timerStopDequeue", false, Use.LIVE, "Holds back timed messages that are due.");
    public static final ConfigKey<Boolean> RECALL_MESSAGE_ENABLE =
            flag("recallMessageEnable", true, Use.LIVE, "Allows recalling timed messages.");

    // Pop and gRPC
    public static final ConfigKey<String> DEFAULT_MESSAGE_REQUEST_MODE = choice(
            "defaultMessageRequestMode",
            "PULL",
            List.of("PULL", "POP"),
            Use.LIVE,
            "Mode of consumers that let the broker assign their queues, unless their group has its own.");
    public static final ConfigKey<Long> DEFAULT_POP_SHARE_QUEUE_NUM = number(
            "defaultPopShareQueueNum",
            -1,
            -1,
            QUEUES,
            Use.LIVE,
            "How many other consumers' queues a pop consumer reads too; 0 or less for all.");
    public static final ConfigKey<Boolean> INIT_POP_OFFSET_BY_CHECK_MSG_IN_MEM = flag(
            "initPopOffsetByCheckMsgInMem",
            true,
            Use.LIVE,
            "A new pop group that asks for the end starts at the first message if that is still in memory.");
    public static final ConfigKey<Boolean> PRIORITY_ORDER_ASC = flag(
            "priorityOrderAsc",
            true,
            Use.LIVE,
            "Whether a larger number is a higher priority. With false, priority 0 is delivered first.");
    public static final ConfigKey<Boolean> SERVER_LOAD_BALANCER_ENABLE = flag(
            "serverLoadBalancerEnable",
            true,
            Use.LIVE,
            "Divides the queues among consumers that ask for an assignment; false assigns all to each.");
    public static final ConfigKey<Long> GRPC_SERVER_PORT = number(
            "grpcServerPort",
            -1,
            -1,
            65_535,
            Use.START,
            "Port of the gRPC API; 0 for any free one, -1 for none. Standalone uses 8081 if that is free.");
    public static final ConfigKey<Long> HTTP_SERVER_PORT = number(
            "httpServerPort",
            -1,
            -1,
            65_535,
            Use.START,
            "Port of the HTTP API; 0 for any free one, -1 for none. Standalone uses 8082 on loopback if that is free.");
    public static final ConfigKey<String> GRPC_ADVERTISED_HOST = text(
            "grpcAdvertisedHost",
            "",
            Use.START,
            "Address or name in gRPC routes, without a port; by default brokerIP1.");
    public static final ConfigKey<Long> GRPC_ADVERTISED_PORT = number(
            "grpcAdvertisedPort",
            0,
            0,
            65_535,
            Use.START,
            "Port in gRPC routes, for Docker or NAT; 0 means grpcServerPort.");
    public static final ConfigKey<String> GRPC_ADVERTISED_ADDRESSES = text(
            "grpcAdvertisedAddresses",
            "",
            Use.START,
            "gRPC addresses for clients in other networks, NETWORK=HOST:PORT separated by semicolons; at most 8.");
    public static final ConfigKey<String> GRPC_ROUTE_MODE = choice(
            "grpcRouteMode",
            "DIRECT",
            List.of("DIRECT", "PROXY"),
            Use.START,
            "DIRECT lists each master in gRPC routes; PROXY lists only the address that the client used, and forwards its calls.");

    // Pharos only
    public static final ConfigKey<Long> PERMISSION_GRACE_SECONDS = number(
            "permissionGraceSeconds",
            35,
            0,
            3_600,
            Use.START,
            "Seconds for which sends are still accepted after the broker or a topic becomes read-only, so"
                    + " that producers can refresh routes.");
    public static final ConfigKey<Long> QUOTA_MAX_DELAY_MILLIS = number(
            "quotaMaxDelayMillis",
            2_000,
            0,
            60_000,
            Use.LIVE,
            "Longest time for which a quota delays a send; keep it below the producers' timeout.");
    public static final ConfigKey<Long> CONSUMER_LOST_AFTER_MILLIS = number(
            "consumerLostAfterMillis",
            10_000,
            0,
            HOUR_MILLIS,
            Use.START,
            "Time after which an unresponsive consumer is removed and its group rebalances; at least 1000"
                    + " above probeAfterMillis, or 0 for never.");
    public static final ConfigKey<Long> MANY_SILENT_SECONDS = number(
            "manySilentSeconds",
            30,
            0,
            86_400,
            Use.START,
            "How long consumers are kept when nearly all are unresponsive, which suggests that this broker"
                    + " is isolated.");
    public static final ConfigKey<Boolean> REFUSE_DUPLICATE_CLIENT_IDS = flag(
            "refuseDuplicateClientIds",
            false,
            Use.START,
            "Rejects a consumer whose client id is in use on a live connection; otherwise it is only reported.");
    public static final ConfigKey<Boolean> REFUSE_DIFFERENT_SUBSCRIPTIONS = flag(
            "refuseDifferentSubscriptions",
            false,
            Use.START,
            "Rejects a consumer whose subscription differs from its group's; otherwise it is only reported.");
    public static final ConfigKey<Boolean> RELEASE_LOCKS_ON_DISCONNECT = flag(
            "releaseLocksOnDisconnect",
            false,
            Use.START,
            "Releases the queue locks of a disconnected or unresponsive consumer at once; it may then consume beside its successor, out of order.");
    public static final ConfigKey<Boolean> FORCE_STORE_TAKEOVER = flag(
            "forceStoreTakeover",
            false,
            Use.START,
            "Opens an Apache RocketMQ store although it holds topics or pending messages that Pharos cannot deliver.");
    public static final ConfigKey<Long> DEDUP_MAX_IDS = number(
            "dedupMaxIds",
            100_000_000,
            1,
            1_000_000_000,
            Use.LIVE,
            "Message ids that all deduplication windows may hold; further new ids are refused.");
    public static final ConfigKey<Long> STUCK_QUEUE_SECONDS = number(
            "stuckQueueSeconds",
            60,
            0,
            86_400,
            Use.START,
            "Seconds without a pull after which a queue that a consumer has is reported as stuck; at least 30, or 0 for"
                    + " never.");

    private BrokerKeys() {}
}

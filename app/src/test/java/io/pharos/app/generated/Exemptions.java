package io.pharos.app.generated;

import static java.util.Map.entry;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The requests and topic attributes that no step checks. Each entry has a reason or a subject, and its names. */
final class Exemptions {
    /** No user sends these, or they do not concern messages, topics or groups. */
    static final Map<String, String> REQUESTS_THAT_NEED_NO_STEP = Map.ofEntries(
            entry("Servers send them to each other, and steps see the result.", """
                    OPEN_REPLICATION FETCH_LOG FETCH_SNAPSHOT FETCH_RECORD RELAY_REQUEST REPLICA_PROOF GET_REGION
                    GET_GROUP_MEMBERS
                    QUERY_DATA_VERSION BROKER_HEARTBEAT GET_BROKER_MEMBER_GROUP GET_DECISIONS GET_GRPC_ENDPOINT
                    EXCHANGE_GROUP_START FETCH_CATALOG GET_CATALOG_STATUS
                    """),
            entry(
                    "They need a server of Apache RocketMQ, which only the module interop runs.",
                    "GET_MIGRATION_STATUS TAKE_OVER_GROUP GET_WAY_BACK PREPARE_WAY_BACK GET_ALL_DELAY_OFFSET"),
            entry("They report rates, settings or internals, of which the model knows nothing.", """
                    GET_BROKER_CONFIG GET_NAMESRV_CONFIG GET_BROKER_RUNTIME_INFO VIEW_BROKER_STATS_DATA
                    GET_BROKER_HA_STATUS GET_BROKER_EPOCH_CACHE GET_SYSTEM_TOPIC_LIST_FROM_BROKER
                    GET_SYSTEM_TOPIC_LIST_FROM_NS
                    """),
            entry(
                    "They need programs of their own, as in GeneratedMovesTest, or FollowingKeysTest.",
                    "GET_SLOTS EXCHANGE_SLOTS MOVE_SLOTS LIMIT_SLOTS RELEASE_SLOTS PUBLISH_SLOTS FIND_EARLIER_SENDS GET_LITE_BACKLOG"),
            entry("Only the Spring starter sends it, and its own tests restart applications.", "RECORD_DECLARATION"),
            entry("The broker only passes them to a client.", """
                    GET_CONSUMER_RUNNING_INFO CONSUME_MESSAGE_DIRECTLY GET_CONSUMER_STATUS_FROM_CLIENT
                    INVOKE_BROKER_TO_GET_CONSUMER_STATUS
                    """));

    /** These are gaps. */
    static final Map<String, String> REQUESTS_WITHOUT_A_STEP_YET = Map.ofEntries(
            entry("Other forms of requests that have a step", """
                    SEND_MESSAGE NOTIFICATION UPDATE_AND_CREATE_TOPIC_LIST
                    UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST REGISTER_TOPIC_IN_NAMESRV
                    DELETE_TOPIC_IN_BROKER_LIST DELETE_SUBSCRIPTION_GROUP_LIST
                    """),
            entry("Further views of topics and messages", """
                    GET_EARLIEST_MSG_STORETIME VIEW_MESSAGE_BY_ID QUERY_CONSUME_QUEUE GET_TOPIC_CONFIG
                    GET_DEDUP_WINDOW
                    """),
            entry("Further views of groups", """
                    QUERY_TOPIC_CONSUME_BY_WHO QUERY_CONSUME_TIME_SPAN QUERY_CORRECTION_OFFSET
                    GET_BROKER_CONSUME_STATS QUERY_TOPICS_BY_CONSUMER QUERY_SUBSCRIPTION_BY_CONSUMER
                    GET_SUBSCRIPTIONGROUP_CONFIG GET_CONSUME_STATS GET_ACTIVITY GET_INVENTORY
                    """),
            entry("Further views of routes", """
                    GET_ALL_TOPIC_LIST_FROM_NAMESERVER GET_TOPICS_BY_CLUSTER GET_UNIT_TOPIC_LIST
                    GET_HAS_UNIT_SUB_TOPIC_LIST GET_HAS_UNIT_SUB_UNUNIT_TOPIC_LIST GET_DIVERGENCE EXPLAIN_ROUTE
                    WATCH_ROUTES UNWATCH_ROUTES
                    """),
            entry("Members, rebalances and queue locks", """
                    GET_CONSUMER_LIST_BY_GROUP NOTIFY_CONSUMER_IDS_CHANGED LOCK_BATCH_MQ UNLOCK_BATCH_MQ
                    GET_CONSUMER_CONNECTION_LIST GET_ALL_PRODUCER_INFO QUERY_ASSIGNMENT GET_STALLS
                    SET_MESSAGE_REQUEST_MODE GET_ALL_MESSAGE_REQUEST_MODE LIST_GROUP_LAGS GET_LOSSES GET_QUEUE_HOLDERS
                    """),
            entry(
                    "Views of failing messages, which are lost at a failover",
                    "REPORT_FAILURES GET_FAILURES GET_RETRY_STATUS"),
            entry("Filters", "CHECK_CLIENT_CONFIG"),
            entry("Discarded transactions", "RESUME_CHECK_HALF_MESSAGE"),
            entry("Replies", "SEND_REPLY_MESSAGE SEND_REPLY_MESSAGE_V2 PUSH_REPLY_MESSAGE_TO_CLIENT"),
            entry("Changes of settings", """
                    UPDATE_NAMESRV_CONFIG PUT_KV_CONFIG GET_KV_CONFIG DELETE_KV_CONFIG
                    GET_KVLIST_BY_NAMESPACE
                    """),
            entry("Drains and fences", """
                    SKIP_DELAYED_MESSAGES LIST_TIMERS REMOVE_TIMERS SET_FENCE LIFT_FENCE LIST_FENCES
                    WIPE_WRITE_PERM_OF_BROKER ADD_WRITE_PERM_OF_BROKER REPEAT_REMOVALS RESOLVE_CONFLICT
                    """),
            entry("Cleaning by mqadmin", """
                    CLEAN_EXPIRED_CONSUMEQUEUE CLEAN_UNUSED_TOPIC
                    """),
            entry("Cold data limits of mqadmin", """
                    UPDATE_COLD_DATA_FLOW_CTR_CONFIG
                    REMOVE_COLD_DATA_FLOW_CTR_CONFIG GET_COLD_DATA_FLOW_CTR_INFO
                    """),
            entry(
                    "gRPC routes, and calls that one broker forwards to another",
                    "GRPC_ROUTE_CALL GRPC_PRODUCER_CALL GRPC_CONSUMER_CALL FORWARD_REQUEST FORWARD_BATCH"),
            entry(
                    "Who pops, and a drain's moves of gRPC clients and of pop retries",
                    "GET_POP_CONSUMERS GET_BLOCKED_KEYS LIST_POP_RETRIES LIST_GRPC_CLIENTS RECONNECT_GRPC_CLIENTS"),
            entry("Long polls, notifications and mqadmin's views of lite topics", """
                    AWAIT_LITE_MESSAGE NOTIFY_UNSUBSCRIBE_LITE
                    GET_BROKER_LITE_INFO GET_PARENT_TOPIC_INFO GET_LITE_TOPIC_INFO GET_LITE_CLIENT_INFO
                    GET_LITE_GROUP_INFO TRIGGER_LITE_DISPATCH
                    """),
            entry("Further requests about users and rights", """
                    AUTH_CREATE_USER AUTH_GET_USER AUTH_LIST_USER
                    AUTH_UPDATE_ACL AUTH_GET_ACL AUTH_LIST_ACL
                    LIST_DENIALS AUTHORIZE_CHANGE UPDATE_AND_GET_GROUP_FORBIDDEN
                    """),
            entry("The messages that a lost region has saved", "REMOVE_STANDBY READ_SAVED_TAIL DELETE_SAVED_TAIL"));

    static final Map<String, String> ATTRIBUTES_THAT_NEED_NO_STEP = Map.of(
            "Its only value is the default.",
            "cleanup.policy",
            "It concerns producers with cached routes, which the simulation runs.",
            "order.gather");

    /** These are gaps. */
    static final Map<String, String> ATTRIBUTES_WITHOUT_A_STEP_YET =
            Map.of("The expiry of lite topics", "lite.topic.expiration");

    private Exemptions() {}

    static List<String> names(Map<String, String> table) {
        return table.values().stream()
                .flatMap(names -> Stream.of(names.strip().split("\\s+", -1)))
                .toList();
    }
}

package io.pharos.client.message;

import io.pharos.client.internal.ClientProperties;
import io.pharos.protocol.internal.lifetime.TimeToLive;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.internal.message.UnlimitedChecks;
import io.pharos.protocol.internal.priority.Priorities;
import io.pharos.protocol.internal.timer.TimerNames;
import java.util.Set;

/** Property names that brokers and clients interpret, and that applications therefore cannot set. */
final class SystemProperties {
    static final Set<String> NAMES = Set.of(
            "KEYS",
            "TAGS",
            "WAIT",
            "DELAY",
            "UNIQ_KEY",
            "RETRY_TOPIC",
            "REAL_TOPIC",
            "REAL_QID",
            "TRAN_MSG",
            "PGROUP",
            "ORIGIN_MESSAGE_ID",
            "MSG_REGION",
            "TRACE_ON",
            "CLUSTER",
            "POP_CK",
            "MIN_OFFSET",
            "MAX_OFFSET",
            "RECONSUME_TIME",
            "MAX_RECONSUME_TIMES",
            "CONSUME_START_TIME",
            "TIMER_DELAY_SEC",
            "TIMER_DELAY_MS",
            "TIMER_DELIVER_MS",
            "INNER_MULTI_DISPATCH",
            "INNER_NUM",
            "INNER_BASE",
            ClientProperties.ORDERING_KEY);

    /** Brokers and clients add these to timed and transactional messages. */
    static final Set<String> ADDED = Set.of(
            "TIMER_OUT_MS",
            "TIMER_ENQUEUE_MS",
            "TIMER_DEQUEUE_MS",
            TimerNames.PROPERTY,
            TimerNames.FORMER_NAME,
            TimerNames.ARRIVAL,
            "__transactionId__",
            "TRANSACTION_CHECK_TIMES",
            ClientProperties.TRANSACTION_DATABASE,
            UnlimitedChecks.PROPERTY,
            ClientProperties.REMAINING_DELAY,
            TimeToLive.APPLIED,
            TimeToLive.START,
            LiteTopics.PROPERTY,
            LiteTopics.OFFSET);

    /** Applications see these, but they describe one message and not those that are made from it. */
    static final Set<String> NOT_INHERITED = Set.of(Priorities.PROPERTY, ReceivedMessage.FAILURE_CAUSE);

    private SystemProperties() {}
}

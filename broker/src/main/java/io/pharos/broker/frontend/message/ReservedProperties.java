package io.pharos.broker.frontend.message;

import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.internal.lifetime.TimeToLive;
import io.pharos.protocol.internal.lite.LiteTopics;
import java.util.Set;

/** Property names that the broker interprets. */
public final class ReservedProperties {
    public static final String MESSAGE_GROUP = PopMode.ORDERING_KEY;
    public static final String BORN_HOST = "__BORNHOST";
    public static final String TRACE_CONTEXT = "TRACE_CONTEXT";

    /** Source: Apache RocketMQ's {@code MessageConst.STRING_HASH_SET}. */
    private static final Set<String> RESERVED = Set.of("""
            1ST_POP_TIME ARRIVE_TIME BORN_TIMESTAMP BUYER_ID CLUSTER CONSUME_START_TIME CORRECTION_FLAG CORRELATION_ID DELAY
            DLQ_ORIGIN_MESSAGE_ID DLQ_ORIGIN_TOPIC DUP_INFO EXTEND_UNIQ_INFO INNER_MULTI_QUEUE_OFFSET INSTANCE_ID KEYS
            MAX_OFFSET MAX_RECONSUME_TIMES MIN_OFFSET MQ2_FLAG MSG_REGION MSG_TYPE ORIGIN_GROUP ORIGIN_MESSAGE_ID PGROUP
            POP_CK POP_CK_OFFSET PUSH_REPLY_TIME REAL_QID REAL_TOPIC RECONSUME_TIME REPLY_TO_CLIENT RETRY_TOPIC TAGS
            TIMER_DELAY_LEVEL TIMER_DELAY_MS TIMER_DELAY_SEC TIMER_DELIVER_MS TIMER_DEL_UNIQKEY TIMER_DEQUEUE_MS
            TIMER_ENQUEUE_MS TIMER_OUT_MS TIMER_ROLL_TIMES TRACE_ON TRANSFER_FLAG TRAN_MSG TRAN_PREPARED_QUEUE_OFFSET TTL
            UNIQ_KEY WAIT _SYS_MSG_PRIORITY_ __BORNHOST __CRC32# __LITE_TOPIC""".split("\\s+", -1));

    private ReservedProperties() {}

    /** Whether clients cannot set it as a user property. */
    public static boolean isReserved(String name) {
        return RESERVED.contains(name) || name.equals(LiteTopics.DISPATCH);
    }

    /** Whether clients do not receive it as a user property. */
    public static boolean isHidden(String name) {
        return isReserved(name)
                || name.equals(MESSAGE_GROUP)
                || name.equals(TRACE_CONTEXT)
                || name.equals(TimeToLive.APPLIED)
                || name.equals(TimeToLive.START);
    }
}

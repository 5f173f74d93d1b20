package io.pharos.broker.core.message;

import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.SysFlag;

/** The names in the stored records of transactions. Source: Apache RocketMQ's {@code TransactionalMessageBridge}. */
public final class TransactionFormat {
    /** Holds the half messages, in queue 0. */
    public static final String HALF_TOPIC = "RMQ_SYS_TRANS_HALF_TOPIC";

    /** Holds op records, which list the queue offsets of ended half messages. */
    public static final String OP_TOPIC = "RMQ_SYS_TRANS_OP_HALF_TOPIC";

    /** Holds the half messages that no producer decided in time. */
    public static final String DISCARD_TOPIC = "TRANS_CHECK_MAX_TIME_TOPIC";

    /** Its consumer offsets in the half and op topics tell Apache RocketMQ where to resume. */
    public static final String GROUP = "CID_RMQ_SYS_TRANS";

    private TransactionFormat() {}

    /** Whether a system flag marks a half message. */
    public static boolean isPrepared(int sysFlag) {
        return (sysFlag & SysFlag.TRANSACTION) == SysFlag.PREPARED;
    }

    /** Whether a producer sent a message as a half message. */
    public static boolean isHalf(String properties, int sysFlag) {
        return isPrepared(sysFlag) || Boolean.parseBoolean(MessageProperties.get(properties, MessageProperties.HALF));
    }
}

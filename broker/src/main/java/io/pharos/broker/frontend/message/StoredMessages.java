package io.pharos.broker.frontend.message;

import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.SysFlag;

/** What consumers learn of a stored record, whatever their protocol. */
public final class StoredMessages {
    private StoredMessages() {}

    /** The producer's id for it, or else its position. */
    public static String idOf(MessageRecord record) {
        String id = MessageProperties.get(record.properties(), MessageProperties.UNIQUE_KEY);
        return id == null || id.isEmpty() ? MessageId.text(record.storeHost(), record.physicalOffset()) : id;
    }

    /** 1 for its first delivery. */
    public static int attemptOf(MessageRecord record) {
        return Math.max(0, Math.min(record.reconsumeTimes(), Integer.MAX_VALUE - 1)) + 1;
    }

    /** Whether its producer has compressed the body. */
    public static boolean isCompressed(MessageRecord record) {
        return (record.sysFlag() & SysFlag.COMPRESSED) != 0;
    }
}

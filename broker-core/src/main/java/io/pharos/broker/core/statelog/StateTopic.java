package io.pharos.broker.core.statelog;

import io.pharos.protocol.message.MessageRecord;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Distinguishes the broker's state records from messages. Clients must never receive the former. */
public final class StateTopic {
    private StateTopic() {}

    /** Whether a record is an intact state record of a component. */
    public static boolean isOf(StateComponent component, MessageRecord record) {
        return changeOf(component.name(), record) != null;
    }

    /** The change in an intact state record of a component; null for any other record. */
    public static @Nullable ByteBuffer changeOf(String component, MessageRecord record) {
        if (!StateRecord.is(record, record.topic()) || !record.bodyIsIntact()) {
            return null;
        }
        StateRecord state = StateRecord.decode(record);
        return state.component().equals(component) ? state.change() : null;
    }

    public static boolean holds(MessageRecord record) {
        return record.topic().equals(StateRecord.TOPIC);
    }
}

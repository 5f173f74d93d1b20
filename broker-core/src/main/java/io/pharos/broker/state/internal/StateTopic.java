package io.pharos.broker.state.internal;

import io.pharos.protocol.message.MessageRecord;

/** Distinguishes the broker's state records from messages. Clients must never receive the former. */
public final class StateTopic {
    private StateTopic() {}

    /** Whether a record is an intact state record of a component. */
    public static boolean isOf(StateComponent component, MessageRecord record) {
        return StateRecord.is(record, record.topic())
                && record.bodyIsIntact()
                && StateRecord.decode(record).component().equals(component.name());
    }

    public static boolean holds(MessageRecord record) {
        return record.topic().equals(StateRecord.TOPIC);
    }
}

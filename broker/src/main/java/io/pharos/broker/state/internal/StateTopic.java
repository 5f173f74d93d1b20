package io.pharos.broker.state.internal;

import io.pharos.protocol.message.MessageRecord;

/** Tells the broker's state records from messages. Clients must never receive the former. */
public final class StateTopic {
    private StateTopic() {}

    public static boolean holds(MessageRecord record) {
        return record.topic().equals(StateRecord.TOPIC);
    }
}

package io.pharos.client.consumer;

import io.pharos.client.message.ReceivedMessage;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.message.MessageRecord;

/** Internal; gives producers the message view that consumers use. */
public final class RecordMessages {
    private RecordMessages() {}

    /** A view of a record, which must not change afterwards. */
    public static ReceivedMessage of(MessageRecord record, MessageQueue queue) {
        return new PulledMessage(record, queue.topic(), queue, 0);
    }
}

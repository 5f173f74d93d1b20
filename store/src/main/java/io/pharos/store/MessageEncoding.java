package io.pharos.store;

import io.pharos.protocol.message.Message;
import io.pharos.store.internal.log.PendingRecords;
import io.pharos.store.internal.log.RecordEncoder;
import java.util.ArrayList;
import java.util.List;

/** Prepares messages for an append, before the log is locked. */
final class MessageEncoding {
    private MessageEncoding() {}

    /** Throws {@link StoreRefused} if one of the messages fits no record. */
    static PendingRecords of(List<Message> messages, StoreSettings settings) {
        List<RecordEncoder> encoders = new ArrayList<>(messages.size());
        for (Message message : messages) {
            RecordEncoder encoder = RecordEncoder.of(message, settings.storeHost(), settings.delays());
            String problem = encoder.problem(settings.longestRecord());
            if (problem != null) {
                throw new StoreRefused(StoreRefused.Reason.ILLEGAL, "the message was not stored: " + problem);
            }
            encoders.add(encoder);
        }
        return PendingRecords.of(encoders);
    }
}

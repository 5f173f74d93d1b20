package io.pharos.store;

import io.pharos.protocol.internal.message.InnerBatch;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.SysFlag;
import io.pharos.store.batch.BatchPacker;
import io.pharos.store.batch.BatchPolicy;
import io.pharos.store.batch.PlainBatch;
import io.pharos.store.batch.SentBatch;
import io.pharos.store.batch.StoredBody;
import io.pharos.store.log.PendingRecords;
import io.pharos.store.log.RecordEncoder;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Prepares messages for an append, before the log is locked. Methods throw {@link StoreRefused} for an invalid one. */
record MessageEncoding(StoreSettings settings, BatchPolicy policy) {
    /** A record for each message. */
    PendingRecords singles(List<Message> messages) {
        return PendingRecords.of(
                encode(messages, policy.isBatched(messages.get(0).topic())));
    }

    /** A producer's batch, which a batch topic stores in as few records as possible. */
    PendingRecords batch(List<Message> messages, @Nullable SentBatch sent) {
        if (messages.size() == 1 || !policy.isBatched(messages.get(0).topic())) {
            return singles(messages);
        }
        List<RecordEncoder> records = BatchPacker.pack(encode(messages, true), sent, settings.storeHost());
        policy.beforeBatch();
        return PendingRecords.of(records);
    }

    /** See {@link PlainBatch}; null for any other batch. */
    @Nullable
    PendingRecords plainBatch(Message batch, @Nullable StoredBody asSent, List<String> specialNames) {
        if (!policy.isBatched(batch.topic())) {
            return PlainBatch.of(batch, settings.storeHost(), specialNames);
        }
        PendingRecords packed = PlainBatch.packed(batch, asSent, settings.storeHost(), specialNames);
        if (packed != null) {
            policy.beforeBatch();
        }
        return packed;
    }

    private List<RecordEncoder> encode(List<Message> messages, boolean isBatched) {
        List<RecordEncoder> encoders = new ArrayList<>(messages.size());
        for (Message message : messages) {
            RecordEncoder encoder =
                    RecordEncoder.of(marked(message, isBatched), settings.storeHost(), settings.delays());
            String problem = encoder.problem(settings.longestRecord());
            if (problem != null) {
                throw new StoreRefused(StoreRefused.Reason.ILLEGAL, "the message was not stored: " + problem);
            }
            encoders.add(encoder);
        }
        return encoders;
    }

    /** Every record of a batch topic has its flag, and a copy in another topic, such as a retry, loses it. */
    private static Message marked(Message message, boolean isBatched) {
        int sysFlag = isBatched
                ? (message.sysFlag() & ~InnerBatch.FLAGS) | SysFlag.INNER_BATCH
                : message.sysFlag() & ~SysFlag.INNER_BATCH;
        return sysFlag == message.sysFlag()
                ? message
                : new Message(
                        message.topic(),
                        message.queueId(),
                        message.flag(),
                        sysFlag,
                        message.bornMillis(),
                        message.bornHost(),
                        message.reconsumeTimes(),
                        message.preparedOffset(),
                        message.properties(),
                        message.body());
    }
}

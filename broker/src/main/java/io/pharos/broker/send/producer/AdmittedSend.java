package io.pharos.broker.send.producer;

import io.pharos.broker.client.stats.SendObserver;
import io.pharos.broker.core.message.Send;
import io.pharos.broker.core.message.SendStage;
import io.pharos.broker.core.message.SendStages;
import io.pharos.broker.core.message.StoreResponses;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.internal.message.TopicType;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.store.Appended;
import io.pharos.store.batch.SentBatch;
import org.jspecify.annotations.Nullable;

/**
 * Builds the response to one send. It lives until then, so only {@code packed} may refer to decompressed bytes.
 *
 * @param target what the response names
 * @param bodyBytes the size of the body before a batch was compressed
 */
record AdmittedSend(
        SendMessage request,
        TopicConfig topic,
        Target target,
        int bodyBytes,
        @Nullable SentBatch packed,
        SendSettings settings,
        SendObserver observer,
        SendStages stages)
        implements Send {
    /** The queue of the first message, and the unique key of a single one. */
    record Target(String topic, int queueId, @Nullable String uniqueKey) {}

    @Override
    public boolean waitsForStore() {
        return !"false".equals(MessageProperties.get(request.properties(), MessageProperties.WAIT));
    }

    @Override
    public boolean isTransactional() {
        return stages.defer(SendStage.Deferral.TRANSACTIONAL, request.properties(), request.sysFlag());
    }

    @Override
    public String messageId(long physicalOffset) {
        return MessageId.text(settings.host(), physicalOffset);
    }

    @Override
    public SendMessage.Answer header(
            String messageIds, int queueId, long queueOffset, @Nullable String key, @Nullable String recallHandle) {
        return new SendMessage.Answer(
                messageIds, queueId, queueOffset, key, settings.region(), settings.traceOn(), recallHandle);
    }

    @Override
    public Reply stored(Appended appended, @Nullable String recallHandle) {
        observer.stored(target.topic(), target.queueId(), appended.count(), bodyBytes);
        observer.appended(target.topic(), request.properties(), appended.count(), appended.unpackedBytes());
        String id = messageId(appended.physicalOffset(0));
        if (appended.count() > 1 && request.flag() != SendMessage.FIRST_ID_ONLY) {
            StringBuilder ids = new StringBuilder(id);
            for (int i = 1; i < appended.count(); i++) {
                ids.append(',').append(messageId(appended.physicalOffset(i)));
            }
            id = ids.toString();
        }
        SendMessage.Answer header =
                header(id, target.queueId(), appended.queueOffset(), target.uniqueKey(), recallHandle);
        int code = StoreResponses.codeOf(appended);
        return new Reply(code, StoreResponses.remarkOf(code), fieldsOf(header), Command.NO_BODY);
    }

    private ExtFields fieldsOf(SendMessage.Answer header) {
        if (!TopicType.isBatched(topic)) {
            return header.toExt();
        }
        ExtFields.Builder all = ExtFields.builder();
        header.toExt().forEach(all::put);
        return all.put(TopicType.RESPONSE_FIELD, true).build();
    }
}

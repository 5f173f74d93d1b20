package io.pharos.client.producer;

import io.pharos.client.message.SendReceipt;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.extension.Deduplication;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.internal.lifetime.TimeToLive;
import io.pharos.protocol.internal.message.TopicType;
import io.pharos.protocol.internal.timer.TimerNames;
import java.util.List;

/**
 * A successful send response.
 *
 * @param isDeduplicated whether the topic has a deduplication window on that broker
 * @param isBatchTopic whether that broker accepts packed batches for the topic
 * @param replacedTimer whether the message has replaced a pending timer
 * @param receipts one for each message if any was a duplicate; otherwise empty
 * @param offsetIds of the messages; empty unless a trace record needs them
 */
record Acknowledgement(
        SendMessage.Answer answer,
        boolean isDeduplicated,
        boolean isBatchTopic,
        boolean replacedTimer,
        boolean appliesTimeToLive,
        List<Deduplication.Receipt> receipts,
        List<String> offsetIds) {

    static Acknowledgement of(ExtFields fields, int messages, boolean isTraced) {
        List<Deduplication.Receipt> receipts = Deduplication.decodeReceipts(fields);
        if (!receipts.isEmpty() && receipts.size() != messages) {
            throw new IllegalArgumentException(
                    "the response has " + receipts.size() + " receipts for " + messages + " messages");
        }
        SendMessage.Answer answer = SendMessage.Answer.from(fields);
        return new Acknowledgement(
                answer,
                fields.get(Deduplication.WINDOW_FIELD) != null,
                fields.get(TopicType.RESPONSE_FIELD) != null,
                "true".equals(fields.get(TimerNames.REPLACED_FIELD)),
                fields.get(TimeToLive.APPLIED_FIELD) != null,
                receipts,
                isTraced ? List.of(answer.msgId().split(",", -1)) : List.of());
    }

    /** Where a message of the request was first stored. */
    SendReceipt firstReceipt(int index, String sentId, MessageQueue sentTo) {
        Deduplication.Receipt first = receipts.get(index);
        return new SendReceipt(
                first.uniqueKey().isEmpty() ? sentId : first.uniqueKey(),
                new MessageQueue(sentTo.topic(), sentTo.brokerName(), first.queueId()),
                first.queueOffset(),
                answer.recallHandle());
    }
}

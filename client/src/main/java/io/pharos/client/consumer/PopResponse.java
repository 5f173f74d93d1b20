package io.pharos.client.consumer;

import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.PopLiteMessage;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.PopReceipt;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.internal.keys.KeyRuns;
import io.pharos.protocol.internal.message.InnerBatch;
import io.pharos.protocol.internal.pull.BulkPop;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.Records;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The decoded messages of a successful pop.
 *
 * @param unwanted those whose tag only has the hash of a wanted one
 * @param hasPackedBatch whether Apache RocketMQ has returned a whole batch, which cannot be acknowledged in parts
 */
record PopResponse(List<PoppedMessage> wanted, List<PoppedMessage> unwanted, boolean hasPackedBatch) {
    /** {@code topic} is the application's name for it. {@code liteGroup} is the consumer group of a lite pop, and else null. */
    static PopResponse decode(
            Command response, String topic, String broker, Subscription subscription, @Nullable String liteGroup) {
        PopMessage.Answer answer = PopMessage.Answer.from(response.ext());
        boolean isBulk = BulkPop.isServed(response.ext());
        List<PoppedMessage> messages = new ArrayList<>();
        List<PoppedMessage> unwanted = new ArrayList<>(0);
        IntPredicate isLastAttempt = BulkPop.lastAttempts(response.ext());
        for (MessageRecord record : Records.of(response.body())) {
            if (InnerBatch.isBatch(record.sysFlag())) {
                return new PopResponse(List.of(), unwanted, true);
            }
            PopReceipt receipt;
            if (liteGroup != null) {
                receipt = PopLiteMessage.Answer.from(response.ext())
                        .ack(liteGroup, record, broker)
                        .receipt();
            } else {
                receipt = isBulk ? BulkPop.receipt(answer, record, broker) : answer.receipt(record, broker);
            }
            MessageQueue queue = new MessageQueue(topic, broker, record.queueId());
            PoppedMessage popped = new PoppedMessage(
                    new PulledMessage(record, topic, queue, 0),
                    subscription.topic(),
                    receipt,
                    isBulk,
                    isLastAttempt.test(messages.size()));
            messages.add(popped);
            if (!PullResult.matches(record, subscription.tags())) {
                unwanted.add(popped);
            }
        }
        for (List<Integer> positions : KeyRuns.decode(response.ext())) {
            List<PoppedMessage> run = positions.stream()
                    .map(messages::get)
                    .filter(popped -> !unwanted.contains(popped))
                    .toList();
            run.forEach(popped -> popped.setRun(run));
        }
        messages.removeAll(unwanted);
        return new PopResponse(messages, unwanted, false);
    }
}

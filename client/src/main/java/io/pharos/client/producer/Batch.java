package io.pharos.client.producer;

import io.pharos.client.message.SendReceipt;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.message.MessageProperties;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The messages of one send request. */
final class Batch {
    /** The topic whose settings brokers copy when a send creates a topic. */
    static final String TEMPLATE_TOPIC = "TBW102";

    static final int NEW_TOPIC_QUEUES = 4;

    private static final String BATCH_PROPERTIES = MessageProperties.format(Map.of(MessageProperties.WAIT, "true"));

    final List<PendingSend> sends;
    final Lane lane;
    final MessageQueue queue;
    final BrokerWindow broker;
    final long startNanos;
    final int bytes;

    Batch(List<PendingSend> sends, Lane lane, MessageQueue queue, BrokerWindow broker, long startNanos) {
        this.sends = sends;
        this.lane = lane;
        this.queue = queue;
        this.broker = broker;
        this.startNanos = startNanos;
        int total = 0;
        for (PendingSend send : sends) {
            total += send.message.wireBytes();
        }
        bytes = total;
    }

    SendMessage toRequest(ProducerSettings settings) {
        EncodedMessage first = sends.get(0).message;
        boolean single = sends.size() == 1;
        // A topic that is its own template cannot be created.
        String template = settings.autoCreateTopics() ? TEMPLATE_TOPIC : queue.topic();
        String properties = single ? first.properties() : BATCH_PROPERTIES;
        return new SendMessage(
                single ? SendMessage.Form.SHORT : SendMessage.Form.BATCH,
                settings.group(),
                queue.topic(),
                template,
                NEW_TOPIC_QUEUES,
                queue.queueId(),
                first.sysFlag(),
                first.bornMillis(),
                single || sends.get(0).observed != null ? 0 : SendMessage.FIRST_ID_ONLY,
                properties,
                0,
                false,
                null,
                !single,
                single ? first.body() : body());
    }

    private ByteBuffer body() {
        ByteBuffer body = ByteBuffer.allocate(bytes);
        for (PendingSend send : sends) {
            body.put(send.message.entry());
        }
        return body.flip();
    }

    private static SendMessage.Answer withOffsetId(SendMessage.Answer all, String offsetId) {
        return new SendMessage.Answer(
                offsetId,
                all.queueId(),
                all.queueOffset(),
                all.transactionId(),
                all.region(),
                all.traceOn(),
                all.recallHandle());
    }

    /** Gives a receipt to each message that has not expired meanwhile, and returns those messages. */
    List<PendingSend> acknowledge(String topic, Acknowledgement acknowledgement) {
        SendMessage.Answer response = acknowledgement.answer();
        int queueId = sends.get(0).message.prioritized() ? response.queueId() : queue.queueId();
        MessageQueue stored = new MessageQueue(topic, queue.brokerName(), queueId);
        // Only a trace record needs each message's own offset id.
        List<String> offsetIds = sends.get(0).observed == null
                ? List.of()
                : List.of(response.msgId().split(",", -1));
        List<PendingSend> acknowledged = new ArrayList<>(sends.size());
        for (int i = 0; i < sends.size(); i++) {
            PendingSend send = sends.get(i);
            if (!send.finished) {
                send.receipt = acknowledgement.receipts().isEmpty()
                        ? new SendReceipt(
                                send.message.id(),
                                stored,
                                send.message.delayed() ? -1 : response.queueOffset() + i,
                                response.recallHandle())
                        : acknowledgement.firstReceipt(i, send.message.id(), stored);
                send.response = offsetIds.size() == sends.size() ? withOffsetId(response, offsetIds.get(i)) : response;
                send.storedAt = broker.address;
                acknowledged.add(send);
            }
        }
        return acknowledged;
    }
}

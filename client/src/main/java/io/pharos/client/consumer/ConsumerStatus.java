package io.pharos.client.consumer;

import com.fasterxml.jackson.core.JsonGenerator;
import io.pharos.protocol.broker.GetConsumerRunningInfo;
import io.pharos.protocol.broker.GetConsumerStatus;
import io.pharos.protocol.broker.JsonObjectKeys;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/** Encodes a consumer's state for {@code mqadmin} and dashboards. Call it under the consumer's lock. */
final class ConsumerStatus {
    private ConsumerStatus() {}

    /** The response to {@link GetConsumerStatus}. */
    static byte[] offsets(ConsumerContext context, String topic) {
        Map<MessageQueue, AssignedQueue> queues = new TreeMap<>(context.queues);
        queues.keySet().removeIf(queue -> !queue.topic().equals(topic));
        return Json.write(json -> {
            json.writeStartObject();
            json.writeFieldName("messageQueueTable");
            JsonObjectKeys.write(
                    json, queues, (out, id) -> id.write(out), (out, queue) -> out.writeNumber(queue.consumedOffset()));
            json.writeEndObject();
        });
    }

    /** The response to {@link GetConsumerRunningInfo}. */
    static byte[] runningInfo(ConsumerContext context) {
        ConsumerSettings settings = context.settings;
        return Json.write(json -> {
            json.writeStartObject();
            json.writeFieldName("mqTable");
            JsonObjectKeys.write(json, context.queues, (out, id) -> id.write(out), ConsumerStatus::writeQueue);
            json.writeObjectFieldStart("properties");
            json.writeStringField("consumerGroup", settings.group());
            json.writeStringField("PROP_CONSUME_TYPE", settings.membership().consumeType());
            json.writeStringField(
                    "PROP_CONSUMEORDERLY", Boolean.toString(settings.mode() == ConsumerSettings.Mode.ORDERED));
            json.writeStringField("PROP_CONSUMER_START_TIMESTAMP", Long.toString(context.startMillis));
            json.writeEndObject();
            json.writeArrayFieldStart("subscriptionSet");
            for (Subscription subscription : settings.subscriptions().values()) {
                subscription.write(json);
            }
            json.writeEndArray();
            json.writeEndObject();
        });
    }

    private static void writeQueue(JsonGenerator json, AssignedQueue queue) throws IOException {
        json.writeStartObject();
        json.writeNumberField("cachedMsgCount", queue.bufferedMessages());
        json.writeNumberField("cachedMsgSizeInMiB", queue.bufferedBytes() >> 20);
        json.writeNumberField("commitOffset", queue.consumedOffset());
        json.writeBooleanField("droped", queue.revoked); // Spelled so on the wire.
        json.writeBooleanField("locked", queue.locked);
        json.writeEndObject();
    }
}

package io.pharos.protocol.broker;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import io.pharos.protocol.json.Json;
import java.io.IOException;
import java.util.Comparator;

/**
 * A queue of a topic on a broker. Queues sort by topic, broker name and queue id, as in Apache RocketMQ's queue
 * allocation.
 *
 * @param topic its name
 * @param brokerName of the broker group that has the queue
 * @param queueId 0 or more
 */
public record MessageQueue(String topic, String brokerName, int queueId) implements Comparable<MessageQueue> {
    private static final String WHAT = "message queue";
    private static final Comparator<MessageQueue> ORDER = Comparator.comparing(MessageQueue::topic)
            .thenComparing(MessageQueue::brokerName)
            .thenComparingInt(MessageQueue::queueId);

    @Override
    public int compareTo(MessageQueue other) {
        return ORDER.compare(this, other);
    }

    /** Writes this object as a nested JSON value. */
    public void write(JsonGenerator json) throws IOException {
        json.writeStartObject();
        json.writeStringField("brokerName", brokerName);
        json.writeNumberField("queueId", queueId);
        json.writeStringField("topic", topic);
        json.writeEndObject();
    }

    /** Reads a nested JSON value. Rejects it if the topic or broker name is missing or longer than 512 characters. */
    public static MessageQueue read(JsonParser json) throws IOException {
        String[] names = new String[2];
        int[] queueId = new int[1];
        Json.object(WHAT, json, (name, value) -> {
            switch (name) {
                case "topic" -> names[0] = BoundedText.name(WHAT, name, value);
                case "brokerName" -> names[1] = BoundedText.name(WHAT, name, value);
                case "queueId" -> queueId[0] = Json.integer(WHAT, value);
                default -> value.skipChildren();
            }
        });
        if (names[0] == null || names[1] == null) {
            throw Json.refused(WHAT, "it must have topic and brokerName");
        }
        return new MessageQueue(names[0], names[1], queueId[0]);
    }
}

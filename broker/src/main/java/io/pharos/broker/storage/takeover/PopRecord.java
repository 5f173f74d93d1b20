package io.pharos.broker.storage.takeover;

import com.fasterxml.jackson.core.JsonParser;
import io.pharos.protocol.json.Json;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A pop checkpoint or acknowledgement of the revive topic. Both give the same key for one delivery of a message. Source:
 * Apache RocketMQ's {@code PopCheckPoint}, {@code AckMsg} and {@code BatchAckMsg}.
 */
final class PopRecord {
    static final String REVIVE_PREFIX = "rmq_sys_REVIVE_LOG_";

    /** This group stores the last offset that it finished, not the next one. */
    static final String REVIVE_GROUP = "CID_RMQ_SYS_REVIVE_GROUP";

    private static final String WHAT = "pop record";

    private String topic = "";
    private String group = "";
    private String broker = "";
    private long queueId;
    private long invisibleMillis;
    private long popMillis;
    private long startOffset;
    private long ackOffset;
    private int count;
    private int ackedBits;
    private final List<Long> offsetDeltas = new ArrayList<>();
    private final List<Long> ackOffsets = new ArrayList<>();

    private PopRecord() {}

    static boolean isCheckpoint(MessageRecord record) {
        return "ck".equals(MessageProperties.get(record.properties(), MessageProperties.TAGS));
    }

    static PopRecord decode(ByteBuffer body) {
        return Json.read(WHAT, body, json -> {
            PopRecord record = new PopRecord();
            Json.object(WHAT, json, record::read);
            return record;
        });
    }

    private void read(String name, JsonParser value) throws IOException {
        switch (name) {
            case "t" -> topic = String.valueOf(Json.text(value));
            case "c" -> group = String.valueOf(Json.text(value));
            case "bn" -> broker = Objects.requireNonNullElse(Json.text(value), "");
            case "it" -> invisibleMillis = Json.number(WHAT, value);
            case "q" -> queueId = Json.number(WHAT, value);
            case "pt" -> popMillis = Json.number(WHAT, value);
            case "so" -> startOffset = Json.number(WHAT, value);
            case "ao" -> ackOffset = Json.number(WHAT, value);
            case "n" -> count = Json.integer(WHAT, value);
            case "bm" -> ackedBits = Json.integer(WHAT, value);
            case "d" -> Json.list(WHAT, value, element -> offsetDeltas.add(Json.number(WHAT, element)));
            case "aol" -> Json.list(WHAT, value, element -> ackOffsets.add(Json.number(WHAT, element)));
            default -> value.skipChildren();
        }
    }

    long popMillis() {
        return popMillis;
    }

    String topicAndGroup() {
        return topic + "@" + group;
    }

    /** Keys of a checkpoint's messages that were unacknowledged when it was written. */
    Stream<String> delivered() {
        return deliveredOffsets().mapToObj(this::key);
    }

    LongStream deliveredOffsets() {
        return IntStream.range(0, Math.min(count, Integer.SIZE))
                .filter(i -> (ackedBits & (1 << i)) == 0)
                .mapToLong(i -> startOffset + (i < offsetDeltas.size() ? offsetDeltas.get(i) : i));
    }

    /** One of a checkpoint's messages. */
    ApachePops.Pop popAt(long offset) {
        return new ApachePops.Pop(group, topic, (int) queueId, offset, popMillis + invisibleMillis);
    }

    /** The body of the acknowledgement of one of a checkpoint's messages. */
    byte[] acknowledgement(long offset) {
        return Json.write(json -> {
            json.writeStartObject();
            json.writeNumberField("ao", offset);
            json.writeNumberField("so", startOffset);
            json.writeStringField("c", group);
            json.writeStringField("t", topic);
            json.writeNumberField("q", queueId);
            json.writeNumberField("pt", popMillis);
            json.writeStringField("bn", broker);
            json.writeEndObject();
        });
    }

    /** Keys of an acknowledgement's messages. */
    Stream<String> acknowledged() {
        return (ackOffsets.isEmpty() ? Stream.of(ackOffset) : ackOffsets.stream()).map(this::key);
    }

    String key(long offset) {
        return topicAndGroup() + "@" + queueId + "@" + popMillis + "@" + offset;
    }
}

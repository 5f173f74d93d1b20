package io.pharos.protocol.internal.trace;

import io.pharos.protocol.message.MessageProperties;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One record of a trace message, as its fields. Byte 1 separates fields, byte 2 ends a record, and nothing is escaped.
 * Source: Apache RocketMQ's {@code TraceDataEncoder}.
 */
public record TraceRecord(List<String> fields) {
    public static final String DEFAULT_TOPIC = "RMQ_SYS_TRACE_TOPIC";

    private static final int MAX_FIELD_CHARS = 256;

    /** A record type, with the positions of its fields; -1 where it has none. */
    public enum Type {
        PUB("Pub", 13, 1, 3, 4, 5, 7),
        SUB_BEFORE("SubBefore", 7, 1, 3, -1, 5, 7),
        SUB_AFTER("SubAfter", 5, 7, 8, -1, 2, 5),
        END_TRANSACTION("EndTransaction", 13, 1, 3, 4, 5, 7),
        RECALL("Recall", 7, 1, 3, 4, 5, -1);

        private final String text;
        private final int minFields;

        private final int time;
        private final int group;
        private final int topic;
        private final int messageId;
        private final int keys;

        Type(String text, int minFields, int time, int group, int topic, int messageId, int keys) {
            this.text = text;
            this.minFields = minFields;
            this.time = time;
            this.group = group;
            this.topic = topic;
            this.messageId = messageId;
            this.keys = keys;
        }
    }

    /** The {@code msgType} of a record. */
    public enum MessageType {
        NORMAL(0),
        HALF(1),
        COMMIT(2),
        DELAYED(3),
        ORDERED(4);

        private final int code;

        MessageType(int code) {
            this.code = code;
        }
    }

    /**
     * What the records of one message have in common.
     *
     * @param group of producers or consumers
     * @param keys separated by spaces
     */
    public record Subject(String region, String group, String topic, String messageId, String tag, String keys) {

        /** A successful send. */
        public TraceRecord sent(
                long millis, String broker, int bodyBytes, long costMillis, MessageType type, String offsetId) {
            return of(
                    Type.PUB,
                    millis,
                    region,
                    group,
                    topic,
                    messageId,
                    tag,
                    keys,
                    broker,
                    bodyBytes,
                    asInt(costMillis),
                    type.code,
                    offsetId,
                    true);
        }

        /** A delivery to a consumer. The request id pairs it with its {@link #processed}. */
        public TraceRecord received(long millis, String requestId, int retries) {
            return of(
                    Type.SUB_BEFORE,
                    millis,
                    region,
                    group,
                    requestId,
                    messageId,
                    retries,
                    keys.isEmpty() ? "null" : keys);
        }

        public TraceRecord processed(long millis, String requestId, long costMillis, boolean success) {
            return of(
                    Type.SUB_AFTER,
                    requestId,
                    messageId,
                    asInt(costMillis),
                    success,
                    keys,
                    success ? 0 : 4,
                    millis,
                    group);
        }

        public TraceRecord ended(long millis, String broker, boolean commit, boolean fromCheck) {
            return of(
                    Type.END_TRANSACTION,
                    millis,
                    region,
                    group,
                    topic,
                    messageId,
                    tag,
                    keys,
                    broker,
                    MessageType.COMMIT.code,
                    messageId,
                    commit ? "COMMIT_MESSAGE" : "ROLLBACK_MESSAGE",
                    fromCheck);
        }

        private static int asInt(long millis) {
            return (int) Math.max(0, Math.min(millis, Integer.MAX_VALUE));
        }
    }

    public TraceRecord {
        fields = List.copyOf(fields);
    }

    private static TraceRecord of(Type type, Object... values) {
        List<String> fields = new ArrayList<>(values.length + 1);
        fields.add(type.text);
        for (Object value : values) {
            String text = value.toString();
            fields.add(text.substring(0, Math.min(text.length(), MAX_FIELD_CHARS))
                    .replace('\0', ' ')
                    .replace(MessageProperties.BETWEEN, ' ')
                    .replace(MessageProperties.END, ' '));
        }
        return new TraceRecord(fields);
    }

    /** The records of a body, including malformed ones. */
    public static List<TraceRecord> parse(String body) {
        return Stream.of(body.split(String.valueOf(MessageProperties.END), -1))
                .filter(text -> !text.isEmpty())
                .map(text -> new TraceRecord(List.of(text.split(String.valueOf(MessageProperties.BETWEEN), -1))))
                .toList();
    }

    public String text() {
        return String.join(String.valueOf(MessageProperties.BETWEEN), fields) + MessageProperties.END;
    }

    /** Null if the record is malformed. */
    public @Nullable Type type() {
        for (Type type : Type.values()) {
            if (type.text.equals(field(0)) && fields.size() >= type.minFields) {
                String time = field(type.time);
                // Old clients write a SubAfter without a time.
                return isTime(time) || (type == Type.SUB_AFTER && time.isEmpty()) ? type : null;
            }
        }
        return null;
    }

    private static boolean isTime(String text) {
        return !text.isEmpty() && text.length() <= 14 && text.chars().allMatch(digit -> digit >= '0' && digit <= '9');
    }

    /** Empty if the record has no such field. */
    public String field(int position) {
        return position < 0 || position >= fields.size() ? "" : fields.get(position);
    }

    private String field(ToIntFunction<Type> position) {
        Type type = type();
        return type == null ? "" : field(position.applyAsInt(type));
    }

    /** By the client's clock; -1 if the record has no time. */
    public long millis() {
        String time = field(type -> type.time);
        return time.isEmpty() ? -1 : Long.parseLong(time);
    }

    public String group() {
        return field(type -> type.group);
    }

    /** Empty in a consumer's record. */
    public String topic() {
        return field(type -> type.topic);
    }

    public String messageId() {
        return field(type -> type.messageId);
    }

    public List<String> keys() {
        return Stream.of(field(type -> type.keys).split(" ", -1))
                .filter(key -> !key.isEmpty() && !key.equals("null"))
                .toList();
    }
}

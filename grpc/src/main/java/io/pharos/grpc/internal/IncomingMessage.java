package io.pharos.grpc.internal;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Encoding;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.SystemProperties;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.extension.Deduplication;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.internal.priority.Priorities;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.SysFlag;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A checked message of a producer, in the broker's terms. The limits are those of Apache RocketMQ's proxy.
 *
 * @param properties as they are stored
 */
record IncomingMessage(Message message, MessageType type, String properties) {
    private static final int MAX_USER_PROPERTIES = 128;
    private static final int MAX_PROPERTY_BYTES = 16 * 1024;
    private static final int MAX_GROUP_BYTES = 63;
    private static final long MAX_RECOVERY_SECONDS = 3_600;

    static IncomingMessage of(Message message, long maxBodyBytes) {
        int bodyBytes = message.getBody().size();
        if (bodyBytes == 0) {
            throw new ApiException(Code.MESSAGE_BODY_EMPTY, "the message body is empty");
        }
        if (bodyBytes > maxBodyBytes) {
            throw new ApiException(
                    Code.MESSAGE_BODY_TOO_LARGE,
                    "the body has " + bodyBytes + " bytes, and the broker's maxMessageSize is " + maxBodyBytes);
        }
        SystemProperties system = message.getSystemProperties();
        MessageType type = typeOf(system);
        StringBuilder text = new StringBuilder(256);
        addSearchable(text, message);
        add(text, MessageProperties.UNIQUE_KEY, word(system.getMessageId(), Code.ILLEGAL_MESSAGE_ID, "the message id"));
        if (type == MessageType.FIFO) {
            if (system.getMessageGroupBytes().size() > MAX_GROUP_BYTES) {
                throw new ApiException(
                        Code.ILLEGAL_MESSAGE_GROUP, "the message group may have " + MAX_GROUP_BYTES + " bytes");
            }
            String group = word(system.getMessageGroup(), Code.ILLEGAL_MESSAGE_GROUP, "the message group");
            add(text, ReservedProperties.MESSAGE_GROUP, group);
        } else if (type == MessageType.DELAY) {
            long due = Math.max(0, Resources.millis(system.getDeliveryTimestamp()));
            add(text, MessageProperties.TIMER_DELIVER_MILLIS, Long.toString(due));
        } else if (type == MessageType.PRIORITY) {
            if (system.getPriority() < 0) {
                throw new ApiException(Code.BAD_REQUEST, "the priority must not be negative");
            }
            add(text, Priorities.PROPERTY, Integer.toString(system.getPriority()));
        } else if (type == MessageType.LITE) {
            add(text, LiteTopics.PROPERTY, Resources.liteTopic(system.getLiteTopic()));
        } else if (type == MessageType.TRANSACTION) {
            addTransaction(text, message);
        }
        add(text, ReservedProperties.BORN_HOST, plain(system.getBornHost(), Code.BAD_REQUEST, "the born host"));
        add(
                text,
                ReservedProperties.TRACE_CONTEXT,
                plain(system.getTraceContext(), Code.BAD_REQUEST, "the trace context"));
        return new IncomingMessage(message, type, text.toString());
    }

    /** The message group or lite topic that keeps it in order with others; null for none. */
    @Nullable
    String orderingKey() {
        return switch (type) {
            case FIFO -> message.getSystemProperties().getMessageGroup();
            case LITE -> message.getSystemProperties().getLiteTopic();
            default -> null;
        };
    }

    /** What its repeats have in common. */
    String identity() {
        return message.getUserPropertiesOrDefault(
                Deduplication.IDEMPOTENCY_KEY, message.getSystemProperties().getMessageId());
    }

    /** The request that stores it. gRPC producers have no group, so the topic's name stands in. */
    SendMessage toRequest(int queueId, long nowMillis) {
        SystemProperties system = message.getSystemProperties();
        String topic = message.getTopic().getName();
        // Despite the name of the encoding, clients that compress use zlib.
        int compression = system.getBodyEncoding() == Encoding.GZIP ? SysFlag.COMPRESSED : 0;
        return new SendMessage(
                SendMessage.Form.SHORT,
                topic,
                topic,
                "",
                0,
                queueId,
                compression | (type == MessageType.TRANSACTION ? SysFlag.PREPARED : 0),
                system.hasBornTimestamp() ? Resources.millis(system.getBornTimestamp()) : nowMillis,
                0,
                properties,
                0,
                false,
                null,
                false,
                message.getBody().asReadOnlyByteBuffer());
    }

    private static MessageType typeOf(SystemProperties system) {
        MessageType declared = system.getMessageType();

        List<MessageType> implied = new ArrayList<>(1);
        if (!system.getMessageGroup().isEmpty()) {
            implied.add(MessageType.FIFO);
        }
        if (system.hasDeliveryTimestamp()) {
            implied.add(MessageType.DELAY);
        }
        if (system.hasPriority()) {
            implied.add(MessageType.PRIORITY);
        }
        if (!system.getLiteTopic().isEmpty()) {
            implied.add(MessageType.LITE);
        }
        MessageType plain = declared == MessageType.TRANSACTION ? declared : MessageType.NORMAL;
        MessageType actual = implied.isEmpty() ? plain : implied.get(0);
        if (implied.size() > 1 || (declared != actual && declared != MessageType.MESSAGE_TYPE_UNSPECIFIED)) {
            throw new ApiException(
                    Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE,
                    "a message of type " + declared + " has the fields of " + (implied.isEmpty() ? plain : implied)
                            + "; only FIFO messages have a message group, only DELAY messages a delivery timestamp,"
                            + " only PRIORITY messages a priority, and only LITE messages a lite topic");
        }
        return actual;
    }

    private static void addSearchable(StringBuilder text, Message message) {
        SystemProperties system = message.getSystemProperties();
        if (message.getUserPropertiesCount() > MAX_USER_PROPERTIES) {
            throw new ApiException(
                    Code.MESSAGE_PROPERTIES_TOO_LARGE,
                    "a message may have " + MAX_USER_PROPERTIES + " user properties");
        }
        int bytes = system.getTagBytes().size();
        for (Map.Entry<String, String> property : message.getUserPropertiesMap().entrySet()) {
            String name = word(property.getKey(), Code.ILLEGAL_MESSAGE_PROPERTY_KEY, "a property name");
            if (ReservedProperties.isReserved(name)) {
                throw new ApiException(
                        Code.ILLEGAL_MESSAGE_PROPERTY_KEY, "the property name " + name + " is reserved; use another");
            }
            add(text, name, plain(property.getValue(), Code.ILLEGAL_MESSAGE_PROPERTY_KEY, "a property value"));
            bytes += utf8Length(name) + utf8Length(property.getValue());
        }
        if (system.getTag().contains("|")) {
            throw new ApiException(Code.ILLEGAL_MESSAGE_TAG, "the tag must not contain '|'");
        }
        if (!system.getTag().isEmpty()) {
            add(text, MessageProperties.TAGS, word(system.getTag(), Code.ILLEGAL_MESSAGE_TAG, "the tag"));
        }
        for (String key : system.getKeysList()) {
            bytes += utf8Length(word(key, Code.ILLEGAL_MESSAGE_KEY, "a key"));
        }
        add(text, MessageProperties.KEYS, String.join(" ", system.getKeysList()));
        if (bytes > MAX_PROPERTY_BYTES) {
            throw new ApiException(
                    Code.MESSAGE_PROPERTIES_TOO_LARGE,
                    "user properties, tag and keys have " + bytes + " bytes, and may have " + MAX_PROPERTY_BYTES);
        }
    }

    private static void addTransaction(StringBuilder text, Message message) {
        add(text, MessageProperties.HALF, "true");
        add(text, MessageProperties.PRODUCER_GROUP, message.getTopic().getName());
        SystemProperties system = message.getSystemProperties();
        if (system.hasOrphanedTransactionRecoveryDuration()) {
            long seconds = system.getOrphanedTransactionRecoveryDuration().getSeconds();
            if (seconds < 0 || seconds > MAX_RECOVERY_SECONDS) {
                throw new ApiException(
                        Code.BAD_REQUEST,
                        "the transaction recovery duration must be from 0 to " + MAX_RECOVERY_SECONDS + " s");
            }
            add(text, MessageProperties.CHECK_IMMUNITY_SECONDS, Long.toString(seconds));
        }
    }

    private static void add(StringBuilder text, String name, String value) {
        if (!value.isEmpty()) {
            MessageProperties.append(text, name, value);
        }
    }

    private static String word(String text, Code code, String what) {
        if (text.isBlank()) {
            throw new ApiException(code, what + " must not be blank");
        }
        return plain(text, code, what);
    }

    private static String plain(String text, Code code, String what) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < ' ' || text.charAt(i) == 0x7F) {
                throw new ApiException(code, what + " must not contain control characters");
            }
        }
        return text;
    }

    private static int utf8Length(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }
}

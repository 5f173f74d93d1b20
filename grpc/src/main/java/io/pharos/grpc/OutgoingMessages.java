package io.pharos.grpc;

import apache.rocketmq.v2.Digest;
import apache.rocketmq.v2.DigestType;
import apache.rocketmq.v2.Encoding;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.SystemProperties;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.pharos.broker.frontend.message.ReservedProperties;
import io.pharos.broker.frontend.message.StoredMessages;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.internal.message.BodyCodec;
import io.pharos.protocol.internal.priority.Priorities;
import io.pharos.protocol.json.Json;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.Names;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/** Converts stored records into the API's messages. */
final class OutgoingMessages {
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private OutgoingMessages() {}

    /** The message owns its bytes. */
    static Message.Builder of(MessageRecord record, Resource topic, DigestType digest) {
        Message.Builder message = Message.newBuilder().setTopic(topic);
        SystemProperties.Builder system = message.getSystemPropertiesBuilder()
                .setMessageType(MessageType.NORMAL)
                .setBornTimestamp(Resources.timestamp(record.bornMillis()))
                .setStoreTimestamp(Resources.timestamp(record.storeMillis()))
                .setStoreHost(record.storeHost().toString())
                .setQueueId(record.queueId())
                .setQueueOffset(record.queueOffset())
                .setDeliveryAttempt(StoredMessages.attemptOf(record));
        Map<String, String> properties = MessageProperties.parse(record.properties());
        properties.forEach((name, value) -> {
            if (ReservedProperties.isHidden(name)) {
                setSystemProperty(system, name, value);
            } else {
                message.putUserProperties(name, value);
            }
        });
        if (system.getMessageId().isEmpty()) {
            system.setMessageId(StoredMessages.idOf(record));
        }
        if (system.getBornHost().isEmpty()) {
            system.setBornHost(record.bornHost().address());
        }
        if (record.topic().startsWith(Names.DEAD_LETTERS)) {
            system.getDeadLetterQueueBuilder()
                    .setTopic(properties.getOrDefault(MessageProperties.RETRY_TOPIC, ""))
                    .setMessageId(system.getMessageId());
        }
        setBody(message, record, digest);
        return message;
    }

    private static void setSystemProperty(SystemProperties.Builder system, String name, String value) {
        switch (name) {
            case MessageProperties.UNIQUE_KEY -> system.setMessageId(value);
            case MessageProperties.TAGS -> system.setTag(value);
            case MessageProperties.KEYS ->
                Stream.of(value.split(" ", -1)).filter(key -> !key.isEmpty()).forEach(system::addKeys);
            case ReservedProperties.BORN_HOST -> system.setBornHost(value);
            case ReservedProperties.TRACE_CONTEXT -> system.setTraceContext(value);
            case ReservedProperties.MESSAGE_GROUP ->
                system.setMessageGroup(value).setMessageType(MessageType.FIFO);
            case Priorities.PROPERTY -> {
                int priority = Priorities.parse(value);
                if (priority != Priorities.NONE) {
                    system.setPriority(priority).setMessageType(MessageType.PRIORITY);
                }
            }
            case LiteTopics.PROPERTY -> system.setLiteTopic(value).setMessageType(MessageType.LITE);
            case LiteTopics.OFFSET ->
                system.setQueueOffset(Objects.requireNonNullElse(Longs.tryParse(value), system.getQueueOffset()));
            case MessageProperties.HALF -> system.setMessageType(MessageType.TRANSACTION);
            case MessageProperties.TIMER_DELIVER_MILLIS, MessageProperties.TIMER_DUE -> {
                Long due = Longs.tryParse(value);
                if (due != null && !system.hasDeliveryTimestamp()) {
                    system.setDeliveryTimestamp(Resources.timestamp(due)).setMessageType(MessageType.DELAY);
                }
            }
            default -> {}
        }
    }

    /** Clients do not agree on compression formats, so bodies are inflated. */
    private static void setBody(Message.Builder message, MessageRecord record, DigestType digest) {
        byte[] body = Json.bytes(record.body());
        Encoding encoding = Encoding.IDENTITY;
        if (StoredMessages.isCompressed(record)) {
            try {
                body = BodyCodec.decompress(record.sysFlag(), body);
            } catch (IOException corrupt) {
                // The client fails to inflate it too, and treats the message as corrupt.
                encoding = Encoding.GZIP;
            }
        }
        ByteString bytes = UnsafeByteOperations.unsafeWrap(body);
        message.setBody(bytes)
                .getSystemPropertiesBuilder()
                .setBodyEncoding(encoding)
                .setBodyDigest(Digest.newBuilder()
                        .setType(digest)
                        .setChecksum(digest == DigestType.CRC32 ? crc32(body) : md5(body)));
    }

    /** Without leading zeros. */
    private static String crc32(byte[] body) {
        CRC32 crc = new CRC32();
        crc.update(body);
        int value = (int) crc.getValue();
        return HEX.toHexDigits(value).substring(Integer.numberOfLeadingZeros(value | 1) / 4);
    }

    private static String md5(byte[] body) {
        try {
            return HEX.formatHex(MessageDigest.getInstance("MD5").digest(body));
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("every JDK has MD5", missing);
        }
    }
}

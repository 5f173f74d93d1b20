package io.pharos.grpc;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Encoding;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.SystemProperties;
import io.pharos.broker.frontend.message.MessageBuilder;
import io.pharos.broker.frontend.message.MessageKind;
import io.pharos.broker.frontend.message.PreparedMessage;
import io.pharos.broker.frontend.message.ReservedProperties;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.SysFlag;
import java.util.ArrayList;
import java.util.List;

/** Converts the API's messages into the broker's terms. */
final class IncomingMessages {
    private static final int MAX_GROUP_BYTES = 63;
    private static final long MAX_RECOVERY_SECONDS = 3_600;

    private IncomingMessages() {}

    static PreparedMessage of(Message message, long maxBodyBytes, long nowMillis) {
        MessageBuilder builder = new MessageBuilder(
                message.getTopic().getName(), message.getBody().asReadOnlyByteBuffer(), maxBodyBytes);
        SystemProperties system = message.getSystemProperties();
        MessageKind kind = MessageKind.valueOf(typeOf(system).name());
        builder.addSearchable(message.getUserPropertiesMap(), system.getTag(), system.getKeysList());
        switch (kind) {
            case FIFO -> builder.orderBy(system.getMessageGroup(), MAX_GROUP_BYTES, "the message group");
            case DELAY -> builder.deliverAt(Resources.millis(system.getDeliveryTimestamp()));
            case PRIORITY -> builder.prioritize(system.getPriority());
            case LITE -> builder.inLiteTopic(Resources.liteTopic(system.getLiteTopic()));
            case TRANSACTION -> addTransaction(builder, message);
            case NORMAL -> {}
        }
        builder.addSystemProperty(ReservedProperties.BORN_HOST, system.getBornHost(), "the born host");
        builder.addSystemProperty(ReservedProperties.TRACE_CONTEXT, system.getTraceContext(), "the trace context");
        // Despite the name of the encoding, clients that compress use zlib.
        int compression = system.getBodyEncoding() == Encoding.GZIP ? SysFlag.COMPRESSED : 0;
        return builder.build(
                system.getMessageId(),
                kind,
                compression | (kind == MessageKind.TRANSACTION ? SysFlag.PREPARED : 0),
                system.hasBornTimestamp() ? Resources.millis(system.getBornTimestamp()) : nowMillis);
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

    private static void addTransaction(MessageBuilder builder, Message message) {
        builder.addSystemProperty(MessageProperties.HALF, "true", "the mark of a half message");
        builder.addSystemProperty(
                MessageProperties.PRODUCER_GROUP, message.getTopic().getName(), "the topic");
        SystemProperties system = message.getSystemProperties();
        if (system.hasOrphanedTransactionRecoveryDuration()) {
            long seconds = system.getOrphanedTransactionRecoveryDuration().getSeconds();
            if (seconds < 0 || seconds > MAX_RECOVERY_SECONDS) {
                throw new ApiException(
                        Code.BAD_REQUEST,
                        "the transaction recovery duration must be from 0 to " + MAX_RECOVERY_SECONDS + " s");
            }
            builder.addSystemProperty(
                    MessageProperties.CHECK_IMMUNITY_SECONDS, Long.toString(seconds), "the recovery duration");
        }
    }
}

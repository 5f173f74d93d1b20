package io.pharos.broker.frontend.call;

import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.broker.frontend.bridge.TraceWriter;
import io.pharos.broker.frontend.message.PreparedMessage;
import io.pharos.broker.frontend.message.StoredMessages;
import io.pharos.protocol.broker.EndTransaction;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.internal.trace.TraceRecord;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.SysFlag;
import java.util.Objects;

/** The trace records of the front ends' clients, which write none themselves. Thread-safe; no method blocks. */
public final class Traces {
    private final BrokerCore core;
    private final TraceWriter writer;

    /** Writes through the broker's {@link TraceWriter}. */
    public Traces(BrokerCore core) {
        this.core = core;
        writer = core.traces();
    }

    /** A producer has no group, so its topic stands in, as in its sends. */
    public void sent(FrontEndCaller caller, PreparedMessage message, SendMessage.Answer stored, long beganMillis) {
        if (!writer.isEnabled()) {
            return;
        }
        TraceRecord.MessageType type = switch (message.kind()) {
            case TRANSACTION -> TraceRecord.MessageType.HALF;
            case DELAY -> TraceRecord.MessageType.DELAYED;
            case FIFO -> TraceRecord.MessageType.ORDERED;
            default -> TraceRecord.MessageType.NORMAL;
        };
        String id = Objects.requireNonNullElse(stored.transactionId(), message.id());
        writer.add(
                caller.peer(),
                subject(message.topic(), message.topic(), id, message.properties())
                        .sent(
                                beganMillis,
                                MessageId.parse(stored.msgId()).host().toString(),
                                message.body().remaining(),
                                core.clock().wallMillis() - beganMillis,
                                type,
                                stored.msgId()));
    }

    /** The commit or rollback of a transaction. */
    public void ended(FrontEndCaller caller, EndTransaction end, String brokerName) {
        if (writer.isEnabled() && end.decision() != 0) {
            String topic = String.valueOf(end.topic());
            writer.add(
                    caller.peer(),
                    subject(topic, topic, end.messageId())
                            .ended(
                                    core.clock().wallMillis(),
                                    brokerName,
                                    end.decision() == SysFlag.COMMIT,
                                    end.fromCheck()));
        }
    }

    /** A delivery to a consumer. */
    public void received(FrontEndCaller caller, Handles.Receipt receipt, MessageRecord record) {
        if (writer.isEnabled()) {
            writer.add(
                    caller.peer(),
                    subject(receipt.group(), receipt.topic(), StoredMessages.idOf(record), record.properties())
                            .received(
                                    core.clock().wallMillis(),
                                    requestId(receipt),
                                    StoredMessages.attemptOf(record) - 1));
        }
    }

    /** An acknowledgement, or the move to the dead letters. */
    public void processed(FrontEndCaller caller, Handles.Receipt receipt, String messageId, boolean success) {
        if (writer.isEnabled() && !messageId.isEmpty()) {
            long now = core.clock().wallMillis();
            writer.add(
                    caller.peer(),
                    subject(receipt.group(), receipt.topic(), messageId)
                            .processed(
                                    now,
                                    requestId(receipt),
                                    now - receipt.receipt().popTime(),
                                    success));
        }
    }

    private static String requestId(Handles.Receipt receipt) {
        return receipt.physicalOffset() + "-" + receipt.receipt().popTime();
    }

    private TraceRecord.Subject subject(String group, String topic, String messageId) {
        return subject(group, topic, messageId, "");
    }

    private TraceRecord.Subject subject(String group, String topic, String messageId, String properties) {
        return new TraceRecord.Subject(
                core.config().get(BrokerKeys.REGION_ID),
                group,
                topic,
                messageId,
                Objects.requireNonNullElse(MessageProperties.get(properties, MessageProperties.TAGS), ""),
                Objects.requireNonNullElse(MessageProperties.get(properties, MessageProperties.KEYS), ""));
    }
}

package io.pharos.grpc.internal;

import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.SystemProperties;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.frontend.internal.BrokerCore;
import io.pharos.broker.frontend.internal.TraceWriter;
import io.pharos.protocol.broker.EndTransaction;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.internal.trace.TraceRecord;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.SysFlag;
import java.util.Objects;

/** The trace records of gRPC clients, which write none themselves. Thread-safe; no method blocks. */
final class Traces {
    private final BrokerCore core;
    private final TraceWriter writer;

    Traces(BrokerCore core) {
        this.core = core;
        writer = core.traces();
    }

    /** A producer has no group, so its topic stands in, as in its sends. */
    void sent(Caller caller, IncomingMessage message, SendMessage.Answer stored, long beganMillis) {
        if (!writer.isEnabled()) {
            return;
        }
        TraceRecord.MessageType type = switch (message.type()) {
            case TRANSACTION -> TraceRecord.MessageType.HALF;
            case DELAY -> TraceRecord.MessageType.DELAYED;
            case FIFO -> TraceRecord.MessageType.ORDERED;
            default -> TraceRecord.MessageType.NORMAL;
        };
        Message sent = message.message();
        String id = Objects.requireNonNullElse(
                stored.transactionId(), sent.getSystemProperties().getMessageId());
        writer.add(
                caller.peer(),
                subject(sent.getTopic().getName(), sent, id)
                        .sent(
                                beganMillis,
                                MessageId.parse(stored.msgId()).host().toString(),
                                sent.getBody().size(),
                                core.clock().wallMillis() - beganMillis,
                                type,
                                stored.msgId()));
    }

    void ended(Caller caller, EndTransaction end, String brokerName) {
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

    void received(Caller caller, Handles.Receipt receipt, Message message) {
        if (writer.isEnabled()) {
            SystemProperties system = message.getSystemProperties();
            writer.add(
                    caller.peer(),
                    subject(receipt.group(), message, system.getMessageId())
                            .received(core.clock().wallMillis(), requestId(receipt), system.getDeliveryAttempt() - 1));
        }
    }

    /** An acknowledgement, or the move to the dead letters. */
    void processed(Caller caller, Handles.Receipt receipt, String messageId, boolean success) {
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
        return new TraceRecord.Subject(core.config().get(BrokerKeys.REGION_ID), group, topic, messageId, "", "");
    }

    private TraceRecord.Subject subject(String group, Message message, String messageId) {
        SystemProperties system = message.getSystemProperties();
        return new TraceRecord.Subject(
                core.config().get(BrokerKeys.REGION_ID),
                group,
                message.getTopic().getName(),
                messageId,
                system.getTag(),
                String.join(" ", system.getKeysList()));
    }
}

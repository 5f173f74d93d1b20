package io.pharos.grpc;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.EndTransactionRequest;
import apache.rocketmq.v2.EndTransactionResponse;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.RecallMessageRequest;
import apache.rocketmq.v2.RecallMessageResponse;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.SendMessageResponse;
import apache.rocketmq.v2.SendResultEntry;
import apache.rocketmq.v2.Status;
import apache.rocketmq.v2.TransactionSource;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.broker.frontend.call.Brokers;
import io.pharos.broker.frontend.call.Handles;
import io.pharos.broker.frontend.call.Traces;
import io.pharos.broker.frontend.message.MessageKind;
import io.pharos.broker.frontend.message.PreparedMessage;
import io.pharos.broker.frontend.message.TopicTraits;
import io.pharos.broker.frontend.send.SendResult;
import io.pharos.broker.frontend.send.SendTargets;
import io.pharos.broker.frontend.send.TopicSends;
import io.pharos.protocol.broker.EndTransaction;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.SysFlag;
import io.pharos.protocol.route.TopicConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** SendMessage, EndTransaction and RecallMessage. Thread-safe. */
final class Producing {
    private static final int MAX_MESSAGES_PER_CALL = 4_096;

    private final BrokerCore core;
    private final Brokers brokers;
    private final ClientSessions sessions;
    private final Statuses statuses;
    private final TopicSends sends;
    private final Traces traces;
    private final Entrance entrance;

    Producing(BrokerCore core, Brokers brokers, SendTargets targets, ClientSessions sessions, Statuses statuses) {
        this.core = core;
        this.brokers = brokers;
        this.sessions = sessions;
        this.statuses = statuses;
        sends = new TopicSends(core, brokers, targets);
        traces = new Traces(core);
        entrance = new Entrance(core, brokers);
    }

    /** Nothing is stored unless all messages are valid. */
    CompletableFuture<SendMessageResponse> send(SendMessageRequest request, Caller caller) {
        if (request.getMessagesCount() == 0 || request.getMessagesCount() > MAX_MESSAGES_PER_CALL) {
            throw new ApiException(
                    Code.MESSAGE_CORRUPTED, "a call must have 1 to " + MAX_MESSAGES_PER_CALL + " messages");
        }
        String topic = Resources.topic(request.getMessages(0).getTopic());
        TopicConfig own = core.topic(topic);
        long maxBodyBytes = core.config().get(BrokerKeys.MAX_MESSAGE_SIZE);
        List<PreparedMessage> messages = new ArrayList<>(request.getMessagesCount());
        for (Message message : request.getMessagesList()) {
            if (!message.getTopic().getName().equals(topic)) {
                throw new ApiException(Code.MESSAGE_CORRUPTED, "the messages of one call must have the same topic");
            }
            PreparedMessage checked =
                    IncomingMessages.of(message, maxBodyBytes, core.clock().wallMillis());
            if (own != null) {
                TopicTraits.of(own).checkAccepts(checked.kind());
            }
            if (checked.kind() == MessageKind.TRANSACTION) {
                sessions.of(caller).sendsHalfMessages(topic);
            }
            messages.add(checked);
        }
        entrance.sent(caller, messages.get(0).kind());
        return sends.send(messages, caller).thenApply(this::responseOf);
    }

    private SendMessageResponse responseOf(List<SendResult> results) {
        SendMessageResponse.Builder response = SendMessageResponse.newBuilder();
        List<Status> all = new ArrayList<>(results.size());
        for (SendResult result : results) {
            SendResultEntry entry = entryOf(result);
            response.addEntries(entry);
            all.add(entry.getStatus());
        }
        return response.setStatus(Statuses.ofAll(all)).build();
    }

    private SendResultEntry entryOf(SendResult result) {
        SendResultEntry.Builder entry =
                SendResultEntry.newBuilder().setMessageId(result.id()).setStatus(statuses.of(result.failure()));
        SendMessage.Answer stored = result.stored();
        if (stored == null) {
            return entry.build();
        }
        if (result.message().kind() == MessageKind.TRANSACTION) {
            long physicalOffset = MessageId.parse(stored.msgId()).physicalOffset();
            entry.setTransactionId(new Handles.Transaction(result.brokerName(), stored.queueOffset(), physicalOffset)
                    .text(result.message().topic()));
        }
        return entry.setOffset(stored.queueOffset())
                .setRecallHandle(Objects.requireNonNullElse(stored.recallHandle(), ""))
                .build();
    }

    CompletableFuture<EndTransactionResponse> endTransaction(EndTransactionRequest request, Caller caller) {
        String topic = Resources.topic(request.getTopic());
        Handles.Transaction half = Handles.Transaction.parse(topic, request.getTransactionId());
        int decision = switch (request.getResolution()) {
            case COMMIT -> SysFlag.COMMIT;
            case ROLLBACK -> SysFlag.ROLLBACK;
            default -> 0;
        };
        EndTransaction end = new EndTransaction(
                topic,
                topic,
                half.queueOffset(),
                half.physicalOffset(),
                decision,
                request.getSource() == TransactionSource.SOURCE_SERVER_CHECK,
                request.getMessageId());
        return brokers.call(caller, half.brokerName(), topic, end)
                .thenRun(() -> traces.ended(caller, end, half.brokerName()))
                .thenApply(ended -> EndTransactionResponse.newBuilder()
                        .setStatus(Statuses.OK)
                        .build());
    }

    CompletableFuture<RecallMessageResponse> recall(RecallMessageRequest request, Caller caller) {
        String topic = Resources.topic(request.getTopic());
        return brokers.recall(caller, topic, request.getRecallHandle())
                .thenApply(id -> RecallMessageResponse.newBuilder()
                        .setStatus(Statuses.OK)
                        .setMessageId(id)
                        .build());
    }
}

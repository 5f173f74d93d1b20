package io.pharos.grpc.internal;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.EndTransactionRequest;
import apache.rocketmq.v2.EndTransactionResponse;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.RecallMessageRequest;
import apache.rocketmq.v2.RecallMessageResponse;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.SendMessageResponse;
import apache.rocketmq.v2.SendResultEntry;
import apache.rocketmq.v2.TransactionSource;
import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.frontend.internal.BrokerCore;
import io.pharos.protocol.broker.EndTransaction;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.RecallMessage;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.internal.order.KeyedSend;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.RecallHandle;
import io.pharos.protocol.message.SysFlag;
import io.pharos.protocol.route.Names;
import io.pharos.protocol.route.TopicConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** SendMessage, EndTransaction and RecallMessage. Thread-safe. */
final class Producing {
    private static final int MAX_MESSAGES_PER_CALL = 4_096;

    /** With the pauses between them, these end before an SDK's default timeout. */
    private static final int MAX_MOVED_ATTEMPTS = 100;

    private final BrokerCore core;
    private final Brokers brokers;
    private final ClientSessions sessions;
    private final Statuses statuses;
    private final SendTargets targets;
    private final Traces traces;
    private final Entrance entrance;

    Producing(BrokerCore core, Brokers brokers, SendTargets targets, ClientSessions sessions, Statuses statuses) {
        this.core = core;
        this.brokers = brokers;
        this.sessions = sessions;
        this.statuses = statuses;
        this.targets = targets;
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
        List<IncomingMessage> messages = new ArrayList<>(request.getMessagesCount());
        boolean hasKeys = false;
        for (Message message : request.getMessagesList()) {
            if (!message.getTopic().getName().equals(topic)) {
                throw new ApiException(Code.MESSAGE_CORRUPTED, "the messages of one call must have the same topic");
            }
            IncomingMessage checked = IncomingMessage.of(message, maxBodyBytes);
            checkType(checked.type(), own);
            if (checked.type() == MessageType.TRANSACTION) {
                sessions.of(caller).sendsHalfMessages(topic);
            }
            hasKeys |= checked.orderingKey() != null;
            messages.add(checked);
        }
        entrance.sent(caller, messages.get(0).type());
        return targets.candidates(topic, own, hasKeys).thenCompose(candidates -> send(messages, caller, candidates));
    }

    private static void checkType(MessageType type, @Nullable TopicConfig topic) {
        if (topic == null) {
            return;
        }
        if (topic.name().startsWith(Names.RETRY) || topic.name().startsWith("rmq_sys_")) {
            throw new ApiException(Code.ILLEGAL_TOPIC, "topic[" + topic.name() + "] is a system topic");
        }
        List<MessageType> accepted = Routes.acceptedTypes(topic.attributes().getOrDefault("message.type", ""));
        if (!accepted.contains(type)) {
            throw new ApiException(
                    Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE,
                    "topic[" + topic.name() + "] accepts " + accepted + " messages, not " + type
                            + "; use another topic, or change its attribute message.type");
        }
    }

    private CompletableFuture<SendMessageResponse> send(
            List<IncomingMessage> messages, Caller caller, SendTargets.Candidates candidates) {
        if (messages.size() == 1) {
            return sendOne(messages.get(0), caller, candidates);
        }
        List<MessageQueue> queues = messages.stream()
                .map(message -> {
                    String key = message.orderingKey();
                    return key == null
                            ? targets.of(message, candidates)
                            : targets.ofKey(key, message, candidates).queue();
                })
                .toList();
        SendMessageResponse.Builder response = SendMessageResponse.newBuilder();
        CompletableFuture<?> all = CompletableFuture.completedFuture(null);
        for (int i = 0; i < messages.size(); i++) {
            IncomingMessage message = messages.get(i);
            MessageQueue target = queues.get(i);
            // An ordered message must not overtake an earlier one of the call.
            CompletableFuture<SendResultEntry> stored = message.orderingKey() != null
                    ? all.thenCompose(earlier -> storeKeyed(message, caller, candidates, MAX_MOVED_ATTEMPTS))
                    : storeAnywhere(message, target, caller, candidates);
            all = all.thenAcceptBoth(stored, (earlier, entry) -> response.addEntries(entry));
        }
        return all.thenApply(done -> response.setStatus(Statuses.ofAll(response.getEntriesList().stream()
                        .map(SendResultEntry::getStatus)
                        .toList()))
                .build());
    }

    /** The usual call, which needs no chain of futures. */
    private CompletableFuture<SendMessageResponse> sendOne(
            IncomingMessage message, Caller caller, SendTargets.Candidates candidates) {
        return (message.orderingKey() != null
                        ? storeKeyed(message, caller, candidates, MAX_MOVED_ATTEMPTS)
                        : storeAnywhere(message, targets.of(message, candidates), caller, candidates))
                .thenApply(entry -> SendMessageResponse.newBuilder()
                        .setStatus(entry.getStatus())
                        .addEntries(entry)
                        .build());
    }

    /** Tries a second broker if the first is read-only or down, and the route does not show it yet. Rust's SDK does not retry. */
    private CompletableFuture<SendResultEntry> storeAnywhere(
            IncomingMessage message, MessageQueue target, Caller caller, SendTargets.Candidates candidates) {
        return store(message, target, caller)
                .thenCompose(entry -> !mayGoElsewhere(entry, target, caller)
                        ? CompletableFuture.completedFuture(entry)
                        : targets.other(target, candidates)
                                .thenCompose(other -> other.map(queue -> store(message, queue, caller))
                                        .orElseGet(() -> CompletableFuture.completedFuture(entry))));
    }

    /** A client that has given up repeats the message itself. */
    private boolean mayGoElsewhere(SendResultEntry entry, MessageQueue target, Caller caller) {
        Code code = entry.getStatus().getCode();
        return code == Code.FORBIDDEN
                || (code != Code.OK && caller.isOpen() && targets.isUnreachable(target.brokerName()));
    }

    /** Follows a key that moves, so that the producer does not notice. */
    private CompletableFuture<SendResultEntry> storeKeyed(
            IncomingMessage message, Caller caller, SendTargets.Candidates candidates, int attemptsLeft) {
        SendTargets.Keyed keyed = targets.ofKey(Objects.requireNonNull(message.orderingKey()), message, candidates);
        MessageQueue target = keyed.queue();
        long beganMillis = core.clock().wallMillis();
        CompletableFuture<Reply> response = brokers.call(
                caller,
                target.brokerName(),
                target.topic(),
                new KeyedSend(
                        message.toRequest(target.queueId(), beganMillis),
                        keyed.slots().version(),
                        !keyed.slots().unified()));
        return response.handle((reply, failure) -> Optional.ofNullable(failure).map(Statuses::causeOf))
                .thenCompose(cause -> {
                    if (!(cause.orElse(null) instanceof RequestFailed refusal)
                            || refusal.code() != KeyedSend.KEY_MOVED) {
                        return entryOf(response, message, target, caller, beganMillis);
                    }
                    targets.follow(target.topic(), refusal.remark());
                    if (attemptsLeft == 0 || !caller.isOpen()) {
                        throw new ApiException(
                                Code.INTERNAL_SERVER_ERROR,
                                "the keys of topic[" + target.topic()
                                        + "] are moving; try again, and see 'pharos doctor'");
                    }
                    CompletableFuture<Void> paused = new CompletableFuture<>();
                    var unused = core.timer().schedule(KeyedSend.RETRY_PAUSE, () -> paused.complete(null));
                    return paused.thenCompose(done -> storeKeyed(message, caller, candidates, attemptsLeft - 1));
                });
    }

    private CompletableFuture<SendResultEntry> store(IncomingMessage message, MessageQueue target, Caller caller) {
        long beganMillis = core.clock().wallMillis();
        SendMessage request = message.toRequest(target.queueId(), beganMillis);
        return entryOf(
                brokers.call(caller, target.brokerName(), target.topic(), request),
                message,
                target,
                caller,
                beganMillis);
    }

    private CompletableFuture<SendResultEntry> entryOf(
            CompletableFuture<Reply> response,
            IncomingMessage message,
            MessageQueue target,
            Caller caller,
            long beganMillis) {
        SendResultEntry.Builder entry = SendResultEntry.newBuilder()
                .setMessageId(message.message().getSystemProperties().getMessageId());
        return response.handle((reply, failure) -> {
            if (reply == null) {
                if (Statuses.isOutage(failure)) {
                    targets.unreachable(target.brokerName());
                }
                return entry.setStatus(statuses.of(failure)).build();
            }
            SendMessage.Answer stored = SendMessage.Answer.from(reply.ext());
            traces.sent(caller, message, stored, beganMillis);
            if (message.type() == MessageType.TRANSACTION) {
                long physicalOffset = MessageId.parse(stored.msgId()).physicalOffset();
                entry.setTransactionId(
                        new Handles.Transaction(target.brokerName(), stored.queueOffset(), physicalOffset)
                                .text(target.topic()));
            }
            if (stored.transactionId() != null) {
                // A repeated idempotency key gets the id of the first message.
                entry.setMessageId(stored.transactionId());
            }
            return entry.setStatus(Statuses.OK)
                    .setOffset(stored.queueOffset())
                    .setRecallHandle(Objects.requireNonNullElse(stored.recallHandle(), ""))
                    .build();
        });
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
        RecallHandle handle;
        try {
            handle = RecallHandle.parse(request.getRecallHandle());
        } catch (IllegalArgumentException malformed) {
            throw new ApiException(Code.BAD_REQUEST, String.valueOf(malformed.getMessage()));
        }
        return brokers.call(
                        caller, handle.brokerName(), topic, new RecallMessage(topic, topic, request.getRecallHandle()))
                .thenApply(reply -> RecallMessageResponse.newBuilder()
                        .setStatus(Statuses.OK)
                        .setMessageId(handle.uniqueKey())
                        .build());
    }
}

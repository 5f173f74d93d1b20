package io.pharos.client.producer;

import io.pharos.base.Scheduler;
import io.pharos.client.error.InvalidArgumentException;
import io.pharos.client.error.ReplyTimeoutException;
import io.pharos.client.error.UnavailableException;
import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.protocol.broker.PushReply;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.remoting.Handler;
import io.pharos.remoting.RequestTable;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** A producer's requests that wait for their replies. Source of the properties: Apache RocketMQ's {@code MessageUtil}. Thread-safe. */
final class PendingReplies {
    private static final String CORRELATION_ID = "CORRELATION_ID";
    private static final String REQUESTER = "REPLY_TO_CLIENT";
    private static final String TIME_TO_LIVE = "TTL";
    private static final int MAX_PENDING = 100_000;

    private final Scheduler scheduler;
    private final String clientId;
    private final Map<String, CompletableFuture<ReceivedMessage>> pending = new ConcurrentHashMap<>();

    /** A request to send, and its reply. The future completes on a thread of the client. */
    record Pending(Message message, CompletableFuture<ReceivedMessage> reply) {}

    PendingReplies(Scheduler scheduler, String clientId) {
        this.scheduler = scheduler;
        this.clientId = clientId;
    }

    static String replyTopic(String cluster) {
        return cluster + "_REPLY_TOPIC";
    }

    static boolean isRequest(Message message) {
        return message.properties().containsKey(REQUESTER);
    }

    /** The message that answers a request. */
    static Message replyTo(ReceivedMessage request, byte[] body) {
        Message reply = Message.of(replyTopic(required(request, MessageProperties.CLUSTER)), body)
                .withProperty("MSG_TYPE", "reply")
                .withProperty(CORRELATION_ID, required(request, CORRELATION_ID))
                .withProperty(REQUESTER, required(request, REQUESTER));
        return request.property(TIME_TO_LIVE)
                .map(millis -> reply.withProperty(TIME_TO_LIVE, millis))
                .orElse(reply);
    }

    private static String required(ReceivedMessage request, String name) {
        return request.property(name)
                .orElseThrow(() -> new InvalidArgumentException(
                        "the message has no property " + name + "; reply only to messages that were sent as requests"));
    }

    void enter(RequestTable.Builder table) {
        table.onEventLoop(PushReply.SPEC, Handler.answering((push, exchange) -> {
            String id = MessageProperties.get(push.reply().properties(), CORRELATION_ID);
            CompletableFuture<ReceivedMessage> waiting = id == null ? null : pending.get(id);
            if (waiting != null) {
                waiting.complete(UnqueuedMessage.reply(push));
            }
            return Reply.OK;
        }));
    }

    /** Starts to wait, for what remains of the timeout. */
    Pending open(Message message, Duration timeout, Duration elapsed) {
        if (pending.size() >= MAX_PENDING) {
            throw new UnavailableException(
                    MAX_PENDING + " requests wait for their replies; send more slowly, or use a shorter timeout", null);
        }
        String id = UUID.randomUUID().toString();
        Message request = message.withProperty(CORRELATION_ID, id)
                .withProperty(REQUESTER, clientId)
                .withProperty(TIME_TO_LIVE, Long.toString(timeout.toMillis()));
        CompletableFuture<ReceivedMessage> reply = new CompletableFuture<>();
        pending.put(id, reply);
        String topic = message.topic();
        Scheduler.Cancellation timer = scheduler.schedule(
                elapsed.compareTo(timeout) < 0 ? timeout.minus(elapsed) : Duration.ZERO,
                () -> reply.completeExceptionally(new ReplyTimeoutException(topic, timeout)));
        var unused = reply.whenComplete((answer, failure) -> {
            pending.remove(id);
            timer.cancel();
        });
        return new Pending(request, reply);
    }

    boolean isEmpty() {
        return pending.isEmpty();
    }

    void close() {
        pending.values()
                .forEach(reply -> reply.completeExceptionally(
                        new UnavailableException("the producer was closed before the reply arrived", null)));
    }
}

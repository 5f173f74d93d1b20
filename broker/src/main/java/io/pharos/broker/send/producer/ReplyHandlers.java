package io.pharos.broker.send.producer;

import io.pharos.base.Clock;
import io.pharos.protocol.broker.PushReply;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.SysFlag;
import io.pharos.remoting.Connection;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.Handler;
import io.pharos.remoting.RequestTable;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Forwards consumers' replies to the waiting clients over those clients' connections. Each reply is also stored like
 * any message to its topic, even if the client is gone. A reply that the store rejects is still forwarded. Source:
 * Apache RocketMQ's {@code ReplyMessageProcessor}.
 */
public final class ReplyHandlers {
    private static final String REQUESTER = "REPLY_TO_CLIENT";
    private static final String PUSHED = "PUSH_REPLY_TIME";

    /** Source: Apache RocketMQ's {@code Broker2Client}. */
    private static final Duration PUSH_TIMEOUT = Duration.ofSeconds(10);

    private final Sending sending;
    private final Requesters requesters;
    private final Clock clock;

    /** Finds the connections of clients. */
    @FunctionalInterface
    public interface Requesters {
        /** The newest connection of a client; null when it has none. */
        @Nullable
        Connection find(String clientId);
    }

    /** Creates the handlers, which store replies through {@code sending}. */
    public ReplyHandlers(Sending sending, Requesters requesters, Clock clock) {
        this.sending = sending;
        this.requesters = requesters;
        this.clock = clock;
    }

    /**
     * Registers the handlers.
     *
     * @param creating runs the first message of a topic, which blocks on disk I/O
     */
    public void enter(RequestTable.Builder table, Executor creating) {
        Handler<SendMessage> reply = Handler.handingOver(creating, sending::mustWaitFor, this::reply);
        table.onEventLoop(SendMessage.REPLY, reply).onEventLoop(SendMessage.REPLY_SHORT, reply);
    }

    /** Whether a send is a single reply. It may be empty, as all from Go's {@code CreateReplyMessage} are. */
    static boolean isReply(SendMessage request) {
        return !request.batch()
                && (request.form() == SendMessage.Form.REPLY || request.form() == SendMessage.Form.REPLY_SHORT);
    }

    /** Apache's Go client 2.1.2 marks a large reply as compressed, but sends its plain body. */
    private static SendMessage repairCompressionFlag(SendMessage sent) {
        if (!Decodable.hasWrongCompressionFlag(sent.sysFlag(), sent.body())) {
            return sent;
        }
        return new SendMessage(
                sent.form(),
                sent.producerGroup(),
                sent.topic(),
                sent.defaultTopic(),
                sent.defaultTopicQueues(),
                sent.queueId(),
                sent.sysFlag() & ~(SysFlag.COMPRESSED | SysFlag.COMPRESSION),
                sent.bornMillis(),
                sent.flag(),
                sent.properties(),
                sent.reconsumeTimes(),
                sent.unitMode(),
                sent.maxReconsumeTimes(),
                sent.batch(),
                sent.body());
    }

    private CompletionStage<Reply> reply(SendMessage sent, Exchange exchange) {
        SendMessage request = repairCompressionFlag(sent);
        // First, because it throws if the message is not allowed, and the reply must not be forwarded then.
        CompletionStage<Reply> stored =
                sending.send(request, exchange).exceptionally(refused -> sending.unstored(request));
        return push(request, exchange).thenCompose(pushed -> stored);
    }

    private CompletionStage<Command> push(SendMessage request, Exchange exchange) {
        String clientId = MessageProperties.get(request.properties(), REQUESTER);
        if (clientId == null) {
            return failed("reply message properties[" + REQUESTER + "] is null");
        }
        Connection requester = requesters.find(clientId);
        if (requester == null) {
            return failed("push reply message fail, channel of <" + Quoted.bounded(clientId)
                    + "> not found: the client is gone, or has not sent a heartbeat to this broker");
        }
        long now = clock.wallMillis();
        StringBuilder properties = MessageProperties.open(request.properties(), 32);
        MessageProperties.append(properties, PUSHED, Long.toString(now));
        PushReply push = new PushReply(
                request.as(SendMessage.Form.REPLY, properties.toString(), copy(request.body())),
                exchange.connection().peer(),
                sending.host().toString(),
                now);
        return requester.call(push, PUSH_TIMEOUT).handle((response, failure) -> {
            if (response == null || response.code() != ResponseCode.SUCCESS) {
                throw new RequestFailed(
                        ResponseCode.SYSTEM_ERROR,
                        "push reply message to " + Quoted.bounded(clientId) + " fail: "
                                + (response == null ? failure : Quoted.bounded(String.valueOf(response.remark()))));
            }
            return response;
        });
    }

    private static CompletionStage<Command> failed(String remark) {
        return CompletableFuture.failedFuture(new RequestFailed(ResponseCode.SYSTEM_ERROR, remark));
    }

    /** The body may wait for the client's socket after the request's buffer has been released. */
    private static ByteBuffer copy(ByteBuffer body) {
        byte[] bytes = new byte[body.remaining()];
        body.get(body.position(), bytes);
        return ByteBuffer.wrap(bytes);
    }
}

package io.pharos.broker.send;

import io.pharos.base.Clock;
import io.pharos.protocol.broker.PushReply;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.message.MessageProperties;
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
 * Passes what consumers answer on to the clients that wait for it, over their own connections. Each reply is stored too, as any
 * message to its topic, also when the client is gone; one that the store refuses is passed on all the same. Source: the original's {@code ReplyMessageProcessor}.
 */
public final class ReplyHandlers {
    private static final String REQUESTER = "REPLY_TO_CLIENT";
    private static final String PUSHED = "PUSH_REPLY_TIME";

    /** Source: the original's {@code Broker2Client}. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final Sending sending;
    private final Requesters requesters;
    private final Clock clock;

    /** Where clients are. */
    @FunctionalInterface
    public interface Requesters {
        /** The newest connection of a client; null when it has none. */
        @Nullable
        Connection find(String clientId);
    }

    /** Stores like any message. */
    public ReplyHandlers(Sending sending, Requesters requesters, Clock clock) {
        this.sending = sending;
        this.requesters = requesters;
        this.clock = clock;
    }

    /**
     * Enters the handlers.
     *
     * @param creating waits for the disk before a first message
     */
    public void enter(RequestTable.Builder table, Executor creating) {
        Handler<SendMessage> reply = Handler.handingOver(creating, sending::mustWaitFor, this::reply);
        table.onEventLoop(SendMessage.REPLY, reply).onEventLoop(SendMessage.REPLY_SHORT, reply);
    }

    private CompletionStage<Reply> reply(SendMessage request, Exchange exchange) {
        // First, because it throws when the message may not be sent, and nobody is to hear of it then.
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
        return requester.call(push, PATIENCE).handle((answer, failure) -> {
            if (answer == null || answer.code() != ResponseCode.SUCCESS) {
                throw new RequestFailed(
                        ResponseCode.SYSTEM_ERROR,
                        "push reply message to " + Quoted.bounded(clientId) + " fail: "
                                + (answer == null ? failure : Quoted.bounded(String.valueOf(answer.remark()))));
            }
            return answer;
        });
    }

    private static CompletionStage<Command> failed(String why) {
        return CompletableFuture.failedFuture(new RequestFailed(ResponseCode.SYSTEM_ERROR, why));
    }

    /** It may wait for the client's socket for longer than the request is there. */
    private static ByteBuffer copy(ByteBuffer body) {
        byte[] bytes = new byte[body.remaining()];
        body.get(body.position(), bytes);
        return ByteBuffer.wrap(bytes);
    }
}

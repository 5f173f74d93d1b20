package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import java.nio.ByteBuffer;

/**
 * PUSH_REPLY_MESSAGE_TO_CLIENT (326), sent by the broker: the reply that a client is waiting for. The client matches it
 * to its request by the property {@code CORRELATION_ID}. It responds with 0 even if no request is waiting.
 *
 * <p>Source: Apache RocketMQ's {@code ReplyMessageRequestHeader} and {@code ClientRemotingProcessor}.
 *
 * @param reply as it was sent, in the form {@link SendMessage.Form#REPLY}
 * @param bornHost the sender, as ip:port
 * @param storeHost the broker, ip:port
 * @param storeMillis when the broker received it, in epoch milliseconds
 */
public record PushReply(SendMessage reply, String bornHost, String storeHost, long storeMillis) implements Request {
    public static final RequestSpec<PushReply> SPEC =
            new RequestSpec<>(326, "PUSH_REPLY_MESSAGE_TO_CLIENT", PushReply::decode);

    private static PushReply decode(Command command) {
        FieldReader fields = new FieldReader("PUSH_REPLY_MESSAGE_TO_CLIENT", command.ext());
        return new PushReply(
                SendMessage.REPLY.decode(command),
                fields.text("bornHost"),
                fields.text("storeHost"),
                fields.number("storeTimestamp", Long.MIN_VALUE, Long.MAX_VALUE));
    }

    @Override
    public RequestSpec<PushReply> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        ExtFields.Builder fields = ExtFields.builder();
        reply.toExt().forEach(fields::put);
        return fields.put("bornHost", bornHost)
                .put("storeHost", storeHost)
                .put("storeTimestamp", storeMillis)
                .build();
    }

    @Override
    public ByteBuffer body() {
        return reply.body();
    }
}

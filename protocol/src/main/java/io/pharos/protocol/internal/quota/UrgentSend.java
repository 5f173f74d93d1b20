package io.pharos.protocol.internal.quota;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import java.nio.ByteBuffer;

/**
 * A send whose producer is about to give up. A broker rejects it rather than store it after that. Apache RocketMQ ignores
 * the field.
 *
 * <p>When a message of the Java client has less than 3 s left, the client says so, and the broker rejects it rather
 * than store it too late.
 *
 * @param maxDelayMillis how long a quota may delay it
 */
public record UrgentSend(Request send, long maxDelayMillis) implements Request {
    private static final String MAX_DELAY = "pharosMaxDelay";

    /** The longest delay that a request accepts; {@link Long#MAX_VALUE} if it states none. */
    public static long maxDelayMillis(ExtFields fields) {
        String text = fields.get(MAX_DELAY);
        return text != null && text.matches("[0-9]{1,9}") ? Long.parseLong(text) : Long.MAX_VALUE;
    }

    @Override
    public RequestSpec<?> spec() {
        return send.spec();
    }

    @Override
    public ExtFields toExt() {
        ExtFields.Builder all = ExtFields.builder();
        send.toExt().forEach(all::put);
        return all.put(MAX_DELAY, maxDelayMillis).build();
    }

    @Override
    public ByteBuffer body() {
        return send.body();
    }
}

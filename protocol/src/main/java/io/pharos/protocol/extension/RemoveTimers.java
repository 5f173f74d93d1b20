package io.pharos.protocol.extension;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.frame.ResponseCode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * REMOVE_TIMERS (31053): tells a read-only broker not to deliver timed messages, because a drain has copied them to
 * other brokers. An extension. Idempotent.
 *
 * <p>Responses: 0; 1 if the broker is writable; 29 for a malformed body.
 *
 * @param keys at most {@link #MAX_KEYS}, in the body; those that are not pending are ignored
 */
public record RemoveTimers(List<TimerKey> keys) implements Request {
    public static final RequestSpec<RemoveTimers> SPEC =
            new RequestSpec<>(31_053, "REMOVE_TIMERS", RemoveTimers::decode);

    /** The most keys in a request, and the most timers in a page of {@link ListTimers}. */
    public static final int MAX_KEYS = 512;

    public RemoveTimers {
        keys = List.copyOf(keys);
    }

    private static RemoveTimers decode(Command command) {
        ByteBuffer body = command.body().duplicate();
        if (body.remaining() % TimerKey.BYTES != 0 || body.remaining() > MAX_KEYS * TimerKey.BYTES) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER,
                    "REMOVE_TIMERS: the body must be at most " + MAX_KEYS + " keys of " + TimerKey.BYTES + " bytes");
        }
        List<TimerKey> keys = new ArrayList<>();
        while (body.hasRemaining()) {
            keys.add(TimerKey.read(body));
        }
        return new RemoveTimers(keys);
    }

    @Override
    public RequestSpec<RemoveTimers> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.EMPTY;
    }

    @Override
    public ByteBuffer body() {
        ByteBuffer body = ByteBuffer.allocate(keys.size() * TimerKey.BYTES);
        keys.forEach(key -> key.write(body));
        return body.flip();
    }
}

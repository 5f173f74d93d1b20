package io.pharos.protocol.extension;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;

/**
 * SKIP_DELAYED_MESSAGES (31040): tells a read-only broker not to deliver the delayed messages before an offset, because
 * a drain has copied them to other brokers. An extension. Idempotent.
 *
 * <p>Responses: 0; 1 if the broker is writable; 29 for an unknown level or an offset after the end of its queue.
 *
 * @param level the delay level, from 1
 * @param offset in the level's queue; an offset that the broker has already passed changes nothing
 */
public record SkipDelayedMessages(int level, long offset) implements Request {
    public static final RequestSpec<SkipDelayedMessages> SPEC =
            new RequestSpec<>(31_040, "SKIP_DELAYED_MESSAGES", SkipDelayedMessages::decode);

    private static SkipDelayedMessages decode(Command command) {
        FieldReader fields = new FieldReader("SKIP_DELAYED_MESSAGES", command.ext());
        return new SkipDelayedMessages(
                (int) fields.number("level", 1, Integer.MAX_VALUE), fields.number("offset", 0, Long.MAX_VALUE));
    }

    @Override
    public RequestSpec<SkipDelayedMessages> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder().put("level", level).put("offset", offset).build();
    }
}

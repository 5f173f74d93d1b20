package io.pharos.protocol.extension;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;

/**
 * TRACE_MESSAGE (31131): what a broker knows about the messages with an id or key. An extension.
 *
 * <p>Response: 0 with a JSON array of {@link TraceEvent}, which is empty if there is no such message.
 *
 * @param isId whether {@code key} is a unique key or an offset id; otherwise it is one of the message's keys
 */
public record TraceMessage(String topic, String key, boolean isId) implements Request {
    public static final RequestSpec<TraceMessage> SPEC =
            new RequestSpec<>(31_131, "TRACE_MESSAGE", TraceMessage::decode);

    private static TraceMessage decode(Command command) {
        FieldReader fields = new FieldReader("TRACE_MESSAGE", command.ext());
        return new TraceMessage(fields.text("topic"), fields.text("key"), fields.flag("isId"));
    }

    @Override
    public RequestSpec<TraceMessage> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("topic", topic)
                .put("key", key)
                .put("isId", isId)
                .build();
    }
}

package io.pharos.protocol.extension;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;

/**
 * GET_DEDUP_WINDOW (31130): whether a topic deduplicates, for a producer that has no send response yet. An extension.
 *
 * <p>Response: 0, with {@link Deduplication#WINDOW_FIELD} if the topic has a window.
 */
public record GetDedupWindow(String topic) implements Request {
    public static final RequestSpec<GetDedupWindow> SPEC =
            new RequestSpec<>(31_130, "GET_DEDUP_WINDOW", GetDedupWindow::decode);

    private static GetDedupWindow decode(Command command) {
        return new GetDedupWindow(new FieldReader("GET_DEDUP_WINDOW", command.ext()).text("topic"));
    }

    @Override
    public RequestSpec<GetDedupWindow> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.of("topic", topic);
    }
}

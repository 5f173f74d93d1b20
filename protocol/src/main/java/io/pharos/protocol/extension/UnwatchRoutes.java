package io.pharos.protocol.extension;

import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import java.nio.ByteBuffer;

/**
 * UNWATCH_ROUTES (31011): a client stops watching some topics on this connection.
 *
 * <p>Responses: 0, also for topics that it did not watch, or 1. A push that is in flight may still arrive.
 *
 * @param body a {@link io.pharos.protocol.route.WatchList}, of which only the names are used; empty for all topics;
 *     shared, not copied
 */
public record UnwatchRoutes(ByteBuffer body) implements Request {
    public static final RequestSpec<UnwatchRoutes> SPEC =
            new RequestSpec<>(31_011, "UNWATCH_ROUTES", command -> new UnwatchRoutes(command.body()));

    @Override
    public RequestSpec<UnwatchRoutes> spec() {
        return SPEC;
    }
}

package io.pharos.protocol.extension;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.network.Networks;
import io.pharos.protocol.internal.order.Slots;
import io.pharos.protocol.route.WatchList;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * WATCH_ROUTES (31010): a client subscribes to the route changes of some topics on this connection.
 *
 * <p>Responses: 0 with {@link io.pharos.protocol.route.RouteStates} as the body, or 1. Changes come as
 * {@link RouteChanged}.
 *
 * @param acceptStandardJsonOnly as in {@link io.pharos.protocol.namesrv.GetRouteInfo}
 * @param zoneMode as in {@code GetRouteInfo}
 * @param zoneName as in {@code GetRouteInfo}
 * @param body a {@link WatchList}; shared, not copied
 */
public record WatchRoutes(
        boolean acceptStandardJsonOnly,
        @Field("__ZONE_MODE") boolean zoneMode,
        @Field("__ZONE_NAME") @Nullable String zoneName,
        ByteBuffer body)
        implements Request {
    public static final RequestSpec<WatchRoutes> SPEC = HeaderMapper.spec(31_010, "WATCH_ROUTES", WatchRoutes.class);

    /**
     * An ext field of the response: the name server's controller has no leader, so its routes may name a deposed
     * master.
     */
    public static final String NO_QUORUM = "noQuorum";

    /** Creates a request for standard JSON, without a zone. */
    public static WatchRoutes of(WatchList topics) {
        return new WatchRoutes(true, false, null, ByteBuffer.wrap(topics.encode()));
    }

    @Override
    public RequestSpec<WatchRoutes> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        // A watcher without this field counts as one that knows no slots.
        return Networks.plus(HeaderMapper.encode(this), Slots.FOLLOWER_FIELD, "true");
    }
}

package io.pharos.protocol.namesrv;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import org.jspecify.annotations.Nullable;

/**
 * GET_ROUTEINFO_BY_TOPIC (105): returns the route of a topic.
 *
 * <p>Responses: 0 with a route as the body, 17 if the topic has none, or 1. Pharos adds an {@link Answer} to 0 and 17.
 * A request that names the current revision gets {@link io.pharos.protocol.extension.ExtensionCodes#ROUTE_UNCHANGED}.
 * Source: Apache RocketMQ's {@code GetRouteInfoRequestHeader} and, for zones, {@code ZoneRouteRPCHook}; the revision is
 * an extension.
 *
 * @param topic not blank
 * @param acceptStandardJsonOnly whether number keys in the body must be quoted
 * @param zoneMode whether to return only the brokers of {@code zoneName}
 * @param zoneName null if absent
 * @param revision of the client's cached response to the same query; null for none
 */
public record GetRouteInfo(
        String topic,
        boolean acceptStandardJsonOnly,
        boolean zoneMode,
        @Nullable String zoneName,
        @Nullable String revision)
        implements Request {
    public static final RequestSpec<GetRouteInfo> SPEC =
            new RequestSpec<>(105, "GET_ROUTEINFO_BY_TOPIC", GetRouteInfo::decode);

    private static final String REVISION = "revision";

    /** Creates a request without a revision. */
    public GetRouteInfo(String topic, boolean acceptStandardJsonOnly, boolean zoneMode, @Nullable String zoneName) {
        this(topic, acceptStandardJsonOnly, zoneMode, zoneName, null);
    }

    private static GetRouteInfo decode(Command command) {
        FieldReader fields = new FieldReader("GET_ROUTEINFO_BY_TOPIC", command.ext());
        return new GetRouteInfo(
                fields.text("topic"),
                fields.flag("acceptStandardJsonOnly"),
                fields.flag("__ZONE_MODE"),
                fields.optionalText("__ZONE_NAME"),
                fields.optionalText(REVISION));
    }

    @Override
    public RequestSpec<GetRouteInfo> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("topic", topic)
                .put("acceptStandardJsonOnly", acceptStandardJsonOnly)
                .put("__ZONE_MODE", zoneMode)
                .put("__ZONE_NAME", zoneName)
                .put(REVISION, revision)
                .build();
    }

    /**
     * Fields of the response.
     *
     * @param revision of the route; null from an Apache RocketMQ name server
     */
    public record Answer(@Nullable String revision) {
        /** Decodes the response header. */
        public static Answer from(ExtFields ext) {
            return new Answer(ext.get(REVISION));
        }

        /** Encodes the header fields. */
        public ExtFields toExt() {
            return ExtFields.builder().put(REVISION, revision).build();
        }
    }
}

package io.pharos.protocol.broker;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.route.DataVersion;
import io.pharos.protocol.route.DataVersionCodec;
import java.nio.charset.StandardCharsets;

/**
 * GET_BROKER_CONFIG (26): returns the effective configuration.
 *
 * <p>Responses: 0 with {@link Answer} in the header and lines {@code key=value} as the body. Source: Apache RocketMQ's
 * {@code AdminBrokerProcessor} and {@code GetBrokerConfigResponseHeader}.
 */
public record GetBrokerConfig() implements Request {
    public static final RequestSpec<GetBrokerConfig> SPEC =
            HeaderMapper.spec(26, "GET_BROKER_CONFIG", GetBrokerConfig.class);

    @Override
    public RequestSpec<GetBrokerConfig> spec() {
        return SPEC;
    }

    /**
     * Header of the response.
     *
     * @param version changes with each update; Apache RocketMQ's tools ignore it
     */
    public record Answer(DataVersion version) {

        /** Encodes the header fields. */
        public ExtFields toExt() {
            return ExtFields.of("version", new String(DataVersionCodec.encode(version), StandardCharsets.UTF_8));
        }
    }
}

package io.pharos.protocol.namesrv;

import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import java.nio.ByteBuffer;

/**
 * UPDATE_NAMESRV_CONFIG (318): changes configuration keys.
 *
 * <p>Responses: 0, 16 for a key that must not change, or 1. Source: Apache RocketMQ's {@code DefaultRequestProcessor}.
 *
 * @param body lines {@code key=value} in UTF-8; shared, not copied
 */
public record UpdateNamesrvConfig(ByteBuffer body) implements Request {
    public static final RequestSpec<UpdateNamesrvConfig> SPEC =
            HeaderMapper.spec(318, "UPDATE_NAMESRV_CONFIG", UpdateNamesrvConfig.class);

    @Override
    public RequestSpec<UpdateNamesrvConfig> spec() {
        return SPEC;
    }
}

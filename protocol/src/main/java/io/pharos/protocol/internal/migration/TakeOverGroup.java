package io.pharos.protocol.internal.migration;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * TAKE_OVER_GROUP (31221): a slave copies the rest from its retired Apache RocketMQ
 * master, and becomes the master. It can be repeated. Responses: 0; 14 if it cannot take over now.
 *
 * @param register whether it also registers as the master, which brings the clients
 */
public record TakeOverGroup(boolean register) implements HeaderRequest {
    public static final RequestSpec<TakeOverGroup> SPEC =
            HeaderMapper.spec(31_221, "TAKE_OVER_GROUP", TakeOverGroup.class);
}

package io.pharos.protocol.internal.mirror;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * REMOVE_STANDBY (31204): the master forgets a standby that is gone for good. Responses: 0; 29 for one that is unknown or
 * connected.
 */
public record RemoveStandby(String address) implements HeaderRequest {
    public static final RequestSpec<RemoveStandby> SPEC =
            HeaderMapper.spec(31_204, "REMOVE_STANDBY", RemoveStandby.class);
}

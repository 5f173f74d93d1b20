package io.pharos.protocol.internal.migration;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * PREPARE_WAY_BACK (31223): makes each stop of a master leave its pending messages in the form that Apache RocketMQ reads. It can be
 * repeated. Responses: 0; 1 if a file cannot be written.
 *
 * @param prepared false undoes it
 */
public record PrepareWayBack(boolean prepared) implements HeaderRequest {
    public static final RequestSpec<PrepareWayBack> SPEC =
            HeaderMapper.spec(31_223, "PREPARE_WAY_BACK", PrepareWayBack.class);
}

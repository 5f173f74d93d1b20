package io.pharos.protocol.internal.mirror;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * SWITCH_REGION (31202): the master stops writing and seals its log for another region, whose controllers then elect a
 * standby. Repeating it changes nothing. Responses: 0 once the switch has begun; 14 with the reason why it cannot.
 *
 * @param dryRun only checks
 */
public record SwitchRegion(String region, boolean dryRun) implements HeaderRequest {
    public static final RequestSpec<SwitchRegion> SPEC = HeaderMapper.spec(31_202, "SWITCH_REGION", SwitchRegion.class);
}

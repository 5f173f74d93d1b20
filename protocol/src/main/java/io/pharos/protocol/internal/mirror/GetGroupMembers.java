package io.pharos.protocol.internal.mirror;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * GET_GROUP_MEMBERS (31207): after a switch of regions, the new master asks the former one for the members of all consumer
 * groups. Responses: 0 with one line for each member, which is a heartbeat in JSON with one group; 14 from a broker without
 * {@code mirrorRegion}; 16 if the caller could not follow it as a standby.
 */
public record GetGroupMembers() implements HeaderRequest {
    public static final RequestSpec<GetGroupMembers> SPEC =
            HeaderMapper.spec(31_207, "GET_GROUP_MEMBERS", GetGroupMembers.class);
}

package io.pharos.protocol.internal.controller;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * KNOWS_GROUP (31087): a controller asks a peer whether a group of this name has existed. The response has the field
 * {@code known}.
 */
public record KnowsGroup(String brokerName) implements HeaderRequest {
    public static final String KNOWN = "known";
    public static final RequestSpec<KnowsGroup> SPEC = HeaderMapper.spec(31_087, "KNOWS_GROUP", KnowsGroup.class);
}

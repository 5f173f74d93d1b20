package io.pharos.protocol.internal.group;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;

/**
 * CHECK_GROUP_DELETION (31291): whether the broker would delete a group now. An extension. A tool asks all brokers before it changes any.
 *
 * <p>Responses: 0; 29 with the reason and the remedy; 3 from Apache RocketMQ.
 */
public record CheckGroupDeletion(@Field("consumerGroup") String group) implements HeaderRequest {
    public static final RequestSpec<CheckGroupDeletion> SPEC =
            HeaderMapper.spec(31_291, "CHECK_GROUP_DELETION", CheckGroupDeletion.class);

    /** Marks a request while a broker group is down. That group may have dead letters, so the caller needs the right to delete them. */
    public static final String PARTIAL_FIELD = "pharosPartial";
}

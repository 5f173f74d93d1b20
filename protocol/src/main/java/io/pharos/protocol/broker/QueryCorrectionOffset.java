package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import org.jspecify.annotations.Nullable;

/**
 * QUERY_CORRECTION_OFFSET (308): the lowest offset of all groups in each queue of a topic. Changes nothing.
 *
 * <p>Responses: 0 with {@link CorrectionOffsets} in the body. Source: Apache RocketMQ's
 * {@code QueryCorrectionOffsetHeader}.
 *
 * @param filterGroups comma-separated groups to exclude; null or blank for none
 * @param compareGroup where this group is behind the lowest offset of the others, the queue is reported as
 *     {@code Long.MAX_VALUE}
 * @param topic not blank
 */
public record QueryCorrectionOffset(@Nullable String filterGroups, String compareGroup, String topic)
        implements HeaderRequest {
    public static final RequestSpec<QueryCorrectionOffset> SPEC =
            HeaderMapper.spec(308, "QUERY_CORRECTION_OFFSET", QueryCorrectionOffset.class);
}

package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import org.jspecify.annotations.Nullable;

/**
 * CLONE_GROUP_OFFSET (314): copies the consumer offsets of one group to another.
 *
 * <p>Responses: 0 with a remark that says how much was copied; 17 for an unknown topic. Source: Apache RocketMQ's
 * {@code CloneGroupOffsetRequestHeader}.
 *
 * @param srcGroup not blank
 * @param destGroup not blank; need not exist
 * @param topic the topic to copy; null or blank for all topics of the source group
 * @param offline whether to include topics that the online members of the source group do not subscribe to
 */
public record CloneGroupOffset(
        String srcGroup, String destGroup, @Nullable String topic, boolean offline) implements HeaderRequest {
    public static final RequestSpec<CloneGroupOffset> SPEC =
            HeaderMapper.spec(314, "CLONE_GROUP_OFFSET", CloneGroupOffset.class);
}

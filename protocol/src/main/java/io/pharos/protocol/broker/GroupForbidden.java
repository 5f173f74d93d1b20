package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import org.jspecify.annotations.Nullable;

/**
 * UPDATE_AND_GET_GROUP_FORBIDDEN (353): returns, and optionally sets, whether a group may read a topic.
 *
 * <p>Responses: 0 with {@link Answer} as the body. Source: Apache RocketMQ's {@code UpdateGroupForbiddenRequestHeader}.
 *
 * @param group not blank
 * @param topic not blank
 * @param readable the new value; null to leave it unchanged
 */
public record GroupForbidden(
        String group, String topic, @Nullable Boolean readable) implements HeaderRequest {
    public static final RequestSpec<GroupForbidden> SPEC =
            HeaderMapper.spec(353, "UPDATE_AND_GET_GROUP_FORBIDDEN", GroupForbidden.class);

    /** Body of the response. Source: Apache RocketMQ's {@code GroupForbidden}. */
    public record Answer(String group, String topic, boolean readable) {

        public byte[] encode() {
            return ApacheJson.MAPPER.encode(this);
        }
    }
}

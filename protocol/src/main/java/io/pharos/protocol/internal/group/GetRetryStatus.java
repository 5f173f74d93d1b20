package io.pharos.protocol.internal.group;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import io.pharos.protocol.internal.mapping.JsonMapper;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * GET_RETRY_STATUS (31288): the members that do not follow a group's retry policy, and the topics with failing messages. An extension.
 *
 * <p>Responses: 0 with a JSON {@link Answer}; 3 from Apache RocketMQ.
 */
public record GetRetryStatus(@Field("consumerGroup") String group) implements HeaderRequest {
    public static final RequestSpec<GetRetryStatus> SPEC =
            HeaderMapper.spec(31_288, "GET_RETRY_STATUS", GetRetryStatus.class);

    /** {@code topics} are those for which {@link GetFailures} may return something. */
    public record Answer(List<Member> members, List<String> topics) {
        public static final Answer NONE = new Answer(List.of(), List.of());

        public byte[] encode() {
            return JsonMapper.STRICT.encode(this);
        }

        public static Answer decode(ByteBuffer body) {
            return JsonMapper.STRICT.decode("retry status", body, Answer.class);
        }
    }

    /**
     * A member's own retry settings.
     *
     * @param maxRetries null if it follows the group's limit
     * @param delays for people; null if it follows the group's backoff
     * @param retriesUnseen whether it retries inside its client, which neither knows the policy nor reports its failures
     */
    public record Member(
            String clientId,
            @Nullable Integer maxRetries,
            @Nullable String delays,
            boolean retriesUnseen) {
        public boolean followsPolicy() {
            return maxRetries == null && delays == null && !retriesUnseen;
        }
    }
}

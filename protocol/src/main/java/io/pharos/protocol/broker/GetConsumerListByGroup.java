package io.pharos.protocol.broker;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * GET_CONSUMER_LIST_BY_GROUP (38): the ids of a group's members, which consumers use to rebalance.
 *
 * <p>Responses: 0 with {@link Answer} as the body; 1 if there are none. Source: Apache RocketMQ's
 * {@code GetConsumerListByGroupRequestHeader} and {@code ConsumerManageProcessor}.
 *
 * @param consumerGroup not blank
 * @param topic only Pharos reads it: it leaves out the members that do not subscribe to this topic, and adds the header
 *     {@link #DIFFERENCE}; null for all members
 */
public record GetConsumerListByGroup(
        String consumerGroup,
        @Field("pharosTopic") @Nullable String topic) implements HeaderRequest {
    /** A header of the response that says how the members' subscriptions differ; {@link #NO_DIFFERENCE} if they agree. */
    public static final String DIFFERENCE = "pharosDifference";

    public static final String NO_DIFFERENCE = "none";

    public static final RequestSpec<GetConsumerListByGroup> SPEC =
            HeaderMapper.spec(38, "GET_CONSUMER_LIST_BY_GROUP", GetConsumerListByGroup.class);

    /** Requests all members. */
    public GetConsumerListByGroup(String consumerGroup) {
        this(consumerGroup, null);
    }

    /**
     * Body of the response. Source: Apache RocketMQ's {@code GetConsumerListByGroupResponseBody}.
     *
     * @param clientIds of the members; an id that two members use appears twice
     */
    public record Answer(@Field("consumerIdList") List<String> clientIds) {

        public Answer {
            clientIds = List.copyOf(clientIds);
        }

        public byte[] encode() {
            return ApacheJson.MAPPER.encode(this);
        }

        public static Answer decode(ByteBuffer body) {
            return ApacheJson.MAPPER.decode("consumer list", body, Answer.class);
        }
    }
}

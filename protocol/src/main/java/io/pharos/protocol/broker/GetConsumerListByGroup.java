package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.json.Json;
import java.nio.ByteBuffer;
import java.util.ArrayList;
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
        String consumerGroup, @Nullable String topic) implements Request {
    /** A header of the response that says how the members' subscriptions differ; {@link #NO_DIFFERENCE} if they agree. */
    public static final String DIFFERENCE = "pharosDifference";

    public static final String NO_DIFFERENCE = "none";

    public static final RequestSpec<GetConsumerListByGroup> SPEC =
            new RequestSpec<>(38, "GET_CONSUMER_LIST_BY_GROUP", GetConsumerListByGroup::decode);

    /** Requests all members. */
    public GetConsumerListByGroup(String consumerGroup) {
        this(consumerGroup, null);
    }

    private static GetConsumerListByGroup decode(Command command) {
        FieldReader fields = new FieldReader("GET_CONSUMER_LIST_BY_GROUP", command.ext());
        return new GetConsumerListByGroup(fields.text("consumerGroup"), fields.optionalText("pharosTopic"));
    }

    @Override
    public RequestSpec<GetConsumerListByGroup> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.builder()
                .put("consumerGroup", consumerGroup)
                .put("pharosTopic", topic)
                .build();
    }

    /**
     * Body of the response. Source: Apache RocketMQ's {@code GetConsumerListByGroupResponseBody}.
     *
     * @param clientIds of the members; an id that two members use appears twice
     */
    public record Answer(List<String> clientIds) {
        private static final String WHAT = "consumer list";

        public Answer {
            clientIds = List.copyOf(clientIds);
        }

        public byte[] encode() {
            return Texts.write("consumerIdList", clientIds);
        }

        public static Answer decode(ByteBuffer body) {
            return Json.read(WHAT, body, json -> {
                List<String> ids = new ArrayList<>();
                Json.object(WHAT, json, (name, value) -> Texts.read(WHAT, name.equals("consumerIdList"), value, ids));
                return new Answer(ids);
            });
        }
    }
}

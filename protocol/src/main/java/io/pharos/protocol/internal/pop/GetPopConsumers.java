package io.pharos.protocol.internal.pop;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.json.Rows;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/**
 * GET_POP_CONSUMERS (31074): the pop consumers that are connected to one replica, and on a master what each holds.
 *
 * <p>Responses: 0 with {@link Answer}; 3 from Apache RocketMQ and Pharos 1.1.0.
 */
public record GetPopConsumers() implements Request {
    public static final RequestSpec<GetPopConsumers> SPEC =
            new RequestSpec<>(31_074, "GET_POP_CONSUMERS", command -> new GetPopConsumers());

    /** A lease has room only for this hash of its holder's client id, or of its address if the pop names no id. */
    public static int holderOf(String clientIdOrAddress) {
        return clientIdOrAddress.hashCode();
    }

    /**
     * One subscription of a consumer.
     *
     * @param topic empty while its subscriptions are unknown
     */
    public record Consumer(
            String group, String clientId, String address, String language, String topic, String expression) {}

    /** The unacknowledged messages that were delivered to one {@linkplain #holderOf holder}, and are still invisible. */
    public record Held(String group, int holder, long messages) {}

    /**
     * The body of the response.
     *
     * @param activeGroups those that have popped from this master lately, through any connection
     */
    public record Answer(
            List<Consumer> consumers, List<Held> held, List<UnorderedRead> unordered, List<String> activeGroups) {
        public byte[] encode() {
            return new Rows()
                    .add(
                            "consumers",
                            consumers,
                            consumer -> Map.of(
                                    "group", consumer.group,
                                    "clientId", consumer.clientId,
                                    "address", consumer.address,
                                    "language", consumer.language,
                                    "topic", consumer.topic,
                                    "expression", consumer.expression))
                    .add(
                            "held",
                            held,
                            one -> Map.of("group", one.group, "holder", one.holder, "messages", one.messages))
                    .add(
                            "unordered",
                            unordered,
                            read -> Map.of(
                                    "group", read.group(), "topic", read.topic(), "followsGroup", read.followsGroup()))
                    .add("active", activeGroups, group -> Map.of("group", group))
                    .encode();
        }

        public static Answer decode(ByteBuffer body) {
            Rows rows = Rows.decode("pop consumers", body);
            return new Answer(
                    rows.get(
                            "consumers",
                            row -> new Consumer(
                                    row.text("group"),
                                    row.text("clientId"),
                                    row.text("address"),
                                    row.text("language"),
                                    row.text("topic"),
                                    row.text("expression"))),
                    rows.get(
                            "held",
                            row -> new Held(row.text("group"), (int) row.number("holder"), row.number("messages"))),
                    rows.get(
                            "unordered",
                            row -> new UnorderedRead(row.text("group"), row.text("topic"), row.flag("followsGroup"))),
                    rows.get("active", row -> row.text("group")));
        }
    }

    @Override
    public RequestSpec<GetPopConsumers> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.EMPTY;
    }
}

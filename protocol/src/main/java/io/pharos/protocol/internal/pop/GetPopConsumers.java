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

    /** The body of the response. */
    public record Answer(List<Consumer> consumers, List<Held> held, List<UnorderedRead> unordered) {
        public static final Answer EMPTY = new Answer(List.of(), List.of(), List.of());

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
                            row -> new UnorderedRead(row.text("group"), row.text("topic"), row.flag("followsGroup"))));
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

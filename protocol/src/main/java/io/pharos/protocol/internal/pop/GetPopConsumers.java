package io.pharos.protocol.internal.pop;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import io.pharos.protocol.internal.mapping.JsonMapper;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * GET_POP_CONSUMERS (31074): the pop consumers that are connected to one replica, and on a master what each holds.
 *
 * <p>Responses: 0 with {@link Answer}; 3 from Apache RocketMQ.
 */
public record GetPopConsumers() implements HeaderRequest {
    public static final RequestSpec<GetPopConsumers> SPEC =
            HeaderMapper.spec(31_074, "GET_POP_CONSUMERS", GetPopConsumers.class);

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

    private record Active(String group) {}

    private record Body(
            List<Consumer> consumers, List<Held> held, List<UnorderedRead> unordered, List<Active> active) {}

    /**
     * The body of the response.
     *
     * @param activeGroups those that have popped from this master lately, through any connection
     */
    public record Answer(
            List<Consumer> consumers, List<Held> held, List<UnorderedRead> unordered, List<String> activeGroups) {
        private static final JsonMapper JSON = JsonMapper.STRICT.sorted(type -> type != Body.class);

        public byte[] encode() {
            List<Active> active = activeGroups.stream().map(Active::new).toList();
            return JSON.encode(new Body(consumers, held, unordered, active));
        }

        public static Answer decode(ByteBuffer body) {
            Body read = JSON.decode("pop consumers", body, Body.class);
            List<String> active = read.active.stream().map(Active::group).toList();
            return new Answer(read.consumers, read.held, read.unordered, active);
        }
    }
}

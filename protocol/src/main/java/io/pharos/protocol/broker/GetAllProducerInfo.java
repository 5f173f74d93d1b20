package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * GET_ALL_PRODUCER_INFO (328): all producers by group.
 *
 * <p>Responses: 0 with {@link Answer} as the body. Source: Apache RocketMQ's {@code GetAllProducerInfoRequestHeader}.
 */
public record GetAllProducerInfo() implements Request {
    public static final RequestSpec<GetAllProducerInfo> SPEC =
            new RequestSpec<>(328, "GET_ALL_PRODUCER_INFO", command -> new GetAllProducerInfo());

    @Override
    public RequestSpec<GetAllProducerInfo> spec() {
        return SPEC;
    }

    /**
     * A producer. Source: Apache RocketMQ's {@code ProducerInfo}.
     *
     * @param clientId the id that the client reported
     * @param remote {@code /ip:port}
     * @param language name of one of {@link io.pharos.protocol.frame.Language}
     * @param version the ordinal of the client's release in Apache RocketMQ's version list
     * @param lastUpdateMillis when the producer was last seen, in epoch milliseconds
     */
    public record Producer(
            @Nullable String clientId,
            @Field("remoteIP") @Nullable String remote,
            @Nullable String language,
            int version,
            @Field("lastUpdateTimestamp") long lastUpdateMillis) {}

    /**
     * Body of the response. Source: Apache RocketMQ's {@code ProducerTableInfo}.
     *
     * @param producers by group
     */
    public record Answer(@Field("data") SortedMap<String, List<Producer>> producers) {

        public Answer {
            SortedMap<String, List<Producer>> copy = new TreeMap<>();
            producers.forEach((group, members) -> copy.put(group, List.copyOf(members)));
            producers = Collections.unmodifiableSortedMap(copy);
        }

        public byte[] encode() {
            return ApacheJson.MAPPER.encode(this);
        }

        public static Answer decode(ByteBuffer body) {
            return ApacheJson.MAPPER.decode("producer table", body, Answer.class);
        }
    }
}

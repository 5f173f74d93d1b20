package io.pharos.protocol.internal.group;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FieldReader;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import io.pharos.protocol.internal.mapping.JsonMapper;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * GET_GROUP_LAG (31250): what a group is owed, by queue. An extension.
 *
 * <p>Responses: 0 with a JSON array of {@link Queue}s, and a {@link #header}.
 *
 * <p>The lag is the sum of {@code unconsumed} in the state {@code OWED}. The field {@code hasPopConsumers} is true
 * while a connection that has sent a bulk pop for the group is open, or a client of the HTTP API reads for it.
 *
 * @param topic the topic to report even if the group does not consume it; null for those that it consumes, and its retry topics
 */
public record GetGroupLag(
        @Field("consumerGroup") String group, @Nullable String topic) implements HeaderRequest {
    public static final RequestSpec<GetGroupLag> SPEC = HeaderMapper.spec(31_250, "GET_GROUP_LAG", GetGroupLag.class);

    /** A client of the HTTP API counts as running for so long after a pop. A receive that waits pops every 20 s. */
    public static final Duration HTTP_IDLE_TIME = Duration.ofSeconds(30);

    private static final String POP_CONSUMERS = "hasPopConsumers";
    private static final String LAST_HTTP_POP = "lastHttpPop";
    private static final String POPPED_LAST = "poppedLast";
    private static final String AGE = "ageMillis";

    /** Whether the unconsumed messages of a queue are part of the group's lag. */
    public enum State {
        OWED,
        /** The group has online members, and none of them consumes the topic. */
        LEFT,
        /** The queue was removed from its topic, and the group does not read it. */
        REMOVED
    }

    /**
     * A group's position in a queue.
     *
     * @param offset the consumer offset; -1 if the group has none
     * @param unconsumed the retained messages that the group has not finished
     * @param inFlight those of them that were delivered
     */
    public record Queue(
            String topic,
            int queueId,
            State state,
            @Field("minOffset") long min,
            @Field("maxOffset") long max,
            long offset,
            long unconsumed,
            long inFlight) {
        /** The offset of the oldest unconsumed message, or the end of the queue. */
        public long first() {
            return Math.min(max, Math.max(min, offset));
        }
    }

    /** The header of a response. It reports whether pop consumers that are not members are connected. */
    public static ExtFields header(
            boolean hasPopConsumers, OptionalLong lastHttpPopMillis, long ageMillis, boolean poppedLast) {
        return ExtFields.builder()
                .put(POPPED_LAST, poppedLast ? "true" : null)
                .put(POP_CONSUMERS, hasPopConsumers)
                .put(LAST_HTTP_POP, lastHttpPopMillis.isEmpty() ? null : Long.toString(lastHttpPopMillis.getAsLong()))
                .put(AGE, ageMillis < 0 ? null : Long.toString(ageMillis))
                .build();
    }

    /** The age of the oldest message that the group is owed; null if there is none, or the broker does not report it. */
    public static @Nullable Long ageMillis(ExtFields response) {
        return new FieldReader(SPEC.name(), response).optionalNumber(AGE, 0, Long.MAX_VALUE);
    }

    /** Reads a {@link #header}; false for any other response. */
    public static boolean hasPopConsumers(ExtFields response) {
        return Boolean.parseBoolean(response.get(POP_CONSUMERS));
    }

    /** When a running client of the HTTP API has last popped, by the broker's clock; null if none runs. */
    public static @Nullable Long lastHttpPopMillis(ExtFields response) {
        return new FieldReader(SPEC.name(), response).optionalNumber(LAST_HTTP_POP, 0, Long.MAX_VALUE);
    }

    /** Whether the group has last read the request's topic by pop. */
    public static boolean poppedLast(ExtFields response) {
        return Boolean.parseBoolean(response.get(POPPED_LAST));
    }

    public static byte[] encode(List<Queue> queues) {
        return JsonMapper.STRICT.encode(queues);
    }

    /** Throws {@link io.pharos.protocol.frame.RequestFailed} or {@link IllegalArgumentException} if the body is malformed. */
    public static List<Queue> decodeQueues(ByteBuffer body) {
        return JsonMapper.STRICT.decodeList("group lag", body, Queue.class);
    }
}

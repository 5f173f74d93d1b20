package io.pharos.protocol.internal.pop;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import io.pharos.protocol.internal.mapping.JsonMapper;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * LIST_POP_RETRIES (31075): the popped messages of all groups that wait for their next attempt, so that a drain can move
 * them. Those are the invisible ones that were delivered again, or whose consumer has set their invisible time.
 *
 * <p>Responses: 0 with at most {@link #MAX_RETRIES} of them, those of ordered consumers last; 3 from Apache RocketMQ.
 *
 * <p>For a drain, a popped message counts as a retry if it was delivered again or its consumer has set its invisible
 * time, and if nothing has changed for 5 s. Its delivery attempt goes on counting at the new broker.
 */
public record ListPopRetries() implements HeaderRequest {
    public static final RequestSpec<ListPopRetries> SPEC =
            HeaderMapper.spec(31_075, "LIST_POP_RETRIES", ListPopRetries.class);

    public static final int MAX_RETRIES = 10_000;

    /**
     * One message.
     *
     * @param topic that stores it, which may be a retry topic
     * @param popTime of its receipt
     * @param dueMillis by the broker's wall clock
     * @param attempts its deliveries so far
     * @param ordered whether the messages after it wait for it
     */
    public record Retry(
            String group,
            String topic,
            int queueId,
            long offset,
            long popTime,
            long dueMillis,
            int attempts,
            boolean ordered) {}

    private record Body(List<Retry> retries) {}

    public static byte[] encode(List<Retry> retries) {
        return JsonMapper.SORTED.encode(new Body(retries));
    }

    public static List<Retry> decode(ByteBuffer body) {
        return JsonMapper.STRICT.decode("pop retries", body, Body.class).retries;
    }
}

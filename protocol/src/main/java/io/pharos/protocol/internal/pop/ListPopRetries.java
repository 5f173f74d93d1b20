package io.pharos.protocol.internal.pop;

import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.json.Rows;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/**
 * LIST_POP_RETRIES (31075): the popped messages of all groups that wait for their next attempt, so that a drain can move
 * them. Those are the invisible ones that were delivered again, or whose consumer has set their invisible time.
 *
 * <p>Responses: 0 with at most {@link #MAX_RETRIES} of them, those of ordered consumers last; 3 from Apache RocketMQ and
 * Pharos 1.1.0.
 */
public record ListPopRetries() implements Request {
    public static final RequestSpec<ListPopRetries> SPEC =
            new RequestSpec<>(31_075, "LIST_POP_RETRIES", command -> new ListPopRetries());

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

    public static byte[] encode(List<Retry> retries) {
        return new Rows()
                .add(
                        "retries",
                        retries,
                        retry -> Map.of(
                                "group", retry.group,
                                "topic", retry.topic,
                                "queueId", retry.queueId,
                                "offset", retry.offset,
                                "popTime", retry.popTime,
                                "dueMillis", retry.dueMillis,
                                "attempts", retry.attempts,
                                "ordered", retry.ordered))
                .encode();
    }

    public static List<Retry> decode(ByteBuffer body) {
        return Rows.decode("pop retries", body)
                .get(
                        "retries",
                        row -> new Retry(
                                row.text("group"),
                                row.text("topic"),
                                (int) row.number("queueId"),
                                row.number("offset"),
                                row.number("popTime"),
                                row.number("dueMillis"),
                                (int) row.number("attempts"),
                                row.flag("ordered")));
    }

    @Override
    public RequestSpec<ListPopRetries> spec() {
        return SPEC;
    }

    @Override
    public ExtFields toExt() {
        return ExtFields.EMPTY;
    }
}

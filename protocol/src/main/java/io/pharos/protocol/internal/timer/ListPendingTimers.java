package io.pharos.protocol.internal.timer;

import io.pharos.protocol.extension.TimerKey;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import io.pharos.protocol.internal.mapping.JsonMapper;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * LIST_PENDING_TIMERS (31055): one page of a topic's pending timed messages in delivery order, without their bodies. An
 * extension.
 *
 * <p>Responses: 0 with a {@link Page} in JSON; 17 for an unknown topic; 29 for an invalid name.
 *
 * @param name lists only the timer with this name
 * @param fromMillis with {@code fromId}, the lowest key to list
 * @param untilMillis the latest due time to list
 */
public record ListPendingTimers(
        String topic,
        @Field("timerName") @Nullable String name,
        @Field(orElse = "0") long fromMillis,
        @Field(orElse = "0") long fromId,
        @Field(orElse = "9223372036854775807") long untilMillis,

        @Field(min = 1, max = ListPendingTimers.MAX_LIMIT, orElse = "100")
        int limit)
        implements HeaderRequest {
    public static final RequestSpec<ListPendingTimers> SPEC =
            HeaderMapper.spec(31_055, "LIST_PENDING_TIMERS", ListPendingTimers.class);

    public static final int MAX_LIMIT = 1_000;

    /**
     * A pending timed message.
     *
     * @param name null if it has none
     */
    public record Timer(long dueMillis, long id, @Nullable String name, String messageId) {}

    /**
     * A broker reads a bounded number of timers of all topics, so a page can be short although more follow.
     *
     * @param next where to continue; null at the end
     */
    public record Page(List<Timer> timers, @Nullable TimerKey next) {
        public byte[] encode() {
            return JsonMapper.STRICT.encode(this);
        }

        /** Throws {@link io.pharos.protocol.frame.RequestFailed} if the body is malformed. */
        public static Page decode(ByteBuffer body) {
            return JsonMapper.STRICT.decode("pending timers", body, Page.class);
        }
    }
}

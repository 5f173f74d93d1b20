package io.pharos.protocol.internal.group;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import io.pharos.protocol.internal.mapping.JsonMapper;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * GET_ACTIVITY (31262): the counters and the lag of all groups and topics of applications. An extension.
 *
 * <p>Responses: 0 with a JSON {@link Answer}; 3 from Apache RocketMQ.
 */
public record GetActivity() implements HeaderRequest {
    public static final RequestSpec<GetActivity> SPEC = HeaderMapper.spec(31_262, "GET_ACTIVITY", GetActivity.class);

    /**
     * One broker's figures.
     *
     * @param run differs after each start. The counters, the incarnations and the time can be compared only within a run
     * @param monotonicMillis when the counters were read
     * @param complete false if a lag is too low, because a queue is not open yet or is unreadable
     */
    public record Answer(long run, long monotonicMillis, boolean complete, List<Row> groups, List<Row> topics) {
        public byte[] encode() {
            return JsonMapper.STRICT.encode(this);
        }

        public static Answer decode(ByteBuffer body) {
            return JsonMapper.STRICT.decode("activity", body, Answer.class);
        }
    }

    /**
     * A group in all its topics, or a topic with all its groups. A counter can fall when one of those is deleted.
     *
     * @param incarnation differs after the name was deleted and created again
     * @param produced 0 for a group
     * @param failures the deliveries that ended in a retry or in a dead letter
     * @param ageMillis that of the oldest unconsumed message; 0 without lag
     * @param finished the delivered messages that are no longer owed
     */
    public record Row(
            String name,
            long incarnation,
            long produced,
            long delivered,
            long failures,
            long deadLetters,
            long lag,
            long ageMillis,
            long finished) {}
}

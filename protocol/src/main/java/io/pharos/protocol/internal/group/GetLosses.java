package io.pharos.protocol.internal.group;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import io.pharos.protocol.internal.mapping.JsonMapper;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * GET_LOSSES (31281): the groups that are about to lose unread messages, or keep making dead letters. An extension.
 *
 * <p>Responses: 0 with an {@link Answer}; 3 from Apache RocketMQ.
 */
public record GetLosses() implements HeaderRequest {
    public static final RequestSpec<GetLosses> SPEC = HeaderMapper.spec(31_281, "GET_LOSSES", GetLosses.class);

    /** The period in which {@link Letters} are counted. */
    public static final int LETTER_MINUTES = 10;

    /**
     * What a master has found. Each list has at most 1,000 entries.
     *
     * @param abandoned the groups without consumers that have already lost messages, and are therefore not in {@code backlogs}
     * @param pending the backlogs whose age is being downloaded from tiered storage, so that a later request has it
     */
    public record Answer(List<Backlog> backlogs, List<Letters> letters, List<String> abandoned, int pending) {
        public static final Answer NONE = new Answer(List.of(), List.of(), List.of(), 0);

        public byte[] encode() {
            return JsonMapper.LENIENT.encode(this);
        }

        public static Answer decode(ByteBuffer body) {
            return JsonMapper.LENIENT.decode("losses", body, Answer.class);
        }
    }

    /**
     * A group's unread messages in a topic, of which the oldest will soon be deleted.
     *
     * @param forSpace whether the disk's usage deletes them, and not their age
     * @param leftMillis the time until the oldest expires; negative if it has, and 0 with {@code forSpace}
     */
    public record Backlog(
            String group,
            String topic,
            long messages,
            boolean hasConsumers,
            boolean forSpace,
            long leftMillis,
            long retentionHours) {}

    /** A group that keeps making dead letters, and their number in the last {@link #LETTER_MINUTES}. */
    public record Letters(String group, long count) {}
}

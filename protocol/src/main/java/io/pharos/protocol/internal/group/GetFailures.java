package io.pharos.protocol.internal.group;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.Field;
import io.pharos.protocol.internal.mapping.HeaderMapper;
import io.pharos.protocol.internal.mapping.HeaderRequest;
import io.pharos.protocol.internal.mapping.JsonMapper;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * GET_FAILURES (31287): the last failures of a group's messages of one topic that are still being retried. An extension.
 *
 * <p>Responses: 0 with a JSON array of {@link Failure}s, the most urgent first; 3 from Apache RocketMQ.
 */
public record GetFailures(@Field("consumerGroup") String group, String topic) implements HeaderRequest {
    public static final RequestSpec<GetFailures> SPEC = HeaderMapper.spec(31_287, "GET_FAILURES", GetFailures.class);
    public static final int MAX_FAILURES = 20;

    /**
     * A message's last failure. Times are in milliseconds since 1970.
     *
     * @param offset in the queue from which the consumer has received it; -1 if it has pulled it from a retry queue
     * @param attempt the one that has failed, from 1
     * @param waiting the later messages of an ordered queue; 0 for any other
     * @param cause null if the consumer records none
     */
    public record Failure(
            String topic,
            int queueId,
            long offset,
            String messageId,
            int attempt,
            long failedAt,
            long nextAt,
            long waiting,
            @Nullable String cause) {
        public Failure withWaiting(long messages) {
            return new Failure(topic, queueId, offset, messageId, attempt, failedAt, nextAt, messages, cause);
        }

        /** For people. */
        public String text() {
            return "attempt " + attempt + " failed" + (cause == null ? "" : " with [" + cause + "]")
                    + "; the next is due at " + Instant.ofEpochMilli(nextAt)
                    + (waiting == 0 ? "" : "; later messages that wait for it: " + waiting);
        }
    }

    public static byte[] encode(List<Failure> failures) {
        return JsonMapper.STRICT.encode(failures);
    }

    /** Throws {@link io.pharos.protocol.frame.RequestFailed} if the body is malformed. */
    public static List<Failure> decodeFailures(ByteBuffer body) {
        return JsonMapper.STRICT.decodeList("failures", body, Failure.class);
    }
}

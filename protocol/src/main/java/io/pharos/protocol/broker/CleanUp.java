package io.pharos.protocol.broker;

import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestSpec;

/**
 * CLEAN_EXPIRED_CONSUMEQUEUE (306), CLEAN_UNUSED_TOPIC (316) and DELETE_EXPIRED_COMMITLOG (329): trigger a cleanup that
 * the broker would otherwise run later, or never.
 *
 * <p>Responses: 0. Source: Apache RocketMQ's {@code AdminBrokerProcessor}.
 *
 * @param what the data to delete
 */
public record CleanUp(What what) implements Request {
    /** Deletes consume queue files whose messages are no longer in the commit log. */
    public static final RequestSpec<CleanUp> QUEUES =
            new RequestSpec<>(306, "CLEAN_EXPIRED_CONSUMEQUEUE", command -> new CleanUp(What.EXPIRED_QUEUES));

    /** Deletes the consume queues of topics that no longer exist. */
    public static final RequestSpec<CleanUp> TOPICS =
            new RequestSpec<>(316, "CLEAN_UNUSED_TOPIC", command -> new CleanUp(What.UNUSED_TOPICS));

    /** Deletes commit log segments that are older than the retention time. */
    public static final RequestSpec<CleanUp> LOG =
            new RequestSpec<>(329, "DELETE_EXPIRED_COMMITLOG", command -> new CleanUp(What.EXPIRED_LOG));

    /** The kind of data to delete. */
    public enum What {
        EXPIRED_QUEUES,
        UNUSED_TOPICS,
        EXPIRED_LOG
    }

    @Override
    public RequestSpec<CleanUp> spec() {
        return switch (what) {
            case EXPIRED_QUEUES -> QUEUES;
            case UNUSED_TOPICS -> TOPICS;
            case EXPIRED_LOG -> LOG;
        };
    }
}

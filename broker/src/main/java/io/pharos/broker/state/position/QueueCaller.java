package io.pharos.broker.state.position;

import io.pharos.remoting.Connection;
import org.jspecify.annotations.Nullable;

/**
 * The sender of a pull or a commit, and the queue that it names.
 *
 * @param clientId null until the connection's heartbeat has arrived
 * @param generation the generation of the caller's offset, which only Pharos's client sends
 */
public record QueueCaller(
        Kind kind,
        Client client,
        Connection connection,
        @Nullable String clientId,
        @Nullable String generation,
        String group,
        String topic,
        int queueId) {

    /** A caller of which only the generation says what client it is. */
    public QueueCaller(
            Kind kind,
            Connection connection,
            @Nullable String clientId,
            @Nullable String generation,
            String group,
            String topic,
            int queueId) {
        this(
                kind,
                generation == null ? Client.LIBRARY : Client.PHAROS,
                connection,
                clientId,
                generation,
                group,
                topic,
                queueId);
    }

    /** The same caller under another id; with null, it is known only by its connection. */
    public QueueCaller withClientId(@Nullable String id) {
        return new QueueCaller(kind, client, connection, id, generation, group, topic, queueId);
    }

    /** What a caller does with a redirect. */
    public enum Client {
        /** Pharos's client follows it, and keeps its unprocessed messages when it is moved back. */
        PHAROS,
        /** Apache RocketMQ's library follows it. */
        LIBRARY,
        /**
         * A broadcasting consumer whose library cannot lower the offset in its file. It follows only a redirect that keeps its
         * buffer. After another one, it reads the file again or starts at the end. Source: {@code LocalFileOffsetStore}.
         */
        LIBRARY_WITH_FIXED_FILE,
        /** The application of a {@code DefaultMQPullConsumer} decides, and may have its offsets from anywhere. */
        APPLICATION
    }

    /** How a caller chooses its offsets. */
    public enum Kind {
        /** A push consumer that shares queues with its group. It never seeks. */
        PUSH,
        /** A consumer that polls, and may seek. */
        POLL,
        /** Apache RocketMQ's lite pull consumer. It polls, and looks up the queue's end before it seeks. */
        LITE_PULL,
        /** A consumer that keeps its own offsets, and has no use for its group's. */
        BROADCAST,
        /** A tool, whose offsets are always deliberate. */
        TOOL
    }
}

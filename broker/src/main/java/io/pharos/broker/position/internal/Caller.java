package io.pharos.broker.position.internal;

import io.pharos.remoting.Connection;
import org.jspecify.annotations.Nullable;

/**
 * The sender of a pull or a commit, and the queue that it names.
 *
 * @param clientId null until the connection's heartbeat has arrived
 * @param generation the generation of the caller's offset, which only Pharos's client sends
 */
public record Caller(
        Kind kind,
        Connection connection,
        @Nullable String clientId,
        @Nullable String generation,
        String group,
        String topic,
        int queueId) {

    /** The same caller, known only by its connection. */
    public Caller withoutClientId() {
        return new Caller(kind, connection, null, generation, group, topic, queueId);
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

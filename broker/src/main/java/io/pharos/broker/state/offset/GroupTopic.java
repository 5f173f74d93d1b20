package io.pharos.broker.state.offset;

import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import org.jspecify.annotations.Nullable;

/** A pair of group and topic: the key in the offset table and, as {@code topic@group}, in the file. */
record GroupTopic(String group, String topic) {
    private static final char SEPARATOR = '@';

    /** The key in the file. */
    String key() {
        return topic + SEPARATOR + group;
    }

    /** Parses a key of the file; null if the topic or the group is missing. */
    static @Nullable GroupTopic of(String key) {
        int at = key.indexOf(SEPARATOR);
        return at <= 0 || at == key.length() - 1 ? null : new GroupTopic(key.substring(at + 1), key.substring(0, at));
    }

    /** Formats the pair for error messages. */
    String describe() {
        return "group[" + Quoted.bounded(group) + "] topic[" + Quoted.bounded(topic) + "]";
    }

    /** Whether the key in the file parses back to this pair. */
    boolean canBeWritten() {
        return equals(of(key()));
    }

    /** Returns this pair, or throws if it cannot be written to the file. */
    GroupTopic checked() {
        if (!canBeWritten()) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER,
                    describe() + " refused: neither may be empty, and a topic may have no @");
        }
        return this;
    }

    /** Builds the error for a rejected operation on one of the queues. */
    RequestFailed refusal(int code, String operation, int queueId, String reason) {
        return new RequestFailed(code, operation + " of " + describe() + " queue[" + queueId + "] refused: " + reason);
    }

    /** Returns the end of a queue, or throws unless the queue exists and the offset is possible in it. */
    long checkedEnd(String what, QueueBounds bounds, int queueId, long offset) {
        checked();
        if (queueId < 0 || !bounds.exists(topic, queueId)) {
            throw refusal(ResponseCode.INVALID_PARAMETER, what + " " + offset, queueId, "the topic has no such queue");
        }
        long end = bounds.maxOffset(topic, queueId);
        if (offset < 0 || offset > end) {
            throw refusal(
                    ResponseCode.INVALID_PARAMETER,
                    what + " " + offset,
                    queueId,
                    "it must be from 0 to " + end + ", where the queue ends");
        }
        return end;
    }
}

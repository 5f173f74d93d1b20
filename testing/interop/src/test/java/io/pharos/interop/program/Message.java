package io.pharos.interop.program;

import io.pharos.interop.program.Step.Outcome;
import java.util.List;

/**
 * A message that a program has sent.
 *
 * @param number counts the program's messages
 * @param isCertain false if the send has failed, and the broker may have stored the message or not
 * @param key empty if the program has chosen the queue, which is then the key
 */
record Message(int number, Outcome outcome, Queue queue, long offset, boolean isCertain, String key) {
    Message(int number, Outcome outcome, Queue queue, long offset, boolean isCertain) {
        this(number, outcome, queue, offset, isCertain, "");
    }

    /** Whether a way that has an order promises it for two messages. A key keeps its order when it moves to another queue. */
    boolean isInSequenceWith(Message other, Way way) {
        boolean hasSameKey = key.equals(other.key);
        return (hasSameKey && !key.isEmpty() && way.blocks())
                || (queue.equals(other.queue) && (hasSameKey || !way.hasKeys()));
    }

    /** A queue of the program's topic. */
    record Queue(String broker, int id) {
        /** That of a message for which the gRPC producer and the broker chose it. */
        static final Queue UNKNOWN = new Queue("", -1);

        boolean mayBeOn(List<String> brokers) {
            return equals(UNKNOWN) || brokers.contains(broker);
        }

        @Override
        public String toString() {
            return equals(UNKNOWN) ? "?" : broker + "/" + id;
        }
    }

    @Override
    public String toString() {
        return number + " (" + queue + "@" + offset + ")";
    }
}

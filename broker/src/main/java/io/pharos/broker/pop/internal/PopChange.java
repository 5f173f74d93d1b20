package io.pharos.broker.pop.internal;

import io.pharos.broker.state.internal.Decoder;
import io.pharos.broker.state.internal.Encoder;
import io.pharos.broker.state.internal.UnknownStateException;
import java.util.List;

/**
 * A change of the pop state, as stored in the log. Most changes are conditional: one that a concurrent or lost change has
 * outdated is rejected on every replica alike.
 *
 * <pre>
 * kind         fields
 * 1 SEEK       QUEUE offset
 * 2 DELIVER    QUEUE from to [offsets] TERMS
 * 3 REDELIVER  QUEUE [offsets] nowMillis repeated TERMS
 * 4 ACK        QUEUE [offsets] popTime
 * 5 EXTEND     QUEUE offset popTime visibleAt suspend
 * 6 FORGET     "group" "topic"
 *
 * QUEUE        "group" "topic" queueId
 * TERMS        popTime (visibleAt - popTime) attemptHash
 * </pre>
 *
 * <p>Numbers and flags are zigzag varints. A "text" is its length and its UTF-8 bytes. A [list] is its size and the difference
 * of each element from the one before.
 */
sealed interface PopChange {
    int SEEK = 1;
    int DELIVER = 2;
    int REDELIVER = 3;
    int ACK = 4;
    int EXTEND = 5;
    int FORGET = 6;

    void write(Encoder out);

    static PopChange read(Decoder in) {
        int kind = (int) in.number();
        return switch (kind) {
            case SEEK -> new Seek(GroupQueue.read(in), in.number());
            case DELIVER -> new Deliver(GroupQueue.read(in), in.number(), in.number(), in.numbers(), Terms.read(in));
            case REDELIVER ->
                new Redeliver(GroupQueue.read(in), in.numbers(), in.number(), in.number() != 0, Terms.read(in));
            case ACK -> new Ack(GroupQueue.read(in), in.numbers(), in.number());
            case EXTEND -> new Extend(GroupQueue.read(in), in.number(), in.number(), in.number(), in.number() != 0);
            case FORGET -> new Forget(in.text(), in.text());
            default -> throw UnknownStateException.ofKind("pop", kind);
        };
    }

    /** A change of a queue that already has state. */
    sealed interface OfQueue extends PopChange {
        GroupQueue queue();

        /** Returns false if the change is rejected. */
        boolean applyTo(PopQueue state);
    }

    /**
     * What the leases of one pop have in common.
     *
     * @param attemptHash of the attempt id of an ordered pop; 0 for none
     */
    record Terms(long popTime, long visibleAt, long attemptHash) {
        static final Terms NONE = new Terms(0, 0, 0);

        void write(Encoder out) {
            out.number(popTime).number(visibleAt - popTime).number(attemptHash);
        }

        static Terms read(Decoder in) {
            long popTime = in.number();
            return new Terms(popTime, popTime + in.number(), in.number());
        }
    }

    /** Starts a queue at an offset, without leases. */
    record Seek(GroupQueue queue, long offset) implements PopChange {
        @Override
        public void write(Encoder out) {
            queue.write(out.number(SEEK)).number(offset);
        }
    }

    /** Moves the cursor and leases the listed messages. The others in between did not match the filter. */
    record Deliver(GroupQueue queue, long from, long to, List<Long> offsets, Terms terms) implements OfQueue {
        @Override
        public void write(Encoder out) {
            terms.write(queue.write(out.number(DELIVER)).number(from).number(to).numbers(offsets));
        }

        @Override
        public boolean applyTo(PopQueue state) {
            return state.apply(this);
        }
    }

    /**
     * Replaces leases that had expired at a time.
     *
     * @param repeated whether it replaces those of the same attempt id instead, which does not count as a retry
     */
    record Redeliver(GroupQueue queue, List<Long> offsets, long nowMillis, boolean repeated, Terms terms)
            implements OfQueue {
        @Override
        public void write(Encoder out) {
            queue.write(out.number(REDELIVER)).numbers(offsets).number(nowMillis);
            terms.write(out.number(repeated ? 1 : 0));
        }

        @Override
        public boolean applyTo(PopQueue state) {
            return state.apply(this);
        }
    }

    /** Removes the leases that still belong to a delivery. */
    record Ack(GroupQueue queue, List<Long> offsets, long popTime) implements OfQueue {
        @Override
        public void write(Encoder out) {
            queue.write(out.number(ACK)).numbers(offsets).number(popTime);
        }

        @Override
        public boolean applyTo(PopQueue state) {
            return state.apply(this);
        }
    }

    /**
     * Sets the expiry of a lease.
     *
     * @param suspend whether its delivery no longer counts toward the retry limit
     */
    record Extend(GroupQueue queue, long offset, long popTime, long visibleAt, boolean suspend) implements OfQueue {
        @Override
        public void write(Encoder out) {
            queue.write(out.number(EXTEND)).number(offset).number(popTime);
            out.number(visibleAt).number(suspend ? 1 : 0);
        }

        @Override
        public boolean applyTo(PopQueue state) {
            return state.apply(this);
        }
    }

    /** Removes the state of a group in a topic, or in all if the topic is empty. */
    record Forget(String group, String topic) implements PopChange {
        boolean covers(GroupTopic key) {
            return key.group().equals(group) && (topic.isEmpty() || key.topic().equals(topic));
        }

        @Override
        public void write(Encoder out) {
            out.number(FORGET).text(group).text(topic);
        }
    }
}

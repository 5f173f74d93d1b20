package io.pharos.broker.consume.pop;

import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.Encoder;
import io.pharos.broker.core.statelog.UnknownStateException;
import java.util.ArrayList;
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
 * 7 TAKE       QUEUE minCursor [offsets] TERMS
 * 8 SKIP       QUEUE minCursor [from to from to ...]
 * 9 JOIN       "group" "topic" instance "clientId" count ("topic" queueId offset)...
 * 10 LEAVE     "group" "topic" "clientId"
 * 11 SEEK_ALL  QUEUE offset
 *
 * QUEUE        "group" "topic" queueId, or "group\0" "topic" queueId instance
 * TERMS        popTime (visibleAt - popTime) attemptHash
 * </pre>
 *
 * <p>Numbers and flags are zigzag varints. A "text" is its length and its UTF-8 bytes. A [list] is its size and the difference
 * of each element from the one before. The kinds from 7 on, and instances, need feature level 6.
 */
sealed interface PopChange {
    int SEEK = 1;
    int DELIVER = 2;
    int REDELIVER = 3;
    int ACK = 4;
    int EXTEND = 5;
    int FORGET = 6;
    int TAKE = 7;
    int SKIP = 8;
    int JOIN = 9;
    int LEAVE = 10;
    int SEEK_ALL = 11;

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
            case TAKE -> new Take(GroupQueue.read(in), in.number(), in.numbers(), Terms.read(in));
            case SKIP -> new Skip(GroupQueue.read(in), in.number(), in.numbers());
            case JOIN -> Join.read(in);
            case LEAVE -> new Leave(new GroupTopic(in.text(), in.text()), in.text());
            case SEEK_ALL -> new SeekAll(GroupQueue.read(in), in.number());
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

    /**
     * Leases undelivered messages at ascending offsets. The undelivered ones before them are passed over, and stay owed.
     *
     * @param minCursor a lower cursor means that the group was moved back after the messages were chosen
     */
    record Take(GroupQueue queue, long minCursor, List<Long> offsets, Terms terms) implements OfQueue {
        @Override
        public void write(Encoder out) {
            terms.write(queue.write(out.number(TAKE)).number(minCursor).numbers(offsets));
        }

        @Override
        public boolean applyTo(PopQueue state) {
            return state.apply(this);
        }
    }

    /** As {@link Take}, but finishes the undelivered messages of some ranges, which are filtered out or gone. */
    record Skip(GroupQueue queue, long minCursor, List<Long> ranges) implements OfQueue {
        @Override
        public void write(Encoder out) {
            queue.write(out.number(SKIP)).number(minCursor).numbers(ranges);
        }

        @Override
        public boolean applyTo(PopQueue state) {
            return state.apply(this);
        }
    }

    /** Gives a client of a group that broadcasts its own cursors, unless it has another instance. */
    record Join(GroupTopic instance, String clientId, List<Seek> starts) implements PopChange {
        @Override
        public void write(Encoder out) {
            out.number(JOIN).text(instance.group()).text(instance.topic()).number(instance.instance());
            out.text(clientId).number(starts.size());
            starts.forEach(start ->
                    out.text(start.queue.topic()).number(start.queue.queueId()).number(start.offset));
        }

        static Join read(Decoder in) {
            GroupTopic key = new GroupTopic(in.text(), in.text(), (int) in.number());
            String clientId = in.text();
            List<Seek> starts = new ArrayList<>();
            for (int left = in.count(); left > 0; left--) {
                starts.add(new Seek(
                        new GroupQueue(key.group(), in.text(), (int) in.number(), key.instance()), in.number()));
            }
            return new Join(key, clientId, starts);
        }
    }

    /** Removes a client's instance. An empty id ends the group's broadcast in the topic. */
    record Leave(GroupTopic subscription, String clientId) implements PopChange {
        @Override
        public void write(Encoder out) {
            out.number(LEAVE)
                    .text(subscription.group())
                    .text(subscription.topic())
                    .text(clientId);
        }
    }

    /** A {@link Seek} for every instance of a group. */
    record SeekAll(GroupQueue queue, long offset) implements PopChange {
        @Override
        public void write(Encoder out) {
            queue.write(out.number(SEEK_ALL)).number(offset);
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

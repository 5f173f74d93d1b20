package io.pharos.broker.consume.lite;

import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.Encoder;
import io.pharos.broker.core.statelog.UnknownStateException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A change of the lite state, as it is stored in the log. Each states its conditions, so that a lost or concurrent change
 * cannot give a name two holders.
 *
 * <pre>
 * kind           fields
 * 1 Deliver      KEY generation from to [offsets] [gone] HOLD
 * 2 Ack          KEY offset popTime
 * 3 Extend       KEY offset popTime visibleAt suspend expected
 * 4 Drop         KEY offset popTime
 * 5 Seek         KEY generation offset
 * 6 Subscribe    CLIENT count "name"... claim quota
 * 7 Unsubscribe  CLIENT count "name"... reset
 * 8 Expire       "topic" "name" end
 * 9 Forget       "group" "topic"
 *
 * KEY            "group" "topic" "name"
 * CLIENT         "group" "topic" "id"
 * HOLD           popTime (visibleAt - popTime) attempt
 * </pre>
 *
 * <p>A "text" is written by {@link Encoder#text}, a [list] by {@link Encoder#numbers}, and the rest by {@link Encoder#number}.
 */
sealed interface LiteChange {
    void write(Encoder out);

    static LiteChange read(Decoder in) {
        long kind = in.number();
        return switch ((int) kind) {
            case Deliver.KIND ->
                new Deliver(
                        Key.read(in),
                        (int) in.number(),
                        in.number(),
                        in.number(),
                        in.numbers(),
                        in.numbers(),
                        Hold.read(in));
            case Ack.KIND -> new Ack(Key.read(in), in.number(), in.number());
            case Extend.KIND ->
                new Extend(Key.read(in), in.number(), in.number(), in.number(), in.number() != 0, in.number());
            case Drop.KIND -> new Drop(Key.read(in), in.number(), in.number());
            case Seek.KIND -> new Seek(Key.read(in), (int) in.number(), in.number());
            case Subscribe.KIND ->
                new Subscribe(Client.read(in), readNames(in), Claim.numbered(in.number()), (int) in.number());
            case Unsubscribe.KIND -> new Unsubscribe(Client.read(in), readNames(in), in.number() != 0);
            case Expire.KIND -> new Expire(in.text(), readName(in), in.number());
            case Forget.KIND -> new Forget(in.text(), in.text());
            default -> throw UnknownStateException.ofKind("lite topic", kind);
        };
    }

    /** Names are too many to be interned. */
    static String readName(Decoder in) {
        return new String(in.bytes(), StandardCharsets.UTF_8);
    }

    static List<String> readNames(Decoder in) {
        List<String> names = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            names.add(readName(in));
        }
        return names;
    }

    static Encoder writeNames(Encoder out, List<String> names) {
        out.number(names.size());
        names.forEach(out::text);
        return out;
    }

    /** A group in a lite topic. */
    record Key(String group, String topic, String name) {
        static Key read(Decoder in) {
            return new Key(in.text(), in.text(), readName(in));
        }

        Encoder write(int kind, Encoder out) {
            return out.number(kind).text(group).text(topic).text(name);
        }
    }

    /** A member of a group. */
    record Client(String group, String topic, String id) {
        static Client read(Decoder in) {
            return new Client(in.text(), in.text(), in.text());
        }

        Encoder write(int kind, Encoder out) {
            return out.number(kind).text(group).text(topic).text(id);
        }
    }

    /**
     * The terms of a delivery.
     *
     * @param attempt the hash of the pop's attempt id; 0 for none
     */
    record Hold(long popTime, long visibleAt, long attempt) {
        static Hold read(Decoder in) {
            long popTime = in.number();
            return new Hold(popTime, popTime + in.number(), in.number());
        }

        void write(Encoder out) {
            out.number(popTime).number(visibleAt - popTime).number(attempt);
        }
    }

    /** A change of one group's progress in one lite topic. */
    sealed interface OfName extends LiteChange {
        Key key();

        /** Returns false if it is rejected. */
        boolean applyTo(NameTable names, int id, GroupCursors group);
    }

    /**
     * Leases messages, if the cursor is at {@code from}, nobody holds the name, and the name has them. A power failure can
     * lose a message and keep this record, and the name's next message then gets the same offset.
     *
     * @param to the new cursor
     * @param offsets unacknowledged messages that are delivered again, followed by new ones
     * @param gone unacknowledged messages that the store no longer has
     */
    record Deliver(Key key, int generation, long from, long to, List<Long> offsets, List<Long> gone, Hold hold)
            implements OfName {
        static final int KIND = 1;

        @Override
        public void write(Encoder out) {
            hold.write(key.write(KIND, out)
                    .number(generation)
                    .number(from)
                    .number(to)
                    .numbers(offsets)
                    .numbers(gone));
        }

        @Override
        public boolean applyTo(NameTable names, int id, GroupCursors group) {
            LiteLease old = group.lease(id);
            boolean repeats = old != null && hold.attempt != 0 && old.attempt() == hold.attempt;
            if (names.generation(id) != generation
                    || group.cursor(id) != from
                    || to > Math.max(from, names.end(id))
                    || (old != null && (old.popTime() >= hold.popTime || (!repeats && old.visibleAt() > hold.popTime)))
                    || offsets.stream()
                            .anyMatch(offset -> offset < from && (old == null || old.slot(offset) == null))) {
                return false;
            }
            List<LiteLease.Slot> slots = new ArrayList<>();
            for (LiteLease.Slot slot : old == null ? List.<LiteLease.Slot>of() : old.slots()) {
                if (offsets.contains(slot.offset())) {
                    slots.add(new LiteLease.Slot(slot.offset(), retries(slot, repeats) + 1, hold.visibleAt, false));
                } else if (!gone.contains(slot.offset())) {
                    slots.add(new LiteLease.Slot(slot.offset(), slot.deliveries(), 0, slot.suspended()));
                }
            }
            offsets.stream()
                    .filter(offset -> offset >= from)
                    .forEach(offset -> slots.add(new LiteLease.Slot(offset, 1, hold.visibleAt, false)));
            group.set(id, to, slots.isEmpty() ? null : new LiteLease(hold.popTime, hold.attempt, slots));
            return true;
        }

        /** A delivery whose response was lost does not count. */
        static int retries(LiteLease.Slot slot, boolean repeats) {
            return repeats && slot.visibleAt() != 0 ? slot.deliveries() - 1 : slot.retries();
        }
    }

    /** Finishes a message, unless it was delivered again. Repeating it succeeds. */
    record Ack(Key key, long offset, long popTime) implements OfName {
        static final int KIND = 2;

        @Override
        public void write(Encoder out) {
            key.write(KIND, out).number(offset).number(popTime);
        }

        @Override
        public boolean applyTo(NameTable names, int id, GroupCursors group) {
            LiteLease lease = group.lease(id);
            LiteLease.Slot slot = lease == null ? null : lease.slot(offset);
            if (lease == null || slot == null) {
                return offset >= 0 && offset < group.cursor(id);
            }
            if (lease.popTime() != popTime || slot.visibleAt() == 0) {
                return false;
            }
            group.set(id, group.cursor(id), lease.with(offset, null));
            return true;
        }
    }

    /**
     * Sets when a message becomes visible, unless it was delivered again.
     *
     * @param expected the time that it must have now; negative for any
     */
    record Extend(Key key, long offset, long popTime, long visibleAt, boolean suspend, long expected)
            implements OfName {
        static final int KIND = 3;

        @Override
        public void write(Encoder out) {
            key.write(KIND, out)
                    .number(offset)
                    .number(popTime)
                    .number(visibleAt)
                    .number(suspend ? 1 : 0)
                    .number(expected);
        }

        @Override
        public boolean applyTo(NameTable names, int id, GroupCursors group) {
            LiteLease lease = group.lease(id);
            LiteLease.Slot slot = lease == null ? null : lease.slot(offset);
            if (lease == null
                    || slot == null
                    || lease.popTime() != popTime
                    || slot.visibleAt() == 0
                    || (expected >= 0 && expected != slot.visibleAt())) {
                return false;
            }
            group.set(
                    id,
                    group.cursor(id),
                    lease.with(offset, new LiteLease.Slot(offset, slot.deliveries(), visibleAt, suspend)));
            return true;
        }
    }

    /** Finishes a message that was copied to the dead letters. */
    record Drop(Key key, long offset, long popTime) implements OfName {
        static final int KIND = 4;

        @Override
        public void write(Encoder out) {
            key.write(KIND, out).number(offset).number(popTime);
        }

        @Override
        public boolean applyTo(NameTable names, int id, GroupCursors group) {
            LiteLease lease = group.lease(id);
            if (lease == null || lease.popTime() != popTime) {
                return false;
            }
            group.set(id, group.cursor(id), lease.with(offset, null));
            return true;
        }
    }

    /** Moves the cursor, and ends the current delivery. */
    record Seek(Key key, int generation, long offset) implements OfName {
        static final int KIND = 5;

        @Override
        public void write(Encoder out) {
            key.write(KIND, out).number(generation).number(offset);
        }

        @Override
        public boolean applyTo(NameTable names, int id, GroupCursors group) {
            if (names.generation(id) != generation) {
                return false;
            }
            group.set(id, Math.min(offset, names.end(id)), null);
            return true;
        }
    }

    /** What a new subscription does about a name's other subscribers. */
    enum Claim {
        SHARE(0),
        EVICT(1),
        /** An eviction also moves the group back to the first message. */
        EVICT_AND_RESET(2),
        /** The name is added only if it has no subscriber. */
        YIELD(3);

        private final int number;

        Claim(int number) {
            this.number = number;
        }

        static Claim numbered(long number) {
            return Stream.of(values())
                    .filter(claim -> claim.number == number)
                    .findFirst()
                    .orElseThrow(() -> UnknownStateException.ofKind("lite subscription", number));
        }
    }

    /** Adds names, unless the client would then have more than its quota. */
    record Subscribe(Client client, List<String> names, Claim claim, int quota) implements LiteChange {
        static final int KIND = 6;

        @Override
        public void write(Encoder out) {
            writeNames(client.write(KIND, out), names).number(claim.number).number(quota);
        }
    }

    /** Removes names. {@code reset} moves the group back to their first messages. */
    record Unsubscribe(Client client, List<String> names, boolean reset) implements LiteChange {
        static final int KIND = 7;

        @Override
        public void write(Encoder out) {
            writeNames(client.write(KIND, out), names).number(reset ? 1 : 0);
        }
    }

    /** Removes a lite topic with all its cursors, if no message has arrived since {@code end}. */
    record Expire(String topic, String name, long end) implements LiteChange {
        static final int KIND = 8;

        @Override
        public void write(Encoder out) {
            out.number(KIND).text(topic).text(name).number(end);
        }
    }

    /** Removes a group's cursors and subscriptions in a parent. */
    record Forget(String group, String topic) implements LiteChange {
        static final int KIND = 9;

        @Override
        public void write(Encoder out) {
            out.number(KIND).text(group).text(topic);
        }
    }
}

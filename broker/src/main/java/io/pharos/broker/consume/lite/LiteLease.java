package io.pharos.broker.consume.lite;

import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.Encoder;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The unacknowledged messages of one group in one lite topic. While any of them is invisible, the name delivers nothing.
 * Immutable.
 *
 * @param popTime of the last delivery, and part of its receipts
 * @param attempt the hash of that pop's attempt id; 0 for none
 * @param slots at least one, in the order of their offsets
 */
record LiteLease(long popTime, long attempt, List<Slot> slots) {
    /**
     * One message.
     *
     * @param deliveries how many count toward the retry limit
     * @param visibleAt 0 if the last delivery left it out, so that no receipt is valid for it
     * @param suspended whether its next delivery does not count
     */
    record Slot(long offset, int deliveries, long visibleAt, boolean suspended) {
        /** Its earlier deliveries, as the next one reports them. */
        int retries() {
            return suspended ? deliveries - 1 : deliveries;
        }
    }

    long visibleAt() {
        long latest = 0;
        for (Slot slot : slots) {
            latest = Math.max(latest, slot.visibleAt);
        }
        return latest;
    }

    @Nullable
    Slot slot(long offset) {
        for (Slot slot : slots) {
            if (slot.offset == offset) {
                return slot;
            }
        }
        return null;
    }

    /** Replaces or removes the slot of an offset. Null if none remains. */
    @Nullable
    LiteLease with(long offset, @Nullable Slot replacement) {
        List<Slot> next = new ArrayList<>(slots.size());
        for (Slot slot : slots) {
            Slot kept = slot.offset == offset ? replacement : slot;
            if (kept != null) {
                next.add(kept);
            }
        }
        return next.isEmpty() ? null : new LiteLease(popTime, attempt, next);
    }

    void write(Encoder out) {
        out.number(popTime).number(attempt).number(slots.size());
        slots.forEach(slot -> out.number(slot.offset)
                .number(slot.deliveries)
                .number(slot.visibleAt)
                .number(slot.suspended ? 1 : 0));
    }

    static LiteLease read(Decoder in) {
        long popTime = in.number();
        long attempt = in.number();
        List<Slot> slots = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            slots.add(new Slot(in.number(), (int) in.number(), in.number(), in.number() != 0));
        }
        return new LiteLease(popTime, attempt, slots);
    }
}

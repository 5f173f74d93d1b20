package io.pharos.broker.consume.lane;

import io.pharos.broker.core.statelog.Decoder;
import io.pharos.broker.core.statelog.Encoder;
import java.util.Collections;
import java.util.List;

/**
 * What a closed lane has left unfinished in one queue.
 *
 * @param bounds ascending queue offsets; each pair is the start and the end of a range
 * @param baseOffset the base group's offset before it was moved back for these ranges; 0 if it was not
 */
record Remainder(int queueId, List<Long> bounds, long baseOffset) {
    long first() {
        return bounds.get(0);
    }

    long end() {
        return bounds.getLast();
    }

    boolean contains(long queueOffset) {
        int index = Collections.binarySearch(bounds, queueOffset);
        return (index >= 0 ? index : -index) % 2 == 0;
    }

    /** Whether the base group passes an offset for the second time. */
    boolean isReread(long queueOffset) {
        return queueOffset >= first() && queueOffset < baseOffset;
    }

    void write(Encoder out) {
        out.int32(queueId).numbers(bounds).number(baseOffset);
    }

    static Remainder read(Decoder in) {
        return new Remainder(in.int32(), List.copyOf(in.numbers()), in.number());
    }
}

package io.pharos.broker.pop.internal;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Reads what {@link Encoder} wrote. Throws {@link BufferUnderflowException} if the bytes end too early. */
final class Decoder {
    private final ByteBuffer bytes;

    Decoder(ByteBuffer bytes) {
        this.bytes = bytes.slice();
    }

    boolean hasMore() {
        return bytes.hasRemaining();
    }

    long number() {
        long zigzag = 0;
        byte next;
        int shift = 0;
        do {
            next = bytes.get();
            zigzag |= (next & 0x7FL) << shift;
            shift += 7;
        } while (next < 0);
        return (zigzag >>> 1) ^ -(zigzag & 1);
    }

    /** The number of items that follow, each of at least one byte. */
    int count() {
        long count = number();
        if (count < 0 || count > bytes.remaining()) {
            throw new BufferUnderflowException();
        }
        return (int) count;
    }

    List<Long> numbers() {
        List<Long> values = new ArrayList<>();
        long value = 0;
        for (int left = count(); left > 0; left--) {
            value += number();
            values.add(value);
        }
        return values;
    }

    String text() {
        byte[] utf8 = new byte[count()];
        bytes.get(utf8);
        return new String(utf8, StandardCharsets.UTF_8);
    }

    GroupQueue queue() {
        return new GroupQueue(text(), text(), (int) number());
    }
}

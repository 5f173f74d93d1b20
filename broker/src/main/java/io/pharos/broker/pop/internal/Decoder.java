package io.pharos.broker.pop.internal;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads what {@link Encoder} wrote. Throws {@link BufferUnderflowException} if the bytes end too early. */
public final class Decoder {
    private static final int WINDOW_BYTES = 64 * 1024;

    private final ByteBuffer bytes;

    /** Refills the buffer; null if the buffer has all input. */
    private final @Nullable InputStream source;

    Decoder(ByteBuffer bytes) {
        this.bytes = bytes.slice();
        source = null;
    }

    /** Its methods throw {@link UncheckedIOException} if the stream fails. */
    public Decoder(InputStream source) {
        bytes = ByteBuffer.allocate(WINDOW_BYTES).limit(0);
        this.source = source;
    }

    private void fill(int needed) {
        if (source != null && bytes.remaining() < needed) {
            bytes.compact();
            try {
                bytes.position(
                        bytes.position() + source.readNBytes(bytes.array(), bytes.position(), bytes.remaining()));
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
            bytes.flip();
        }
    }

    public boolean hasMore() {
        fill(1);
        return bytes.hasRemaining();
    }

    public long number() {
        long zigzag = 0;
        byte next;
        int shift = 0;
        do {
            fill(1);
            next = bytes.get();
            zigzag |= (next & 0x7FL) << shift;
            shift += 7;
        } while (next < 0);
        return (zigzag >>> 1) ^ -(zigzag & 1);
    }

    /** The number of items that follow, each of at least one byte. */
    public int count() {
        long count = number();
        if (count < 0 || count > (source == null ? bytes.remaining() : Integer.MAX_VALUE)) {
            throw new BufferUnderflowException();
        }
        return (int) count;
    }

    public List<Long> numbers() {
        List<Long> values = new ArrayList<>();
        long value = 0;
        for (int left = count(); left > 0; left--) {
            value += number();
            values.add(value);
        }
        return values;
    }

    /** Equal texts share one string, because many queues have the same long names. */
    public String text() {
        return new String(bytes(), StandardCharsets.UTF_8).intern();
    }

    public byte[] bytes() {
        byte[] value = new byte[count()];
        fill(value.length);
        bytes.get(value);
        return value;
    }

    GroupQueue queue() {
        return new GroupQueue(text(), text(), (int) number());
    }
}

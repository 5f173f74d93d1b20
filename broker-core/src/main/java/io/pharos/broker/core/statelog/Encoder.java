package io.pharos.broker.core.statelog;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the fields of state records and snapshots, which {@link Decoder} reads. {@code number}, {@code numbers}, {@code text}
 * and {@code bytes} use zigzag varints. The other fields are big-endian, as in {@link java.io.DataOutput}. Not thread-safe.
 */
public final class Encoder {
    private static final int MAX_VARINT_BYTES = 10;
    private static final int CHUNK_BYTES = 32 * 1024;
    private static final int MAX_SHORT_LENGTH = 0xFFFF;

    private final @Nullable OutputStream sink;
    private byte[] bytes = new byte[256];
    private int size;

    /** Collects the bytes for {@link #toBytes}. */
    public Encoder() {
        sink = null;
    }

    /** Writes chunks to a stream. Its methods throw {@link UncheckedIOException} if the stream fails. */
    Encoder(OutputStream sink) {
        this.sink = sink;
    }

    public Encoder number(long value) {
        reserve(MAX_VARINT_BYTES);
        long rest = (value << 1) ^ (value >> 63);
        while ((rest & ~0x7FL) != 0) {
            bytes[size++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        bytes[size++] = (byte) rest;
        return this;
    }

    public Encoder numbers(List<Long> values) {
        number(values.size());
        long previous = 0;
        for (long value : values) {
            number(value - previous);
            previous = value;
        }
        return this;
    }

    public Encoder text(String value) {
        return bytes(value.getBytes(StandardCharsets.UTF_8));
    }

    public Encoder bytes(byte[] value) {
        return number(value.length).raw(value);
    }

    /** Writes bytes without their length. */
    public Encoder raw(byte[] value) {
        if (sink != null && value.length >= CHUNK_BYTES) {
            drain();
            write(sink, value, value.length);
            return this;
        }
        reserve(value.length);
        System.arraycopy(value, 0, bytes, size, value.length);
        size += value.length;
        return this;
    }

    public Encoder bool(boolean value) {
        return int8(value ? 1 : 0);
    }

    public Encoder int8(int value) {
        return fixed(value, Byte.BYTES);
    }

    public Encoder int32(int value) {
        return fixed(value, Integer.BYTES);
    }

    public Encoder int64(long value) {
        return fixed(value, Long.BYTES);
    }

    private Encoder fixed(long value, int width) {
        reserve(width);
        for (int left = width - 1; left >= 0; left--) {
            bytes[size++] = (byte) (value >>> (left * Byte.SIZE));
        }
        return this;
    }

    /** Writes a length of 2 bytes, and the bytes. */
    public Encoder shortBytes(byte[] value) {
        if (value.length > MAX_SHORT_LENGTH) {
            throw new IllegalArgumentException("a field of " + value.length + " bytes exceeds " + MAX_SHORT_LENGTH);
        }
        return fixed(value.length, Short.BYTES).raw(value);
    }

    /** Writes UTF-8 as {@link #shortBytes}. */
    public Encoder shortText(String value) {
        return shortBytes(value.getBytes(StandardCharsets.UTF_8));
    }

    /** Writes modified UTF-8, as {@link java.io.DataOutput#writeUTF} does. */
    public Encoder utf(String value) {
        ByteArrayOutputStream encoded = new ByteArrayOutputStream(Short.BYTES + value.length());
        try {
            new DataOutputStream(encoded).writeUTF(value);
        } catch (IOException tooLong) {
            throw new UncheckedIOException(tooLong);
        }
        return raw(encoded.toByteArray());
    }

    /** Writes a count of 4 bytes, and each item. */
    public <T> Encoder list(Collection<T> items, Consumer<T> writer) {
        int32(items.size());
        items.forEach(writer);
        return this;
    }

    /** The number of collected bytes. */
    public int size() {
        return size;
    }

    public byte[] toBytes() {
        return Arrays.copyOf(bytes, size);
    }

    private void reserve(int more) {
        if (size + more > bytes.length) {
            makeSpace(more);
        }
    }

    private void makeSpace(int more) {
        if (size >= CHUNK_BYTES) {
            drain();
        }
        if (size + more > bytes.length) {
            bytes = Arrays.copyOf(bytes, (size + more) * 3 / 2);
        }
    }

    /** Passes the collected bytes to the stream, if there is one. */
    void drain() {
        if (sink != null) {
            write(sink, bytes, size);
            size = 0;
        }
    }

    private static void write(OutputStream sink, byte[] chunk, int length) {
        try {
            sink.write(chunk, 0, length);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}

package io.pharos.broker.core.statelog;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads what {@link Encoder} wrote. Its methods throw {@link BufferUnderflowException} if the bytes end too early. No length
 * field makes it allocate much more than the input has. Not thread-safe.
 */
public final class Decoder {
    private static final int WINDOW_BYTES = 64 * 1024;

    private final ByteBuffer bytes;

    /** Refills the buffer; null if the buffer has all input. */
    private final @Nullable InputStream source;

    /** Leaves the position of the buffer unchanged. */
    public Decoder(ByteBuffer bytes) {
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

    private ByteBuffer filled(int needed) {
        fill(needed);
        return bytes;
    }

    /**
     * Reads a record's kind of 1 byte.
     *
     * @throws UnknownStateException if it is none of the known ones
     */
    public int kind(String subject, int... known) {
        int kind = int8();
        for (int each : known) {
            if (each == kind) {
                return kind;
            }
        }
        throw UnknownStateException.ofKind(subject, kind);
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
            next = filled(1).get();
            zigzag |= (next & 0x7FL) << shift;
            shift += 7;
        } while (next < 0);
        return (zigzag >>> 1) ^ -(zigzag & 1);
    }

    /** The number of items that follow, each of at least one byte. */
    public int count() {
        return checkCount(number());
    }

    private int checkCount(long count) {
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
        return raw(count());
    }

    /** Reads bytes whose length is known. */
    public byte[] raw(int length) {
        if (checkCount(length) > WINDOW_BYTES && source != null) {
            ByteArrayOutputStream large = new ByteArrayOutputStream();
            while (large.size() < length) {
                large.writeBytes(raw(Math.min(WINDOW_BYTES, length - large.size())));
            }
            return large.toByteArray();
        }
        byte[] value = new byte[length];
        filled(length).get(value);
        return value;
    }

    public boolean bool() {
        return int8() != 0;
    }

    public int int8() {
        return filled(Byte.BYTES).get();
    }

    public int int32() {
        return filled(Integer.BYTES).getInt();
    }

    public long int64() {
        return filled(Long.BYTES).getLong();
    }

    public byte[] shortBytes() {
        return raw(Short.toUnsignedInt(filled(Short.BYTES).getShort()));
    }

    public String shortText() {
        return new String(shortBytes(), StandardCharsets.UTF_8);
    }

    /** Throws {@link UncheckedIOException} if the bytes are not modified UTF-8. */
    public String utf() {
        byte[] text = shortBytes();
        ByteBuffer field = ByteBuffer.allocate(Short.BYTES + text.length)
                .putShort((short) text.length)
                .put(text);
        try {
            return new DataInputStream(new ByteArrayInputStream(field.array())).readUTF();
        } catch (IOException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }

    /** Reads a count of 4 bytes, and each item. The list is immutable. */
    public <T> List<T> list(Supplier<T> reader) {
        List<T> items = new ArrayList<>();
        for (int left = int32(); left > 0; left--) {
            items.add(reader.get());
        }
        return List.copyOf(items);
    }

    /** All remaining bytes. From a record, they are a view of its buffer. */
    public ByteBuffer rest() {
        if (source == null) {
            ByteBuffer rest = bytes.slice();
            bytes.position(bytes.limit());
            return rest;
        }
        try {
            return ByteBuffer.wrap(restAsStream().readAllBytes());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** All remaining bytes, for a part that has its own reader. */
    public InputStream restAsStream() {
        byte[] buffered = new byte[bytes.remaining()];
        bytes.get(buffered);
        InputStream start = new ByteArrayInputStream(buffered);
        return source == null ? start : new SequenceInputStream(start, source);
    }
}

package io.pharos.protocol.internal.replication;

import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.mapping.BinaryMapper;
import io.pharos.protocol.json.Json;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Binary bodies in the format of {@link DataOutput}. */
public final class Wire {
    private Wire() {}

    /** Writes a value. */
    @FunctionalInterface
    public interface Writer<T> {
        void write(T value, DataOutput out) throws IOException;
    }

    /** Reads a value. */
    @FunctionalInterface
    public interface Reader<T> {
        T read(DataInputStream in) throws IOException;
    }

    public static <T> byte[] encode(T value, Writer<T> writer) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            writer.write(value, new DataOutputStream(bytes));
        } catch (IOException tooLong) {
            throw new UncheckedIOException(tooLong);
        }
        return bytes.toByteArray();
    }

    /**
     * Decodes a body. Bytes after the value are ignored, so that a later release can add fields.
     *
     * @throws RequestFailed 29 if the body is malformed
     */
    public static <T> T decode(String what, ByteBuffer body, Reader<T> reader) {
        try {
            return reader.read(new DataInputStream(new ByteArrayInputStream(Json.bytes(body))));
        } catch (IOException | IllegalArgumentException malformed) {
            throw new RequestFailed(
                    ResponseCode.INVALID_PARAMETER,
                    what + " is malformed: " + Quoted.bounded(malformed.toString()) + "; is the peer a Pharos server?");
        }
    }

    /** Decodes a record that {@link BinaryMapper} has written. */
    public static <T> T decode(String what, ByteBuffer body, Class<T> type) {
        return decode(what, body, in -> BinaryMapper.read(in, type));
    }

    public static <T> void writeList(Collection<T> values, DataOutput out, Writer<T> writer) throws IOException {
        out.writeInt(values.size());
        for (T value : values) {
            writer.write(value, out);
        }
    }

    /** Grows with the bytes that are read, not with the count that they claim. */
    public static <T> List<T> readList(DataInputStream in, Reader<T> reader) throws IOException {
        List<T> values = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            values.add(reader.read(in));
        }
        return List.copyOf(values);
    }

    public static void writeBytes(byte[] bytes, DataOutput out) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    public static byte[] readBytes(DataInputStream in) throws IOException {
        int length = in.readInt();
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException(length + " bytes announced, " + bytes.length + " present");
        }
        return bytes;
    }
}

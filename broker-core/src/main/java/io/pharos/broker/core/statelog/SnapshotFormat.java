package io.pharos.broker.core.statelog;

import io.pharos.protocol.frame.RequestFailed;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The header of a component's snapshots, and the rule for reading them: an unknown version, or bytes that do not fit the
 * fields, fail the restore. Bytes that the reader leaves are ignored. Immutable.
 */
public final class SnapshotFormat {
    private enum Header {
        NONE,
        BYTE,
        NUMBER
    }

    private final String subject;
    private final Header header;
    private final int version;

    /** Reads the fields after the header. */
    @FunctionalInterface
    public interface Reader {
        void read(Decoder in) throws IOException;
    }

    /** Writes the fields after the header. */
    @FunctionalInterface
    public interface Writer {
        void write(Encoder out) throws IOException;
    }

    private SnapshotFormat(String subject, Header header, int version) {
        this.subject = subject;
        this.header = header;
        this.version = version;
    }

    /**
     * A format whose first byte is its version. Use this one for a new component.
     *
     * @param subject names the state in errors
     * @param version is written; all from 1 up to it are read
     */
    public static SnapshotFormat versioned(String subject, int version) {
        return new SnapshotFormat(subject, Header.BYTE, version);
    }

    /** As {@link #versioned}, with the version as a varint. */
    public static SnapshotFormat varintVersioned(String subject, int version) {
        return new SnapshotFormat(subject, Header.NUMBER, version);
    }

    /** A format without a header. */
    public static SnapshotFormat unversioned(String subject) {
        return new SnapshotFormat(subject, Header.NONE, 0);
    }

    /** A snapshot that is written without holding its bytes in memory. The writer runs while later records are applied. */
    public StateComponent.Snapshot snapshot(Writer fields) {
        return StateComponent.Snapshot.streamed(stream -> {
            try {
                Encoder out = start(new Encoder(stream));
                fields.write(out);
                out.drain();
            } catch (UncheckedIOException failure) {
                throw failure.getCause();
            }
        });
    }

    /** An encoder in memory that has the header. */
    public Encoder encoder() {
        return start(new Encoder());
    }

    private Encoder start(Encoder out) {
        return switch (header) {
            case NONE -> out;
            case BYTE -> out.int8(version);
            case NUMBER -> out.number(version);
        };
    }

    /** Checks the header, and passes the rest to a reader. */
    public void read(InputStream snapshot, Reader fields) throws IOException {
        read(new Decoder(snapshot), fields);
    }

    /** As {@link #read(InputStream, Reader)}. */
    public void read(byte[] snapshot, Reader fields) throws IOException {
        read(new Decoder(ByteBuffer.wrap(snapshot)), fields);
    }

    private void read(Decoder in, Reader fields) throws IOException {
        try {
            if (header != Header.NONE) {
                long found = header == Header.BYTE ? in.int8() : in.number();
                if (found < 1 || found > version) {
                    throw unknownFormat(null);
                }
            }
            fields.read(in);
        } catch (UnknownStateException | BufferUnderflowException | RequestFailed unreadable) {
            // A snapshot has a checksum, so another build has written these bytes. JSON codecs throw RequestFailed.
            throw unknownFormat(unreadable);
        } catch (UncheckedIOException failure) {
            throw failure.getCause();
        }
    }

    private IOException unknownFormat(@Nullable Exception cause) {
        return new IOException("the snapshot of " + subject + " has an unknown format; upgrade this broker", cause);
    }
}

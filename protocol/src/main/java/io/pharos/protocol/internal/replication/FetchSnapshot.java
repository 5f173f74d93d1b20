package io.pharos.protocol.internal.replication;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.BinaryMapper;
import io.pharos.protocol.internal.mapping.DeclaredRequest;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * FETCH_SNAPSHOT (31082): copies the master's state to a slave. Without a file name, the master takes a snapshot and
 * responds with its {@link Manifest}. With one, it responds with a part of that file.
 *
 * @param position in the file. Without a file name, the start of the slave's log, or 0 if it is empty
 */
public record FetchSnapshot(long session, String file, long position) implements DeclaredRequest {
    public static final RequestSpec<FetchSnapshot> SPEC = new RequestSpec<>(
            31_082, "FETCH_SNAPSHOT", command -> Wire.decode("FETCH_SNAPSHOT", command.body(), FetchSnapshot.class));

    @Override
    public ByteBuffer body() {
        return ByteBuffer.wrap(Wire.encode(this, BinaryMapper::write));
    }

    /** A name with a number: a file and its size, or a topic and an offset. */
    public record Entry(String name, long value) {}

    /** The snapshot's log offset and its files. */
    public record Manifest(long offset, List<Entry> files) {
        public byte[] encode() {
            return Wire.encode(this, BinaryMapper::write);
        }

        public static Manifest decode(ByteBuffer body) {
            return Wire.decode("snapshot manifest", body, Manifest.class);
        }
    }
}

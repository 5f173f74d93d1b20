package io.pharos.protocol.internal.replication;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.BinaryMapper;
import io.pharos.protocol.internal.mapping.DeclaredRequest;
import java.nio.ByteBuffer;

/**
 * FETCH_RECORD (31088): a slave asks for one record, to repair its own. The master checks the record, so this also
 * tells it of a corrupt one. Responses: 0 with an {@link Answer}; 1 if the master's record is corrupt.
 */
public record FetchRecord(long session, long offset) implements DeclaredRequest {
    public static final RequestSpec<FetchRecord> SPEC = new RequestSpec<>(
            31_088, "FETCH_RECORD", command -> Wire.decode("FETCH_RECORD", command.body(), FetchRecord.class));

    @Override
    public ByteBuffer body() {
        return ByteBuffer.wrap(Wire.encode(this, BinaryMapper::write));
    }

    /**
     * The response.
     *
     * @param start of the master's log
     * @param record empty if the master has none at that offset
     */
    public record Answer(long start, ByteBuffer record) {
        public byte[] encode() {
            return ByteBuffer.allocate(Long.BYTES + record.remaining())
                    .putLong(start)
                    .put(record.duplicate())
                    .array();
        }

        public static Answer decode(ByteBuffer body) {
            return Wire.decode(
                    "FETCH_RECORD response", body, in -> new Answer(in.readLong(), ByteBuffer.wrap(in.readAllBytes())));
        }
    }
}

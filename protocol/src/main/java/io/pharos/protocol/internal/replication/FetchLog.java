package io.pharos.protocol.internal.replication;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.mapping.DeclaredRequest;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * FETCH_LOG (31081): reports a slave's progress and asks for the session's next {@link Batch}; the response's field
 * {@code logStart} says where the master's log starts, unless that is 0. A slave keeps several fetches
 * outstanding, and the master responds to them in order.
 *
 * @param from where the session starts; only the first fetch sets it
 * @param stored offset up to which the slave has the master's log
 */
public record FetchLog(long session, long from, long stored) implements DeclaredRequest {
    public static final RequestSpec<FetchLog> SPEC = new RequestSpec<>(
            31_081,
            "FETCH_LOG",
            command -> Wire.decode(
                    "FETCH_LOG", command.body(), in -> new FetchLog(in.readLong(), in.readLong(), in.readLong())));

    /** The response's field for the offset at which the master's log starts. */
    private static final String LOG_START = "logStart";

    public static ExtFields responseFields(long logStart) {
        return logStart == 0 ? ExtFields.EMPTY : ExtFields.of(LOG_START, Long.toString(logStart));
    }

    /** 0 if the response does not say. */
    public static long logStartOf(Command response) {
        String start = response.ext().get(LOG_START);
        return start == null ? 0 : Long.parseLong(start);
    }

    @Override
    public ByteBuffer body() {
        return ByteBuffer.allocate(3 * Long.BYTES)
                .putLong(session)
                .putLong(from)
                .putLong(stored)
                .flip();
    }

    /**
     * Bytes of the master's log; none in a heartbeat. They may end inside a record.
     *
     * <pre>CRC32C of the rest (4) | offset (8) | confirm offset (8) | log end (8) | bytes</pre>
     */
    public record Batch(ByteBuffer encoded) {
        private static final int OFFSET_AT = 4;
        private static final int CONFIRMED_AT = 12;
        private static final int END_AT = 20;
        private static final int HEADER_BYTES = 28;

        /** A buffer for {@link #seal}, positioned where the log's bytes go. */
        public static ByteBuffer allocate(int bytes) {
            return ByteBuffer.allocate(HEADER_BYTES + bytes).position(HEADER_BYTES);
        }

        public static Batch seal(ByteBuffer filled, long offset, long confirmed, long end) {
            filled.flip()
                    .putLong(OFFSET_AT, offset)
                    .putLong(CONFIRMED_AT, confirmed)
                    .putLong(END_AT, end);
            return new Batch(filled.putInt(0, checksum(filled)));
        }

        /** Checks the checksum. */
        public static Batch decode(ByteBuffer body) {
            ByteBuffer encoded = body.slice();
            if (encoded.limit() < HEADER_BYTES || encoded.getInt(0) != checksum(encoded)) {
                throw new RequestFailed(
                        ResponseCode.INVALID_PARAMETER, "a batch from the master is corrupt; check the network");
            }
            return new Batch(encoded);
        }

        private static int checksum(ByteBuffer encoded) {
            CRC32C crc = new CRC32C();
            crc.update(encoded.slice(OFFSET_AT, encoded.limit() - OFFSET_AT));
            return (int) crc.getValue();
        }

        public long offset() {
            return encoded.getLong(OFFSET_AT);
        }

        public long confirmed() {
            return encoded.getLong(CONFIRMED_AT);
        }

        public long end() {
            return encoded.getLong(END_AT);
        }

        public ByteBuffer bytes() {
            return encoded.slice(HEADER_BYTES, encoded.limit() - HEADER_BYTES);
        }
    }
}

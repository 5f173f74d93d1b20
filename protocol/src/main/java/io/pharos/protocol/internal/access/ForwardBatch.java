package io.pharos.protocol.internal.access;

import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.DeclaredRequest;
import io.pharos.protocol.internal.replication.RelayRequest;
import io.pharos.protocol.internal.replication.Wire;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * FORWARD_BATCH (31111): a broker passes the sends or acknowledgements of one client's call to another broker group.
 *
 * <p>Responses: 0 with the result of each entry; 3 from Apache RocketMQ, and where a {@link ForwardRequest} lacks a server's signature.
 */
public record ForwardBatch(List<Entry> entries) implements DeclaredRequest {
    public static final RequestSpec<ForwardBatch> SPEC = new RequestSpec<>(
            31_111,
            "FORWARD_BATCH",
            command -> new ForwardBatch(
                    Wire.decode("FORWARD_BATCH", command.body(), in -> Wire.readList(in, ForwardBatch::readEntry))));

    public static final int MAX_ENTRIES = 2_000;

    /** After this time, a broker begins no entry that follows another, so that a long chain does not delay the response. */
    public static final Duration TIME_LIMIT = Duration.ofSeconds(1);

    /**
     * One request.
     *
     * @param after the index of an earlier entry that must have succeeded before this one begins; -1 for none
     */
    public record Entry(int after, RelayRequest envelope) {}

    @Override
    public ByteBuffer body() {
        return ByteBuffer.wrap(Wire.encode(
                entries,
                (all, out) -> Wire.writeList(all, out, (entry, to) -> {
                    to.writeInt(entry.after);
                    entry.envelope.write(to);
                })));
    }

    private static Entry readEntry(DataInputStream in) throws IOException {
        return new Entry(in.readInt(), RelayRequest.read(in));
    }

    /** The body of a response. A result has a code, a remark and header fields, and is empty if its entry has not begun. */
    public static byte[] encodeResults(List<Optional<Reply>> results) {
        return Wire.encode(results, (all, out) -> Wire.writeList(all, out, ForwardBatch::writeResult));
    }

    public static List<Optional<Reply>> decodeResults(ByteBuffer body) {
        return Wire.decode("results of FORWARD_BATCH", body, in -> Wire.readList(in, ForwardBatch::readResult));
    }

    private static void writeResult(Optional<Reply> result, DataOutput out) throws IOException {
        out.writeBoolean(result.isPresent());
        if (result.isPresent()) {
            String remark = result.get().remark();
            out.writeInt(result.get().code());
            Wire.writeBytes((remark == null ? "" : remark).getBytes(StandardCharsets.UTF_8), out);
            RelayRequest.writeFields(result.get().ext(), out);
        }
    }

    private static Optional<Reply> readResult(DataInputStream in) throws IOException {
        if (!in.readBoolean()) {
            return Optional.empty();
        }
        int code = in.readInt();
        String remark = new String(Wire.readBytes(in), StandardCharsets.UTF_8);
        return Optional.of(
                new Reply(code, remark.isEmpty() ? null : remark, RelayRequest.readFields(in), Command.NO_BODY));
    }
}

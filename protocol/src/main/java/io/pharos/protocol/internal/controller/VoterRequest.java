package io.pharos.protocol.internal.controller;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.BinaryMapper;
import io.pharos.protocol.internal.mapping.DeclaredRequest;
import io.pharos.protocol.internal.replication.Wire;
import java.io.DataInputStream;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * VOTER_REQUEST (31086): a controller asks for a peer's status, or to leave or join the voters. Each peer responds to
 * {@code STATUS} with a {@link Status}. The leader removes the sender from the Raft group or adds it.
 */
public record VoterRequest(Operation operation, String voter) implements DeclaredRequest {
    public static final RequestSpec<VoterRequest> SPEC = new RequestSpec<>(
            31_086, "VOTER_REQUEST", command -> Wire.decode("VOTER_REQUEST", command.body(), VoterRequest.class));

    /** The operation. */
    public enum Operation {
        STATUS,
        REMOVE,
        ADD
    }

    /**
     * A voter's state.
     *
     * @param configuration its group, peers and Raft port offset; equal on all voters
     * @param run differs for each start
     * @param formed whether its Raft log has entries
     * @param founders the runs that were empty when it started the Raft group
     * @param roster the latest that it knows
     */
    public record Status(String configuration, long run, boolean formed, List<Long> founders, ControllerList roster) {

        public byte[] encode() {
            return Wire.encode(this, (self, out) -> {
                out.writeUTF(configuration);
                out.writeLong(run);
                out.writeBoolean(formed);
                Wire.writeList(founders, out, (founder, to) -> to.writeLong(founder));
                roster.write(out);
            });
        }

        public static Status decode(ByteBuffer body) {
            return Wire.decode(
                    "voter status",
                    body,
                    in -> new Status(
                            in.readUTF(),
                            in.readLong(),
                            in.readBoolean(),
                            Wire.readList(in, DataInputStream::readLong),
                            ControllerList.read(in)));
        }
    }

    @Override
    public ByteBuffer body() {
        return ByteBuffer.wrap(Wire.encode(this, BinaryMapper::write));
    }
}

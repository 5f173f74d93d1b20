package io.pharos.protocol.internal.replication;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.BinaryMapper;
import io.pharos.protocol.internal.mapping.DeclaredRequest;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * OPEN_REPLICATION (31080): a slave opens a session with its master. Responses: 0 with an {@link Answer}; 14 from a
 * broker that is not the master of that epoch; 16 for an unknown slave, an id that is in use, or a build that is not
 * supported or is below the group's feature level.
 *
 * @param epoch the master epoch that the slave knows; 0 with fixed roles
 * @param learner whether the slave never joins the sync state set
 * @param standbyRegion the region of a standby, which gets only confirmed records; empty for a slave
 */
public record OpenReplication(
        String group,
        long id,
        String address,
        long incarnation,
        long epoch,
        boolean learner,
        Build build,
        String standbyRegion)
        implements DeclaredRequest {
    public static final RequestSpec<OpenReplication> SPEC = new RequestSpec<>(
            31_080,
            "OPEN_REPLICATION",
            command -> Wire.decode(
                    "OPEN_REPLICATION",
                    command.body(),
                    in -> new OpenReplication(
                            in.readUTF(),
                            in.readLong(),
                            in.readUTF(),
                            in.readLong(),
                            in.readLong(),
                            in.readBoolean(),
                            Build.read(in),
                            in.available() == 0 ? "" : in.readUTF())));

    /** The request of this build. */
    public OpenReplication(String group, long id, String address, long incarnation, long epoch, boolean learner) {
        this(group, id, address, incarnation, epoch, learner, Build.CURRENT);
    }

    /** The request of a slave. */
    public OpenReplication(
            String group, long id, String address, long incarnation, long epoch, boolean learner, Build build) {
        this(group, id, address, incarnation, epoch, learner, build, "");
    }

    public boolean isStandby() {
        return !standbyRegion.isEmpty();
    }

    @Override
    public ByteBuffer body() {
        return ByteBuffer.wrap(Wire.encode(this, (self, out) -> {
            out.writeUTF(group);
            out.writeLong(id);
            out.writeUTF(address);
            out.writeLong(incarnation);
            out.writeLong(epoch);
            out.writeBoolean(learner);
            build.write(out);
            if (isStandby()) {
                out.writeUTF(standbyRegion);
            }
        }));
    }

    /** The session, and the master's log. */
    public record Answer(long session, long start, long end, int segmentBytes, List<Epoch> epochs) {
        public byte[] encode() {
            return Wire.encode(this, BinaryMapper::write);
        }

        public static Answer decode(ByteBuffer body) {
            return Wire.decode("OPEN_REPLICATION response", body, Answer.class);
        }
    }
}

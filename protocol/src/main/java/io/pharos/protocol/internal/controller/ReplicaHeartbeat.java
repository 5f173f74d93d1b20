package io.pharos.protocol.internal.controller;

import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.mapping.BinaryMapper;
import io.pharos.protocol.internal.mapping.DeclaredRequest;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.protocol.internal.replication.Wire;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * REPLICA_HEARTBEAT (31085): registers a replica, keeps it alive and carries a master's proposal. The controller holds
 * the response until the group changes, or for 400 ms. Responses: 0 with an {@link Answer}; 2007 from a controller that
 * is not the leader; 16 for a copied identity, or a build that is not supported.
 *
 * @param sequence orders the heartbeats of an incarnation
 * @param seenVersion of the newest {@link BrokerGroupState} that the replica has
 * @param proposal null for none
 * @param usedLevel the feature level that its group uses, as far as the replica knows
 * @param mirror {@link Mirror#NONE} from a replica without a region
 * @param known the last response that it has accepted; null before the first
 */
public record ReplicaHeartbeat(
        Identity identity,
        long sequence,
        long seenVersion,
        Position position,
        Health health,
        @Nullable Proposal proposal,
        LogState log,
        Build build,
        int usedLevel,
        Mirror mirror,
        @Nullable Answer known)
        implements DeclaredRequest {
    /** Response code CONTROLLER_NOT_LEADER: this controller is not the leader. */
    public static final int NOT_LEADER = 2007;

    public static final RequestSpec<ReplicaHeartbeat> SPEC = new RequestSpec<>(
            31_085,
            "REPLICA_HEARTBEAT",
            command -> Wire.decode("REPLICA_HEARTBEAT", command.body(), ReplicaHeartbeat::read));

    /** A heartbeat of this build that reports only the end of its log. */
    public ReplicaHeartbeat(
            Identity identity,
            long sequence,
            long seenVersion,
            Position position,
            Health health,
            @Nullable Proposal proposal) {
        this(
                identity,
                sequence,
                seenVersion,
                position,
                health,
                proposal,
                LogState.UNKNOWN,
                Build.CURRENT,
                Build.BASE_LEVEL,
                Mirror.NONE,
                null);
    }

    /**
     * What a replica knows of the group's other region.
     *
     * @param standby whether its own region may not elect a master
     * @param foreignTerm the latest term that the other region has, or that a seal grants it; negative if that is not the
     *     group's latest term
     * @param grantedTerm that a seal in its log grants its own region; 0 for none
     */
    public record Mirror(boolean standby, long foreignTerm, long grantedTerm) {
        public static final Mirror NONE = new Mirror(false, -1, 0);
    }

    /**
     * What stays the same while a broker runs.
     *
     * @param intactSince the previous incarnation if the log is exactly as that one closed it; otherwise 0
     * @param timeoutMillis silence after which the replica counts as dead
     */
    public record Identity(
            String cluster,
            String group,
            String token,
            String address,
            long incarnation,
            long intactSince,
            int minInSync,
            int timeoutMillis) {
        /** The same replica after a restart that may have cost it data. */
        public Identity restartedAs(long next) {
            return new Identity(cluster, group, token, address, next, 0, minInSync, timeoutMillis);
        }
    }

    /**
     * How much of the log a replica has.
     *
     * @param knownEpoch it acknowledges nothing to masters before this epoch
     * @param lastEpoch of its last record; 0 for none
     * @param end 0 for a log without records
     */
    public record Position(long knownEpoch, long lastEpoch, long end) {
        public static final Comparator<Position> BY_LOG =
                Comparator.comparingLong(Position::lastEpoch).thenComparingLong(Position::end);
    }

    /** Whether a replica can be, or stay, the master. */
    public enum Health {
        OK,
        /** Its disk fails, or its log has diverged. */
        FAILING,
        /** A master that reaches too few slaves. */
        ISOLATED,
        /** A master that has stopped writing and waits for its successor. */
        RESIGNING,
        /** The broker is stopping. A master reports this only once it has stopped writing. */
        LEAVING,
        /** It never joins the sync state set. */
        LEARNER
    }

    /**
     * A change of the sync state set.
     *
     * @param members the new set: by id, the incarnation that has the confirm offset, or 0 to keep a member as it is
     */
    public record Proposal(long masterEpoch, long setEpoch, Map<Long, Long> members) {}

    /**
     * The response.
     *
     * @param id of the replica
     * @param stepDown asks the master to resign: for an operator's election, or for a replica that has more data
     */
    public record Answer(long id, boolean stepDown, BrokerGroupState group) {
        public byte[] encode() {
            return Wire.encode(this, Answer::write);
        }

        public static Answer decode(ByteBuffer body) {
            return Wire.decode("REPLICA_HEARTBEAT response", body, Answer::read);
        }

        private void write(DataOutput out) throws IOException {
            out.writeLong(id);
            out.writeBoolean(stepDown);
            group.writeWithLevels(out);
        }

        private static Answer read(DataInputStream in) throws IOException {
            return new Answer(in.readLong(), in.readBoolean(), BrokerGroupState.readWithLevels(in));
        }
    }

    @Override
    public ByteBuffer body() {
        return ByteBuffer.wrap(Wire.encode(this, ReplicaHeartbeat::write));
    }

    private void write(DataOutput out) throws IOException {
        BinaryMapper.write(identity, out);
        out.writeLong(sequence);
        out.writeLong(seenVersion);
        BinaryMapper.write(position, out);
        out.writeUTF(health.name());
        out.writeBoolean(proposal != null);
        if (proposal != null) {
            out.writeLong(proposal.masterEpoch);
            out.writeLong(proposal.setEpoch);
            Wire.writeList(proposal.members.entrySet(), out, (member, to) -> {
                to.writeLong(member.getKey());
                to.writeLong(member.getValue());
            });
        }
        BinaryMapper.write(log, out);
        build.write(out);
        out.writeInt(usedLevel);
        if (known != null || !mirror.equals(Mirror.NONE)) {
            BinaryMapper.write(mirror, out);
        }
        if (known != null) {
            known.write(out);
        }
    }

    private static ReplicaHeartbeat read(DataInputStream in) throws IOException {
        return new ReplicaHeartbeat(
                BinaryMapper.read(in, Identity.class),
                in.readLong(),
                in.readLong(),
                BinaryMapper.read(in, Position.class),
                Health.valueOf(in.readUTF()),
                in.readBoolean() ? new Proposal(in.readLong(), in.readLong(), readMembers(in)) : null,
                LogState.read(in),
                Build.read(in),
                in.available() == 0 ? Build.BASE_LEVEL : in.readInt(),
                in.available() == 0 ? Mirror.NONE : BinaryMapper.read(in, Mirror.class),
                in.available() == 0 ? null : Answer.read(in));
    }

    private static Map<Long, Long> readMembers(DataInputStream in) throws IOException {
        Map<Long, Long> members = new TreeMap<>();
        Wire.readList(in, from -> Map.entry(from.readLong(), from.readLong()))
                .forEach(member -> members.put(member.getKey(), member.getValue()));
        return members;
    }
}

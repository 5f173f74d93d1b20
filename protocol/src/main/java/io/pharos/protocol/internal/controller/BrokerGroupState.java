package io.pharos.protocol.internal.controller;

import io.pharos.protocol.internal.replication.Build;
import io.pharos.protocol.internal.replication.Wire;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The controller's state of one broker group. Immutable.
 *
 * @param created distinguishes the group from one of the same name in a controller that lost its state
 * @param version grows with each change
 * @param masterId {@link #NO_MASTER} if there is none
 * @param minInSync the sync state set never shrinks below this
 * @param members by ascending id
 * @param featureLevel that the group uses; a member below it is never elected
 */
public record BrokerGroupState(
        String cluster,
        String name,
        long created,
        long version,
        long masterId,
        long masterEpoch,
        long setEpoch,
        int minInSync,
        List<GroupReplica> members,
        int featureLevel) {
    public static final long NO_MASTER = 0;

    /** A group at the lowest feature level. */
    public BrokerGroupState(
            String cluster,
            String name,
            long created,
            long version,
            long masterId,
            long masterEpoch,
            long setEpoch,
            int minInSync,
            List<GroupReplica> members) {
        this(cluster, name, created, version, masterId, masterEpoch, setEpoch, minInSync, members, Build.BASE_LEVEL);
    }

    /** Whether a member's build does not understand the group's state. */
    public boolean isTooOld(GroupReplica member) {
        return member.featureLevel() < featureLevel;
    }

    /** The next version, with other feature levels. It keeps the set epoch, so a pending proposal stays valid. */
    public BrokerGroupState withLevels(int level, List<GroupReplica> next) {
        return new BrokerGroupState(
                cluster, name, created, version + 1, masterId, masterEpoch, setEpoch, minInSync, next, level);
    }

    public @Nullable GroupReplica member(long id) {
        return members.stream().filter(member -> member.id() == id).findFirst().orElse(null);
    }

    public @Nullable GroupReplica master() {
        return member(masterId);
    }

    public List<GroupReplica> syncStateSet() {
        return members.stream().filter(GroupReplica::inSync).toList();
    }

    /** The next version, with another master and a new master epoch. */
    public BrokerGroupState withMaster(long id, List<GroupReplica> next) {
        return new BrokerGroupState(
                cluster, name, created, version + 1, id, masterEpoch + 1, setEpoch + 1, minInSync, next, featureLevel);
    }

    /** The next version, with a new set epoch. */
    public BrokerGroupState withMembers(List<GroupReplica> next, int minimum) {
        return new BrokerGroupState(
                cluster, name, created, version + 1, masterId, masterEpoch, setEpoch + 1, minimum, next, featureLevel);
    }

    /** As it is sent to brokers and tools. */
    public BrokerGroupState withoutTokens() {
        List<GroupReplica> shown = members.stream()
                .map(m -> new GroupReplica(
                        m.id(), "", m.address(), m.incarnation(), m.inSync(), m.unsure(), m.featureLevel()))
                .toList();
        return new BrokerGroupState(
                cluster, name, created, version, masterId, masterEpoch, setEpoch, minInSync, shown, featureLevel);
    }

    /** Writes a group at the end of a body. A build without feature levels ignores the trailing bytes. */
    public void writeWithLevels(DataOutput out) throws IOException {
        write(out);
        writeLevels(out);
    }

    public static BrokerGroupState readWithLevels(DataInputStream in) throws IOException {
        return read(in).readLevels(in);
    }

    /** Writes the levels of the group and of each member. */
    public void writeLevels(DataOutput out) throws IOException {
        out.writeInt(featureLevel);
        for (GroupReplica member : members) {
            out.writeInt(member.featureLevel());
        }
    }

    /** This group with the levels that follow, if any do. */
    public BrokerGroupState readLevels(DataInputStream in) throws IOException {
        if (in.available() == 0) {
            return this;
        }
        int level = in.readInt();
        List<GroupReplica> next = new ArrayList<>();
        for (GroupReplica member : members) {
            next.add(member.withFeatureLevel(in.readInt()));
        }
        return new BrokerGroupState(
                cluster, name, created, version, masterId, masterEpoch, setEpoch, minInSync, List.copyOf(next), level);
    }

    /** Writes all but the feature levels. */
    public void write(DataOutput out) throws IOException {
        out.writeUTF(cluster);
        out.writeUTF(name);
        out.writeLong(created);
        out.writeLong(version);
        out.writeLong(masterId);
        out.writeLong(masterEpoch);
        out.writeLong(setEpoch);
        out.writeInt(minInSync);
        Wire.writeList(members, out, GroupReplica::write);
    }

    public static BrokerGroupState read(DataInputStream in) throws IOException {
        return new BrokerGroupState(
                in.readUTF(),
                in.readUTF(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readInt(),
                Wire.readList(in, GroupReplica::read));
    }
}

package io.pharos.protocol.internal.controller;

import io.pharos.protocol.internal.replication.Wire;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The controller's state of one broker group. Immutable.
 *
 * @param created tells the group from one of the same name in a controller that lost its state
 * @param version grows with each change
 * @param masterId {@link #NO_MASTER} if there is none
 * @param minInSync the sync state set never shrinks below this
 * @param members by ascending id
 */
public record GroupState(
        String cluster,
        String name,
        long created,
        long version,
        long masterId,
        long masterEpoch,
        long setEpoch,
        int minInSync,
        List<Member> members) {
    public static final long NO_MASTER = 0;

    public @Nullable Member member(long id) {
        return members.stream().filter(member -> member.id() == id).findFirst().orElse(null);
    }

    public @Nullable Member master() {
        return member(masterId);
    }

    public List<Member> syncStateSet() {
        return members.stream().filter(Member::inSync).toList();
    }

    /** The next version, with another master and a new master epoch. */
    public GroupState withMaster(long id, List<Member> next) {
        return new GroupState(cluster, name, created, version + 1, id, masterEpoch + 1, setEpoch + 1, minInSync, next);
    }

    /** The next version, with a new set epoch. */
    public GroupState withMembers(List<Member> next, int minimum) {
        return new GroupState(cluster, name, created, version + 1, masterId, masterEpoch, setEpoch + 1, minimum, next);
    }

    /** As it is sent to brokers and tools. */
    public GroupState withoutTokens() {
        List<Member> shown = members.stream()
                .map(m -> new Member(m.id(), "", m.address(), m.incarnation(), m.inSync(), m.unsure()))
                .toList();
        return new GroupState(cluster, name, created, version, masterId, masterEpoch, setEpoch, minInSync, shown);
    }

    public void write(DataOutput out) throws IOException {
        out.writeUTF(cluster);
        out.writeUTF(name);
        out.writeLong(created);
        out.writeLong(version);
        out.writeLong(masterId);
        out.writeLong(masterEpoch);
        out.writeLong(setEpoch);
        out.writeInt(minInSync);
        Wire.writeList(members, out, Member::write);
    }

    public static GroupState read(DataInputStream in) throws IOException {
        return new GroupState(
                in.readUTF(),
                in.readUTF(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readInt(),
                Wire.readList(in, Member::read));
    }
}

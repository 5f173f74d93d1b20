package io.pharos.controller;

import io.pharos.protocol.internal.controller.BrokerGroupState;
import io.pharos.protocol.internal.controller.GroupReplica;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat.Identity;
import io.pharos.protocol.internal.mirror.ActiveRegion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The changes of a group's state, as pure functions. */
final class Transitions {
    private Transitions() {}

    static @Nullable GroupReplica memberOf(@Nullable BrokerGroupState group, Identity identity) {
        return group == null
                ? null
                : group.members().stream()
                        .filter(member -> member.token().equals(identity.token()))
                        .findFirst()
                        .orElse(null);
    }

    /**
     * A new group. If the replica's log has epochs, the controller has lost this group and cannot know who has all
     * messages: the master epoch then starts above 0, and only an operator can elect.
     */
    static BrokerGroupState create(Identity identity, int featureLevel, long lastEpoch, long nowMillis) {
        return new BrokerGroupState(
                identity.cluster(),
                identity.group(),
                nowMillis,
                1,
                BrokerGroupState.NO_MASTER,
                lastEpoch,
                0,
                identity.minInSync(),
                List.of(newMember(1, identity, featureLevel)));
    }

    /** A stopped group under the name that one of its replicas has now. */
    static BrokerGroupState rename(BrokerGroupState group, Identity identity, long nowMillis) {
        BrokerGroupState deposed = group.withMaster(BrokerGroupState.NO_MASTER, group.members());
        return new BrokerGroupState(
                identity.cluster(),
                identity.group(),
                nowMillis,
                1,
                BrokerGroupState.NO_MASTER,
                deposed.masterEpoch(),
                deposed.setEpoch(),
                group.minInSync(),
                group.members(),
                group.featureLevel());
    }

    private static GroupReplica newMember(long id, Identity identity, int featureLevel) {
        return new GroupReplica(
                id, identity.token(), identity.address(), identity.incarnation(), false, false, featureLevel);
    }

    /** Adds a replica or records its new incarnation. A restart ends a mastership. */
    static BrokerGroupState register(BrokerGroupState group, Identity identity, int featureLevel) {
        List<GroupReplica> members = new ArrayList<>(group.members());
        GroupReplica known = memberOf(group, identity);
        if (known == null) {
            long id = members.getLast().id() + 1;
            // A replica that was wiped comes back at its address.
            members.removeIf(member -> !member.inSync() && member.address().equals(identity.address()));
            members.add(newMember(id, identity, featureLevel));
            return group.withMembers(members, group.minInSync());
        }
        boolean unsure = known.unsure() || identity.intactSince() != known.incarnation();
        members.set(
                members.indexOf(known),
                new GroupReplica(
                        known.id(),
                        known.token(),
                        identity.address(),
                        identity.incarnation(),
                        known.inSync(),
                        unsure,
                        featureLevel));
        return known.id() == group.masterId()
                ? group.withMaster(BrokerGroupState.NO_MASTER, members)
                : group.withMembers(members, group.minInSync());
    }

    /**
     * Applies the levels of a member's heartbeat; null if they change nothing. The group's level never falls. A
     * controller without feature levels drops them from each group that it changes, and this restores them.
     */
    static @Nullable BrokerGroupState reportLevels(
            BrokerGroupState group, GroupReplica member, int featureLevel, int usedLevel) {
        if (member.featureLevel() == featureLevel && usedLevel <= group.featureLevel()) {
            return null;
        }
        return group.withLevels(
                Math.max(group.featureLevel(), usedLevel),
                group.members().stream()
                        .map(other -> other.id() == member.id() ? other.withFeatureLevel(featureLevel) : other)
                        .toList());
    }

    /**
     * Decides a master's proposal. A refusal also raises the set epoch, so that the master knows that no copy of the
     * proposal can succeed later.
     */
    static BrokerGroupState alter(BrokerGroupState group, Map<Long, Long> proposed, int configuredMinimum) {
        List<GroupReplica> next = new ArrayList<>();
        for (GroupReplica member : group.members()) {
            Long incarnation = proposed.get(member.id());
            if (incarnation == null) {
                next.add(member.with(false, member.unsure()));
            } else {
                next.add(incarnation == member.incarnation() ? member.with(true, false) : member);
            }
        }
        List<Long> set =
                next.stream().filter(GroupReplica::inSync).map(GroupReplica::id).toList();
        boolean valid = set.containsAll(proposed.keySet())
                && set.contains(group.masterId())
                && set.size()
                        >= Math.min(group.minInSync(), group.syncStateSet().size());
        return valid
                ? group.withMembers(withoutReplaced(next), minimum(group, set.size(), configuredMinimum))
                : group.withMembers(group.members(), group.minInSync());
    }

    /**
     * A group's minimum rises to the configured one only as its set grows, so that sends continue while the set is
     * built.
     */
    static int minimum(BrokerGroupState group, int setSize, int configured) {
        return Math.min(configured, Math.max(group.minInSync(), setSize));
    }

    /** Leaves a group without a master and a set, so that only a forced election gives it one. */
    static BrokerGroupState awaitOperator(BrokerGroupState group) {
        return group.withMaster(
                BrokerGroupState.NO_MASTER,
                group.members().stream()
                        .map(member -> member.with(false, member.unsure()))
                        .toList());
    }

    private static List<GroupReplica> withoutReplaced(List<GroupReplica> members) {
        return members.stream()
                .filter(old -> old.inSync()
                        || members.stream()
                                .noneMatch(m -> m.id() > old.id() && m.address().equals(old.address())))
                .toList();
    }

    /**
     * Elects a member of the set. Members that are gone leave it, in the given order, only while it stays at the
     * minimum.
     */
    static BrokerGroupState elect(BrokerGroupState group, long id, int minInSync, List<GroupReplica> gone) {
        List<GroupReplica> dropped = gone.stream()
                .limit(Math.max(0, group.syncStateSet().size() - minInSync))
                .toList();
        List<GroupReplica> next = group.members().stream()
                .map(member -> member.id() == id
                        ? member.with(true, false)
                        : member.with(member.inSync() && !dropped.contains(member), member.unsure()))
                .toList();
        return withMaster(group, id, group.masterEpoch() + 1, minInSync, next);
    }

    /** Makes a replica the master and the set's only member: the first election, or an operator's forced one. */
    static BrokerGroupState appoint(BrokerGroupState group, long id, int minInSync, long highestEpoch) {
        List<GroupReplica> next = group.members().stream()
                .map(member -> member.with(member.id() == id, member.id() != id && member.unsure()))
                .toList();
        return withMaster(group, id, Math.max(group.masterEpoch(), highestEpoch) + 1, minInSync, next);
    }

    /** Keeps the master and the set, in the first epoch of a later term. */
    static BrokerGroupState inTerm(BrokerGroupState group, long term) {
        return withMaster(group, group.masterId(), ActiveRegion.firstEpochOf(term), group.minInSync(), group.members());
    }

    private static BrokerGroupState withMaster(
            BrokerGroupState group, long id, long epoch, int minInSync, List<GroupReplica> members) {
        return new BrokerGroupState(
                group.cluster(),
                group.name(),
                group.created(),
                group.version() + 1,
                id,
                epoch,
                group.setEpoch() + 1,
                minInSync,
                members,
                group.featureLevel());
    }
}

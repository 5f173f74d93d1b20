package io.pharos.controller;

import io.pharos.controller.Contacts.Contact;
import io.pharos.protocol.internal.controller.BrokerGroupState;
import io.pharos.protocol.internal.controller.GroupReplica;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat.Health;
import io.pharos.protocol.internal.mirror.ActiveRegion;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Decides whether a group needs a new master at a given time, and which member that is. */
record Election(BrokerGroupState group, Contacts contacts, long nowNanos) {

    /**
     * Replicas whose disks fill evenly delete a segment at about the same time, which is no reason to move the master.
     */
    private static final long DELETION_GRACE_NANOS = Duration.ofSeconds(5).toNanos();

    /** The next state; null to leave the group as it is. */
    @Nullable
    BrokerGroupState decide() {
        GroupReplica master = group.master();
        if (group.syncStateSet().isEmpty()) {
            return group.masterEpoch() == 0 ? first() : null;
        }
        GroupReplica founder = master == null ? null : earlierFounder(master);
        if (founder != null) {
            return contactOf(founder).position().lastEpoch() == 0 ? found(founder) : Transitions.awaitOperator(group);
        }
        boolean lost = master == null || contacts.isDead(master, nowNanos);
        if (!lost && !wantsSuccessor(Objects.requireNonNull(master))) {
            return null;
        }
        GroupReplica successor = successor();
        if (successor != null && (lost || !awaitsBetterThan(successor))) {
            return elect(successor);
        }
        return lost ? amongUnsure() : null;
    }

    /**
     * A log with epochs belongs to a group that the controller has lost. Only an operator knows whether it is complete.
     */
    private @Nullable BrokerGroupState first() {
        if (contacts.all().stream().anyMatch(contact -> contact.position().lastEpoch() > 0)) {
            return Transitions.awaitOperator(group);
        }
        if (contacts.all().stream()
                .anyMatch(contact -> contact.heartbeat.mirror().standby())) {
            return null;
        }
        GroupReplica best = longest(group.members().stream().filter(this::isFit).toList());
        return best == null ? null : found(best);
    }

    /**
     * A single broker that becomes a group had one copy before, and continues with that minimum until the others have
     * caught up.
     */
    private BrokerGroupState found(GroupReplica member) {
        return appoint(member, contactOf(member).position().end() > 0 ? 1 : minimumOf(member));
    }

    /** A replica that brings records of its own to a first master that has confirmed nothing yet; otherwise null. */
    private @Nullable GroupReplica earlierFounder(GroupReplica master) {
        Contact current = contacts.alive(master, nowNanos);
        if (current == null || group.masterEpoch() != 1 || group.syncStateSet().size() >= group.minInSync()) {
            return null;
        }
        return longest(group.members().stream()
                .filter(member -> !member.inSync() && contacts.alive(member, nowNanos) != null)
                .filter(member ->
                        contactOf(member).position().end() > current.position().end())
                .filter(member -> contactOf(member).log().origin() >= 0
                        && contactOf(member).log().origin() != master.incarnation())
                .toList());
    }

    /** Whether the master lacks data that another member of the set has. */
    boolean masterShouldResign() {
        GroupReplica master = group.master();
        Contact current = master == null ? null : contacts.alive(master, nowNanos);
        if (current == null
                || (current.startMovedNanos != null
                        && !current.log().corrupt()
                        && nowNanos - current.startMovedNanos < DELETION_GRACE_NANOS)) {
            return false;
        }
        List<GroupReplica> candidates = group.syncStateSet().stream()
                .filter(member -> member.id() != group.masterId() && isFit(member))
                .toList();
        return candidates.stream()
                .anyMatch(member -> current.log().isWorseThan(contactOf(member).log()));
    }

    /** Whether a running replica lacks data that the running master has. */
    boolean isWorseThanMaster(GroupReplica member) {
        GroupReplica master = group.master();
        return master != null
                && isFit(master)
                && contactOf(member).log().isWorseThan(contactOf(master).log());
    }

    private boolean wantsSuccessor(GroupReplica master) {
        Contact contact = contacts.alive(master, nowNanos);
        if (contact == null || contact.position().knownEpoch() != group.masterEpoch()) {
            return false;
        }
        if (group.isTooOld(master)) {
            return true;
        }
        // The others must be enough to do better than a master that is cut off from them.
        return contact.health() == Health.ISOLATED
                ? group.members().stream().filter(this::isFit).count() >= group.minInSync()
                : contact.health() != Health.OK;
    }

    /** A master that has resigned for a member with more data waits for that one, which may still be unsure. */
    private boolean awaitsBetterThan(GroupReplica successor) {
        Contact master = contactOf(Objects.requireNonNull(group.master()));
        return master.health() == Health.RESIGNING
                && masterShouldResign()
                && !master.log().isWorseThan(contactOf(successor).log());
    }

    /** The best member that is sure to have every confirmed record; null if there is none. */
    @Nullable
    GroupReplica successor() {
        return longest(
                mostComplete(group.members().stream().filter(this::isElectable).toList()));
    }

    boolean isElectable(GroupReplica member) {
        return member.inSync() && !member.unsure() && member.id() != group.masterId() && isFit(member);
    }

    boolean isFit(GroupReplica member) {
        Contact contact = contacts.alive(member, nowNanos);
        return contact != null && contact.health() == Health.OK && !group.isTooOld(member);
    }

    /**
     * Fewer than the minimum may have lost data, so the longest log among that many members has everything. Their
     * positions count only once they know that the old master is deposed.
     */
    private @Nullable BrokerGroupState amongUnsure() {
        List<GroupReplica> reporting = group.syncStateSet().stream()
                .filter(member -> contacts.alive(member, nowNanos) != null)
                .toList();
        int needed = Math.min(group.minInSync(), group.syncStateSet().size());
        if (reporting.size() < needed) {
            return null;
        }
        if (group.masterId() != BrokerGroupState.NO_MASTER) {
            return group.withMaster(BrokerGroupState.NO_MASTER, group.members());
        }
        List<GroupReplica> fenced = reporting.stream()
                .filter(member -> contactOf(member).position().knownEpoch() == group.masterEpoch())
                .toList();
        GroupReplica best = longest(fenced);
        if (fenced.size() < needed || best == null) {
            return null;
        }
        Contact contact = contactOf(best);
        boolean empty = contact.position().end() == 0;
        // The longest reported log is known to have lost data, so a replica that has not reported yet may have more.
        if ((empty && group.members().size() > 1 && !hasNeverStored())
                || (contact.log().corrupt()
                        && fenced.size() < group.syncStateSet().size())) {
            return null;
        }
        GroupReplica chosen = longerOutsideTheSet(contact);
        if (chosen == null) {
            // A member that is too old proves how long the log must be, but cannot be the master.
            chosen = longest(fenced.stream()
                    .filter(member -> !group.isTooOld(member))
                    .filter(member -> ReplicaHeartbeat.Position.BY_LOG.compare(
                                    contactOf(member).position(), contact.position())
                            == 0)
                    .toList());
        }
        return chosen == null || contactOf(chosen).health() == Health.LEAVING ? null : elect(chosen);
    }

    /** Whether the first master lost its first record before a slave had joined, so that nothing was ever confirmed. */
    private boolean hasNeverStored() {
        return group.syncStateSet().size() < group.minInSync()
                && group.members().stream()
                        .allMatch(member ->
                                isFit(member) && contactOf(member).position().end() == 0);
    }

    /** Such a log includes the member's. It exists if the whole set has lost the end of its log. */
    private @Nullable GroupReplica longerOutsideTheSet(Contact member) {
        return longest(group.members().stream()
                .filter(other -> !other.inSync() && isFit(other))
                .filter(other -> {
                    Contact contact = contactOf(other);
                    return contact.position().knownEpoch() == group.masterEpoch()
                            && contact.log().origin() > 0
                            && contact.log().origin() == member.log().origin()
                            && !contact.log().corrupt()
                            && ReplicaHeartbeat.Position.BY_LOG.compare(contact.position(), member.position()) > 0;
                })
                .toList());
    }

    /** The candidates that lack nothing before their ends that another candidate has. */
    private List<GroupReplica> mostComplete(List<GroupReplica> candidates) {
        List<GroupReplica> complete = candidates.stream()
                .filter(member -> candidates.stream()
                        .noneMatch(other -> contactOf(member)
                                .log()
                                .isWorseThan(contactOf(other).log())))
                .toList();
        return complete.isEmpty() ? candidates : complete;
    }

    /** The candidate with the latest epoch and the longest log; of several, the most complete one. */
    @Nullable
    GroupReplica longest(List<GroupReplica> candidates) {
        Comparator<GroupReplica> byLog =
                Comparator.comparing(member -> contactOf(member).position(), ReplicaHeartbeat.Position.BY_LOG);
        return candidates.stream()
                .max(byLog)
                .map(best -> mostComplete(candidates.stream()
                                .filter(member -> byLog.compare(member, best) == 0)
                                .toList())
                        .get(0))
                .orElse(null);
    }

    Contact contactOf(GroupReplica member) {
        return Objects.requireNonNull(contacts.alive(member, nowNanos), "contact");
    }

    BrokerGroupState elect(GroupReplica member) {
        // The member with the oldest heartbeat is the least likely to come back.
        List<GroupReplica> gone = group.syncStateSet().stream()
                .filter(other -> other.id() != member.id() && isGone(other))
                .sorted(Comparator.comparingLong(other -> -contacts.nanosSinceHeartbeat(other, nowNanos)))
                .toList();
        return Transitions.elect(
                group,
                member.id(),
                Transitions.minimum(group, group.syncStateSet().size(), minimumOf(member)),
                gone);
    }

    private boolean isGone(GroupReplica member) {
        Contact contact = contacts.alive(member, nowNanos);
        return contact == null ? contacts.isDead(member, nowNanos) : contact.health() == Health.LEAVING;
    }

    BrokerGroupState appoint(GroupReplica member) {
        return appoint(member, minimumOf(member));
    }

    /** Makes a standby the first master of a term. */
    BrokerGroupState appointInTerm(GroupReplica member, long term) {
        return Transitions.appoint(group, member.id(), minimumOf(member), ActiveRegion.firstEpochOf(term) - 1);
    }

    private BrokerGroupState appoint(GroupReplica member, int minInSync) {
        long highest = contacts.all().stream()
                .mapToLong(contact -> Math.max(
                        contact.position().lastEpoch(), contact.position().knownEpoch()))
                .max()
                .orElse(0);
        return Transitions.appoint(group, member.id(), minInSync, highest);
    }

    /** The master's configuration decides. */
    private int minimumOf(GroupReplica member) {
        return contactOf(member).heartbeat.identity().minInSync();
    }
}

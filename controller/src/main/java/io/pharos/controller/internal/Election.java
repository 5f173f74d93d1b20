package io.pharos.controller.internal;

import io.pharos.controller.internal.Contacts.Contact;
import io.pharos.protocol.internal.controller.GroupState;
import io.pharos.protocol.internal.controller.Member;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat.Health;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Whether a group needs another master at one moment, and which. */
record Election(GroupState group, Contacts contacts, long nowNanos) {

    /** The next state; null to leave the group as it is. */
    @Nullable
    GroupState decide() {
        Member master = group.master();
        if (group.syncStateSet().isEmpty()) {
            return group.masterEpoch() == 0 ? first() : null;
        }
        boolean lost = master == null || contacts.isDead(master, nowNanos);
        if (!lost && !wantsSuccessor(Objects.requireNonNull(master))) {
            return null;
        }
        Member successor = successor();
        if (successor != null) {
            return elect(successor);
        }
        return lost ? amongUnsure() : null;
    }

    private @Nullable GroupState first() {
        Member best = best(group.members().stream().filter(this::isFit));
        return best == null ? null : appoint(best);
    }

    private boolean wantsSuccessor(Member master) {
        Contact contact = contacts.alive(master, nowNanos);
        if (contact == null || contact.position().knownEpoch() != group.masterEpoch()) {
            return false;
        }
        // The others must be enough to do better than a master that is cut off from them.
        return contact.health() == Health.ISOLATED
                ? group.members().stream().filter(this::isFit).count() >= group.minInSync()
                : contact.health() != Health.OK;
    }

    /** The best member that is sure to have every confirmed record; null if there is none. */
    @Nullable
    Member successor() {
        return best(group.members().stream().filter(this::isElectable));
    }

    boolean isElectable(Member member) {
        return member.inSync() && !member.unsure() && member.id() != group.masterId() && isFit(member);
    }

    private boolean isFit(Member member) {
        Contact contact = contacts.alive(member, nowNanos);
        return contact != null && contact.health() == Health.OK;
    }

    /**
     * Fewer than the minimum may have lost data, so the longest log among that many members has everything. Their
     * positions count only once they know that the old master is deposed.
     */
    private @Nullable GroupState amongUnsure() {
        List<Member> heard = group.syncStateSet().stream()
                .filter(member -> contacts.alive(member, nowNanos) != null)
                .toList();
        int needed = Math.min(group.minInSync(), group.syncStateSet().size());
        if (heard.size() < needed) {
            return null;
        }
        if (group.masterId() != GroupState.NO_MASTER) {
            return group.withMaster(GroupState.NO_MASTER, group.members());
        }
        List<Member> fenced = heard.stream()
                .filter(member -> contactOf(member).position().knownEpoch() == group.masterEpoch())
                .toList();
        Member best = best(fenced.stream());
        return fenced.size() < needed || best == null || contactOf(best).health() == Health.LEAVING
                ? null
                : elect(best);
    }

    private @Nullable Member best(Stream<Member> candidates) {
        return candidates
                .max(Comparator.comparing(
                        (Member member) -> contactOf(member).position(), ReplicaHeartbeat.Position.BY_LOG))
                .orElse(null);
    }

    private Contact contactOf(Member member) {
        return Objects.requireNonNull(contacts.alive(member, nowNanos), "contact");
    }

    GroupState elect(Member member) {
        // The member that has been silent longest is the least likely to come back.
        List<Member> gone = group.syncStateSet().stream()
                .filter(other -> other.id() != member.id() && isGone(other))
                .sorted(Comparator.comparingLong(other -> -contacts.silenceNanos(other, nowNanos)))
                .toList();
        return Transitions.elect(group, member.id(), minimumOf(member), gone);
    }

    private boolean isGone(Member member) {
        Contact contact = contacts.alive(member, nowNanos);
        return contact == null ? contacts.isDead(member, nowNanos) : contact.health() == Health.LEAVING;
    }

    GroupState appoint(Member member) {
        long highest = contacts.all().stream()
                .mapToLong(contact -> contact.position().lastEpoch())
                .max()
                .orElse(0);
        return Transitions.appoint(group, member.id(), minimumOf(member), highest);
    }

    /** The master's configuration decides. */
    private int minimumOf(Member member) {
        return contactOf(member).heartbeat.identity().minInSync();
    }
}

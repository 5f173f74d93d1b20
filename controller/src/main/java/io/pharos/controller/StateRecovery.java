package io.pharos.controller;

import io.pharos.controller.Contacts.Contact;
import io.pharos.protocol.internal.controller.BrokerGroupState;
import io.pharos.protocol.internal.controller.GroupReplica;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat.Answer;
import org.jspecify.annotations.Nullable;

/**
 * Recovers a group from its running replicas after the controllers were restored from a snapshot, or have lost their state.
 *
 * <p>An outdated sync state set could elect a replica that lacks confirmed records, so such a state is dropped, and counts as lost.
 * The last master then keeps its role if all members of its set still follow it, because any successor would be one of them.
 * Otherwise only an operator can elect.
 */
record StateRecovery(Election election) {
    /** Whether a replica has accepted a later version of this group. */
    static boolean isOutdated(BrokerGroupState group, Contacts contacts) {
        return contacts.all().stream()
                .map(contact -> contact.heartbeat.known())
                .anyMatch(known -> known != null
                        && known.group().created() == group.created()
                        && known.group().version() > group.version());
    }

    /** The next state; null unless the group's state was lost, and its master is certain. */
    @Nullable
    BrokerGroupState decide() {
        BrokerGroupState group = election.group();
        if (!group.syncStateSet().isEmpty()) {
            return null;
        }
        return group.members().stream()
                .filter(this::isUndisputedMaster)
                .findFirst()
                .map(election::appoint)
                .orElse(null);
    }

    private boolean isUndisputedMaster(GroupReplica member) {
        if (!election.isFit(member)) {
            return false;
        }
        ReplicaHeartbeat heartbeat = election.contactOf(member).heartbeat;
        Answer known = heartbeat.known();
        // A pending proposal may have added a member that this master does not know of.
        if (known == null
                || heartbeat.proposal() != null
                || known.id() != known.group().masterId()) {
            return false;
        }
        BrokerGroupState former = known.group();
        return former.created() != election.group().created()
                && election.contacts().all().stream().noneMatch(other -> knowsSuccessor(other, former))
                && former.syncStateSet().stream().allMatch(follower -> stillFollows(follower, former));
    }

    private static boolean knowsSuccessor(Contact contact, BrokerGroupState former) {
        return contact.heartbeat.mirror().standby()
                || Math.max(contact.position().knownEpoch(), contact.position().lastEpoch()) > former.masterEpoch();
    }

    private boolean stillFollows(GroupReplica follower, BrokerGroupState former) {
        return election.group().members().stream()
                .filter(member ->
                        member.address().equals(follower.address()) && member.incarnation() == follower.incarnation())
                .map(member -> election.contacts().alive(member, election.nowNanos()))
                .anyMatch(contact -> contact != null && contact.position().knownEpoch() == former.masterEpoch());
    }
}

package io.pharos.controller;

import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.internal.controller.BrokerGroupState;
import io.pharos.protocol.internal.controller.ElectMaster;
import io.pharos.protocol.internal.controller.GroupReplica;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat.Mirror;
import io.pharos.protocol.internal.mirror.ActiveRegion;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides a group's part in this region when it also has replicas in another one. In a standby region, the group has no
 * master and no sync state set, so that no ordinary election takes place.
 */
record RegionChange(Election election) {
    /** Follows what the replicas have learned from the other region; null to leave the group as it is. */
    @Nullable
    BrokerGroupState decide() {
        BrokerGroupState group = election.group();
        if (!group.syncStateSet().isEmpty()) {
            boolean superseded = reports().anyMatch(mirror -> mirror.standby() && mirror.foreignTerm() > term());
            return superseded ? Transitions.awaitOperator(group) : null;
        }
        long granted = reports().mapToLong(Mirror::grantedTerm).max().orElse(0);
        if (granted <= Math.max(term(), foreignTerm())) {
            return null;
        }
        GroupReplica successor = election.longest(group.members().stream()
                .filter(member -> election.isFit(member) && mirrorOf(member).grantedTerm() == granted)
                .toList());
        return successor == null ? null : election.appointInTerm(successor, granted);
    }

    /**
     * Takes the next term without the other region's consent; null if this region is already active.
     *
     * @param afterTerm see {@link io.pharos.protocol.internal.mirror.PromoteRegion}
     * @throws RequestFailed if the replica cannot be elected
     */
    @Nullable
    BrokerGroupState promote(long id, long afterTerm) {
        BrokerGroupState group = election.group();
        boolean sealed = !group.syncStateSet().isEmpty();
        long foreign = Math.max(foreignTerm(), afterTerm);
        if (sealed && foreign <= term()) {
            return null;
        }
        long next = Math.max(term(), foreign) + 1;
        GroupReplica member = sealed ? group.master() : group.member(id);
        String problem;
        if (member == null) {
            problem = sealed ? "it has no master here; start its replicas" : "there is no replica " + id;
        } else if (group.isTooOld(member)) {
            problem = "replica " + member.id() + " is below the group's feature level; upgrade that replica";
        } else if (!election.isFit(member)) {
            problem = "replica " + member.id() + " is down, empty or failing; see 'pharos mirror status'";
        } else if (sealed) {
            return Transitions.inTerm(group, next);
        } else if (mirrorOf(member).standby()) {
            return election.appointInTerm(member, next);
        } else {
            problem = "this region is the active one; run 'pharos broker elect " + group.name() + " --force'";
        }
        throw new RequestFailed(ElectMaster.FAILED, group.name() + " was not promoted: " + problem);
    }

    private long term() {
        return ActiveRegion.termOf(election.group().masterEpoch());
    }

    private long foreignTerm() {
        return reports().mapToLong(Mirror::foreignTerm).max().orElse(-1);
    }

    private Stream<Mirror> reports() {
        return election.contacts().all().stream().map(contact -> contact.heartbeat.mirror());
    }

    private Mirror mirrorOf(GroupReplica member) {
        return election.contactOf(member).heartbeat.mirror();
    }
}

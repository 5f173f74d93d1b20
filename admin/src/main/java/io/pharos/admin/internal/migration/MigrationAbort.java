package io.pharos.admin.internal.migration;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.internal.migration.ApacheFence;
import io.pharos.protocol.internal.migration.MigrationStatus;
import java.util.Map;

/**
 * Returns a paused Apache RocketMQ master to service, unless the Pharos broker has taken over.
 *
 * @param force whether the operator knows that a Pharos broker that does not respond has nothing that the master lacks
 */
record MigrationAbort(RegisteredReplicas members, boolean force) {
    /** Returns whether a migration had begun. */
    boolean run() {
        if (hasTakenOver()) {
            throw takenOver();
        }
        if (members.masters().isEmpty() && !members.failures().isEmpty()) {
            var failure = members.failures().get(0);
            throw AdminException.rejected(
                    "no Apache RocketMQ master of " + members.name() + " responds, and nothing was changed; "
                            + failure.target() + " could not be checked: " + failure.detail());
        }
        if (members.masters().size() != 1) {
            throw AdminException.rejected(members.name() + " has "
                    + members.masters().size() + " running Apache RocketMQ masters; start the one that was migrated");
        }
        BrokerClient apache = members.masters().get(0);
        if (RegisteredReplicas.fence(apache).isSet()
                && !force
                && (members.pharos().isEmpty() || !members.failures().isEmpty())) {
            throw AdminException.rejected("refused, and nothing was changed: a server or the Pharos broker of "
                    + members.name()
                    + " does not respond, and that broker may have taken over and stored newer messages;"
                    + " start it, or add --force if it has not and stays down");
        }
        return lift(apache);
    }

    /** Returns whether the master was paused. */
    boolean lift(BrokerClient apache) {
        ApacheFence fence = RegisteredReplicas.fence(apache);
        if (!fence.isSet()) {
            return false;
        }
        // A slave takes over only from a retired master, and reports its status only between takeovers.
        if (fence.isRetired()) {
            apache.updateConfig(fence.pause());
            if (hasTakenOver()) {
                apache.updateConfig(fence.retire());
                throw takenOver();
            }
        }
        apache.updateConfig(fence.lift());
        retireIfOvertaken(apache, fence);
        return true;
    }

    /** Another command may have retired the master and promoted the slave since the fence was read. */
    private void retireIfOvertaken(BrokerClient apache, ApacheFence fence) {
        Map<BrokerClient, MigrationStatus> responding = apache.client()
                .gather(members.pharos(), broker -> new PharosReplica(broker).status())
                .value();
        if (responding.values().stream().anyMatch(MigrationStatus::hasTakenOver)) {
            apache.updateConfig(fence.retire());
            throw takenOver();
        }
    }

    private boolean hasTakenOver() {
        return members.pharos().stream()
                .anyMatch(broker -> new PharosReplica(broker).status().hasTakenOver());
    }

    private AdminException takenOver() {
        return AdminException.rejected("a Pharos broker is the master of " + members.name()
                + ", so a migration cannot be aborted; 'pharos migrate " + members.name()
                + "' finishes it, and the manual says how to go back");
    }
}

package io.pharos.admin.internal.cluster;

import io.pharos.admin.internal.json.NotInJson;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A master and its slaves, including those that are down. A null value is unknown or does not apply.
 *
 * @param cluster empty if only a controller knows the group
 * @param controllers empty with fixed roles
 * @param featureLevel that the group uses
 * @param readOnlyAt the name servers whose routes have it as read-only, by a fence or for any other reason
 */
public record BrokerGroup(
        String cluster,
        String name,
        List<String> controllers,
        @Nullable Long epoch,
        @Nullable List<Long> syncStateSet,
        @Nullable Long minInSyncReplicas,
        List<Replica> replicas,
        @Nullable Integer featureLevel,
        @NotInJson List<String> readOnlyAt) {
    public Availability sends() {
        return Availability.ofSends(this);
    }

    public Availability reads() {
        return Availability.ofReads(this);
    }

    /** The master, if it is registered. */
    public Optional<Replica> master() {
        return replicas.stream()
                .filter(replica -> replica.role() == Replica.Role.MASTER && replica.isRegistered())
                .findFirst();
    }

    /** See {@link Report#behind}. */
    public @Nullable String behind() {
        return master().map(Replica::report).map(Report::behind).orElse(null);
    }

    public boolean hasMaster() {
        return master().isPresent();
    }

    /** The newest replica at an address. */
    public Optional<Replica> replica(String address) {
        return replicas.stream()
                .filter(replica -> replica.address().equals(address))
                .reduce((older, newer) -> newer);
    }

    /** The members of the sync state set that are not known to be down. */
    public long runningInSync() {
        return replicas.stream()
                .filter(replica -> replica.state() != Replica.State.DOWN && Boolean.TRUE.equals(replica.inSync()))
                .count();
    }

    public boolean hasRegisteredReplica() {
        return replicas.stream().anyMatch(Replica::isRegistered);
    }

    /** Whether any replica runs, even one that the name servers refuse. */
    public boolean isRunning() {
        return replicas.stream().anyMatch(replica -> replica.state() != Replica.State.DOWN);
    }

    /** Whether it has a controller, or runs and has or lacks slaves. */
    public boolean isReplicated() {
        return !controllers.isEmpty()
                || (hasRegisteredReplica()
                        && replicas.stream()
                                .anyMatch(replica -> replica.role() == Replica.Role.SLAVE
                                        || (replica.up() && replica.problem() != null)));
    }

    /** What to do if it has no registered replica. */
    public String remedyWhenDown() {
        for (Replica replica : replicas) {
            if (replica.state() == Replica.State.UNREGISTERED) {
                return replica.remedyWhenUnregistered();
            }
        }
        return controllers.isEmpty()
                ? Roster.remedy(name)
                : "start its replicas; if the group is gone for good, run 'pharos replica remove " + name + " --all'";
    }
}

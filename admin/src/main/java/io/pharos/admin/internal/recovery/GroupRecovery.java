package io.pharos.admin.internal.recovery;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.ControllerAdmin;
import io.pharos.admin.internal.cluster.ForcedElection;
import io.pharos.admin.internal.cluster.LogCopies;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.mirror.Mirror;
import io.pharos.admin.internal.mirror.MirrorSearch;
import io.pharos.admin.internal.recovery.RecoveryStep.Kind;
import io.pharos.protocol.internal.controller.GetSyncStateData;
import io.pharos.protocol.internal.controller.GetSyncStateData.Replica;
import io.pharos.protocol.internal.mirror.ActiveRegion;
import io.pharos.protocol.internal.mirror.GetMirrorStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Gives a group in controller mode a master again. By itself, it elects only a log that has all that the other replicas have.
 *
 * @param leader the address of its controllers' leader
 * @param chosen the replica that the operator has chosen, which gives up what only the others have
 */
record GroupRecovery(
        Roster roster,
        String leader,
        GetSyncStateData.Group group,
        @Nullable Long chosen) {
    /** Empty if the group has its master. */
    Optional<RecoveryStep> next() {
        LogCopies copies = controllers().copies(group);
        if (group.masterId() > 0 && copies.runs(group.masterId())) {
            return withMaster(copies);
        }
        List<Replica> running = group.replicas().stream()
                .filter(replica -> copies.runs(replica.id()))
                .toList();
        if (running.isEmpty()) {
            return roster.isRetired(group.name()) ? Optional.empty() : withoutReplicas();
        }
        Optional<GetMirrorStatus.Status> region = MirrorSearch.around(at(running.get(0)))
                .map(mirror -> mirror.statuses().get(running.get(0).address()));
        if (region.filter(status -> status.role() == GetMirrorStatus.Role.STANDBY)
                .isPresent()) {
            return chosen == null
                    ? mirror().flatMap(this::lossOfActiveRegion)
                    : Optional.of(choice(
                            copies, List.of("Its replicas here are standbys; use 'pharos mirror promote' instead.")));
        }
        if (chosen != null) {
            return Optional.of(election(copies.choose(chosen)));
        }
        List<Replica> set = group.replicas().stream().filter(Replica::inSync).toList();
        if (!set.isEmpty() && running.containsAll(set) && copies.best().isPresent()) {
            return waiting("Its whole sync state set runs, so the controllers elect a master. See 'pharos doctor'.");
        }
        List<String> doubts = new ArrayList<>(set.isEmpty() ? unknownCopies(running) : List.of());
        region.ifPresent(status -> doubts.add("Its other region may have more; see 'pharos mirror status'."));
        Optional<Long> best = copies.best();
        return Optional.of(
                best.isPresent() && doubts.isEmpty() && copies.isComplete(best.get())
                        ? election(copies.choose(best.get()))
                        : proposal(copies, best, doubts));
    }

    /** A restore loses more than a promotion, and standbys that are down need neither. */
    private Optional<RecoveryStep> withoutReplicas() {
        Optional<Mirror> mirror = mirror().filter(found -> found.active() != null);
        return mirror.isPresent()
                ? lossOfActiveRegion(mirror.get())
                : waiting("No replica runs. Start those that have survived, or restore a backup.");
    }

    private Optional<Mirror> mirror() {
        return MirrorSearch.everywhere(roster.client(), group.name()).value().stream()
                .filter(mirror -> mirror.name().equals(group.name()))
                .findFirst();
    }

    /** Empty if a replica of the active region responds. */
    private Optional<RecoveryStep> lossOfActiveRegion(Mirror mirror) {
        ActiveRegion active = mirror.active();
        if (active == null || roster.isRetired(group.name())) {
            return Optional.empty();
        } else if (mirror.isSuperseded()) {
            return waiting("No replica runs in the region that was promoted last. Start them, or see 'pharos doctor'.");
        } else if (!mirror.in(active.name()).isEmpty()) {
            return Optional.empty();
        }
        return waiting("No replica responds in its active region " + active.name()
                + ". If only the network has failed, they still serve clients there. Otherwise start those that have survived, or "
                + mirror.statuses().values().stream()
                        .filter(standby -> standby.report().hasRecords())
                        .map(standby -> "promote its standbys: 'pharos mirror promote "
                                + standby.report().region() + " --broker " + group.name() + "'.")
                        .findFirst()
                        .orElse("restore a backup."));
    }

    /** Replicas that started before the survivor may have formed a new group, whose log is unrelated to the survivor's. */
    private Optional<RecoveryStep> withMaster(LogCopies copies) {
        long master = group.masterId();
        if (chosen != null && chosen != master) {
            return Optional.of(election(copies.choose(chosen)));
        }
        if (!copies.isServing(master)) {
            return waiting("Replica " + master + " has not taken over yet.");
        }
        if (chosen != null) {
            return forgetLostReplicas(copies);
        }
        List<Long> strangers =
                copies.unrelatedTo(master).stream().filter(this::hasTopics).toList();
        if (strangers.isEmpty()) {
            return Optional.empty();
        }
        LogCopies earlier = copies.only(strangers);
        Optional<Long> best = earlier.best();
        List<String> doubts = new ArrayList<>(unknownCopies(group.replicas().stream()
                .filter(replica -> copies.runs(replica.id()))
                .toList()));
        group.replicas().stream()
                .filter(replica -> !copies.runs(replica.id()))
                .forEach(replica -> doubts.add("Replica " + replica.id() + " is down, and may have more."));
        if (doubts.isEmpty() && !hasTopics(master) && best.isPresent() && earlier.isComplete(best.get())) {
            return Optional.of(election(copies.choose(best.get())));
        }
        doubts.add(0, "Replica " + master + " is the master, with another log.");
        return Optional.of(proposal(copies, best, doubts));
    }

    /** A replica without a topic of an application has no message to lose. */
    private boolean hasTopics(long id) {
        return group.replicas().stream()
                .filter(replica -> replica.id() == id)
                .map(this::at)
                .anyMatch(ResourceNames::hasUserTopic);
    }

    /** Controllers that have lost their state know only the replicas that have reported since. */
    private List<String> unknownCopies(List<Replica> running) {
        List<String> addresses = running.stream().map(Replica::address).toList();
        List<String> absent = roster.lastAddressesOf(group.name()).values().stream()
                .filter(address -> !addresses.contains(address))
                .distinct()
                .map(address -> "The replica at " + address + " has not reported, and may have more.")
                .toList();
        return absent.isEmpty() && running.size() == 1
                ? List.of("Only one replica has reported, and another one may have more.")
                : absent;
    }

    private RecoveryStep proposal(LogCopies copies, Optional<Long> best, List<String> doubts) {
        long id = best.orElseGet(copies::firstRunning);
        List<String> text = new ArrayList<>(doubts);
        text.addAll(copies.choose(id).consequences());
        text.add("Start every replica that still has its data, and run this command again. To go on with replica " + id
                + ", run 'pharos recover " + group.name() + " --replica " + id + "'.");
        return choice(copies, text);
    }

    private RecoveryStep choice(LogCopies copies, List<String> text) {
        return new RecoveryStep(group.name(), Kind.CHOOSE, copies.candidates(), text, null);
    }

    private RecoveryStep election(ForcedElection election) {
        List<String> text = new ArrayList<>(List.of("Replica " + election.replica() + " becomes the master."));
        text.addAll(election.consequences());
        return new RecoveryStep(
                group.name(),
                Kind.ELECT,
                election.replicas(),
                text,
                () -> controllers()
                        .awaitRoute(controllers().elect(List.of(leader), group.name(), election.replica(), true)));
    }

    private Optional<RecoveryStep> forgetLostReplicas(LogCopies copies) {
        List<Long> lost = group.replicas().stream()
                .filter(replica -> !replica.inSync() && !copies.runs(replica.id()))
                .map(Replica::id)
                .toList();
        return lost.isEmpty()
                ? Optional.empty()
                : Optional.of(new RecoveryStep(
                        group.name(),
                        Kind.FORGET_REPLICAS,
                        List.of(),
                        List.of("The controllers forget the replicas " + lost
                                + ", which are down. No data is deleted."),
                        () -> lost.forEach(id -> controllers().remove(roster, List.of(leader), group.name(), id))));
    }

    private Optional<RecoveryStep> waiting(String reason) {
        return Optional.of(RecoveryStep.waiting(group.name(), reason));
    }

    private BrokerClient at(Replica replica) {
        return BrokerClient.at(roster.client(), group.name(), replica.address());
    }

    private ControllerAdmin controllers() {
        return new ControllerAdmin(roster.client());
    }
}

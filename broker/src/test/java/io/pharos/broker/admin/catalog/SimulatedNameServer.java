package io.pharos.broker.admin.catalog;

import io.pharos.nameserver.roster.Applicant;
import io.pharos.nameserver.roster.RosterState;
import io.pharos.protocol.internal.roster.ChangeBrokerRoster;
import io.pharos.protocol.internal.roster.RemovedGroups;
import io.pharos.protocol.internal.roster.RosterEntry;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** A name server with the real membership code, whose routes are a map. It calls that code as {@code RosterService} does. */
final class SimulatedNameServer {
    final Map<String, SimulatedMachine> routes = new TreeMap<>();
    final Set<SimulatedMachine> unreachable = new HashSet<>();
    RosterState roster = RosterState.EMPTY;
    boolean isUp = true;
    long now;

    boolean reaches(SimulatedMachine machine) {
        return isUp && !unreachable.contains(machine);
    }

    /** Null if it is accepted. Without {@code comparesAddresses}, a group's name is free for its store at any address. */
    RosterState.Reason register(SimulatedMachine machine, Applicant applicant, boolean comparesAddresses) {
        Function<String, List<String>> rivals = name -> Stream.ofNullable(routes.get(name))
                .filter(other -> !other.equals(machine) && (comparesAddresses || !name.equals(machine.name)))
                .map(other -> other.address)
                .toList();
        long undone = roster.undoneProgress(applicant);
        RosterState.Admission decision = roster.admit(applicant, rivals, now);
        if (decision.refusal() != null && decision.refusal().reason() == RosterState.Reason.POSSIBLE_COPY) {
            // Every broker in these routes is alive, and shows that before the next attempt.
            decision = roster.admit(applicant.asCopy(), rivals, now);
        }
        roster = decision.next();
        if (decision.refusal() != null) {
            routes.values().remove(machine);
            return decision.refusal().reason();
        }
        roster = roster.registered(applicant, routes.put(machine.name, machine) == null, now);
        RemovedGroups told = RemovedGroups.parse(machine.carried.text());
        roster = roster.learn(told, group -> !routes.containsKey(group.name()));
        machine.carried = machine.carried.after(roster.removals("c", told, routes::containsKey));
        machine.runs = machine.runs.accepted(machine.name, undone);
        return null;
    }

    void change(ChangeBrokerRoster change) {
        roster = roster.change(change, store -> false, now);
    }

    void poll(SimulatedNameServer peer) {
        roster = roster.merge(peer.roster.all().toList(), now);
        routes.keySet().removeIf(name -> roster.isIn(name, RosterEntry.State.OUTDATED));
    }
}

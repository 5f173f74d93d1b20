package io.pharos.admin.internal.cluster;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.roster.BrokerRoster;
import io.pharos.protocol.internal.roster.ChangeBrokerRoster;
import io.pharos.protocol.internal.roster.GetBrokerRoster;
import io.pharos.protocol.internal.roster.RosterEntry;
import io.pharos.protocol.internal.roster.RosterEntry.State;
import io.pharos.protocol.route.ClusterInfo;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Who belongs to the cluster, according to the name servers that respond.
 *
 * @param nameServers those that keep a roster; none of Apache RocketMQ or of Pharos 1.0 does
 * @param registered the groups of which any name server lists a replica now
 */
public record Roster(
        AdminClient client,
        List<String> nameServers,
        SortedMap<String, RosterEntry> groups,
        List<BrokerRoster.Duplicate> duplicates,
        Set<String> registered) {

    public static Roster read(AdminClient client) {
        return read(client, new Discovery(client).views().value());
    }

    /** Queries the name servers that have responded with these views. */
    public static Roster read(AdminClient client, Map<String, ClusterInfo> views) {
        Map<String, BrokerRoster> rosters = new TreeMap<>();
        client.gather(
                        views.keySet(),
                        address -> client.find(
                                address,
                                new GetBrokerRoster(),
                                ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                                BrokerRoster::decode))
                .value()
                .forEach((address, roster) -> roster.ifPresent(found -> rosters.put(address, found)));
        return new Roster(
                client,
                List.copyOf(rosters.keySet()),
                rosters.values().stream()
                        .flatMap(roster -> roster.groups().stream())
                        .collect(Collectors.toMap(
                                RosterEntry::name, Function.identity(), RosterEntry::later, TreeMap::new)),
                rosters.values().stream()
                        .flatMap(roster -> roster.duplicates().stream())
                        .distinct()
                        .toList(),
                views.values().stream()
                        .flatMap(view -> view.brokers().keySet().stream())
                        .collect(Collectors.toSet()));
    }

    /** Whether the members are known, so that the other name servers are not needed to find them. */
    public boolean isKept() {
        return !nameServers.isEmpty();
    }

    public Optional<RosterEntry> find(String name) {
        return Optional.ofNullable(groups.get(name));
    }

    /** Whether a group is expected to run. Without a record, every registered one is. */
    public boolean isMember(String name) {
        return find(name).map(group -> group.state() == State.MEMBER).orElse(registered.contains(name));
    }

    /** The members of a scope that have no registered replica, except those that the caller has left out. */
    public List<RosterEntry> missing(Scope scope) {
        return absent(scope, State.MEMBER)
                .filter(group -> !client.leavesOut(group.name()))
                .toList();
    }

    private Stream<RosterEntry> absent(Scope scope, State state) {
        return groups.values().stream()
                .filter(group -> group.state() == state && !registered.contains(group.name()))
                .filter(group -> scope.brokers().isEmpty()
                        && (scope.cluster() == null || scope.cluster().equals(group.cluster())));
    }

    /** A failure for each {@link #missing} member, because a command that misses one has not succeeded. */
    public List<Outcome> failures(Scope scope) {
        return missing(scope).stream()
                .map(DeadGroup::of)
                .map(dead -> new Outcome(dead.name(), false, dead.name() + " " + dead.problem() + "; " + dead.remedy()))
                .toList();
    }

    /** Records that the retired groups of a scope miss a change that takes rights or data away. */
    public void markOutdated(Scope scope) {
        absent(scope, State.RETIRED).forEach(group -> set(group.name(), State.OUTDATED));
    }

    public void set(String name, State state) {
        change(new ChangeBrokerRoster(name, state, null));
    }

    /** One name server suffices, because readers and peers take the latest version. Throws if none has stored the change. */
    public void change(ChangeBrokerRoster change) {
        List<Outcome> outcomes = client.apply(nameServers, address -> {
            client.call(address, change);
            return "";
        });
        if (isKept() && outcomes.stream().noneMatch(Outcome::ok)) {
            throw AdminException.rejected(
                    "the roster was not changed: " + outcomes.get(0).detail());
        }
    }
}

package io.pharos.admin.internal.cluster;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.admin.internal.rpc.Partial;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.internal.catalog.GetCatalogStatus;
import io.pharos.protocol.internal.roster.BrokerRoster;
import io.pharos.protocol.internal.roster.ChangeBrokerRoster;
import io.pharos.protocol.internal.roster.GetBrokerRoster;
import io.pharos.protocol.internal.roster.RefusedBroker;
import io.pharos.protocol.internal.roster.RosterEntry;
import io.pharos.protocol.internal.roster.RosterEntry.State;
import io.pharos.protocol.namesrv.GetBrokerClusterInfo;
import io.pharos.protocol.route.BrokerData;
import io.pharos.protocol.route.ClusterInfo;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The members of the cluster, according to the name servers that respond. It is the first step of a {@link ClusterSnapshot}, and
 * all that a command needs to find its brokers.
 *
 * @param views the registered brokers of each name server that responds
 * @param unreachable the other name servers
 * @param rosters by the name servers that keep one; Apache RocketMQ's keep none
 * @param registrations by group, preferably from a name server that lists its master. Of an unconfirmed group, only the
 *     replicas that respond
 * @param unconfirmed the groups whose master the name servers know only from their saved routes
 */
public record Roster(
        AdminClient client,
        Map<String, ClusterInfo> views,
        List<Outcome> unreachable,
        Map<String, BrokerRoster> rosters,
        SortedMap<String, BrokerData> registrations,
        SortedMap<String, RosterEntry> groups,
        List<BrokerRoster.Duplicate> duplicates,
        List<RefusedBroker> refused,
        Set<String> unconfirmed) {
    /** A broker of Apache RocketMQ registers every 30 s. */
    private static final Duration REGISTRATION_TIMEOUT = Duration.ofSeconds(35);

    public static Roster read(AdminClient client) {
        return read(client, client.nameServers());
    }

    public static Roster read(AdminClient client, List<String> addresses) {
        Partial<Map<String, ClusterInfo>> views = views(client, addresses);
        Map<String, BrokerRoster> rosters = new TreeMap<>();
        Set<RefusedBroker> refused = ConcurrentHashMap.newKeySet();
        Map<String, List<String>> saved = new ConcurrentHashMap<>();
        client.gather(views.value().keySet(), address -> {
                    Command response = client.call(address, new GetBrokerRoster());
                    saved.put(
                            address,
                            requireNonNullElse(response.ext().get(BrokerRoster.UNCONFIRMED_FIELD), "")
                                    .lines()
                                    .toList());
                    refused.addAll(RefusedBroker.parse(response.ext().get(RefusedBroker.FIELD)));
                    return AdminClient.decode(address, response.body(), BrokerRoster::decode);
                })
                .value()
                .forEach(rosters::put);
        Set<String> unconfirmed = saved.values().stream()
                .flatMap(List::stream)
                .filter(name -> views.value().entrySet().stream()
                        .allMatch(view -> !view.getValue().brokers().containsKey(name)
                                || saved.getOrDefault(view.getKey(), List.of()).contains(name)))
                .collect(Collectors.toSet());
        return of(client, views, rosters, List.copyOf(refused), unconfirmed);
    }

    /** Waits until these brokers have registered with one of the name servers, or throws. A copied name server has the routes of another cluster. */
    public void requireConfirmed(Collection<BrokerClient> brokers) {
        List<BrokerClient> doubtful = brokers.stream()
                .filter(broker -> broker.ref().master() != null && unconfirmed.contains(broker.name()))
                .toList();
        Predicate<Roster> confirms = now -> doubtful.stream()
                .allMatch(broker -> !now.unconfirmed.contains(broker.name())
                        && now.addressesOf(broker.name()).values().stream()
                                .anyMatch(own -> own.containsValue(broker.ref().address())));
        if (!doubtful.isEmpty() && !confirms.test(await(client, REGISTRATION_TIMEOUT, confirms))) {
            throw AdminException.rejected(
                    "nothing was changed: the name servers know " + doubtful
                            + " only from their saved routes, as if their directory were a copy from another cluster; check the brokers' namesrvAddr");
        }
    }

    /** Reads the members until they meet a condition, and returns the last reading. */
    public static Roster await(AdminClient client, Duration timeout, Predicate<Roster> condition) {
        return client.poller().until(timeout, () -> read(client), condition);
    }

    private static Partial<Map<String, ClusterInfo>> views(AdminClient client, List<String> addresses) {
        return client.gather(
                addresses, address -> client.read(address, new GetBrokerClusterInfo(), ClusterInfo::decode));
    }

    private static Roster of(
            AdminClient client,
            Partial<Map<String, ClusterInfo>> views,
            Map<String, BrokerRoster> rosters,
            List<RefusedBroker> refused,
            Set<String> unconfirmed) {
        SortedMap<String, BrokerData> registrations = new TreeMap<>();
        views.value()
                .values()
                .forEach(view -> view.brokers()
                        .forEach((name, data) -> registrations.merge(
                                name, data, (first, other) -> first.addresses().containsKey(0L) ? first : other)));
        client.map(unconfirmed, name -> responding(client, registrations.get(name)))
                .forEach((name, running) -> registrations.compute(name, (same, saved) -> running.orElse(null)));
        return new Roster(
                client,
                views.value(),
                views.failures(),
                rosters,
                registrations,
                rosters.values().stream()
                        .flatMap(roster -> roster.groups().stream())
                        .collect(Collectors.toMap(
                                RosterEntry::name, Function.identity(), RosterEntry::later, TreeMap::new)),
                rosters.values().stream()
                        .flatMap(roster -> roster.duplicates().stream())
                        .distinct()
                        .toList(),
                refused,
                unconfirmed);
    }

    /** A saved route outlives a broker that has stopped while its name server was down. Empty if no replica responds. */
    private static Optional<BrokerData> responding(AdminClient client, @Nullable BrokerData saved) {
        if (saved == null) {
            return Optional.empty();
        }
        SortedMap<Long, String> addresses = new TreeMap<>(saved.addresses());
        client
                .gather(saved.addresses().values(), address -> client.call(address, new GetCatalogStatus(false, false)))
                .failures()
                .stream()
                .filter(failure -> !failure.hasResponse())
                .forEach(failure -> addresses.values().remove(failure.target()));
        return addresses.isEmpty()
                ? Optional.empty()
                : Optional.of(new BrokerData(
                        saved.cluster(), saved.brokerName(), addresses, saved.zoneName(), saved.enableActingMaster()));
    }

    /** Throws if no name server has responded. */
    public Roster requireResponse() {
        if (views.isEmpty()) {
            new Partial<>(views, unreachable).requireComplete();
        }
        return this;
    }

    /** The registered brokers, by name. Throws if no name server has responded. */
    public List<BrokerClient> brokers() {
        return requireResponse().registrations.values().stream()
                .map(data -> new BrokerClient(client, BrokerRef.of(data)))
                .toList();
    }

    /** The registered broker with this name or master address. */
    public BrokerClient broker(String nameOrAddress) {
        List<BrokerClient> brokers = brokers();
        clones().stream()
                .filter(clone -> clone.name().equals(nameOrAddress) && !registrations.containsKey(nameOrAddress))
                .findFirst()
                .ifPresent(clone -> {
                    throw AdminException.rejected(clone.problem() + "; " + clone.remedy());
                });
        if (!lastAddressesOf(nameOrAddress).isEmpty() && !registrations.containsKey(nameOrAddress)) {
            throw new AdminException(
                    AdminException.Kind.NOT_FOUND,
                    isMember(nameOrAddress)
                            ? failure(requireNonNull(groups.get(nameOrAddress))).detail()
                            : nameOrAddress
                                    + " was drained or removed, and is not registered; to bring it back, start it and run 'pharos undrain "
                                    + nameOrAddress + "'");
        }
        return Scope.named(brokers, nameOrAddress);
    }

    /** The brokers that are refused, because they have a copy of the store of another group. */
    public List<BrokerRoster.Clone> clones() {
        return rosters.values().stream()
                .flatMap(roster -> roster.clones().stream())
                .distinct()
                .toList();
    }

    /** The groups of which any name server lists a replica now. */
    public Set<String> registered() {
        return registrations.keySet();
    }

    /** A group's addresses by broker id, on each name server that lists it. */
    public Map<String, Map<Long, String>> addressesOf(String name) {
        Map<String, Map<Long, String>> addresses = new TreeMap<>();
        views.forEach((server, view) -> Optional.ofNullable(view.brokers().get(name))
                .ifPresent(group -> addresses.put(server, group.addresses())));
        return addresses;
    }

    /** Empty for an unknown group. */
    String clusterOf(String name) {
        BrokerData data = registrations.get(name);
        return data == null ? find(name).map(RosterEntry::cluster).orElse("") : data.cluster();
    }

    /** Whether a group has fewer registered replicas than recorded ones. */
    boolean lacksReplica(String name) {
        BrokerData data = registrations.get(name);
        return find(name)
                .filter(group -> data == null
                        || data.addresses().size() < group.replicas().size())
                .isPresent();
    }

    /** Whether a group was drained or removed. */
    public boolean isRetired(String name) {
        return groups.containsKey(name) && !isMember(name);
    }

    /** Whether the name servers refuse the store of a retired group until its undrain. */
    public boolean isOutdated(String name) {
        return find(name).filter(group -> group.state() == State.OUTDATED).isPresent();
    }

    /** The last known addresses of a group by broker id, whether or not it is registered. */
    public Map<Long, String> lastAddressesOf(String name) {
        Map<Long, String> addresses = new TreeMap<>();
        refused.stream()
                .filter(broker -> broker.name().equals(name))
                .forEach(broker -> addresses.put(broker.id(), broker.address()));
        return addresses.isEmpty()
                ? find(name).<Map<Long, String>>map(RosterEntry::replicas).orElse(Map.of())
                : addresses;
    }

    /** Whether the members are known, so that the other name servers are not needed to find them. */
    public boolean isKept() {
        return !rosters.isEmpty();
    }

    public Optional<RosterEntry> find(String name) {
        return Optional.ofNullable(groups.get(name));
    }

    /** A group's entry on each name server. Without peers, they can differ for good. */
    public Stream<RosterEntry> versionsOf(String name) {
        return rosters.values().stream()
                .flatMap(roster -> roster.groups().stream())
                .filter(group -> group.name().equals(name));
    }

    /** The name servers that were away when a stopped group was retired. They still keep its place in their routes. */
    public List<String> unawareOfRemoval(String name) {
        return !isRetired(name) || registrations.containsKey(name)
                ? List.of()
                : rosters.entrySet().stream()
                        .filter(server -> server.getValue().groups().stream()
                                .anyMatch(group -> group.name().equals(name) && group.state() == State.MEMBER))
                        .map(Map.Entry::getKey)
                        .toList();
    }

    /** Whether a group is expected to run. Without a record, every registered one is. */
    public boolean isMember(String name) {
        return find(name).map(group -> group.state() == State.MEMBER).orElse(registrations.containsKey(name));
    }

    /** The members of a scope that have no registered replica, except those that the caller has left out. */
    public List<RosterEntry> missing(Scope scope) {
        return withoutMaster(scope).stream()
                .filter(group -> !registrations.containsKey(group.name()))
                .toList();
    }

    /** The members that a change cannot reach: the {@link #missing} ones, and those of which only slaves run. */
    public List<RosterEntry> withoutMaster(Scope scope) {
        return absent(scope)
                .filter(group -> group.state() == State.MEMBER && !client.leavesOut(group.name()))
                .toList();
    }

    /** The members and the retired groups of a scope that have no registered master. */
    Stream<RosterEntry> absent(Scope scope) {
        return groupsOf(scope).filter(group -> {
            BrokerData data = registrations.get(group.name());
            return data == null || !data.addresses().containsKey(0L);
        });
    }

    /** The running groups of a scope whose real store may return. A cluster's only group has no other to catch up with. */
    List<String> withReplacedStore(Scope scope) {
        return groupsOf(scope)
                .filter(group -> group.lostStore() != null && registrations.containsKey(group.name()))
                .filter(group -> groups.values().stream()
                                .filter(other -> other.state() == State.MEMBER
                                        && other.cluster().equals(group.cluster()))
                                .count()
                        > 1)
                .map(RosterEntry::name)
                .toList();
    }

    private Stream<RosterEntry> groupsOf(Scope scope) {
        return groups.values().stream()
                .filter(group -> scope.brokers().isEmpty()
                        && (scope.cluster() == null || scope.cluster().equals(group.cluster())));
    }

    /** A failure for each {@link #missing} member, because a command that misses one has not succeeded. */
    public List<Outcome> failures(Scope scope) {
        return missing(scope).stream().map(Roster::failure).toList();
    }

    /** The same for each member {@link #withoutMaster}. */
    public List<Outcome> failuresOfChange(Scope scope) {
        return withoutMaster(scope).stream()
                .map(group -> registrations.containsKey(group.name())
                        ? new Outcome(group.name(), false, BrokerRef.noMaster(group.name()))
                        : failure(group))
                .toList();
    }

    private static Outcome failure(RosterEntry group) {
        Availability down = Availability.down(
                "last at " + String.join(", ", group.replicas().values()));
        return new Outcome(group.name(), false, group.name() + " " + down.reason() + "; " + remedy(group.name()));
    }

    static String remedy(String missing) {
        return "start its brokers, or go on without it: 'pharos broker remove " + missing + "'";
    }

    /** Takes a member that is down off the roster. Returns whether the name servers refuse it until its undrain. */
    public boolean remove(String name) {
        boolean isOutdated = find(name).filter(RosterEntry::missedChange).isPresent();
        if (!isOutdated) {
            new GroupNotes(this, name).clearRemovals();
        }
        new Stamps(this).noteRemoval(name);
        set(name, isOutdated ? State.OUTDATED : State.RETIRED);
        return isOutdated;
    }

    public void set(String name, State state) {
        change(new ChangeBrokerRoster(name, state, null));
    }

    /** One name server suffices, because readers and peers take the latest version. Throws if none has stored the change. */
    public void change(ChangeBrokerRoster change) {
        List<Outcome> outcomes = ChangeExecutor.run(ChangePlan.onServers(
                client,
                rosters.keySet(),
                address -> Step.of(() -> {
                    client.call(address, change);
                    return "changed";
                })));
        if (isKept() && outcomes.stream().noneMatch(Outcome::ok)) {
            throw AdminException.rejected(
                    "the roster was not changed: " + outcomes.get(0).detail());
        }
    }
}

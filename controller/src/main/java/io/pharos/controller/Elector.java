package io.pharos.controller;

import io.pharos.base.Clock;
import io.pharos.controller.Contacts.Contact;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.controller.BrokerGroupState;
import io.pharos.protocol.internal.controller.ElectMaster;
import io.pharos.protocol.internal.controller.GetSyncStateData;
import io.pharos.protocol.internal.controller.GroupReplica;
import io.pharos.protocol.internal.controller.RemoveReplicas;
import io.pharos.protocol.internal.controller.ReplicaHeartbeat;
import io.pharos.protocol.internal.mirror.PromoteRegion;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.protocol.route.Names;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Stream;

/** The controller's logic, without Raft and sockets. Everything runs on one loop. */
public final class Elector {
    public static final Duration TICK = Duration.ofMillis(100);
    private static final long PAUSE_NANOS = Duration.ofMillis(600).toNanos();
    private static final int MAX_GROUPS = 10_000;
    private static final int MAX_TEXT = 255;

    private final GroupStore store;
    private final GroupHistory history;
    private final Executor loop;
    private final Clock clock;
    private final Function<String, CompletableFuture<Boolean>> refusesConnections;
    private final Map<String, GroupLeader> groups = new TreeMap<>();
    private final GroupRenames renames;
    private boolean leader;
    private long leaderSinceNanos;
    private long tickNanos;

    /**
     * Creates a follower.
     *
     * @param refusesConnections finds out whether nothing listens at an address; never fails
     */
    public Elector(
            GroupStore store,
            GroupHistory history,
            Executor loop,
            Clock clock,
            Function<String, CompletableFuture<Boolean>> refusesConnections) {
        this.history = history;
        this.store = store;
        this.loop = loop;
        this.clock = clock;
        this.refusesConnections = refusesConnections;
        renames = new GroupRenames(store, this::groupOf, loop, clock);
    }

    /** Sets whether this controller leads, with all earlier decisions applied. */
    public void lead(boolean leading) {
        groups.values().forEach(group -> group.end(notLeader()));
        groups.clear();
        leader = leading;
        leaderSinceNanos = clock.monotonicNanos();
        tickNanos = leaderSinceNanos;
        if (leading) {
            // A master may have died together with the previous leader, which also knew which other replicas are dead.
            store.all().forEach(group -> group.members().forEach(member -> probe(group.name(), member)));
        }
    }

    public boolean isLeader() {
        return leader;
    }

    private static RequestFailed notLeader() {
        return new RequestFailed(ReplicaHeartbeat.NOT_LEADER, "this controller is not the leader; ask another one");
    }

    private GroupLeader groupOf(String name) {
        return groups.computeIfAbsent(name, key -> new GroupLeader(key, store, history, loop, clock, leaderSinceNanos));
    }

    private void requireLeader() {
        if (!leader) {
            throw notLeader();
        }
    }

    public CompletableFuture<ReplicaHeartbeat.Answer> heartbeat(ReplicaHeartbeat heartbeat, long connectionId) {
        requireLeader();
        ReplicaHeartbeat.Identity identity = heartbeat.identity();
        String problem = Stream.of(
                        Names.brokerNameProblem(identity.group()),
                        Names.clusterNameProblem(identity.cluster()),
                        Names.addressProblem(identity.address()),
                        identity.token().isEmpty() || identity.token().length() > MAX_TEXT
                                ? "the token is invalid"
                                : null,
                        identity.minInSync() < 1 || identity.timeoutMillis() < 1 || identity.incarnation() < 1
                                ? "minInSyncReplicas, the timeout and the incarnation must be positive"
                                : null,
                        store.find(identity.group()) == null && groups.size() >= MAX_GROUPS
                                ? "the controller serves at most " + MAX_GROUPS + " groups"
                                : null)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
        if (problem != null) {
            throw new RequestFailed(ResponseCode.INVALID_PARAMETER, "heartbeat refused: " + problem);
        }
        if (!heartbeat.build().isSupported()) {
            throw new RequestFailed(ResponseCode.NO_PERMISSION, Build.refusalOf("broker " + identity.address()));
        }
        renames.check(identity);
        return groupOf(identity.group()).heartbeat(heartbeat, connectionId);
    }

    /** A replica whose connection has closed and whose address refuses another one is dead at once. */
    public void connectionClosed(long connectionId) {
        groups.forEach((name, group) -> {
            for (Contact contact : group.contacts.all()) {
                GroupReplica member = Transitions.memberOf(store.find(name), contact.heartbeat.identity());
                if (member != null && contact.connectionId == connectionId) {
                    probe(name, member);
                }
            }
        });
    }

    private void probe(String name, GroupReplica member) {
        GroupLeader group = groupOf(name);
        Contact before = group.contacts.byToken(member.token());
        var unused = refusesConnections
                .apply(member.address())
                .thenAccept(refuses -> loop.execute(() -> {
                    if (refuses && Objects.equals(before, group.contacts.byToken(member.token()))) {
                        group.contacts.refuses(member);
                        group.review();
                    }
                }));
    }

    /** Must be called every {@link #TICK}. A pause of this process does not count toward the replicas' timeouts. */
    public void tick() {
        long now = clock.monotonicNanos();
        boolean paused = now - tickNanos > PAUSE_NANOS;
        tickNanos = now;
        for (GroupLeader group : groups.values()) {
            if (paused) {
                group.contacts.resumed(now);
            }
            group.contacts.removeExpired(now);
            group.review();
        }
    }

    private BrokerGroupState require(String name) {
        requireLeader();
        BrokerGroupState group = store.find(name);
        if (group == null) {
            throw new RequestFailed(
                    ElectMaster.UNKNOWN_GROUP, "the controller knows no broker group " + Quoted.bounded(name));
        }
        return group;
    }

    public CompletableFuture<BrokerGroupState> elect(ElectMaster request) {
        BrokerGroupState group = require(request.brokerName());
        return groupOf(group.name()).elect(group, request);
    }

    public CompletableFuture<BrokerGroupState> promote(PromoteRegion request) {
        BrokerGroupState group = require(request.brokerName());
        return groupOf(group.name()).promote(group, request);
    }

    public CompletableFuture<Void> remove(RemoveReplicas request) {
        BrokerGroupState group = require(request.brokerName());
        GroupLeader leading = groupOf(group.name());
        for (long id : request.ids()) {
            if (group.member(id) == null) {
                throw new RequestFailed(
                        RemoveReplicas.REFUSED, group.name() + " has no replica " + id + "; see 'pharos cluster'");
            }
        }
        boolean whole = request.ids().isEmpty();
        List<GroupReplica> remaining = new ArrayList<>();
        for (GroupReplica member : group.members()) {
            if (!whole && !request.ids().contains(member.id())) {
                remaining.add(member);
            } else if (!leading.contacts.isDead(member, clock.monotonicNanos()) || (!whole && member.inSync())) {
                throw new RequestFailed(
                        RemoveReplicas.REFUSED,
                        "replica " + member.id()
                                + " is running or in the sync state set; stop it, and add another first");
            }
        }
        group.members().stream().filter(member -> !remaining.contains(member)).forEach(leading.contacts::forget);
        BrokerGroupState next = group.withMembers(remaining, group.minInSync());
        return leading.propose(group, next).thenRun(() -> {
            BrokerGroupState now = store.find(group.name());
            if (now != null
                    && !remaining.stream()
                            .map(GroupReplica::id)
                            .toList()
                            .equals(now.members().stream().map(GroupReplica::id).toList())) {
                throw new RequestFailed(RemoveReplicas.REFUSED, "the group changed meanwhile; try again");
            }
        });
    }

    public List<GetSyncStateData.Group> describe(GetSyncStateData request) {
        requireLeader();
        List<String> names = request.allGroups()
                ? store.all().stream().map(BrokerGroupState::name).toList()
                : request.brokerNames();
        long now = clock.monotonicNanos();
        List<GetSyncStateData.Group> described = new ArrayList<>();
        for (String name : new TreeSet<>(names)) {
            BrokerGroupState group = store.find(name);
            if (group != null) {
                Contacts contacts = groupOf(name).contacts;
                List<GetSyncStateData.Replica> replicas = group.members().stream()
                        .map(m -> new GetSyncStateData.Replica(
                                m.id(), m.address(), m.inSync(), contacts.alive(m, now) != null, m.featureLevel()))
                        .toList();
                described.add(new GetSyncStateData.Group(
                        name, group.masterId(), group.masterEpoch(), group.setEpoch(), replicas, group.featureLevel()));
            }
        }
        return described;
    }
}

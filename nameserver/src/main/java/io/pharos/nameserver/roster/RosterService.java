package io.pharos.nameserver.roster;

import io.pharos.base.Clock;
import io.pharos.nameserver.route.BrokerIdentity;
import io.pharos.nameserver.route.Group;
import io.pharos.nameserver.route.RouteMember;
import io.pharos.nameserver.route.Routes;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.roster.BrokerRoster;
import io.pharos.protocol.internal.roster.ChangeBrokerRoster;
import io.pharos.protocol.internal.roster.RefusedBroker;
import io.pharos.protocol.internal.roster.RemovedGroups;
import io.pharos.protocol.internal.roster.RosterEntry;
import io.pharos.protocol.internal.roster.StoreClaim;
import io.pharos.protocol.internal.roster.StoreId;
import io.pharos.protocol.internal.roster.StoreRuns;
import io.pharos.protocol.route.Names;
import io.pharos.remoting.Connection;
import io.pharos.remoting.Exchange;
import io.pharos.server.access.Audit;
import io.pharos.server.access.Who;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the {@link RosterState} to the routes, to registrations and to operators' requests. Thread-safe. */
public final class RosterService {
    private static final Logger LOG = LoggerFactory.getLogger(RosterService.class);
    private static final long ANY_CONNECTION = Long.MAX_VALUE;

    /** How long masters are notified of a change of store, in case a response is lost or the broker crashes. */
    private static final Duration CHANGE_NOTICE = Duration.ofDays(1);

    private final RosterStore roster;
    private final DuplicateBrokers duplicates;
    private final Routes routes;
    private final Clock clock;
    private final BiConsumer<String, BrokerIdentity> beforeRename;
    private final RefusedBrokers refused;

    private final AtomicBoolean hasWarned = new AtomicBoolean();

    /** Those of the registered brokers, by address. */
    private final Map<String, Connection> connections = new ConcurrentHashMap<>();

    /** Keeps an eviction from finding a new store in the routes before the roster has recorded it. */
    private final ReadWriteLock admission = new ReentrantReadWriteLock();

    public RosterService(
            RosterStore roster, Routes routes, Clock clock, BiConsumer<String, BrokerIdentity> beforeRename) {
        this.roster = roster;
        this.routes = routes;
        this.clock = clock;
        this.beforeRename = beforeRename;
        duplicates = new DuplicateBrokers(clock);
        refused = new RefusedBrokers(clock);
    }

    /**
     * Runs and records a registration, or throws {@link StoreClaimRefused}. Blocks for the route writer.
     *
     * @param requireOwner throws unless the broker's credential may use another broker name
     */
    public <T> T register(
            Applicant applicant,
            Connection connection,
            long epoch,
            Consumer<String> requireOwner,
            Supplier<T> registration) {
        admit(applicant, connection, requireOwner);
        T result;
        admission.readLock().lock();
        try {
            boolean hasReturned = routes.group(applicant.name()) == null;
            result = registration.get();
            roster.update(before -> before.registered(applicant, hasReturned, clock.wallMillis()));
        } finally {
            admission.readLock().unlock();
        }
        if (roster.current().find(applicant.name()).isEmpty() && !hasWarned.getAndSet(true)) {
            LOG.warn(
                    "roster is full, remove the groups that are gone broker=[{}] limit=[{}]",
                    Quoted.bounded(applicant.name()),
                    RosterState.MAX_GROUPS);
        }
        refused.remove(applicant.address());
        if (applicant.claim().id() != null && !connection.equals(connections.get(applicant.address()))) {
            connections.values().removeIf(other -> !other.isOpen());
            if (connections.size() < RosterState.MAX_GROUPS * RosterState.MAX_REPLICAS) {
                connections.put(applicant.address(), connection);
            }
        }
        duplicates.registered(
                applicant.name(), applicant.broker().brokerId(), applicant.address(), connection.id(), epoch);
        return result;
    }

    private synchronized void admit(Applicant candidate, Connection connection, Consumer<String> requireOwner) {
        Applicant applicant = refused.hasLiveOriginal(candidate.address()) ? candidate.asCopy() : candidate;
        Function<String, List<String>> rivals = name -> rivalsOf(applicant, connection, name);
        RosterState before = roster.current();
        RosterState.Admission decision = before.admit(applicant, rivals, clock.wallMillis());
        String displaced = decision.displaced();
        if (displaced != null) {
            requireOwner.accept(displaced);
            if (decision.isRename()) {
                beforeRename.accept(displaced, applicant.broker());
            }
        }
        if (!decision.next().equals(before)) {
            // As a merge, because a peer or an operator may have changed the roster meanwhile.
            roster.merge(decision.next().all().toList());
            Optional.ofNullable(displaced).ifPresent(name -> release(name, applicant, decision.isRename()));
            routes.rosterChanged().toCompletableFuture().join();
        }
        RosterState.Refusal refusal = decision.refusal();
        if (refusal == null) {
            return;
        }
        if (refusal.reason() != RosterState.Reason.FORMER_STORE && Names.addressProblem(applicant.address()) == null) {
            List<Connection> original = refusal.reason() == RosterState.Reason.POSSIBLE_COPY
                    ? rivals.apply(refusal.group()).stream()
                            .map(connections::get)
                            .filter(Objects::nonNull)
                            .toList()
                    : List.of();
            refused.add(applicant, refusal, connection, original);
        }
        throw new StoreClaimRefused(applicant, refusal);
    }

    /** A master that changes its address keeps its connection and its store, and is no rival of itself. */
    private List<String> rivalsOf(Applicant applicant, Connection connection, String name) {
        boolean isOwn = name.equals(applicant.name())
                && roster.current()
                        .find(name)
                        .filter(group -> Objects.equals(
                                group.stores().get(0L), applicant.claim().id()))
                        .isPresent();
        return Stream.ofNullable(routes.group(name))
                .flatMap(group -> group.members().stream())
                .filter(member -> !member.restored())
                .map(RouteMember::address)
                .filter(other ->
                        !other.equals(applicant.address()) && !(isOwn && connection.equals(connections.get(other))))
                .toList();
    }

    /** Removes the routes of a name that is no longer a member. */
    private void release(String name, Applicant successor, boolean isRename) {
        String from = Quoted.bounded(name);
        String to = Quoted.bounded(successor.name());
        if (isRename) {
            LOG.info("broker group renamed from=[{}] to=[{}]", from, to);
        } else {
            LOG.warn(
                    "only broker group retired, because a new one has its address broker=[{}] successor=[{}]",
                    from,
                    to);
        }
        Optional.ofNullable(routes.group(name)).ifPresent(this::unregister);
    }

    /**
     * Records what any accepted registration of a Pharos broker tells, also an unchanged one. Never blocks.
     *
     * @param isOwner whether the broker's credential may speak for another broker name
     * @return the removals for the response; null for none
     */
    public @Nullable String exchangeNews(BrokerIdentity broker, ExtFields fields, Predicate<String> isOwner) {
        if (fields.get(StoreId.FIELD) == null) {
            return null;
        }
        StoreClaim claim = StoreClaim.from(fields);
        RemovedGroups told = RemovedGroups.parse(fields.get(RemovedGroups.FIELD));
        RosterState before = roster.update(known -> known.progressed(broker, claim, clock.wallMillis())
                .learn(
                        told,
                        group -> group.cluster().equals(broker.cluster())
                                && routes.group(group.name()) == null
                                && isOwner.test(group.name())));
        recall(broker, fields.get(BrokerRoster.FORGOTTEN_FIELD), isOwner);
        RosterState now = roster.current();
        for (RemovedGroups.Removal removal : told.removals()) {
            if (before.isIn(removal.name(), RosterEntry.State.MEMBER)
                    && now.isIn(removal.name(), RosterEntry.State.RETIRED)) {
                LOG.info(
                        "removal of a broker group learned broker=[{}] from=[{}]",
                        Quoted.bounded(removal.name()),
                        Quoted.bounded(broker.address()));
                var unused = routes.rosterChanged();
            }
        }
        return now.removals(
                        broker.cluster(),
                        told,
                        name -> Stream.ofNullable(routes.group(name))
                                .flatMap(group -> group.members().stream())
                                .anyMatch(member -> !member.restored()))
                .text();
    }

    private void recall(BrokerIdentity broker, @Nullable String forgotten, Predicate<String> isOwner) {
        List<RosterEntry> groups = rememberedGroups(forgotten).stream()
                .filter(group -> group.cluster().equals(broker.cluster())
                        && Names.brokerNameProblem(group.name()) == null
                        && group.replicas().values().stream().allMatch(each -> Names.addressProblem(each) == null)
                        && isOwner.test(group.name()))
                .toList();
        if (groups.isEmpty()) {
            return;
        }
        RosterState before = roster.update(known -> known.recall(groups, clock.wallMillis()));
        for (RosterEntry group : groups) {
            if (before.find(group.name()).isEmpty()
                    && roster.current().find(group.name()).isPresent()) {
                LOG.info(
                        "forgotten broker group learned broker=[{}] from=[{}]",
                        Quoted.bounded(group.name()),
                        Quoted.bounded(broker.address()));
                var unused = routes.rosterChanged();
            }
        }
    }

    /** The registration is already accepted, so a malformed field is ignored. */
    private static List<RosterEntry> rememberedGroups(@Nullable String field) {
        try {
            return field == null
                    ? List.of()
                    : BrokerRoster.decode(StandardCharsets.UTF_8.encode(field)).groups();
        } catch (RequestFailed malformed) {
            return List.of();
        }
    }

    /** Whether a master's store takes the place of another one. Call it before the registration records the store. */
    public boolean replacesStore(BrokerIdentity broker, @Nullable String storeId) {
        return broker.brokerId() == 0
                && storeId != null
                && roster.current()
                        .find(broker.brokerName())
                        .filter(group -> group.replicas().containsKey(0L))
                        .filter(group ->
                                group.lostStore() != null || !group.stores().containsValue(storeId))
                        .isPresent();
    }

    /** See {@link RosterState#undoneProgress}. Call it before the registration records the run. */
    public long undoneProgress(Applicant applicant) {
        return roster.current().undoneProgress(applicant);
    }

    /** What the response to an accepted registration says about the group's store. */
    public ExtFields storeNotices(BrokerIdentity broker, long undoneProgress) {
        Optional<RosterEntry> group = roster.current().find(broker.brokerName());
        Optional<String> change = group.map(RosterEntry::master)
                .filter(master -> broker.brokerId() == 0
                        && clock.wallMillis() - master.changedMillis() < CHANGE_NOTICE.toMillis())
                .map(RosterEntry.MasterStore::change)
                .filter(id -> !id.isEmpty());
        return ExtFields.builder()
                .put(StoreRuns.UNDONE_FIELD, undoneProgress == 0 ? null : Long.toString(undoneProgress))
                .put(StoreId.CHANGE, change.orElse(null))
                .put(StoreId.FORMER_NAME, group.map(RosterEntry::formerName).orElse(null))
                .build();
    }

    /** Removes the routes of the outdated stores that registered here before this name server had learned of their state. */
    public void evictOutdated() {
        if (roster.groups().stream().noneMatch(this::isServingOutdated)) {
            return;
        }
        admission.writeLock().lock();
        try {
            roster.groups().stream()
                    .filter(this::isServingOutdated)
                    .map(entry -> routes.group(entry.name()))
                    .filter(Objects::nonNull)
                    .forEach(this::evict);
        } finally {
            admission.writeLock().unlock();
        }
    }

    /** An empty slave is admitted, and waits for its master. */
    private boolean isServingOutdated(RosterEntry entry) {
        Group group = entry.state() == RosterEntry.State.OUTDATED ? routes.group(entry.name()) : null;
        return group != null && group.data().addresses().containsKey(0L);
    }

    private void evict(Group group) {
        LOG.warn("outdated broker group removed from the routes broker=[{}]", Quoted.bounded(group.name()));
        unregister(group);
    }

    private void unregister(Group group) {
        List<BrokerIdentity> replicas = group.members().stream()
                .map(member -> new BrokerIdentity(group.cluster(), group.name(), member.id(), member.address()))
                .toList();
        routes.unregister(replicas, ANY_CONNECTION).toCompletableFuture().join();
    }

    /** The member or running group that has a replica at an address; null for none. */
    public @Nullable String groupAt(String address) {
        return roster.groups().stream()
                .filter(group -> group.replicas().containsValue(address))
                .filter(group -> group.state() == RosterEntry.State.MEMBER || routes.group(group.name()) != null)
                .max(Comparator.comparingLong(RosterEntry::stamp))
                .map(RosterEntry::name)
                .orElse(null);
    }

    /** The members whose master has not registered since this server's start, or has left. */
    public List<RosterEntry> withoutMaster() {
        return roster.groups().stream()
                .filter(group -> group.state() == RosterEntry.State.MEMBER
                        && Stream.ofNullable(routes.group(group.name()))
                                .flatMap(routed -> routed.members().stream())
                                .noneMatch(member -> member.id() == 0 && !member.restored()))
                .toList();
    }

    /** The members that have no registered replica. */
    public List<RosterEntry> missing() {
        return roster.groups().stream()
                .filter(group -> group.state() == RosterEntry.State.MEMBER && routes.group(group.name()) == null)
                .toList();
    }

    public boolean hasCluster(String name) {
        return roster.groups().stream().anyMatch(group -> group.cluster().equals(name));
    }

    public List<BrokerRoster.Duplicate> duplicates() {
        return duplicates.all();
    }

    /** Handles GET_BROKER_ROSTER. */
    public Reply list() {
        String unconfirmed = routes.groups().stream()
                .filter(group -> group.members().stream().anyMatch(member -> member.restored() && member.id() == 0))
                .map(Group::name)
                .collect(Collectors.joining("\n"));
        List<RefusedBroker> waiting =
                refused.waitingIn(name -> roster.current().isIn(name, RosterEntry.State.OUTDATED));
        return Reply.ok(
                ExtFields.builder()
                        .put(RefusedBroker.FIELD, waiting.isEmpty() ? null : RefusedBroker.format(waiting))
                        .put(BrokerRoster.UNCONFIRMED_FIELD, unconfirmed.isEmpty() ? null : unconfirmed)
                        .build(),
                new BrokerRoster(roster.groups(), duplicates(), refused.copies()).encode());
    }

    /** Handles CHANGE_BROKER_ROSTER. Blocks on disk I/O. */
    public Reply change(ChangeBrokerRoster request, Exchange exchange) {
        Predicate<String> isAdmitted = refused.waitingStores(request.brokerName());
        roster.update(before -> before.change(request, isAdmitted, clock.wallMillis()))
                .find(request.brokerName())
                .ifPresent(before -> Audit.changed(
                        "roster changed",
                        before.name(),
                        Who.of(exchange),
                        describe(before),
                        roster.current()
                                .find(before.name())
                                .map(RosterService::describe)
                                .orElse("")));
        routes.rosterChanged().toCompletableFuture().join();
        try {
            roster.save();
            return Reply.OK;
        } catch (IOException failure) {
            LOG.error("roster not stored", failure);
            throw new RequestFailed(
                    ResponseCode.SYSTEM_ERROR,
                    "the change is in effect, but a restart would undo it; check this name server's disk, and repeat it");
        }
    }

    private static String describe(RosterEntry group) {
        return group.state() + " " + group.replicas();
    }
}

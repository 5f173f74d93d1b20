package io.pharos.broker.admin.catalog;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.pharos.base.internal.BackgroundJob;
import io.pharos.broker.core.request.Action;
import io.pharos.broker.core.request.RequestDescriptor;
import io.pharos.broker.core.request.Resource;
import io.pharos.broker.core.statelog.ChangeLog;
import io.pharos.broker.core.statelog.StateComponent;
import io.pharos.broker.state.registration.StoreIdentity;
import io.pharos.protocol.auth.Signatures;
import io.pharos.protocol.broker.HeartBeat;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.access.AuthorizeChange;
import io.pharos.protocol.internal.catalog.FetchCatalog;
import io.pharos.protocol.internal.catalog.GetCatalogStatus;
import io.pharos.protocol.internal.catalog.ResolveConflict;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import io.pharos.protocol.internal.catalog.kind.UserChange;
import io.pharos.protocol.route.Names;
import io.pharos.remoting.Exchange;
import io.pharos.remoting.Interceptor;
import io.pharos.server.access.Audit;
import io.pharos.server.access.Plane;
import io.pharos.server.access.Who;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The catalog of a running broker: its state, its requests, and the schedule of its exchange. Thread-safe. */
public final class CatalogService implements StoreIdentity.Listener {
    /** How often {@link #tick} is to be called. */
    public static final Duration PERIOD = Duration.ofSeconds(3);

    private static final Logger LOG = LoggerFactory.getLogger(CatalogService.class);
    private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration STARTUP_TIMEOUT = Duration.ofSeconds(5);

    /** A registration waits no longer for the comparison before it. */
    private static final Duration PREPARATION_TIMEOUT = Duration.ofSeconds(10);

    /** A cluster's only group looks for others on one tick in this many. A group that joins notifies it anyway. */
    private static final int TICKS_WHILE_ALONE = 10;

    private static final int MAX_RUNS = 1_000;

    private final CatalogSources sources;
    private final Executor worker;
    private final Catalog catalog = new Catalog();
    private final CatalogMembers members = new CatalogMembers(catalog);
    private final BackgroundJob job = new BackgroundJob("catalog exchange");
    private final Calls calls;
    private final BrokerTables tables;
    private final PeerMasters peers;
    private final TaggedRequests tagged;
    private final CatalogExchange exchange;
    private final Cache<Long, String> knownRuns =
            Caffeine.newBuilder().executor(Runnable::run).maximumSize(MAX_RUNS).build();
    private final Map<CatalogExchange.Cause, CompletableFuture<Boolean>> queued = new ConcurrentHashMap<>();
    private final AtomicInteger ticks = new AtomicInteger();
    private final AtomicBoolean isReconnected = new AtomicBoolean();
    private volatile boolean isRecovered;
    private volatile boolean isStarted;

    /** {@code worker} has one thread, which waits for other servers and for the log. */
    public CatalogService(CatalogSources sources, Executor worker) {
        this.sources = sources;
        this.worker = worker;
        calls = new Calls(sources);
        ClusterDirectory directory = new ClusterDirectory(sources, calls);
        tables = new BrokerTables(sources, directory::deleteOwnRoute);
        ChangeLog log = sources.storage().state().changesOf(catalog);
        ChangeRecorder recorder = new ChangeRecorder(catalog, tables, entry -> commit(log, entry));
        peers = new PeerMasters(sources, calls, members, catalog);
        tagged = new TaggedRequests(sources, tables, recorder, members);
        exchange = new CatalogExchange(directory, peers, recorder, tables);
    }

    private static void commit(ChangeLog log, Entry entry) {
        try {
            log.commit(Catalog.record(entry));
        } catch (IOException failure) {
            throw new RequestFailed(
                    ResponseCode.SERVICE_NOT_AVAILABLE, "change not flushed; send it again: " + failure.getMessage());
        }
    }

    public StateComponent component() {
        return catalog;
    }

    public BackgroundJob job() {
        return job;
    }

    public int entries() {
        return catalog.size();
    }

    /** Why the group stays behind, with a line for each cause. */
    public List<String> problems() {
        return exchange.status().problems();
    }

    /** The missed changes that wait for an operator. */
    public List<GetCatalogStatus.Conflict> conflicts() {
        return exchange.status().conflicts();
    }

    /** The topics that may have changed in a way that this broker has not applied yet. */
    public Set<String> topicsToKeep() {
        boolean mayLackAny = exchange.state().holdsExpiry(sources.nowNanos())
                && (!isRecovered || catalog.latest() > 0)
                && sources.canExchange();
        return mayLackAny || exchange.lacksDefaultRetention()
                ? sources.topics().all().keySet()
                : exchange.status().topicsToKeep();
    }

    /** Finds out what has changed, before the port opens. A new store has nothing that it could serve wrongly. */
    public void recover() {
        if (!sources.nameServers().store().isNew()) {
            run(CatalogExchange.Cause.PREPARATION);
        }
        isRecovered = true;
    }

    /** Starts the exchange, and waits briefly for a master to apply what it withholds. */
    public void start() {
        exchange.advance(state -> state.started(sources.nowNanos()));
        isStarted = true;
        CompletableFuture<Boolean> first = request(CatalogExchange.Cause.DEMAND);
        if (sources.isMaster() && !exchange.status().withheld().isEmpty()) {
            within(first, STARTUP_TIMEOUT).join();
        }
    }

    /** The broker is becoming the master. */
    public void promoted() {
        if (isStarted) {
            var unused = request(CatalogExchange.Cause.DEMAND);
        }
    }

    /** No client must find a broker before it has read the name servers' notes, and compared its catalog. */
    @Override
    public CompletableFuture<?> connected() {
        isReconnected.set(true);
        return exchange.state().mayRegister() || (sources.nameServers().store().isNew() && catalog.latest() == 0)
                ? CompletableFuture.completedFuture(true)
                : within(request(CatalogExchange.Cause.PREPARATION), PREPARATION_TIMEOUT);
    }

    /** The other masters may have registered meanwhile, and they learn of this one by its round. */
    @Override
    public void accepted(ExtFields notices) {
        if (isReconnected.getAndSet(false)) {
            var unused = request(CatalogExchange.Cause.TIMER);
        }
    }

    /** The address or the name servers may have changed, which a cluster's only group would otherwise record late. */
    public void configured() {
        ticks.set(0);
    }

    public void tick() {
        exchange.advance(state -> state.ticked(sources.nowNanos()));
        if (exchange.state().isThawing(sources.nowNanos())) {
            var unused = request(CatalogExchange.Cause.DEMAND);
        } else if (ticks.getAndIncrement() % TICKS_WHILE_ALONE == 0 || !exchange.isAlone()) {
            var unused = request(CatalogExchange.Cause.TIMER);
        }
    }

    public void stop() {
        calls.stop();
    }

    /** The port is closed. */
    public void close() {
        if (isRecovered) {
            exchange.collectServed();
        }
    }

    /** Completes after a round that starts later than this call. */
    private CompletableFuture<Boolean> request(CatalogExchange.Cause cause) {
        if (!(isStarted || (isRecovered && cause == CatalogExchange.Cause.PREPARATION))
                || calls.isStopped()
                || !sources.canExchange()) {
            return CompletableFuture.completedFuture(false);
        }
        CompletableFuture<Boolean> round = new CompletableFuture<>();
        CompletableFuture<Boolean> waiting = queued.putIfAbsent(cause, round);
        if (waiting != null) {
            return waiting;
        }
        try {
            worker.execute(() -> {
                queued.remove(cause, round);
                sources.storage().role().awaitChange();
                run(cause);
                round.complete(true);
            });
        } catch (RejectedExecutionException stopping) {
            round.complete(false);
        }
        return round;
    }

    private static CompletableFuture<Boolean> within(CompletableFuture<Boolean> round, Duration timeout) {
        return round.copy().completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void run(CatalogExchange.Cause cause) {
        try {
            exchange.run(cause);
            job.succeeded();
        } catch (RuntimeException failure) {
            job.failed(failure);
            if (!calls.isStopped() && sources.context().logLimiter().allows()) {
                LOG.warn("catalog exchange failed", failure);
            }
        }
    }

    /** Handles FETCH_CATALOG. */
    public Reply fetch(FetchCatalog request) {
        if (exchange.isForeign()) {
            return Reply.failed(ResponseCode.SERVICE_NOT_AVAILABLE, RosterView.FOREIGN_STORE);
        }
        if (request.follows() && Names.brokerNameProblem(request.from()) == null) {
            members.seen(request.from(), true);
        }
        if (knownRuns.asMap().putIfAbsent(request.run(), "") == null) {
            peers.retry(request.from());
            // The sender may not have registered yet, so the next tick looks again.
            ticks.set(0);
            var unused = request(CatalogExchange.Cause.TIMER);
        }
        String digests = request.digests();
        String records = request.records();
        return peers.respond(
                request,
                digests != null
                        ? Page.ofDifferences(
                                catalog, tables, Page.parseDigests(digests), request.bucket(), exchange.outdatedUsers())
                        : Page.of(catalog, 0, records == null ? List.of() : EarlierRecords.valuesFor(tables, records)));
    }

    /** Handles GET_CATALOG_STATUS. */
    public CompletionStage<Reply> status(GetCatalogStatus request, Executor pool) {
        CompletableFuture<Boolean> synced = request.sync()
                ? within(request(CatalogExchange.Cause.DEMAND), SYNC_TIMEOUT)
                : CompletableFuture.completedFuture(true);
        return synced.thenApplyAsync(
                done -> Reply.ok(new GetCatalogStatus.Status(
                                sources.isEnabled(),
                                CatalogMembers.idsOf(catalog),
                                exchange.nextMillis(),
                                catalog.digest(),
                                members.followers(),
                                peers.obstacles(),
                                request.withExclusions()
                                        ? details(!done && sources.canExchange())
                                        : GetCatalogStatus.Details.NONE)
                        .encode()),
                pool);
    }

    private GetCatalogStatus.Details details(boolean isBusy) {
        CatalogExchange.Pending pending = exchange.pending();
        String self = sources.self();
        Set<String> excluded = new TreeSet<>();
        Set<String> later = new TreeSet<>();
        Stream.concat(catalog.keys().map(catalog::get), pending.entries().stream())
                .filter(entry -> entry.key().kind() == CatalogKind.TOPIC)
                .forEach(entry -> {
                    long placed = entry.stampOf(Entry.GROUPS);
                    if (entry.stampOf(Entry.EXCLUDED) > placed
                            && entry.groupsIn(Entry.EXCLUDED).contains(self)) {
                        excluded.add(entry.key().name());
                    } else if (!entry.groupsIn(Entry.GROUPS).contains(self)
                            && CatalogMembers.hasFollowedAt(catalog, self, placed)) {
                        later.add(entry.key().name());
                    }
                });
        return new GetCatalogStatus.Details(
                List.copyOf(excluded),
                List.copyOf(later),
                pending.removals(),
                pending.isCurrent(),
                isBusy,
                conflicts());
    }

    /** Handles RESOLVE_CONFLICT. */
    public Reply resolve(ResolveConflict request, Exchange sender) {
        GetCatalogStatus.Conflict conflict = conflicts().stream()
                .filter(each -> each.isGroup() == request.isGroup()
                        && each.name().equals(request.name())
                        && each.stamp() == request.stamp())
                .findFirst()
                .orElseThrow(() -> new RequestFailed(
                        ResponseCode.INVALID_PARAMETER,
                        "no such change of " + Quoted.bounded(request.name()) + " waits; see 'pharos broker resolve "
                                + sources.self() + "'"));
        exchange.decide(request);
        Audit.changed(
                "conflict resolved",
                request.name(),
                Who.of(sender),
                conflict.change(),
                request.keep() ? "declined" : "applied");
        var unused = request(CatalogExchange.Cause.DEMAND);
        return Reply.OK;
    }

    /** Handles REPEAT_REMOVALS. */
    public Reply repeatRemovals() {
        exchange.repeatRemovals();
        var unused = request(CatalogExchange.Cause.DEMAND);
        return Reply.OK;
    }

    /** The step of a request in the pipeline; null if it needs none. */
    public @Nullable Interceptor step(RequestDescriptor<?> descriptor) {
        if (descriptor.spec().equals(AuthorizeChange.SPEC)) {
            return (request, sender, handler) -> {
                String operator =
                        ((AuthorizeChange) request).signed().command().ext().get(Signatures.ACCESS_KEY);
                requireExchangeAfterFreeze(operator);
                requireCurrent(exchange.status().withheld(), descriptor, request, operator);
                return handler.get();
            };
        } else if (descriptor.plane() == Plane.BROKER) {
            return null;
        }
        CatalogKind changed = CatalogKind.changedBy(descriptor.spec()).orElse(null);
        return (request, sender, handler) -> {
            requireExchangeAfterFreeze(sender.credential());
            Set<Key> withheld = exchange.status().withheld();
            if (!withheld.isEmpty()) {
                requireCurrent(withheld, descriptor, request, sender.credential());
            }
            Set<Key> withheldNext = exchange.withheldByNextMaster();
            if (!withheldNext.isEmpty() && descriptor.servedBy() != RequestDescriptor.ServedBy.ANY_REPLICA) {
                requireCurrent(withheldNext, descriptor, request, sender.credential());
            }
            if (exchange.served().isRecording()) {
                // Reading a topic adds nothing that its deletion would destroy.
                subjectsOf(descriptor, request)
                        .filter(key -> key.kind() == CatalogKind.GROUP || descriptor.action() == Action.PUB)
                        .forEach(exchange.served()::served);
            }
            if (changed == CatalogKind.USER && !withheld.isEmpty() && sources.isMaster()) {
                return changeUser(withheld, request, () -> tagged.intercept(request, sender, handler));
            }
            return changed != null ? tagged.intercept(request, sender, handler) : handler.get();
        };
    }

    /** The servers' credential is no user, so it stays valid. */
    private void requireExchangeAfterFreeze(@Nullable String user) {
        if (user != null
                && isStarted
                && exchange.state().isThawing(sources.nowNanos())
                && !calls.isStopped()
                && sources.canExchange()
                && catalog.latest() > 0
                && sources.users().read(user) != null) {
            throw new RequestFailed(
                    ResponseCode.SERVICE_NOT_AVAILABLE,
                    "this broker was frozen, and is checking whether its users have changed; send the request again");
        }
    }

    /** An operator who repeats a missing change ends the refusal of that user. */
    private CompletionStage<Reply> changeUser(
            Set<Key> withheld, Request request, Supplier<CompletionStage<Reply>> handler) {
        String user = sources.users().namedBy(request).user();
        List<String> notes = UserChange.notesOf(user, request);
        return handler.get().thenApply(reply -> {
            if (reply.code() == ResponseCode.SUCCESS
                    && !notes.isEmpty()
                    && withheld.contains(new Key(CatalogKind.USER, user))) {
                exchange.repeated(user, notes);
                var unused = request(CatalogExchange.Cause.DEMAND);
            }
            return reply;
        });
    }

    /** The topics and groups whose messages a request moves. A heartbeat names all groups of its client, and delivers nothing. */
    private static Stream<Key> subjectsOf(RequestDescriptor<?> descriptor, Request request) {
        boolean movesMessages = (descriptor.action() == Action.PUB || descriptor.action() == Action.SUB)
                && !(request instanceof HeartBeat);
        return (movesMessages ? descriptor.resourcesOf(request) : List.<Resource>of())
                .stream()
                        .map(resource -> new Key(
                                resource.kind() == Resource.Kind.GROUP ? CatalogKind.GROUP : CatalogKind.TOPIC,
                                resource.name()));
    }

    /** Clients try again, or try another broker, after this code. */
    private void requireCurrent(
            Set<Key> withheld, RequestDescriptor<?> descriptor, Request request, @Nullable String user) {
        Stream<Key> resources = subjectsOf(descriptor, request);
        Stream.concat(Stream.ofNullable(user).map(name -> new Key(CatalogKind.USER, name)), resources)
                .filter(withheld::contains)
                .findFirst()
                .ifPresent(key -> {
                    throw new RequestFailed(
                            ResponseCode.SERVICE_NOT_AVAILABLE,
                            key + " has changed, and "
                                    + (sources.nameServers().store().isRefused()
                                            ? "the name servers refuse this broker's store;"
                                            : GetCatalogStatus.NOT_CAUGHT_UP + "; send the request again, or")
                                    + " see 'pharos doctor'");
                });
    }
}

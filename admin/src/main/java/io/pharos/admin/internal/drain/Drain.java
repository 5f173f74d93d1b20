package io.pharos.admin.internal.drain;

import static java.util.Objects.requireNonNullElse;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerRef;
import io.pharos.admin.internal.cluster.ConfigAdmin;
import io.pharos.admin.internal.cluster.GroupNotes;
import io.pharos.admin.internal.cluster.Permissions;
import io.pharos.admin.internal.cluster.ResourceNames;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.drain.Blocker.Kind;
import io.pharos.admin.internal.group.GroupAdmin;
import io.pharos.admin.internal.message.DeadLetterResend;
import io.pharos.admin.internal.message.DeadLetters;
import io.pharos.admin.internal.order.KeyMoves;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.storage.StorageAdmin;
import io.pharos.base.Clock;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.order.LimitSlots.Intent;
import io.pharos.protocol.internal.order.LimitSlots.Limits;
import io.pharos.protocol.internal.roster.RosterEntry;
import io.pharos.protocol.route.Names;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Drains one broker group, and follows its master. All durable state is on the servers, so a new instance on any host resumes an interrupted drain.
 * Not thread-safe.
 */
public final class Drain {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final DrainOptions options;
    private final ProducerWatch producers;

    // These belong to the current master.
    private BrokerClient broker;
    private StopWrite stopWrite;
    private PendingMessages pending;
    private ConsumerBacklog backlog;
    private Handover handover;
    private PopRetries retries;

    // The totals of former masters.
    private long handedOver;
    private long maxLateSeconds;

    private @Nullable BrokerSnapshot previous;

    /** Whether the last check has found that somebody has made the read-only broker writable. */
    private boolean isUndone;

    private boolean hasRecordedOptions;
    private boolean hasEndedSlots;

    /**
     * A snapshot with nothing pending, after which only handed-over messages have become due. Consumers need to reach
     * only its queue ends: Apache RocketMQ keeps delivering such duplicates, so the lag might never be zero.
     */
    private @Nullable BrokerSnapshot cutoff;

    public Drain(BrokerClient broker, DrainOptions options) {
        this.options = options;
        producers = new ProducerWatch(broker.client().clock(), options.quietPeriod());
        attach(broker);
    }

    private void attach(BrokerClient master) {
        broker = master;
        previous = null;
        cutoff = null;
        stopWrite = new StopWrite(broker);
        ApacheTimerQueue apacheTimers = new ApacheTimerQueue(broker);
        pending = new PendingMessages(broker, apacheTimers);
        retries = new PopRetries(broker);
        backlog = new ConsumerBacklog(broker, options, retries);
        handover = new Handover(broker, apacheTimers, retries);
    }

    /** Checks whether the drain may start. Changes nothing. */
    public DrainPlan plan() {
        Set<String> topics = broker.topics().keySet();
        for (String topic : options.ignoredTopics()) {
            if (!topics.contains(topic)) {
                throw AdminException.notFound("topic", topic, topics, "see 'pharos topic list'");
            }
        }
        options.ignoredGroups().forEach(group -> new GroupAdmin(broker.client()).describe(Scope.ALL, group));
        return DrainPlan.checkForGood(broker);
    }

    /** Tells the operator what the move of this broker's keys means. Changes nothing. */
    public void previewKeys() {
        if (Permissions.canWrite(broker.permission())) {
            new KeyMoves(broker.client())
                    .preview(broker.topics().keySet(), Limits.plannedLeave(broker.name(), Intent.CHANGE));
        }
    }

    /** Throws if the plan has problems and the drain is not forced. */
    public void requireAllowed(DrainPlan plan) {
        if (!plan.problems().isEmpty() && !options.force()) {
            throw AdminException.rejected(
                    "refused: " + String.join("; ", plan.problems()) + "; --force starts the drain anyway");
        }
    }

    /** Drains until the broker is safe to stop or the deadline passes. Writes stay stopped in both cases. A finished drain retires the group in the roster. */
    public DrainStatus run(Duration deadline, Consumer<DrainStatus> progress) throws InterruptedException {
        members().requireConfirmed(List.of(broker));
        requireAllowed(DrainPlan.checkForGood(broker));

        DrainStatus status = poll(this::stepAndRecord, last -> last.safeToStop() || isUndone, deadline, progress);
        if (isUndone) {
            // The last step may have overlapped with the undo.
            stopWrite.liftDrainFences();
            throw AdminException.rejected("the drain has ended, because somebody has let " + broker.name()
                    + " accept writes again; do not stop that broker, or drain it again");
        }
        if (status.safeToStop()) {
            new KeyMoves(broker.client()).drained(broker.name());
            retire();
        }
        return status;
    }

    /** Returns the verdict without changing anything. Waits only while observation alone can still make it "safe". */
    public DrainStatus status(Consumer<DrainStatus> progress) throws InterruptedException {
        Predicate<DrainStatus> decided = status ->
                status.safeToStop() || status.blockers().stream().anyMatch(blocker -> blocker.kind() != Kind.SETTLING);
        return poll(this::inspect, decided, options.quietPeriod().plusSeconds(10), progress);
    }

    /** Checks once and changes nothing. The first check of an instance is never "safe". */
    public DrainStatus inspect() {
        return check(false);
    }

    /** Checks once, stops writes wherever they are possible, and hands over. Throws if a change is not permitted. */
    public DrainStatus step() {
        return check(true);
    }

    private DrainStatus stepAndRecord() {
        DrainStatus status = step();
        hasRecordedOptions = hasRecordedOptions || new IgnoredByDrain(broker).store(options);
        return status;
    }

    private void retire() {
        Roster members = members();
        // Those are left over from an earlier absence, and the caller may lack the right to delete them.
        var unused = AdminClient.attempt(broker.name(), name -> {
            new GroupNotes(members, name).clearRemovals();
            return name;
        });
        members.set(broker.name(), RosterEntry.State.RETIRED);
    }

    private Roster members() {
        return Roster.read(broker.client());
    }

    private DrainStatus poll(
            Supplier<DrainStatus> check, Predicate<DrainStatus> done, Duration deadline, Consumer<DrainStatus> progress)
            throws InterruptedException {
        Clock clock = broker.client().clock();
        long start = clock.monotonicNanos();
        while (true) {
            DrainStatus status = check.get();
            long leftNanos = deadline.toNanos() - (clock.monotonicNanos() - start);
            if (done.test(status) || leftNanos <= 0) {
                return status;
            }
            progress.accept(status);
            broker.client().poller().sleep(Duration.ofNanos(Math.min(leftNanos, POLL_INTERVAL.toNanos())));
        }
    }

    private DrainStatus check(boolean act) {
        List<Blocker> blockers = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        BrokerSnapshot snapshot;
        DrainRoutes routes;
        List<String> candidates;
        isUndone = false;
        try {
            Roster members = members();
            followMaster(members);
            snapshot = BrokerSnapshot.read(broker);
            isUndone = previous != null
                    && previous.isReadOnly()
                    && !snapshot.isReadOnly()
                    && previous.runtime().bootMillis() == snapshot.runtime().bootMillis();
            routes = DrainRoutes.read(broker, snapshot.topics().keySet());
            candidates = snapshot.isReadOnly() ? stopWrite.writableCandidates(members, snapshot) : List.of();
            blockers.addAll(findBlockers(members, snapshot, routes, warnings));
            if (snapshot.runtime().isPharos()) {
                blockers.addAll(GrpcEndpoints.find(
                        members, broker, options.ignoredEndpoints(), act && snapshot.isReadOnly(), warnings));
            }
        } catch (AdminException failure) {
            previous = null;
            return result(List.of(Blocker.unchecked(broker.name(), failure.getMessage())), warnings);
        }
        Optional<String> orphans = DrainPlan.orphans(broker.ref(), snapshot.topics(), routes);
        orphans.ifPresent(warnings::add);
        // A restarted name server may know only this broker yet. Stopping writes then would fail every send.
        if (act && !isUndone && (orphans.isEmpty() || options.force()) && moveKeys(snapshot, blockers, warnings)) {
            // Apache RocketMQ rejects send-backs while it is read-only, so its permission changes last.
            if (!snapshot.isReadOnly() && (snapshot.runtime().isPharos() || blockers.isEmpty())) {
                attempt(broker.name(), stopWrite::stopAtBroker, blockers);
            }
            candidates.forEach(address -> attempt(address, () -> stopWrite.stopAtSlave(address), blockers));
            List<String> open = routes.openNameServers();
            for (String address : routes.writable().value().keySet()) {
                attempt(address, () -> stopWrite.stopAtNameServer(address, open.contains(address)), blockers);
            }
        }
        if (act && !isUndone && options.handover()) {
            warnings.addAll(
                    handover.run(snapshot, routes, producers.remainingQuiet().isEmpty()));
        }
        blockers.addAll(writableBrokers(snapshot, candidates));
        moveDeadLetters(act && blockers.isEmpty(), blockers, warnings);
        return result(blockers, warnings);
    }

    /** Returns whether writes may stop. */
    private boolean moveKeys(BrokerSnapshot snapshot, List<Blocker> blockers, List<String> warnings) {
        int before = blockers.size();
        if (!snapshot.isReadOnly() && snapshot.runtime().isPharos()) {
            KeyMoves moves = new KeyMoves(broker.client());
            attempt(broker.name(), () -> moves.leave(broker.name()), blockers);
        } else if (!snapshot.runtime().isPharos() && !hasEndedSlots) {
            attempt(broker.name(), () -> new KeyMoves(broker.client()).endSlotsAt(broker), blockers);
            hasEndedSlots = blockers.size() == before;
        }
        if (blockers.size() > before && options.force()) {
            warnings.add("keys move without order: " + blockers.remove(before).detail());
        }
        return blockers.size() == before;
    }

    /** Dead letters move last, when no consumer can add any. Those that no broker accepts stay, as they hold up no application. */
    private void moveDeadLetters(boolean act, List<Blocker> blockers, List<String> warnings) {
        for (DeadLetters.Count dead : backlog.deadLetters()) {
            String letters = dead.pending() + " dead letters of group " + dead.group();
            try {
                if (act) {
                    new DeadLetterResend(broker.client(), dead.group(), false).moveAll(broker);
                }
                warnings.add(letters
                        + (act
                                ? " have moved to another broker"
                                : " are on the broker; the drain moves them at its end"));
            } catch (AdminException failure) {
                if (failure.kind() == AdminException.Kind.UNREACHABLE) {
                    blockers.add(Blocker.unchecked(
                            letters,
                            failure.getMessage() + "; or use --ignore-topic " + Names.DEAD_LETTERS + dead.group()));
                } else {
                    warnings.add(dead.pending() + " dead letters stay on the broker: " + failure.getMessage()
                            + "; see 'pharos dlq list " + dead.group() + "'");
                }
            }
        }
    }

    private List<Blocker> writableBrokers(BrokerSnapshot snapshot, List<String> candidates) {
        List<Blocker> blockers = new ArrayList<>();
        candidates.forEach(address -> blockers.add(
                Blocker.of(Kind.WRITABLE, "slave " + address, 0, "brokerPermission allows writes after an election")));
        if (!snapshot.isReadOnly()) {
            blockers.add(Blocker.of(
                    Kind.WRITABLE,
                    broker.name(),
                    0,
                    "brokerPermission allows writes"
                            + (snapshot.runtime().isPharos()
                                    ? ""
                                    : "; the drain changes it last, so that send-backs succeed")));
        }
        return blockers;
    }

    /** After a failover, the state of the former master says nothing about the broker group. */
    private void followMaster(Roster members) {
        List<BrokerRef> listed = members.views().values().stream()
                .flatMap(view -> Stream.ofNullable(view.brokers().get(broker.name())))
                .map(BrokerRef::of)
                .filter(ref -> ref.master() != null)
                .toList();
        // A name server that is cut off with the former master keeps listing it.
        for (BrokerRef candidate : listed) {
            if (votes(listed, candidate) > votes(listed, broker.ref())) {
                handedOver += handover.moved();
                maxLateSeconds = Math.max(maxLateSeconds, handover.maxLateSeconds());
                attach(new BrokerClient(broker.client(), candidate));
            }
        }
    }

    private static long votes(List<BrokerRef> listed, BrokerRef candidate) {
        return listed.stream()
                .filter(ref -> ref.address().equals(candidate.master()))
                .count();
    }

    private List<Blocker> findBlockers(
            Roster members, BrokerSnapshot snapshot, DrainRoutes routes, List<String> warnings) {
        BrokerSnapshot before = previous;
        previous = snapshot;
        NewMessages added = new NewMessages(Set.of(), false);
        if (before != null
                && before.runtime().bootMillis() == snapshot.runtime().bootMillis()) {
            added = NewMessages.between(broker, before, snapshot);
        } else {
            producers.reset();
        }
        producers.observe(routes.isClosed(), added.producers());
        List<Blocker> blockers = new ArrayList<>(writers(snapshot, routes));
        List<Blocker> waiting = pending.find(snapshot);
        blockers.addAll(waiting);
        blockers.addAll(SavedMessages.find(broker, snapshot.config(), warnings));
        if (!added.onlyDeliveries() || !waiting.isEmpty()) {
            cutoff = null;
        }
        if (cutoff == null && waiting.isEmpty() && snapshot.indexed() && snapshot.duplicates() > 0) {
            cutoff = snapshot;
        }
        if (snapshot.runtime().isPharos()) {
            retries.refresh();
        }
        blockers.addAll(backlog.find(
                members, snapshot, requireNonNullElse(cutoff, snapshot).queues(), warnings));
        if (blockers.isEmpty() && !(snapshot.indexed() && added.onlyDeliveries())) {
            blockers.add(Blocker.of(Kind.SETTLING, "final check", 0, "confirming that no more messages arrive"));
        }

        StorageAdmin.tierWarning(broker, snapshot.config()).ifPresent(warnings::add);
        if (snapshot.duplicates() > 0) {
            warnings.add(
                    broker
                            + " cannot drop the messages that were handed over: those that become due while it runs, also after a restart, are delivered twice");
        }
        return blockers;
    }

    /** Why a producer might still write. */
    private List<Blocker> writers(BrokerSnapshot snapshot, DrainRoutes routes) {
        List<Blocker> blockers = new ArrayList<>();
        routes.writable()
                .failures()
                .forEach(failure ->
                        blockers.add(Blocker.unchecked("name server " + failure.target(), failure.detail())));
        routes.openNameServers()
                .forEach(address -> blockers.add(
                        Blocker.of(Kind.WRITABLE, "name server " + address, 0, "routes producers to the broker")));
        if (snapshot.runtime().rejectsProducers()) {
            snapshot.runtime().lateSends().stream()
                    .filter(sends -> ResourceNames.isUserTopic(sends.name(), broker.ref())
                            && !options.ignoredTopics().contains(sends.name()))
                    .forEach(sends -> producers.stillSending(sends).ifPresent(blockers::add));
            return blockers;
        }
        blockers.addAll(producers.lateProducers());
        if (!snapshot.runtime().isPharos()) {
            producers.remainingQuiet().ifPresent(blockers::add);
            ConfigAdmin.missingNameServers(broker.client(), snapshot.config())
                    .ifPresent(missing -> blockers.add(Blocker.unchecked("name servers", missing)));
        } else if (snapshot.isReadOnly()) {
            blockers.add(new Blocker(
                    Kind.SETTLING,
                    "producers",
                    0,
                    snapshot.runtime().graceLeft().toSeconds(),
                    "accepted until permissionGraceSeconds have passed"));
        }
        return blockers;
    }

    /** A failed change is retried at the next step, unless the caller lacks the permission for it. */
    private static void attempt(String server, Runnable change, List<Blocker> blockers) {
        try {
            change.run();
        } catch (AdminException failure) {
            if (failure.hasCode(ResponseCode.NO_PERMISSION)) {
                throw failure;
            }
            blockers.add(Blocker.of(Kind.WRITABLE, "stop-write at " + server, 0, failure.getMessage()));
        }
    }

    private DrainStatus result(List<Blocker> blockers, List<String> warnings) {
        return new DrainStatus(
                broker.name(),
                blockers.isEmpty(),
                blockers,
                warnings,
                handedOver + handover.moved(),
                Math.max(maxLateSeconds, handover.maxLateSeconds()));
    }
}

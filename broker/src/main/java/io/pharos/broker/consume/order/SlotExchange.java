package io.pharos.broker.consume.order;

import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.protocol.internal.order.ExchangeSlots;
import io.pharos.protocol.internal.order.ExchangeSlots.Answer;
import io.pharos.protocol.internal.order.GetSlots;
import io.pharos.protocol.internal.order.LimitSlots;
import io.pharos.protocol.internal.order.QueueOffer;
import io.pharos.protocol.internal.order.SlotMove;
import io.pharos.protocol.internal.order.Slots;
import io.pharos.protocol.internal.order.WantedSlots;
import io.pharos.protocol.route.QueueData;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges each topic's slots and its groups' progress with the other masters, and takes the steps of its {@link MoveMachine}. A
 * topic has at most one round in progress, so a peer that does not respond delays no other topic. Thread-safe.
 */
final class SlotExchange {
    private static final Logger LOG = LoggerFactory.getLogger(SlotExchange.class);

    /** How soon a change of the route is noticed, and a broker or a name server that was away learns the slots. */
    private static final Duration IDLE_PERIOD = Duration.ofSeconds(5);

    private static final Duration RESTART_TIME = Duration.ofMinutes(2);
    private static final Duration MAX_PERIOD = Duration.ofMinutes(10);

    /** How soon keys that have waited for a while follow, once their earlier messages are finished. */
    private static final Duration WAITING_PERIOD = Duration.ofMillis(500);

    private final FeatureContext context;
    private final CutLog log;
    private final SendGate gate;
    private final SlotPeers peers;
    private final ReaderProgress progress;
    private final OrderedReaders readers;
    private final Executor worker;
    private final CutTable table;
    private final Barriers barriers;
    private final Offers offers;
    private final Map<String, Rounds> rounds = new ConcurrentHashMap<>();

    private final class Rounds {
        final MoveMachine machine = new MoveMachine(peers.ownName());
        final AtomicBoolean isRunning = new AtomicBoolean();
        final long firstNanos = now();
        volatile long lastNanos = firstNanos;
        volatile Cut lastCut = Cut.NONE;
        volatile int lastQueues;
        volatile boolean needsRecord;
        volatile Set<String> responding = Set.of();

        /** Since when the route has lacked the master of each earlier owner of slots. */
        volatile Map<String, Long> downSinceNanos = Map.of();

        /** Returns the groups that have been down for longer than a restart takes. */
        Set<String> noteAbsent(List<Cut> cuts, SlotPeers.Round round) {
            long now = now();
            downSinceNanos = cuts.stream()
                    .flatMap(cut -> cut.move().participants().stream())
                    .distinct()
                    .filter(round::isDown)
                    .collect(Collectors.toMap(broker -> broker, broker -> downSinceNanos.getOrDefault(broker, now)));
            return downSinceNanos.entrySet().stream()
                    .filter(down -> now - down.getValue() > RESTART_TIME.toNanos())
                    .map(Map.Entry::getKey)
                    .collect(Collectors.toSet());
        }
    }

    SlotExchange(
            FeatureContext context,
            CutLog log,
            SendGate gate,
            SlotPeers peers,
            ReaderProgress progress,
            Offers offers,
            Executor worker) {
        this.context = context;
        this.log = log;
        this.gate = gate;
        this.peers = peers;
        this.progress = progress;
        this.worker = worker;
        readers = progress.readers();
        this.offers = offers;
        table = readers.queues().table();
        barriers = readers.queues().barriers();
    }

    private long now() {
        return context.clock().monotonicNanos();
    }

    private Rounds roundsOf(String topic) {
        return rounds.computeIfAbsent(topic, first -> new Rounds());
    }

    /** Starts the rounds that are due. Never blocks. */
    void tick() {
        Map<String, Set<String>> waiting = barriers.waitingGroups();
        Set<String> justWaiting = barriers.topicsWithNewWaits();
        Set<String> holding = barriers.topicsWithHeldKeys();
        Set<String> topics = new HashSet<>(table.topics());
        topics.addAll(gate.behind());
        topics.addAll(gate.ordered());
        rounds.entrySet()
                .removeIf(round -> !topics.contains(round.getKey())
                        && !round.getValue().isRunning.get()
                        && now() - round.getValue().lastNanos > IDLE_PERIOD.toNanos());
        for (String topic : topics) {
            Rounds own = roundsOf(topic);
            boolean isDue = justWaiting.contains(topic) || (log.isMaster() && isDue(topic, own));
            Duration period = waiting.containsKey(topic) || holding.contains(topic) ? WAITING_PERIOD : idlePeriod(own);
            if ((isDue || now() - own.lastNanos > period.toNanos()) && own.isRunning.compareAndSet(false, true)) {
                start(topic, own, waiting.getOrDefault(topic, Set.of()), isDue);
            }
        }
    }

    /** Attempts at first slots back off, because Apache RocketMQ or a master with another credential logs each as an error. */
    private Duration idlePeriod(Rounds own) {
        boolean backsOff = own.needsRecord && !own.lastCut.move().to().isFixed();
        long pause = backsOff ? Math.min((own.lastNanos - own.firstNanos) / 2, MAX_PERIOD.toNanos()) : 0;
        return Duration.ofNanos(Math.max(pause, IDLE_PERIOD.toNanos()));
    }

    @SuppressWarnings("ReferenceEquality") // Each change replaces the cut.
    private boolean isDue(String topic, Rounds own) {
        Cut cut = table.latest(topic);
        return gate.behind().contains(topic)
                || gate.isUrgent(topic)
                || cut != own.lastCut
                || (cut.move().to().isFixed() && offers.openQueues(topic) != own.lastQueues)
                || own.machine.isDue(cut, offers.stepTime(topic), now());
    }

    private void start(String topic, Rounds own, Set<String> waiting, boolean isDue) {
        gate.behind().remove(topic);
        own.lastNanos = now();
        own.lastCut = table.latest(topic);
        boolean needsRecord = log.isMaster() && offers.needsRecord(topic);
        own.needsRecord = needsRecord;
        // A round that a peer has caused does not cause another one there.
        boolean hasChanged = (own.lastQueues != offers.openQueues(topic)
                        && own.lastCut.move().to().isFixed())
                || gate.isUrgent(topic)
                || (needsRecord && !isDue);
        own.lastQueues = offers.openQueues(topic);
        Set<String> groups = new HashSet<>(progress.groupsBehind(topic));
        Set<String> watched =
                groups.stream().filter(Predicate.not(waiting::contains)).collect(Collectors.toSet());
        groups.addAll(waiting);
        barriers.forgetAllBut(topic, groups);
        if (!isDue
                && !needsRecord
                && groups.isEmpty()
                && !(log.isMaster() && own.lastCut.move().to().isFixed())) {
            own.isRunning.set(false);
            return;
        }
        ExchangeSlots request = new ExchangeSlots(
                topic, own.lastCut.version(), String.join(",", groups), String.join(",", watched), hasChanged);
        CompletableFuture<?> unused = peers.exchange(request)
                .thenComposeAsync(
                        round -> {
                            own.responding = Set.copyOf(round.answers().keySet());
                            progress.learn(request, round, own.noteAbsent(table.of(topic), round)::contains);
                            return log.isMaster()
                                    ? advance(topic, own.machine, round)
                                            .thenCompose(done -> publish(topic, own.machine, round))
                                    : CompletableFuture.<Void>completedFuture(null);
                        },
                        worker)
                .whenComplete((done, failure) -> {
                    own.isRunning.set(false);
                    if (failure != null
                            && log.isMaster()
                            && context.logLimiter().allows()) {
                        LOG.warn("slots not updated, will retry topic=[{}] reason=[{}]", topic, failure.getMessage());
                    }
                });
    }

    private CompletableFuture<Void> advance(String topic, MoveMachine machine, SlotPeers.Round round) {
        round.answers().forEach((broker, answer) -> {
            // A drained group may still have the slots of a deleted topic.
            boolean isBelieved = !table.of(topic).isEmpty()
                    || round.isWritable(broker)
                    || answer.move().to().owners().contains(broker);
            if (isBelieved && readers.topics().find(topic) != null) {
                log.adopt(topic, answer.move());
            }
        });
        Cut cut = table.latest(topic);
        Slots slots = cut.move().to();
        boolean isRenamed =
                slots.queuesUsedOn(cut.broker()) > 0 && !cut.broker().equals(peers.ownName());
        WantedSlots wanted = wanted(topic, cut, round, Set.of(), machine);
        boolean isShared = cut.phase() != GetSlots.Phase.CUT
                && round.answers().values().stream().allMatch(answer -> answer.version() >= cut.version());
        if (isShared && wanted.record(context.clock().wallMillis()).isEmpty()) {
            gate.admit(topic);
        }
        boolean isStranded = isRenamed || (slots.isFixed() && wanted.isStranded());
        if (machine.givesUp(isStranded, now())) {
            LOG.warn("masters cannot move the slots, so keys follow the route without order topic=[{}]", topic);
            // Masters that cannot call each other arrive at the same version.
            log.adopt(topic, new SlotMove(slots, slots.ended().after(slots, 0), false, List.of()));
            return CompletableFuture.completedFuture(null);
        }
        MoveMachine.Step step = machine.stepFor(cut, round.answers(), offers.stepTime(topic), now());
        if (step == MoveMachine.Step.ADVANCE) {
            log.advance(topic, cut);
        } else if (cut.phase() == GetSlots.Phase.OPEN) {
            return withFences(topic, cut, round, machine, fenced -> {
                // Sends that name their key would fail for the rest of the step, and the others lose their order
                // anyway.
                if (fenced.hasClosedQueues()
                        && machine.stepFor(cut, round.answers(), offers.transactionTime(topic), now())
                                == MoveMachine.Step.ADVANCE) {
                    log.advance(topic, cut);
                }
            });
        }
        // Slots that a command has ended, as for the way back to Apache RocketMQ, return only after its fence.
        boolean staysEnded = !slots.isFixed()
                && cut.move().from().isFixed()
                && round.route().queues().stream().anyMatch(queues -> !round.isWritable(queues.brokerName()));
        return step != MoveMachine.Step.PLAN || staysEnded
                ? CompletableFuture.completedFuture(null)
                : withFences(
                        topic,
                        cut,
                        round,
                        machine,
                        fenced -> machine.plan(fenced, now(), context.clock().wallMillis())
                                .ifPresent(move -> log.begin(topic, move)));
    }

    private CompletableFuture<Void> withFences(
            String topic, Cut cut, SlotPeers.Round round, MoveMachine machine, Consumer<WantedSlots> step) {
        return peers.abandoned(topic, cut.move().to(), round.route(), broker -> isAbleToStore(broker, topic, round))
                .thenAcceptAsync(abandoned -> step.accept(wanted(topic, cut, round, abandoned, machine)), worker);
    }

    private boolean isAbleToStore(String broker, String topic, SlotPeers.Round round) {
        QueueOffer offer = offersIn(topic, round).get(broker);
        return offer != null
                && offer.senders().storeAccepts()
                && !round.route().brokers().isEmpty()
                && !round.isDown(broker);
    }

    private Map<String, QueueOffer> offersIn(String topic, SlotPeers.Round round) {
        Map<String, QueueOffer> all = new HashMap<>(Map.of(peers.ownName(), offers.of(topic)));
        round.answers().forEach((broker, answer) -> all.put(broker, answer.offer()));
        return all;
    }

    private WantedSlots wanted(
            String topic, Cut cut, SlotPeers.Round round, Set<String> abandoned, MoveMachine machine) {
        SlotMove.Kind last = cut.move().kindAt(context.clock().wallMillis());
        return new WantedSlots(
                cut.move().to(), last, round.route(), offersIn(topic, round), abandoned, machine.limits(now()));
    }

    private CompletableFuture<Void> publish(String topic, MoveMachine machine, SlotPeers.Round round) {
        Cut cut = table.latest(topic);
        if (!machine.mayPublish(cut, round.answers())) {
            return CompletableFuture.completedFuture(null);
        }
        Slots slots = cut.move().to();
        // A drained group must not keep the slots of a deleted topic alive.
        boolean isOwner = slots.isFixed()
                ? slots.owners().contains(peers.ownName())
                : cut.move().from().isFixed();
        boolean isUnsettled = cut.phase() == GetSlots.Phase.OPEN;
        // A writable group that takes no part in moves, as Apache RocketMQ's, must stay in the route.
        boolean hidesGroup = cut.phase() == GetSlots.Phase.SETTLED
                && slots.isPlain()
                && round.route().queues().stream()
                        .map(QueueData::brokerName)
                        .filter(name -> !slots.owners().contains(name) && !name.equals(peers.ownName()))
                        .anyMatch(name ->
                                round.isWritable(name) && !round.answers().containsKey(name));
        Slots published = hidesGroup ? slots.ended() : cut.move().published();
        return (isOwner || isUnsettled ? peers.publish(topic, published) : CompletableFuture.completedFuture(null))
                .thenRun(() -> machine.published(cut, now()));
    }

    /** The phase of the move to a version, as a command needs it. */
    GetSlots.Phase phaseOf(String topic, long version) {
        Cut cut = table.latest(topic);
        Rounds own = rounds.get(topic);
        if (cut.version() != version || own == null) {
            return cut.version() == 0 ? cut.phase() : GetSlots.Phase.CUT;
        }
        return own.machine.reportedPhase(cut);
    }

    /** The broker groups that have responded to the last exchange. */
    Set<String> respondingPeers(String topic) {
        Rounds own = rounds.get(topic);
        return own == null ? Set.of() : own.responding;
    }

    /** Forgets what a group has finished, because its offsets are reset. */
    void offsetsReset(String topic, String group) {
        if (!table.of(topic).isEmpty() && readers.groups().contains(group)) {
            progress.reset(topic, group);
        }
    }

    /** Handles a peer's request. */
    Answer answer(ExchangeSlots request) {
        String topic = request.topic();
        Cut latest = table.latest(topic);
        gate.noteVersion(topic, request.version());
        if (Boolean.TRUE.equals(request.hasChanged()) && readers.topics().find(topic) != null) {
            gate.behind().add(topic);
        }
        return new Answer(latest.move(), latest.phase(), progress.report(request), offers.of(topic));
    }

    /** Handles a command's request. Returns whether the limits are new. */
    boolean limit(String topic, LimitSlots.Limits limits) {
        if (table.of(topic).isEmpty()) {
            return false;
        }
        boolean isNew = roundsOf(topic).machine.ask(limits, now());
        gate.behind().add(topic);
        return isNew;
    }

    /** Handles a command's own move. */
    void begin(String topic, SlotMove move) {
        if (!move.participants().isEmpty()
                || (move.from().isFixed() && !move.to().isFixed())) {
            roundsOf(topic).machine.pause(now());
        }
        log.begin(topic, move);
        tick();
    }
}

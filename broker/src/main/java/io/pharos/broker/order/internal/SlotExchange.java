package io.pharos.broker.order.internal;

import static java.util.Objects.requireNonNullElse;

import io.pharos.broker.config.BrokerKeys;
import io.pharos.broker.feature.internal.FeatureContext;
import io.pharos.broker.role.internal.MasterService;
import io.pharos.protocol.internal.order.ExchangeSlots;
import io.pharos.protocol.internal.order.GetSlots;
import io.pharos.protocol.internal.order.SlotMove;
import io.pharos.protocol.internal.order.Slots;
import io.pharos.protocol.route.Permission;
import io.pharos.protocol.route.TopicConfig;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finishes the moves of slots together with a topic's other masters, and opens barriers. Each topic has at most one round in
 * progress, so a peer that does not respond delays no other topic. Thread-safe.
 */
public final class SlotExchange {
    private static final Logger LOG = LoggerFactory.getLogger(SlotExchange.class);

    /** How soon a broker or a name server that was away learns the slots. */
    private static final Duration IDLE_PERIOD = Duration.ofSeconds(5);

    /** How long a read-only group keeps its slots, so that a command can make the other groups read-only too. */
    private static final Duration CLOSING_TIME = Duration.ofSeconds(3);

    /** The same after all groups were read-only, so that a command can open this one too, or move its slots. */
    private static final Duration OPENING_TIME = Duration.ofMinutes(1);

    private final FeatureContext context;
    private final CutLog log;
    private final SendGate gate;
    private final SlotPeers peers;
    private final OrderedReaders readers;
    private final Executor worker;
    private final CutTable table;
    private final Barriers barriers;
    private final NameBarriers names;
    private final IdleProducers idleProducers;
    private final Map<String, Rounds> rounds = new ConcurrentHashMap<>();

    private static final class Rounds {
        final AtomicBoolean isRunning = new AtomicBoolean();
        volatile long lastNanos;
        volatile long lastVersion;
        volatile Map<String, SlotPeers.Response> peers = Map.of();
        volatile long publishedNanos;
        volatile long publishedVersion;

        /** The last stages of the broker groups that have given up all their slots, by consumer group. */
        volatile Map<String, Map<String, List<Long>>> formerStages = Map.of();

        /** When the slots end; null unless this group has some, and accepts no writes. */
        volatile @Nullable Long closingNanos;
    }

    public SlotExchange(
            FeatureContext context,
            CutLog log,
            SendGate gate,
            SlotPeers peers,
            OrderedReaders readers,
            NameBarriers names,
            Executor worker) {
        this.names = names;
        idleProducers = new IdleProducers(context, readers);
        table = readers.queues().table();
        barriers = readers.queues().barriers();
        this.context = context;
        this.log = log;
        this.gate = gate;
        this.peers = peers;
        this.readers = readers;
        this.worker = worker;
    }

    public MasterService masterService() {
        return idleProducers;
    }

    /** Starts the rounds that are due. Never blocks. */
    public void tick() {
        readers.forgetPassedBarriers();
        Map<String, Set<String>> waiting = barriers.waitingGroups();
        Set<String> topics = new HashSet<>(table.topics());
        topics.addAll(gate.behind());
        rounds.entrySet()
                .removeIf(round -> !topics.contains(round.getKey())
                        && !round.getValue().isRunning.get()
                        && context.clock().monotonicNanos() - round.getValue().lastNanos > IDLE_PERIOD.toNanos());
        for (String topic : topics) {
            Rounds own = rounds.computeIfAbsent(topic, first -> new Rounds());
            if ((waiting.containsKey(topic) || (log.isMaster() && isDue(topic, own)))
                    && own.isRunning.compareAndSet(false, true)) {
                start(topic, own, waiting.getOrDefault(topic, Set.of()));
            }
        }
    }

    private boolean isDue(String topic, Rounds own) {
        Cut cut = table.latest(topic);
        return gate.behind().contains(topic)
                || cut.version() != own.lastVersion
                || cut.phase() == GetSlots.Phase.CUT
                || cut.version() != own.publishedVersion
                || haveRoutesExpired(cut, own)
                || lacksQueues(topic, cut)
                || (own.closingNanos == null ? isReadOnly(topic, cut) : hasClosed(own))
                || (cut.move().to().isFixed()
                        && context.clock().monotonicNanos() - own.lastNanos > IDLE_PERIOD.toNanos());
    }

    private boolean haveRoutesExpired(Cut cut, Rounds own) {
        return cut.phase() == GetSlots.Phase.OPEN
                && own.publishedVersion == cut.version()
                && context.clock().monotonicNanos() - own.publishedNanos
                        >= TimeUnit.SECONDS.toNanos(context.config().get().get(BrokerKeys.PERMISSION_GRACE_SECONDS));
    }

    /** Whether a tool that knows no slots, such as mqadmin, has removed queues that have some, or the group was renamed. */
    private boolean lacksQueues(String topic, Cut cut) {
        TopicConfig config = readers.topics().find(topic);
        int used = cut.move().to().queuesUsedOn(cut.broker());
        return config != null && used > 0 && (!cut.broker().equals(peers.ownName()) || config.writeQueues() < used);
    }

    /** Whether this group has slots, and no write permission. */
    private boolean isReadOnly(String topic, Cut cut) {
        TopicConfig config = readers.topics().find(topic);
        return config != null
                && hasSlots(cut)
                && (config.permission() & context.config().permission().announced() & Permission.WRITE) == 0;
    }

    private static boolean hasSlots(Cut cut) {
        return cut.move().to().queuesUsedOn(cut.broker()) > 0;
    }

    /** Pharos's commands move slots before they stop writes. After other tools, the slots end, so that sends reach the writable groups. */
    private void updateClosing(Rounds own, boolean isStopped, Collection<SlotPeers.Response> responses) {
        long now = context.clock().monotonicNanos();
        if (!isStopped) {
            own.closingNanos = null;
        } else if (responses.stream().noneMatch(SlotPeers.Response::isWritable)) {
            own.closingNanos = now + OPENING_TIME.toNanos();
        } else if (own.closingNanos == null) {
            own.closingNanos = now + CLOSING_TIME.toNanos();
        }
    }

    private boolean hasClosed(Rounds own) {
        Long closing = own.closingNanos;
        return closing != null && context.clock().monotonicNanos() - closing >= 0;
    }

    private void start(String topic, Rounds own, Set<String> groups) {
        gate.behind().remove(topic);
        own.lastNanos = context.clock().monotonicNanos();
        own.lastVersion = table.latest(topic).version();
        Set<String> former = table.formerOwners(topic);
        Set<String> asked = new HashSet<>(groups);
        if (!former.isEmpty() && hasSlots(table.latest(topic))) {
            // A former owner may be stopped before a reader arrives at the barrier.
            asked.addAll(readers.groupsWithOrder(topic));
        }
        CompletableFuture<?> unused = peers.exchange(new ExchangeSlots(topic, own.lastVersion, String.join(",", asked)))
                .thenComposeAsync(
                        responses -> {
                            own.peers = Map.copyOf(responses);
                            openBarriers(topic, groups, own);
                            rememberStages(topic, asked, former, own);
                            return log.isMaster()
                                    ? isFenced(topic)
                                            .thenComposeAsync(
                                                    isFenced -> advance(topic, own, responses.values(), isFenced),
                                                    worker)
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

    private CompletableFuture<Boolean> isFenced(String topic) {
        return hasSlots(table.latest(topic)) ? peers.isFenced(topic) : CompletableFuture.completedFuture(false);
    }

    /** A consumer group's stages at each peer that has responded, and the last ones of the former owners that have not. */
    private static Map<String, List<Long>> stagesOf(String group, Rounds own) {
        Map<String, List<Long>> stages = new HashMap<>(own.formerStages.getOrDefault(group, Map.of()));
        own.peers.forEach((broker, response) -> response.answer().progress().stream()
                .filter(progress -> progress.group().equals(group))
                .forEach(progress -> stages.put(broker, progress.stages())));
        return stages;
    }

    private void rememberStages(String topic, Set<String> groups, Set<String> formerOwners, Rounds own) {
        Map<String, Map<String, List<Long>>> known = new HashMap<>();
        groups.forEach(group -> known.put(group, stagesOf(group, own)));
        known.values().forEach(stages -> stages.keySet().retainAll(formerOwners));
        known.forEach((group, stages) -> {
            if (barriers.isResetting(topic, group)) {
                stages.keySet().removeAll(own.peers.keySet());
            }
        });
        own.formerStages = known;
    }

    private void openBarriers(String topic, Set<String> groups, Rounds own) {
        Set<String> responding = new HashSet<>(own.peers.keySet());
        responding.add(peers.ownName());
        for (ExchangeSlots.Progress local : readers.answer(topic, groups).progress()) {
            Map<String, List<Long>> stages = stagesOf(local.group(), own);
            stages.put(peers.ownName(), local.stages());
            barriers.update(topic, local.group(), stages, responding);
        }
    }

    private CompletableFuture<Void> advance(
            String topic, Rounds own, Collection<SlotPeers.Response> responses, boolean isFenced) {
        boolean hasTopic = readers.topics().find(topic) != null;
        responses.stream()
                .filter(response ->
                        hasTopic && (response.isWritable() || !table.of(topic).isEmpty()))
                .forEach(response -> log.adopt(topic, response.answer().move()));
        Cut cut = table.latest(topic);
        Slots slots = cut.move().to();
        updateClosing(own, (isFenced && hasSlots(cut)) || isReadOnly(topic, cut), responses);
        if (lacksQueues(topic, cut) || hasClosed(own)) {
            LOG.warn("queues with slots were closed, so keys follow the route without order topic=[{}]", topic);
            log.adopt(
                    topic,
                    new SlotMove(
                            slots,
                            Slots.of(Map.of(), slots.unified())
                                    .after(slots, context.clock().wallMillis()),
                            false,
                            List.of()));
        } else if (haveRoutesExpired(cut, own) || (cut.phase() == GetSlots.Phase.CUT && haveAllCut(cut, own))) {
            log.advance(topic, cut);
        }
        return publish(topic, own, table.latest(topic));
    }

    /** The other broker groups on which a move depends. */
    private Stream<String> partnersOf(Cut cut) {
        return cut.move().participants().stream()
                .filter(name -> !name.equals(peers.ownName()) && !cut.isReleased(name));
    }

    private boolean haveAllCut(Cut cut, Rounds own) {
        Map<String, SlotPeers.Response> responses = own.peers;
        return responses.values().stream()
                        .anyMatch(peer -> peer.version() == cut.version() && peer.hasOpened(cut.version()))
                || partnersOf(cut)
                        .map(responses::get)
                        .allMatch(peer -> peer != null && peer.version() >= cut.version());
    }

    /** Producers that follow the route pass the gate, so they must not learn the slots before each queue's end is final. */
    private boolean haveAllOpened(Cut cut, Rounds own) {
        return cut.phase() != GetSlots.Phase.CUT
                && (own.publishedVersion == cut.version()
                        || partnersOf(cut)
                                .map(own.peers::get)
                                .allMatch(peer -> peer == null
                                        ? cut.phase() == GetSlots.Phase.SETTLED
                                        : peer.hasOpened(cut.version())));
    }

    private CompletableFuture<Void> publish(String topic, Rounds own, Cut cut) {
        if (!haveAllOpened(cut, own)) {
            return CompletableFuture.completedFuture(null);
        }
        Slots slots = cut.move().to();
        // A drained group must not keep the slots of a deleted topic alive.
        boolean isOwner = slots.isFixed()
                ? slots.owners().contains(peers.ownName())
                : cut.move().from().isFixed();
        boolean isUnsettled = cut.phase() == GetSlots.Phase.OPEN;
        return (isOwner || isUnsettled ? peers.publish(topic, slots) : CompletableFuture.completedFuture(null))
                .thenRun(() -> {
                    if (own.publishedVersion != cut.version()) {
                        own.publishedNanos = context.clock().monotonicNanos();
                        own.publishedVersion = cut.version();
                    }
                });
    }

    /** Forgets what a group has finished, because its offsets are reset. A negative id stands for all queues. */
    public void offsetsReset(String topic, String group, int queueId) {
        if (!table.of(topic).isEmpty() && readers.groups().contains(group)) {
            barriers.reset(topic, group, queueId);
            gate.behind().add(topic);
        }
    }

    /** Handles a peer's request. */
    public ExchangeSlots.Answer answer(ExchangeSlots request) {
        gate.noteVersion(request.topic(), request.version());
        return readers.answer(
                request.topic(),
                List.of(requireNonNullElse(request.groups(), "").split(",", -1)));
    }

    /** Handles a tool's request. */
    public List<GetSlots.Status> report(GetSlots request) {
        OrderedReaders.Demand demand = readers.demand(request.topic(), gate::getsKeys);
        String named = request.topic();
        if (named != null) {
            // A tool that prepares a move needs to know the present peers.
            gate.behind().add(named);
        }
        return (named == null
                        ? Stream.of(
                                        demand.topics().stream(),
                                        table.topics().stream(),
                                        readers.topics().all().keySet().stream().filter(readers::deduplicates))
                                .flatMap(topics -> topics)
                                .distinct()
                        : Stream.of(named))
                .map(topic -> statusOf(topic, demand.topics().contains(topic), demand.groupsOf(topic, named != null)))
                .toList();
    }

    private GetSlots.Status statusOf(String topic, boolean isReadInOrder, GetSlots.Readers groups) {
        Cut cut = table.latest(topic);
        Rounds own = rounds.getOrDefault(topic, new Rounds());
        Set<GetSlots.Placement> producers = new TreeSet<>(gate.producersOf(topic));
        if (readers.isLite(topic)) {
            // All producers place a name alike.
            producers.remove(GetSlots.Placement.JUMP_HASH);
        }
        if (cut.move().waitsForRoutes() || idleProducers.mayExist(topic)) {
            producers.add(GetSlots.Placement.ROUTE);
        }
        return new GetSlots.Status(
                topic,
                cut.move().to(),
                own.publishedVersion == cut.version() ? cut.phase() : GetSlots.Phase.CUT,
                isReadInOrder,
                groups,
                readers.deduplicates(topic),
                List.copyOf(own.peers.keySet()),
                List.copyOf(producers),
                Stream.concat(barriers.waitsIn(topic).stream(), names.waitsIn(topic).stream())
                        .toList());
    }
}

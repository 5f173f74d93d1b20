package io.pharos.broker.consume.order;

import io.pharos.base.Clock;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.internal.lite.LiteTopics;
import io.pharos.protocol.internal.order.GetSlots;
import io.pharos.protocol.internal.order.KeyedSend;
import io.pharos.protocol.internal.order.Slots;
import io.pharos.protocol.internal.roster.KeyLayout;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.protocol.route.TopicRoute;
import io.pharos.remoting.Exchange;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Refuses the sends that would put a key on the wrong side of a cut. Thread-safe; never blocks. */
final class SendGate {
    /** A gRPC producer's send must succeed within its attempts, also if the masters do not respond. */
    private static final Duration MAX_HOLD = Duration.ofMillis(1_500);

    private final Map<String, Traffic> traffic = new ConcurrentHashMap<>();
    private final CutTable table;
    private final Function<String, @Nullable TopicConfig> topics;
    private final Function<String, CompletableFuture<Optional<TopicRoute>>> routes;
    private final Clock clock;
    private final Set<String> behind = ConcurrentHashMap.newKeySet();
    private final Set<String> ordered = ConcurrentHashMap.newKeySet();

    /** The sends to one topic since this broker's start. */
    static final class Traffic {
        final Set<GetSlots.Placement> formulas = new CopyOnWriteArraySet<>();
        final RouteFollowers followers = new RouteFollowers();
        private final AtomicInteger inFlight = new AtomicInteger();
        volatile boolean hasTransactions;

        /** When a send has shown that the slots must change, until the masters have checked them. */
        private volatile @Nullable Long urgentNanos;

        /** Whether its formula may put a key into another queue than an earlier send has. */
        private volatile boolean mayConflict;

        /** Not null while keyed sends are refused, so that the earlier ones can end. Completes then. */
        volatile @Nullable CompletableFuture<Void> closed;

        private long pausedVersion;
        private CompletableFuture<Boolean> pause = new CompletableFuture<>();

        synchronized CompletableFuture<Boolean> pauseOnceFor(long version, Runnable atFirst) {
            if (pausedVersion != version) {
                pausedVersion = version;
                pause = new CompletableFuture<Boolean>()
                        .completeOnTimeout(true, MAX_HOLD.toMillis(), TimeUnit.MILLISECONDS);
                atFirst.run();
            }
            return pause;
        }

        void leave() {
            CompletableFuture<Void> waiting = inFlight.decrementAndGet() == 0 ? closed : null;
            if (waiting != null) {
                waiting.complete(null);
            }
        }
    }

    SendGate(
            CutTable table,
            Function<String, @Nullable TopicConfig> topics,
            Function<String, CompletableFuture<Optional<TopicRoute>>> routes,
            Clock clock) {
        this.routes = routes;
        this.clock = clock;
        this.table = table;
        this.topics = topics;
    }

    private boolean exists(String topic) {
        return topics.apply(topic) != null;
    }

    /** Intercepts a send. */
    CompletionStage<Reply> send(Request request, Exchange exchange, Supplier<CompletionStage<Reply>> handler) {
        SendMessage send = (SendMessage) request;
        Traffic own = traffic.get(send.topic());
        if (send.queueId() < 0 || (own == null && !exists(send.topic()))) {
            return handler.get();
        }
        Traffic topic = own == null ? trafficOf(send.topic()) : own;
        ExtFields header = exchange.command().ext();
        Long version = KeyedSend.versionOf(header);
        if (version == null) {
            topic.followers.add(send, exchange);
            return handler.get();
        }
        topic.inFlight.incrementAndGet();
        try {
            boolean byJumpHash = KeyedSend.isByJumpHash(header);
            GetSlots.Placement formula = byJumpHash && !send.properties().contains(LiteTopics.PROPERTY)
                    ? GetSlots.Placement.JUMP_HASH
                    : GetSlots.Placement.REMAINDER;
            if (!topic.formulas.contains(formula)
                    && version == table.latest(send.topic()).version()) {
                addFormula(send.topic(), topic, formula);
            }
            if (!accepts(send, version, topic)) {
                topic.leave();
                return refuse(send.topic(), version, topic);
            }
            if (MessageProperties.get(send.properties(), MessageProperties.HALF) != null) {
                topic.hasTransactions = true;
            }
            return handler.get().whenComplete((reply, failure) -> topic.leave());
        } catch (RuntimeException refused) {
            topic.leave();
            throw refused;
        }
    }

    /** gRPC producers have a formula of their own, so the masters record them first. Then a second formula waits until there is only one. */
    private void addFormula(String name, Traffic topic, GetSlots.Placement formula) {
        if (OrderedReaders.isMarked(topics.apply(name))) {
            ordered.add(name);
        }
        boolean mayConflict =
                formula == GetSlots.Placement.JUMP_HASH || !table.of(name).isEmpty();
        if (!table.formulasOf(name).contains(formula) && (mayConflict || ordered.contains(name))) {
            topic.mayConflict = mayConflict && !table.latest(name).move().to().unified();
            hurry(name);
        }
        topic.formulas.add(formula);
    }

    private boolean isUrgent(Traffic topic) {
        Long since = topic.urgentNanos;
        return since != null && clock.monotonicNanos() - since < MAX_HOLD.toNanos();
    }

    /** Whether the masters have yet to check a topic after {@link #hurry}. */
    boolean isUrgent(String topic) {
        Traffic own = traffic.get(topic);
        return own != null && isUrgent(own);
    }

    /** Lets the masters check a topic's slots at once. */
    void hurry(String topic) {
        trafficOf(topic).urgentNanos = clock.monotonicNanos();
        behind.add(topic);
    }

    /** The masters have recorded the formulas, or cannot. */
    void admit(String topic) {
        Traffic own = trafficOf(topic);
        own.mayConflict = false;
        own.urgentNanos = null;
    }

    private boolean accepts(SendMessage send, long version, Traffic topic) {
        Cut cut = table.latest(send.topic());
        return topic.closed == null
                && !(topic.mayConflict && isUrgent(topic))
                && version == cut.version()
                && !(cut.move().to().isFixed() && hasLostQueue(send))
                && !(cut.phase() == GetSlots.Phase.CUT
                        && (cut.isTarget(send.queueId()) || cut.move().remapsKeys()));
    }

    /**
     * A producer that has seen a group close asks with version 0, possibly before the masters have noticed. The client of Pharos
     * 1.4 asks only once, so the response waits for the move.
     */
    private CompletionStage<Reply> refuse(String name, long version, Traffic topic) {
        noteVersion(name, version);
        Slots slots = table.latest(name).move().to();
        CompletableFuture<?> checked = version > 0 || !slots.isFixed()
                ? CompletableFuture.completedFuture(null)
                : routes.apply(name)
                        .exceptionally(failure -> Optional.empty())
                        .completeOnTimeout(Optional.empty(), MAX_HOLD.toMillis() / 10, TimeUnit.MILLISECONDS)
                        .thenCompose(route -> route.filter(known -> KeyLayout.hasClosedOwner(slots, known))
                                        .isEmpty()
                                ? CompletableFuture.completedFuture(null)
                                : topic.pauseOnceFor(slots.version(), () -> hurry(name)));
        return checked.thenApply(done -> {
            throw new RequestFailed(
                    KeyedSend.KEY_MOVED, table.latest(name).move().to().producerText());
        });
    }

    /** Another tool has removed a queue, whose slot is about to move. */
    private boolean hasLostQueue(SendMessage send) {
        TopicConfig topic = topics.apply(send.topic());
        return topic != null && send.queueId() >= Math.max(topic.readQueues(), topic.writeQueues());
    }

    Traffic trafficOf(String topic) {
        return exists(topic) ? traffic.computeIfAbsent(topic, first -> new Traffic()) : new Traffic();
    }

    /** Completes when the keyed sends of a topic that are in progress have ended. Further ones are refused until then. */
    CompletableFuture<?> earlierSends(String topic) {
        Traffic own = trafficOf(topic);
        CompletableFuture<Void> idle = new CompletableFuture<>();
        own.inFlight.incrementAndGet();
        own.closed = idle;
        own.leave();
        return idle.whenComplete((done, failure) -> own.closed = null);
    }

    /** A producer or a peer has these slots, which this broker may have missed. */
    void noteVersion(String topic, long version) {
        if (version > table.latest(topic).version() && exists(topic)) {
            behind.add(topic);
        }
    }

    /** The topics for which somebody has newer slots. The caller removes those that it follows up. */
    Set<String> behind() {
        return behind;
    }

    /** The topics whose sends name keys that need slots. The caller adds those that are read in order. */
    Set<String> ordered() {
        return ordered;
    }

    /** The topics with sends that name their key. */
    Set<String> topicsWithKeys() {
        return traffic.keySet().stream()
                .filter(topic -> !trafficOf(topic).formulas.isEmpty())
                .collect(Collectors.toSet());
    }

    /** Forgets the deleted topics, and the connections that have ended before a time. */
    void forget(long nanos) {
        traffic.keySet().removeIf(topic -> !exists(topic));
        ordered.retainAll(traffic.keySet());
        traffic.values().forEach(topic -> topic.followers.forgetClosedBefore(nanos));
    }
}

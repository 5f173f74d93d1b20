package io.pharos.broker.order.internal;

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
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.Exchange;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Refuses the sends that would put a key on the wrong side of a cut. Thread-safe; never blocks. */
public final class SendGate {
    /** A gRPC producer's send must succeed within its attempts, also if the masters do not respond. */
    private static final Duration MAX_HOLD = Duration.ofMillis(1_500);

    private final Map<String, Traffic> traffic = new ConcurrentHashMap<>();
    private final CutTable table;
    private final Function<String, @Nullable TopicConfig> topics;
    private final Clock clock;
    private final Set<String> behind = ConcurrentHashMap.newKeySet();
    private final Set<String> ordered = ConcurrentHashMap.newKeySet();

    /** The sends to one topic since this broker's start. */
    static final class Traffic {
        final Set<GetSlots.Placement> formulas = new CopyOnWriteArraySet<>();
        final RouteFollowers followers = new RouteFollowers();
        private final AtomicInteger inFlight = new AtomicInteger();
        volatile boolean hasTransactions;

        /** When a new formula has appeared, until the masters have looked at it. */
        private volatile @Nullable Long newNanos;

        /** Whether that formula may put a key into another queue than an earlier send has. */
        private volatile boolean mayConflict;

        /** Not null while keyed sends are refused, so that the earlier ones can end. Completes then. */
        volatile @Nullable CompletableFuture<Void> closed;

        void leave() {
            CompletableFuture<Void> waiting = inFlight.decrementAndGet() == 0 ? closed : null;
            if (waiting != null) {
                waiting.complete(null);
            }
        }
    }

    public SendGate(CutTable table, Function<String, @Nullable TopicConfig> topics, Clock clock) {
        this.clock = clock;
        this.table = table;
        this.topics = topics;
    }

    private boolean exists(String topic) {
        return topics.apply(topic) != null;
    }

    /** Intercepts a send. */
    public CompletionStage<Reply> send(Request request, Exchange exchange, Supplier<CompletionStage<Reply>> handler) {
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
            check(send, version, topic.closed != null || (topic.mayConflict && isNew(topic)));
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
        Slots slots = table.latest(name).move().to();
        boolean isGrpc = formula == GetSlots.Placement.JUMP_HASH;
        if (!table.formulasOf(name).contains(formula)) {
            topic.newNanos = clock.monotonicNanos();
            topic.mayConflict = !slots.unified() && (isGrpc || slots.isFixed());
        }
        topic.formulas.add(formula);
        if (isGrpc || OrderedReaders.isMarked(topics.apply(name))) {
            ordered.add(name);
        }
    }

    private boolean isNew(Traffic topic) {
        Long since = topic.newNanos;
        return since != null && clock.monotonicNanos() - since < MAX_HOLD.toNanos();
    }

    /** Whether the masters have yet to look at a formula of a topic's sends. */
    boolean hasNewFormula(String topic) {
        Traffic own = traffic.get(topic);
        return own != null && isNew(own);
    }

    /** Lets the masters look at a topic's formulas at once. */
    void renew(String topic) {
        trafficOf(topic).newNanos = clock.monotonicNanos();
    }

    /** The masters have recorded the formulas, or cannot. */
    void admit(String topic) {
        Traffic own = trafficOf(topic);
        own.mayConflict = false;
        own.newNanos = null;
    }

    private void check(SendMessage send, long version, boolean isClosed) {
        Cut cut = table.latest(send.topic());
        if (isClosed
                || version != cut.version()
                || (cut.move().to().isFixed() && hasLostQueue(send))
                || (cut.phase() == GetSlots.Phase.CUT
                        && (cut.isTarget(send.queueId()) || cut.move().remapsKeys()))) {
            noteVersion(send.topic(), version);
            throw new RequestFailed(KeyedSend.KEY_MOVED, cut.move().to().producerText());
        }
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

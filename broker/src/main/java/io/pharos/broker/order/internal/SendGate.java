package io.pharos.broker.order.internal;

import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.internal.order.GetSlots;
import io.pharos.protocol.internal.order.KeyedSend;
import io.pharos.protocol.internal.order.RouteUse;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.Exchange;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Refuses the sends that would put a key on the wrong side of a cut. Thread-safe; never blocks. */
public final class SendGate {
    private final Map<String, Traffic> traffic = new ConcurrentHashMap<>();
    private final CutTable table;
    private final Function<String, @Nullable TopicConfig> topics;
    private final Set<String> behind = ConcurrentHashMap.newKeySet();

    private static final class Traffic {
        final Set<GetSlots.Placement> producers = new CopyOnWriteArraySet<>();
        final AtomicInteger inFlight = new AtomicInteger();
        volatile boolean usesQueuesOnly;

        /** Not null while keyed sends are refused, so that the earlier ones can end. Completes then. */
        volatile @Nullable CompletableFuture<Void> closed;

        void leave() {
            CompletableFuture<Void> waiting = inFlight.decrementAndGet() == 0 ? closed : null;
            if (waiting != null) {
                waiting.complete(null);
            }
        }
    }

    public SendGate(CutTable table, Function<String, @Nullable TopicConfig> topics) {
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
            topic.producers.add(GetSlots.Placement.ROUTE);
            if (!topic.usesQueuesOnly
                    && RouteUse.ofSend(exchange.command().language(), send.properties()) == RouteUse.QUEUES_ONLY) {
                topic.usesQueuesOnly = true;
            }
            return handler.get();
        }
        topic.inFlight.incrementAndGet();
        try {
            check(send, version, topic.closed != null);
            topic.producers.add(
                    KeyedSend.isByJumpHash(header) ? GetSlots.Placement.JUMP_HASH : GetSlots.Placement.REMAINDER);
            if (MessageProperties.get(send.properties(), MessageProperties.HALF) != null) {
                // Its commit enters the old queue after a move, as a send by an old route does.
                topic.producers.add(GetSlots.Placement.ROUTE);
            }
            return handler.get().whenComplete((reply, failure) -> topic.leave());
        } catch (RuntimeException refused) {
            topic.leave();
            throw refused;
        }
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

    private Traffic trafficOf(String topic) {
        return traffic.computeIfAbsent(topic, first -> new Traffic());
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

    Set<GetSlots.Placement> producersOf(String topic) {
        Traffic own = traffic.get(topic);
        return own == null ? Set.of() : own.producers;
    }

    /** See {@link RouteUse#QUEUES_ONLY}. */
    boolean usesQueuesOnly(String topic) {
        Traffic own = traffic.get(topic);
        return own != null && own.usesQueuesOnly;
    }

    boolean getsKeys(String topic) {
        return producersOf(topic).stream().anyMatch(placement -> placement != GetSlots.Placement.ROUTE);
    }

    public void forgetDeletedTopics() {
        traffic.keySet().removeIf(topic -> !exists(topic));
    }
}

package io.pharos.client.producer;

import io.pharos.base.Scheduler;
import io.pharos.client.error.BrokerException;
import io.pharos.client.error.PharosException;
import io.pharos.client.error.TopicNotFoundException;
import io.pharos.client.error.UnavailableException;
import io.pharos.client.internal.Arguments;
import io.pharos.client.internal.ClientContext;
import io.pharos.client.internal.Guard;
import io.pharos.client.internal.Route;
import io.pharos.client.internal.Rpc;
import io.pharos.client.internal.SharedRoutes;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.extension.Deduplication;
import io.pharos.protocol.extension.GetDedupWindow;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.order.KeyedSend;
import io.pharos.protocol.internal.order.Slots;
import io.pharos.protocol.internal.roster.KeyLayout;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends the messages of one topic. A message leaves at once when a broker has capacity; otherwise it waits in a lane and
 * leaves in a batch when a response arrives. There is no sender thread, and a {@link Linger} only if the application sets one. Thread-safe.
 */
final class TopicSender {
    /** The resolution of deadlines and retries. The timer runs only while messages are pending. */
    private static final Duration TICK = Duration.ofMillis(100);

    /** A rejection may come from a stale route, so it is final only once there was time to refresh that. */
    private static final long ROUTE_REFRESH_NANOS = Duration.ofSeconds(1).toNanos();

    /** A master that hands its role over still responds. Sending again sooner would store duplicates. */
    private static final Duration FORMER_MASTER_GRACE = Duration.ofMillis(300);

    private static final Duration WINDOW_TIMEOUT = Duration.ofSeconds(1);

    private final String topic;
    private final String wireTopic;
    private final ClientContext context;
    private final ProducerSettings settings;
    private final Rpc rpc;
    private final Completions completions;
    private final Guard guard;
    private final TopicCreation creation;
    private final Lane unordered = new Lane();
    private final OrderedLanes ordered = new OrderedLanes();
    private final GroupLanes tied = new GroupLanes();
    private final KeyLayout keyLayout = new KeyLayout();
    private final QueueSelector selector;
    private final Linger linger;
    private final Map<Batch, CompletableFuture<?>> inFlight = new HashMap<>();
    private final List<Scheduler.Cancellation> watches = new ArrayList<>();

    private @Nullable Route route;
    private @Nullable PharosException lastFailure;

    /** Whether the topic has a deduplication window; null until a broker has said so. */
    private @Nullable Boolean isDeduplicated;

    private boolean isAskingForWindow;
    private boolean hasSentTimeToLive;
    private boolean isReleased;
    private long usedNanos;
    private boolean ticking;
    private int pending;

    /** Responses whose waiting threads are being woken. A dispatch follows each. */
    private int wakings;

    TopicSender(
            String topic,
            ClientContext context,
            ProducerSettings settings,
            Rpc rpc,
            Completions completions,
            AtomicInteger producerRequests) {
        selector = new QueueSelector(producerRequests);
        this.topic = topic;
        this.context = context;
        this.settings = settings;
        this.rpc = rpc;
        this.completions = completions;
        wireTopic = Arguments.topic(context.namespace().wrap(topic));
        guard = new Guard(context.scheduler());
        creation = new TopicCreation(wireTopic);
        usedNanos = context.clock().monotonicNanos();
        linger = new Linger(settings, guard, usedNanos, this::dispatch);
    }

    /** False if the sender was released, so that the message needs a new one. */
    boolean add(PendingSend send) {
        return guard.get(() -> {
            if (isReleased) {
                return false;
            }
            usedNanos = send.startNanos;
            if (watches.isEmpty()) {
                watch(wireTopic, this::routeChanged);
            }
            pending++;
            hasSentTimeToLive |= send.message.hasTimeToLive();
            enqueue(send);
            scheduleTick();
            return true;
        });
    }

    private void enqueue(PendingSend send) {
        if (send.message.isOrdered()) {
            boolean isReady = ordered.add(send) && wakings == 0;
            if (!linger.holds(send, isReady) && isReady) {
                dispatchOrdered(send.startNanos);
            }
        } else if (GroupLanes.isTied(send)) {
            tied.laneOf(send).add(send);
            if (!linger.holds(send, wakings == 0) && wakings == 0) {
                dispatchTied(send.startNanos);
            }
        } else {
            boolean wasEmpty = unordered.isEmpty();
            boolean wasFull = unordered.hasFullBatch(settings.maxBatchBytes());
            unordered.add(send);
            // Earlier messages that wait have found no capacity, and a response or the timer tries again.
            if (!linger.holds(send, wasEmpty && wakings == 0)
                    && wakings == 0
                    && (wasEmpty || wasFull != unordered.hasFullBatch(settings.maxBatchBytes()))) {
                dispatchUnordered(send.startNanos);
            }
        }
    }

    /** Stops watching the route if the last send began before a time, and has ended. Returns whether it has. */
    boolean releaseIfUnusedSince(long nanos) {
        return guard.get(() -> {
            if (pending == 0 && inFlight.isEmpty() && usedNanos - nanos < 0) {
                isReleased = true;
                watches.forEach(Scheduler.Cancellation::cancel);
            }
            return isReleased;
        });
    }

    List<String> masters() {
        return guard.get(() -> selector.brokers().values().stream()
                .map(broker -> broker.address)
                .toList());
    }

    void close() {
        guard.run(() -> watches.forEach(Scheduler.Cancellation::cancel));
    }

    private void watch(String name, Consumer<Route> handler) {
        watches.add(context.routes().watch(name, update -> guard.run(() -> handler.accept(update))));
    }

    private void routeChanged(Route update) {
        if (update.exists() || !settings.autoCreateTopics()) {
            use(creation.routeChanged(update));
        } else {
            watch(Batch.TEMPLATE_TOPIC, template -> use(creation.templateChanged(template)));
        }
    }

    private void use(Route update) {
        route = update;
        selector.update(update);
        mapKeys(update, context.clock().monotonicNanos());
        inFlight.forEach((batch, response) -> {
            String master = update.master(batch.queue.brokerName());
            if (master != null && !master.equals(batch.broker.address)) {
                guard.after(
                        FORMER_MASTER_GRACE,
                        () -> response.completeExceptionally(new UnavailableException(
                                "the former master " + batch.broker.address + " did not respond", null)));
            }
        });
        dispatch();
    }

    /** Runs on each route change, and periodically while messages wait. */
    private void mapKeys(Route current, long nowNanos) {
        SortedMap<String, Integer> groups = keyLayout.update(current.source(), nowNanos);
        List<MessageQueue> queues = new ArrayList<>();
        groups.forEach((group, count) -> queues.addAll(Route.queues(wireTopic, group, count)));
        Slots slots = keyLayout.slots();
        List<MessageQueue> fixed = slots.isFixed()
                ? slots.places().stream()
                        .map(place -> new MessageQueue(wireTopic, place.broker(), place.queueId()))
                        .toList()
                : current.fixedOrder();
        ordered.update(fixed.isEmpty() ? queues : fixed, slots.version());
        tied.update(groups.keySet());
    }

    private void dispatch() {
        if (linger.isHolding()) {
            return;
        }
        long now = context.clock().monotonicNanos();
        dispatchTied(now);
        dispatchUnordered(now);
        dispatchOrdered(now);
    }

    private void dispatchTied(long nowNanos) {
        if (isAskingForWindow) {
            return;
        }
        tied.forEach((group, lane) -> {
            while (!lane.isEmpty()) {
                MessageQueue queue = selector.selectAt(
                        group, lane.requests == 0 || lane.hasFullBatch(settings.maxBatchBytes()), nowNanos);
                if (queue == null) {
                    return;
                }
                send(lane, queue, Objects.requireNonNull(selector.brokers().get(group)));
            }
        });
    }

    private void dispatchUnordered(long nowNanos) {
        while (!unordered.isEmpty()) {
            // Ordered requests share the window, and must not keep an idle unordered lane waiting.
            MessageQueue queue = selector.select(
                    unordered.requests == 0 || unordered.hasFullBatch(settings.maxBatchBytes()), nowNanos);
            if (queue == null) {
                return;
            }
            send(unordered, queue, Objects.requireNonNull(selector.brokers().get(queue.brokerName())));
        }
    }

    private void dispatchOrdered(long nowNanos) {
        ordered.forEachReady((queue, lane) -> {
            BrokerWindow broker = selector.brokers().get(queue.brokerName());
            if (broker != null && !broker.isBackingOff(nowNanos)) {
                send(lane, queue, broker);
            }
        });
    }

    private void send(Lane lane, MessageQueue queue, BrokerWindow broker) {
        Batch batch = new Batch(
                lane.takeBatch(settings.maxBatchBytes()),
                lane,
                queue,
                broker,
                context.clock().monotonicNanos());
        linger.requestSent(batch.startNanos);
        lane.requests++;
        broker.started(batch.bytes);
        // Giving up early helps only if another broker can take the messages; otherwise it just creates duplicates.
        Duration timeout = candidates(batch).size() > 1
                ? Collections.min(
                        List.of(context.requestTimeout(), settings.sendTimeout().dividedBy(3)))
                : settings.sendTimeout();
        CompletableFuture<Acknowledgement> request = new CompletableFuture<>();
        inFlight.put(batch, request);
        guard.when(request, response -> acknowledged(batch, response), failure -> {
            if (failure instanceof BrokerException refusal && refusal.code() == KeyedSend.KEY_MOVED) {
                guard.after(KeyedSend.RETRY_PAUSE, () -> moved(batch));
            } else {
                failed(batch, failure);
            }
        });
        // Copying and compressing under the lock would stall the sending threads. One thread keeps the requests in
        // order.
        long slotsVersion = ordered.version();
        rpc.onNetworkThread(() -> transmit(batch, slotsVersion, timeout, request));
    }

    private void transmit(
            Batch batch, long slotsVersion, Duration timeout, CompletableFuture<Acknowledgement> request) {
        try {
            SendMessage message = batch.toRequest(settings);
            if (batch.isCompressed) {
                guard.run(() -> countCompressed(batch, message.body().remaining()));
            }
            Request timed = batch.withDeadline(message, timeout, settings.sendTimeout());
            var unused = rpc.call(
                            batch.broker.address,
                            batch.sends.get(0).message.isOrdered() ? new KeyedSend(timed, slotsVersion, false) : timed,
                            timeout)
                    .thenApply(response -> checked(batch, response))
                    .thenApply(response ->
                            Acknowledgement.of(response.ext(), batch.sends.size(), batch.sends.get(0).observed != null))
                    .whenComplete((response, failure) -> {
                        if (failure == null) {
                            batch.recycleBody();
                            request.complete(response);
                        } else {
                            request.completeExceptionally(failure);
                        }
                    });
        } catch (RuntimeException failure) {
            request.completeExceptionally(failure);
        }
    }

    private Command checked(Batch batch, Command response) {
        if (response.code() == KeyedSend.KEY_MOVED) {
            keyLayout.follow(String.valueOf(response.remark()));
        }
        return batch.checkTimerName(Rpc.checked(batch.broker.address, response));
    }

    /** The broker is healthy, so its other queues do not back off. */
    private void moved(Batch batch) {
        ended(batch);
        putBack(batch.lane, batch.sends.stream().filter(send -> !send.finished).toList());
        Route current = Objects.requireNonNull(route);
        mapKeys(current, context.clock().monotonicNanos());
        if (!selector.brokers().keySet().containsAll(keyLayout.slots().owners())) {
            context.routes().refresh(wireTopic);
        }
        dispatch();
    }

    private void countCompressed(Batch batch, int bytes) {
        if (inFlight.containsKey(batch)) {
            batch.broker.shrunk(batch.bytes - bytes);
            batch.bytes = bytes;
        }
    }

    /** The brokers that may store the batch. */
    private Set<String> candidates(Batch batch) {
        return batch.lane == unordered ? selector.brokers().keySet() : Set.of(batch.queue.brokerName());
    }

    private void ended(Batch batch) {
        inFlight.remove(batch);
        batch.lane.requests--;
        batch.broker.ended(batch.bytes);
    }

    private void acknowledged(Batch batch, Acknowledgement response) {
        ended(batch);
        isDeduplicated = response.isDeduplicated();
        batch.broker.succeeded();
        batch.broker.hasBatchTopic = response.isBatchTopic();
        lastFailure = null;
        if (hasSentTimeToLive && !response.appliesTimeToLive()) {
            failWithTimeToLive(batch);
        }
        int count = batch.sends.size() - batch.expired;
        context.metrics().sent(topic, count, context.clock().monotonicNanos() - batch.startNanos);
        pending -= count;
        if (batch.hasSynchronous) {
            completions.complete(batch.acknowledge(topic, response, 0, batch.sends.size()), rpc::onNetworkThread);
            dispatchAfterWaking();
            return;
        }
        if (count > 0) {
            completions.acknowledgeLater(batch, topic, response);
        }
        dispatch();
    }

    /** The broker has taken the time to live for an ordinary property. The other messages of the batch are not affected. */
    private void failWithTimeToLive(Batch batch) {
        List<PendingSend> ignored = batch.sends.stream()
                .filter(send -> !send.finished && send.message.hasTimeToLive())
                .toList();
        batch.expired += ignored.size();
        fail(
                ignored,
                () -> new BrokerException(
                        batch.broker.address,
                        ResponseCode.MESSAGE_ILLEGAL,
                        "broker [" + batch.queue.brokerName()
                                + "] has stored the message, but will not let it expire; a time to live needs Pharos 1.5 or later"));
    }

    /** Woken threads send again at once. The first of them would otherwise take the free request for its one message. */
    private void dispatchAfterWaking() {
        wakings++;
        rpc.onNetworkThread(() -> guard.run(() -> {
            wakings--;
            dispatch();
        }));
    }

    private void failed(Batch batch, PharosException cause) {
        ended(batch);
        batch.broker.hasBatchTopic = false;
        SendFailure kind = SendFailure.of(cause, batch.sends.size());
        PharosException failure =
                cause instanceof BrokerException response && response.code() == ResponseCode.TOPIC_NOT_EXIST
                        ? new TopicNotFoundException(wireTopic)
                        : cause;
        if (kind == SendFailure.TRANSIENT || kind == SendFailure.REJECTED) {
            lastFailure = failure;
            batch.broker.failed(context.clock().monotonicNanos());
            context.routes().refresh(wireTopic);
        }
        List<PendingSend> retried = new ArrayList<>();
        List<PendingSend> rejected = new ArrayList<>();
        for (PendingSend send : batch.sends) {
            if (!send.finished) {
                send.solo |= kind == SendFailure.SPLIT;
                boolean isFinal =
                        kind == SendFailure.FINAL || (kind == SendFailure.REJECTED && recordRejection(send, batch));
                (isFinal ? rejected : retried).add(send);
            }
        }
        if (SendFailure.isUncertain(cause) && !retried.isEmpty() && mustRetryAtSameGroup(batch)) {
            retried.forEach(send -> send.uncertainAt = batch.queue);
        }
        putBack(batch.lane, retried);
        context.metrics().sendRetried(topic, retried.size());
        fail(rejected, () -> failure);
        dispatch();
    }

    private void putBack(Lane from, List<PendingSend> sends) {
        for (int i = sends.size() - 1; i >= 0; i--) {
            PendingSend send = sends.get(i);
            Lane lane = send.message.isOrdered() ? from : GroupLanes.isTied(send) ? tied.laneOf(send) : unordered;
            lane.putBack(List.of(send));
        }
    }

    /** Before the first response, another broker group is asked whether the topic deduplicates. */
    private boolean mustRetryAtSameGroup(Batch batch) {
        if (isDeduplicated != null || isAskingForWindow) {
            return isAskingForWindow || Boolean.TRUE.equals(isDeduplicated);
        }
        BrokerWindow other = selector.brokers().entrySet().stream()
                .filter(broker -> !broker.getKey().equals(batch.queue.brokerName()))
                .map(Map.Entry::getValue)
                .findAny()
                .orElse(null);
        if (other == null) {
            return false;
        }
        isAskingForWindow = true;
        guard.when(
                rpc.call(other.address, new GetDedupWindow(wireTopic), WINDOW_TIMEOUT),
                response -> windowReceived(response.ext().get(Deduplication.WINDOW_FIELD) != null),
                failure -> windowReceived(null));
        return true;
    }

    private void windowReceived(@Nullable Boolean hasWindow) {
        isAskingForWindow = false;
        isDeduplicated = hasWindow == null ? isDeduplicated : hasWindow;
        if (!Boolean.TRUE.equals(isDeduplicated)) {
            List<PendingSend> held = tied.removeAll();
            held.forEach(send -> send.uncertainAt = null);
            putBack(unordered, held);
            ordered.all().forEach(lane -> lane.forEach(send -> send.uncertainAt = null));
        }
        dispatch();
    }

    /** Returns whether every broker that could store the message has rejected it. */
    private boolean recordRejection(PendingSend send, Batch batch) {
        send.rejectedBy = new HashSet<>(send.rejectedBy);
        send.rejectedBy.add(batch.queue.brokerName());
        return batch.startNanos - send.startNanos >= ROUTE_REFRESH_NANOS
                && send.rejectedBy.containsAll(candidates(batch));
    }

    private void scheduleTick() {
        if (!ticking && pending > 0) {
            ticking = true;
            guard.after(TICK, this::tick);
        }
    }

    private void tick() {
        ticking = false;
        scheduleTick();
        long now = context.clock().monotonicNanos();
        if (route != null) {
            if (!route.writable().isEmpty()) {
                keyLayout.forgetClosedSlots(route.source(), now);
            }
            mapKeys(route, now);
            if (!creation.topicExists() || route.writable().isEmpty()) {
                context.routes().refresh(wireTopic);
            }
        }
        expire(now);
        dispatch();
    }

    private void expire(long nowNanos) {
        PharosException problem = route == null ? null : route.problem(wireTopic);
        long limit = Math.min(
                settings.sendTimeout().toNanos(),
                problem == null ? Long.MAX_VALUE : SharedRoutes.NEW_TOPIC_GRACE.toNanos());
        Predicate<PendingSend> overdue = send -> !send.finished && nowNanos - send.startNanos >= limit;
        List<PendingSend> expired = new ArrayList<>();
        for (Batch batch : inFlight.keySet()) {
            List<PendingSend> late = batch.sends.stream().filter(overdue).toList();
            batch.expired += late.size();
            expired.addAll(late);
        }
        unordered.remove(overdue, expired);
        ordered.all().forEach(lane -> lane.remove(overdue, expired));
        tied.all().forEach(lane -> lane.remove(overdue, expired));
        fail(expired, () -> problem != null ? problem : timedOut());
    }

    private PharosException timedOut() {
        if (route == null) {
            return context.routes().unreachable();
        }
        String reason = lastFailure != null
                ? lastFailure.getMessage()
                : "its broker is down or too slow; check it with 'pharos doctor', or raise sendTimeout";
        if (route.writable().isEmpty()) {
            reason = "the topic has no writable queue; 'pharos explain " + wireTopic + "' says why";
        }
        for (Map.Entry<String, Integer> reserved :
                route.source().reservedQueues().entrySet()) {
            reason += reserved.getValue() > 0 ? "; " + KeyLayout.remedy(reserved.getKey()) : "";
        }
        return new UnavailableException(
                "a message to topic [" + wireTopic + "] was not acknowledged within "
                        + settings.sendTimeout().toMillis() + " ms: " + reason,
                lastFailure);
    }

    private void fail(List<PendingSend> sends, Supplier<PharosException> reason) {
        if (!sends.isEmpty()) {
            PharosException failure = reason.get();
            sends.forEach(send -> send.failure = failure);
            context.metrics().sendFailed(topic, sends.size());
            pending -= sends.size();
            completions.complete(sends, rpc::onNetworkThread);
        }
    }
}

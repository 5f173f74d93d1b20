package io.pharos.client.consumer;

import io.pharos.base.Scheduler;
import io.pharos.client.error.InvalidArgumentException;
import io.pharos.client.error.PharosException;
import io.pharos.client.error.UnavailableException;
import io.pharos.client.internal.ClientContext;
import io.pharos.client.internal.Heartbeats;
import io.pharos.client.internal.Route;
import io.pharos.client.internal.SharedRoutes;
import io.pharos.client.metrics.ClientMetrics;
import io.pharos.protocol.broker.GetConsumerRunningInfo;
import io.pharos.protocol.broker.GetConsumerStatus;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.NotifyConsumerIdsChanged;
import io.pharos.protocol.broker.ResetClientOffsets;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.remoting.Handler;
import io.pharos.remoting.RequestTable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lifecycle that push and poll consumers share: wires the parts, feeds them routes, broker requests and timer ticks,
 * and leaves the group. Each member has its own connections, because brokers identify members by connection.
 */
final class GroupMember {
    private static final Logger LOG = LoggerFactory.getLogger(GroupMember.class);
    private static final Duration TICK = Duration.ofMillis(500);
    private static final long FIRST_WAIT_STEP_NANOS = 100_000;
    private static final long MAX_WAIT_STEP_NANOS = Duration.ofMillis(5).toNanos();

    final ConsumerContext context;
    final Offsets offsets;
    final Inbox inbox;
    final Fetcher fetcher;
    final Assignment assignment;
    final MixedSubscriptions mixed;

    private final Heartbeats heartbeats;
    private final Map<String, Rebalancer> rebalancers = new HashMap<>();
    private final Map<String, Scheduler.Cancellation> watches = new HashMap<>();
    private final List<Runnable> lagMeters = new ArrayList<>();
    private Scheduler.Cancellation timer = () -> {};
    private boolean closed;

    GroupMember(ClientContext client, ConsumerSettings settings) {
        Path directory = settings.offsetDirectory();
        OffsetStore local =
                directory == null ? new MemoryOffsetStore(Map.of(), Map.of()) : FileOffsetStore.open(directory);
        context = new ConsumerContext(
                client, settings, client.network().open("pharos-consumer", handlers(), this::disconnected));
        offsets = new Offsets(context, settings.broadcast() ? local : new BrokerOffsetStore(context));
        inbox = new Inbox(context);
        fetcher = new Fetcher(context, offsets, inbox);
        assignment = new Assignment(context, offsets, fetcher, inbox);
        mixed = new MixedSubscriptions(context);
        HeartBeatBody body = new HeartBeatBody(
                context.clientId,
                new TreeSet<>(),
                new TreeMap<>(Map.of(settings.group(), settings.membership())),
                0,
                false);
        heartbeats = new Heartbeats(
                client,
                context.guard,
                context.rpc,
                body,
                this::registered,
                failure -> context.failed("heartbeat", failure));
    }

    /** Validates SQL92 filters before the first pull, which could skip messages for good. */
    void checkFilters(boolean allowMissingTopics) {
        for (Subscription subscription : context.settings.subscriptions().values()) {
            if (!subscription.isByTags()) {
                awaitRoutes(List.of(subscription.topic()), allowMissingTopics);
                FilterCheck.run(context, subscription);
            }
        }
    }

    void start() {
        context.guard.run(() -> {
            for (String topic : context.settings.subscriptions().keySet()) {
                rebalancers.put(topic, new Rebalancer(topic, context, heartbeats, assignment, mixed));
                watch(topic);
                Route known = context.routes.get(topic);
                if (known != null) {
                    routeChanged(topic, known);
                }
            }
            timer = context.guard.every(TICK, this::tick);
        });
        for (String topic : context.settings.subscriptions().keySet()) {
            lagMeters.add(context.client
                    .metrics()
                    .watchLag(context.groupName(), context.client.namespace().unwrap(topic), () -> lag(topic)));
        }
    }

    private long lag(String topic) {
        return context.guard.get(() -> {
            List<AssignedQueue> queues = context.queues.values().stream()
                    .filter(queue -> !queue.revoked && queue.id.topic().equals(topic))
                    .toList();
            return queues.stream().allMatch(AssignedQueue::knowsLag)
                    ? queues.stream().mapToLong(AssignedQueue::lag).sum()
                    : ClientMetrics.UNKNOWN_LAG;
        });
    }

    /** The state of an assigned queue, as the application names it. Call it under the lock. */
    AssignedQueue assigned(MessageQueue id) {
        checkOpen();
        AssignedQueue queue = context.queues.get(context.client.namespace().wrap(id));
        if (queue == null || queue.revoked) {
            throw new InvalidArgumentException(
                    id + " is not assigned to this consumer; a rebalance may have moved it, see assignment()");
        }
        return queue;
    }

    /** Call it under the lock. */
    void checkOpen() {
        if (inbox.isClosed()) {
            throw new IllegalStateException("the consumer is closed; start a new one");
        }
    }

    /** Waits for the first assignment and its start offsets, so that a message sent afterwards is received. */
    void awaitJoined(boolean allowMissingTopics) {
        List<String> topics = context.settings.topics();
        awaitRoutes(topics, allowMissingTopics);
        if (!await(context.client.startTimeout(), () -> topics.stream().allMatch(assignment::hasTarget))) {
            throw failure("group [" + context.settings.group()
                    + "] could not be joined; check the brokers, and that the group exists ('pharos group create')");
        }
        await(context.client.startTimeout(), assignment::isSettled);
    }

    /** See {@link PushConsumer#checkFetching}. */
    void checkFetching() {
        await(
                context.client.requestTimeout(),
                () -> context.queues.values().stream()
                        .allMatch(queue -> queue.hasPulled || queue.delayed || queue.revoked));
        context.guard.run(() -> {
            context.settings.topics().forEach(topic -> FetchProblems.requireReadable(topic, context.route(topic)));
            heartbeats.failures().forEach(FetchProblems::throwIfLasting);
            rebalancers.values().forEach(rebalancer -> FetchProblems.throwIfLasting(rebalancer.failure()));
            for (AssignedQueue queue : context.queues.values()) {
                FetchProblems.throwIfLasting(queue.lockFailure);
                FetchProblems.throwIfLasting(queue.fetchFailure);
            }
        });
    }

    /** Watches topics, and waits for their routes. */
    void awaitRoutes(Collection<String> topics, boolean allowMissing) {
        context.guard.run(() -> topics.forEach(this::watch));
        if (!await(context.client.startTimeout(), () -> context.routes.keySet().containsAll(topics))) {
            throw context.client.routes().unreachable();
        }
        await(
                SharedRoutes.NEW_TOPIC_GRACE,
                () -> allowMissing
                        || topics.stream()
                                .allMatch(topic -> context.route(topic).exists()));
        for (String topic : topics) {
            Route route = context.route(topic);
            PharosException problem = route.problem(topic);
            if (problem != null && (route.exists() || !allowMissing)) {
                throw problem;
            }
        }
    }

    /** An exception that names the last failed background request as its cause. */
    UnavailableException failure(String message) {
        return context.guard.get(() -> {
            PharosException cause = context.lastFailure;
            return new UnavailableException(
                    cause == null ? message : message + ". Last error: " + cause.getMessage(), cause);
        });
    }

    /** Waits for a condition on the guarded state; false at the timeout. An interrupt stays pending. */
    boolean await(Duration timeout, BooleanSupplier condition) {
        long deadline = context.nowNanos() + timeout.toNanos();
        boolean interrupted = false;
        long step = FIRST_WAIT_STEP_NANOS;
        try {
            while (!context.guard.get(condition::getAsBoolean)) {
                if (context.nowNanos() - deadline >= 0) {
                    return false;
                }
                interrupted |= Thread.interrupted();
                LockSupport.parkNanos(step);
                step = Math.min(MAX_WAIT_STEP_NANOS, step + step / 4);
            }
            return true;
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Stops delivery, waits for running listeners, commits, unlocks and unregisters. */
    synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        lagMeters.forEach(Runnable::run);
        context.guard.run(() -> {
            inbox.close();
            assignment.revokeAll();
        });
        boolean finished = await(
                context.settings.closeTimeout(),
                () -> context.queues.values().stream().allMatch(queue -> queue.running == 0));
        if (!finished) {
            LOG.warn(
                    "listeners still running at close, their messages will be redelivered group=[{}]",
                    context.settings.group());
            context.guard.run(this::commitUnfinishedQueues);
        }
        await(
                context.client.startTimeout(),
                () -> context.queues.values().stream()
                        .allMatch(queue -> queue.running > 0 && queue.lastCommit.isDone()));
        context.guard.run(() -> {
            timer.cancel();
            watches.values().forEach(Scheduler.Cancellation::cancel);
        });
        // Unregistering releases the queue locks, which a listener that is still running needs.
        if (finished || !context.settings.locksQueues()) {
            context.guard.get(heartbeats::stop).join();
        }
        context.rpc.close();
        offsets.close();
    }

    private void commitUnfinishedQueues() {
        for (AssignedQueue queue : context.queues.values()) {
            context.guard.when(
                    offsets.commit(queue, queue.consumedOffset()),
                    done -> {},
                    failure -> context.failed("final offset commit", failure));
        }
    }

    private void watch(String topic) {
        watches.computeIfAbsent(
                topic,
                _ -> context.client
                        .routes()
                        .watch(topic, route -> context.guard.run(() -> routeChanged(topic, route))));
    }

    private void routeChanged(String topic, Route route) {
        if (!route.equals(context.routes.put(topic, route))) {
            FetchProblems.warnIfUnreadable(context.settings.group(), topic, route);
        }
        offsets.routeChanged(topic, route);
        fetcher.routeChanged(topic, route);
        sendHeartbeats();
        Rebalancer rebalancer = rebalancers.get(topic);
        if (rebalancer != null && !inbox.isClosed()) {
            rebalancer.trigger();
        }
    }

    private void tick() {
        sendHeartbeats();
        assignment.tick();
        if (!inbox.isClosed()) {
            rebalancers.values().forEach(Rebalancer::runIfDue);
        }
        context.routes.forEach((topic, route) -> {
            if (!route.exists()) {
                context.client.routes().refresh(topic);
            }
        });
    }

    /** A consumer with manually assigned queues has no subscription, and so joins no group. */
    private void sendHeartbeats() {
        if (!context.settings.registers()) {
            return;
        }
        heartbeats.update(rebalancers.keySet().stream()
                .flatMap(topic -> context.route(topic).addresses().stream())
                .collect(Collectors.toSet()));
    }

    private void registered() {
        assignment.renewLocks();
        rebalance();
    }

    private void rebalance() {
        if (!inbox.isClosed()) {
            rebalancers.values().forEach(Rebalancer::trigger);
        }
    }

    private void disconnected(String address) {
        context.guard.enter(() -> heartbeats.invalidate(address));
    }

    private RequestTable handlers() {
        return RequestTable.builder()
                .onEventLoop(NotifyConsumerIdsChanged.SPEC, guarded(request -> {
                    // Another member may have seen a route change that this one has not polled yet.
                    rebalancers.keySet().forEach(context.client.routes()::refresh);
                    rebalance();
                    return Reply.OK;
                }))
                .onEventLoop(ResetClientOffsets.SPEC, guarded(this::reset))
                .onEventLoop(
                        GetConsumerStatus.SPEC,
                        guarded(request -> Reply.ok(ConsumerStatus.offsets(context, request.topic()))))
                .onEventLoop(
                        GetConsumerRunningInfo.SPEC, guarded(request -> Reply.ok(ConsumerStatus.runningInfo(context))))
                .build();
    }

    private <Q extends Request> Handler<Q> guarded(Function<Q, Reply> handler) {
        return Handler.answering((request, exchange) -> context.guard.get(() -> handler.apply(request)));
    }

    private Reply reset(ResetClientOffsets request) {
        request.offsets().offsets().forEach((id, offset) -> {
            AssignedQueue queue = context.queues.get(id);
            if (queue != null) {
                fetcher.seek(queue, offset);
            }
        });
        return Reply.OK;
    }
}

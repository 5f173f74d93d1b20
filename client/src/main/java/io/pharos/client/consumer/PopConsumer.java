package io.pharos.client.consumer;

import io.pharos.base.Scheduler;
import io.pharos.client.error.BrokerException;
import io.pharos.client.error.InvalidArgumentException;
import io.pharos.client.error.PharosException;
import io.pharos.client.error.UnavailableException;
import io.pharos.client.internal.Arguments;
import io.pharos.client.internal.ClientContext;
import io.pharos.client.internal.Futures;
import io.pharos.client.internal.Namespace;
import io.pharos.client.internal.Route;
import io.pharos.client.internal.Rpc;
import io.pharos.client.internal.SharedRoutes;
import io.pharos.client.internal.tracing.Observer;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.protocol.broker.AckMessage;
import io.pharos.protocol.broker.ChangeInvisibleTime;
import io.pharos.protocol.broker.CheckClientConfig;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.PopNotification;
import io.pharos.protocol.broker.PopReceipt;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Quoted;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.keys.KeyRuns;
import io.pharos.protocol.internal.network.Networks;
import io.pharos.protocol.internal.pull.BulkPop;
import io.pharos.protocol.internal.roster.KeyLayout;
import io.pharos.remoting.RequestTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives single messages from any queue, so a group can have more consumers than queues and needs no rebalancing. A
 * received message is invisible to the rest of the group for a time, and is delivered again unless it is acknowledged.
 * Thread-safe. Failures throw a {@link PharosException}.
 */
public final class PopConsumer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PopConsumer.class);
    private static final int ANY_QUEUE = -1;
    private static final long MAX_POLL_MILLIS = 15_000;
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final ClientContext context;
    private final Observer observer;
    private final ConsumerSettings settings;
    private final Rpc rpc;
    private final @Nullable String liteClientId;
    final PopRequests requests;
    private final Map<String, Route> routes = new ConcurrentSkipListMap<>();
    private final List<Scheduler.Cancellation> watches = new ArrayList<>();
    private final AtomicInteger rotation = new AtomicInteger();

    /** The requests that wait for a message at a broker. They lease nothing, so they may outlive a receive call. */
    private final Map<MessageQueue, CompletableFuture<?>> notifications = new ConcurrentHashMap<>();

    /** Brokers that have just failed. They are tried last. */
    private final Set<String> failing = ConcurrentHashMap.newKeySet();

    /** Brokers whose last messages came without the extension {@link BulkPop}. */
    private final Set<String> plainBrokers = ConcurrentHashMap.newKeySet();

    private final PopAcks acks;

    /** The acknowledgments and changes of invisible times that are in flight outside a batch. They never fail. */
    private final Map<Object, CompletableFuture<?>> openRequests = new ConcurrentHashMap<>();

    /** Why the last pop from a source failed. */
    private final Map<MessageQueue, PharosException> popFailures = new ConcurrentHashMap<>();

    /** Set when a broker has returned a packed batch. Further pops would only move the group past more of them. */
    private volatile @Nullable String packedTopic;

    /** The broker groups to which producers send the lite topics of a {@link LiteConsumer}'s one topic. */
    private final KeyLayout keyLayout = new KeyLayout();

    private volatile CompletableFuture<Void> routeChanged = new CompletableFuture<>();
    private volatile boolean closed;

    /** {@code liteClientId} is null unless it works for a {@link LiteConsumer}. */
    PopConsumer(ClientContext context, ConsumerSettings settings, Observer observer, @Nullable String liteClientId) {
        this.liteClientId = liteClientId;
        String clientId = liteClientId == null ? context.newClientId() : liteClientId;
        requests = new PopRequests(
                settings, context.clock(), clientId, context.clock().monotonicNanos());
        this.observer = observer;
        this.context = context;
        this.settings = settings;
        rpc = context.network().open("pharos-consumer", RequestTable.builder().build(), address -> {});
        acks = new PopAcks(context, rpc, settings.group());
    }

    /** Waits for the routes. */
    void start(boolean allowMissingTopics) {
        for (String topic : settings.topics()) {
            watches.add(context.routes().watch(topic, route -> {
                if (liteClientId != null) {
                    keyLayout.update(route.source(), context.clock().monotonicNanos());
                }
                if (!route.equals(routes.put(topic, route))) {
                    FetchProblems.warnIfUnreadable(settings.group(), topic, route);
                }
                CompletableFuture<Void> waiting = routeChanged;
                routeChanged = new CompletableFuture<>();
                waiting.complete(null);
            }));
        }
        long began = context.clock().monotonicNanos();
        for (String topic : settings.topics()) {
            while (true) {
                CompletableFuture<Void> changed = routeChanged;
                Route route = routes.get(topic);
                PharosException problem = route == null ? context.routes().unreachable() : route.problem(topic);
                if (problem == null || (route != null && !route.exists() && allowMissingTopics)) {
                    break;
                }
                Duration timeout = route == null ? context.startTimeout() : SharedRoutes.NEW_TOPIC_GRACE;
                if (context.clock().monotonicNanos() - began > timeout.toNanos()) {
                    throw problem;
                }
                context.routes().refresh(topic);
                Futures.awaitAny(List.of(changed), RETRY_DELAY.toMillis());
            }
        }
        try {
            checkFilters();
        } catch (InvalidArgumentException | BrokerException invalid) {
            LOG.warn("invalid SQL filter group=[{}] reason=[{}]", settings.group(), invalid.getMessage());
        }
        if (settings.start() == StartPosition.LATEST) {
            routes.forEach(this::startAtEnd);
        }
        if (liteClientId == null) {
            settings.topics().forEach(this::publishLag);
        }
    }

    private void publishLag(String topic) {
        PopLag lag = new PopLag(context, rpc, settings.group(), () -> routes.getOrDefault(topic, Route.MISSING));
        Namespace names = context.namespace();
        watches.add(context.metrics().watchLag(names.unwrap(settings.group()), names.unwrap(topic), lag)::run);
        watches.add(lag::close);
    }

    private void startAtEnd(String topic, Route route) {
        try {
            new PopStart(rpc, route, settings.group(), context.requestTimeout()).storeEndOffsets();
        } catch (UnavailableException | BrokerException failure) {
            LOG.warn(
                    "start offsets not stored, brokers choose them for a new group group=[{}] topic=[{}] reason=[{}]",
                    settings.group(),
                    topic,
                    failure.getMessage());
        }
    }

    /**
     * Has the brokers validate the SQL92 filters. Call it before the first {@link #receive}, which skips messages for good if
     * brokers ignore the end of a filter. Missing topics and unreachable brokers are not checked.
     *
     * @throws InvalidArgumentException if a filter is invalid, or a part of it has no effect
     */
    public void checkFilters() {
        checkOpen();
        for (Subscription subscription : settings.subscriptions().values()) {
            if (!subscription.isByTags()) {
                FilterCheck.run(
                        rpc,
                        routes.getOrDefault(subscription.topic(), Route.MISSING),
                        new CheckClientConfig("pharos-pop", settings.group(), null, subscription),
                        context.requestTimeout());
            }
        }
    }

    /**
     * As {@link PushConsumer#checkFetching}. It asks the brokers without receiving a message, so it also works before the
     * first {@link #receive}. Takes up to a request timeout.
     *
     * @throws PharosException with the reason why messages cannot be fetched
     */
    public void checkFetching() {
        checkOpen();
        requireNoPackedBatch();
        routes.forEach(FetchProblems::requireReadable);
        List<CompletableFuture<?>> probes = new ArrayList<>();
        for (MessageQueue source : sources()) {
            FetchProblems.throwIfLasting(popFailures.get(source));
            String address = routes.getOrDefault(source.topic(), Route.MISSING).master(source.brokerName());
            if (address != null) {
                Request probe =
                        requests.named(new PopNotification(settings.group(), source.topic(), -1, 0, 0, false, null));
                probes.add(rpc.callChecked(address, probe, context.requestTimeout())
                        .exceptionally(failure -> {
                            FetchProblems.throwIfLasting(Futures.typed(failure));
                            return null;
                        }));
            }
        }
        Futures.join(Futures.all(probes));
    }

    /**
     * Receives messages of one topic and broker.
     *
     * @param maxMessages 1 to 1,000; Apache RocketMQ delivers at most 32
     * @param invisibleTime for which the caller holds the messages
     * @param wait how long to wait for a message; zero for not at all
     * @return empty if none arrived in time
     */
    public List<PoppedMessage> receive(int maxMessages, Duration invisibleTime, Duration wait) {
        acks.receiving();
        return receive(maxMessages, invisibleTime, wait, false, KeyRuns.IF_GROUP_ALLOWS);
    }

    /** With {@code sparesLast}, the delivery of a {@link PoppedMessage#isLastAttempt} that is a retry does not count. */
    List<PoppedMessage> receive(
            int maxMessages, Duration invisibleTime, Duration wait, boolean sparesLast, KeyRuns runs) {
        Arguments.inRange(
                "maxMessages", maxMessages, 1, liteClientId == null ? BulkPop.MAX_MESSAGES : PopMessage.MAX_MESSAGES);
        long invisibleMillis =
                Arguments.duration("invisibleTime", invisibleTime).toMillis();
        long waitNanos = wait.isZero() ? 0 : Arguments.duration("wait", wait).toNanos();
        long deadline = context.clock().monotonicNanos() + waitNanos;
        while (true) {
            CompletableFuture<Void> changed = routeChanged;
            checkOpen();
            requireNoPackedBatch();
            List<MessageQueue> sources = sources();
            List<PharosException> failures = new ArrayList<>();
            for (MessageQueue source : sources) {
                try {
                    List<PoppedMessage> messages =
                            pop(source, ANY_QUEUE, maxMessages, invisibleMillis, sparesLast, runs);
                    failing.remove(source.brokerName());
                    popFailures.remove(source);
                    if (!messages.isEmpty()) {
                        return messages;
                    }
                } catch (UnavailableException | BrokerException failure) {
                    failing.add(source.brokerName());
                    popFailures.put(source, failure);
                    context.metrics().consumerRequestFailed(settings.group());
                    context.routes().refresh(source.topic());
                    failures.add(failure);
                }
            }
            if (!failures.isEmpty() && failures.size() == sources.size()) {
                throw failures.get(0);
            }
            long leftMillis =
                    TimeUnit.NANOSECONDS.toMillis(deadline - context.clock().monotonicNanos());
            if (leftMillis <= 0) {
                return List.of();
            }
            List<CompletableFuture<?>> events = new ArrayList<>(List.of(changed));
            sources.stream()
                    .filter(source -> !failing.contains(source.brokerName()))
                    .forEach(source -> events.add(notification(source)));
            Futures.awaitAny(events, failures.isEmpty() ? leftMillis : Math.min(leftMillis, RETRY_DELAY.toMillis()));
        }
    }

    /** Receives at most one message of a queue, without waiting. Its topic is a wire name. */
    List<PoppedMessage> receiveOne(MessageQueue queue, Duration invisibleTime) {
        checkOpen();
        return pop(queue, queue.queueId(), 1, invisibleTime.toMillis(), false, KeyRuns.NEVER);
    }

    /** Ends a message's delivery. Throws {@link BrokerException} with code 208 if its invisible time has ended. */
    public void ack(PoppedMessage message) {
        Futures.join(acknowledge(message, false));
    }

    /**
     * As {@link #ack}. Acknowledgments that are made together share a request, and each has its own result. If a thread
     * calls {@link #receive} without waiting for them, its further ones wait up to 5 ms to travel with its next receive. The future
     * completes on a network thread, which must not be blocked.
     */
    public CompletableFuture<Void> ackAsync(PoppedMessage message) {
        return acknowledge(message, true);
    }

    /**
     * Acknowledges some messages and receives the next, as {@link #ack} and {@link #receive}, in one round trip to a Pharos
     * broker. If it throws, the caller holds no new message, and the acknowledgments that were valid may have been stored.
     *
     * @param done may be empty
     */
    public List<PoppedMessage> ackAndReceive(
            List<PoppedMessage> done, int maxMessages, Duration invisibleTime, Duration wait) {
        List<CompletableFuture<Void>> results = new ArrayList<>(done.size());
        List<PoppedMessage> next = List.of();
        try {
            for (PoppedMessage message : done) {
                results.add(
                        message.allowsBatchAck()
                                ? acks.addForNextPop(masterOf(message), message)
                                : acknowledge(message, false));
            }
            // If an acknowledgment fails, the new messages go back. Other brokers would count that as a retry.
            if (!done.isEmpty() && allowsPrefetch()) {
                next = receive(maxMessages, invisibleTime, Duration.ZERO, false, KeyRuns.IF_GROUP_ALLOWS);
            }
        } finally {
            acks.flush();
        }
        try {
            Futures.join(Futures.all(results));
        } catch (PharosException failure) {
            giveBack(next);
            throw failure;
        }
        return next.isEmpty() ? receive(maxMessages, invisibleTime, wait, false, KeyRuns.IF_GROUP_ALLOWS) : next;
    }

    /** The last goes first, because the next delivery of a key's first message ends the receipts of the others. */
    private void giveBack(List<PoppedMessage> messages) {
        for (int i = messages.size() - 1; i >= 0; i--) {
            var unused = CompletableFuture.completedFuture(messages.get(i))
                    .thenCompose(message -> change(message, Duration.ZERO, true, ExtFields.EMPTY));
        }
    }

    /** With {@code mayWait}, the next pop may carry it. */
    CompletableFuture<Void> acknowledge(PoppedMessage message, boolean mayWait) {
        if (!message.allowsBatchAck()) {
            return track(call(message, deliveryOf(message)).thenAccept(response -> {}));
        }
        return acks.add(masterOf(message), message, mayWait);
    }

    /**
     * Stores a message as a dead letter now, with the cause in its property {@link ReceivedMessage#FAILURE_CAUSE}, and
     * acknowledges it. If this throws, the message is delivered again, and a dead letter may exist too.
     */
    public void deadLetter(PoppedMessage message, Throwable cause) {
        Command unused = Futures.join(call(
                message,
                RetryCopies.requestedDeadLetter(settings.group(), message.wireTopic(), message.pulled(), cause)));
        ack(message);
    }

    void storeDeadLetter(PoppedMessage message, @Nullable Throwable cause) {
        Command unused = Futures.join(
                call(message, RetryCopies.deadLetter(settings.group(), message.wireTopic(), message.pulled(), cause)));
    }

    /** Sets when a message is delivered again, counted from now: later to keep working on it, or sooner to retry it. */
    public void changeInvisibleTime(PoppedMessage message, Duration invisibleTime) {
        Futures.join(changeInvisibleTimeAsync(message, invisibleTime));
    }

    /**
     * As {@link #changeInvisibleTime(PoppedMessage, Duration)}. Wait for it before the next request about this message. The
     * future completes on a network thread, which must not be blocked.
     */
    public CompletableFuture<Void> changeInvisibleTimeAsync(PoppedMessage message, Duration invisibleTime) {
        return change(message, invisibleTime, false, ExtFields.EMPTY);
    }

    /** False if a broker may count the delivery of a message that is given back. */
    boolean allowsPrefetch() {
        return plainBrokers.isEmpty();
    }

    /** {@code suspend} keeps the next delivery from counting as a retry. {@code failure} has further header fields. */
    CompletableFuture<Void> change(PoppedMessage message, Duration invisibleTime, boolean suspend, ExtFields failure) {
        long millis = invisibleTime.isZero()
                ? 0
                : Arguments.duration("invisibleTime", invisibleTime).toMillis();
        Request request = new ChangeInvisibleTime(deliveryOf(message), millis, suspend);
        return track(call(message, Networks.withFields(request, failure))
                .thenAccept(response -> message.renew(
                        ChangeInvisibleTime.Answer.from(response.ext()).renew(message.receipt()))));
    }

    private CompletableFuture<Void> track(CompletableFuture<Void> request) {
        CompletableFuture<?> ended = request.exceptionally(failure -> null);
        Object key = new Object();
        openRequests.put(key, ended);
        var unused = ended.thenRun(() -> openRequests.remove(key));
        return request;
    }

    /**
     * Waits up to a request timeout for the acknowledgments that were made. Other messages return to the group when their
     * invisible time ends.
     */
    @Override
    public void close() {
        closed = true;
        watches.forEach(Scheduler.Cancellation::cancel);
        routeChanged.complete(null);
        List<CompletableFuture<?>> open = new ArrayList<>(openRequests.values());
        open.add(acks.drain());
        Futures.all(open)
                .completeOnTimeout(null, context.requestTimeout().toNanos(), TimeUnit.NANOSECONDS)
                .join();
        rpc.close();
        context.children().remove(this);
    }

    /** One for each topic and broker, starting with another each time. */
    private List<MessageQueue> sources() {
        List<MessageQueue> sources = routes.values().stream()
                .flatMap(route -> route.readable().stream().filter(queue -> queue.queueId() == 0))
                .collect(Collectors.toCollection(ArrayList::new));
        int turn = rotation.incrementAndGet();
        Collections.rotate(sources, turn);
        // A broker that has failed still gets an occasional turn while the others are busy.
        if (turn % PopMessage.MAX_MESSAGES >= sources.size()) {
            sources.sort(Comparator.comparing(source -> failing.contains(source.brokerName())));
        }
        return sources;
    }

    private List<PoppedMessage> pop(
            MessageQueue source, int queueId, int maxMessages, long invisibleMillis, boolean sparesLast, KeyRuns runs) {
        Subscription subscription =
                Objects.requireNonNull(settings.subscriptions().get(source.topic()));
        String address = masterOf(source.topic(), source.brokerName());
        Request request = liteClientId != null
                ? requests.litePop(liteClientId, source, maxMessages, invisibleMillis)
                : new BulkPop(
                        requests.ordinaryPop(subscription, queueId, maxMessages, invisibleMillis),
                        maxMessages,
                        sparesLast,
                        runs);
        Command response = Futures.join(acks.pop(address, source.topic(), requests.named(request)));
        if (response.code() == PopCodes.POLLING_TIMEOUT) {
            return List.of();
        }
        String broker = source.brokerName();
        String topic = context.namespace().unwrap(source.topic());
        PopResponse popped = PopResponse.decode(
                Rpc.checked(address, response),
                topic,
                broker,
                subscription,
                liteClientId == null ? null : settings.group());
        boolean unusedChange =
                BulkPop.isServed(response.ext()) ? plainBrokers.remove(broker) : plainBrokers.add(broker);
        for (PoppedMessage unwanted : popped.unwanted()) {
            CompletableFuture<Void> unused = acknowledge(unwanted, false);
        }
        if (popped.hasPackedBatch()) {
            packedTopic = topic;
            requireNoPackedBatch();
        }
        List<PoppedMessage> messages = popped.wanted();
        context.metrics().received(settings.group(), topic, messages.size());
        observer.received(
                settings.group(), messages.stream().map(PoppedMessage::message).toList());
        return messages;
    }

    private void requireNoPackedBatch() {
        String topic = packedTopic;
        if (topic != null) {
            throw new InvalidArgumentException("topic [" + topic + "] is a batch topic of Apache RocketMQ, which pops"
                    + " only whole batches; consume it without pop, after resetting the group's offsets");
        }
    }

    /** Sends a request to the master of each broker. */
    List<CompletableFuture<Command>> callAll(Request request) {
        List<String> masters = new ArrayList<>();
        for (MessageQueue source : sources()) {
            String address = routes.getOrDefault(source.topic(), Route.MISSING).master(source.brokerName());
            if (address != null) {
                masters.add(address);
            }
        }
        return callEach(masters, request);
    }

    /** As {@link #callAll}, but sends nothing and throws if a broker group that has keys is down. */
    List<CompletableFuture<Command>> callAllOrNone(String topic, Request request) {
        long now = context.clock().monotonicNanos();
        Set<String> brokers =
                sources().stream().map(MessageQueue::brokerName).collect(Collectors.toCollection(TreeSet::new));
        Route route = routes.getOrDefault(topic, Route.MISSING);
        keyLayout.update(route.source(), now).keySet().stream()
                .filter(broker -> route.master(broker) == null)
                .forEach(brokers::add);
        List<String> masters =
                brokers.stream().map(broker -> masterOf(topic, broker)).toList();
        return callEach(masters, request);
    }

    private List<CompletableFuture<Command>> callEach(List<String> masters, Request request) {
        if (masters.isEmpty()) {
            throw new UnavailableException(
                    "no broker of " + settings.topics() + " has a master; try again later", null);
        }
        return masters.stream()
                .map(address -> rpc.callChecked(address, request, context.requestTimeout()))
                .toList();
    }

    private CompletableFuture<?> notification(MessageQueue source) {
        String address = masterOf(source.topic(), source.brokerName());
        notifications.values().removeIf(CompletableFuture::isDone);
        return notifications.computeIfAbsent(
                source,
                same -> rpc.callChecked(
                                address,
                                liteClientId != null
                                        ? requests.litePop(liteClientId, source, 1, 0)
                                                .waiting(MAX_POLL_MILLIS, true)
                                        : requests.named(new PopNotification(
                                                settings.group(),
                                                source.topic(),
                                                -1,
                                                MAX_POLL_MILLIS,
                                                context.clock().wallMillis(),
                                                settings.mode() == ConsumerSettings.Mode.ORDERED,
                                                null)),
                                context.requestTimeout().plusMillis(MAX_POLL_MILLIS))
                        .handle((response, failure) -> failure == null
                                && (liteClientId != null
                                        || "true".equals(response.ext().get("hasMsg"))))
                        .thenCompose(found -> found ? CompletableFuture.completedFuture(null) : pause()));
    }

    /** Keeps a broker that refuses to wait from being asked in a tight loop. */
    private CompletableFuture<Void> pause() {
        CompletableFuture<Void> elapsed = new CompletableFuture<>();
        Scheduler.Cancellation unused = context.scheduler().schedule(PAUSE, () -> elapsed.complete(null));
        return elapsed;
    }

    private AckMessage deliveryOf(PoppedMessage message) {
        PopReceipt receipt = message.receipt();
        return liteClientId == null
                ? AckMessage.of(settings.group(), message.wireTopic(), receipt)
                : new AckMessage(
                        settings.group(),
                        message.wireTopic(),
                        0,
                        receipt.offset(),
                        receipt,
                        message.message().liteTopic().orElseThrow());
    }

    CompletableFuture<Command> call(PoppedMessage message, Request request) {
        return rpc.callChecked(masterOf(message), request, context.requestTimeout())
                .exceptionally(failure -> {
                    throw Futures.typed(failure);
                });
    }

    private String masterOf(PoppedMessage message) {
        checkOpen();
        return masterOf(message.wireTopic(), message.receipt().brokerName());
    }

    private String masterOf(String topic, String brokerName) {
        String address = routes.getOrDefault(topic, Route.MISSING).master(brokerName);
        if (address == null) {
            throw new UnavailableException(
                    "broker [" + Quoted.bounded(brokerName) + "] of topic [" + topic
                            + "] has no master; try again later",
                    null);
        }
        return address;
    }

    void checkOpen() {
        if (closed) {
            throw new IllegalStateException("the consumer is closed; create a new one");
        }
    }
}

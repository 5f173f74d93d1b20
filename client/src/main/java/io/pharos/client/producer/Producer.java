package io.pharos.client.producer;

import io.pharos.base.Scheduler;
import io.pharos.client.error.InvalidArgumentException;
import io.pharos.client.error.PharosException;
import io.pharos.client.internal.Arguments;
import io.pharos.client.internal.ClientContext;
import io.pharos.client.internal.Futures;
import io.pharos.client.internal.Guard;
import io.pharos.client.internal.Heartbeats;
import io.pharos.client.internal.Route;
import io.pharos.client.internal.Rpc;
import io.pharos.client.internal.tracing.CallScope;
import io.pharos.client.internal.tracing.Observer;
import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.client.message.SendReceipt;
import io.pharos.client.message.TimerReceipt;
import io.pharos.protocol.broker.EndTransaction;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.RecallMessage;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.RecallHandle;
import io.pharos.protocol.message.SysFlag;
import io.pharos.remoting.LogLimiter;
import io.pharos.remoting.RequestTable;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends messages to any topic, at least once. Thread-safe; share one, because concurrent sends are batched.
 *
 * <p>Every send blocks while the buffer is full, or while a {@link Transaction} of its ordering key is unconfirmed. Using a closed producer throws {@link IllegalStateException}.
 */
public final class Producer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Producer.class);

    /** A topic that is not used for this long has its route released. */
    private static final Duration ROUTE_IDLE_TIME = Duration.ofMinutes(5);

    private final Map<String, TopicSender> topics = new ConcurrentHashMap<>();
    private final AtomicInteger requestsInFlight = new AtomicInteger();
    private final ClientContext context;
    private final Observer observer;
    private final ProducerSettings settings;
    private final MessageEncoder encoder;
    private final SendBuffer buffer;
    private final Completions completions;
    private final Rpc rpc;
    private final Guard heartbeatGuard;
    private final Heartbeats heartbeats;
    private final Scheduler.Cancellation heartbeatTimer;
    private final LogLimiter oneWayFailures;
    private final Masters masters;
    private final PendingReplies requests;
    private final Scheduler.Cancellation releaseTimer;
    private final @Nullable TransactionChecks checks;
    private final @Nullable TransactionDecisions decisions;

    Producer(
            ClientContext context,
            ProducerSettings settings,
            @Nullable TransactionChecker checker,
            List<String> checkedTopics,
            Observer observer) {
        this.observer = observer;
        this.context = context;
        this.settings = settings;
        encoder = new MessageEncoder(settings, context.clock());
        buffer = new SendBuffer(settings.bufferBytes());
        completions = new Completions(buffer);
        oneWayFailures = new LogLimiter(context.clock(), "failed one-way sends", Duration.ofSeconds(10), 5);
        heartbeatGuard = new Guard(context.scheduler());
        masters = new Masters(context);
        checks = checker == null ? null : new TransactionChecks(context, settings.group(), checker, masters, observer);
        decisions = checks == null ? null : new TransactionDecisions(context, checks);
        String clientId = context.newClientId();
        requests = new PendingReplies(context.scheduler(), clientId);
        RequestTable.Builder handlers = RequestTable.builder();
        requests.enter(handlers);
        if (checks != null && decisions != null) {
            checks.enter(handlers, this::rpc, decisions::adopt);
        }
        rpc = context.network().open("pharos-producer", handlers.build(), this::disconnected);
        checkedTopics.forEach(this::track);
        HeartBeatBody body =
                new HeartBeatBody(clientId, new TreeSet<>(Set.of(settings.group())), new TreeMap<>(), 0, false);
        heartbeats = new Heartbeats(
                context, heartbeatGuard, rpc, body, () -> {}, failure -> LOG.debug("heartbeat failed", failure));
        heartbeatTimer = heartbeatGuard.every(Duration.ofSeconds(1), this::sendHeartbeats);
        releaseTimer = context.scheduler().every(ROUTE_IDLE_TIME.dividedBy(5), this::releaseUnused);
    }

    /**
     * Sends a message and waits for the broker's acknowledgement.
     *
     * @throws PharosException when it is rejected, or not acknowledged within the send timeout
     */
    public SendReceipt send(Message message) {
        return Futures.join(submit(message, true));
    }

    /**
     * Sends a message without waiting for the broker. The future fails with a {@link PharosException}; cancelling it does
     * not stop the send.
     *
     * <p>Futures complete on the producer's one callback thread. A callback may send, but fails instead of blocking when
     * the buffer is full, and must not wait for another future of this producer.
     */
    public CompletableFuture<SendReceipt> sendAsync(Message message) {
        try {
            return submit(message, false);
        } catch (PharosException rejected) {
            return CompletableFuture.failedFuture(rejected);
        }
    }

    /**
     * Sends a message without a receipt. It is batched and retried like any other; a failure is logged and counted.
     *
     * @throws PharosException when the message is too large or the buffer stays full
     */
    public void sendOneWay(Message message) {
        String topic = message.topic();
        CompletableFuture<SendReceipt> unused = submit(message, false).whenComplete((receipt, failure) -> {
            if (failure != null && oneWayFailures.allows()) {
                LOG.warn("one-way send failed topic=[{}] reason=[{}]", topic, failure.getMessage());
            }
        });
    }

    /**
     * Stores a half message, and waits for the broker. Run the local transaction next, then commit or roll back. Until the
     * transaction is ended or closed, this producer answers its checks with {@code UNKNOWN}, so always close it.
     *
     * @throws PharosException as {@link #send}
     * @throws IllegalStateException if the producer has no {@link ProducerBuilder#transactionChecker}
     */
    public Transaction begin(Message message) {
        return open(message, true);
    }

    /**
     * As {@link #begin}, for a transaction that may be left to the checker without being closed. A {@code COMMIT} of this
     * producer's checker counts at once, and a {@code ROLLBACK} only after 5 minutes.
     */
    public Transaction prepare(Message message) {
        return open(message, false);
    }

    private Transaction open(Message original, boolean holdsChecks) {
        if (checks == null || decisions == null) {
            throw new IllegalStateException("transactions need a checker; set ProducerBuilder.transactionChecker");
        }
        Arguments.require(
                !MessageEncoder.isDelayed(original), "a transactional message cannot be delayed; remove the delay");
        Message message = checks.beginning(original);
        track(message.topic());
        PendingSend send = enqueue(message, true, true);
        if (holdsChecks) {
            checks.hold(send.id());
        }
        SendReceipt receipt;
        try {
            receipt = Futures.join(send.future);
        } catch (PharosException failure) {
            checks.ended(send.id());
            throw failure;
        }
        SendMessage.Answer half = Objects.requireNonNull(send.response);
        String topic = context.namespace().wrap(message.topic());
        String storedAt = Objects.requireNonNull(send.storedAt);
        long physicalOffset = MessageId.parse(half.msgId()).physicalOffset();
        String name = message.topic();
        TransactionDecisions.Pending pending = decisions.open(
                receipt.messageId(),
                message,
                commit -> rpc.callChecked(
                                masters.known(topic, receipt.queue().brokerName())
                                        .orElse(storedAt),
                                new EndTransaction(
                                        topic,
                                        settings.group(),
                                        half.queueOffset(),
                                        physicalOffset,
                                        commit ? SysFlag.COMMIT : SysFlag.ROLLBACK,
                                        false,
                                        receipt.messageId()),
                                context.requestTimeout())
                        .thenRun(() -> observer.transactionEnded(
                                settings.group(), name, receipt.messageId(), storedAt, commit, false)));
        return checks.begun(
                new Transaction(receipt, () -> UnqueuedMessage.half(send.message, receipt.queue()), pending));
    }

    /**
     * Cancels a timed message before it is due. Any producer may do so.
     *
     * @param handle {@link SendReceipt#recallHandle()}
     * @return the id of the recalled message
     * @throws PharosException if the message is no longer pending, or its broker is unreachable
     */
    public String recall(String handle) {
        buffer.checkOpen();
        RecallHandle parsed;
        try {
            parsed = RecallHandle.parse(handle);
        } catch (IllegalArgumentException malformed) {
            throw new InvalidArgumentException(String.valueOf(malformed.getMessage()), malformed);
        }
        RecallMessage request = new RecallMessage(settings.group(), Arguments.topic(parsed.topic()), handle);
        return Futures.join(masters.find(parsed.topic(), parsed.brokerName())
                .thenCompose(address -> rpc.callChecked(address, request, context.requestTimeout()))
                .thenApply(response -> parsed.uniqueKey()));
    }

    /**
     * As {@link #send} for a message with a {@linkplain Message#withTimerName timer name}, and also says whether it has replaced a
     * pending timer.
     *
     * @throws PharosException as {@link #send}
     */
    public TimerReceipt setTimer(Message message) {
        Arguments.require(message.timerName().isPresent(), "the message has no timer name; use withTimerName");
        PendingSend send = enqueue(message, true, false);
        return new TimerReceipt(Futures.join(send.future), send.replacedTimer);
    }

    /**
     * Cancels the pending timer that has a name, in every broker group of its topic. Any producer may do so, also repeatedly. It
     * does not wait for earlier asynchronous sends.
     *
     * @return true if a timer was pending, and will never be delivered; false if none was
     * @throws PharosException if a broker group is down or refuses, so that the timer may still be pending; call it again
     */
    public boolean cancelTimer(String topic, String name) {
        buffer.checkOpen();
        return Futures.join(new TimerCancellations(context, masters, rpc).cancel(topic, name));
    }

    /** As {@link #cancelTimer}, with a future like that of {@link #sendAsync}. */
    public CompletableFuture<Boolean> cancelTimerAsync(String topic, String name) {
        buffer.checkOpen();
        try {
            return completions.onCallbackThread(new TimerCancellations(context, masters, rpc).cancel(topic, name));
        } catch (PharosException rejected) {
            return CompletableFuture.failedFuture(rejected);
        }
    }

    /**
     * Sends a message and waits for a consumer's {@link #reply}. Either side may use Apache RocketMQ's client. The topic must
     * exist.
     *
     * @throws ReplyTimeoutException if no reply arrives within the timeout
     * @throws PharosException as {@link #send}
     */
    public ReceivedMessage request(Message message, Duration timeout) {
        return Futures.join(startRequest(message, timeout));
    }

    /**
     * As {@link #request}, with a future like that of {@link #sendAsync}. The first request to a topic blocks until its brokers
     * know this producer.
     */
    public CompletableFuture<ReceivedMessage> requestAsync(Message message, Duration timeout) {
        try {
            return completions.onCallbackThread(startRequest(message, timeout));
        } catch (PharosException rejected) {
            return CompletableFuture.failedFuture(rejected);
        }
    }

    private CompletableFuture<ReceivedMessage> startRequest(Message message, Duration timeout) {
        buffer.checkOpen();
        Duration limit = Arguments.duration("timeout", timeout);
        long began = context.clock().monotonicNanos();
        registerForReplies(Arguments.topic(context.namespace().wrap(message.topic())));
        PendingReplies.Pending request =
                requests.open(message, limit, Duration.ofNanos(context.clock().monotonicNanos() - began));
        try {
            var unused = submit(request.message(), true).exceptionally(failure -> {
                request.reply().completeExceptionally(failure);
                return null;
            });
        } catch (RuntimeException rejected) {
            request.reply().completeExceptionally(rejected);
            throw rejected;
        }
        return request.reply();
    }

    /** A broker finds a requester by its heartbeat. Apache RocketMQ's client replies through any broker of the cluster. */
    private void registerForReplies(String topic) {
        Route route = Futures.join(masters.route(topic));
        PharosException problem = route.problem(topic);
        if (problem != null) {
            context.routes().refresh(topic);
            throw problem;
        }
        Set<String> addresses = new HashSet<>(route.addresses());
        route.brokers().values().stream()
                .map(broker -> PendingReplies.replyTopic(broker.cluster()))
                .distinct()
                .forEach(replies ->
                        addresses.addAll(Futures.join(masters.route(replies)).addresses()));
        Futures.join(heartbeatGuard.get(() -> {
            sendHeartbeats();
            return heartbeats.firstSent(addresses);
        }));
    }

    /** As {@link #reply(ReceivedMessage, byte[])}, with a UTF-8 body. */
    public void reply(ReceivedMessage request, String body) {
        reply(request, body.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Answers a {@link #request} through the broker that delivered it, and waits until the requester has the reply.
     *
     * @throws PharosException if the message is no request, or the requester is gone
     */
    public void reply(ReceivedMessage request, byte[] body) {
        buffer.checkOpen();
        Message reply = PendingReplies.replyTo(request, body);
        EncodedMessage encoded = encoder.encode(reply, false);
        SendMessage send = new SendMessage(
                SendMessage.Form.REPLY_SHORT,
                settings.group(),
                reply.topic(),
                Batch.TEMPLATE_TOPIC,
                1,
                0,
                encoded.sysFlag(),
                encoded.bornMillis(),
                0,
                encoded.properties(),
                0,
                false,
                null,
                false,
                encoded.body());
        Command unused =
                Futures.join(masters.find(reply.topic(), request.queue().brokerName())
                        .thenCompose(address -> rpc.callChecked(address, send, settings.sendTimeout())));
    }

    /** Waits until every earlier send has succeeded or failed, and its callbacks have run. */
    public void flush() {
        checkNotInCallback();
        Futures.join(buffer.flush());
    }

    /** How much of the buffer is in use, in bytes. */
    public long bufferedBytes() {
        return buffer.usedBytes();
    }

    /** Flushes, unregisters and disconnects. An interrupt does not cut the flush short. */
    @Override
    public void close() {
        checkNotInCallback();
        synchronized (topics) {
            if (!buffer.close()) {
                return;
            }
            buffer.flush().join();
            if (decisions != null) {
                decisions.close();
            }
            heartbeatTimer.cancel();
            releaseTimer.cancel();
            requests.close();
            topics.values().forEach(TopicSender::close);
            heartbeatGuard.get(heartbeats::stop).join();
            masters.close();
            if (checks != null) {
                checks.close();
            }
            rpc.close();
            completions.close();
            context.children().remove(this);
        }
    }

    private Rpc rpc() {
        return rpc;
    }

    /** Keeps the producer registered at the topic's masters, so that they can send checks. */
    private void track(String topic) {
        buffer.checkOpen();
        masters.keep(context.namespace().wrap(topic));
    }

    private CompletableFuture<SendReceipt> submit(Message message, boolean synchronous) {
        return enqueue(message, synchronous, false).future;
    }

    private PendingSend enqueue(Message message, boolean synchronous, boolean half) {
        buffer.checkOpen();
        Observer.Send observed = CallScope.sending(observer, settings.group(), message, half);
        try {
            long timeoutNanos = settings.sendTimeout().toNanos();
            PendingSend send = new PendingSend(
                    encoder.encode(observed == null ? message : observed.message(), half),
                    context.clock().monotonicNanos(),
                    synchronous);
            send.observed = observed;
            // Brokers name their cluster, which a reply needs, only in a message that is sent alone.
            send.solo |= PendingReplies.isRequest(message);
            if (decisions != null && !half) {
                decisions.awaitCommitsBefore(message, settings.sendTimeout());
            }
            TopicSender sender = senderOf(message.topic());
            buffer.acquire(send, completions.isCallbackThread() ? 0 : timeoutNanos);
            if (half) {
                Objects.requireNonNull(checks).opened(send.id());
            }
            while (!sender.add(send)) {
                topics.remove(message.topic(), sender);
                sender = senderOf(message.topic());
            }
            return send;
        } catch (RuntimeException rejected) {
            if (observed != null) {
                observed.failed(rejected);
            }
            if (rejected instanceof PharosException) {
                context.metrics().sendFailed(message.topic(), 1);
            }
            throw rejected;
        }
    }

    private TopicSender senderOf(String topic) {
        TopicSender known = topics.get(topic);
        return known != null
                ? known
                : topics.computeIfAbsent(
                        topic, name -> new TopicSender(name, context, settings, rpc, completions, requestsInFlight));
    }

    private void releaseUnused() {
        if (checks != null) {
            checks.forgetAbandoned();
        }
        long since = context.clock().monotonicNanos() - ROUTE_IDLE_TIME.toNanos();
        // The heartbeats to these brokers keep the way open for replies.
        if (requests.isEmpty()) {
            masters.releaseUnusedSince(since);
        }
        topics.forEach((topic, sender) -> {
            if (sender.releaseIfUnusedSince(since)) {
                topics.remove(topic, sender);
            }
        });
    }

    private void sendHeartbeats() {
        Set<String> addresses = masters.addresses();
        topics.values().forEach(topic -> addresses.addAll(topic.masters()));
        heartbeats.update(addresses);
    }

    private void disconnected(String address) {
        heartbeatGuard.after(Duration.ZERO, () -> heartbeats.invalidate(address));
    }

    private void checkNotInCallback() {
        if (completions.isCallbackThread()) {
            throw new IllegalStateException("flush and close wait for send callbacks; call them from another thread");
        }
    }
}

package io.pharos.client.producer;

import io.pharos.base.Scheduler;
import io.pharos.client.error.PharosException;
import io.pharos.client.internal.ClientContext;
import io.pharos.client.internal.Futures;
import io.pharos.client.internal.Guard;
import io.pharos.client.internal.Heartbeats;
import io.pharos.client.internal.Rpc;
import io.pharos.client.message.Message;
import io.pharos.client.message.SendReceipt;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.remoting.LogLimiter;
import io.pharos.remoting.RequestTable;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends messages to any topic, at least once. Thread-safe; share one, because concurrent sends are batched.
 *
 * <p>Every send blocks while the buffer is full. Using a closed producer throws {@link IllegalStateException}.
 */
public final class Producer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Producer.class);

    private final Map<String, TopicSender> topics = new ConcurrentHashMap<>();
    private final ClientContext context;
    private final ProducerSettings settings;
    private final MessageEncoder encoder;
    private final SendBuffer buffer;
    private final Completions completions;
    private final Rpc rpc;
    private final Guard heartbeatGuard;
    private final Heartbeats heartbeats;
    private final Scheduler.Cancellation heartbeatTimer;
    private final LogLimiter oneWayFailures;

    Producer(ClientContext context, ProducerSettings settings) {
        this.context = context;
        this.settings = settings;
        encoder = new MessageEncoder(settings, context.clock());
        buffer = new SendBuffer(settings.bufferBytes());
        completions = new Completions(buffer);
        oneWayFailures = new LogLimiter(context.clock(), "failed one-way sends", Duration.ofSeconds(10), 5);
        heartbeatGuard = new Guard(context.scheduler());
        rpc = context.network().open("pharos-producer", RequestTable.builder().build(), this::disconnected);
        HeartBeatBody body = new HeartBeatBody(
                context.newClientId(), new TreeSet<>(Set.of(settings.group())), new TreeMap<>(), 0, false);
        heartbeats = new Heartbeats(
                context, heartbeatGuard, rpc, body, () -> {}, failure -> LOG.debug("heartbeat failed", failure));
        heartbeatTimer = heartbeatGuard.every(Duration.ofSeconds(1), this::sendHeartbeats);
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
            heartbeatTimer.cancel();
            topics.values().forEach(TopicSender::close);
            heartbeatGuard.get(heartbeats::stop).join();
            rpc.close();
            completions.close();
            context.children().remove(this);
        }
    }

    private CompletableFuture<SendReceipt> submit(Message message, boolean synchronous) {
        try {
            buffer.checkOpen();
            long timeoutNanos = settings.sendTimeout().toNanos();
            PendingSend send =
                    new PendingSend(encoder.encode(message), context.clock().monotonicNanos(), synchronous);
            TopicSender sender = senderOf(message.topic());
            buffer.acquire(send, completions.isCallbackThread() ? 0 : timeoutNanos);
            sender.add(send);
            return send.future;
        } catch (PharosException rejected) {
            context.metrics().sendFailed(message.topic(), 1);
            throw rejected;
        }
    }

    private TopicSender senderOf(String topic) {
        TopicSender known = topics.get(topic);
        return known != null
                ? known
                : topics.computeIfAbsent(topic, name -> new TopicSender(name, context, settings, rpc, completions));
    }

    private void sendHeartbeats() {
        Set<String> masters = new HashSet<>();
        topics.values().forEach(topic -> masters.addAll(topic.masters()));
        heartbeats.update(masters);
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

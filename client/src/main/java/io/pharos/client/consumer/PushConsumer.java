package io.pharos.client.consumer;

import io.pharos.base.Scheduler;
import io.pharos.client.error.ClientInterruptedException;
import io.pharos.client.internal.tracing.Observer;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.remoting.LogLimiter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running consumer that calls a {@link MessageListener}. Its threads keep the JVM alive until it is closed. Thread-safe. */
public final class PushConsumer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PushConsumer.class);

    private static final Duration WATCHDOG_PERIOD = Duration.ofMillis(100);

    private final GroupMember member;
    private final ConsumerContext context;
    private final Observer observer;
    private final Retries retries;
    private final MessageListener listener;
    private final int threads;
    private final @Nullable Duration timeout;
    private final LogLimiter listenerFailures;

    /** Includes those that are stuck in an abandoned call. Changed under the guard. */
    private final Set<Worker> workers = ConcurrentHashMap.newKeySet();

    private volatile Scheduler.Cancellation watchdog = () -> {};
    private int started;

    /** A listener thread. Its fields are guarded by the consumer's guard. */
    private final class Worker {
        final Thread thread = new Thread(() -> work(this), "pharos-listener-" + context.groupName() + "-" + started++);

        /** The call whose outcome is still open. */
        @Nullable
        Delivery delivery;

        long sinceNanos;
        volatile boolean timedOut;

        /** Whether another thread has taken its place, so that it ends with its call. */
        boolean replaced;
    }

    PushConsumer(
            GroupMember member,
            Retries.Policy policy,
            MessageListener listener,
            int threads,
            @Nullable Duration timeout,
            Observer observer) {
        this.member = member;
        this.listener = listener;
        this.threads = threads;
        this.timeout = timeout;
        this.observer = observer;
        context = member.context;
        retries = new Retries(context, member.assignment, policy);
        listenerFailures = new LogLimiter(context.client.clock(), "listener failures", Duration.ofSeconds(10), 10);
    }

    void start() {
        context.guard.run(() -> {
            for (int i = 0; i < threads; i++) {
                startWorker();
            }
        });
        if (timeout != null) {
            long timeoutNanos = timeout.toNanos();
            watchdog = context.guard.every(WATCHDOG_PERIOD, () -> expire(timeoutNanos));
        }
    }

    private void startWorker() {
        Worker worker = new Worker();
        workers.add(worker);
        worker.thread.setDaemon(false);
        worker.thread.start();
    }

    private void expire(long timeoutNanos) {
        long now = context.nowNanos();
        for (Worker worker : List.copyOf(workers)) {
            Delivery delivery = worker.delivery;
            if (delivery != null && !worker.timedOut && now - worker.sinceNanos >= timeoutNanos) {
                abandon(worker, delivery);
            }
        }
    }

    private void abandon(Worker worker, Delivery delivery) {
        worker.timedOut = true;
        worker.thread.interrupt();
        if (listenerFailures.allows()) {
            LOG.warn("listener timed out group=[{}] message=[{}]", context.settings.group(), delivery.message());
        }
        // An ordered queue must not have two calls at once, so its retry waits for this one.
        if (context.settings.mode() != ConsumerSettings.Mode.ORDERED) {
            worker.delivery = null;
            retries.failed(delivery);
        }
        if (workers.size() < 2 * threads && !member.inbox.isClosed()) {
            worker.replaced = true;
            startWorker();
        }
    }

    /** The id under which brokers list this member. */
    public String clientId() {
        return context.clientId;
    }

    /** The queues assigned to this member now, those of the group's retry topic included. */
    public List<MessageQueue> assignment() {
        return context.guard.get(member.assignment::current);
    }

    /**
     * Stops delivery, waits for running listeners, commits the offsets and unregisters at every broker. Listeners that
     * outlast the close timeout are interrupted. Called from a listener, it stops delivery and does the rest in the background.
     */
    @Override
    public void close() {
        if (workers.stream().anyMatch(worker -> worker.thread.equals(Thread.currentThread()))) {
            context.guard.run(member.inbox::close);
            new Thread(this::close, "pharos-consumer-close").start();
            return;
        }
        member.close();
        watchdog.cancel();
        workers.forEach(worker -> worker.thread.interrupt());
        context.client.children().remove(this);
    }

    private void work(Worker worker) {
        Optional<Delivery> next = context.guard.get(() -> next(worker));
        while (next.isPresent()) {
            boolean success = deliver(next.get().message(), worker);
            next = context.guard.get(() -> {
                Delivery delivery = worker.delivery;
                worker.delivery = null;
                if (delivery != null && success && !worker.timedOut) {
                    retries.acknowledge(delivery);
                } else if (delivery != null) {
                    retries.failed(delivery);
                }
                return next(worker);
            });
        }
    }

    private Optional<Delivery> next(Worker worker) {
        Optional<Delivery> next = worker.replaced ? Optional.empty() : take();
        worker.delivery = next.orElse(null);
        worker.timedOut = false;
        worker.sinceNanos = timeout == null ? 0 : context.nowNanos();
        if (worker.replaced) {
            workers.remove(worker);
        }
        return next;
    }

    /** Waits for a message; empty once the consumer is closed. */
    private Optional<Delivery> take() {
        AssignedQueue queue = null;
        while (queue == null && !member.inbox.isClosed()) {
            // An interrupt that was meant for a listener must not end the worker or hit the next call.
            Thread.interrupted();
            try {
                queue = member.inbox.take(Long.MAX_VALUE);
            } catch (ClientInterruptedException interrupted) {
                LOG.debug("idle listener thread interrupted", interrupted);
            }
        }
        if (queue == null) {
            return Optional.empty();
        }
        Delivery delivery = queue.deliver();
        member.inbox.offer(queue);
        return Optional.of(delivery);
    }

    private boolean deliver(PulledMessage message, Worker worker) {
        long start = context.nowNanos();
        Observer.Processing observed = observer.processing(context.settings.group(), message);
        boolean success = false;
        try {
            listener.onMessage(message);
            success = !worker.timedOut;
            observed.ended(success ? null : new TimeoutException("the listener timed out"));
        } catch (Throwable failure) {
            observed.ended(failure);
            if (listenerFailures.allows()) {
                LOG.warn(
                        "listener failed group=[{}] message=[{}] retries=[{}]",
                        context.settings.group(),
                        message,
                        message.retries(),
                        failure);
            }
        }
        context.client.metrics().processed(context.groupName(), message.topic(), success, context.nowNanos() - start);
        return success;
    }
}

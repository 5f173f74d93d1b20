package io.pharos.client.consumer;

import io.pharos.base.Scheduler;
import io.pharos.client.error.ClientInterruptedException;
import io.pharos.client.error.PharosException;
import io.pharos.client.internal.tracing.Observer;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.remoting.LogLimiter;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running consumer that calls a listener. Its threads keep the JVM alive until it is closed. Thread-safe. */
public final class PushConsumer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PushConsumer.class);

    private static final Duration WATCHDOG_PERIOD = Duration.ofMillis(100);

    private final GroupMember member;
    private final ConsumerContext context;
    private final Observer observer;
    private final Retries retries;
    private final BatchListener listener;
    private final int maxBatchSize;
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

        /** The messages of the call whose outcome is still open; empty if there is none. */
        List<Delivery> call = List.of();

        long sinceNanos;
        volatile boolean timedOut;

        /** Whether another thread has taken its place, so that it ends with its call. */
        boolean replaced;
    }

    PushConsumer(
            GroupMember member,
            Retries.Policy policy,
            BatchListener listener,
            int maxBatchSize,
            int threads,
            @Nullable Duration timeout,
            Observer observer) {
        this.member = member;
        this.listener = listener;
        this.maxBatchSize = maxBatchSize;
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
            if (!worker.call.isEmpty() && !worker.timedOut && now - worker.sinceNanos >= timeoutNanos) {
                abandon(worker, worker.call);
            }
        }
    }

    private void abandon(Worker worker, List<Delivery> call) {
        worker.timedOut = true;
        worker.thread.interrupt();
        if (listenerFailures.allows()) {
            LOG.warn(
                    "listener timed out group=[{}] message=[{}]",
                    context.settings.group(),
                    call.get(0).message());
        }
        // An ordered queue must not have two calls at once, so its retry waits for this one.
        if (context.settings.mode() != ConsumerSettings.Mode.ORDERED) {
            worker.call = List.of();
            retries.failed(call, timeout());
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
     * For a health check: throws if brokers refuse this consumer's requests, or one of its topics has no readable queue.
     * It does not throw for a consumer that waits for a message, for a quota, or for a missing topic or broker;
     * {@code PharosClient.checkConnection} reports the last two. Waits up to a request timeout for the first pulls.
     *
     * @throws PharosException with the reason why messages cannot be fetched
     */
    public void checkFetching() {
        member.checkFetching();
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
        List<Delivery> next = context.guard.get(() -> next(worker));
        while (!next.isEmpty()) {
            Throwable failure = deliver(next, worker);
            next = context.guard.get(() -> {
                if (failure == null && !worker.timedOut) {
                    worker.call.forEach(retries::acknowledge);
                } else {
                    retries.failed(worker.call, failure == null || worker.timedOut ? timeout() : failure);
                }
                worker.call = List.of();
                return next(worker);
            });
        }
    }

    private List<Delivery> next(Worker worker) {
        List<Delivery> next = worker.replaced ? List.of() : take();
        worker.call = next;
        worker.timedOut = false;
        worker.sinceNanos = timeout == null ? 0 : context.nowNanos();
        if (worker.replaced) {
            workers.remove(worker);
        }
        return next;
    }

    /** Waits for messages; empty once the consumer is closed. */
    private List<Delivery> take() {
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
            return List.of();
        }
        List<Delivery> call = queue.deliver(maxBatchSize);
        member.inbox.offer(queue);
        return call;
    }

    /** Calls the listener, and returns its failure or null. */
    private @Nullable Throwable deliver(List<Delivery> call, Worker worker) {
        long start = context.nowNanos();
        ReceivedMessage[] messages = new ReceivedMessage[call.size()];
        Observer.Processing[] observed = new Observer.Processing[call.size()];
        for (int i = 0; i < messages.length; i++) {
            messages[i] = call.get(i).message();
            observed[i] = observer.processing(context.settings.group(), messages[i]);
        }
        Throwable failure;
        try {
            for (ReceivedMessage message : messages) {
                member.mixed.requireSubscribed(message);
            }
            listener.onMessages(List.of(messages));
            failure = worker.timedOut ? timeout() : null;
        } catch (Throwable thrown) {
            failure = thrown;
            if (listenerFailures.allows()) {
                LOG.warn(
                        "listener failed group=[{}] message=[{}] retries=[{}]",
                        context.settings.group(),
                        messages.length == 1 ? messages[0] : "batch of " + messages.length + " from " + messages[0],
                        messages[0].retries(),
                        thrown);
            }
        }
        // Trace scopes are nested, so they end in reverse order.
        for (int i = observed.length - 1; i >= 0; i--) {
            observed[i].ended(failure);
        }
        context.client
                .metrics()
                .processed(context.groupName(), messages[0].topic(), failure == null, context.nowNanos() - start);
        return failure;
    }

    private static TimeoutException timeout() {
        return new TimeoutException("the listener timed out");
    }
}

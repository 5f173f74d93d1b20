package io.pharos.broker.admin.quota;

import io.pharos.base.Clock;
import io.pharos.base.Scheduler;
import io.pharos.remoting.Exchange;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Holds delayed sends, in one queue for each sender. A queue exists until its last send has reached the handler, and later
 * sends of that sender join it, so none overtakes another. Thread-safe.
 */
final class SendQueues {
    /** Sends that are due within this time share one timer task. */
    private static final long MIN_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final Scheduler timer;
    private final Clock clock;
    private final Map<Sender, SenderQueue> queues = new ConcurrentHashMap<>();

    /** Relayed clients share a connection, and so do the users of a proxy. */
    record Sender(long connectionId, String peer, @Nullable String user) {
        static Sender of(Exchange exchange) {
            return new Sender(exchange.connection().id(), exchange.connection().peer(), exchange.credential());
        }
    }

    private record Send(long dueNanos, Runnable resume) {}

    /** Guarded by the enclosing object. */
    private static final class SenderQueue {
        private final Deque<Send> sends = new ArrayDeque<>();
        private long lastDueNanos;
        private boolean flushing;
    }

    SendQueues(Scheduler timer, Clock clock) {
        this.timer = timer;
        this.clock = clock;
    }

    boolean isEmpty() {
        return queues.isEmpty();
    }

    /** How long the sender's last delayed send still waits; -1 if it has no queue. */
    long waitNanos(Sender sender, long nowNanos) {
        SenderQueue queue = queues.get(sender);
        if (queue == null) {
            return -1;
        }
        synchronized (this) {
            return Math.max(0, queue.lastDueNanos - nowNanos);
        }
    }

    /** The due time must not precede that of the sender's last send. */
    synchronized void add(Sender sender, long dueNanos, Runnable resume) {
        SenderQueue queue = queues.get(sender);
        if (queue == null) {
            queue = new SenderQueue();
            drainAfter(dueNanos - clock.monotonicNanos(), sender, queue);
            queues.put(sender, queue);
        }
        queue.sends.add(new Send(dueNanos, resume));
        queue.lastDueNanos = dueNanos;
    }

    /** Resumes a sender's sends now. */
    synchronized void flush(Sender sender) {
        SenderQueue queue = queues.get(sender);
        if (queue != null && !queue.flushing) {
            queue.flushing = true;
            drainAfter(0, sender, queue);
        }
    }

    /** Completes when all sends have reached their handlers. */
    CompletableFuture<Void> flushAll() {
        CompletableFuture<Void> flushed = new CompletableFuture<>();
        var unused = timer.schedule(Duration.ZERO, () -> {
            queues.forEach((sender, queue) -> {
                synchronized (this) {
                    queue.flushing = true;
                }
                drain(sender, queue);
            });
            flushed.complete(null);
        });
        return flushed;
    }

    private void drainAfter(long nanos, Sender sender, SenderQueue queue) {
        var unused = timer.schedule(Duration.ofNanos(Math.max(MIN_WAIT_NANOS, nanos)), () -> drain(sender, queue));
    }

    private void drain(Sender sender, SenderQueue queue) {
        for (Send send = nextDue(sender, queue); send != null; send = nextDue(sender, queue)) {
            send.resume.run();
        }
    }

    private synchronized @Nullable Send nextDue(Sender sender, SenderQueue queue) {
        Send first = queue.sends.peek();
        if (first == null) {
            queues.remove(sender, queue);
            return null;
        }
        long waitNanos = first.dueNanos - clock.monotonicNanos();
        if (waitNanos > 0 && !queue.flushing) {
            drainAfter(waitNanos, sender, queue);
            return null;
        }
        return queue.sends.poll();
    }
}

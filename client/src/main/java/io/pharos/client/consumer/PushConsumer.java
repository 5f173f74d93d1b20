package io.pharos.client.consumer;

import io.pharos.client.error.ClientInterruptedException;
import io.pharos.client.internal.tracing.Observer;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.remoting.LogLimiter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running consumer that calls a {@link MessageListener}. Its threads keep the JVM alive until it is closed. Thread-safe. */
public final class PushConsumer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PushConsumer.class);

    private final GroupMember member;
    private final ConsumerContext context;
    private final Observer observer;
    private final Retries retries;
    private final MessageListener listener;
    private final List<Thread> workers = new ArrayList<>();
    private final LogLimiter listenerFailures;

    PushConsumer(GroupMember member, Retries.Policy policy, MessageListener listener, int threads, Observer observer) {
        this.observer = observer;
        this.member = member;
        this.listener = listener;
        context = member.context;
        retries = new Retries(context, member.assignment, policy);
        listenerFailures = new LogLimiter(context.client.clock(), "listener failures", Duration.ofSeconds(10), 10);
        for (int i = 0; i < threads; i++) {
            Thread worker = new Thread(this::work, "pharos-listener-" + context.groupName() + "-" + i);
            worker.setDaemon(false);
            workers.add(worker);
        }
    }

    void start() {
        workers.forEach(Thread::start);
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
        if (workers.contains(Thread.currentThread())) {
            context.guard.run(member.inbox::close);
            new Thread(this::close, "pharos-consumer-close").start();
            return;
        }
        member.close();
        workers.forEach(Thread::interrupt);
        context.client.children().remove(this);
    }

    private void work() {
        Optional<Delivery> next = context.guard.get(this::take);
        while (next.isPresent()) {
            Delivery delivery = next.get();
            boolean success = deliver(delivery.message());
            next = context.guard.get(() -> {
                if (success) {
                    retries.acknowledge(delivery);
                } else {
                    retries.failed(delivery);
                }
                return take();
            });
        }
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

    private boolean deliver(PulledMessage message) {
        long start = context.nowNanos();
        Observer.Processing observed = observer.processing(context.settings.group(), message);
        boolean success = false;
        try {
            listener.onMessage(message);
            success = true;
            observed.ended(null);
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

package io.pharos.client.consumer;

import io.pharos.base.Scheduler;
import io.pharos.client.error.ClientInterruptedException;
import io.pharos.client.error.UnavailableException;
import io.pharos.client.internal.Arguments;
import io.pharos.client.internal.Futures;
import io.pharos.client.internal.tracing.Observer;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.route.Names;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes the messages of a group member's queues to listener threads. */
final class PullDispatcher implements ListenerDispatcher {
    private static final Logger LOG = LoggerFactory.getLogger(PullDispatcher.class);

    private final GroupMember member;
    private final ConsumerContext context;
    private final Retries retries;
    private final ListenerCalls calls;

    /** Includes those that are stuck in a call that has timed out. Changed under the guard. */
    private final Set<Worker> workers = ConcurrentHashMap.newKeySet();

    private int started;
    private volatile Scheduler.Cancellation reporting = () -> {};

    /** The calls without an outcome. Guarded by the consumer's guard. */
    private int openCalls;

    /** A listener thread. */
    private final class Worker {
        final Thread thread = new Thread(() -> work(this), "pharos-listener-" + context.groupName() + "-" + started++);

        /** Whether another thread has taken its place, so that it ends with its call. Guarded by the consumer's guard. */
        boolean replaced;
    }

    /** The messages of one call. */
    private final class Task implements ListenerCalls.Caller {
        private final Worker worker;
        private final List<ListenerCall> deliveries;

        Task(Worker worker, List<ListenerCall> deliveries) {
            this.worker = worker;
            this.deliveries = deliveries;
        }

        @Override
        public void stuck() {
            context.guard.run(() -> {
                if (workers.size() < 2 * calls.spec.threads() && !member.inbox.isClosed()) {
                    worker.replaced = true;
                    startWorker();
                }
            });
        }

        @Override
        public void settled(ListenerCalls.Call call) {
            Failure failure = call.finish();
            context.guard.run(() -> apply(deliveries, failure));
        }
    }

    PullDispatcher(GroupMember member, RetryRules rules, ListenerSpec spec, Observer observer) {
        this.member = member;
        context = member.context;
        retries = new Retries(context, member.assignment, rules);
        calls = new ListenerCalls(context.client, context.settings, spec, observer);
    }

    @Override
    public void start() {
        context.guard.run(() -> {
            for (int i = 0; i < calls.spec.threads(); i++) {
                startWorker();
            }
        });
        calls.limit.onRaise(() -> context.guard.run(() -> addOpenCalls(0)));
        calls.start();
        reporting = context.guard.every(FailureReports.PERIOD, retries.reports::flush);
    }

    private void startWorker() {
        Worker worker = new Worker();
        workers.add(worker);
        worker.thread.setDaemon(false);
        worker.thread.start();
    }

    @Override
    public String clientId() {
        return context.clientId;
    }

    @Override
    public List<MessageQueue> assignment() {
        return context.guard.get(member.assignment::current);
    }

    @Override
    public void checkFetching() {
        member.checkFetching();
    }

    @Override
    public void setPaused(boolean paused) {
        context.guard.run(() -> member.inbox.setPaused(paused));
    }

    @Override
    public void seek(StartPosition position) {
        Map<AssignedQueue, CompletableFuture<Long>> offsets = new HashMap<>();
        context.guard.run(() -> {
            member.checkOpen();
            context.queues.values().stream()
                    .filter(queue -> !queue.revoked && !queue.id.topic().equals(context.settings.retryTopic()))
                    .forEach(queue -> offsets.put(queue, member.offsets.lookUp(queue.id, position)));
        });
        Futures.join(Futures.all(List.copyOf(offsets.values())));
        Futures.join(context.guard.get(() -> {
            offsets.keySet().removeIf(queue -> queue.revoked);
            offsets.keySet().forEach(this::requireLock);
            return Futures.all(offsets.entrySet().stream()
                    .map(target -> move(target.getKey(), target.getValue().join()))
                    .toList());
        }));
    }

    @Override
    public void seek(MessageQueue queue, long offset) {
        long end = Futures.join(
                context.guard.get(() -> member.offsets.lookUp(member.assigned(queue).id, StartPosition.LATEST)));
        Arguments.require(offset <= end, "the offset is after the end of " + queue + "; use one from 0 to " + end);
        Futures.join(context.guard.get(() -> {
            AssignedQueue assigned = member.assigned(queue);
            requireLock(assigned);
            return Futures.all(List.of(move(assigned, offset)));
        }));
    }

    private CompletableFuture<?> move(AssignedQueue queue, long offset) {
        member.fetcher.seek(queue, offset);
        return member.offsets.commitSeek(queue, offset);
    }

    /** Acquiring the lock would replace the position with the stored offset. */
    private void requireLock(AssignedQueue queue) {
        if (!QueueLocks.mayConsume(context, queue)) {
            throw new UnavailableException(
                    "no queue was moved, because this consumer does not hold the lock of " + queue.id
                            + "; try again after the rebalance",
                    null);
        }
    }

    @Override
    public boolean isListenerThread() {
        return workers.stream().anyMatch(worker -> worker.thread.equals(Thread.currentThread()));
    }

    @Override
    public void stopDelivery() {
        context.guard.run(member.inbox::close);
    }

    @Override
    public void close() {
        member.close();
        reporting.cancel();
        calls.close();
        workers.forEach(worker -> worker.thread.interrupt());
    }

    private void work(Worker worker) {
        List<ListenerCall> next = context.guard.get(() -> next(worker));
        while (!next.isEmpty()) {
            next = deliver(worker, next);
        }
    }

    /** Calls the listener, and returns the messages of the next call. The usual path takes the lock only once. */
    private List<ListenerCall> deliver(Worker worker, List<ListenerCall> deliveries) {
        ReceivedMessage[] array = new ReceivedMessage[deliveries.size()];
        for (int i = 0; i < array.length; i++) {
            array[i] = deliveries.get(i).message();
        }
        List<ReceivedMessage> messages = List.of(array);
        ListenerCalls.Call call = calls.newCall(messages, new Task(worker, deliveries));
        boolean isSettled = isRefused(messages, call) || call.run();
        Failure failure = isSettled ? call.finish() : null;
        return context.guard.get(() -> {
            if (isSettled) {
                apply(deliveries, failure);
            }
            return next(worker);
        });
    }

    private void apply(List<ListenerCall> deliveries, @Nullable Failure failure) {
        retries.apply(deliveries, failure);
        addOpenCalls(-1);
    }

    private void addOpenCalls(int change) {
        openCalls += change;
        member.inbox.setThrottled(openCalls >= calls.limit.value());
    }

    private boolean isRefused(List<ReceivedMessage> messages, ListenerCalls.Call call) {
        try {
            for (ReceivedMessage message : messages) {
                member.mixed.requireSubscribed(message);
            }
            return false;
        } catch (IllegalStateException foreign) {
            call.refuse(foreign);
            return true;
        }
    }

    /** Waits for messages; empty once the consumer is closed, or the worker is replaced. */
    private List<ListenerCall> next(Worker worker) {
        if (worker.replaced) {
            workers.remove(worker);
            return List.of();
        }
        while (!member.inbox.isClosed()) {
            // An interrupt that was meant for a listener must not end the worker or hit the next call.
            Thread.interrupted();
            try {
                AssignedQueue queue = member.inbox.take(Long.MAX_VALUE);
                List<ListenerCall> deliveries = queue == null ? List.of() : take(queue);
                if (!deliveries.isEmpty()) {
                    addOpenCalls(1);
                    return deliveries;
                }
            } catch (ClientInterruptedException interrupted) {
                LOG.debug("idle listener thread interrupted", interrupted);
            }
        }
        return List.of();
    }

    private List<ListenerCall> take(AssignedQueue queue) {
        List<ListenerCall> deliveries = queue.deliver(calls.spec.maxBatchSize(), calls::marksOf);
        member.inbox.offer(queue);
        return queue.id.topic().startsWith(Names.RETRY) ? retries.withoutWaiting(deliveries) : deliveries;
    }
}

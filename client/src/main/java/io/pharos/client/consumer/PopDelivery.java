package io.pharos.client.consumer;

import io.pharos.client.error.PharosException;
import io.pharos.client.internal.ClientContext;
import io.pharos.client.internal.Futures;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.remoting.LogLimiter;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls a listener with popped messages, and acknowledges, retries or dead-letters each one. After a failed request, the
 * broker delivers the remaining messages again when their invisible time ends. Thread-safe.
 */
final class PopDelivery {
    private static final Logger LOG = LoggerFactory.getLogger(PopDelivery.class);

    private final ClientContext client;
    private final ConsumerSettings settings;
    private final PopConsumer consumer;
    private final Policy policy;
    private final ListenerCalls calls;
    private final PopWorkers workers;
    private final PopLeases leases;
    private final LogLimiter warnings;

    /** {@code invisibleTime} is renewed while a message is in process. */
    record Policy(int maxRetries, Backoff backoff, boolean recordsCause, Duration invisibleTime) {}

    PopDelivery(
            ClientContext client,
            ConsumerSettings settings,
            PopConsumer consumer,
            Policy policy,
            ListenerCalls calls,
            PopWorkers workers) {
        this.client = client;
        this.settings = settings;
        this.consumer = consumer;
        this.policy = policy;
        this.calls = calls;
        this.workers = workers;
        warnings = new LogLimiter(client.clock(), "failed consumer requests", Duration.ofSeconds(10), 10);
        leases = new PopLeases(consumer, policy.invisibleTime(), failure -> requestFailed("renewal", failure));
    }

    /** Starts the invisible time of all messages in process again. The future never fails. */
    CompletableFuture<Void> renew() {
        return leases.renewAll();
    }

    /** Passes the messages of a pop to the listener threads. */
    void submit(List<PoppedMessage> messages) {
        leases.hold(messages);
        PopWorkers.Hold hold = workers.hold(messages);
        int perCall = calls.spec.maxBatchSize();
        for (int from = 0; from < messages.size(); from += perCall) {
            List<PoppedMessage> ofCall = List.copyOf(messages.subList(from, Math.min(messages.size(), from + perCall)));
            Task task = new Task(hold, ofCall);
            workers.execute(hold, ofCall, () -> task.step(task::begin));
        }
    }

    /** Returns the messages that have waited this long for a thread to the group, without using a retry. Does not block. */
    void giveBackWaiting(Duration minWait) {
        giveBack(workers.takeWaiting(minWait));
    }

    /** As {@link #giveBackWaiting}, for messages of a pop that are not submitted. */
    void decline(List<PoppedMessage> messages) {
        workers.addReturning(messages.size());
        giveBack(messages);
    }

    private void giveBack(List<PoppedMessage> messages) {
        for (PoppedMessage message : messages) {
            var unused = leases.releaseAsync(message)
                    .thenCompose(released -> consumer.giveBack(message))
                    .whenComplete((done, failure) -> {
                        if (failure != null) {
                            requestFailed("return of a prefetched message", failure);
                        }
                        workers.addReturning(-1);
                    });
        }
    }

    /** The messages of one call, which get a call each if it fails. One thread at a time works on it. */
    private final class Task {
        private final PopWorkers.Hold hold;
        private final List<PoppedMessage> all;
        private final Deque<PoppedMessage> unbatched = new ArrayDeque<>(0);

        /** In an ordered queue, the messages after a failed one must return together with it. */
        private final Map<MessageQueue, Duration> blocked = new HashMap<>();

        /** The acknowledgments that the listener's thread has not waited for. They never fail. */
        private final List<CompletableFuture<?>> acks = new ArrayList<>(1);

        Task(PopWorkers.Hold hold, List<PoppedMessage> all) {
            this.hold = hold;
            this.all = all;
        }

        void step(Runnable action) {
            try {
                action.run();
            } catch (PharosException | CompletionException | IllegalStateException failure) {
                requestFailed("acknowledgment or retry", failure);
                end();
            }
        }

        void begin() {
            if (all.size() > 1 && workers.isDelivering()) {
                call(all);
            } else {
                unbatched.addAll(all);
                callNext();
            }
        }

        private void callNext() {
            for (PoppedMessage next = unbatched.poll(); next != null; next = unbatched.poll()) {
                Duration delay = blocked.get(next.message().queue());
                if (delay == null && workers.isDelivering()) {
                    call(List.of(next));
                    return;
                }
                // A message that a pause or a stop has overtaken returns at once, without using a retry.
                leases.release(next);
                consumer.changeInvisibleTime(next, delay == null ? Duration.ZERO : delay, delay == null);
            }
            end();
        }

        private void call(List<PoppedMessage> popped) {
            AtomicBoolean wasStuck = new AtomicBoolean();
            ListenerCalls.Call call =
                    calls.newCall(popped.stream().map(PoppedMessage::message).toList(), new ListenerCalls.Caller() {
                        @Override
                        public void stuck() {
                            wasStuck.set(true);
                            workers.addStuck(1);
                        }

                        @Override
                        public void settled(ListenerCalls.Call late) {
                            workers.execute(hold, List.of(), () -> step(() -> apply(popped, late.finish())));
                        }
                    });
            boolean isSettled = call.run();
            if (wasStuck.get()) {
                workers.addStuck(-1);
            }
            if (isSettled) {
                apply(popped, call.finish());
            }
        }

        private void apply(List<PoppedMessage> popped, @Nullable Failure failure) {
            PoppedMessage first = popped.get(0);
            if (failure == null || failure.isSkipped()) {
                acknowledge(popped);
            } else if (popped.size() > 1) {
                unbatched.addAll(popped);
            } else if (!failure.isFinal(first.message(), policy.maxRetries()) || !tryDeadLetter(first, failure)) {
                Duration delay = policy.backoff().after(first.message().retries());
                leases.release(first);
                consumer.changeInvisibleTime(first, delay);
                if (settings.mode() == ConsumerSettings.Mode.ORDERED) {
                    blocked.put(first.message().queue(), delay);
                }
            }
            callNext();
        }

        /** In an ordered queue, the next call must wait for the acknowledgment. */
        private void acknowledge(List<PoppedMessage> messages) {
            messages.forEach(leases::release);
            CompletableFuture<Void> stored = messages.size() == 1
                    ? consumer.ackAsync(messages.get(0))
                    : Futures.all(messages.stream().map(consumer::ackAsync).toList());
            if (settings.mode() == ConsumerSettings.Mode.ORDERED) {
                stored.join();
                return;
            }
            acks.add(stored.exceptionally(failure -> {
                requestFailed("acknowledgment or retry", failure);
                return null;
            }));
        }

        private void end() {
            all.forEach(leases::release);
            var unused = (acks.size() == 1 ? acks.get(0) : Futures.all(acks))
                    .thenRun(() -> workers.release(hold, all.size()));
        }
    }

    /** If the broker refuses the copy, the message is retried until the group's own limit makes it a dead letter. */
    private boolean tryDeadLetter(PoppedMessage popped, Failure failure) {
        leases.release(popped);
        try {
            consumer.storeDeadLetter(popped, policy.recordsCause() ? failure.cause() : null);
            LOG.warn("message moved to the dead-letter queue group=[{}] message=[{}]", settings.group(), popped);
            return true;
        } catch (PharosException refused) {
            requestFailed("dead letter with its cause", refused);
            return false;
        }
    }

    private void requestFailed(String request, Throwable failure) {
        client.metrics().consumerRequestFailed(client.namespace().unwrap(settings.group()));
        if (warnings.allows()) {
            LOG.warn(
                    "consumer request failed request=[{}] group=[{}] reason=[{}]",
                    request,
                    settings.group(),
                    failure.getMessage());
        }
    }
}

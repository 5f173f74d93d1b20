package io.pharos.client.consumer;

import io.pharos.client.error.PharosException;
import io.pharos.client.internal.ClientContext;
import io.pharos.client.internal.Futures;
import io.pharos.client.internal.Postponed;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.internal.group.GetRetryStatus;
import io.pharos.protocol.internal.group.ReportFailures;
import io.pharos.protocol.internal.retry.RetryFields;
import io.pharos.protocol.internal.retry.RetryPolicy;
import io.pharos.remoting.LogLimiter;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls a listener with popped messages, and acknowledges, retries or dead-letters each one. Thread-safe.
 */
final class PopDelivery {
    private static final Logger LOG = LoggerFactory.getLogger(PopDelivery.class);

    /** The rest of a run that has taken this long goes back to the group, so that other keys get its thread. */
    private static final Duration MAX_RUN_TIME = Duration.ofSeconds(1);

    private final ClientContext client;
    private final ConsumerSettings settings;
    private final PopConsumer consumer;
    private final Policy policy;
    private final ListenerCalls calls;
    private final PopWorkers workers;
    private final LastAttempts lastAttempts;
    private final PopLeases leases;
    private final PopOutcomes outcomes;
    private final GroupPolicies policies;
    private final LogLimiter warnings;

    /** {@code invisibleTime} is renewed while a message is in process. */
    record Policy(RetryRules rules, Duration invisibleTime) {}

    /** When a message is delivered again, and whether that uses a retry. */
    private record Redelivery(Duration delay, boolean counts) {
        static final Redelivery AT_ONCE = new Redelivery(Duration.ZERO, false);
    }

    PopDelivery(
            ClientContext client,
            ConsumerSettings settings,
            PopConsumer consumer,
            Policy policy,
            ListenerCalls calls,
            PopWorkers workers,
            LastAttempts lastAttempts) {
        this.lastAttempts = lastAttempts;
        this.client = client;
        this.settings = settings;
        this.consumer = consumer;
        this.policy = policy;
        this.calls = calls;
        this.workers = workers;
        policies = new GroupPolicies(client.clock(), settings.group());
        warnings = new LogLimiter(client.clock(), "failed consumer requests", Duration.ofSeconds(10), 10);
        leases = new PopLeases(consumer, policy.invisibleTime(), failure -> requestFailed("renewal", failure));
        outcomes = new PopOutcomes(consumer, client.clock(), policy.invisibleTime(), this::requestFailed);
    }

    /** Notifies the brokers of the settings that override the group's policy, if there are any. Does not block. */
    void reportSettings() {
        GetRetryStatus.Member member = policy.rules().describe(consumer.requests.clientId(), RetryRules.Way.POP);
        if (!member.followsPolicy()) {
            try {
                var unused = consumer.callAll(new ReportFailures(
                        settings.group(), new ReportFailures.Report(member, List.of(), List.of(), List.of())));
            } catch (PharosException unavailable) {
                LOG.debug("retry settings not reported", unavailable);
            }
        }
    }

    /** Starts the invisible time of all messages in process again. The future never fails. */
    CompletableFuture<Void> renew() {
        return leases.renewAll();
    }

    /** Passes the messages of a pop to the listener threads. */
    PopWorkers.Hold submit(List<PoppedMessage> messages) {
        leases.hold(messages);
        PopWorkers.Hold hold = workers.hold(messages);
        int perCall = calls.spec.maxBatchSize();
        // The messages of an ordered pop stay in one task, because tasks run in parallel.
        boolean maySplit = perCall > 1 && settings.mode() != ConsumerSettings.Mode.ORDERED;
        for (List<PoppedMessage> part : maySplit ? byMarks(messages) : List.of(messages)) {
            for (int from = 0; from < part.size(); from += perCall) {
                List<PoppedMessage> run = part.get(from).run();
                if (run.isEmpty()) {
                    start(hold, List.copyOf(part.subList(from, Math.min(part.size(), from + perCall))));
                } else if (run.get(0).equals(part.get(from))) {
                    start(hold, run);
                }
            }
        }
        return hold;
    }

    private void start(PopWorkers.Hold hold, List<PoppedMessage> messages) {
        Task task = new Task(hold, messages);
        workers.execute(hold, messages, () -> task.step(task::begin));
    }

    private Collection<List<PoppedMessage>> byMarks(List<PoppedMessage> messages) {
        return messages.stream()
                .collect(Collectors.groupingBy(popped -> calls.marksOf(popped.message())))
                .values();
    }

    /** Returns the messages that have waited this long for a thread to the group, without using a retry. Does not block. */
    void giveBackWaiting(Duration minWait) {
        var unused = giveBack(workers.takeWaiting(minWait), Duration.ZERO);
    }

    /** As {@link #giveBackWaiting}, for messages of a pop that are not submitted. The future never fails. */
    CompletableFuture<Void> decline(List<PoppedMessage> messages, Duration delay) {
        workers.addReturning(messages.size());
        return giveBack(messages, delay);
    }

    /** Keeps the messages, which are not submitted yet, but has the broker not count their delivery. The future never fails. */
    CompletableFuture<Void> uncount(List<PoppedMessage> messages) {
        return Futures.all(messages.stream()
                .map(message -> CompletableFuture.completedFuture(message)
                        .thenCompose(same -> consumer.change(message, policy.invisibleTime(), true, ExtFields.EMPTY))
                        .exceptionally(failure -> {
                            requestFailed("protection of a last attempt", failure);
                            return null;
                        }))
                .toList());
    }

    /** Keeps the calls that a close cuts short from using a retry. Their messages stay invisible, because they may still run. */
    void abandon() {
        List<PoppedMessage> messages = leases.held();
        workers.addReturning(messages.size());
        var unused = giveBack(messages, policy.invisibleTime());
    }

    /** See {@link PopOutcomes#repeatFailed}. */
    void repeatFailedRequests() {
        outcomes.repeatFailed();
    }

    private CompletableFuture<Void> giveBack(List<PoppedMessage> messages, Duration delay) {
        // The first message of a run goes last, because its next delivery ends the receipts of the others.
        return Futures.all(messages.stream()
                .sorted(Comparator.comparingLong(message ->
                        message.run().isEmpty() ? 0 : -message.receipt().offset()))
                .map(message -> leases.releaseAsync(message)
                        .thenCompose(released -> outcomes.giveBack(message, delay))
                        .whenComplete((sent, failure) -> workers.addReturning(-1)))
                .toList());
    }

    /** A run, or the messages of one call, which get a call each if it fails. One thread at a time works on it. */
    private final class Task {
        private final PopWorkers.Hold hold;
        private final List<PoppedMessage> all;
        private final Deque<PoppedMessage> unbatched = new ArrayDeque<>(0);

        /** In an ordered queue, the messages after a failed one must return together with it. */
        private final Map<MessageQueue, Redelivery> blocked = new HashMap<>();

        /** The acknowledgments that the listener's thread has not waited for. They never fail. */
        private final List<CompletableFuture<?>> acks = new ArrayList<>(1);

        private final boolean isRun;
        private final long createdNanos = client.clock().monotonicNanos();

        Task(PopWorkers.Hold hold, List<PoppedMessage> all) {
            this.hold = hold;
            this.all = all;
            isRun = !all.get(0).run().isEmpty();
        }

        void step(Runnable action) {
            try {
                action.run();
            } catch (RuntimeException failure) {
                // The messages must not be renewed for ever. They are delivered again when their invisible time ends.
                requestFailed("delivery", failure);
                end();
            }
        }

        void begin() {
            if (isRun
                    || all.size() == 1
                    || !workers.isDelivering()
                    || byMarks(all).size() > 1) {
                unbatched.addAll(all);
            } else if (!call(all)) {
                return;
            }
            callNext();
        }

        private void callNext() {
            while (!unbatched.isEmpty()) {
                if (isRun && (!workers.isDelivering() || isOverdue())) {
                    giveBackRest();
                    break;
                }
                PoppedMessage next = unbatched.remove();
                Redelivery redelivery = blocked.get(next.message().queue());
                if (redelivery != null || !(isRun || workers.isDelivering())) {
                    // After a pause, a stop or a failed acknowledgment, it returns at once, without using a retry.
                    redeliver(next, redelivery == null ? Redelivery.AT_ONCE : redelivery, ExtFields.EMPTY);
                } else if (!call(List.of(next))) {
                    return;
                }
            }
            end();
        }

        /** No call of a run starts late in its invisible time, when another consumer may have the key if renewals fail. */
        private boolean isOverdue() {
            long maxNanos =
                    Math.min(MAX_RUN_TIME.toNanos(), policy.invisibleTime().toNanos() / 2);
            boolean isOverdue = client.clock().monotonicNanos() - createdNanos > maxNanos;
            if (isOverdue) {
                workers.suspendPrefetch();
            }
            return isOverdue;
        }

        private void giveBackRest() {
            decline(List.copyOf(unbatched), Duration.ZERO).join();
            unbatched.clear();
        }

        /** Returns false if the outcome comes later, and another thread then continues. */
        private boolean call(List<PoppedMessage> popped) {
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
                            workers.execute(
                                    hold,
                                    List.of(),
                                    () -> step(() -> {
                                        apply(popped, late.finish());
                                        callNext();
                                    }));
                        }
                    });
            boolean isSettled = call.run();
            if (wasStuck.get()) {
                workers.addStuck(-1);
            }
            if (isSettled) {
                apply(popped, call.finish());
            }
            return isSettled;
        }

        private void apply(List<PoppedMessage> popped, @Nullable Failure failure) {
            PoppedMessage first = popped.get(0);
            if (failure == null || failure.isSkipped()) {
                acknowledge(popped);
            } else if (!failure.counts()) {
                for (int i = popped.size() - 1; i >= 0; i--) {
                    unbatched.addFirst(popped.get(i));
                }
            } else if (failure.cause() instanceof Postponed postponed) {
                String reason = postponed.getMessage();
                returnInOrder(
                        first,
                        new Redelivery(postponed.delay(), false),
                        reason == null ? ExtFields.EMPTY : report(first, reason));
            } else {
                failed(first, failure);
            }
        }

        private void failed(PoppedMessage popped, Failure failure) {
            RetryRules rules = policy.rules();
            RetryPolicy group = rules.needsPolicy(RetryRules.Way.POP)
                    ? policies.on(popped.receipt().brokerName(), request -> consumer.call(popped, request))
                            .join()
                    : RetryPolicy.DEFAULT;
            int limit = rules.limit(group);
            Duration delay = failure.requestedDelay()
                    .orElseGet(() -> rules.popDelay(group, popped.message().retries()));
            if (rules.outages().include(failure)
                    && (popped.isLastAttempt() || Outages.keepsCount(popped.message(), limit))) {
                retry(popped, failure, delay, false);
            } else if ((popped.isLastAttempt() || failure.isFinal(popped.message(), limit))
                    && tryDeadLetter(popped, failure)) {
                acknowledge(List.of(popped));
            } else {
                retry(popped, failure, delay, true);
            }
        }

        private void retry(PoppedMessage failed, Failure failure, Duration backoff, boolean counts) {
            Duration delay = counts || settings.mode() == ConsumerSettings.Mode.ORDERED
                    ? backoff
                    : Outages.stretch(backoff, failed.message(), client.clock().wallMillis());
            returnInOrder(
                    failed,
                    new Redelivery(delay, counts),
                    report(failed, policy.rules().causeOf(failure.cause())));
        }

        private ExtFields report(PoppedMessage failed, @Nullable String cause) {
            return RetryFields.ofFailure(
                            failed.message().messageId(), cause, settings.mode() == ConsumerSettings.Mode.ORDERED)
                    .build();
        }

        /** Returns a message to the group, so that the later ones of its run or its ordered queue do not overtake it. */
        private void returnInOrder(PoppedMessage message, Redelivery redelivery, ExtFields report) {
            if (isRun) {
                giveBackRest();
            }
            if (settings.mode() == ConsumerSettings.Mode.ORDERED) {
                blocked.put(message.message().queue(), redelivery);
            }
            redeliver(message, redelivery, report);
        }

        private void redeliver(PoppedMessage message, Redelivery redelivery, ExtFields failure) {
            leases.release(message);
            outcomes.retry(message, redelivery.delay(), redelivery.counts(), failure)
                    .join();
        }

        /** In an ordered queue, the next call must wait for the acknowledgment. */
        private void acknowledge(List<PoppedMessage> messages) {
            messages.forEach(leases::release);
            List<CompletableFuture<Boolean>> stored = new ArrayList<>(messages.size());
            messages.forEach(message -> stored.add(outcomes.acknowledge(message)));
            if (settings.mode() != ConsumerSettings.Mode.ORDERED) {
                acks.addAll(stored);
                return;
            }
            for (int i = 0; i < messages.size(); i++) {
                if (!stored.get(i).join()) {
                    blocked.put(messages.get(i).message().queue(), Redelivery.AT_ONCE);
                }
            }
        }

        private void end() {
            all.forEach(leases::release);
            workers.taskEnded();
            var unused = (acks.size() == 1 ? acks.get(0) : Futures.all(acks))
                    .thenRun(() -> workers.release(hold, all.size()));
        }
    }

    /** If the broker refuses the copy, the message is retried until the group's own limit makes it a dead letter. */
    private boolean tryDeadLetter(PoppedMessage popped, Failure failure) {
        leases.release(popped);
        try {
            consumer.storeDeadLetter(popped, policy.rules().recordsCause() ? failure.cause() : null);
            LOG.warn("message moved to the dead-letter queue group=[{}] message=[{}]", settings.group(), popped);
            return true;
        } catch (PharosException refused) {
            requestFailed("dead letter with its cause", refused);
            lastAttempts.deadLetterRefused();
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

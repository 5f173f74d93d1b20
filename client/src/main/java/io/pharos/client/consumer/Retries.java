package io.pharos.client.consumer;

import io.pharos.client.error.BrokerException;
import io.pharos.client.error.PharosException;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.SendBack;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.network.Networks;
import io.pharos.protocol.internal.refusal.KnownRemarks;
import io.pharos.protocol.internal.retry.RetryDelays;
import io.pharos.protocol.internal.retry.RetryFields;
import io.pharos.protocol.internal.retry.RetryPolicy;
import io.pharos.protocol.message.DelayLevels;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the outcome of listener calls. A failed message holds the queue's offset until a retry succeeds or the broker has
 * stored it for a later retry or as a dead letter. Call it under the consumer's lock.
 */
final class Retries {
    private static final Logger LOG = LoggerFactory.getLogger(Retries.class);
    private static final int DEAD_LETTER_LEVEL = -1;
    private static final Duration SEND_BACK_BACKOFF = Duration.ofSeconds(5);
    private static final Pattern MILLIS = Pattern.compile("[0-9]{1,18}");
    private static final Duration MIN_TIMER = Duration.ofSeconds(1);

    private final ConsumerContext context;
    private final Assignment assignment;
    private final RetryRules rules;
    private final GroupPolicies policies;
    private final boolean retriesLocally;
    final FailureReports reports;

    Retries(ConsumerContext context, Assignment assignment, RetryRules rules) {
        this.context = context;
        this.assignment = assignment;
        this.rules = rules;
        policies = new GroupPolicies(context.client.clock(), context.settings.group());
        retriesLocally = context.settings.broadcast() || context.settings.mode() == ConsumerSettings.Mode.ORDERED;
        reports = new FailureReports(context, rules, retriesLocally);
    }

    /** Applies the outcome of one call; null acknowledges its messages. */
    void apply(List<ListenerCall> call, @Nullable Failure failure) {
        if (failure == null || failure.isSkipped()) {
            call.forEach(this::finish);
        } else if (failure.counts()) {
            failed(call.get(0), failure);
        } else {
            callAgain(call);
        }
    }

    /** Sends the retries that must still wait back to the broker, and returns the others. */
    List<ListenerCall> withoutWaiting(List<ListenerCall> deliveries) {
        List<ListenerCall> due = new ArrayList<>(deliveries.size());
        for (ListenerCall delivery : deliveries) {
            Duration rest = RetryCopies.remainingDelay(delivery.message());
            if (rest.isZero()) {
                due.add(delivery);
            } else {
                sendTimedRetry(delivery, delivery.message().retries(), rest, rest);
            }
        }
        return due;
    }

    private void finish(ListenerCall delivery) {
        reports.finished(delivery);
        acknowledge(delivery);
    }

    void acknowledge(ListenerCall delivery) {
        if (delivery.isCurrent()) {
            delivery.queue().acknowledge(delivery.message());
        }
        ended(delivery);
    }

    /** Each message gets another call of its own, which is not a retry. */
    private void callAgain(List<ListenerCall> call) {
        for (ListenerCall delivery : call) {
            if (delivery.isCurrent() && call.size() == 1) {
                delivery.queue().retry(delivery.message());
            } else if (delivery.isCurrent()) {
                delivery.queue().redeliverAlone(delivery.message());
            }
            ended(delivery);
        }
    }

    private void failed(ListenerCall delivery, Failure failure) {
        MessageQueue queue = delivery.queue().id;
        CompletableFuture<RetryPolicy> policy =
                rules.needsPolicy(retriesLocally ? RetryRules.Way.LOCAL : RetryRules.Way.SEND_BACK)
                        ? policies.on(queue.brokerName(), request -> context.call(queue, request))
                        : CompletableFuture.completedFuture(RetryPolicy.DEFAULT);
        if (policy.isDone()) {
            failed(delivery, failure, policy.join());
        } else {
            context.guard.when(policy, known -> failed(delivery, failure, known), impossible -> {});
        }
    }

    private void failed(ListenerCall delivery, Failure failure, RetryPolicy policy) {
        ConsumerSettings settings = context.settings;
        PulledMessage message = delivery.message();
        int limit = rules.limit(policy);
        boolean isOutage = rules.outages().include(failure);
        if (retriesLocally && isOutage) {
            message.outageRetries++;
        }
        boolean exhausted = failure.isFinal(message, (long) limit + message.outageRetries);
        Optional<Duration> requested = failure.requestedDelay();
        if (!delivery.isCurrent() || delivery.queue().revoked || (retriesLocally && !exhausted)) {
            Duration delay = requested.orElseGet(() -> rules.localDelay(policy, message.retries()));
            if (retriesLocally && delivery.isCurrent()) {
                reports.failed(delivery, failure.cause(), delay);
            }
            retryLocally(delivery, delay);
        } else if (settings.broadcast()) {
            LOG.error(
                    "broadcast message skipped after its last retry group=[{}] message=[{}]",
                    settings.group(),
                    delivery.message());
            finish(delivery);
        } else if (!retriesLocally && isOutage && Outages.keepsCount(message, limit)) {
            Duration wait = Outages.stretch(
                    requested.orElseGet(() -> rules.brokerDelay(policy, message.retries())),
                    message,
                    context.client.clock().wallMillis());
            reports.failed(delivery, failure.cause(), wait);
            sendTimedRetry(delivery, message.retries(), wait, wait);
        } else if (exhausted && rules.recordsCause()) {
            sendDeadLetter(delivery, failure.cause());
        } else if (!exhausted && (requested.isPresent() || rules.backoff() != null)) {
            Duration delay = requested.orElseGet(() -> rules.brokerDelay(policy, message.retries()));
            reports.failed(delivery, failure.cause(), delay);
            sendTimedRetry(delivery, message.retries() + 1, delay, delay);
        } else if (exhausted) {
            sendBack(delivery, DEAD_LETTER_LEVEL, limit, response -> {});
        } else {
            sendBack(delivery, rules.delayLevel(), limit, response -> report(delivery, failure, response));
        }
    }

    /** The broker has chosen the delay. One that does not name it takes no reports, or has made a dead letter. */
    private void report(ListenerCall delivery, Failure failure, Command response) {
        String millis = response.ext().get(RetryFields.DELAY);
        if (millis != null && MILLIS.matcher(millis).matches()) {
            reports.failed(delivery, failure.cause(), Duration.ofMillis(Long.parseLong(millis)));
        }
    }

    /** The broker may refuse the copy, for example because of its size. A send-back then stores it without the cause. */
    private void sendDeadLetter(ListenerCall delivery, Throwable cause) {
        PulledMessage message = delivery.message();
        String topic = context.client.namespace().wrap(message.topic());
        context.guard.when(
                context.call(
                        delivery.queue().id, RetryCopies.deadLetter(context.settings.group(), topic, message, cause)),
                response -> stored(delivery, true),
                failure -> {
                    context.failed("dead letter with its cause", failure);
                    sendBack(delivery, DEAD_LETTER_LEVEL, 0, response -> {});
                });
    }

    /**
     * A delay beyond the broker's limit is split into several timers. A send-back knows only delay levels. It serves if the
     * broker refuses the copy for another reason, for example because it has no timers.
     *
     * @param retries the count of the copy
     * @param timer the first part of the delay
     */
    private void sendTimedRetry(ListenerCall delivery, int retries, Duration delay, Duration timer) {
        PulledMessage message = delivery.message();
        String topic = context.client.namespace().wrap(message.topic());
        Request copy =
                RetryCopies.timedRetry(context.settings.group(), topic, message, timer, delay.minus(timer), retries);
        context.guard.when(context.call(delivery.queue().id, copy), response -> acknowledge(delivery), failure -> {
            if (isTooLong(failure) && timer.compareTo(MIN_TIMER) > 0) {
                sendTimedRetry(delivery, retries, delay, Duration.ofMillis(timer.toMillis() / 2));
                return;
            }
            context.failed("retry with its delay", failure);
            if (FetchProblems.isLasting(failure)) {
                sendBack(delivery, RetryDelays.levelOf(DelayLevels.DEFAULT, delay), Integer.MAX_VALUE, response -> {});
                return;
            }
            ended(delivery);
            context.guard.after(SEND_BACK_BACKOFF, () -> {
                if (delivery.isCurrent()) {
                    delivery.queue().running++;
                    sendTimedRetry(delivery, retries, delay, timer);
                }
            });
        });
    }

    private static boolean isTooLong(PharosException failure) {
        return failure instanceof BrokerException refusal
                && KnownRemarks.isIllegalTimer(refusal.code(), refusal.getMessage());
    }

    private void stored(ListenerCall delivery, boolean dead) {
        if (dead) {
            reports.finished(delivery);
            LOG.warn(
                    "message moved to the dead-letter queue group=[{}] message=[{}]",
                    context.settings.group(),
                    delivery.message());
        }
        acknowledge(delivery);
    }

    private Request sendBackRequest(PulledMessage message, int level, int limit) {
        String group = context.settings.group();
        String topic = context.client.namespace().wrap(message.topic());
        if (!message.hasOwnPhysicalOffset()) {
            return level == DEAD_LETTER_LEVEL
                    ? RetryCopies.deadLetter(group, topic, message, null)
                    : RetryCopies.retry(group, topic, message, level, limit);
        }
        return Networks.withField(
                new SendBack(message.physicalOffset(), group, level, message.messageId(), topic, false, limit),
                RetryFields.EXACT_LIMIT,
                "true");
    }

    private void sendBack(ListenerCall delivery, int level, int limit, Consumer<Command> onStored) {
        boolean dead = level == DEAD_LETTER_LEVEL;
        Request request = sendBackRequest(delivery.message(), level, limit);
        context.guard.when(
                context.call(delivery.queue().id, request),
                response -> {
                    onStored.accept(response);
                    stored(delivery, dead);
                },
                failure -> {
                    context.failed("send-back", failure);
                    retryLocally(delivery, SEND_BACK_BACKOFF);
                });
    }

    private void retryLocally(ListenerCall delivery, Duration delay) {
        ended(delivery);
        context.guard.after(delay, () -> {
            if (delivery.isCurrent()) {
                delivery.queue().retry(delivery.message().retried());
                assignment.advance(delivery.queue());
            }
        });
    }

    private void ended(ListenerCall delivery) {
        delivery.queue().running--;
        assignment.advance(delivery.queue());
    }
}

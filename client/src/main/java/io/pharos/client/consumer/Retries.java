package io.pharos.client.consumer;

import io.pharos.protocol.broker.SendBack;
import io.pharos.protocol.frame.Request;
import java.time.Duration;
import java.util.List;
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

    /**
     * The retry settings of a consumer.
     *
     * @param delayLevel 0 lets the broker increase the delay with each retry
     * @param backoff replaces the two other delays, if it is set
     */
    record Policy(
            int maxRetries,
            int delayLevel,
            Duration localDelay,
            @Nullable Backoff backoff,
            boolean recordsCause) {}

    private final ConsumerContext context;
    private final Assignment assignment;
    private final Policy policy;

    Retries(ConsumerContext context, Assignment assignment, Policy policy) {
        this.context = context;
        this.assignment = assignment;
        this.policy = policy;
    }

    /** Applies the outcome of one call; null acknowledges its messages. */
    void apply(List<Delivery> call, @Nullable Failure failure) {
        if (failure == null || failure.isSkipped()) {
            call.forEach(this::acknowledge);
        } else {
            failed(call, failure);
        }
    }

    void acknowledge(Delivery delivery) {
        if (delivery.isCurrent()) {
            delivery.queue().acknowledge(delivery.message());
        }
        ended(delivery);
    }

    /** A batch does not say which message failed, so its members get another call each, which is not a retry. */
    private void failed(List<Delivery> call, Failure failure) {
        if (call.size() == 1) {
            failed(call.get(0), failure);
            return;
        }
        for (Delivery delivery : call) {
            if (delivery.isCurrent()) {
                delivery.queue().redeliverAlone(delivery.message());
            }
            ended(delivery);
        }
    }

    private void failed(Delivery delivery, Failure failure) {
        ConsumerSettings settings = context.settings;
        boolean exhausted = failure.isFinal(delivery.message(), policy.maxRetries());
        Backoff backoff = policy.backoff();
        Duration delay = backoff == null
                ? policy.localDelay()
                : backoff.after(delivery.message().retries());
        boolean retriesLocally = settings.broadcast() || settings.mode() == ConsumerSettings.Mode.ORDERED;
        if (!delivery.isCurrent() || delivery.queue().revoked || (retriesLocally && !exhausted)) {
            retryLocally(delivery, delay);
        } else if (settings.broadcast()) {
            LOG.error(
                    "broadcast message skipped after its last retry group=[{}] message=[{}]",
                    settings.group(),
                    delivery.message());
            acknowledge(delivery);
        } else if (exhausted && policy.recordsCause()) {
            sendDeadLetter(delivery, failure.cause());
        } else if (!exhausted && backoff != null) {
            sendTimedRetry(delivery, delay);
        } else {
            sendBack(delivery, exhausted);
        }
    }

    /** The broker may refuse the copy, for example because of its size. A send-back then stores it without the cause. */
    private void sendDeadLetter(Delivery delivery, Throwable cause) {
        PulledMessage message = delivery.message();
        String topic = context.client.namespace().wrap(message.topic());
        context.guard.when(
                context.call(
                        delivery.queue().id, RetryCopies.deadLetter(context.settings.group(), topic, message, cause)),
                response -> stored(delivery, true),
                failure -> {
                    context.failed("dead letter with its cause", failure);
                    sendBack(delivery, true);
                });
    }

    /** A send-back knows only delay levels. It serves if the broker refuses the copy, for example because it has no timers. */
    private void sendTimedRetry(Delivery delivery, Duration delay) {
        PulledMessage message = delivery.message();
        String topic = context.client.namespace().wrap(message.topic());
        Request copy = RetryCopies.timedRetry(context.settings.group(), topic, message, delay, policy.maxRetries());
        context.guard.when(context.call(delivery.queue().id, copy), response -> acknowledge(delivery), failure -> {
            context.failed("retry with its delay", failure);
            sendBack(delivery, false);
        });
    }

    private void stored(Delivery delivery, boolean dead) {
        if (dead) {
            LOG.warn(
                    "message moved to the dead-letter queue group=[{}] message=[{}]",
                    context.settings.group(),
                    delivery.message());
        }
        acknowledge(delivery);
    }

    private Request sendBackRequest(PulledMessage message, boolean dead) {
        String group = context.settings.group();
        String topic = context.client.namespace().wrap(message.topic());
        if (!message.hasOwnPhysicalOffset()) {
            return dead
                    ? RetryCopies.deadLetter(group, topic, message, null)
                    : RetryCopies.retry(group, topic, message, policy.delayLevel(), policy.maxRetries());
        }
        return new SendBack(
                message.physicalOffset(),
                group,
                dead ? DEAD_LETTER_LEVEL : policy.delayLevel(),
                message.messageId(),
                topic,
                false,
                policy.maxRetries());
    }

    private void sendBack(Delivery delivery, boolean dead) {
        Request request = sendBackRequest(delivery.message(), dead);
        context.guard.when(context.call(delivery.queue().id, request), response -> stored(delivery, dead), failure -> {
            context.failed("send-back", failure);
            retryLocally(delivery, SEND_BACK_BACKOFF);
        });
    }

    private void retryLocally(Delivery delivery, Duration delay) {
        ended(delivery);
        context.guard.after(delay, () -> {
            if (delivery.isCurrent()) {
                delivery.queue().retry(delivery.message().retried());
                assignment.advance(delivery.queue());
            }
        });
    }

    private void ended(Delivery delivery) {
        delivery.queue().running--;
        assignment.advance(delivery.queue());
    }
}

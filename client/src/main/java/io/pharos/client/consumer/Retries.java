package io.pharos.client.consumer;

import io.pharos.protocol.broker.SendBack;
import java.time.Duration;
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

    /** A delay level of 0 lets the broker increase the delay with each retry. */
    record Policy(int maxRetries, int delayLevel, Duration localDelay) {}

    private final ConsumerContext context;
    private final Assignment assignment;
    private final Policy policy;

    Retries(ConsumerContext context, Assignment assignment, Policy policy) {
        this.context = context;
        this.assignment = assignment;
        this.policy = policy;
    }

    void acknowledge(Delivery delivery) {
        if (delivery.isCurrent()) {
            delivery.queue().acknowledge(delivery.message());
        }
        ended(delivery);
    }

    void failed(Delivery delivery) {
        ConsumerSettings settings = context.settings;
        boolean exhausted = delivery.message().retries() >= policy.maxRetries();
        boolean retriesLocally = settings.broadcast() || settings.mode() == ConsumerSettings.Mode.ORDERED;
        if (!delivery.isCurrent() || delivery.queue().revoked || (retriesLocally && !exhausted)) {
            retryLocally(delivery, policy.localDelay());
        } else if (settings.broadcast()) {
            LOG.error(
                    "broadcast message skipped after its last retry group=[{}] message=[{}]",
                    settings.group(),
                    delivery.message());
            acknowledge(delivery);
        } else {
            sendBack(delivery, exhausted);
        }
    }

    private void sendBack(Delivery delivery, boolean dead) {
        PulledMessage message = delivery.message();
        SendBack request = new SendBack(
                message.physicalOffset(),
                context.settings.group(),
                dead ? DEAD_LETTER_LEVEL : policy.delayLevel(),
                message.messageId(),
                context.client.namespace().wrap(message.topic()),
                false,
                policy.maxRetries());
        context.guard.when(
                context.call(delivery.queue().id, request),
                response -> {
                    if (dead) {
                        LOG.warn(
                                "message moved to the dead-letter queue group=[{}] message=[{}]",
                                context.settings.group(),
                                message);
                    }
                    acknowledge(delivery);
                },
                failure -> {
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

package io.pharos.client.consumer;

import io.pharos.base.Clock;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.broker.PopLiteMessage;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.pop.NamedPop;
import java.util.concurrent.TimeUnit;

/** Builds the requests of one {@link PopConsumer}, which has subscribed at a monotonic time. */
record PopRequests(ConsumerSettings settings, Clock clock, String clientId, long subscribedNanos) {
    PopMessage ordinaryPop(Subscription subscription, int queueId, int maxMessages, long invisibleMillis) {
        return new PopMessage(
                settings.group(),
                subscription.topic(),
                queueId,
                Math.min(maxMessages, PopMessage.MAX_MESSAGES),
                invisibleMillis,
                0,
                0,
                settings.start() == StartPosition.EARLIEST,
                subscription.expressionType(),
                subscription.expression(),
                settings.mode() == ConsumerSettings.Mode.ORDERED,
                null);
    }

    Request named(Request request) {
        long ageMillis = TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos() - subscribedNanos);
        return new NamedPop(request, clientId, Math.max(NamedPop.JUST_SUBSCRIBED, ageMillis));
    }

    PopLiteMessage litePop(String clientId, MessageQueue source, int maxMessages, long invisibleMillis) {
        return new PopLiteMessage(
                clientId,
                settings.group(),
                source.topic(),
                maxMessages,
                maxMessages,
                invisibleMillis,
                0,
                clock.wallMillis(),
                null,
                false);
    }
}

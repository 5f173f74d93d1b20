package io.pharos.broker.consume.pop;

import io.pharos.protocol.broker.AckMessage;
import io.pharos.protocol.broker.ChangeInvisibleTime;
import io.pharos.protocol.broker.PopNotification;
import io.pharos.remoting.Exchange;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Serves the acknowledgements and changes of invisible time that name a lite topic, and the notifications of lite consumers. Thread-safe. */
public interface LiteReceipts {
    CompletableFuture<Void> ack(AckMessage request);

    /**
     * Completes with the time at which the message becomes visible.
     *
     * @param expectedVisibleAt the time at which it must become visible now; negative for any
     */
    CompletableFuture<Long> changeInvisibleTime(ChangeInvisibleTime request, long expectedVisibleAt);

    /** Completes with whether a pop of the client may find a message. */
    CompletionStage<Boolean> awaitMessages(PopNotification request, String clientId, Exchange exchange);

    /** Removes a group's progress in a topic to which it is not bound, or in all topics if the topic is null. */
    CompletableFuture<?> forget(String group, @Nullable String topic);
}

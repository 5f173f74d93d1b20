package io.pharos.broker.pop.internal;

import io.pharos.protocol.broker.AckMessage;
import io.pharos.protocol.broker.ChangeInvisibleTime;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Serves the acknowledgements and changes of invisible time that name a lite topic. Thread-safe. */
public interface LiteReceipts {
    CompletableFuture<Void> ack(AckMessage request);

    /**
     * Completes with the time at which the message becomes visible.
     *
     * @param expectedVisibleAt the time at which it must become visible now; negative for any
     */
    CompletableFuture<Long> changeInvisibleTime(ChangeInvisibleTime request, long expectedVisibleAt);

    /** Removes a group's progress in a topic to which it is not bound, or in all topics if the topic is null. */
    CompletableFuture<?> forget(String group, @Nullable String topic);
}

package io.pharos.broker.send.delay;

import io.pharos.protocol.message.Message;
import java.util.concurrent.CompletableFuture;

/** Stores deliveries, and advances their levels. In a broker, this is {@link DelayState}. */
interface DelayLog {
    /** Appends the message that has waited at an offset of its level. */
    void deliver(DelayLevel level, long queueOffset, Message message);

    /** Drops a level's messages before an offset. */
    CompletableFuture<?> skipTo(DelayLevel level, long offset);
}

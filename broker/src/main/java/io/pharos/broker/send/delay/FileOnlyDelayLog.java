package io.pharos.broker.send.delay;

import io.pharos.protocol.message.Message;
import io.pharos.store.MessageStore;
import java.util.concurrent.CompletableFuture;

/** Advances levels in memory, for a program that opens {@link DelayedMessages} without a broker. */
record FileOnlyDelayLog(MessageStore store) implements DelayLog {
    @Override
    public void deliver(DelayLevel level, long queueOffset, Message message) {
        var unused = store.append(message, false);
        level.advanceTo(queueOffset + 1);
    }

    @Override
    public CompletableFuture<?> skipTo(DelayLevel level, long offset) {
        level.advanceTo(offset);
        return CompletableFuture.completedFuture(null);
    }
}

package io.pharos.client.consumer;

import io.pharos.protocol.broker.MessageQueue;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Where a consumer's offsets are kept. Thread-safe; only {@link #close} blocks. */
interface OffsetStore {
    /** Empty only when no offset is stored; a failed lookup fails the future. */
    CompletableFuture<OptionalLong> load(MessageQueue queue);

    /** The same for a store that may name the group's start instead of an offset, which then passes through the function. */
    default CompletableFuture<OptionalLong> load(MessageQueue queue, LongFunction<CompletableFuture<Long>> onStart) {
        return load(queue);
    }

    /** The generation of the queue that the stored offset refers to; null if it is unknown, or the broker keeps it current. */
    default @Nullable String generation(MessageQueue queue) {
        return null;
    }

    /** Stores an offset of a generation, which is null if no Pharos master has confirmed the offset. */
    CompletableFuture<?> store(MessageQueue queue, long offset, @Nullable String generation);

    default void close() {}
}

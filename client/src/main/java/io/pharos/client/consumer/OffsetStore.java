package io.pharos.client.consumer;

import io.pharos.protocol.broker.MessageQueue;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** Where a consumer's offsets are kept. Thread-safe; only {@link #close} blocks. */
interface OffsetStore {
    /** Empty only when no offset is stored; a failed lookup fails the future. */
    CompletableFuture<OptionalLong> load(MessageQueue queue);

    CompletableFuture<?> store(MessageQueue queue, long offset);

    default void close() {}
}

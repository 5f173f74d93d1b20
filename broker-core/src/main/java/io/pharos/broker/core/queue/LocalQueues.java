package io.pharos.broker.core.queue;

import io.pharos.store.Found;
import io.pharos.store.MessageStore;
import java.io.IOException;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The queues of the broker's own store. */
public record LocalQueues(MessageStore store) implements QueueSource {
    @Override
    public @Nullable ReadResult readNow(QueueRead read) throws IOException {
        Found found = store.readFromMemory(
                read.topic(), read.queueId(), read.offset(), read.maxMessages(), read.maxBytes(), read.filter());
        return found == null ? null : ReadResult.of(found);
    }

    @Override
    public CompletableFuture<ReadResult> read(QueueRead read, Executor blocking) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return ReadResult.of(store.read(
                                read.topic(),
                                read.queueId(),
                                read.offset(),
                                read.maxMessages(),
                                read.maxBytes(),
                                read.filter()));
                    } catch (IOException failure) {
                        throw new CompletionException(failure);
                    }
                },
                blocking);
    }

    @Override
    public long minOffset(String topic, int queueId) throws IOException {
        return store.minOffset(topic, queueId);
    }

    @Override
    public long maxOffset(String topic, int queueId) throws IOException {
        return store.maxOffset(topic, queueId);
    }

    @Override
    public boolean isUnopened(String topic, int queueId) {
        return store.isUnopened(topic, queueId);
    }

    @Override
    public OptionalLong tagsCode(String topic, int queueId, long offset) {
        try {
            return store.tagsCode(topic, queueId, offset);
        } catch (IOException unreadable) {
            // The read that follows fails too, and reports the error to the client.
            return OptionalLong.empty();
        }
    }

    @Override
    public long expiryMillis(long wallMillis) {
        return Math.min(wallMillis, store.expiry().cutoff(0).millis());
    }
}

package io.pharos.store;

import io.pharos.store.queue.QueueKey;
import io.pharos.store.queue.Queues;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Deletes the queues of a topic so that no crash brings them back. Thread-safe. */
final class TopicDeletion {
    private final Queues queues;
    private final LogWriter writer;
    private final BooleanSupplier checkpoint;

    TopicDeletion(Queues queues, LogWriter writer, BooleanSupplier checkpoint) {
        this.queues = queues;
        this.writer = writer;
        this.checkpoint = checkpoint;
    }

    void delete(String topic, Runnable onRemoved) throws IOException {
        List<QueueKey> unopened = queues.unopened(topic);
        boolean known = writer.withAppendsPaused(() -> queues.forget(topic, unopened));
        onRemoved.run();
        // A repeated deletion may follow one that failed to persist.
        if (known || queues.begun(topic) > 0 || queues.isDeleting(topic)) {
            persist(topic);
        }
    }

    void deleteBefore(String topic, long logOffset) throws IOException {
        try {
            writer.withAppendsPaused(() -> {
                try {
                    queues.deleteBefore(topic, logOffset);
                    return true;
                } catch (IOException failure) {
                    throw new UncheckedIOException(failure);
                }
            });
        } catch (UncheckedIOException failure) {
            throw failure.getCause();
        }
        persist(topic);
    }

    private void persist(String topic) throws IOException {
        if (!checkpoint.getAsBoolean() || queues.isDeleting(topic)) {
            throw new IOException(
                    "the queues of " + topic + " are deleted, but a crash may bring them back; see the log");
        }
    }
}

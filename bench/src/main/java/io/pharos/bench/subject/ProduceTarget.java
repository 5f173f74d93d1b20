package io.pharos.bench.subject;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Running servers and their own Java producer at default settings. */
public interface ProduceTarget extends Subject, Closeable {
    int QUEUES = 8;

    /** Sends to its topics in turn. */
    interface Sender extends AutoCloseable {
        /** The callback receives null on success. The body may be reused after the call. */
        void send(byte[] body, Consumer<@Nullable Throwable> callback);

        @Override
        void close();
    }

    List<Long> serverPids();

    void createTopics(List<String> topics) throws IOException;

    /** One producer. With keys, each message has the next of them as its ordering key. */
    Sender sender(List<String> topics, List<String> keys);
}

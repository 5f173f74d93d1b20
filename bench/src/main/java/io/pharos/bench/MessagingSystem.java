package io.pharos.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Running servers and their own Java clients at default settings, for {@link ClientBenchmark}. */
interface MessagingSystem extends AutoCloseable {
    int QUEUES = 8;

    /** Sends to one topic. */
    interface Sender extends AutoCloseable {
        /** The callback receives null on success. The body may be reused after the call. */
        void send(byte[] body, Consumer<@Nullable Throwable> callback);

        @Override
        void close();
    }

    /** The only member of a new group, reading one topic from its start. */
    interface Receiver extends AutoCloseable {
        /** Passes on the bodies of one poll, and returns their number. */
        int poll(Duration timeout, Consumer<byte[]> bodies);

        @Override
        void close();
    }

    String name();

    List<Long> serverPids();

    void createTopic(String topic) throws IOException;

    Sender sender(String topic);

    Receiver receiver(String topic);

    @Override
    void close() throws IOException;
}

package io.pharos.bench.subject;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** A system that is also read from. */
public interface MessagingSystem extends ProduceTarget {
    /** What its clients connect to. */
    String address();

    /** The only member of a new group, reading one topic from its start. */
    interface Receiver extends AutoCloseable {
        /** Passes on the bodies of one poll, and returns their number. */
        int poll(Duration timeout, Consumer<byte[]> bodies);

        @Override
        void close();
    }

    default void createTopic(String topic) throws IOException {
        createTopics(List.of(topic));
    }

    default Sender sender(String topic) {
        return sender(List.of(topic), List.of());
    }

    default Receiver receiver(String topic) {
        return receiver(topic, topic);
    }

    Receiver receiver(String topic, String group);

    /** Assigns itself all queues of the topic at its first poll, which so includes the first fetch but no rebalance. */
    Receiver assigningReceiver(String topic);

    /** A producer that compresses its batches with LZ4, if the topic allows it. */
    Sender compressingSender(String topic);

    /** The directory with the first broker's messages and indexes. */
    Path store();

    /** Stops the broker, drops its files from the page cache, and starts it again. Returns the {@link System#nanoTime} of that start. */
    long restartCold() throws IOException;
}

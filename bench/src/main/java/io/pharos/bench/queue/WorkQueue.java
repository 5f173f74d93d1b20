package io.pharos.bench.queue;

import io.pharos.bench.subject.ProduceTarget;
import java.io.IOException;
import java.util.function.Consumer;

/** Running servers with one queue, and one kind of client for it. Closing it stops the servers. */
interface WorkQueue extends AutoCloseable {
    String TOPIC = "jobs";
    String GROUP = "workers";
    int WORKERS = 4;

    /** The consumers of the queue. They receive nothing between two drains. */
    interface Workers extends AutoCloseable {
        /** Receives and acknowledges messages until the tally is complete. */
        void drain(Tally tally) throws IOException;

        /** Stops consumers that receive on their own threads, once the CPU time of those is read. */
        default void rest() throws IOException {}

        @Override
        void close() throws IOException;
    }

    /** A producer that several threads share. */
    interface BlockingSender extends AutoCloseable {
        /** For one thread. Each call returns when the server has confirmed the message. */
        Consumer<byte[]> newLane() throws IOException;

        @Override
        void close() throws IOException;
    }

    /** The servers, whose asynchronous producer fills the queue. */
    ProduceTarget servers();

    Workers startWorkers() throws IOException;

    BlockingSender startSender() throws IOException;

    /** How many messages the servers still count as undelivered or unacknowledged. */
    long backlog() throws IOException;

    /** Stops the server that delivers, drops its files from the page cache, and starts it again. */
    long restartCold() throws IOException;

    @Override
    default void close() throws IOException {
        servers().close();
    }
}

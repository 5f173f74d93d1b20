package io.pharos.bench.http;

import io.pharos.bench.subject.Subject;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/** A server with queues, and the way to call it. */
interface QueueServer extends Subject, Closeable {
    /** The body of each message: 1 KiB of text. */
    String BODY = "0123456789abcdef".repeat(64);

    /** How many messages a receive asks for. SQS allows no more. */
    int RECEIVE_SIZE = 10;

    int INVISIBLE_SECONDS = 600;

    /** The calls of one thread. Each throws unless the server confirms it. */
    interface Worker extends Closeable {
        void send() throws IOException;

        /** Receives without a wait, acknowledges all with one request, and returns their number. */
        int receiveAndAcknowledge() throws IOException;
    }

    List<Long> pids();

    void create(String queue) throws IOException;

    Worker connect(String queue) throws IOException;

    /** Fails unless the server counts every message as acknowledged. */
    void requireEmpty(String queue) throws IOException;

    /** Ends a turn, so that the queue's messages do not burden the next. */
    default void discard(String queue) throws IOException {}

    @Override
    default List<Long> compilingPids() {
        return pids();
    }
}

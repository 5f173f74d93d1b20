package io.pharos.client.internal;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The open producers and consumers of a client. Thread-safe. */
public final class Children {
    private final Map<Object, Runnable> consumers = new ConcurrentHashMap<>();
    private final Map<Object, Runnable> producers = new ConcurrentHashMap<>();
    private volatile boolean closed;

    public void checkOpen() {
        if (closed) {
            throw new IllegalStateException("the client is closed; create a new one");
        }
    }

    public void addConsumer(Object consumer, Runnable close) {
        consumers.put(consumer, close);
    }

    public void addProducer(Object producer, Runnable close) {
        producers.put(producer, close);
    }

    public void remove(Object child) {
        consumers.remove(child);
        producers.remove(child);
    }

    /** Closes consumers first, because their listeners may still send. */
    public void closeAll() {
        closed = true;
        consumers.values().forEach(Runnable::run);
        producers.values().forEach(Runnable::run);
    }
}

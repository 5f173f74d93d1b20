package io.pharos.remoting;

/**
 * Counts the requests of one connection that wait for a thread. A connection with too many is not read until half of
 * them have completed, so that it cannot fill a queue that it shares with others. Confined to the connection's event
 * loop.
 */
final class QueuedRequests {
    private final int capacity;
    private int waiting;
    private boolean full;

    /**
     * Creates an empty backlog.
     *
     * @param capacity the number of requests that may wait; 1 or more
     */
    QueuedRequests(int capacity) {
        this.capacity = capacity;
    }

    void add() {
        if (++waiting >= capacity) {
            full = true;
        }
    }

    void remove() {
        if (--waiting <= capacity / 2) {
            full = false;
        }
    }

    /** Whether reading must pause. */
    boolean isFull() {
        return full;
    }
}

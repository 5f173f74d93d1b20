package io.pharos.nameserver.watch;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the bytes of all pushes not yet written to sockets. At the limit, no new push starts. Watchers then wait in a
 * queue, each at most once, and send the state that is current when their turn comes. Thread-safe.
 */
final class PushBudget {
    private final long max;
    private final AtomicLong pending = new AtomicLong();
    private final Queue<Watcher> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicInteger calls = new AtomicInteger();

    PushBudget(long max) {
        this.max = max;
    }

    boolean hasCapacity() {
        return pending.get() < max;
    }

    void take(int bytes) {
        pending.addAndGet(bytes);
    }

    void release(int bytes) {
        pending.addAndGet(-bytes);
        wake();
    }

    /** Queues the watcher until the budget allows a push. */
    void waitFor(Watcher watcher) {
        waiting.add(watcher);
        wake();
    }

    long pending() {
        return pending.get();
    }

    /** Only one thread runs the loop, and repeats it for calls made meanwhile: a push may complete synchronously. */
    private void wake() {
        if (calls.getAndIncrement() > 0) {
            return;
        }
        int seen = 1;
        do {
            while (hasCapacity()) {
                Watcher next = waiting.poll();
                if (next == null) {
                    break;
                }
                next.resume();
            }
            seen = calls.addAndGet(-seen);
        } while (seen > 0);
    }
}

package io.pharos.client.consumer;

import io.pharos.base.Clock;
import io.pharos.protocol.broker.PopMessage;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** The threads of a pop listener, and the state that decides whether it pops more. Thread-safe. */
final class PopWorkers {
    /** Bounds the popped messages that wait for a manual acknowledgment, as the buffer of a queue does for pulls. */
    private static final int MAX_HELD_MESSAGES = 512;

    private final int threads;
    private final ThreadPoolExecutor pool;
    private final Set<Thread> poolThreads = ConcurrentHashMap.newKeySet();

    /** Tasks that are running or waiting for a thread. */
    private int busy;

    /** Tasks whose call has timed out. Each has an additional thread. */
    private int stuck;

    private int heldMessages;
    private boolean paused;
    private boolean stopped;
    private boolean popping;

    PopWorkers(String group, int threads) {
        this.threads = threads;
        AtomicInteger started = new AtomicInteger();
        pool = new ThreadPoolExecutor(
                threads, Integer.MAX_VALUE, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>(), task -> {
                    Thread thread = new Thread(
                            () -> {
                                poolThreads.add(Thread.currentThread());
                                try {
                                    task.run();
                                } finally {
                                    poolThreads.remove(Thread.currentThread());
                                }
                            },
                            "pharos-listener-" + group + "-" + started.getAndIncrement());
                    thread.setDaemon(false);
                    return thread;
                });
    }

    /** Waits until the next pop may begin, and returns the number of idle threads; 0 after a stop. */
    synchronized int awaitIdle() throws InterruptedException {
        popEnded();
        while (!stopped
                && (paused
                        || idle() <= 0
                        || heldMessages >= Math.max(MAX_HELD_MESSAGES, threads * PopMessage.MAX_MESSAGES))) {
            wait();
        }
        popping = !stopped;
        return stopped ? 0 : idle();
    }

    synchronized void popEnded() {
        popping = false;
        notifyAll();
    }

    private int idle() {
        return threads + Math.min(stuck, threads) - busy;
    }

    /** Whether new calls may start. */
    synchronized boolean isDelivering() {
        return !paused && !stopped;
    }

    /** Drops the task after {@link #shutDown}. */
    synchronized void execute(Runnable task) {
        if (pool.isShutdown()) {
            return;
        }
        busy++;
        pool.execute(() -> {
            try {
                task.run();
            } finally {
                ended();
            }
        });
    }

    private synchronized void ended() {
        busy--;
        notifyAll();
    }

    synchronized void addHeld(int messages) {
        heldMessages += messages;
        notifyAll();
    }

    synchronized void addStuck(int calls) {
        stuck += calls;
        pool.setCorePoolSize(threads + stuck);
        notifyAll();
    }

    synchronized void setPaused(boolean value) {
        paused = value;
        notifyAll();
    }

    synchronized void stop() {
        stopped = true;
        notifyAll();
    }

    boolean isOwnThread() {
        return poolThreads.contains(Thread.currentThread());
    }

    /** Waits for the last pop and for the outcome of every message; false at the timeout. */
    synchronized boolean awaitFinished(Clock clock, Duration timeout) throws InterruptedException {
        long deadline = clock.monotonicNanos() + timeout.toNanos();
        while (popping || heldMessages > 0) {
            long left = deadline - clock.monotonicNanos();
            if (left <= 0) {
                return false;
            }
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        return true;
    }

    /** Interrupts the running calls. */
    synchronized void shutDown() {
        pool.shutdownNow();
    }
}

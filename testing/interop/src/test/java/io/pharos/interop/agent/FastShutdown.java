package io.pharos.interop.agent;

import java.util.Arrays;

/**
 * Speeds up the shutdown of Apache RocketMQ's clients. They wait for a thread that polls an empty queue with a timeout
 * of three seconds, so this class interrupts that thread as soon as a shutdown waits for it.
 */
final class FastShutdown {
    private static final String WAITED_FOR = "NettyEventExecutor";
    private static final long POLL_MILLIS = 20;

    private FastShutdown() {}

    /** Waits at most the given time for a thread that may shut clients down, and returns whether it has ended. */
    static boolean await(Thread thread, long millis) throws InterruptedException {
        long start = System.nanoTime();
        while (thread.isAlive() && System.nanoTime() - start < millis * 1_000_000) {
            thread.join(POLL_MILLIS);
            if (isWaiting(thread)) {
                Thread.getAllStackTraces().keySet().stream()
                        .filter(other -> other.getName().startsWith(WAITED_FOR))
                        .forEach(Thread::interrupt);
            }
        }
        return !thread.isAlive();
    }

    private static boolean isWaiting(Thread thread) {
        return Arrays.stream(thread.getStackTrace())
                .anyMatch(frame -> frame.getClassName().endsWith(".ServiceThread")
                        && frame.getMethodName().equals("shutdown"));
    }
}

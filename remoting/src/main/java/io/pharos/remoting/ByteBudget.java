package io.pharos.remoting;

import java.util.concurrent.atomic.AtomicLong;

/** A memory budget in bytes that many connections share. Thread-safe. */
final class ByteBudget {
    private final long limit;
    private final AtomicLong used = new AtomicLong();

    ByteBudget(long limit) {
        this.limit = limit;
    }

    /** Reserves bytes. Returns false, and reserves nothing, if they are not available. */
    boolean reserve(long bytes) {
        return reserveFairly(0, bytes);
    }

    /**
     * Like {@link #reserve}, but succeeds only if at least {@code own} bytes, the caller's current share, stay free.
     */
    boolean reserveFairly(long own, long bytes) {
        if (own + used.addAndGet(bytes) <= limit) {
            return true;
        }
        used.addAndGet(-bytes);
        return false;
    }

    void release(long bytes) {
        used.addAndGet(-bytes);
    }

    long used() {
        return used.get();
    }

    long limit() {
        return limit;
    }
}

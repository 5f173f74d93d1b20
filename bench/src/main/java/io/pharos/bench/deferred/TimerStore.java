package io.pharos.bench.deferred;

import io.pharos.bench.subject.Subject;
import java.io.Closeable;
import java.io.IOException;

/** A place for numbered timers, to which one connection sends {@link #WINDOW} requests at a time. */
interface TimerStore extends Subject, Closeable {
    int WINDOW = 128;

    long pid();

    /** Sets the timers from a number on. Each is due a millisecond after the previous one, in about a day. */
    void set(long first, int count) throws IOException;

    /** Cancels timers, and returns how many requests that took; 0 if it has no names. */
    int cancel(long first, int count) throws IOException;

    /** Throws unless it has so many timers. */
    void verify(long pending) throws IOException;
}

package io.pharos.broker.pop.internal;

/** The kind of thread that serves a poll. Each may do all that those before it may do. */
enum Lane {
    /** Must not block. */
    EVENT_LOOP,
    /** May wait for the disk. */
    DISK,
    /** May evaluate SQL92 filters. */
    FILTER;

    boolean allows(Lane needed) {
        return compareTo(needed) >= 0;
    }
}

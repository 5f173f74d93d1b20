package io.pharos.broker.consume.pop;

/** The kind of thread that serves a poll. Each may do all that those before it may do. */
enum ThreadKind {
    /** Must not block. */
    EVENT_LOOP,
    /** May wait for the disk. */
    DISK,
    /** May evaluate SQL92 filters. */
    FILTER;

    boolean allows(ThreadKind needed) {
        return compareTo(needed) >= 0;
    }
}

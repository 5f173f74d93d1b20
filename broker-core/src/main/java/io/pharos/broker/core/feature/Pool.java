package io.pharos.broker.core.feature;

/** The shared pools for work that must not block an event loop. A full one makes the broker respond SYSTEM_BUSY. */
public enum Pool {
    /** Requests of operators, which may take long. */
    ADMIN,
    /** Creates the topics and groups that a first message or heartbeat waits for. */
    CREATING,
    /** Single reads from the disk for clients, such as an offset by time. */
    LOOKUPS,
    /** Reads old messages for consumers. */
    READING
}

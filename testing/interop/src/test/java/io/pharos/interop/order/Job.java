package io.pharos.interop.order;

/** What happens to a cluster under load. */
enum Job {
    /** Nothing, from the first message of the topics on. */
    FIRST_MESSAGES,
    ADD_BROKER,
    MORE_QUEUES,
    RESTART,
    /** Writes to a broker end, and it is stopped. */
    DRAIN
}

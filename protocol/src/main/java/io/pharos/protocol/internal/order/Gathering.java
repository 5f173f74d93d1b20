package io.pharos.protocol.internal.order;

/**
 * What a master knows of the processes that choose a topic's queues from a cached route. Gathering keeps the order of a key that
 * one of them sends, and reorders a key that two of them share. Among the masters of a topic, the last constant decides.
 */
public enum Gathering {
    NO_PROCESS,

    /** The master has only just taken over. */
    UNKNOWN,

    ONE_PROCESS,
    SEVERAL_PROCESSES,

    /** The topic's owner has declared that each key stays with one process. */
    ALWAYS,

    NEVER;

    /** The topic attribute, with the values {@code auto}, {@code always} and {@code never}. */
    public static final String ATTRIBUTE = "order.gather";
}

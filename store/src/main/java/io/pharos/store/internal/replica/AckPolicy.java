package io.pharos.store.internal.replica;

/** What an append and a read wait for, in addition to the local disk. */
public enum AckPolicy {
    /** Nothing. */
    LOCAL,
    /** Appends wait for the replicas, and succeed as not replicated after the timeout. Reads do not wait. */
    REPLICATED,
    /** Too few replicas are available: appends succeed as not replicated without waiting. */
    REPLICAS_MISSING,
    /** Appends and reads wait for the replicas. Appends fail after the timeout. */
    CONFIRMED
}

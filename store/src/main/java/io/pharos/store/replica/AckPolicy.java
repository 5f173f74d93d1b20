package io.pharos.store.replica;

/** What an append and a read wait for, in addition to the local disk. */
public enum AckPolicy {
    /** Nothing. */
    LOCAL,
    /** Appends and reads wait for the replicas. After the timeout, an append succeeds as not replicated and is readable. */
    REPLICATED,
    /** Too few replicas are available: appends succeed as not replicated without waiting. */
    REPLICAS_MISSING,
    /** Appends and reads wait for the replicas. Appends fail after the timeout. */
    CONFIRMED
}

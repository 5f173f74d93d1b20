package io.pharos.protocol.internal.message;

/**
 * Marks a half message whose checker always reaches a decision once its database responds. A broker checks such a message
 * until it expires, whatever its {@code transactionCheckMax} is. Apache RocketMQ.0 ignore the mark.
 */
public final class UnlimitedChecks {
    /** The message property, with the value {@code true}. */
    public static final String PROPERTY = "PHAROS_UNLIMITED_CHECKS";

    private UnlimitedChecks() {}
}

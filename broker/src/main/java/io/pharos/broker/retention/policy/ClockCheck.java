package io.pharos.broker.retention.policy;

/** Compares the broker's clock with another. Retention expires nothing while that one contradicts it, or cannot be read. */
@FunctionalInterface
public interface ClockCheck {
    /** Must not block. */
    boolean isConfirmed();
}

package io.pharos.broker.frontend.bridge;

import org.jspecify.annotations.Nullable;

/** The quota check of a batch that a front end stores as single sends. It charges nothing. Thread-safe; never blocks. */
@FunctionalInterface
public interface BatchQuota {
    /**
     * Checks the part of a batch that goes to one broker group.
     *
     * @param isHere whether that is this broker's group, whose current usage it knows
     * @throws io.pharos.protocol.frame.RequestFailed if the quota would reject some of the sends
     */
    void check(@Nullable String user, String topic, int messages, long bytes, boolean isHere);
}

package io.pharos.broker.client.internal;

import io.pharos.broker.client.Away;
import java.util.List;

/**
 * The consumers that are about to reach this broker after a switch of regions. They count as members meanwhile, so that the
 * first one to arrive does not take all queues. Thread-safe; never blocks.
 */
public interface MovingMembers {
    /** Expects the members of the former master. */
    void expect(List<Away> members);

    /** Stops expecting those that the former master no longer has. Returns whether any is still expected. */
    boolean retain(List<Away> members);
}

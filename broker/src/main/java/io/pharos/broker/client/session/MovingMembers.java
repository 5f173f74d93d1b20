package io.pharos.broker.client.session;

/**
 * The consumers that are about to reach this broker after a switch of regions. They count as members meanwhile, so that the
 * first one to arrive does not take all queues. Thread-safe; never blocks.
 */
public interface MovingMembers {
    /** This broker's members, as lines of text in UTF-8. Those beyond a size limit are left out, and rebalance as new ones. */
    byte[] export();

    /** Expects the members that the former master has exported. Throws an unchecked exception if a line is malformed. */
    void expect(String lines);

    /** Stops expecting those that the former master no longer has. Returns whether any is still expected. */
    boolean retain(String lines);
}

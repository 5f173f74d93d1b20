package io.pharos.broker.core.feature;

/**
 * One subject of a broker, such as pop or timers. Its constructor takes the earlier features that it needs, so the list in
 * {@code BrokerFeatures} has no cycles.
 */
public interface Feature {
    /** Called once, right after construction and before the state is restored. */
    void contribute(Contributions broker);
}

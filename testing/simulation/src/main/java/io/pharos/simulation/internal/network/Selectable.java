package io.pharos.simulation.internal.network;

/** A simulated channel, as its selector sees it. */
interface Selectable {
    /** The operations that would not block now, as bits of {@link java.nio.channels.SelectionKey}. */
    int readyOperations();

    /** Wakes the selector whenever the result of {@link #readyOperations} may have grown. */
    void notifyOnChange(SimulatedSelector selector);
}

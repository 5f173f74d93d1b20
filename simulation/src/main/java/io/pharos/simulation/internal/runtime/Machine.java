package io.pharos.simulation.internal.runtime;

import java.net.InetAddress;
import java.time.Duration;

/** A simulated host, with its own address, wall clock and free disk space. Its files are real. */
public final class Machine {
    private final String name;
    private final InetAddress address;
    private long wallOffsetMillis;
    private boolean diskFull;

    /** Its wall clock differs from the simulator's by the skew. */
    public Machine(String name, InetAddress address, Duration skew) {
        this.name = name;
        this.address = address;
        wallOffsetMillis = Simulator.get().wallOffsetMillis() + skew.toMillis();
    }

    /** The name in logs and histories. */
    public String name() {
        return name;
    }

    /** Its only address. */
    public InetAddress address() {
        return address;
    }

    /** What its wall clock shows at a virtual time. */
    public long wallMillis(long nanos) {
        return wallOffsetMillis + nanos / 1_000_000;
    }

    /** Sets the wall clock forward, or back. */
    public void stepClock(Duration step) {
        wallOffsetMillis += step.toMillis();
    }

    /** Whether its disk reports almost no free space. Writes still succeed. */
    public boolean isDiskFull() {
        return diskFull;
    }

    /** Fills or frees the disk. */
    public void setDiskFull(boolean full) {
        diskFull = full;
    }

    @Override
    public String toString() {
        return name;
    }
}

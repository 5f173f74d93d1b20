package io.pharos.simulation.internal.runtime;

import io.pharos.simulation.internal.disk.Disk;
import java.net.InetAddress;
import java.time.Duration;

/** A simulated host, with its own address, wall clock and disk. */
public final class Machine {
    private final String name;
    private final Disk disk = new Disk(Simulator.get()::nanos, this::waitForFlush);
    private InetAddress address;
    private long wallOffsetMillis;
    private Duration maxFlushTime = Duration.ofMillis(1);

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

    /** Gives it another address. No process of it may run. */
    public void moveTo(InetAddress newAddress) {
        address = newAddress;
    }

    /** Its only disk. */
    public Disk disk() {
        return disk;
    }

    /** Each flush takes a random time up to this one. */
    public void setMaxFlushTime(Duration time) {
        maxFlushTime = time;
    }

    private void waitForFlush() {
        int nanos = Simulator.get().random().nextInt(1, (int) maxFlushTime.toNanos());
        boolean interrupted = Thread.interrupted();
        try {
            // A sleep keeps a permit of LockSupport for the program's next park.
            Thread.sleep(nanos / 1_000_000, nanos % 1_000_000);
        } catch (InterruptedException meanwhile) {
            interrupted = true;
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public String toString() {
        return name;
    }
}

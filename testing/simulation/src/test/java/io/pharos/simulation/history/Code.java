package io.pharos.simulation.history;

import java.util.Locale;

/** A message with a time to live, and what has become of it. Times are seconds since the start of the run. */
public final class Code {
    public final int id;
    public final double start;
    public final int ttlSeconds;

    /** When its send was acknowledged. */
    public double end = Double.POSITIVE_INFINITY;

    /** Null unless its send was acknowledged. */
    public Send.Copy stored;

    public boolean isConsumed;

    /** The start of the last receive that has returned the acknowledged copy. */
    public double lastRequested = Double.NEGATIVE_INFINITY;

    /** When its first dead letter was seen. */
    public double deadAt = Double.POSITIVE_INFINITY;

    public Code(int id, double start, int ttlSeconds) {
        this.id = id;
        this.start = start;
        this.ttlSeconds = ttlSeconds;
    }

    public boolean isOutstanding() {
        return stored != null && !isConsumed && Double.isInfinite(deadAt);
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "code %d with %d s to live, sent from %.3f to %.3f to %s, last requested at %.3f, dead at %.3f",
                id,
                ttlSeconds,
                start,
                end,
                stored,
                lastRequested,
                deadAt);
    }
}

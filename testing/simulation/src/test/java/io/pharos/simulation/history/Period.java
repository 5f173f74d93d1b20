package io.pharos.simulation.history;

/** Something that takes time. Times are seconds since the start of the run, and the end is infinite until it is over. */
public class Period {
    private final double start;
    private double end = Double.POSITIVE_INFINITY;

    Period(double start) {
        this.start = start;
    }

    public final double start() {
        return start;
    }

    public final double end() {
        return end;
    }

    public final void endAt(double time) {
        end = Math.min(end, time);
    }

    public final boolean overlaps(double from, double to) {
        return start <= to && end >= from;
    }
}

package io.pharos.simulation.history;

import java.util.Locale;

/** One call of a consumer's listener. It never ends if the consumer is killed in it. */
public final class Delivery extends Period {
    public final Send send;

    /** Differs between two runs of one client. */
    public final int process;

    private boolean hasFailed;
    private boolean isConfirmed;
    private double releaseTime = Double.POSITIVE_INFINITY;

    Delivery(double start, Send send, int process) {
        super(start);
        this.send = send;
        this.process = process;
    }

    void fail() {
        hasFailed = true;
    }

    /** Whether the listener has reported a failure. */
    public boolean hasFailed() {
        return hasFailed;
    }

    /** An HTTP worker has finished all messages of a response at this time. */
    public void releaseAt(double time) {
        releaseTime = time;
    }

    /** Infinite if the HTTP worker was killed before that. */
    public double releaseTime() {
        return releaseTime;
    }

    /** Whether an HTTP worker has held it for its whole invisible time. */
    public boolean isOverdue() {
        return Double.isFinite(releaseTime) && releaseTime > start() + Subscription.INVISIBLE_SECONDS - 1;
    }

    public void confirm() {
        isConfirmed = true;
    }

    /** Whether the application has seen its acknowledgement succeed. Only HTTP consumers see that. */
    public boolean isConfirmed() {
        return isConfirmed;
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%.1f s%s", start(), hasFailed ? " (failed)" : "");
    }
}

package io.pharos.simulation.history;

import io.pharos.client.message.TimerReceipt;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** One name of a timer: the sends that have set and replaced it, and the cancellation that may follow them. */
public final class Deadline {
    public final String name;
    public final List<Version> versions = new ArrayList<>();

    /** Whether a cancellation has failed, and so may have had an effect without saying so. */
    public boolean hasFailedCancellation;

    /** The result of the cancellation that has succeeded; null without one. */
    public Boolean cancelled;

    /** When that cancellation has ended. */
    public double cancelledAt;

    /** One send with the name. */
    public static final class Version {
        public final double start;
        public final long delayMillis;
        public double end = Double.POSITIVE_INFINITY;

        /** Null unless it was acknowledged. */
        public TimerReceipt receipt;

        /** The places in the topic at which it has arrived. */
        public final Set<Send.Copy> copies = new HashSet<>();

        public Version(double start, long delayMillis) {
            this.start = start;
            this.delayMillis = delayMillis;
        }

        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "sent at %.3f for %d ms, %s, arrived %d times",
                    start,
                    delayMillis,
                    receipt == null
                            ? "failed"
                            : "replaced=" + receipt.replaced() + " on "
                                    + receipt.receipt().queue().brokerName(),
                    copies.size());
        }
    }

    public Deadline(String name) {
        this.name = name;
    }

    @Override
    public String toString() {
        return name + " " + versions + ", cancelled=" + cancelled;
    }
}

package io.pharos.simulation.history;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** One pass of a consumer group through its topic. A reset of its offsets begins another. */
public final class Reading extends Period {
    public final String group;
    public final String topic;
    public final boolean isOrdered;
    public final boolean isReplay;

    /** When each message was first processed, in that order. */
    public final Map<Send, Double> processed = new LinkedHashMap<>();

    /** When the group had a consumer. */
    public final List<Period> running = new ArrayList<>();

    Reading(double start, String group, String topic, boolean isOrdered, boolean isReplay) {
        super(start);
        this.group = group;
        this.topic = topic;
        this.isOrdered = isOrdered;
        this.isReplay = isReplay;
    }

    /** Infinite for a message that was not processed. */
    public double processedAt(Send send) {
        return processed.getOrDefault(send, Double.POSITIVE_INFINITY);
    }

    public boolean runsThroughout(double from, double to) {
        return running.stream().anyMatch(period -> period.start() <= from && period.end() >= to);
    }
}

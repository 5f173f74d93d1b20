package io.pharos.simulation.rule;

import java.util.EnumMap;
import java.util.Map;

/** Counts how often each excuse has prevented a finding. */
public final class Excuses {
    private final Map<Excuse, Integer> counts = new EnumMap<>(Excuse.class);

    /** Counts an excuse. Returns true for null, which means that there is none. */
    boolean isMissing(Excuse excuse) {
        if (excuse != null) {
            counts.merge(excuse, 1, Integer::sum);
        }
        return excuse == null;
    }

    public int count(Excuse excuse) {
        return counts.getOrDefault(excuse, 0);
    }
}

package io.pharos.protocol.internal.order;

import io.pharos.protocol.internal.order.Slots.Run;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Moves whole slots, which leaves the keys of the other slots where they are. */
public final class SlotPlans {
    private SlotPlans() {}

    /**
     * Puts all slots into the queues of some groups. A slot stays where it is if its group is among them and has enough queues.
     * The result has no version.
     *
     * @param queues the positive number of queues by broker group
     * @param heirs those of them that get the slots of other groups, by their numbers of queues; not empty
     */
    public static Slots confine(Slots slots, Map<String, Integer> queues, Set<String> heirs) {
        Map<String, Integer> owned = new HashMap<>();
        slots.runs().forEach(run -> owned.merge(run.broker(), run.count(), Integer::sum));
        Comparator<String> byLoad = Comparator.comparingDouble(
                        (String broker) -> owned.getOrDefault(broker, 0) / (double) queues.getOrDefault(broker, 1))
                .thenComparing(Comparator.naturalOrder());
        List<Run> runs = new ArrayList<>();
        for (Run run : slots.runs()) {
            Map<String, Integer> shares = new TreeMap<>();
            for (int slot = 0; slot < run.count(); slot++) {
                String owner = run.broker();
                if (!queues.containsKey(owner)) {
                    owner = Collections.min(heirs, byLoad);
                    owned.merge(owner, 1, Integer::sum);
                }
                shares.merge(owner, 1, Integer::sum);
            }
            shares.forEach((owner, count) -> {
                int max = queues.getOrDefault(owner, 1);
                for (int left = count; left > 0; left -= max) {
                    runs.add(new Run(owner, Math.min(left, max), run.home()));
                }
            });
        }
        return new Slots(0, slots.unified(), runs, queues);
    }
}

package io.pharos.protocol.internal.order;

import io.pharos.protocol.internal.order.Slots.Place;
import io.pharos.protocol.internal.order.Slots.Run;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Plans the slots of a topic. When a broker group leaves or joins, only its own slots move. The results have no version. */
public final class SlotPlans {
    private SlotPlans() {}

    /** Divides a group's slots between its heirs, by their numbers of queues. There must be at least one. */
    public static Slots leave(Slots slots, String leaving, Collection<String> heirs) {
        Map<String, Integer> queues = new TreeMap<>(slots.queues());
        queues.remove(leaving);
        Map<String, Integer> owned = ownedBy(slots);
        List<Run> runs = new ArrayList<>();
        for (Run run : slots.runs()) {
            if (!run.broker().equals(leaving)) {
                runs.add(run);
                continue;
            }
            Map<String, Integer> shares = new TreeMap<>();
            for (int slot = 0; slot < run.count(); slot++) {
                String heir = Collections.min(heirs, byLoad(owned, queues));
                owned.merge(heir, 1, Integer::sum);
                shares.merge(heir, 1, Integer::sum);
            }
            shares.forEach((heir, count) -> append(runs, new Run(heir, count, run.home()), queues));
        }
        return new Slots(0, slots.unified(), runs, queues);
    }

    /**
     * Puts all slots into the queues of some groups. A slot stays where it is if its group is among them and has enough queues.
     *
     * @param queues the positive number of queues by broker group; not empty
     */
    public static Slots confine(Slots slots, Map<String, Integer> queues) {
        Slots confined = new Slots(0, slots.unified(), slots.runs(), queues);
        for (String owner : slots.owners()) {
            if (!queues.containsKey(owner)) {
                confined = leave(confined, owner, queues.keySet());
            }
        }
        List<Run> runs = new ArrayList<>();
        confined.runs().forEach(run -> append(runs, run, queues));
        return new Slots(0, slots.unified(), runs, queues);
    }

    /** Gives a group the slots that it had before, or else its share. Only the donors give up slots. */
    public static Slots join(Slots slots, String joining, int queueCount, Set<String> donors) {
        Map<String, Integer> queues = new TreeMap<>(slots.queues());
        queues.put(joining, queueCount);
        int[] taken = slots.runs().stream()
                .mapToInt(run -> run.home().equals(joining) && donors.contains(run.broker()) ? run.count() : 0)
                .toArray();
        if (IntStream.of(taken).sum() == 0) {
            takeShare(slots, queueCount, donors, taken);
        }
        List<Run> runs = new ArrayList<>();
        int pending = 0;
        for (int index = 0; index < taken.length; index++) {
            Run run = slots.runs().get(index);
            if (taken[index] < run.count()) {
                append(runs, new Run(joining, pending, joining), queues);
                runs.add(new Run(run.broker(), run.count() - taken[index], run.home()));
                pending = 0;
            }
            pending += taken[index];
        }
        append(runs, new Run(joining, pending, joining), queues);
        return new Slots(0, slots.unified(), runs, queues);
    }

    /** Takes slots from the ends of runs, because the slots before them then keep their queues. */
    private static void takeShare(Slots slots, int queueCount, Set<String> donors, int[] taken) {
        List<Run> runs = slots.runs();
        Map<String, Integer> owned = ownedBy(slots);
        int allQueues = queueCount
                + slots.queues().values().stream().mapToInt(Integer::intValue).sum();
        for (long left = (long) slots.places().size() * queueCount / allQueues; left > 0; left--) {
            IntStream.range(0, taken.length)
                    .filter(index -> taken[index] < runs.get(index).count()
                            && donors.contains(runs.get(index).broker()))
                    .boxed()
                    .max(Comparator.comparing(index -> runs.get(index).broker(), byLoad(owned, slots.queues())))
                    .ifPresent(index -> {
                        taken[index]++;
                        owned.merge(runs.get(index).broker(), -1, Integer::sum);
                    });
        }
    }

    /**
     * The steps to one slot for each queue, with one formula for all producers.
     *
     * <p>While old routes are in use, a queue gets old and new messages mixed. Two queues that exchange keys would then wait for each
     * other for ever. So the keys first gather in a few queues that give none away.
     */
    public static List<Slots> rebalance(Slots slots, Map<String, Integer> queues, boolean waitsForRoutes) {
        Slots target = Slots.of(queues, true);
        if (!waitsForRoutes || !hasCycle(new SlotMove(slots, target, true, List.of()))) {
            return List.of(target);
        }
        int width = Stream.concat(slots.runs().stream(), target.runs().stream())
                .mapToInt(Run::count)
                .reduce(0, SlotMove::gcd);
        String broker = target.runs().get(0).broker();
        // Without the other groups' queues, a repeated command sees that the plan is unfinished.
        return List.of(Slots.of(Map.of(broker, width), true), target);
    }

    static boolean hasCycle(SlotMove move) {
        Map<Place, Set<Place>> waiting = new HashMap<>();
        move.to().places().forEach(place -> waiting.computeIfAbsent(place, move::sourcesByRemainder));
        boolean hasShrunk = true;
        while (hasShrunk) {
            hasShrunk = waiting.values().removeIf(sources -> sources.stream().noneMatch(waiting::containsKey));
        }
        return !waiting.isEmpty();
    }

    private static void append(List<Run> runs, Run run, Map<String, Integer> queues) {
        int max = queues.getOrDefault(run.broker(), 1);
        for (int left = run.count(); left > 0; left -= max) {
            runs.add(new Run(run.broker(), Math.min(left, max), run.home()));
        }
    }

    private static Map<String, Integer> ownedBy(Slots slots) {
        return slots.runs().stream().collect(Collectors.toMap(Run::broker, Run::count, Integer::sum, HashMap::new));
    }

    private static Comparator<String> byLoad(Map<String, Integer> owned, Map<String, Integer> queues) {
        return Comparator.comparingDouble(
                        (String broker) -> owned.getOrDefault(broker, 0) / (double) queues.getOrDefault(broker, 1))
                .thenComparing(Comparator.naturalOrder());
    }
}

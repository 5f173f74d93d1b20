package io.pharos.protocol.internal.order;

import io.pharos.protocol.internal.order.Slots.Place;
import io.pharos.protocol.internal.order.Slots.Run;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Moves keys through all queues of a broker group, so that orderly consumers keep several threads. It is for the producers of
 * {@link RouteUse#ORDER_CONF}, whatever their formula.
 *
 * <p>A step is safe if no key moves between two queues that have slots both before and after it. So whole slots can fold into one
 * group, the <em>hub</em>, and unfold from there, and their number can change on the way to other groups. That takes two steps if
 * the hub joins or leaves, and otherwise three. For example, c joins by {@code a:4;b:4}, {@code a:1;c:3;c:4;c:4} and
 * {@code a:4;b:4;c:4}. The one slot that stays on a gives a failed send a second group to try.
 *
 * @param hubs the number of queues of each group that may have all keys for a while
 */
public record Detour(Slots target, Map<String, Integer> hubs) {
    /** Two steps in fewer queues would delay a consumer as much as one step in a single queue. */
    private static final int MIN_QUEUES = 3;

    /** Whether groups with these numbers of queues allow a detour. */
    public static boolean isPossible(Map<String, Integer> hubs) {
        return widestFirst(hubs).count() > 1;
    }

    private static Stream<String> widestFirst(Map<String, Integer> hubs) {
        return hubs.entrySet().stream()
                .filter(hub -> hub.getValue() >= MIN_QUEUES)
                .sorted(Map.Entry.<String, Integer>comparingByValue(Comparator.reverseOrder())
                        .thenComparing(Map.Entry.comparingByKey()))
                .map(Map.Entry::getKey);
    }

    /** The first step of the shortest way; empty if there is none. */
    Optional<Slots> stepFrom(Slots current) {
        if (!isPossible(hubs)) {
            return Optional.empty();
        }
        if (isSafe(current, target)) {
            return Optional.of(target);
        }
        List<Slots> first = folds(current);
        List<Slots> last = folds(target);
        return Stream.concat(first.stream(), last.stream())
                .filter(step -> isSafe(current, step) && isSafe(step, target))
                .findFirst()
                .or(() -> first.stream()
                        .filter(step -> last.stream().anyMatch(next -> isSafe(step, next)))
                        .findFirst());
    }

    /** The same slots in each of the hubs. Those that leave one slot on a second group come first. */
    private List<Slots> folds(Slots slots) {
        Stream<Slots> withSpare = widestFirst(hubs)
                .flatMap(hub -> slots.owners().stream()
                        .filter(spare -> !spare.equals(hub) && target.queuesUsedOn(spare) > 0)
                        .limit(2)
                        .map(spare -> fold(slots, hub, spare)));
        return Stream.concat(withSpare, widestFirst(hubs).map(hub -> fold(slots, hub, "")))
                .filter(folded -> isSafe(slots, folded))
                .toList();
    }

    /** The slots of the spare group's first queue stay there. */
    private Slots fold(Slots slots, String hub, String spare) {
        int max = hubs.getOrDefault(hub, 1);
        List<Run> runs = new ArrayList<>();
        for (Run run : slots.runs()) {
            int left = run.count();
            if (run.broker().equals(spare)) {
                runs.add(new Run(spare, 1, spare));
                left--;
            }
            for (; left > 0; left -= max) {
                runs.add(new Run(hub, Math.min(left, max), run.home()));
            }
        }
        Map<String, Integer> queues = new HashMap<>();
        runs.forEach(run -> queues.merge(run.broker(), run.count(), Math::max));
        return new Slots(0, slots.unified(), runs, queues);
    }

    private static boolean isSafe(Slots from, Slots to) {
        List<Place> before = from.places();
        List<Place> after = to.places();
        Set<Place> shared = new HashSet<>(before);
        shared.retainAll(new HashSet<>(after));
        return shared.size() <= 1
                || (before.size() == after.size()
                        && IntStream.range(0, before.size())
                                .filter(slot -> !before.get(slot).equals(after.get(slot)))
                                .noneMatch(
                                        slot -> shared.contains(before.get(slot)) && shared.contains(after.get(slot))));
    }
}

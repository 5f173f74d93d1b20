package io.pharos.protocol.internal.order;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.internal.order.Slots.Place;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SlotPlansTest {
    private static final Slots TWO = Slots.of(Map.of("a", 8, "b", 8), true);

    @Test
    void returningGroupGetsItsOwnSlotsBack() {
        Slots drained = SlotPlans.leave(TWO, "a", Set.of("b"));
        assertThat(drained.routeText()).isEqualTo("b:8;b:8");
        assertThat(SlotPlans.join(drained, "a", 8, Set.of("b"))).isEqualTo(TWO);
        assertThat(SlotPlans.join(TWO, "c", 8, Set.of("a", "b")).routeText()).isEqualTo("a:6;c:2;b:5;c:3");
    }

    @Test
    void randomChangesMoveOnlyWhatTheyMustAndNeverWaitInACircle() {
        for (int seed = 0; seed < 100; seed++) {
            Random random = new Random(seed);
            Slots slots = TWO;
            for (int step = 0; step < 20; step++) {
                String broker = String.valueOf((char) ('a' + random.nextInt(4)));
                Map<String, Integer> others = new TreeMap<>(slots.queues());
                boolean isMember = others.remove(broker) != null;
                if (others.isEmpty() || random.nextInt(4) == 0) {
                    others.put(broker, 1 + random.nextInt(8));
                    for (Slots next : SlotPlans.rebalance(slots, others, true)) {
                        slots = checked(slots, next, null);
                    }
                } else {
                    slots = checked(
                            slots,
                            isMember
                                    ? SlotPlans.leave(slots, broker, others.keySet())
                                    : SlotPlans.join(slots, broker, 1 + random.nextInt(8), others.keySet()),
                            broker);
                }
                checkConfined(slots, new Random(31L * seed + step));
            }
        }
    }

    private static void checkConfined(Slots slots, Random random) {
        Map<String, Integer> queues = new TreeMap<>();
        for (int count = 1 + random.nextInt(3); count > 0; count--) {
            queues.put(String.valueOf((char) ('a' + random.nextInt(4))), 1 + random.nextInt(8));
        }
        List<Place> confined = SlotPlans.confine(slots, queues).places();
        assertThat(confined)
                .hasSameSizeAs(slots.places())
                .allMatch(place -> place.queueId() < queues.getOrDefault(place.broker(), 0));
        for (int slot = 0; slot < confined.size(); slot++) {
            Place before = slots.places().get(slot);
            if (before.queueId() < queues.getOrDefault(before.broker(), 0)) {
                assertThat(confined.get(slot)).isEqualTo(before);
            }
        }
    }

    private static Slots checked(Slots from, Slots to, String changed) {
        SlotMove move = new SlotMove(from, to, true, List.of());
        assertThat(SlotPlans.hasCycle(move)).as("%s", move).isFalse();
        assertThat(Slots.parse(to.producerText()).places()).isEqualTo(to.places());
        assertThat(MoveSlots.of("t", move).decodeMove()).isEqualTo(move);
        for (int hash = 0; hash < 64; hash++) {
            Place before = from.places().get(hash % from.places().size());
            Place after = to.places().get(hash % to.places().size());
            assertThat(after.queueId()).isLessThan(to.queues().get(after.broker()));
            if (!before.equals(after)) {
                assertThat(move.sourcesOf(after)).contains(before);
                assertThat(move.participants()).contains(before.broker(), after.broker());
                assertThat(changed).isIn(null, before.broker(), after.broker());
            }
        }
        return to;
    }
}

package io.pharos.protocol.internal.order;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.internal.order.LimitSlots.Limits;
import io.pharos.protocol.internal.order.Slots.Place;
import io.pharos.protocol.route.BrokerData;
import io.pharos.protocol.route.Permission;
import io.pharos.protocol.route.QueueData;
import io.pharos.protocol.route.TopicRoute;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class WantedSlotsTest {
    private final Map<String, Integer> routed = new TreeMap<>(Map.of("a", 4, "b", 4, "c", 4));
    private final Map<String, Integer> open = new TreeMap<>(routed);
    private final Set<String> abandoned = new HashSet<>();
    private Slots slots = Slots.of(routed, true).after(Slots.NONE, 1);
    private Limits limits = Limits.NONE;
    private boolean hasRoutedProducers;

    private WantedSlots wanted() {
        List<BrokerData> brokers = new ArrayList<>();
        List<QueueData> queues = new ArrayList<>();
        routed.forEach((name, count) -> {
            brokers.add(new BrokerData("cluster", name, new TreeMap<>(Map.of(0L, name + ":1")), null, false));
            queues.add(new QueueData(name, 8, count, Permission.READ | (count > 0 ? Permission.WRITE : 0), 0));
        });
        Map<String, QueueOffer> offers = new HashMap<>();
        open.forEach((name, count) -> offers.put(name, new QueueOffer(count, hasRoutedProducers)));
        return new WantedSlots(slots, new TopicRoute(brokers, queues, Map.of(), null, null), offers, abandoned, limits);
    }

    private List<SlotMove> moves() {
        List<SlotMove> moves = new ArrayList<>();
        for (Optional<SlotMove> next = wanted().next(0); next.isPresent(); next = wanted().next(0)) {
            moves.add(next.get());
            slots = next.get().to();
            assertThat(moves).hasSizeLessThan(3);
        }
        return moves;
    }

    private List<String> steps() {
        return moves().stream().map(move -> move.to().routeText()).toList();
    }

    private void set(String broker, int queues) {
        routed.put(broker, queues);
        open.put(broker, queues);
    }

    private void kill(String broker) {
        routed.remove(broker);
        open.remove(broker);
    }

    @Test
    void keysGatherOnlyForProducersThatFollowRoutes() {
        assertThat(steps()).isEmpty();
        set("d", 2);
        assertThat(steps()).containsExactly("a:4;b:4;c:4;d:2");

        hasRoutedProducers = true;
        limits = Limits.of(Set.of("a"), 0);
        assertThat(steps()).containsExactly("b:1", "b:4;c:4;d:2");
    }

    @Test
    void groupThatIsDownOrFullKeepsItsKeys() {
        kill("a");
        routed.put("b", 0);
        set("d", 4);

        assertThat(steps()).isEmpty();
        assertThat(wanted().awaited()).containsExactly("a", "b");
    }

    @Test
    void closedQueuesGiveUpTheirSlotsWhileAnotherGroupIsDown() {
        kill("c");
        set("a", 0);
        assertThat(steps()).containsExactly("b:4;b:4;c:4");

        set("c", 4);
        assertThat(steps()).containsExactly("b:4;c:4");
    }

    @Test
    void onlyAnOperatorsDecisionMovesTheKeysOfAGroupThatIsDown() {
        kill("a");
        limits = Limits.of(Set.of("a"), 0);
        assertThat(steps()).isEmpty();

        abandoned.add("a");
        assertThat(moves()).singleElement().extracting(SlotMove::lost).isEqualTo(List.of("a"));
    }

    @Test
    void topicThatAcceptsNoWritesKeepsItsSlots() {
        List.of("a", "b", "c").forEach(name -> set(name, 0));

        assertThat(steps()).isEmpty();
        assertThat(wanted().isStranded()).isFalse();
    }

    @Test
    void keysAreStrandedOnlyIfTheirQueueIsClosedAndARunningMasterDoesNotRespond() {
        open.remove("b");
        assertThat(wanted().isStranded()).isFalse();

        set("a", 0);
        assertThat(wanted().isStranded()).isTrue();

        kill("b");
        assertThat(wanted().isStranded()).isFalse();
    }

    /** Go's client has used all queues of c, although only two have slots. */
    @Test
    void unevenSlotsOfAnEarlierReleaseEnd() {
        slots = Slots.parse("5 true a:3;c:1;b:3;c:2");
        hasRoutedProducers = true;

        List<SlotMove> moves = moves();

        assertThat(moves.get(0).sourcesByRemainder(new Place("a", 0))).hasSize(11);
        assertThat(slots.routeText()).isEqualTo("a:4;b:4;c:4");
    }

    @Test
    void randomChangesEndWithOneSlotForEachQueueAndNoKeyOvertakes() {
        Random random = new Random(1);
        for (int change = 0; change < 1_000; change++) {
            set(String.valueOf((char) ('a' + random.nextInt(4))), random.nextInt(7));
            hasRoutedProducers = random.nextBoolean();

            moves().forEach(move -> check(move, random));

            Map<String, Integer> writable = new TreeMap<>(routed);
            writable.values().removeIf(count -> count == 0);
            if (!writable.isEmpty()) {
                assertThat(slots.routeText()).isEqualTo(Slots.of(writable, true).routeText());
            }
        }
    }

    /** A producer that follows routes may have any formula, and keeps sending to its old queue for a while. */
    private static void check(SlotMove move, Random random) {
        assertThat(MoveSlots.of("t", move).decodeMove()).isEqualTo(move);
        List<Place> from = move.from().places();
        List<Place> to = move.to().places();
        for (int hash = 0; hash < 32; hash++) {
            Place before = from.get(move.waitsForRoutes() ? random.nextInt(from.size()) : hash % from.size());
            Place after = to.get(move.waitsForRoutes() ? random.nextInt(to.size()) : hash % to.size());
            if (!before.equals(after)) {
                assertThat(move.sourcesByRemainder(after)).contains(before);
                assertThat(move.participants()).contains(before.broker(), after.broker());
                assertThat(move.waitsForRoutes() && !move.sourcesOf(before).isEmpty())
                        .as("a queue that gives and gets keys")
                        .isFalse();
            }
        }
    }

    @Test
    void keysDoNotGatherAfterAnOutageUnlessTheOtherQueuesChangeToo() {
        hasRoutedProducers = true;
        routed.remove("c");
        open.remove("c");
        abandoned.add("c");

        assertThat(wanted().next(0).orElseThrow()).satisfies(move -> {
            assertThat(move.to().routeText()).isEqualTo("a:4;b:4");
            assertThat(move.waitsForRoutes()).isFalse();
        });

        set("b", 8);
        assertThat(steps()).containsExactly("a:1", "a:4;b:8");
    }
}

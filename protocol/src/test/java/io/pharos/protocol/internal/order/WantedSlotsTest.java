package io.pharos.protocol.internal.order;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.internal.order.GetSlots.Placement;
import io.pharos.protocol.internal.order.LimitSlots.Intent;
import io.pharos.protocol.internal.order.LimitSlots.Limits;
import io.pharos.protocol.internal.order.QueueOffer.Senders;
import io.pharos.protocol.internal.order.SlotMove.Kind;
import io.pharos.protocol.internal.order.Slots.Place;
import io.pharos.protocol.route.BrokerData;
import io.pharos.protocol.route.Permission;
import io.pharos.protocol.route.QueueData;
import io.pharos.protocol.route.TopicRoute;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class WantedSlotsTest {
    private static final Limits COMMAND = Limits.of(Set.of(), 0);

    private final Map<String, Integer> routed = new TreeMap<>(Map.of("a", 4, "b", 4, "c", 4));
    private final Map<String, Integer> open = new TreeMap<>(routed);
    private final Set<String> abandoned = new HashSet<>();
    private Slots slots = Slots.of(routed, true).after(Slots.NONE, 1);
    private Limits limits = COMMAND;
    private Kind last = Kind.DIRECT;
    private Gathering gathering = Gathering.ONE_PROCESS;
    private List<Placement> formulas = List.of(Placement.REMAINDER);
    private boolean hasTransactions;
    private boolean needsSlots;
    private boolean needsRecord;
    private String withoutGrpc = "";
    private boolean hasRoutedProducers;
    private RouteUse routeUse = RouteUse.QUEUES_ONLY;
    private boolean hasZones;

    private WantedSlots wanted() {
        List<BrokerData> brokers = new ArrayList<>();
        List<QueueData> queues = new ArrayList<>();
        routed.forEach((name, count) -> {
            brokers.add(new BrokerData(
                    "cluster", name, new TreeMap<>(Map.of(0L, name + ":1")), hasZones ? name : null, false));
            queues.add(new QueueData(name, 8, count, Permission.READ | (count > 0 ? Permission.WRITE : 0), 0));
        });
        Map<String, QueueOffer> offers = new HashMap<>();
        open.forEach((name, count) -> offers.put(
                name,
                new QueueOffer(
                        count,
                        hasRoutedProducers,
                        routeUse,
                        new Senders(
                                formulas,
                                hasRoutedProducers ? gathering : Gathering.NO_PROCESS,
                                hasTransactions,
                                needsSlots,
                                needsRecord,
                                true,
                                !name.equals(withoutGrpc),
                                true))));
        return new WantedSlots(
                slots, last, new TopicRoute(brokers, queues, Map.of(), null, null), offers, abandoned, limits);
    }

    private List<SlotMove> moves() {
        List<SlotMove> moves = new ArrayList<>();
        for (Optional<SlotMove> next = wanted().next(0); next.isPresent(); next = wanted().next(0)) {
            moves.add(next.get());
            take(next.get());
            assertThat(moves).hasSizeLessThanOrEqualTo(routeUse == RouteUse.ORDER_CONF ? 3 : 2);
        }
        return moves;
    }

    private void take(SlotMove move) {
        slots = move.to();
        last = move.kind();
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
    void keysOfJavaProducersPassThroughTheGroupThatJoinsOrIsDrained() {
        hasRoutedProducers = true;
        routeUse = RouteUse.ORDER_CONF;
        limits = Limits.plannedLeave("c", Intent.CHANGE);
        assertThat(steps()).containsExactly("a:1;c:3;c:4;c:4", "a:4;b:4");

        limits = COMMAND;
        assertThat(steps()).containsExactly("a:1;c:3;c:4;c:4", "a:4;b:4;c:4");
    }

    @Test
    void groupThatIsBeingFencedLosesItsKeysInTheFirstStep() {
        hasRoutedProducers = true;
        routeUse = RouteUse.ORDER_CONF;
        limits = Limits.of(Set.of("c"), 0);
        assertThat(steps()).containsExactly("a:4;b:1;a:3;a:4", "b:4;b:4", "a:4;b:4");

        limits = Limits.of(Set.of("b", "c"), 0);
        assertThat(steps()).containsExactly("a:1", "a:4");
    }

    @Test
    void keysGatherInOneQueueIfAProducerMayReadTheRouteDifferently() {
        hasRoutedProducers = true;
        routeUse = null;
        limits = Limits.plannedLeave("c", Intent.CHANGE);
        assertThat(steps()).containsExactly("a:1", "a:4;b:4");

        routeUse = RouteUse.ORDER_CONF;
        hasZones = true;
        limits = COMMAND;
        assertThat(steps()).containsExactly("a:1", "a:4;b:4;c:4");
    }

    @ParameterizedTest
    @EnumSource(Gathering.class)
    void commandGathersOnlyForOneProcessOrADeclaration(Gathering known) {
        hasRoutedProducers = true;
        gathering = known;
        set("d", 4);

        assertThat(steps()).hasSize(known == Gathering.ONE_PROCESS || known == Gathering.ALWAYS ? 2 : 1);
    }

    @Test
    void mastersBeginNoGatheringButFinishOne() {
        hasRoutedProducers = true;
        set("d", 4);
        take(wanted().next(0).orElseThrow());
        limits = Limits.NONE;
        assertThat(moves()).singleElement().extracting(SlotMove::kind).isEqualTo(Kind.LAST_STEP);

        gathering = Gathering.ALWAYS;
        set("a", 0);

        assertThat(moves()).singleElement().extracting(SlotMove::waitsForRoutes).isEqualTo(false);
    }

    @Test
    void stepOfAnEarlierReleaseIsFinished() {
        Slots gathered = Slots.of(Map.of("a", 1), true).after(slots, 1_000);
        SlotMove step = new SlotMove(slots, gathered, true, List.of());
        long later = Duration.ofHours(1).toMillis();

        assertThat(step.kindAt(60_000)).isEqualTo(Kind.STEP);
        assertThat(step.kindAt(later)).isEqualTo(Kind.DIRECT);
        assertThat(new SlotMove(slots, Slots.parse("5 true a:3;b:1;a:1"), true, List.of()).kindAt(later))
                .isEqualTo(Kind.STEP);
    }

    @Test
    void groupsWaitOnlyIfASendHasNamedItsKey() {
        hasRoutedProducers = true;
        gathering = Gathering.SEVERAL_PROCESSES;
        set("a", 0);
        assertThat(wanted().next(0).orElseThrow().lost()).isEmpty();

        formulas = List.of();

        assertThat(wanted().next(0).orElseThrow().lost()).containsExactly(ReleaseSlots.ALL);
    }

    @Test
    void onlyACommandHoldsGroupsForTheBacklogOfProducersThatAreGone() {
        hasRoutedProducers = true;
        gathering = Gathering.NO_PROCESS;
        formulas = List.of();
        set("a", 0);
        assertThat(wanted().next(0).orElseThrow())
                .extracting(SlotMove::kind, SlotMove::lost)
                .containsExactly(Kind.DIRECT, List.of());

        limits = Limits.NONE;

        assertThat(wanted().next(0).orElseThrow().lost()).containsExactly(ReleaseSlots.ALL);
    }

    @Test
    void restartMovesWholeSlotsThereAndBack() {
        hasRoutedProducers = true;
        routeUse = RouteUse.ORDER_CONF;
        limits = Limits.plannedLeave("a", Intent.RESTART);
        List<SlotMove> away = moves();
        assertThat(away).singleElement().satisfies(WantedSlotsTest::checkDetour);
        assertThat(slots.routeText()).isEqualTo("b:2;c:2;b:4;c:4");

        limits = Limits.NONE;
        kill("a");
        assertThat(steps()).isEmpty();

        set("a", 4);
        assertThat(moves()).singleElement().satisfies(WantedSlotsTest::checkDetour);
        assertThat(slots.routeText()).isEqualTo("a:4;b:4;c:4");
    }

    @Test
    void transactionsPassThroughOneQueueThatNoRouteShows() {
        hasTransactions = true;
        set("d", 4);

        assertThat(moves())
                .allMatch(move -> move.kind() == Kind.TRANSACTIONS && move.waitsForRoutes())
                .extracting(move -> move.published().routeText())
                .containsExactly("", "a:4;b:4;c:4;d:4");
    }

    @Test
    void firstSlotsMoveNoKeyUnlessThereAreTwoFormulas() {
        slots = Slots.NONE;
        assertThat(wanted().record(9)).isEmpty();

        needsRecord = true;
        assertThat(wanted().record(9).orElseThrow().to().producerText()).isEqualTo("9 false ");

        needsSlots = true;
        SlotMove first = wanted().record(9).orElseThrow();
        assertThat(first.to().producerText()).isEqualTo("9 false a:4;b:4;c:4");
        assertThat(first.participants()).isEmpty();

        formulas = List.of(Placement.REMAINDER, Placement.JUMP_HASH);
        SlotMove unifying = wanted().record(9).orElseThrow();
        assertThat(unifying.to().producerText()).isEqualTo("9 true a:4;b:4;c:4");
        assertThat(unifying.sourcesOf(new Place("a", 0))).hasSize(11);
    }

    @Test
    void firstSlotsNeedEachMasterWithKeys() {
        slots = Slots.NONE;
        needsRecord = true;
        open.remove("c");

        assertThat(wanted().record(9)).isEmpty();
    }

    @Test
    void groupWithoutGrpcGetsNoSlotsAndEndsThem() {
        set("d", 4);
        withoutGrpc = "d";
        needsRecord = true;

        assertThat(steps()).isEmpty();
        assertThat(wanted().record(9)).isEmpty();
        assertThat(wanted().isStranded()).isTrue();
    }

    @Test
    void randomDetoursEndAndNoKeyOvertakesOrWaitsInACircle() {
        Random random = new Random(2);
        hasRoutedProducers = true;
        routeUse = RouteUse.ORDER_CONF;
        for (int change = 0; change < 500; change++) {
            set(String.valueOf((char) ('a' + random.nextInt(4))), 1 + random.nextInt(8));
            limits = Limits.plannedLeave(String.valueOf((char) ('a' + random.nextInt(6))), Intent.CHANGE);
            if (random.nextBoolean()) {
                // The next change interrupts this move.
                wanted().next(0).ifPresent(move -> {
                    checkDetour(move);
                    take(move);
                });
            } else {
                moves().forEach(WantedSlotsTest::checkDetour);
                assertThat(slots.routeText())
                        .isEqualTo(Slots.of(wanted().queues(), true).routeText());
            }
        }
    }

    /** A key keeps its index while the number of slots stays, and may get any other one when that changes. */
    private static void checkDetour(SlotMove move) {
        assertThat(MoveSlots.of("t", move).decodeMove()).isEqualTo(move);
        List<Place> from = move.from().places();
        List<Place> to = move.to().places();
        for (int slot = 0; slot < to.size(); slot++) {
            Set<Place> origins = new HashSet<>(from.size() == to.size() ? List.of(from.get(slot)) : from);
            origins.remove(to.get(slot));
            origins.removeAll(move.lateSourcesOf(to.get(slot)));
            assertThat(origins).isEmpty();
        }
        Set<Place> awaited = Set.copyOf(to);
        for (int depth = 0; depth < 3; depth++) {
            awaited = awaited.stream()
                    .flatMap(queue -> move.lateSourcesOf(queue).stream())
                    .collect(Collectors.toSet());
        }
        assertThat(awaited).isEmpty();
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

        assertThat(moves.get(0).lateSourcesOf(new Place("a", 0))).hasSize(11);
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
                assertThat(move.lateSourcesOf(after)).contains(before);
                assertThat(move.participants()).contains(before.broker(), after.broker());
                assertThat(move.waitsForRoutes() && !move.sourcesOf(before).isEmpty())
                        .as("a queue that gives and gets keys")
                        .isFalse();
            }
        }
    }

    @Test
    void keysDoNotGatherInAnOutage() {
        hasRoutedProducers = true;
        routed.remove("c");
        open.remove("c");
        abandoned.add("c");

        assertThat(wanted().next(0).orElseThrow()).satisfies(move -> {
            assertThat(move.to().routeText()).isEqualTo("a:4;b:4");
            assertThat(move.waitsForRoutes()).isFalse();
        });
    }
}

package io.pharos.broker.consume.order;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.consume.order.MoveMachine.Step;
import io.pharos.protocol.internal.order.ExchangeSlots.Answer;
import io.pharos.protocol.internal.order.Gathering;
import io.pharos.protocol.internal.order.GetSlots.Phase;
import io.pharos.protocol.internal.order.LimitSlots;
import io.pharos.protocol.internal.order.LimitSlots.Limits;
import io.pharos.protocol.internal.order.QueueOffer;
import io.pharos.protocol.internal.order.RouteUse;
import io.pharos.protocol.internal.order.SlotMove;
import io.pharos.protocol.internal.order.Slots;
import io.pharos.protocol.internal.order.WantedSlots;
import io.pharos.protocol.route.BrokerData;
import io.pharos.protocol.route.Permission;
import io.pharos.protocol.route.QueueData;
import io.pharos.protocol.route.TopicRoute;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The table of {@link MoveMachine}, at broker group b, after a move from group a alone to a and b. */
class MoveMachineTest {
    private static final Duration ROUTES = Duration.ofSeconds(35);
    private static final Slots BEFORE = Slots.of(Map.of("a", 1), true).after(Slots.NONE, 1);
    private static final Slots AFTER = Slots.of(Map.of("a", 1, "b", 1), true).after(BEFORE, 2);
    private static final SlotMove MOVE = new SlotMove(BEFORE, AFTER, true, List.of());
    private static final Cut CUT = Cut.of(MOVE, "b", List.of(0L));
    private static final Cut OPEN = CUT.opened(List.of(0L));
    private static final Cut SETTLED = OPEN.settled(List.of(0L));

    private final MoveMachine machine = new MoveMachine("b");

    /** Without an offer, a runs Pharos 1.3.0, so b leads. */
    private static Map<String, Answer> peer(Phase phase) {
        return Map.of("a", new Answer(MOVE, phase, List.of(), offer(1)));
    }

    private static QueueOffer offer(int queues) {
        return new QueueOffer(
                queues,
                false,
                RouteUse.ORDER_CONF,
                new QueueOffer.Senders(List.of(), Gathering.NO_PROCESS, false, false, false, true, true, true));
    }

    private Optional<String> plan(int queuesOfB, long now) {
        TopicRoute route = new TopicRoute(
                Stream.of("a", "b")
                        .map(name -> new BrokerData("cluster", name, new TreeMap<>(Map.of(0L, name)), null, false))
                        .toList(),
                List.of(new QueueData("a", 8, 1, Permission.WRITE, 0), new QueueData("b", 8, 8, Permission.WRITE, 0)),
                Map.of(),
                null,
                null);
        Map<String, QueueOffer> offers = Map.of("a", offer(1), "b", offer(queuesOfB));
        return machine.plan(
                        new WantedSlots(AFTER, SlotMove.Kind.DIRECT, route, offers, Set.of(), machine.limits(now)),
                        now,
                        0)
                .map(move -> move.to().routeText());
    }

    @Test
    void moveWaitsForItsPartnerAndThenForTheRoutes() {
        assertThat(machine.stepFor(CUT, Map.of(), ROUTES, 0)).isEqualTo(Step.NONE);
        assertThat(machine.stepFor(CUT, peer(Phase.CUT), ROUTES, 0)).isEqualTo(Step.ADVANCE);
        assertThat(machine.mayPublish(OPEN, peer(Phase.CUT))).isFalse();
        assertThat(machine.mayPublish(OPEN, peer(Phase.OPEN))).isTrue();
        assertThat(machine.reportedPhase(OPEN)).isEqualTo(Phase.CUT);

        machine.published(OPEN, 5);

        assertThat(machine.reportedPhase(OPEN)).isEqualTo(Phase.OPEN);
        assertThat(machine.stepFor(OPEN, Map.of(), ROUTES, ROUTES.toNanos())).isEqualTo(Step.NONE);
        assertThat(machine.stepFor(OPEN, Map.of(), ROUTES, ROUTES.toNanos() + 5))
                .isEqualTo(Step.ADVANCE);
    }

    @Test
    void onlyTheFirstMasterPlansAndOnlyOnceAllHaveSettled() {
        assertThat(machine.stepFor(SETTLED, peer(Phase.SETTLED), ROUTES, 0)).isEqualTo(Step.NONE);
        assertThat(machine.stepFor(SETTLED, peer(Phase.OPEN), ROUTES, 0)).isEqualTo(Step.NONE);
        assertThat(machine.stepFor(SETTLED, Map.of(), ROUTES, 0)).isEqualTo(Step.PLAN);

        machine.pause(0);

        assertThat(machine.stepFor(SETTLED, Map.of(), ROUTES, 1)).isEqualTo(Step.NONE);
        assertThat(machine.stepFor(SETTLED, Map.of(), ROUTES, MoveMachine.COMMAND_TIME.toNanos()))
                .isEqualTo(Step.PLAN);
    }

    @Test
    void changeThatNoCommandHasNamedMustLast() {
        long patience = MoveMachine.PATIENCE.toNanos();
        assertThat(plan(2, 0)).isEmpty();
        assertThat(plan(3, patience)).isEmpty();
        assertThat(plan(3, 2 * patience)).contains("a:1;b:3");
    }

    @Test
    void limitOfAShortFenceHasEndedBeforeTheSecondStep() {
        machine.ask(Limits.of(Set.of("b"), 0), 0);

        assertThat(machine.limits(Duration.ofSeconds(35).toNanos()).queues()).isEmpty();
    }

    @Test
    void limitActsAtOnceAndEndsWithItsCommandOrItsQueues() {
        machine.ask(Limits.of(Set.of("b"), 0), 0);
        assertThat(plan(1, 0)).contains("a:1");
        assertThat(machine.limits(MoveMachine.LIMIT_LIFETIME.toNanos()).queues())
                .isEmpty();

        machine.ask(Limits.of(Set.of("b"), 0), 0);
        plan(0, 0);
        assertThat(machine.limits(0).queues()).isEmpty();
    }

    @Test
    void commandCountsUntilItEndsOrHasBeenSilentForLong() {
        long lifetime = MoveMachine.INTENT_LIFETIME.toNanos();
        assertThat(machine.limits(0)).isEqualTo(Limits.NONE);

        machine.ask(Limits.of(Set.of("b"), Limits.UNLIMITED), 0);
        assertThat(machine.limits(lifetime - 1).intent()).isEqualTo(LimitSlots.Intent.CHANGE);
        assertThat(machine.limits(lifetime)).isEqualTo(Limits.NONE);

        machine.ask(Limits.NONE, 0);
        assertThat(machine.limits(0)).isEqualTo(Limits.NONE);
    }

    @Test
    void slotsEndOnlyIfKeysStayStranded() {
        long time = MoveMachine.STRANDED_TIME.toNanos();
        assertThat(machine.givesUp(true, 0)).isFalse();
        assertThat(machine.givesUp(false, 1)).isFalse();
        assertThat(machine.givesUp(true, time)).isFalse();
        assertThat(machine.givesUp(true, 2 * time)).isTrue();
    }
}

package io.pharos.protocol.internal.roster;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.route.BrokerData;
import io.pharos.protocol.route.QueueData;
import io.pharos.protocol.route.TopicRoute;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class KeyLayoutTest {
    private static final long MINUTE = Duration.ofMinutes(1).toNanos();
    private static final Map<String, Integer> BOTH = Map.of("a", 2, "b", 4);
    private static final Map<String, Integer> ONLY_A = Map.of("a", 2);
    private static final TopicRoute HEALTHY = withB(0, 6, Map.of());

    private final KeyLayout layout = new KeyLayout();

    private static BrokerData broker(String name, long id) {
        return new BrokerData("c", name, new TreeMap<>(Map.of(id, name + ":1")), null, false);
    }

    private static TopicRoute withB(long id, int permission, Map<String, Integer> reserved) {
        List<QueueData> queues = List.of(new QueueData("a", 2, 2, 6, 0), new QueueData("b", 4, 4, permission, 0));
        return new TopicRoute(List.of(broker("a", 0), broker("b", id)), queues, Map.of(), null, null, reserved);
    }

    private static TopicRoute withoutB(Map<String, Integer> reserved) {
        return new TopicRoute(
                List.of(broker("a", 0)), List.of(new QueueData("a", 2, 2, 6, 0)), Map.of(), null, null, reserved);
    }

    @Test
    void reservationLastsUntilItsRelease() {
        assertThat(layout.update(withoutB(Map.of("b", 4)), 0)).isEqualTo(BOTH);
        assertThat(layout.update(withoutB(Map.of("b", 4)), 600 * MINUTE)).isEqualTo(BOTH);
        assertThat(layout.update(withoutB(Map.of("b", 0)), 600 * MINUTE)).isEqualTo(ONLY_A);
        assertThat(layout.update(withoutB(Map.of()), 600 * MINUTE)).isEqualTo(ONLY_A);
    }

    @Test
    void readOnlyGroupKeepsItsKeysOnlyByAReservation() {
        assertThat(layout.update(withB(0, 4, Map.of("b", 4)), 0)).isEqualTo(BOTH);
        assertThat(layout.update(withB(0, 4, Map.of()), 0)).isEqualTo(ONLY_A);
    }

    @Test
    void slotsOfARunningGroupThatIsClosedAreForgottenOnceASecond() {
        String slots = "5 true a:2;b:4";
        TopicRoute closed = withB(0, 4, Map.of());
        layout.follow(slots);
        List.of(HEALTHY, withB(1, 4, Map.of()), withoutB(Map.of()))
                .forEach(route -> layout.forgetClosedSlots(route, 0));
        assertThat(layout.slots().version()).isEqualTo(5);

        layout.forgetClosedSlots(closed, 0);
        assertThat(layout.slots().version()).isZero();

        layout.follow(slots);
        layout.forgetClosedSlots(closed, 1);
        assertThat(layout.slots().version()).isEqualTo(5);
        layout.forgetClosedSlots(closed, MINUTE);
        assertThat(layout.slots().version()).isZero();
    }

    @Test
    void withoutARosterAMissingGroupKeepsItsKeysForTwoMinutes() {
        layout.update(HEALTHY, 0);

        assertThat(layout.update(withB(1, 4, Map.of()), 10 * MINUTE)).isEqualTo(BOTH);
        assertThat(layout.update(withoutB(Map.of()), 12 * MINUTE - 1)).isEqualTo(BOTH);
        assertThat(layout.update(withoutB(Map.of()), 12 * MINUTE)).isEqualTo(ONLY_A);
        assertThat(layout.update(withB(1, 4, Map.of()), 13 * MINUTE)).isEqualTo(ONLY_A);
        assertThat(layout.update(withB(1, 4, Map.of()), Set.of(), true, 13 * MINUTE))
                .isEqualTo(BOTH);
    }

    @Test
    void slotsStayWhileNoGroupIsKnownToAcceptSends() {
        layout.update(withB(0, 4, Map.of()), 0);
        layout.follow("3 true b:2;b:4");
        List<QueueData> queues = List.of(new QueueData("a", 2, 2, 4, 0), new QueueData("b", 4, 4, 6, 0));
        TopicRoute aIsFenced = new TopicRoute(HEALTHY.brokers(), queues, Map.of(), null, null, Map.of());

        assertThat(layout.update(aIsFenced, Set.of("b"), false, 0))
                .as("b has only just started")
                .isEmpty();

        assertThat(layout.slots().version()).isEqualTo(3);
    }

    @Test
    void excludedGroupGetsNoKeysByStopping() {
        assertThat(layout.update(HEALTHY, Set.of("b"), false, 0)).isEqualTo(ONLY_A);
        assertThat(layout.update(withoutB(Map.of("b", 4)), 0)).isEqualTo(ONLY_A);

        assertThat(layout.update(HEALTHY, 0)).isEqualTo(BOTH);
        assertThat(layout.update(withoutB(Map.of("b", 4)), 0)).isEqualTo(BOTH);
        assertThat(layout.update(HEALTHY, Set.of("b"), false, 60 * MINUTE))
                .as("starting")
                .isEqualTo(BOTH);
    }
}

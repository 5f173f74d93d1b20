package io.pharos.nameserver.route;

import static io.pharos.nameserver.route.RoutesFixture.fences;
import static io.pharos.nameserver.route.RoutesFixture.get;
import static io.pharos.nameserver.route.RoutesFixture.master;
import static io.pharos.nameserver.route.RoutesFixture.slave;
import static io.pharos.nameserver.route.RoutesFixture.topic;
import static io.pharos.nameserver.route.RoutesFixture.topics;
import static io.pharos.nameserver.route.RoutesFixture.with;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.extension.FenceKey;
import io.pharos.protocol.internal.order.Slots;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Which queues the {@code orderTopicConf} of a route lists while broker group b cannot be used. */
class QueueOrderTest {
    private static final String AFTER_A_JOIN = "a:3;b:1;c:3;b:1";
    private static final String PLAIN = "a:4;b:4;c:4";

    private RoutesFixture server;
    private String zone;

    enum Outage {
        DEAD,
        ONLY_A_SLAVE,
        FROZEN,
        READ_ONLY_OR_FULL,
        WITHOUT_QUEUES,
        FENCED,
        TOPIC_FENCED,
        IN_ANOTHER_ZONE
    }

    private void start(String slots, Map<String, String> configured) {
        Liveness probes = new Liveness(Duration.ofSeconds(5), Duration.ofSeconds(10), Duration.ZERO);
        server = new RoutesFixture(new RouteSettings(
                true,
                false,
                configured,
                Duration.ZERO,
                Duration.ofHours(1),
                probes,
                Map.of("orders", Slots.parse("1 true " + slots))));
        server.register(inZone("a"), topics(1, "orders"), 1);
        server.register(master("b"), topics(1, "orders"), 2);
        server.register(inZone("c"), topics(1, "orders"), 3);
    }

    private static RegistrationHeader inZone(String name) {
        return new RegistrationHeader(master(name).identity(), "ha", "near", null, true, 0);
    }

    private void cause(Outage outage) {
        switch (outage) {
            case DEAD -> server.close(2);
            case ONLY_A_SLAVE -> {
                server.register(slave("b", 1), topics(1, "orders"), 4);
                server.close(2);
            }
            case FROZEN -> {
                // Only a broker that has responded to a probe can become suspect.
                server.pass(Duration.ofSeconds(1));
                server.respond(2);
                server.pass(Duration.ofSeconds(20));
            }
            case READ_ONLY_OR_FULL -> server.register(master("b"), with(topics(2), topic("orders", 4, 4)), 2);
            case WITHOUT_QUEUES -> server.register(master("b"), with(topics(2), topic("orders", 0, 6)), 2);
            case FENCED -> get(server.routes.fence(fences(FenceKey.broker("c1", "b"))));
            case TOPIC_FENCED -> get(server.routes.fence(fences(new FenceKey("orders", "c1", "b"))));
            case IN_ANOTHER_ZONE -> zone = "near";
        }
    }

    private String route(boolean followsSlots) {
        return UTF_8.decode(server.routes
                        .route(new RouteQuery("orders", true, zone, null, followsSlots))
                        .body()
                        .duplicate())
                .toString();
    }

    /** Empty if the route lists no queues. */
    private String order() {
        String route = route(false);
        return route.contains(" order ") ? route.split(" order ", -1)[1] : "";
    }

    @ParameterizedTest
    @EnumSource
    void onlyTheSlotsOfTheUnusableGroupMove(Outage outage) {
        start(AFTER_A_JOIN, Map.of());
        assertThat(order()).isEqualTo(AFTER_A_JOIN);

        cause(outage);

        assertThat(order()).isEqualTo("a:3;a:1;c:3;c:1");
    }

    @ParameterizedTest
    @EnumSource
    void topicWithOneSlotForEachQueueGetsAPlainRoute(Outage outage) {
        start(PLAIN, Map.of());
        assertThat(order()).isEmpty();

        cause(outage);

        assertThat(order()).isEmpty();
        assertThat(route(false)).isEqualTo(route(true));
    }

    @ParameterizedTest
    @EnumSource
    void routeOffersOnlyTheQueueInWhichKeysGatherUnlessThatIsUnusable(Outage outage) {
        start("b:1", Map.of());
        assertThat(route(false)).isNotEqualTo(route(true));
        assertThat(order().split(";", -1))
                .as("for selectors by index")
                .hasSize(12)
                .containsOnly("b:1");
        assertThat(route(true)).doesNotContain(" order ");

        cause(outage);

        assertThat(route(false)).isEqualTo(route(true));
    }

    @ParameterizedTest
    @EnumSource
    void operatorsEntryStays(Outage outage) {
        start(AFTER_A_JOIN, Map.of("orders", "b:4;a:4"));

        cause(outage);

        assertThat(order()).isEqualTo("b:4;a:4");
    }

    @Test
    void slotsReturnWithTheirGroup() {
        start(AFTER_A_JOIN, Map.of());
        cause(Outage.DEAD);
        assertThat(order()).doesNotContain("b");

        server.register(master("b"), topics(1, "orders"), 5);

        assertThat(order()).isEqualTo(AFTER_A_JOIN);
    }

    @Test
    void routeListsNoQueueThatARestoredGroupLacks() {
        start("a:8;b:4;a:2", Map.of());

        assertThat(order()).isEqualTo("a:4;a:4;b:4;a:2");
    }

    @Test
    void routeWithoutAWritableGroupListsNoQueues() {
        start(AFTER_A_JOIN, Map.of());
        server.close(1);
        server.close(3);

        cause(Outage.READ_ONLY_OR_FULL);

        assertThat(order()).isEmpty();
    }
}

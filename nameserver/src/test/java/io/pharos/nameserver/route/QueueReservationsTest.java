package io.pharos.nameserver.route;

import static io.pharos.nameserver.route.RoutesFixture.get;
import static io.pharos.nameserver.route.RoutesFixture.master;
import static io.pharos.nameserver.route.RoutesFixture.slave;
import static io.pharos.nameserver.route.RoutesFixture.topic;
import static io.pharos.nameserver.route.RoutesFixture.topics;
import static io.pharos.nameserver.route.RoutesFixture.whole;
import static io.pharos.nameserver.route.RoutesFixture.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.internal.roster.AbsentGroup;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which queues keep their keys while broker group b is down. */
class QueueReservationsTest {
    private static final String A = "a{0=a:10911} 4/6";
    private static final RegistrationHeader B = master("b");

    private final Set<String> removed = new HashSet<>();
    private final RoutesFixture server = newServer();

    private RoutesFixture newServer() {
        Liveness probes = new Liveness(Duration.ofSeconds(5), Duration.ofSeconds(10), Duration.ZERO);
        RoutesFixture fixture = new RoutesFixture(
                new RouteSettings(false, false, Map.of(), Duration.ZERO, Duration.ofHours(1), probes));
        fixture.routes.useRoster(name -> !removed.contains(name));
        return fixture;
    }

    @BeforeEach
    void register() {
        server.register(master("a"), topics(1, "orders", "other"), 1);
        server.register(B, whole(B, 1, "orders"), 2);
    }

    @Test
    void absentMemberKeepsItsQueuesUntilItIsRemoved() {
        server.close(2);
        server.pass(QueueReservations.RELEASE_NOTICE.plusMinutes(1));
        assertThat(server.route("orders")).isEqualTo(A + " reserved {b=4}");
        assertThat(server.route("other")).isEqualTo(A);
        List<String> pushed = new ArrayList<>();
        server.routes.onChange(pushed::add);

        removed.add("b");
        get(server.routes.rosterChanged());

        assertThat(pushed).containsExactly("orders");
        assertThat(server.route("orders")).isEqualTo(A + " reserved {b=0}");
        server.pass(QueueReservations.RELEASE_NOTICE);
        assertThat(server.route("orders")).isEqualTo(A);
    }

    @Test
    void groupWithoutAMasterKeepsItsQueues() {
        server.register(slave("b", 1), topics(1, "orders"), 3);
        server.close(2);

        assertThat(server.route("orders")).endsWith("4/4 reserved {b=4}");
    }

    @Test
    void unresponsiveMasterKeepsItsQueues() {
        server.pass(Duration.ofSeconds(1));
        server.respond(2);
        server.pass(Duration.ofSeconds(20));

        assertThat(server.route("orders")).endsWith("4/4 reserved {b=4}");
    }

    @Test
    void slaveThatRegistersNoTopicsChangesNothing() {
        server.close(2);

        server.register(RoutesFixture.broker("c1", "b", 1, "b:2", null), topics(1, "orders"), 3);
        assertThat(server.route("orders")).isEqualTo(A + " reserved {b=4}");
        server.close(3);
        assertThat(server.route("orders")).isEqualTo(A + " reserved {b=4}");
    }

    @Test
    void returningMasterEndsTheReservation() {
        server.close(2);
        server.register(B, whole(B, 1, "orders"), 3);
        assertThat(server.route("orders")).isEqualTo(A + "; b{0=b:10911} 4/6");

        server.close(3);
        server.register(B, whole(B, 1), 4);
        server.scan();
        assertThat(server.route("orders")).as("with an empty store").isEqualTo(A + " reserved {b=0}");
        server.close(4);
        assertThat(server.route("orders")).isEqualTo(A);
    }

    @Test
    void readOnlyOrFencedGroupGetsNoKeysByStopping() {
        server.register(B, with(whole(B, 2, "orders"), topic("other", 4, 4)), 2);
        server.close(2);
        assertThat(server.route("other")).isEqualTo(A + " reserved {b=0} closed [b]");
        assertThat(server.route("orders")).isEqualTo(A + " reserved {b=4}");
        Set<Fences.Name> b = Set.of(new Fences.Name("c1", "b"));

        for (Fences fences :
                List.of(new Fences(b, Map.of()), new Fences(Set.of(), Map.of("orders", new TopicFence(false, b))))) {
            get(server.routes.fence(fences));
            assertThat(server.route("orders")).isEqualTo(A + " reserved {b=0} closed [b]");
            get(server.routes.fence(Fences.NONE));
            assertThat(server.route("orders")).isEqualTo(A + " reserved {b=4}");
        }
    }

    @Test
    void newTopicOfTheSameNameHasNoReservation() {
        server.close(2);
        get(server.routes.deleteTopic("orders", "c2"));
        assertThat(server.route("orders")).isEqualTo(A + " reserved {b=4}");

        get(server.routes.deleteTopic("orders", "c1"));
        server.register(master("a"), topics(2, "orders"), 1);
        assertThat(server.route("orders")).isEqualTo(A + " reserved {b=0}");
    }

    @Test
    void oldestAbsenceGivesWayAtTheLimit() {
        server.close(2);
        server.pass(Duration.ofSeconds(1));
        for (int i = 1; i < 1_000; i++) {
            get(server.routes.adopt(new AbsentGroup("c1", "x" + i, Map.of())));
        }
        assertThat(server.route("orders")).isEqualTo(A + " reserved {b=4}");

        get(server.routes.adopt(new AbsentGroup("c1", "last", Map.of("other", 2))));

        assertThat(server.route("orders")).isEqualTo(A);
        assertThat(server.route("other")).isEqualTo(A + " reserved {last=2}");
    }

    /** Never regenerate the file. */
    @Test
    void storedAbsenceKeepsItsMeaning() throws Exception {
        try (InputStream pinned = getClass().getResourceAsStream("/formats/routes-absent.json")) {
            byte[] bytes = pinned.readAllBytes();
            RoutesFixture restarted = newServer();

            get(restarted.routes.restore(RouteSnapshotReader.read(bytes), Duration.ofMinutes(2)));

            assertThat(restarted.route("orders")).isEqualTo(A + " reserved {b=8}");
            assertThat(RouteWorld.snapshotOf(restarted.routes)).isEqualTo(bytes);
        }
    }
}

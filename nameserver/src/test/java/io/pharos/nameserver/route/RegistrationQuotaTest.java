package io.pharos.nameserver.route;

import static io.pharos.nameserver.route.RoutesFixture.get;
import static io.pharos.nameserver.route.RoutesFixture.mapped;
import static io.pharos.nameserver.route.RoutesFixture.master;
import static io.pharos.nameserver.route.RoutesFixture.slave;
import static io.pharos.nameserver.route.RoutesFixture.topics;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.route.QueueData;
import io.pharos.protocol.route.Registration;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RegistrationQuotaTest {
    private static final long DEFAULT_HEAP = 256L << 20;
    private static final RegistrationHeader A = master("a");
    private static final RegistrationHeader B = master("b");

    /** With its reserve, a quota of 1 MB, which holds about 3,900 topics of one broker. */
    private final RoutesFixture server =
            new RoutesFixture(RouteSettings.DEFAULT, new RouteMemory((8 << 20) / 9 + 1, 1 << 20, 1 << 20));

    @Test
    void aClusterOfFiftyThousandTopicsOnTenBrokersFitsTheDefaultHeap() {
        RoutesFixture ordinary = new RoutesFixture(RouteSettings.DEFAULT, RouteMemory.of(DEFAULT_HEAP, 1 << 20));
        Registration all = topics(1, names("trade-order-created", 50_000));
        for (int i = 0; i < 10; i++) {
            get(ordinary.routes.register(master("broker" + i), all, null, new EventSource(i + 1, () -> true)));
        }
        assertThat(ordinary.routes.topicCount()).isEqualTo(50_000);
        assertThat(ordinary.routes.registeredBytes() >> 20).isBetween(33L, 38L);
    }

    @Test
    void moreRegistrationsAreDecodedAtATimeWhereThereIsMemoryForThem() {
        assertThat(RouteMemory.registrationsAtATime(DEFAULT_HEAP)).isEqualTo(4);
        assertThat(RouteMemory.registrationsAtATime(4L << 30)).isEqualTo(16);
    }

    @Test
    void registrationOverTheQuotaIsRejectedAndChangesNothing() {
        server.register(A, topics(1, names("a", 2_000)), 1);
        long taken = server.routes.registeredBytes();

        assertThatThrownBy(() -> server.register(B, topics(1, names("b", 2_500)), 2))
                .isInstanceOf(RequestFailed.class)
                .hasMessage("registration of broker[b] id 0 at b:10911 of cluster[c1] refused: what brokers have"
                        + " registered takes 0 MB of the 1 that there are for it, and this would take 1 more; take out"
                        + " brokers that are not yours (clusterList), or raise PHAROS_HEAP");

        assertThat(server.routes.groups()).hasSize(1);
        assertThat(server.routes.registeredBytes()).isEqualTo(taken);
        server.register(B, topics(1, names("a", 2_000)), 2);
    }

    @Test
    void brokersLearnOfAFullTableWhileItStillAdmitsThem() {
        server.register(A, topics(1, names("a", 3_700)), 1);
        assertThat(server.routes.usage().free()).isNegative();

        server.register(B, topics(1, names("b", 200)), 2);
        assertThat(server.routes.topicCount()).isEqualTo(3_900);
    }

    @Test
    void absentMemberKeepsItsMemory() {
        server.routes.useRoster(name -> true);
        server.register(A, topics(1, names("a", 1_000)), 1);
        server.register(B, topics(1, names("a", 2_000)), 2);
        long used = server.routes.usage().used();

        for (long connection : List.of(2L, 1L)) {
            server.close(connection);
            assertThat(server.routes.usage().used()).isBetween(used - 20, used);
        }
        server.register(A, topics(1, names("a", 1_000)), 3);
        server.register(B, topics(1, names("a", 2_000)), 4);
        assertThat(server.routes.usage().used()).isEqualTo(used);
    }

    @Test
    void knownBrokerKeepsItsRoutesWhenRejected() {
        server.register(A, topics(1, "orders"), 1);
        for (int minute = 0; minute < 5; minute++) {
            server.pass(Duration.ofMinutes(1));
            assertThatThrownBy(() -> server.register(A, topics(2, names("a", 5_000)), 1))
                    .hasMessageContaining("PHAROS_HEAP");
        }
        assertThat(server.route("orders")).isEqualTo("a{0=a:10911} 4/6");
    }

    @Test
    void existingTopicsAreNeverRejected() {
        server.register(A, topics(1, names("a", 3_900)), 1);
        server.register(A, topics(2, names("a", 3_900)), 2);
        server.register(A, topics(3, names("a", 3_900)), 2);

        // A slave with a master registers no topics.
        server.register(slave("a", 1), topics(1, names("b", 500)), 3);
        assertThat(server.routes.topicCount()).isEqualTo(3_900);
    }

    /** As after a restart with a smaller heap. */
    @Test
    void restoredRoutesMayExceedTheQuotaAndTheirBrokersCanRegister() {
        String[] names = names("a", 6_000);
        Map<String, QueueData> queues = new HashMap<>();
        for (String name : names) {
            queues.put(name, new QueueData("a", 4, 4, 6, 0));
        }
        RouteMember member = new RouteMember(0, A.identity().address(), "", List.of(), null, false, true);
        get(server.routes.restore(
                new RouteSnapshot(
                        List.of(new RestoredGroup("c1", "a", null, false, List.of(member), queues, Map.of())),
                        List.of()),
                Duration.ofMinutes(2)));
        assertThat(server.routes.registeredBytes()).isGreaterThan(1 << 20);

        server.register(A, topics(1, names), 1);
        assertThat(server.routes.restoredBrokerCount()).isZero();
        assertThat(server.routes.topicCount()).isEqualTo(6_000);
        assertThatThrownBy(() -> server.register(B, topics(1, "orders"), 2)).hasMessageContaining("PHAROS_HEAP");
    }

    @Test
    void staticMappingsAndSingleTopicRegistrationsCount() {
        String[] names = names("a", 2_500);
        server.register(A, topics(1, names), 1);
        assertThatThrownBy(() -> server.register(A, mapped(topics(1, names), "a", names), 1))
                .hasMessageContaining("PHAROS_HEAP");

        server.register(A, topics(2, names("b", 1_400)), 1);
        assertThatThrownBy(() -> {
                    for (int i = 0; i < 500; i++) {
                        get(server.routes.registerTopic("apart" + i, List.of(new QueueData("a", 1, 1, 6, 0))));
                    }
                })
                .hasMessageStartingWith("registering topic[apart")
                .hasMessageContaining("PHAROS_HEAP");
    }

    @Test
    void theTextsOfAStaticMappingCount() {
        server.register(A, topics(1, "orders"), 1);
        assertThatThrownBy(() -> server.register(A, mapped(topics(1, "orders"), "b".repeat(1 << 20), "orders"), 1))
                .hasMessageContaining("PHAROS_HEAP");
    }

    @Test
    void nothingIsCountedWhenAllHaveLeft() {
        String[] names = names("a", 100);
        server.register(A, mapped(topics(1, names), "a", names), 1);
        server.register(B, topics(1, names), 2);
        server.register(slave("b", 1), topics(1, names), 3);
        get(server.routes.registerTopic("apart", List.of(new QueueData("a", 1, 1, 6, 0))));
        get(server.routes.deleteTopic("a7", null));
        assertThat(server.routes.registeredBytes()).isGreaterThan(3 * 2_000 + 99 * 300);

        server.close(1);
        server.close(3);
        server.close(2);

        assertThat(server.routes.registeredBytes()).isZero();
    }

    private static String[] names(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toArray(String[]::new);
    }
}

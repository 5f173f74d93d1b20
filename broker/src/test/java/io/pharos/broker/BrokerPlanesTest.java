package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.config.BrokerConfig;
import io.pharos.protocol.broker.BrokerRequests;
import io.pharos.protocol.broker.CheckTransactionState;
import io.pharos.protocol.broker.GetConsumerStatus;
import io.pharos.protocol.broker.NotifyConsumerIdsChanged;
import io.pharos.protocol.broker.PushReply;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.server.AccessSetup;
import io.pharos.server.access.AccessRules;
import io.pharos.testkit.ManualClock;
import io.pharos.testkit.ManualScheduler;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class BrokerPlanesTest {
    private static final String AFAR = "192.0.2.7:4711";

    private final ManualClock clock = new ManualClock();

    @Test
    void everyRequestHasAPlane() {
        assertThat(BrokerPlanes.ALL.requests()).containsAll(BrokerRequests.ALL);
    }

    @Test
    void whatStockClientsSendIsOpenToAllHosts() throws Exception {
        AccessRules rules = rules();

        Set<Integer> open = BrokerRequests.ALL.stream()
                .filter(request -> rules.refusedBy(request, AFAR) == null)
                .map(RequestSpec::code)
                .collect(Collectors.toCollection(TreeSet::new));

        assertThat(open)
                .contains(10, 11, 12, 14, 15, 29, 30, 31, 32, 33, 34, 35, 36, 38, 41, 42, 46, 310, 320, 325, 361);
    }

    @Test
    void whatChangesThingsForOthersIsKeptToThisHost() throws Exception {
        AccessRules rules = rules();
        Set<Integer> sent = Set.of(
                NotifyConsumerIdsChanged.SPEC.code(),
                GetConsumerStatus.SPEC.code(),
                PushReply.SPEC.code(),
                CheckTransactionState.SPEC.code());

        List<RequestSpec<?>> kept = BrokerRequests.ALL.stream()
                .filter(request -> !sent.contains(request.code()) && rules.refusedBy(request, AFAR) != null)
                .toList();

        // docs/compatibility.md has the same list.
        assertThat(kept)
                .extracting(RequestSpec::code)
                .containsExactlyInAnyOrder(
                        17, 18, 25, 200, 207, 215, 222, 225, 306, 309, 314, 316, 323, 329, 353, 401, 31_040, 31_051,
                        31_052, 31_053);
        assertThat(kept).allSatisfy(request -> {
            assertThat(rules.refusedBy(request, AFAR)).isEqualTo("operatorAllow");
            assertThat(rules.refusedBy(request, "127.0.0.1:4711")).isNull();
        });
    }

    private AccessRules rules() throws Exception {
        return AccessSetup.of(BrokerConfig.reader().build(), BrokerPlanes.ALL, clock, new ManualScheduler(clock))
                .rules();
    }
}

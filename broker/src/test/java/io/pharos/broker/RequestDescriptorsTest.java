package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.core.request.RequestDescriptor;
import io.pharos.protocol.broker.BrokerRequests;
import io.pharos.protocol.broker.CheckTransactionState;
import io.pharos.protocol.broker.GetConsumerStatus;
import io.pharos.protocol.broker.NotifyConsumerIdsChanged;
import io.pharos.protocol.broker.PushReply;
import io.pharos.protocol.frame.RequestSpec;
import io.pharos.protocol.internal.lite.NotifyUnsubscribeLite;
import io.pharos.server.access.Plane;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the descriptors of a running broker say. Changing one of these lists changes who may do what. */
class RequestDescriptorsTest {
    @TempDir
    private static Path folder;

    private static Collection<RequestDescriptor<?>> descriptors;

    @BeforeAll
    static void read() throws Exception {
        try (BrokerRig rig = new BrokerRig()) {
            descriptors = rig.broker(folder).features().descriptors();
        }
    }

    private static List<Integer> codes(Predicate<RequestDescriptor<?>> which) {
        return descriptors.stream()
                .filter(which)
                .map(request -> request.spec().code())
                .toList();
    }

    @Test
    void everyRequestThatABrokerAnswersHasADescriptor() {
        Set<RequestSpec<?>> sentToClients = Set.of(
                NotifyConsumerIdsChanged.SPEC,
                GetConsumerStatus.SPEC,
                PushReply.SPEC,
                CheckTransactionState.SPEC,
                NotifyUnsubscribeLite.SPEC);

        assertThat(codes(request -> true))
                .containsAll(BrokerRequests.ALL.stream()
                        .filter(spec -> !sentToClients.contains(spec))
                        .map(RequestSpec::code)
                        .toList());
    }

    @Test
    void requestsOfApacheClientsAreOnTheClientPlane() {
        assertThat(codes(request -> request.plane() == Plane.CLIENT))
                .contains(10, 11, 12, 14, 15, 29, 30, 31, 32, 33, 34, 35, 36, 38, 41, 42, 46, 310, 320, 325, 361);
    }

    @Test
    void changesThatConcernOthersAreOnTheOperatorPlane() {
        // docs/reference/compatibility.md has the same list.
        assertThat(codes(request -> request.plane() == Plane.OPERATOR))
                .containsExactly(
                        17, 18, 25, 200, 207, 215, 222, 225, 306, 309, 314, 316, 323, 329, 353, 401, 2001, 2002, 3001,
                        3002, 3003, 3006, 3007, 3008, 5002, 5003, 31_040, 31_051, 31_052, 31_053, 31_077, 31_101,
                        31_102, 31_120, 31_121, 31_192, 31_202, 31_204, 31_205, 31_206, 31_220, 31_221, 31_222, 31_223,
                        31_251, 31_252, 31_253, 31_254, 31_265, 31_272, 31_273, 31_291, 31_294, 31_295, 31_296);
    }

    @Test
    void requestsOfOtherServersAreOnTheBrokerPlane() {
        assertThat(codes(request -> request.plane() == Plane.BROKER))
                .containsExactly(
                        43, 45, 905, 31_080, 31_081, 31_082, 31_083, 31_088, 31_089, 31_105, 31_110, 31_111, 31_200,
                        31_207, 31_260, 31_271, 31_293, 31_297, 31_298);
    }

    @Test
    void sendsLocksAndPopAreRelayed() {
        assertThat(codes(request -> request.servedBy() == RequestDescriptor.ServedBy.MASTER_VIA_RELAY))
                .containsExactly(
                        10, 36, 37, 41, 42, 310, 320, 324, 325, 370, 31_054, 31_055, 31_190, 31_286, 200_050, 200_051,
                        200_052, 200_053, 200_054, 200_055, 200_070, 200_071, 200_151);
    }

    @Test
    void onlyRequestsWhoseRefusalWouldDoHarmEscapeRateLimits() {
        assertThat(codes(request -> !request.rateLimited()))
                .containsExactly(14, 31_081, 31_083, 31_089, 31_200, 31_271);
    }
}

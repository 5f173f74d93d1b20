package io.pharos.interop.order;

import static io.pharos.interop.order.Operator.MQADMIN_ON_PHAROS;
import static io.pharos.interop.order.Operator.PHAROS_COMMANDS;

import io.pharos.interop.order.Workload.Kind;
import io.pharos.interop.peer.Lab;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Several instances of a producer share their keys, while Pharos's commands and {@code mqadmin} change the cluster. */
@Tag(Tags.INTEGRATION)
class SeveralProducersTest {
    private static final Timing TIMING =
            new Timing(Duration.ofSeconds(2), Duration.ofSeconds(8), Duration.ofMillis(400));

    private static final List<Workload> WORKLOADS = List.of(
            new Workload(Kind.REMOTING, 1),
            new Workload(Kind.REMOTING, 2),
            new Workload(Kind.GRPC, 2),
            new Workload(Kind.GRPC_AND_HTTP, 2),
            new Workload(Kind.PHAROS_CLIENT, 2));

    @Test
    void promisedKeysKeepTheirOrderAndOtherTopicsAreNotHeld() throws IOException {
        SoftAssertions softly = new SoftAssertions();
        try (Lab lab = new Lab(getClass());
                Servers servers = new Servers(lab, true, 1, TIMING);
                LoadedCluster cluster = new LoadedCluster(lab, servers, TIMING, WORKLOADS)) {
            check(softly, cluster.start(MQADMIN_ON_PHAROS));
            check(softly, cluster.doubleQueues(MQADMIN_ON_PHAROS));
            check(softly, cluster.addBroker(PHAROS_COMMANDS));
            check(softly, cluster.drain(PHAROS_COMMANDS, "a"));
            // The commands have left slots in the topic of the single producer.
            check(softly, cluster.drain(MQADMIN_ON_PHAROS, "c"));
        }
        softly.assertAll();
    }

    private static void check(SoftAssertions softly, List<Outcome> outcomes) {
        outcomes.forEach(outcome -> outcome.check(softly));
    }
}

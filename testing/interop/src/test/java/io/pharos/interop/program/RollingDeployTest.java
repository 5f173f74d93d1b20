package io.pharos.interop.program;

import static io.pharos.interop.program.Library.GRPC_JAVA;
import static io.pharos.interop.program.Library.JAVA_4_9_7;
import static io.pharos.interop.program.Library.JAVA_5_5_0;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.client.PharosClient;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.program.Cluster.Servers;
import io.pharos.interop.program.RollingDeploy.Outcome;
import io.pharos.interop.program.RollingDeploy.Version;
import io.pharos.suite.internal.Tags;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Groups change from pull to pop and back on two broker groups, with Pharos's and Apache RocketMQ's clients. */
@Tag(Tags.CLUSTER)
class RollingDeployTest {
    private static final Version ORDERED_LISTENER = new Version(null, Way.ORDERLY);
    private static final Version POP_LISTENER = new Version(null, Way.POP_KEYS);

    private static final List<List<Version>> DEPLOYS = List.of(
            List.of(ORDERED_LISTENER, POP_LISTENER),
            List.of(new Version(null, Way.PUSH), new Version(null, Way.POP)),
            List.of(new Version(JAVA_4_9_7, Way.ORDERLY), POP_LISTENER),
            List.of(new Version(JAVA_4_9_7, Way.PUSH), POP_LISTENER),
            List.of(new Version(JAVA_4_9_7, Way.LITE_PULL), POP_LISTENER),
            List.of(new Version(JAVA_5_5_0, Way.ORDERLY), POP_LISTENER),
            List.of(new Version(JAVA_5_5_0, Way.PUSH), POP_LISTENER),
            List.of(new Version(JAVA_5_5_0, Way.LITE_PULL), POP_LISTENER),
            List.of(ORDERED_LISTENER, new Version(GRPC_JAVA, Way.GRPC_KEYS)),
            List.of(ORDERED_LISTENER, new Version(JAVA_5_5_0, Way.POP_KEYS)));

    private final List<RollingDeploy> deploys = new CopyOnWriteArrayList<>();

    private void delivered(List<String> words) {
        deploys.get(Integer.parseInt(words.get(0).substring(1)))
                .processed(
                        Integer.parseInt(words.get(1)), Long.parseLong(words.get(2)), Integer.parseInt(words.get(3)));
    }

    @Test
    void eachMessageIsProcessedOnceAndInTheOrderOfItsKey() throws Exception {
        try (Lab lab = new Lab(getClass().getSimpleName());
                Cluster cluster = new Cluster(lab, new Servers(Lab.ownClasspath()), Topology.TWO_GROUPS);
                PharosClient client = PharosClient.connect(cluster.nameServer())) {
            Hosts hosts = new Hosts(lab, cluster, this::delivered);
            List.of(JAVA_4_9_7, JAVA_5_5_0, GRPC_JAVA).forEach(library -> hosts.of(library, 0));
            DEPLOYS.forEach(versions -> deploys.add(
                    new RollingDeploy("p" + deploys.size(), versions.get(0), versions.get(1), hosts, client)));

            List<CompletableFuture<Outcome>> outcomes = deploys.stream()
                    .map(deploy -> BatchRun.inBackground(deploy::run))
                    .toList();

            assertThat(outcomes.stream().map(CompletableFuture::join))
                    .filteredOn(outcome -> outcome.repeated() > 0 || outcome.late() > 0)
                    .isEmpty();
        }
    }
}

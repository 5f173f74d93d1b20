package io.pharos.interop.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.interop.peer.Standalone;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The released gRPC clients and the examples against {@code pharos standalone}. */
class GrpcStandaloneTest extends GrpcClientCases {
    @Override
    Cluster startCluster() {
        Standalone standalone = lab.standalone("--set", "grpcServerPort=0").awaitGreeting();
        return new Cluster(standalone.nameServer(), List.of(standalone.broker()), standalone.grpc());
    }

    /** {@link GrpcClusterTest} runs the same cases. */
    @Override
    List<String> languages() {
        return Boolean.getBoolean("long.runs") ? super.languages() : List.of();
    }

    @Test
    void theExamplesPrintWhatTheySent() throws Exception {
        topic("Greetings");

        assertThat(peers.javaExample(cluster.endpoint())).contains("hello from Java");
        assertThat(peers.nodeExample(cluster.endpoint()))
                .contains("hello from Node.js")
                .doesNotContain("from Java");
        peers.checkNodeSources();
    }
}

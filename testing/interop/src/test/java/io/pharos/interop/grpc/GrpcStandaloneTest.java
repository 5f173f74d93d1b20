package io.pharos.interop.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.client.PharosClient;
import io.pharos.client.message.Message;
import io.pharos.interop.peer.GrpcClient;
import io.pharos.interop.peer.MqAdmin;
import io.pharos.interop.peer.Standalone;
import io.pharos.suite.internal.Soak;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The released gRPC clients and the examples against {@code pharos standalone}. */
@Tag(Tags.INTEGRATION)
@Tag(Tags.SCALED)
class GrpcStandaloneTest extends GrpcClientCases {
    @Override
    Cluster startCluster() {
        Standalone standalone = lab.standalone("--set", "grpcServerPort=0", "--set", "traceTopicEnable=true")
                .awaitGreeting();
        return new Cluster(standalone.nameServer(), List.of(standalone.broker()), standalone.grpc());
    }

    /** {@link GrpcClusterTest} runs the same cases. */
    @Override
    List<String> languages() {
        return Soak.isRunning() ? super.languages() : List.of();
    }

    @Test
    void mqadminShowsTheTracesOfGrpcClientsAndOfOurs() {
        String topic = topic("Traced");
        GrpcClient grpc = client("java");
        grpc.send(topic, "from gRPC", "red");
        Map<String, String> ids = new ConcurrentHashMap<>();
        try (PharosClient tracing = PharosClient.builder(cluster.nameServer())
                .requestTimeout(TIMEOUT)
                .messageTrace()
                .connect()) {
            tracing.producer()
                    .group("our-producers")
                    .sendTimeout(TIMEOUT)
                    .start()
                    .send(Message.of(topic, "from ours"));
            var unused = tracing.consumer("our-consumers")
                    .subscribe(topic)
                    .listen(message -> ids.put(message.text(), message.messageId()));
            assertThat(grpc.receive("grpc-consumers", topic, "*", 2)).hasSize(2);
            await().until(() -> ids.size() == 2);
        }
        MqAdmin admin = lab.mqAdmin();

        Map.of("from gRPC", topic, "from ours", "our-producers")
                .forEach((body, producers) -> await().untilAsserted(() -> assertThat(
                                admin.run(cluster.nameServer(), "queryMsgTraceById", "-i", ids.get(body))
                                        .out())
                        .containsPattern("Pub +" + producers + " +127.0.0.1 .*success")
                        .containsPattern("Sub +grpc-consumers +127.0.0.1 .*success")
                        .containsPattern("Sub +our-consumers +127.0.0.1 .*success")));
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

    @Test
    void theGuideShowsTheExamplesThatRunHere() throws IOException {
        String java = Files.readString(Path.of("../../examples/src/main/java/io/pharos/examples/GrpcQuickstart.java"));

        assertThat(Path.of("../../docs/applications/grpc-languages.md"))
                .content(StandardCharsets.UTF_8)
                .contains(
                        java.substring(java.indexOf("import ")),
                        Files.readString(Path.of("../../examples/grpc-node/quickstart.js")));
    }

    /** The second receive gets nothing, because the group is ordered and the first message is unacknowledged. */
    @Test
    void theJUnitExtensionServesTheJavaSdkInItsOwnJvm() throws Exception {
        assertThat(peers.extensionExample()).contains("received first#1 first#2.");
    }
}

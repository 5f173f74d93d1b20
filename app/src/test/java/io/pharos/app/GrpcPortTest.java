package io.pharos.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.broker.Broker;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.server.config.InvalidConfig;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GrpcPortTest {
    @TempDir
    Path directory;

    @Test
    void aTakenDefaultPortTurnsGrpcOff() throws Exception {
        try (ServerSocket taken = listen(0);
                Broker broker = BrokerCommand.start(config(Map.of()))) {
            assertThat(StandaloneGrpc.open(broker, taken.getLocalPort()))
                    .startsWith("off (port " + taken.getLocalPort() + " is taken");
            assertThat(StandaloneGrpc.open(broker, 0)).startsWith("127.0.0.1:");
        }
    }

    @Test
    void aConfiguredPortMustBeFreeAndIsReleased() throws Exception {
        int port = TestPorts.reserve();
        BrokerConfig config = config(Map.of("grpcServerPort", Integer.toString(port)));
        try (ServerSocket taken = listen(port)) {
            assertThatThrownBy(() -> BrokerCommand.start(config))
                    .hasMessageContainingAll(":" + taken.getLocalPort(), "choose another grpcServerPort");
        }
        for (int start = 0; start < 2; start++) {
            try (Broker broker = BrokerCommand.start(config)) {
                assertThat(StandaloneGrpc.open(broker, 0)).isEqualTo("127.0.0.1:" + port);
            }
        }
    }

    @Test
    void takenDefaultPortTurnsHttpOff() throws Exception {
        try (ServerSocket taken = listen(0);
                Broker broker = BrokerCommand.start(config(Map.of()))) {
            int ofConsole = TestPorts.reserve();
            assertThat(StandaloneHttp.open(broker, ofConsole, ofConsole)).startsWith("off (port ");
            assertThat(broker.core().httpPort()).isZero();
            assertThat(StandaloneHttp.open(broker, taken.getLocalPort(), 0))
                    .startsWith("off (port " + taken.getLocalPort() + " is taken");
            assertThat(StandaloneHttp.open(broker, 0, 0))
                    .isEqualTo("http://127.0.0.1:" + broker.core().httpPort());
        }
        try (Broker broker = BrokerCommand.start(config(Map.of("httpServerPort", "-1")))) {
            assertThat(StandaloneHttp.open(broker, 0, 0)).isEqualTo("off");
        }
    }

    @Test
    void configuredHttpPortMustBeFreeAndIsReleased() throws Exception {
        int port = TestPorts.reserve();
        BrokerConfig config = config(Map.of("httpServerPort", Integer.toString(port)));
        try (ServerSocket taken = listen(port)) {
            assertThatThrownBy(() -> BrokerCommand.start(config))
                    .hasMessageContainingAll(":" + taken.getLocalPort(), "choose another httpServerPort");
        }
        for (int start = 0; start < 2; start++) {
            try (Broker broker = BrokerCommand.start(config)) {
                assertThat(StandaloneHttp.open(broker, 0, 0)).isEqualTo("http://127.0.0.1:" + port);
            }
        }
    }

    @Test
    void minusOneTurnsGrpcOff() throws Exception {
        try (Broker broker = BrokerCommand.start(config(Map.of("grpcServerPort", "-1")))) {
            assertThat(StandaloneGrpc.open(broker, 0)).isEqualTo("off");
        }
    }

    @Test
    void aBrokerIsNeitherBootedNorReadyWhileGrpcStarts() throws Exception {
        try (Broker broker = BrokerCommand.start(config(Map.of("metricsPort", "0")))) {
            CompletableFuture<Boolean> serving = new CompletableFuture<>();
            broker.core().serveGrpc(1, serving, () -> {});
            CompletableFuture<?> usable = broker.core().whenUsable();
            assertThat(readiness(broker)).contains("the gRPC server is starting");
            assertThat(usable).isNotDone();

            serving.complete(true);
            assertThat(usable).succeedsWithin(Duration.ofMinutes(1));
        }
    }

    @Test
    void aBrokerIsReadyAtItsBootMessage() throws Exception {
        Map<String, String> settings = Map.of("grpcServerPort", "0", "metricsPort", "0");
        try (Broker broker = BrokerCommand.start(config(settings))) {
            assertThat(BrokerCommand.awaitBootMessage(broker)).contains("boot success");
            assertThat(readiness(broker)).startsWith("ready");
        }
    }

    private static String readiness(Broker broker) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create(broker.metricsUrl().orElseThrow() + "/readyz"))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private static ServerSocket listen(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    }

    private BrokerConfig config(Map<String, String> more) throws InvalidConfig {
        return BrokerConfig.reader()
                .flags(Map.of(
                        "bindAddress", "127.0.0.1",
                        "listenPort", Integer.toString(TestPorts.reserve()),
                        "metricsPort", "-1",
                        "brokerName", "b",
                        "mappedFileSizeCommitLog", "1048576",
                        "storePathRootDir", directory.toString()))
                .flags(more)
                .build();
    }
}

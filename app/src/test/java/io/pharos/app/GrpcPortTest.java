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
import java.nio.file.Path;
import java.util.Map;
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
    void minusOneTurnsGrpcOff() throws Exception {
        try (Broker broker = BrokerCommand.start(config(Map.of("grpcServerPort", "-1")))) {
            assertThat(StandaloneGrpc.open(broker, 0)).isEqualTo("off");
        }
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

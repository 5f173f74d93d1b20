package io.pharos.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.pharos.admin.internal.restart.RollingRestart;
import io.pharos.admin.internal.restart.ServerAction;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicationApiTest {
    @Test
    void showsAFailedRestartWithItsCause(@TempDir Path directory) throws Exception {
        try (ConsoleFixture cluster = new ConsoleFixture(directory)) {
            cluster.startBroker("broker-a", Map.of());
            ServerAction failing = server -> CompletableFuture.failedFuture(new IOException("no such unit"));
            RollingRestart restart = new RollingRestart(
                    cluster.admin,
                    new RollingRestart.Options(failing, Duration.ofMinutes(1), true, RollingRestart.Resume.IF_RECENT),
                    line -> {});
            assertThatThrownBy(restart::run).hasMessage("no such unit");

            JsonNode view = new ApiClient(cluster.startConsole()).get("/replication");

            assertThat(view.at("/restart/state").asText()).isEqualTo("failed");
            assertThat(view.at("/restart/detail").asText()).isEqualTo("no such unit");
            assertThat(view.at("/restart/steps/0/done").isBoolean()).isTrue();
            assertThat(view.at("/groups").isArray()).isTrue();
        }
    }
}

package io.pharos.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerRef;
import io.pharos.admin.internal.cluster.Permissions;
import io.pharos.admin.internal.drain.Drain;
import io.pharos.admin.internal.drain.DrainOptions;
import io.pharos.admin.internal.drain.DrainStatus;
import io.pharos.suite.internal.Tags;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A drain has made a master read-only, and that master is now registered as a slave. */
@Tag(Tags.INTEGRATION)
class DrainAfterFailoverTest {
    private ConsoleFixture cluster;
    private BrokerClient formerMaster;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        cluster = new ConsoleFixture(directory);
        cluster.startBroker("broker-a", Map.of());
        String address = cluster.startUnregisteredBroker("former", Map.of());
        formerMaster = new BrokerClient(cluster.admin, new BrokerRef("DefaultCluster", "broker-a", address, List.of()));
        formerMaster.updateConfig(Map.of(BrokerClient.PERMISSION_KEY, "4"));
        cluster.register("broker-a", 1, address);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void drainFollowsTheNewMaster() {
        DrainOptions options = new DrainOptions(false, true, Set.of(), Set.of(), Duration.ofSeconds(1));

        DrainStatus status = new Drain(formerMaster, options).inspect();

        assertThat(status.blockers()).anyMatch(blocker -> blocker.detail().equals("brokerPermission allows writes"));
    }

    @Test
    void undoMakesTheFormerMasterWritable() throws Exception {
        new ApiClient(cluster.startConsole()).expect(200, "DELETE", "/brokers/broker-a/drain", "");

        assertThat(Permissions.canWrite(formerMaster.permission())).isTrue();
    }
}

package io.pharos.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.protocol.broker.GetBrokerRuntimeInfo;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.protocol.internal.replication.RuntimeKeys;
import io.pharos.protocol.route.KvTable;
import io.pharos.remoting.Handler;
import io.pharos.remoting.RemotingServer;
import io.pharos.remoting.RemotingServerConfig;
import io.pharos.remoting.RequestTable;
import io.pharos.suite.internal.Tags;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console beside a broker that reports the feature level of Pharos 1.4. */
@Tag(Tags.INTEGRATION)
class OldServerTest {
    private static final KvTable RUNTIME =
            new KvTable(new TreeMap<>(Map.of(RuntimeKeys.ENFORCED_PERMISSION, "6", Build.LEVEL_KEY, "7")));

    @Test
    void changeIsRefusedOnEveryBroker(@TempDir Path directory) throws Exception {
        RemotingServerConfig config = RemotingServerConfig.builder()
                .bindAddress("127.0.0.1")
                .listenPort(0)
                .eventLoopThreads(1)
                .build();
        RequestTable requests = RequestTable.builder()
                .onEventLoop(
                        GetBrokerRuntimeInfo.SPEC, Handler.answering((request, exchange) -> Reply.ok(RUNTIME.encode())))
                .build();
        try (EventLoop timer = new EventLoop("test");
                RemotingServer old = RemotingServer.builder(config, requests, Clock.system(), timer)
                        .start();
                ConsoleFixture cluster = new ConsoleFixture(directory)) {
            BrokerClient supported = cluster.startBroker("a", Map.of());
            String address = "127.0.0.1:" + old.port();
            cluster.register("old", 0, address);
            ApiClient console = new ApiClient(cluster.startConsole());

            assertThat(console.expect(409, "POST", "/topics", "{'name':'orders'}")
                            .toString())
                    .contains(Build.refusalOf("broker " + address));

            assertThat(supported.topics()).doesNotContainKey("orders");
        }
    }
}

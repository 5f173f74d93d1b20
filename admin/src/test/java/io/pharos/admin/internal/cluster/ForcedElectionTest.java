package io.pharos.admin.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.protocol.broker.GetBrokerRuntimeInfo;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.controller.GetControllerMetadata;
import io.pharos.protocol.internal.controller.GetSyncStateData;
import io.pharos.protocol.internal.replication.Build;
import io.pharos.protocol.internal.replication.RuntimeKeys;
import io.pharos.protocol.route.KvTable;
import io.pharos.remoting.Handler;
import io.pharos.remoting.RemotingServer;
import io.pharos.remoting.RemotingServerConfig;
import io.pharos.remoting.RequestTable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The controller has a heartbeat from replica 1, which has the shorter log, and none from replica 2. */
class ForcedElectionTest {
    private final EventLoop timer = new EventLoop("test");
    private final List<RemotingServer> servers = new ArrayList<>();

    @AfterEach
    void stop() {
        servers.forEach(RemotingServer::close);
        timer.close();
    }

    @Test
    void runningReplicaThatTheControllerHasNotHeardFromIsCompared() throws IOException {
        assertThat(choiceBeside(runtime(2, 900))).isEqualTo(2);
    }

    @Test
    void anotherReplicaAtItsAddressDoesNotStandForIt() throws IOException {
        assertThat(choiceBeside(runtime(3, 900))).isEqualTo(1);
    }

    @Test
    void replicaThatGivesNoAnswerIsDown() throws IOException {
        assertThat(choiceBeside(Reply.failed(ResponseCode.SYSTEM_ERROR, "stopping")))
                .isEqualTo(1);
    }

    private long choiceBeside(Reply second) throws IOException {
        GetSyncStateData.Group group = new GetSyncStateData.Group(
                "a",
                0,
                1,
                1,
                List.of(
                        new GetSyncStateData.Replica(1, replica(runtime(1, 500)), false, true, Build.MAX_LEVEL),
                        new GetSyncStateData.Replica(2, replica(second), false, false, Build.MAX_LEVEL)),
                Build.BASE_LEVEL);
        List<String> controller = List.of(listen(RequestTable.builder()
                .onEventLoop(
                        GetControllerMetadata.SPEC,
                        Handler.answering((request, exchange) -> Reply.ok(ExtFields.of("isLeader", "true"))))
                .onEventLoop(
                        GetSyncStateData.SPEC,
                        Handler.answering((request, exchange) -> Reply.ok(GetSyncStateData.encode(List.of(group)))))));
        try (AdminClient client =
                new AdminClient(new AdminConfig(controller, Duration.ofMinutes(1), null, null), Clock.system())) {
            return new ControllerAdmin(client).preview(controller, "a", null).replica();
        }
    }

    private static Reply runtime(long id, long logEnd) {
        Map<String, String> values = Map.of(
                "pharosReplicaId",
                Long.toString(id),
                "commitLogMinOffset",
                "0",
                "commitLogMaxOffset",
                Long.toString(logEnd),
                RuntimeKeys.LOG_EPOCHS,
                "1:0:7");
        return Reply.ok(new KvTable(new TreeMap<>(values)).encode());
    }

    private String replica(Reply runtime) throws IOException {
        return listen(RequestTable.builder()
                .onEventLoop(GetBrokerRuntimeInfo.SPEC, Handler.answering((request, exchange) -> runtime)));
    }

    private String listen(RequestTable.Builder table) throws IOException {
        RemotingServerConfig config = RemotingServerConfig.builder()
                .bindAddress("127.0.0.1")
                .listenPort(0)
                .eventLoopThreads(1)
                .build();
        RemotingServer server = RemotingServer.builder(config, table.build(), Clock.system(), timer)
                .start();
        servers.add(server);
        return "127.0.0.1:" + server.port();
    }
}

package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.nameserver.NameServer;
import io.pharos.protocol.broker.UpdateBrokerConfig;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.protocol.route.BrokerData;
import io.pharos.protocol.route.RouteCodec;
import io.pharos.testcluster.TestCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Run-time updates of a running broker. */
class LiveConfigTest {
    @TempDir
    private Path folder;

    private BrokerRig rig;

    @BeforeEach
    void start() throws IOException {
        rig = new BrokerRig();
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    @Test
    void routesNameAMappedPortWhileTheBrokerListensElsewhere() throws Exception {
        try (NameServer names = TestCluster.loneNameServer(folder.resolve("ns")).start()) {
            Broker broker = rig.broker(folder, "brokerIP1", "localhost", "zoneName", "east");
            update(broker, "namesrvAddr=" + names.address());
            awaitRoute(names, "localhost:" + broker.port());

            for (String entry : List.of("brokerIP1=127.0.0.1", "listenPort=14911", "brokerPermission=6")) {
                update(broker, entry);
            }

            awaitRoute(names, "127.0.0.1:14911");
            broker.close();
            assertThat(rig.broker(folder).address()).isEqualTo("127.0.0.1:14911");
        }
    }

    @Test
    void sendsAndPullsFollowUpdates() throws Exception {
        Broker broker = rig.broker(folder, "traceOn", "false");
        assertThat(rig.send(broker, "T", "one", "").ext().get("TRACE_ON")).isEqualTo("false");

        update(
                broker,
                "traceOn=true\nmaxTransferCountOnMessageInMemory=1\nlongPollingEnable=false\nshortPollingTimeMills=1");
        update(broker, "flushIntervalCommitLog=10\nflushConsumerOffsetInterval=100");

        assertThat(rig.send(broker, "T", "two", "").ext().get("TRACE_ON")).isEqualTo("true");
        assertThat(BrokerRig.bodies(rig.ask(broker, BrokerRig.pull("T", 0, 0)))).containsExactly("one");
        assertThat(rig.ask(broker, BrokerRig.pull("T", 2, 600_000)).code()).isEqualTo(ResponseCode.PULL_NOT_FOUND);
    }

    private void update(Broker broker, String entries) throws Exception {
        Command response = rig.asking(
                        "127.0.0.1:" + broker.port(),
                        new UpdateBrokerConfig(ByteBuffer.wrap(entries.getBytes(StandardCharsets.UTF_8))))
                .get();
        assertThat(response.code()).as(String.valueOf(response.remark())).isZero();
    }

    private void awaitRoute(NameServer names, String address) {
        await().atMost(BrokerRig.TIMEOUT).untilAsserted(() -> {
            Command route = rig.asking(names.address(), new GetRouteInfo("b", true, false, null, null))
                    .get();
            assertThat(route.code()).isZero();
            BrokerData broker = RouteCodec.decode(route.body()).brokers().get(0);
            assertThat(broker.addresses()).isEqualTo(Map.of(0L, address));
            assertThat(broker.zoneName()).isEqualTo("east");
        });
    }
}

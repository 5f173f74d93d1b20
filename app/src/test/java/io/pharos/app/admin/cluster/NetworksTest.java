package io.pharos.app.admin.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.app.fixture.ManualPage;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.nameserver.config.NameServerConfig;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.network.Networks;
import io.pharos.protocol.namesrv.GetBrokerClusterInfo;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.remoting.RemotingClient;
import io.pharos.remoting.RemotingClientConfig;
import io.pharos.testkit.TestPorts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The addresses that a name server gives to each network, with the settings of docs/cluster/servers.md. {@code TwoNetworksTest} has the real clients. */
class NetworksTest {
    private static final String ALIAS = "mq.example.com:30911";

    private static String ask(String address, Request request) throws Exception {
        return StandardCharsets.UTF_8.decode(call(address, request).body()).toString();
    }

    private static Command call(String address, Request request) throws Exception {
        try (EventLoop timer = new EventLoop("test");
                RemotingClient client =
                        new RemotingClient("test", RemotingClientConfig.DEFAULT, Clock.system(), timer)) {
            return client.call(address, request, Duration.ofMinutes(1)).get();
        }
    }

    @Test
    void eachPortGetsTheAddressesOfItsNetworkAlsoAfterARestart(@TempDir Path directory) throws Exception {
        int port = TestPorts.reserve();
        String outside = "127.0.0.1:" + port;
        List<String> blocks = new ManualPage("cluster/servers.md").blocks("Serve two networks", "properties");
        List<String> settings =
                ManualPage.settings((blocks.get(0) + "\n" + blocks.get(2)).replace("9877", Integer.toString(port)));
        List<String> brokerSettings = ManualPage.settings(blocks.get(1).replace("broker-a.internal", "127.0.0.1"));
        Request route = new GetRouteInfo("orders", true, false, null);
        try (OperatedCluster cluster = new OperatedCluster(directory, 1)) {
            cluster.restartNameServer(1, settings);
            String a = cluster.startBroker("a", brokerSettings.toArray(String[]::new))
                    .ref()
                    .address();
            String b = cluster.startBroker("b", "advertisedAddresses=other=x.test:1; third=y.test:1")
                    .ref()
                    .address();
            cluster.ok("topic create orders");
            await().until(() -> ask(outside, route).contains(b));

            for (Request query : List.of(route, new GetBrokerClusterInfo())) {
                assertThat(ask(outside, query)).contains(ALIAS, b).doesNotContain(a);
                assertThat(ask(cluster.addresses(), query)).contains(a, b).doesNotContain(ALIAS);
            }
            Request ofTools = Networks.withField(new GetBrokerClusterInfo(), Networks.OWN_ADDRESSES, "true");
            assertThat(ask(outside, ofTools)).contains(a).doesNotContain(ALIAS);
            assertThat(Networks.pairs(call(outside, ofTools).ext().get(Networks.ALIASES)))
                    .isEqualTo(Map.of(a, ALIAS, "ns-0.internal:9878", "mq.example.com:30879"));

            cluster.restartNameServer(1, settings);
            assertThat(ask(outside, route)).contains(ALIAS).doesNotContain(a);

            cluster.stopBroker("a");
            cluster.startBroker("a", "listenPort=" + a.substring(a.indexOf(':') + 1));
            await().untilAsserted(() -> assertThat(ask(outside, route)).contains(a));
        }
    }

    @Test
    void copiedAliasIsRefusedInAnotherGroupAndTakesNothingFromARunningReplica(@TempDir Path directory)
            throws Exception {
        int port = TestPorts.reserve();
        String outside = "127.0.0.1:" + port;
        String copied = "advertisedAddresses=outside=" + ALIAS;
        try (OperatedCluster cluster = new OperatedCluster(directory, 1)) {
            cluster.restartNameServer(1, List.of("networkListeners=outside=" + port));
            BrokerClient a = cluster.startBroker("a", copied);
            int otherPort = TestPorts.reserve();

            cluster.launchBroker("b", copied, "listenPort=" + otherPort);

            BrokerClient b = BrokerClient.at(a.client(), "b", "127.0.0.1:" + otherPort);
            await().until(() -> ask(outside, new GetBrokerClusterInfo()).contains("\"b\"")
                    || b.runtime().stats().values().toString().contains("advertisedAddresses"));
            assertThat(ask(outside, new GetBrokerClusterInfo()))
                    .contains(ALIAS)
                    .doesNotContain("\"b\"", a.ref().address());

            cluster.stopBroker("b");
            cluster.launchBroker("slave", copied, "brokerName=a", "brokerId=1", "brokerRole=SLAVE");
            await().until(() -> ask(outside, new GetBrokerClusterInfo()).contains("\"1\":"));
            assertThat(ask(outside, new GetBrokerClusterInfo()))
                    .doesNotContain(a.ref().address());
        }
    }

    @Test
    void doctorNamesAReplicaThatAnotherNetworkCannotReach(@TempDir Path directory) throws Exception {
        int outside = TestPorts.reserve();
        int port = TestPorts.reserve();
        try (OperatedCluster cluster = new OperatedCluster(directory, 1)) {
            cluster.restartNameServer(1, List.of("networkListeners=outside=" + outside));
            cluster.startBroker("a", "listenPort=" + port, "advertisedAddresses=outside=localhost:" + port);
            cluster.ok("doctor");
            cluster.startBroker(
                    "typo",
                    "brokerName=a",
                    "brokerId=1",
                    "brokerRole=SLAVE",
                    "advertisedAddresses=outsid=localhost:" + TestPorts.reserve());
            cluster.startBroker("none", "brokerName=a", "brokerId=2", "brokerRole=SLAVE");
            await().untilAsserted(() -> assertThat(cluster.fails("doctor"))
                    .contains(
                            "network outsid, which no name server has; they have outside",
                            "add outside=HOST:PORT to its advertisedAddresses"));

            cluster.registerUnreachableBroker("inner");
            assertThat(cluster.fails("doctor -n 127.0.0.1:" + outside))
                    .contains("has no address in the network of this host")
                    .doesNotContain("brokerIP1");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "networkListeners    | 9877                   | must have one '='",
                "networkListeners    | a=9877,b=9879          | semicolons separate",
                "networkListeners    | a=9876                 | a port of its own",
                "networkListeners    | a=9877;b=9877          | a port of its own",
                "networkListeners    | a=1;a=2                | occurs twice",
                "networkListeners    | Out side=1             | lower-case letters",
                "networkAliases      | a/h:1=g:1              | a network of networkListeners",
                "advertisedAddresses | a=host                 | must be host:port",
                "grpcAdvertisedAddresses | a=host:0           | must end in a port"
            })
    void invalidSettingStopsTheStart(String key, String value, String cause) {
        Map<String, String> flags = Map.of(key, value);

        assertThatThrownBy(() -> {
                    if (key.startsWith("network")) {
                        NameServerConfig.reader().flags(flags).build();
                    } else {
                        BrokerConfig.reader().flags(flags).build();
                    }
                })
                .hasMessageContainingAll(key, cause);
    }
}

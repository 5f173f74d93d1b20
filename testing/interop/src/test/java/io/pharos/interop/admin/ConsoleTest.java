package io.pharos.interop.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.base.Clock;
import io.pharos.console.Console;
import io.pharos.console.ConsoleConfig;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.NameServer;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The console's API on Apache RocketMQ's name server, master and slave. */
@Tag(Tags.INTEGRATION)
class ConsoleTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final HttpClient http = HttpClient.newHttpClient();
    private String url;

    @Test
    void showsAndOperatesAnApacheCluster() throws Exception {
        try (Lab lab = new Lab(ConsoleTest.class)) {
            NameServer nameServer = lab.nameServer(NameServer.Kind.STOCK);
            BrokerSpec spec = BrokerSpec.master("apache", nameServer.address())
                    .with(
                            "innerClientAuthenticationCredentials",
                            "{\"accessKey\":\"a\",\"secretKey\":\"not-for-viewers\"}")
                    .with(
                            "authenticationMetadataProvider",
                            "org.apache.rocketmq.auth.authentication.provider.LocalAuthenticationMetadataProvider");
            Broker master = lab.broker(spec);
            Broker slave = lab.broker(spec.slave(1));
            master.awaitRegistered(nameServer);
            slave.awaitRegistered(nameServer);
            AdminConfig cluster = new AdminConfig(List.of(nameServer.address()), TIMEOUT, null, null);
            InetSocketAddress listen = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
            try (AdminClient client = Fixtures.client(nameServer);
                    Console console =
                            Console.bind(new ConsoleConfig(cluster, listen, null, Set.of(), TIMEOUT), Clock.system())) {
                console.start();
                url = console.url();
                operate(Roster.read(client).broker("apache"));
            }
        }
    }

    private void operate(BrokerClient broker) throws Exception {
        call("POST", "/topics", "{\"name\":\"orders\",\"queues\":1}");
        Fixtures.awaitWritable(broker, "orders");
        call("POST", "/topics/orders/messages", "{\"body\":\"hello\",\"keys\":[\"k\"]}");
        broker.putGroup(GroupConfig.of("billing"));
        call("POST", "/groups/billing/reset", "{\"topic\":\"orders\",\"to\":\"earliest\"}");

        await().atMost(TIMEOUT).untilAsserted(() -> {
            assertThat(call("POST", "/topics/orders/tail", "").findValuesAsText("body"))
                    .containsExactly("hello");
            assertThat(get("/topics/orders/messages?key=k").findValuesAsText("body"))
                    .containsExactly("hello");
            assertThat(get("/groups/billing").at("/group/queues/0/ageMillis").isNumber())
                    .isTrue();
            JsonNode replicas = get("/cluster").at("/cluster/brokers/0/replicas");
            assertThat(replicas.findValuesAsText("role")).containsExactly("master", "slave");
            assertThat(replicas.at("/1/lagBytes").isNumber()).isTrue();
            assertThat(replicas.at("/0/stats/commitLogOffset").asLong()).isPositive();
        });
        assertThat(get("/topics/orders/route").at("/nameServers/0/explanation").isNull())
                .isTrue();
        assertThat(broker.config().values().toString()).contains("not-for-viewers");
        assertThat(get("/brokers/apache/config").toString())
                .contains("brokerName")
                .doesNotContain("not-for-viewers");
    }

    private JsonNode get(String path) throws IOException, InterruptedException {
        return call("GET", path, "");
    }

    private JsonNode call(String method, String path, String body) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(URI.create(url + "/api" + path))
                        .header("X-Requested-With", "test")
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return new ObjectMapper().readTree(response.body());
    }
}

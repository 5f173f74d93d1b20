package io.pharos.interop.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.PharosAdmin;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerRef;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.base.Clock;
import io.pharos.broker.Broker;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.interop.peer.ChildJvm;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.Shop;
import io.pharos.nameserver.NameServer;
import io.pharos.nameserver.config.NameServerConfig;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.internal.access.AclAction;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.AddUser;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.access.UserInfo;
import io.pharos.remoting.TlsClientConfig;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestCertificate;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Web services send orders to workers that have only the starter, on Boot 3.5 and 4 in all four pairs. The servers follow
 * the production checklist's rules for access: TLS, users with the least rights, and no automatic topics or groups.
 */
@Tag(Tags.INTEGRATION)
class WebServiceAndWorkerTest {
    private static final List<String> RELEASES = List.of(Shop.BOOT_3, Shop.BOOT_4);
    private static final String SECRET = Shop.SECRET;
    private static final Duration STARTUP = Duration.ofMinutes(3);
    private static final String ORDER = """
            {"sender": "%s", "delivery_month": "MARCH", "placed_at": "2026-03-04T05:06:07.000000008Z",
             "address": {"street_name": "Harbor Road", "number": 7}}""";
    private static final String PRINTED =
            "Order[sender=%s, deliveryMonth=MARCH, placedAt=2026-03-04T05:06:07.000000008Z, address=Harbor Road 7]";

    @TempDir
    Path directory;

    private final HttpClient http = HttpClient.newHttpClient();

    @Test
    void everyWorkerReceivesEqualValuesFromEveryWebService() throws Exception {
        TestCertificate certificate = TestCertificate.create(directory, "server");
        Shop shop = new Shop(directory.resolve("shop"), certificate, RELEASES, List.of("WebService", "Worker"));
        try (NameServer nameServer = NameServer.start(
                        NameServerConfig.reader()
                                .flags(secured(certificate, Map.of("dataDir", directory + "/nameserver")))
                                .build(),
                        Clock.system());
                Broker broker = startBroker(certificate, nameServer);
                Lab lab = new Lab(WebServiceAndWorkerTest.class)) {
            provision(nameServer, broker, certificate);
            List<ChildJvm> workers = new ArrayList<>();
            Map<String, String> services = new HashMap<>();
            for (String release : RELEASES) {
                int port = TestPorts.reserve();
                services.put(release, "http://127.0.0.1:" + port);
                shop.start(
                        lab,
                        nameServer.address(),
                        "WebService",
                        release,
                        "--server.port=" + port,
                        "--pharos.tls-ca=",
                        "--pharos.ssl-bundle=pharos",
                        "--spring.ssl.bundle.pem.pharos.truststore.certificate=classpath:ca.pem",
                        "--pharos.health.topics=orders");
                workers.add(shop.start(
                        lab,
                        nameServer.address(),
                        "Worker",
                        release,
                        "--worker=" + workerOf(release),
                        "--pharos.listener.retry-delay=1s"));
            }

            for (String release : RELEASES) {
                HttpRequest.Builder health =
                        HttpRequest.newBuilder(URI.create(services.get(release) + "/actuator/health"));
                await().atMost(STARTUP).ignoreExceptions().until(() -> status(health) == 200);
                assertThat(status(HttpRequest.newBuilder(URI.create(services.get(release) + "/orders"))
                                .header("Content-Type", "application/json")
                                .POST(HttpRequest.BodyPublishers.ofString(ORDER.formatted(release)))))
                        .isEqualTo(200);
            }

            for (ChildJvm worker : workers) {
                await("the orders in " + worker.directory())
                        .atMost(STARTUP)
                        .failFast(() -> !worker.isAlive())
                        .until(() -> worker.logged("^(pulled|popped) ") == 4);
                for (String release : RELEASES) {
                    assertThat(worker.logged(Pattern.quote(PRINTED.formatted(release))))
                            .as("orders from %s in %s", release, worker.directory())
                            .isEqualTo(2);
                }
            }
        }
    }

    private static Map<String, String> secured(TestCertificate certificate, Map<String, String> own) {
        Map<String, String> keys = new HashMap<>(own);
        keys.putAll(Map.of(
                "bindAddress", "127.0.0.1",
                "listenPort", Integer.toString(TestPorts.reserve()),
                "metricsPort", "-1",
                "tls.enable", "true",
                "tls.server.mode", "enforcing",
                "tls.server.certPath", certificate.certificate().toString(),
                "tls.server.keyPath", certificate.key().toString(),
                "authenticationEnabled", "true",
                "innerClientAuthenticationCredentials",
                        "{\"accessKey\":\"servers\",\"secretKey\":\"" + SECRET + "\"}"));
        return keys;
    }

    private Broker startBroker(TestCertificate certificate, NameServer nameServer) throws Exception {
        Map<String, String> own = Map.of(
                "namesrvAddr", nameServer.address(),
                "storePathRootDir", directory + "/broker",
                "mappedFileSizeCommitLog", "16777216",
                "authorizationEnabled", "true",
                "initAuthenticationUser", "{\"username\":\"admin\",\"password\":\"" + SECRET + "\"}",
                "autoCreateTopicEnable", "false",
                "autoCreateSubscriptionGroup", "false");
        return Broker.start(
                BrokerConfig.reader().flags(secured(certificate, own)).build(), Clock.system());
    }

    private static void provision(NameServer nameServer, Broker broker, TestCertificate certificate) {
        Credential credential = new Credential("admin", SECRET);
        TlsClientConfig tls = TlsClientConfig.trusting(certificate.certificate());
        try (PharosAdmin admin = PharosAdmin.builder(nameServer.address())
                        .credentials("admin", SECRET)
                        .tls(tls)
                        .requestTimeout(STARTUP)
                        .connect();
                AdminClient client = new AdminClient(
                        new AdminConfig(List.of(nameServer.address()), STARTUP, tls, credential), Clock.system())) {
            await().ignoreExceptions().untilAsserted(() -> admin.topics().create("orders", 2, Map.of()));
            List<AclEntry> workerRights = new ArrayList<>(List.of(AclEntry.allow("Topic:orders", AclAction.SUB)));
            for (String release : RELEASES) {
                for (String group : List.of(workerOf(release) + "-pull", workerOf(release) + "-pop")) {
                    admin.groups().create(group, 16, Map.of());
                    workerRights.add(AclEntry.allow("Group:" + group, AclAction.SUB));
                }
            }
            BrokerClient master = new BrokerClient(
                    client, new BrokerRef("DefaultCluster", broker.name(), broker.address(), List.of()));
            master.call(user("Worker", workerRights));
            master.call(user("WebService", List.of(AclEntry.allow("Topic:orders", AclAction.PUB))));
        }
    }

    private static AddUser user(String name, List<AclEntry> rights) {
        return new AddUser(new UserDetails(new UserInfo(name, SECRET, false, true), rights));
    }

    private static String workerOf(String release) {
        return "boot" + release.charAt(0);
    }

    private int status(HttpRequest.Builder request) throws IOException, InterruptedException {
        return http.send(request.build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }
}

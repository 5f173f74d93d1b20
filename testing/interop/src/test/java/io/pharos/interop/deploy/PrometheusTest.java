package io.pharos.interop.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.client.PharosClient;
import io.pharos.client.consumer.StartPosition;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.interop.peer.ChildJvm;
import io.pharos.interop.peer.Lab;
import io.pharos.suite.internal.Prerequisites;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The alert rules and the dashboard on a real Prometheus that scrapes a group of three replicas. */
@Timeout(900)
@Tag(Tags.CLUSTER)
class PrometheusTest {
    private static final String CONFIG = """
            global: {scrape_interval: 2s, evaluation_interval: 2s}
            rule_files: [alerts.yml]
            scrape_configs: [{job_name: pharos, static_configs: [{targets: %s}]}]
            """;

    private final String prometheus = newAddress();
    private final String nameServer = newAddress();
    private final List<String> targets = new ArrayList<>();

    @Test
    void everyExpressionWorksAndKilledReplicasRaiseAlerts() throws Exception {
        Prerequisites.requirePrograms("the alert rules on Prometheus", "prometheus");
        Path directory = Programs.directory("PrometheusTest");
        try (Lab lab = new Lab(PrometheusTest.class)) {
            List<ChildJvm> brokers = startCluster(lab, directory);
            Process server = startPrometheus(directory);
            try (PharosClient client = PharosClient.connect(nameServer)) {
                Kubelet.until(
                        "three replicas",
                        () -> !query("pharos:healthy_replicas:count == 3").isEmpty());
                assertDashboardHasData(client);
                // Two series begin with the first discarded transaction or skipped message.
                // MirrorCommandsTest reads those of regions, RosterTest that of duplicates, and RotationTest that of
                // TLS.
                // PauseTest reads that of paused groups.
                assertThat(Monitoring.metrics())
                        .filteredOn(metric -> !metric.equals("pharos_group_paused"))
                        // CatalogTest reads this one.
                        .filteredOn(metric -> !metric.equals("pharos_catalog_conflicts"))
                        // StorageCommandsTest reads this one.
                        .filteredOn(metric -> !metric.equals("pharos_backlog_at_risk_messages"))
                        // KeepUntilConsumedTest reads this one.
                        .filteredOn(metric -> !metric.equals("pharos_hold_log_bytes"))
                        // HttpEndpointTest reads this one.
                        .filteredOn(metric -> !metric.equals("pharos_metrics_stale_seconds"))
                        .filteredOn(name -> !name.equals("pharos_discarded_transactions_total")
                                && !name.equals("pharos_passed_over_messages")
                                && !name.equals("pharos_missing_broker_groups")
                                && !name.equals("pharos_duplicate_brokers")
                                && !name.equals("pharos_replaced_broker_stores")
                                && !name.equals("pharos_tls_certificate_expiry_timestamp_seconds")
                                && !name.startsWith("pharos_mirror_"))
                        .allSatisfy(name -> assertThat(query("{__name__=~'" + name + "(_count)?'}"))
                                .as(name)
                                .isNotEmpty());
                assertThat(get("rules").list("data.groups.0.rules"))
                        .hasSameSizeAs(Monitoring.rules())
                        .allSatisfy(rule ->
                                assertThat(rule.text("health")).as("%s", rule).isEqualTo("ok"));
                Kubelet.until(
                        "silence",
                        () -> firing().stream().allMatch(List.of("PharosDeadLetters", "PharosDiskFilling")::contains));

                brokers.get(0).kill();

                Kubelet.until(
                        "the alerts", () -> firing().containsAll(List.of("PharosServerDown", "PharosReplicaMissing")));
                assertThat(query("ALERTS{alertname='PharosReplicaMissing', node_id='broker-a'}"))
                        .hasSize(1);

                brokers.get(1).kill();
                Kubelet.until(
                        "a critical alert",
                        () -> firing().stream().anyMatch(List.of("PharosTooFewReplicas", "PharosNoMaster")::contains));
                brokers.get(2).kill();
                Kubelet.until("the dead group", () -> firing().contains("PharosGroupDown"));
                Kubelet.until(
                        "the roster",
                        () -> !query("pharos_missing_broker_groups{broker='broker-a'}")
                                .isEmpty());
            } finally {
                Programs.kill(server);
            }
        }
    }

    private void assertDashboardHasData(PharosClient client) throws IOException {
        Producer producer = client.producer().group("shop").start();
        await().atMost(Kubelet.TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> producer.send(Message.of("orders", "first")));
        var unused = client.consumer("billing")
                .subscribe("orders")
                .startFrom(StartPosition.EARLIEST)
                .listen(message -> {
                    throw new IllegalStateException("this message becomes a dead letter");
                });
        for (String expression : Monitoring.dashboardQueries()) {
            String query = expression
                    .replace("$job", "pharos")
                    .replace("$namespace", "")
                    .replace("$release", "")
                    .replace("$__rate_interval", "1m");
            await(query)
                    .atMost(Kubelet.TIMEOUT)
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> !query(query).isEmpty());
        }
    }

    private List<ChildJvm> startCluster(Lab lab, Path directory) {
        String controller = newAddress();
        start(
                lab,
                "nameserver",
                nameServer,
                "dataDir=" + directory.resolve("nameserver"),
                "enableControllerInNamesrv=true",
                "controllerDLegerPeers=n0-" + controller,
                "controllerDLegerSelfId=n0",
                "controllerRaftPortOffset=1");
        List<ChildJvm> brokers = new ArrayList<>();
        for (int replica = 0; replica < 3; replica++) {
            brokers.add(start(
                    lab,
                    "broker",
                    newAddress(),
                    "storePathRootDir=" + directory.resolve("store" + replica),
                    "brokerName=broker-a",
                    "brokerIP1=127.0.0.1",
                    "namesrvAddr=" + nameServer,
                    "enableControllerMode=true",
                    "controllerAddr=" + controller,
                    "mappedFileSizeCommitLog=16777216",
                    "controllerHeartBeatTimeoutMills=20000",
                    "haMaxTimeSlaveNotCatchup=10000",
                    "messageDelayLevel=" + "1s ".repeat(18).strip()));
        }
        return brokers;
    }

    private ChildJvm start(Lab lab, String server, String address, String... settings) {
        int metricsPort = TestPorts.reserve();
        targets.add("'127.0.0.1:" + metricsPort + "'");
        List<String> arguments =
                new ArrayList<>(List.of(server, "--listen", address, "--set", "metricsPort=" + metricsPort));
        for (String setting : settings) {
            arguments.addAll(List.of("--set", setting));
        }
        return lab.pharos(List.of(), arguments);
    }

    /** Only the rules' waiting times are shortened. */
    private Process startPrometheus(Path directory) throws IOException {
        Files.writeString(
                directory.resolve("alerts.yml"),
                Files.readString(Monitoring.RULES).replaceAll("for: \\d+m", "for: 4s"));
        Files.writeString(directory.resolve("prometheus.yml"), CONFIG.formatted(targets));
        ProcessBuilder builder = new ProcessBuilder(
                "prometheus",
                "--config.file=prometheus.yml",
                "--storage.tsdb.path=data",
                "--web.listen-address=" + prometheus);
        return Programs.start(builder.directory(directory.toFile()), directory.resolve("prometheus.log"));
    }

    private List<String> firing() throws IOException {
        return query("ALERTS{alertstate='firing'}").stream()
                .map(alert -> alert.text("metric.alertname"))
                .toList();
    }

    private List<Node> query(String expression) throws IOException {
        return get("query?query=" + URLEncoder.encode(expression, UTF_8)).list("data.result");
    }

    private Node get(String path) throws IOException {
        try (InputStream body =
                URI.create("http://" + prometheus + "/api/v1/" + path).toURL().openStream()) {
            return Node.parse(new String(body.readAllBytes(), UTF_8)).get(0);
        }
    }

    private static String newAddress() {
        return "127.0.0.1:" + TestPorts.reserve();
    }
}

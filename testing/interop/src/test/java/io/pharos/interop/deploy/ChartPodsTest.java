package io.pharos.interop.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pharos.interop.peer.GrpcClient;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.PopPeers;
import io.pharos.interop.peer.Subnet;
import io.pharos.suite.internal.Prerequisites;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the chart's commands, configuration, probes and hooks as processes in network namespaces. */
@Tag(Tags.SOAK)
@Timeout(1_800)
class ChartPodsTest {
    private static final Logger LOG = LoggerFactory.getLogger(ChartPodsTest.class);
    private static final String LAUNCHER = "/opt/pharos/current/bin/pharos";
    private static final String PHAROS = "/etc/pharos/scripts/pharos";
    private static final String SHOP_SECRET = "secret-of-the-shop";

    /** A loaded machine must not cause a failover of its own. */
    private static final String VALUES = """
            nameServer: {memory: 512Mi, javaOptions: "-XX:TieredStopAtLevel=1"}
            broker:
              memory: 800Mi
              javaOptions: "-XX:TieredStopAtLevel=1"
              config:
                mappedFileSizeCommitLog: 16777216
                maxHashSlotNum: 1000
                controllerHeartBeatTimeoutMills: 20000
                haMaxTimeSlaveNotCatchup: 10000
                leaveRelaySeconds: 5
                permissionGraceSeconds: 5
            apply:
              secret: apps
              file: |
                topics: {orders: {queues: 2}, outside: {queues: 2}}
                users:
                  shop:
                    secret: {file: /etc/pharos/secrets/shop}
                    rights: [{allow: Pub, resource: "Topic:outside"}]
            """;

    private static final String SECRETS = """
            set -e
            cd "$0"
            mkdir auth tls console apps
            for key in admin-secret server-secret users-key; do openssl rand -base64 32 >auth/$key; done
            printf %s "$1" >apps/shop
            new='openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes'
            $new -subj /CN=ca -keyout ca.key -out tls/ca.crt
            $new -subj /CN=pharos -CA tls/ca.crt -CAkey ca.key -keyout tls/tls.key -out tls/tls.crt -addext \\
              'subjectAltName=DNS:*.pharos-nameserver.mq.svc.cluster.local'
            """;

    private static final String PRODUCER = """
            set -o pipefail
            while [ ! -e /tmp/stop ]; do echo $((++n)); sleep 0.2; done | tee /tmp/sent | $0 produce orders --unordered --timeout 30s
            """;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<String> options = new ArrayList<>();
    private Optional<Subnet> subnet = Optional.empty();
    private Kubelet kubelet;
    private Helm helm;

    @BeforeEach
    void prepare(TestInfo test) throws IOException {
        Prerequisites.requirePrograms("the Helm chart's pods", "helm", "openssl", "unshare", "ip");
        subnet = Subnet.create(26);
        assumeTrue(subnet.isPresent());
        Path directory = Programs.directory(test.getTestMethod().orElseThrow().getName());
        helm = new Helm(directory);
        kubelet = new Kubelet(subnet.get(), directory);
        kubelet.buildImage();
        Programs.run("bash", "-c", SECRETS, kubelet.secret("").toString(), SHOP_SECRET)
                .succeed();
        options.addAll(
                List.of(Helm.SECURED, "--values=" + Files.writeString(directory.resolve("values.yaml"), VALUES)));
    }

    @AfterEach
    void stop() {
        threads.shutdownNow();
        subnet.ifPresent(unused -> kubelet.close());
    }

    @Test
    void securedNodeKeepsItsMessagesThroughAnUpgrade() throws Exception {
        options.add("--set=tier.url=file:///var/lib/pharos/tier");
        List<Node> first = render(
                "--set=replicas=1,console.clusterUsers=true,console.pathPrefix=/mq,console.proxy.container.image=proxy");
        deploy(first);
        assertThat(kubelet.runJob(first, "pharos-configure").succeed()).contains("+ topic orders", "+ user shop");
        Pod before = kubelet.pod("pharos-broker-a-0");
        before.exec(PHAROS, "produce", "orders", "hello", "--timeout=30s").succeed();
        assertThat(Files.readString(Path.of("/proc/" + before.process().pid() + "/cmdline")))
                .contains("-Xmx200m");
        assertThat(before.exec("touch", "/etc/file").fail()).contains("Read-only file system");
        assertThat(before.exec("id", "-u").succeed()).isEqualTo("10001\n");
        assertThat(before.exec(LAUNCHER, "kv", "put", "space", "key", "value", "--tls-insecure", "--timeout=30s")
                        .fail())
                .contains("sign");
        assertThat(before.exec(PHAROS, "storage", "status", "--timeout=30s").succeed())
                .contains("file:///var/lib/pharos/tier/broker-a");
        assertConsoleServes(first, before);
        rotateSecrets(before);

        List<Node> next = render("--set=replicas=1,image.tag=2");
        kubelet.runJob(next, "pharos-scale-in").succeed();
        deploy(next);

        Pod after = kubelet.pod("pharos-broker-a-0");
        assertThat(after.address).isNotEqualTo(before.address);
        assertThat(after.exec(PHAROS, "consume", "orders", "--count=1", "--idle=1m", "--timeout=30s")
                        .succeed())
                .contains("hello");
        produceAs(after, "shop", SHOP_SECRET).succeed();
    }

    /** The three steps of the manual, for the servers' secret and the user key together. */
    private void rotateSecrets(Pod broker) throws Exception {
        String oldSecret = Files.readString(kubelet.secret("auth").resolve("server-secret"))
                .strip();
        String oldKey = Files.readString(kubelet.secret("auth").resolve("users-key"));
        String secret = "the-new-secret-of-the-servers";
        String key = Programs.run("openssl", "rand", "-base64", "32").succeed();

        rotationStep(broker, List.of(oldSecret, secret), List.of(oldKey, key));
        await().atMost(Kubelet.TIMEOUT)
                .untilAsserted(() -> produceAs(broker, "servers", secret).succeed());
        rotationStep(broker, List.of(secret, oldSecret), List.of(key, oldKey));
        produceAs(broker, "servers", oldSecret).succeed();
        URI metrics = URI.create("http://" + broker.address + ":" + broker.port("metrics") + "/metrics");
        await().untilAsserted(() -> {
            try (InputStream page = metrics.toURL().openStream()) {
                assertThat(page).asString(UTF_8).containsPattern("(?m)^pharos_users_with_other_key\\S* 0");
            }
        });
        rotationStep(broker, List.of(secret), List.of(key));

        await().atMost(Kubelet.TIMEOUT)
                .untilAsserted(
                        () -> assertThat(produceAs(broker, "servers", oldSecret).fail())
                                .contains("signature"));
    }

    /** Changes the Secret and its mounts, as the kubelet does. Each list has the value in use, and then the other one. */
    private void rotationStep(Pod broker, List<String> secrets, List<String> keys) throws Exception {
        long reloads = keyReloads(broker);
        List<Pod> servers = List.of(kubelet.pod("pharos-nameserver-0"), broker);
        List<Path> copies = new ArrayList<>(List.of(kubelet.secret("auth")));
        servers.forEach(pod -> copies.add(pod.directory.resolve("auth")));
        for (Path copy : copies) {
            writeWithOther(copy.resolve("server-secret"), secrets);
            writeWithOther(copy.resolve("users-key"), keys);
        }
        String expected = "\"secretKey\": \"" + String.join("\", \"otherSecretKey\": \"", secrets) + "\"}";
        for (Pod pod : servers) {
            Kubelet.until(
                    "the secrets of " + pod.name,
                    () -> pod.log("run/credentials.json").contains(expected));
        }
        // A running broker keeps a key that was removed, so only its restart shows that it needs it no more.
        Kubelet.until("the user keys", () -> keys.size() == 1 || keyReloads(broker) > reloads);
    }

    private static long keyReloads(Pod broker) throws IOException {
        return broker.log("output.log")
                .lines()
                .filter(line -> line.contains("user keys reloaded"))
                .count();
    }

    private static void writeWithOther(Path file, List<String> values) throws IOException {
        Path other = Path.of(file + ".other");
        if (values.size() > 1) {
            if (!Files.exists(other)) {
                Files.copy(file, other, StandardCopyOption.COPY_ATTRIBUTES);
            }
            Files.writeString(other, values.get(1));
        } else {
            Files.delete(other);
        }
        Files.writeString(file, values.get(0));
    }

    private static Programs.Result produceAs(Pod pod, String user, String secret) {
        String credentials =
                "{\"credentials\": [{\"accessKey\": \"" + user + "\", \"secretKey\": \"" + secret + "\"}]}";
        pod.exec("bash", "-c", "umask 077; echo \"$0\" >/tmp/user.json", credentials)
                .succeed();
        return pod.exec(
                LAUNCHER,
                "produce",
                "outside",
                "signed",
                "--credentials=/tmp/user.json",
                "--tls-insecure",
                "--timeout=30s");
    }

    /** Argo CD runs the pre-upgrade hook before each sync. The first sync may install servers that cannot start. */
    @Test
    void preUpgradeHookPassesWithoutServersUnlessAGroupIsRemoved() throws Exception {
        List<Node> release = render("--set=groups={broker-a,broker-b}");
        assertThat(kubelet.runJob(release, "pharos-scale-in").succeed()).contains("nothing is installed yet");

        kubelet.store(release);

        kubelet.runJob(release, "pharos-scale-in").succeed();
        assertThat(kubelet.runJob(render(), "pharos-scale-in").fail()).contains("cannot list the broker groups");
    }

    @Test
    void stopHookEndsOnRequestAndOnUninstall() throws Exception {
        List<Node> release =
                render("--set-json=podSecurityContext={\"runAsUser\":1000650000,\"runAsGroup\":0,\"fsGroup\":0}");
        kubelet.store(release);
        Node template = Helm.find(release, "StatefulSet", "pharos-nameserver").at("spec.template");
        Pod alone = kubelet.create("pharos-nameserver-0", template);
        // An earlier container of this pod has left the file.
        alone.exec("touch", "/run/pharos/stop-now").succeed();
        alone.start();
        Kubelet.until("the start", () -> alone.passes("startupProbe"));
        List<String> hook = alone.container().texts("lifecycle.preStop.exec.command");
        Process waiting = alone.spawn(hook, "first-stop.log");
        Kubelet.until("the refusal", () -> !alone.log("run/stop-reason").isBlank());

        alone.exec("touch", "/run/pharos/stop-now").succeed();
        assertThat(Kubelet.exitCode(waiting)).isZero();

        alone.exec("rm", "/run/pharos/stop-now").succeed();
        kubelet.store(List.of());
        kubelet.delete(alone);
    }

    @Test
    void upgradeRepairsAGroupWhoseBrokersAllFail() throws Exception {
        options.add("--set=tls.secret=");
        List<Node> first = render();
        deploy(first);
        kubelet.runJob(first, "pharos-configure").succeed();
        Pod last = kubelet.pod("pharos-broker-a-2");
        last.exec(PHAROS, "produce", "orders", "hello", "--timeout=30s").succeed();
        for (Pod broker : kubelet.pods(Map.of("pharos.io/group", "broker-a"))) {
            // The pod outlives its container.
            Programs.kill(broker.process());
        }
        assertThat(last.passes("readinessProbe")).isFalse();

        deploy(render("--set=broker.memory=900Mi"));

        assertThat(kubelet.pod("pharos-broker-a-0")
                        .exec(PHAROS, "consume", "orders", "--count=1", "--idle=1m", "--timeout=30s")
                        .succeed())
                .contains("hello");
    }

    @Test
    void nameServerNamesTheRemedyForAPublicIpv6Address() throws Exception {
        String start = "POD_IP=2001:db8::7 exec timeout 3 /etc/pharos/scripts/start nameserver";
        Map<String, String> outputs =
                Map.of("fc00::/7", "podNetworks lacks this pod's address", "2001:db8::/56", "waiting until");
        for (var network : outputs.entrySet()) {
            List<Node> release = render("--set=podNetworks={10.0.0.0/8," + network.getKey() + "}");
            kubelet.store(release);
            Pod pod = kubelet.create(
                    "pharos-nameserver-0",
                    Helm.find(release, "StatefulSet", "pharos-nameserver").at("spec.template"));

            assertThat(Kubelet.exitCode(pod.spawn(List.of("bash", "-c", start), "start.log")))
                    .isNotZero();
            assertThat(pod.log("start.log")).contains(network.getValue());
        }
    }

    @Test
    void plaintextClusterIsUpgradedAndScaledUnderLoad() throws Exception {
        options.add("--set=tls.secret=");
        upgradeAndScale();
    }

    @Test
    void tlsClusterIsUpgradedAndScaledUnderLoad() throws Exception {
        upgradeAndScale();
    }

    private void upgradeAndScale() throws Exception {
        List<Node> first = render();
        deploy(first);
        kubelet.runJob(first, "pharos-configure").succeed();
        List<Pod> servers = kubelet.pods(Map.of());
        Pod client = kubelet.create(
                "client", Helm.find(first, "Job", "pharos-scale-in").at("spec.template"));
        var unused =
                client.spawn(List.of(PHAROS, "consume", "orders", "--group=billing", "--timeout=30s"), "received.log");
        Process producer = client.spawn(List.of("bash", "-c", PRODUCER, PHAROS), "producer.log");
        Kubelet.until("the load", () -> client.log("received.log").lines().count() > 20);

        List<String> outside = upgradeUnderGrpcLoad(render("--set=image.tag=2"));
        assertThat(servers).hasSize(6).noneMatch(pod -> pod.process().isAlive());
        assertDelivered(client, client.log("tmp/sent").lines().toList(), producer);
        assertThat(client.exec(PHAROS, "consume", "outside", "--group=outside", "--idle=10s", "--timeout=30s")
                        .succeed()
                        .lines())
                .containsAll(outside);
        LOG.info("upgrade verified grpcSends=[{}]", outside.size());

        addGroup();
        List<Node> last = render("--set=image.tag=2");
        assertThat(kubelet.runJob(last, "pharos-scale-in").succeed()).contains("broker-b is safe to stop.");
        deploy(last);
        inParallel(kubelet.pods(Map.of("pharos.io/group", "broker-b")), kubelet::delete);
        assertStopHookWaitsForAMissingReplica(Helm.find(last, "StatefulSet", "pharos-broker-a"));

        client.exec("touch", "/tmp/stop").succeed();
        assertThat(Kubelet.exitCode(producer))
                .as("%s", client.log("producer.log"))
                .isZero();
        assertDelivered(client, client.log("tmp/sent").lines().toList(), producer);

        kubelet.store(List.of());
        inParallel(
                kubelet.pods(Map.of()).stream()
                        .filter(pod -> !pod.equals(client))
                        .toList(),
                kubelet::delete);
    }

    private static void assertDelivered(Pod client, List<String> sent, Process producer) throws IOException {
        assertThat(producer.isAlive() || producer.exitValue() == 0)
                .as("%s", client.log("producer.log"))
                .isTrue();
        Kubelet.until(
                "all deliveries",
                () -> client.log("received.log").lines().toList().containsAll(sent));
    }

    /** Returns the bodies that Apache's gRPC client has sent through the Service. No send may fail. */
    private List<String> upgradeUnderGrpcLoad(List<Node> release) throws Exception {
        try (Lab lab = new Lab(ChartPodsTest.class);
                LoadBalancer balancer = new LoadBalancer(kubelet, Helm.find(release, "Service", "pharos-grpc"))) {
            String address = balancer.start();
            GrpcClient grpc = await().atMost(Kubelet.TIMEOUT)
                    .ignoreExceptions()
                    .until(
                            () -> {
                                GrpcClient started = new PopPeers(lab)
                                        .java(address, "-Daccess.key=shop", "-Dsecret.key=" + SHOP_SECRET);
                                started.send("outside", "0", "tag");
                                return started;
                            },
                            started -> true);
            AtomicBoolean done = new AtomicBoolean();
            Future<List<String>> sent = threads.submit(() -> sendUntil(done, grpc));
            assertThat(kubelet.runJob(release, "pharos-scale-in").succeed()).isEmpty();
            deploy(release);
            done.set(true);
            return sent.get();
        }
    }

    /** Without an API server, Helm cannot see which group is new, so the test fills that in. */
    private void addGroup() throws Exception {
        List<Node> release = Node.parse(template("--set=image.tag=2,groups={broker-a,broker-b}")
                .replace("ADDED_GROUPS, value: \"\"", "ADDED_GROUPS, value: broker-b")
                .replace("SOURCE_GROUP, value: \"\"", "SOURCE_GROUP, value: broker-a"));
        deploy(release);
        assertThat(kubelet.runJob(release, "pharos-configure").succeed()).contains("broker-b", "No changes.");
    }

    private static List<String> sendUntil(AtomicBoolean done, GrpcClient grpc) throws InterruptedException {
        List<String> sent = new ArrayList<>();
        while (!done.get()) {
            String body = Integer.toString(sent.size() + 1);
            grpc.send("outside", body, "tag");
            sent.add(body);
            Thread.sleep(200);
        }
        return sent;
    }

    private void assertConsoleServes(List<Node> release, Pod client) throws Exception {
        String addUser =
                "echo a-long-password | " + LAUNCHER + " console add-user alice --role operator --users /tmp/users";
        client.exec("bash", "-c", addUser).succeed();
        Files.writeString(kubelet.secret("console").resolve("users"), client.log("tmp/users"));
        Pod console = kubelet.create(
                "console", Helm.find(release, "Deployment", "pharos-console").at("spec.template"));
        console.start();
        kubelet.awaitReady(console);
        if (console.container().texts("command").contains("--cluster-users")) {
            assertThat(console.exec("curl", "-s", "-HX-Forwarded-User:shop", "http://127.0.0.1:8080/mq/api/session")
                            .succeed())
                    .contains("\"name\":\"shop\"", "\"clusterUser\":true");
        }
        kubelet.delete(console);
    }

    private void assertStopHookWaitsForAMissingReplica(Node set) throws Exception {
        Pod lost = kubelet.pod("pharos-broker-a-0");
        Pod evicted = kubelet.pod("pharos-broker-a-2");
        lost.kill();
        kubelet.delete(lost);
        Future<?> eviction = threads.submit(() -> {
            kubelet.delete(evicted);
            return null;
        });
        Kubelet.until("the refusal", () -> evicted.log("run/stop-reason").contains("needs 2 replicas in sync"));
        assertThat(evicted.process().isAlive()).isTrue();

        kubelet.create(lost.name, set.at("spec.template")).start();
        eviction.get();
        kubelet.rollOut(set);
    }

    private List<Node> render(String... further) {
        return Node.parse(template(further));
    }

    private String template(String... further) {
        return helm.release(
                        "template",
                        Stream.concat(options.stream(), Stream.of(further)).toArray(String[]::new))
                .succeed();
    }

    /** Kubernetes rolls out all StatefulSets at the same time. */
    private void deploy(List<Node> release) throws Exception {
        kubelet.store(release);
        inParallel(Helm.all(release, "StatefulSet"), kubelet::rollOut);
    }

    private interface Action<T> {
        void run(T item) throws Exception;
    }

    private <T> void inParallel(List<T> items, Action<T> action) throws Exception {
        CompletionService<T> results = new ExecutorCompletionService<>(threads);
        for (T item : items) {
            var unused = results.submit(() -> {
                action.run(item);
                return item;
            });
        }
        for (int i = 0; i < items.size(); i++) {
            results.take().get();
        }
    }
}

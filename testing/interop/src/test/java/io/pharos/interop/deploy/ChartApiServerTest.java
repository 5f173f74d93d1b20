package io.pharos.interop.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.suite.internal.Prerequisites;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Installs and upgrades the chart on a real API server. No controller runs, so the test reports the hooks' results. */
@Tag(Tags.INTEGRATION)
@Timeout(900)
class ChartApiServerTest {
    private static final String KUBECONFIG = """
            apiVersion: v1
            kind: Config
            clusters: [{name: test, cluster: {server: "https://127.0.0.1:%d", certificate-authority: certs/apiserver.crt}}]
            users: [{name: test, user: {token: "%s"}}]
            contexts: [{name: test, context: {cluster: test, user: test, namespace: mq}}]
            current-context: test
            """;
    private static final String SUCCEEDED = """
            {"status": {"startTime": "2030-01-01T00:00:00Z", "completionTime": "2030-01-01T00:00:01Z", "succeeded": 1,
              "conditions": [{"type": "SuccessCriteriaMet", "status": "True"}, {"type": "Complete", "status": "True"}]}}
            """;
    private static final String FAILED = """
            {"status": {"startTime": "2030-01-01T00:00:00Z", "failed": 1,
              "conditions": [{"type": "FailureTarget", "status": "True"}, {"type": "Failed", "status": "True"}]}}
            """;
    private static final String TWO_GROUPS = "--set=groups={broker-a,broker-b}";

    private final List<Process> servers = new ArrayList<>();
    private Helm helm;

    @BeforeEach
    void startApiServer() throws IOException {
        Prerequisites.requirePrograms(
                "the Helm chart on an API server", "helm", "kubectl", "kube-apiserver", "etcd", "openssl");
        Path home = Programs.directory("ChartApiServerTest");
        helm = new Helm(home);
        int port = TestPorts.reserve();
        String etcd = "http://127.0.0.1:" + TestPorts.reserve();
        String token = UUID.randomUUID().toString();
        Files.writeString(home.resolve("tokens.csv"), token + ",admin,admin,system:masters\n");
        Files.writeString(helm.kubeconfig(), KUBECONFIG.formatted(port, token));
        Programs.run("openssl", "genrsa", "-out", home + "/accounts.key", "2048")
                .succeed();
        start(
                "etcd",
                "--unsafe-no-fsync",
                "--listen-client-urls=" + etcd,
                "--advertise-client-urls=" + etcd,
                "--listen-peer-urls=http://127.0.0.1:" + TestPorts.reserve());
        start(
                "kube-apiserver",
                "--etcd-servers=" + etcd,
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                "--secure-port=" + port,
                "--endpoint-reconciler-type=none",
                "--cert-dir=certs",
                "--token-auth-file=tokens.csv",
                "--service-cluster-ip-range=10.0.0.0/24",
                "--service-account-issuer=test",
                "--service-account-key-file=accounts.key",
                "--service-account-signing-key-file=accounts.key");
        Kubelet.until("the API server", () -> kubectl("get", "--raw=/readyz").code() == 0);
        kubectl("create", "namespace", "mq").succeed();
        kubectl("label", "namespace", "mq", "pod-security.kubernetes.io/warn=restricted")
                .succeed();
    }

    private void start(String... command) throws IOException {
        servers.add(Programs.start(
                new ProcessBuilder(command).directory(helm.home().toFile()),
                helm.home().resolve(command[0] + ".log")));
    }

    @AfterEach
    void stop() {
        servers.forEach(Programs::kill);
    }

    @Test
    void installsScalesAndRefusesUnsafeChanges() throws IOException {
        String everything = Helm.SECURED
                + ",external.host=mq.test,grpc.serviceType=LoadBalancer,apply.file=topics:,apply.secret=apps,tier.url=s3://mq,tier.secret=s3,podAnnotations.team=mq";
        Path manifest = helm.home().resolve("all.yaml");
        Files.writeString(manifest, helm.release("template", everything).succeed());
        assertThat(kubectl(
                                "create",
                                "--dry-run=server",
                                "--validate=strict",
                                "--warnings-as-errors",
                                "-f",
                                manifest.toString())
                        .succeed())
                .contains("job.batch/pharos-configure", "deployment.apps/pharos-console");
        helm.release("install", Helm.SECURED).succeed();

        CompletableFuture<Programs.Result> interrupted = upgrade(TWO_GROUPS, "--set=image.tag=2");
        finishHook("pharos-scale-in", SUCCEEDED);
        finishHook("pharos-configure", FAILED);
        interrupted.join().fail();
        kubectl("delete", "job", "pharos-configure").succeed();

        CompletableFuture<Programs.Result> scaleOut = upgrade(TWO_GROUPS, "--set=image.tag=2");
        finishHook("pharos-scale-in", SUCCEEDED);
        assertThat(finishHook("pharos-configure", SUCCEEDED))
                .containsEntry("ADDED_GROUPS", "broker-b")
                .containsEntry("SOURCE_GROUP", "broker-a");
        scaleOut.join().succeed();
        assertThat(statefulSets()).contains("pharos-broker-b");
        assertThat(upgrade(TWO_GROUPS, "--dry-run=server").join().succeed()).doesNotContain("pharos-configure");

        assertThat(upgrade(TWO_GROUPS, "--set=replicas=5,tls.secret=").join().fail())
                .contains("tls is on in this release");
        assertThat(upgrade("--set=replicas=1").join().fail()).contains("replicas cannot change from 3 to 1");
        assertThat(upgrade("--set=groups={broker-c}").join().fail()).contains("would remove every existing group");

        CompletableFuture<Programs.Result> undrained = upgrade();
        assertThat(finishHook("pharos-scale-in", FAILED))
                .containsEntry("INSTALLED_GROUPS", "broker-a broker-b")
                .containsEntry("KEPT_GROUPS", "broker-a");
        undrained.join().fail();
        assertThat(statefulSets()).contains("pharos-broker-b");

        kubectl("delete", "job", "pharos-scale-in").succeed();
        CompletableFuture<Programs.Result> drained = upgrade();
        finishHook("pharos-scale-in", SUCCEEDED);
        drained.join().succeed();
        assertThat(statefulSets()).contains("pharos-broker-a").doesNotContain("pharos-broker-b");

        helm.release("upgrade", Helm.SECURED, "--no-hooks", "--set=image.tag=20261225")
                .succeed();
        helm.run("upgrade", "pharos", Helm.CHART, "--namespace=mq", "--no-hooks", "--reuse-values")
                .succeed();
        assertThat(kubectl("get", "statefulset", "pharos-broker-a", "--output=yaml")
                        .succeed())
                .contains("image: pharos:20261225\n");

        assertNodePortsFollowTheValues();

        helm.run("uninstall", "pharos").succeed();
        assertThat(statefulSets()).isEmpty();
        assertThat(nodePorts()).isEmpty();
    }

    /** Opens the running release to the outside, and adds a group. */
    private void assertNodePortsFollowTheValues() {
        // The values of the first release, which --reuse-values keeps, have no default for the name servers' port.
        String outside = "--set=external.host=mq.test,external.nameServerPort=null";
        upgrade(outside, "--no-hooks").join().succeed();
        List<String> opened = List.of(
                "pharos-broker-a-0 10911 30911",
                "pharos-broker-a-1 10911 30912",
                "pharos-broker-a-2 10911 30913",
                "pharos-nameserver-0 9877 9878 30876 30879",
                "pharos-nameserver-1 9877 9878 30877 30880",
                "pharos-nameserver-2 9877 9878 30878 30881");
        assertThat(nodePorts()).isEqualTo(opened);
        assertThat(kubectl("get", "configmap", "pharos-conf", "--output=yaml").succeed())
                .contains(":9878=mq.test:30879");

        assertThat(upgrade(outside, TWO_GROUPS, "--no-hooks", "--set=external.brokerPorts.broker-b=30913")
                        .join()
                        .fail())
                .contains("gives pharos-broker-b-0 a node port of pharos-broker-a-2");
        assertThat(statefulSets()).doesNotContain("pharos-broker-b");

        upgrade(outside, TWO_GROUPS, "--no-hooks", "--set=external.brokerPorts.broker-b=30914")
                .join()
                .succeed();
        assertThat(nodePorts()).hasSize(9).containsAll(opened).contains("pharos-broker-b-2 10911 30916");
    }

    /** For each Service with node ports: the pod that it selects, the pod's ports, and the node ports that were assigned. */
    private List<String> nodePorts() {
        String format =
                "{range .items[?(@.spec.type=='NodePort')]}{.spec.selector.statefulset\\.kubernetes\\.io/pod-name}"
                        + " {.spec.ports[*].targetPort} {.spec.ports[*].nodePort}{'\\n'}{end}";
        return kubectl("get", "services", "--output=jsonpath=" + format)
                .succeed()
                .lines()
                .toList();
    }

    private CompletableFuture<Programs.Result> upgrade(String... options) {
        String[] all =
                Stream.concat(Stream.of(Helm.SECURED), Stream.of(options)).toArray(String[]::new);
        return CompletableFuture.supplyAsync(() -> helm.release("upgrade", all));
    }

    /** Waits for a hook's job, sets its status, and returns its environment. */
    private Map<String, String> finishHook(String job, String status) {
        Kubelet.until(job, () -> kubectl("get", "job", job).code() == 0);
        Node found = Node.parse(kubectl("get", "job", job, "--output=yaml").succeed())
                .get(0);
        kubectl("patch", "job", job, "--subresource=status", "--type=merge", "--patch", status)
                .succeed();
        return found.list("spec.template.spec.containers.0.env").stream()
                .collect(Collectors.toMap(variable -> variable.text("name"), variable -> variable.text("value")));
    }

    private String statefulSets() {
        return kubectl("get", "statefulsets", "--output=name").succeed();
    }

    private Programs.Result kubectl(String... arguments) {
        ProcessBuilder builder = new ProcessBuilder(
                "kubectl",
                "--kubeconfig=" + helm.kubeconfig(),
                "--cache-dir=" + helm.home().resolve("cache"));
        builder.command().addAll(List.of(arguments));
        return Programs.run(builder);
    }
}

package io.pharos.interop.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.suite.internal.Prerequisites;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What Helm renders without an API server. */
@Tag(Tags.INTEGRATION)
class ChartTest {
    private Helm helm;

    @BeforeEach
    void findHelm(@TempDir Path home) {
        Prerequisites.requirePrograms("the Helm chart", "helm");
        helm = new Helm(home);
    }

    @Test
    void passesLint() {
        assertThat(helm.run("lint", "--strict", Helm.CHART, Helm.IMAGE, Helm.SECURED)
                        .succeed())
                .contains("0 chart(s) failed");
    }

    @Test
    void addingAGroupRestartsNoServer() {
        List<Node> before = Helm.all(helm.render(), "StatefulSet");

        assertThat(Helm.all(helm.render("--set=groups={broker-a,broker-b}"), "StatefulSet"))
                .hasSize(3)
                .containsAll(before);
    }

    @Test
    void brokerSettingRestartsOnlyBrokers() {
        List<Node> before = helm.render();
        List<Node> after = helm.render("--set-json=broker.config={\"maxMessageSize\":8000000}");

        assertThat(after)
                .contains(Helm.find(before, "StatefulSet", "pharos-nameserver"))
                .doesNotContain(Helm.find(before, "StatefulSet", "pharos-broker-a"));
        assertThat(Helm.find(after, "ConfigMap", "pharos-conf").map("data").get("broker.conf"))
                .contains("\nmaxMessageSize=8000000");
    }

    /** A values file, like {@code --reuse-values}, makes every number a float. */
    @Test
    void numericTagStaysAsGiven() throws IOException {
        Path values =
                Files.writeString(helm.home().resolve("values.yaml"), "image: {repository: pharos, tag: 20261225}");

        assertThat(helm.run("template", Helm.CHART, "--values=" + values).succeed())
                .contains("\"pharos:20261225\"")
                .doesNotContain("e+07");
    }

    @Test
    void valuesOfAnOlderChartStillRender() {
        assertThat(
                        helm.render(
                                "--set=external=null,http=null,tier=null,podAnnotations=null,podSecurityContext=null,serviceAccountName=null"))
                .isEqualTo(helm.render());
    }

    @Test
    void httpApiIsOffUntilItIsEnabled() {
        List<Node> release = helm.render("--set=http.enabled=true");

        assertThat(helm.render().toString()).doesNotContain("8082");
        assertThat(Helm.find(release, "Service", "pharos-http").text("spec.ports.0.targetPort"))
                .isEqualTo("http-api");
        assertThat(Helm.find(release, "StatefulSet", "pharos-broker-a").toString())
                .contains("name=http-api, containerPort=8082");
        assertThat(Helm.find(release, "ConfigMap", "pharos-conf").map("data").get("broker.conf"))
                .contains("\nhttpServerPort=8082");
    }

    @Test
    void rolloutWaitsForDnsCachesWithoutMinReadySeconds() {
        assertThat(Helm.all(helm.render(), "StatefulSet"))
                .extracting(set -> set.text("spec.template.spec.containers.0.readinessProbe.initialDelaySeconds"))
                .containsExactly("30", "30");
    }

    @Test
    void eachPodGetsTheNodePortThatItAdvertises() {
        List<Node> release = helm.render(Helm.SECURED, "--set=external.host=mq.test");

        assertThat(Helm.find(release, "Service", "pharos-broker-a-2-external").text("spec.ports.0.nodePort"))
                .isEqualTo("30913");
        assertThat(Helm.find(release, "StatefulSet", "pharos-broker-a").toString())
                .contains("mq.test", "30911");
        assertThat(Helm.find(release, "Service", "pharos-nameserver-1-external").toString())
                .contains("port=9877, nodePort=30877", "port=9878, nodePort=30880");
        assertThat(Helm.find(release, "ConfigMap", "pharos-conf").map("data").get("nameserver.conf"))
                .contains("networkListeners=outside=9877", ":9878=mq.test:30880;outside/pharos-nameserver-2.");
    }

    @Test
    void eachGroupHasItsOwnTier() {
        List<Node> release = helm.render(
                "--set=groups={old,new},tier.url=s3://mq/prod/,tier.groupUrls.old=s3://mq/first,tier.secret=s3");

        assertThat(Helm.find(release, "StatefulSet", "pharos-new").toString())
                .contains("s3://mq/prod/new", "/etc/pharos/tier", "secretName=s3");
        assertThat(Helm.find(release, "StatefulSet", "pharos-old").toString()).contains("s3://mq/first");
        assertThat(Helm.find(release, "ConfigMap", "pharos-conf").map("data").get("broker.conf"))
                .contains("tieredS3CredentialsFile=/etc/pharos/tier/credentials");
        assertThat(release).contains(Helm.find(helm.render(), "StatefulSet", "pharos-nameserver"));
    }

    @Test
    void secondRegionSharesTheNameServersAndKeepsItsOwnControllers() {
        String broker = Helm.find(
                        helm.render(
                                "--set=mirror.region=west,mirror.standby=true,mirror.nameServers={e0:9876,e1:9876}"),
                        "ConfigMap",
                        "pharos-conf")
                .map("data")
                .get("broker.conf");

        assertThat(broker.lines())
                .contains("mirrorRegion=west", "mirrorStandby=true")
                .anyMatch(line -> line.matches("namesrvAddr=pharos-nameserver-0.*:9876;e0:9876;e1:9876"))
                .anyMatch(line -> line.startsWith("haAllow=10.0.0.0/8"))
                .noneMatch(line -> line.startsWith("controllerAddr=") && line.contains("e0"));
    }

    @Test
    void platformCanAssignTheUserAndAnnotateEveryPod() {
        List<Node> release = helm.render(
                Helm.SECURED,
                "--set=podSecurityContext.runAsNonRoot=true,podAnnotations.team=mq,serviceAccountName=mq");

        assertThat(release)
                .filteredOn(object -> object.at("spec.template").exists())
                .hasSize(5)
                .allSatisfy(object -> {
                    assertThat(object.map("spec.template.spec.securityContext")).containsOnlyKeys("runAsNonRoot");
                    assertThat(object.map("spec.template.metadata.annotations")).containsEntry("team", "mq");
                    assertThat(object.text("spec.template.spec.serviceAccountName"))
                            .isEqualTo("mq");
                });
    }

    @Test
    void consoleOfTheGuideTrustsOnlyTheProxyInItsPod() throws IOException {
        String guide = Files.readString(Path.of("../../docs/cluster/kubernetes.md"));
        Path values = Files.writeString(
                helm.home().resolve("values.yaml"), guide.split("```yaml|```(?=\\s+The console then)", -1)[1]);

        List<Node> release = helm.render("--set=auth.secret=auth", "--values=" + values);

        Node pod = Helm.find(release, "Deployment", "pharos-console").at("spec.template.spec");
        assertThat(pod.texts("containers.0.command"))
                .contains(
                        "--cluster-users",
                        "--proxy=127.0.0.1",
                        "--proxy-header=X-Forwarded-Email",
                        "--path-prefix=/pharos");
        assertThat(pod.text("containers.1.name")).isEqualTo("proxy");
        assertThat(pod.text("containers.1.securityContext.allowPrivilegeEscalation"))
                .isEqualTo("false");
        assertThat(Helm.find(release, "Service", "pharos-console").text("spec.ports.1.port"))
                .isEqualTo("4180");
    }

    @Test
    void pushRunsWithTheFileOfItsSecret() {
        assertThat(helm.render("--set=push=null").toString()).doesNotContain("pharos-push");

        List<Node> release = helm.render("--set=auth.secret=auth,push.secret=hooks");

        Node deployment = Helm.find(release, "Deployment", "pharos-push");
        assertThat(deployment.text("spec.replicas")).isEqualTo("2");
        Node pod = deployment.at("spec.template.spec");
        assertThat(pod.text("volumes.0.secret.secretName")).isEqualTo("hooks");
        assertThat(pod.texts("containers.0.command"))
                .contains("push", "--config=" + pod.text("containers.0.volumeMounts.0.mountPath") + "/push.yaml");
    }

    @Test
    void teamLoginsNeedNoUsersFile() {
        List<Node> release = helm.render("--set=auth.secret=auth,console.clusterUsers=true,console.proxy=null");

        assertThat(Helm.find(release, "Deployment", "pharos-console").toString())
                .contains("--cluster-users")
                .doesNotContain("/etc/pharos/console", "--proxy");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            replicas=2                                           | replicas
            broker.memroy=1Gi                                    | memroy
            image.repository=                                    | image.repository is required
            replicas=1,groups={a,b}                              | list one group
            groups={a,b},broker.config.tieredStoreUrl=s3://mq/a  | each group needs its own tiered storage
            external.host=h                                      | needs auth.secret
            auth.secret=a,external.host=h,external.brokerPorts=null | node ports for the group broker-a
            auth.secret=a,external.host=h,external.nameServerPort=30908 | gives pharos-broker-a-0 a node port of pharos-nameserver-0
            console.clusterUsers=true                            | needs auth.secret
            console.proxy.addresses={10.0.0.4}                   | needs console.usersSecret or console.clusterUsers
            groups={nameserver}                                  | give the group another one
            groups={a-name-that-is-too-long-for-the-labels-of-a-pod} | more than 52 characters
            """)
    void invalidValuesAreRefused(String values, String error) {
        assertThat(helm.release("template", "--set=" + values).fail()).contains(error);
    }
}

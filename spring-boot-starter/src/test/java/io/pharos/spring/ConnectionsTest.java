package io.pharos.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.PharosAdmin;
import io.pharos.admin.internal.access.AccessAdmin;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.TopicRoutes;
import io.pharos.admin.internal.group.GroupAdmin;
import io.pharos.admin.internal.group.LaneAdmin;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.admin.internal.topic.TopicChange;
import io.pharos.base.Clock;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.internal.access.AclAction;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.testcluster.BrokerNode;
import io.pharos.testcluster.Settings;
import io.pharos.testcluster.TestCluster;
import io.pharos.testkit.TestCertificate;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** The second cluster requires mutual TLS and signatures. */
class ConnectionsTest extends StarterFixture {
    private static final String SECRET = "a-long-enough-secret";

    @TempDir
    private Path directory;

    private TestCluster cluster;
    private TestCertificate certificate;

    @BeforeEach
    void prepare() throws Exception {
        cluster = TestCluster.local(directory).master("broker-a").build();
        certificate = TestCertificate.create(directory, "server");
    }

    @AfterEach
    void stopServers() {
        cluster.close();
    }

    private void startSecondCluster() throws Exception {
        Path credentials = Files.writeString(
                directory.resolve("credentials.json"),
                "{\"credentials\":[{\"accessKey\":\"app\",\"secretKey\":\"" + SECRET + "\"}]}");
        Files.setPosixFilePermissions(credentials, PosixFilePermissions.fromString("rw-------"));
        Map<String, String> common = new HashMap<>(Map.of(
                "clientSigned", "true",
                "credentialsFile", credentials.toString(),
                "peerAccessKey", "app"));
        common.putAll(Map.of(
                "tls.enable", "true",
                "tls.server.mode", "enforcing",
                "tls.server.need.client.auth", "require",
                "tls.server.certPath", certificate.certificate().toString(),
                "tls.server.keyPath", certificate.key().toString(),
                "tls.server.trustCertPath", certificate.certificate().toString(),
                "tls.client.certPath", certificate.certificate().toString(),
                "tls.client.keyPath", certificate.key().toString()));
        startServers(common, Map.of());
    }

    private void startServers(Map<String, String> shared, Map<String, String> ofBroker) throws Exception {
        cluster.nameServer(1).start(Settings.of(shared));
        BrokerNode broker = cluster.group("broker-a").replica(1);
        broker.set(Settings.of(shared));
        broker.start(Settings.of(ofBroker));
    }

    private static SslBundle bundleOf(TestCertificate own) {
        PemSslStoreDetails trust =
                PemSslStoreDetails.forCertificate(own.certificate().toUri().toString());
        return SslBundle.of(
                new PemSslStoreBundle(trust.withPrivateKey(own.key().toUri().toString()), trust));
    }

    static class Bridge {
        final List<String> seen = new CopyOnWriteArrayList<>();

        @PharosListener(topics = "${topic}", group = "${group}")
        void local(String text) {
            seen.add("local " + text);
        }

        @PharosListener(topics = "${topic}", group = "${group}", connection = "audit")
        void remote(String text) {
            seen.add("remote " + text);
        }
    }

    @Test
    void secondClusterJoinsOnceItIsUpAndItsBundleIsRenewed() throws Exception {
        DefaultSslBundleRegistry bundles =
                new DefaultSslBundleRegistry("audit", bundleOf(TestCertificate.create(directory, "other")));
        ApplicationContextRunner bridge = application
                .withBean(SslBundles.class, () -> bundles)
                .withBean(Bridge.class)
                .withBean(
                        DeclaredTopic.class,
                        () -> DeclaredTopic.named(topic).withQueues(2).withConnection("audit"))
                .withPropertyValues(
                        "pharos.listener.missing-topics-fatal=true",
                        "pharos.connections.audit.name-server=" + cluster.namesrvAddr(),
                        "pharos.connections.audit.ssl-bundle=audit",
                        "pharos.connections.audit.access-key=app",
                        "pharos.connections.audit.secret-key=" + SECRET);
        bridge.run(context -> assertThat(context).getFailure().hasMessageContaining("pharos.fail-fast=false"));

        bridge.withPropertyValues("pharos.fail-fast=false").run(context -> {
            HealthIndicator indicator = context.getBean(HealthIndicator.class);
            PharosConnections connections = context.getBean(PharosConnections.class);
            List<String> seen = context.getBean(Bridge.class).seen;
            assertThat(context.getBean(PharosListenerRegistry.class).groups()).containsExactly("audit/" + group, group);
            send("a");
            await().until(() -> seen.contains("local a"));

            startSecondCluster();
            assertThat(indicator.health().getDetails().get("error")).asString().startsWith("connection [audit]");
            bundles.updateBundle("audit", bundleOf(certificate));
            await().until(() -> indicator.health().getStatus().equals(Status.UP));
            connections.template("audit").send(topic, "b");

            await().untilAsserted(() -> assertThat(seen).containsExactly("local a", "remote b"));
            assertThat(connections.admin("audit").topics().describe(topic).queues())
                    .hasSize(2);
        });
    }

    @Test
    void onlyAConnectionToTheDefaultClusterInheritsItsSecurity() throws Exception {
        startSecondCluster();
        application
                .withBean(SslBundles.class, () -> new DefaultSslBundleRegistry("mq", bundleOf(certificate)))
                .withPropertyValues(
                        "pharos.name-server=" + cluster.namesrvAddr(),
                        "pharos.ssl-bundle=mq",
                        "pharos.access-key=app",
                        "pharos.secret-key=" + SECRET,
                        "pharos.connections.same.namespace=other",
                        "pharos.connections.stranger.access-key=stranger",
                        "pharos.connections.stranger.secret-key=" + SECRET,
                        "pharos.connections.far.name-server=" + cluster.namesrvAddr(),
                        "pharos.connections.far.ssl-bundle=mq")
                .run(context -> {
                    PharosConnections connections = context.getBean(PharosConnections.class);
                    await().ignoreExceptions()
                            .until(() ->
                                    !connections.client("").queues("TBW102").isEmpty());

                    connections.template("same").send(topic, "x");

                    assertThat(connections.admin("").topics().list()).contains("other%" + topic);
                    for (String refused : List.of("stranger", "far")) {
                        assertThatThrownBy(() -> connections.client(refused).checkConnection(List.of()))
                                .hasMessageContaining("code 16");
                    }
                });
    }

    @Test
    void declarationsNeedRightsOnlyOnTheirOwnNames() throws Exception {
        startServers(
                Map.of(),
                Map.of(
                        "authenticationEnabled",
                        "true",
                        "authorizationEnabled",
                        "true",
                        "initAuthenticationUser",
                        "{\"username\":\"root\",\"password\":\"" + SECRET + "\"}"));
        try (AdminClient root = new AdminClient(
                new AdminConfig(List.of(cluster.namesrvAddr()), TIMEOUT, null, new Credential("root", SECRET)),
                Clock.system())) {
            AccessAdmin users = new AccessAdmin(root);
            await().ignoreExceptions()
                    .until(() -> !users.users(Scope.ALL).value().isEmpty());
            Map.of("owner", AclAction.ALL, "reader", AclAction.SUB).forEach((user, action) -> {
                users.create(Scope.ALL, user, SECRET, false);
                users.put(
                        Scope.ALL,
                        user,
                        List.of(AclEntry.allow("Topic:topic-*", action), AclEntry.allow("Group:group-*", action)));
            });
        }
        ApplicationContextRunner team = application
                .withBean(DeclaredTopic.class, () -> DeclaredTopic.named(topic).withQueues(2))
                .withBean(DeclaredGroup.class, () -> DeclaredGroup.named(group).withOrder())
                .withPropertyValues("pharos.name-server=" + cluster.namesrvAddr(), "pharos.secret-key=" + SECRET);

        team.withPropertyValues("pharos.access-key=owner").run(context -> {
            PharosAdmin admin = context.getBean(PharosConnections.class).admin("");
            assertThat(admin.topics().describe(topic).queues()).hasSize(2);
            assertThat(admin.groups().isOrdered(group)).isTrue();
            assertThatThrownBy(() -> admin.groups().describe("foreign")).hasMessageContaining("no permission");
            assertThatThrownBy(admin::brokers).hasMessageContaining("no permission");
        });
        team.withPropertyValues("pharos.access-key=reader")
                .run(context -> assertThat(context).hasNotFailed());
    }

    static class Reader {
        @PharosListener(topics = "${topic}", group = "${group}")
        void on(String text) {}
    }

    @Test
    void teamAndConsumerKeepAnOperatorsChangesWithRightsOnlyOnTheirOwnNames() throws Exception {
        startServers(
                Map.of(),
                Map.of(
                        "authenticationEnabled", "true",
                        "authorizationEnabled", "true",
                        "initAuthenticationUser", "{\"username\":\"root\",\"password\":\"" + SECRET + "\"}"));
        try (AdminClient root = new AdminClient(
                new AdminConfig(List.of(cluster.namesrvAddr()), TIMEOUT, null, new Credential("root", SECRET)),
                Clock.system())) {
            AccessAdmin users = new AccessAdmin(root);
            await().ignoreExceptions()
                    .until(() -> !users.users(Scope.ALL).value().isEmpty());
            Map.of("owner", AclAction.ALL, "reader", AclAction.SUB).forEach((user, action) -> {
                users.create(Scope.ALL, user, SECRET, false);
                users.put(
                        Scope.ALL,
                        user,
                        List.of(AclEntry.allow("Topic:topic-*", action), AclEntry.allow("Group:group-*", action)));
            });
            DeclaredGroup lane = DeclaredGroup.named(group).asLaneOf(group + "-base", 5);
            ApplicationContextRunner team = application
                    .withBean(DeclaredTopic.class, () -> DeclaredTopic.named(topic))
                    .withPropertyValues("pharos.name-server=" + cluster.namesrvAddr(), "pharos.secret-key=" + SECRET);
            ApplicationContextRunner owner = team.withPropertyValues("pharos.access-key=owner");
            ApplicationContextRunner reader = team.withBean(DeclaredGroup.class, () -> lane)
                    .withBean(Reader.class)
                    .withPropertyValues("pharos.access-key=reader", "pharos.admin.auto-create=false");
            owner.run(context -> assertThat(context).hasNotFailed());
            reader.run(context -> assertThat(context).getFailure().hasMessageContaining("lane.of"));

            GroupAdmin groups = new GroupAdmin(root);
            groups.create(Scope.ALL, group + "-base", null, Map.of());
            groups.create(Scope.ALL, group, null, lane.attributes());
            BrokerClient broker = Roster.read(root).brokers().get(0);
            reader.run(context ->
                    await().until(() -> new TopicRoutes(root).listsIn(cluster.namesrvAddr(), null, "%RETRY%" + group)));
            new LaneAdmin(root).promote(Scope.ALL, group);
            new TopicAdmin(root).update(Scope.ALL, topic, new TopicChange(2, 2, null, null, Map.of()));

            reader.run(context -> assertThat(context).hasNotFailed());
            owner.withBean(DeclaredGroup.class, () -> lane)
                    .run(context -> assertThat(context).hasNotFailed());
            assertThat(broker.groups().get(group).attributes()).isEmpty();
            assertThat(broker.topics().get(topic).readQueues()).isEqualTo(2);
        }
    }

    @Test
    void twoConnectionsToOneClusterCannotShareAGroup() {
        application
                .withBean(Bridge.class)
                .withPropertyValues(
                        "pharos.connections.audit.access-key=app", "pharos.connections.audit.secret-key=" + SECRET)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("give each its own group"));
    }
}

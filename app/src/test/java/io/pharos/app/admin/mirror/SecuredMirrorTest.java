package io.pharos.app.admin.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.app.fixture.RegionRig;
import io.pharos.app.fixture.ReplicaRig;
import io.pharos.client.PharosClient;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.protocol.auth.Credential;
import io.pharos.remoting.TlsClientConfig;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two regions with users and TLS, and without {@code haAllow}. A user's secret is its name and {@code -secret}. */
@Timeout(300)
@Tag(Tags.INTEGRATION)
class SecuredMirrorTest {
    @TempDir
    private Path directory;

    private RegionRig rig;
    private TestCertificate certificate;

    @BeforeEach
    void start() throws Exception {
        certificate = TestCertificate.create(directory, "localhost");
        Map<String, String> servers = Map.of(
                "authenticationEnabled",
                "true",
                "innerClientAuthenticationCredentials",
                credential("servers"),
                "tls.server.mode",
                "enforcing",
                "tls.server.certPath",
                certificate.certificate().toString(),
                "tls.server.keyPath",
                certificate.key().toString(),
                "tls.enable",
                "true",
                "tls.client.authServer",
                "true",
                "tls.client.trustCertPath",
                certificate.certificate().toString());
        Stream<String> brokers = Stream.of(
                "haAllow=",
                "authorizationEnabled=true",
                "initAuthenticationUser={\"username\":\"admin\",\"password\":\"admin-secret\"}",
                "userKeyFile=" + secretFile("users.key", Base64.getEncoder().encodeToString(new byte[32])));
        rig = new RegionRig(
                directory,
                servers,
                Stream.concat(servers.entrySet().stream().map(Object::toString), brokers)
                        .toArray(String[]::new));
        for (ReplicaRig region : List.of(rig.east, rig.west)) {
            region.connectWith(tls(), new Credential("servers", "servers-secret"));
        }
        signAs("admin");
        rig.startAll();
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    private TlsClientConfig tls() {
        return TlsClientConfig.trusting(certificate.certificate());
    }

    private static String credential(String user) {
        return "{\"accessKey\":\"" + user + "\",\"secretKey\":\"" + user + "-secret\"}";
    }

    private Path secretFile(String name, String content) throws IOException {
        return Files.setPosixFilePermissions(
                Files.writeString(directory.resolve(name), content), PosixFilePermissions.fromString("rw-------"));
    }

    private void signAs(String user) throws IOException {
        rig.useOptions("--tls-ca " + certificate.certificate() + " --credentials "
                + secretFile(user + ".json", "{\"credentials\":[" + credential(user) + "]}"));
    }

    private void createUser(String name, String rights) throws IOException {
        rig.ok("user create " + name + " --secret-file " + secretFile(name, name + "-secret"));
        rig.ok("acl grant " + name + " " + rights);
    }

    @Test
    void rightsHoldThroughSwitchPromotionAndRecovery() throws Exception {
        rig.ok("topic create orders --queues 1");
        createUser("shop", "Pub Topic:orders");
        createUser("oncall", "Get,List,Update Cluster:DefaultCluster");
        switchWhileShopSends();

        rig.awaitCopied(rig.west, rig.east);
        rig.east.stop(1);
        rig.east.stop(2);
        rig.ok("produce orders confidential");
        rig.stop(rig.west);
        rig.start(rig.east);
        signAs("servers");
        rig.eventually("mirror promote east --yes");
        rig.west.startNameServers();
        rig.start(rig.west);
        rig.awaitCopied(rig.east, rig.west);

        signAs("oncall");
        assertThat(rig.expect(1, "mirror recover broker-a")).contains("Topic:*").doesNotContain("confidential");
        signAs("admin");
        rig.ok("acl grant oncall Get Topic:*");
        signAs("oncall");
        assertThat(rig.eventually("mirror recover broker-a")).contains("confidential");
        signAs("admin");
        assertThat(rig.ok("mirror recover broker-a --resend")).contains("Sent 1 messages.");
        rig.east.awaitMessagesEverywhere(List.of("before", "after", "confidential"));
    }

    @Test
    void standbyThatAdmitsOtherCallersIsReportedAndRefused() throws Exception {
        createUser("shop", "Pub Topic:orders");
        await().untilAsserted(() -> assertThat(rig.ok("user list")).doesNotContain("initAuthenticationUser"));
        rig.awaitCopied(rig.east, rig.west);
        rig.west.stop(1);
        rig.west.start(1, "authenticationEnabled=false", "authorizationEnabled=false", "allowWeakerAccess=true");
        awaitRefusal("admits callers that its master denies, because it has authenticationEnabled=false");

        rig.west.stop(1);
        rig.west.start(1, "userKeyFile=" + secretFile("other.key", "B".repeat(42) + "A="));
        awaitRefusal("a secret that this broker cannot decrypt");
        signAs("servers");
        awaitRefusal("cannot decrypt the secrets of 2 users");

        rig.west.stop(2);
        rig.stop(rig.east);
        assertThat(rig.eventually("mirror promote west --dry-run")).contains("cannot decrypt the secrets of 2 users");
        rig.west.stop(1);
        rig.west.start(1, "accessReportOnly=true");
        assertThat(rig.eventually("mirror promote west --dry-run")).contains("has users, but does not require them");
    }

    private void awaitRefusal(String problem) {
        for (String command : List.of("mirror switch --to west --dry-run", "doctor")) {
            await().untilAsserted(() -> assertThat(rig.expect(1, command)).contains(problem));
        }
    }

    private void switchWhileShopSends() throws IOException {
        try (PharosClient client = PharosClient.builder(rig.nameServers())
                .tls(tls())
                .credentials("shop", "shop-secret")
                .requestTimeout(Duration.ofMinutes(1))
                .connect()) {
            Producer producer =
                    client.producer().sendTimeout(Duration.ofMinutes(1)).start();
            producer.send(Message.of("orders", "before"));
            signAs("shop");
            assertThat(rig.expect(1, "mirror switch --to west"))
                    .contains("no replica of broker-a could be read", "code 16");
            signAs("oncall");
            rig.eventually("mirror switch --to west");
            producer.send(Message.of("orders", "after"));
        }
        signAs("admin");
    }
}

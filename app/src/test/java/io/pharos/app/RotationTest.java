package io.pharos.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.base.Clock;
import io.pharos.client.PharosClient;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.broker.GetBrokerRuntimeInfo;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.namesrv.BrokerHeartbeat;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestCertificate;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The procedures of docs/security/rotation.md, with the files that the page shows. */
@Tag(Tags.INTEGRATION)
class RotationTest {
    private static final String ADMIN =
            "{\"credentials\": [{\"accessKey\": \"admin\", \"secretKey\": \"admin-secret\"}]}";

    @TempDir
    private Path directory;

    private final List<String> sent = new ArrayList<>();
    private ReplicaRig rig;

    private List<String> steps(String language) throws IOException {
        List<String> blocks = Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(Path.of("../docs/security/rotation.md")))
                .results()
                .map(block -> block.group(1).strip().replace("/etc/pharos", directory.toString()))
                .toList();
        assertThat(blocks).hasSize(3);
        return blocks;
    }

    private Path write(String name, String text) throws IOException {
        Path partial = Files.writeString(directory.resolve("partial"), text);
        Files.setPosixFilePermissions(partial, PosixFilePermissions.fromString("rw-------"));
        return Files.move(partial, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Machine 0 is the name server. */
    private Path writeCredentials(int machine, String text) throws IOException {
        return write("credentials" + machine, text);
    }

    private void startCluster() throws Exception {
        String first = steps("json").get(2).replace("NEW", "OLD");
        write("users.key", "A".repeat(44));
        write("users-2.key", "B".repeat(44));
        rig = new ReplicaRig(
                directory,
                1,
                Map.of(
                        "authenticationEnabled", "true",
                        "peerAccessKey", "servers",
                        "credentialsFile", writeCredentials(0, first).toString()),
                "authenticationEnabled=true",
                "peerAccessKey=servers",
                "metricsPort=0",
                "initAuthenticationUser={\"username\":\"admin\",\"password\":\"admin-secret\"}",
                "userKeyFile=" + directory.resolve("users.key"));
        rig.signWith(new Credential("admin", "admin-secret"));
        for (int machine = 1; machine <= 3; machine++) {
            writeCredentials(machine, first);
            start(machine, "");
        }
        String signed = " --credentials " + write("admin.json", ADMIN);
        rig.awaitOutput("user create shop --secret-file " + write("shop", "shop-secret") + signed, " ok ");
        rig.awaitOutput("topic create " + ReplicaRig.TOPIC + " --queues 1" + signed, " ok ");
    }

    private void start(int machine, String settings) throws Exception {
        String credentials = "credentialsFile=" + directory.resolve("credentials" + machine);
        rig.start(
                machine,
                Stream.concat(Stream.of(credentials), settings.lines().map(String::strip))
                        .toArray(String[]::new));
        if (machine > 1 || !sent.isEmpty()) {
            rig.awaitHealthy();
        }
    }

    private void send(Producer producer) {
        String name = "m" + sent.size();
        producer.send(Message.of(ReplicaRig.TOPIC, name));
        sent.add(name);
    }

    private boolean accepts(int machine, String secret) {
        String address =
                machine == 0 ? rig.nameServer(1) : rig.broker(machine).ref().address();
        try (AdminClient probe = new AdminClient(
                new AdminConfig(List.of(address), Duration.ofMinutes(1), null, new Credential("servers", secret)),
                Clock.system())) {
            Request request = machine == 0 ? new BrokerHeartbeat("c", "probe:1", "probe") : new GetBrokerRuntimeInfo();
            return probe.call(address, request, ResponseCode.NO_PERMISSION).code() == ResponseCode.SUCCESS;
        }
    }

    @Test
    void secretAndUserKeyChangeWithoutAFailedSend() throws Exception {
        startCluster();
        try (ReplicaRig running = rig;
                PharosClient client = PharosClient.builder(running.nameServer(1))
                        .credentials("shop", "shop-secret")
                        .requestTimeout(Duration.ofMinutes(1))
                        .connect()) {
            Producer producer =
                    client.producer().sendTimeout(Duration.ofMinutes(1)).start();
            for (String file : steps("json")) {
                for (int machine = 0; machine <= 3; machine++) {
                    writeCredentials(machine, file);
                    send(producer);
                }
                for (int machine = 0; machine <= 3; machine++) {
                    int server = machine;
                    await().until(() ->
                            accepts(server, "NEW-SECRET") && accepts(server, "OLD-SECRET") == file.contains("OLD"));
                }
            }
            for (String settings : steps("properties")) {
                for (int machine = 1; machine <= 3; machine++) {
                    rig.stop(machine);
                    send(producer);
                    start(machine, settings);
                }
                await().until(() -> Stream.of(1, 2, 3).allMatch(this::needsNoOtherKey));
            }
            rig.awaitMessagesEverywhere(sent);
            assertThat(rig.readiness(1)).isEqualTo(200);
            assertThat(rig.info(1, "pharosUnreadableSecrets")).isEqualTo("0");

            slaveWithTheOldKeyIsNotElected();
        }
    }

    private boolean needsNoOtherKey(int machine) {
        try {
            return Pattern.compile("(?m)^pharos_users_with_other_key\\S* 0(\\.0)?$")
                    .matcher(rig.metrics(machine))
                    .find();
        } catch (IOException failure) {
            throw new IllegalStateException(failure);
        }
    }

    private void slaveWithTheOldKeyIsNotElected() throws Exception {
        int slave = rig.awaitHealthy() % 3 + 1;
        rig.stop(slave);
        rig.signWith(new Credential("servers", "NEW-SECRET"));
        start(slave, "");

        assertThat(rig.readiness(slave)).isEqualTo(503);
        rig.awaitOutput(
                "broker elect b --replica " + rig.info(slave, "pharosReplicaId") + " --credentials "
                        + directory.resolve("credentials0"),
                "cannot be a master");
    }

    @Test
    void certificateIsReportedUntilAValidOneReplacesIt() throws Exception {
        Instant soon = Instant.now().plus(Duration.ofDays(3)).truncatedTo(ChronoUnit.SECONDS);
        TestCertificate own = TestCertificate.create(directory, "localhost", soon);
        String[] tls = {"tls.server.certPath=" + own.certificate(), "tls.server.keyPath=" + own.key()};
        try (TestCluster cluster = new TestCluster(directory, 1)) {
            cluster.restartNameServer(0, List.of(tls[0], tls[1], "metricsPort=0"));
            String broker = cluster.startBroker("a", tls).ref().address();
            String problem = ": its TLS certificate ends at " + soon;
            assertThat(cluster.fails("doctor")).contains(broker + problem, cluster.addresses() + problem);

            try (InputStream page = URI.create(
                            cluster.nameServer(0).metricsUrl().orElseThrow() + "/metrics")
                    .toURL()
                    .openStream()) {
                assertThat(page)
                        .asString(StandardCharsets.UTF_8)
                        .containsPattern("(?m)^pharos_tls_certificate_expiry_timestamp_seconds [1-9]");
            }

            TestCertificate.create(directory, "localhost");

            await().untilAsserted(() -> assertThat(cluster.run("doctor").out()).doesNotContain("certificate"));
            cluster.ok("topic list --tls-ca " + own.certificate());
        }
    }
}

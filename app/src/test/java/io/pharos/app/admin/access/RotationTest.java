package io.pharos.app.admin.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.ClusterSnapshot;
import io.pharos.admin.internal.cluster.ControllerAdmin;
import io.pharos.admin.internal.cluster.Replica;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.app.fixture.ManualPage;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.app.fixture.ReplicaRig;
import io.pharos.base.Clock;
import io.pharos.client.PharosClient;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.broker.GetBrokerRuntimeInfo;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.namesrv.BrokerHeartbeat;
import io.pharos.remoting.TlsClientConfig;
import io.pharos.suite.internal.Prerequisites;
import io.pharos.suite.internal.Tags;
import io.pharos.testcluster.Settings;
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

    private List<String> steps(String heading, String language, int count) throws IOException {
        List<String> blocks = new ManualPage("security/rotation.md").blocks(heading, language);
        assertThat(blocks).hasSize(count);
        return blocks.stream()
                .map(block -> block.replace("/etc/pharos", directory.toString()))
                .toList();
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
        String first = steps("The servers' secret", "json", 3).get(2).replace("NEW", "OLD");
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
            for (String file : steps("The servers' secret", "json", 3)) {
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
            rotateUserKey(producer);
            rig.awaitMessagesEverywhere(sent);
            assertThat(rig.readiness(1)).isEqualTo(200);
            assertThat(rig.info(1, "pharosUnreadableSecrets")).isEqualTo("0");

            slaveWithAnotherSecretIsNotCalledDown();
            slaveWithTheOldKeyIsNotElected();
        }
    }

    private void rotateUserKey(Producer producer) throws Exception {
        List<String> commands = steps("The encryption key", "sh", 3);
        shell(commands.get(0));
        send(producer);
        shell(commands.get(1));
        await().until(() -> !Stream.of(1, 2, 3).allMatch(this::needsNoOtherKey));
        await().until(() -> Stream.of(1, 2, 3).allMatch(this::needsNoOtherKey));
        send(producer);
        shell(commands.get(2));
        // A replica keeps the old key in its memory, so only a restart shows that nothing needs it.
        for (int machine = 1; machine <= 3; machine++) {
            rig.stop(machine);
            send(producer);
            start(machine, "");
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

    private void slaveWithAnotherSecretIsNotCalledDown() throws Exception {
        int slave = rig.awaitHealthy() % 3 + 1;
        String file = Files.readString(directory.resolve("credentials" + slave));
        rig.stop(slave);
        writeCredentials(slave, file.replace("NEW", "OLD"));
        rig.launch(
                slave,
                "credentialsFile=" + directory.resolve("credentials" + slave),
                "userKeyFile=" + directory.resolve("users-2.key"));

        String unregistered = "running, but not registered with the name servers";
        for (String caller : List.of("admin.json", "credentials0")) {
            String signed = " --credentials " + directory.resolve(caller);
            rig.awaitOutput(
                    "cluster" + signed,
                    "UNREGISTERED " + rig.broker(slave).ref().address(),
                    unregistered,
                    "signature");
            assertThat(rig.run("doctor" + signed))
                    .contains(unregistered, "the same servers' secret")
                    .doesNotContain("not running");
        }

        writeCredentials(slave, file);
        rig.awaitHealthy();
    }

    /** Restarts each server with the settings, and sends while a replica is down. */
    private void restartInTurn(List<String> settings, Producer producer) throws Exception {
        rig.restartNameServers(settings);
        await().until(() -> {
            ClusterSnapshot cluster = ClusterSnapshot.read(rig.admin());
            return cluster.controllers().stream().anyMatch(ControllerAdmin.Voter::isHealthy)
                    && cluster.groups().stream()
                                    .flatMap(group -> group.replicas().stream())
                                    .filter(Replica::isHealthy)
                                    .count()
                            == 3;
        });
        for (int machine = 1; machine <= 3; machine++) {
            rig.stop(machine);
            send(producer);
            rig.start(machine, settings.toArray(String[]::new));
            rig.awaitHealthy();
        }
    }

    private void startReplicas(List<String> settings, String options) throws Exception {
        for (int machine = 1; machine <= 3; machine++) {
            rig.start(machine, settings.toArray(String[]::new));
            if (machine > 1) {
                rig.awaitHealthy();
            }
        }
        rig.awaitOutput("topic create " + ReplicaRig.TOPIC + " --queues 1 " + options, " ok ");
    }

    private static Producer producerOf(PharosClient client) {
        return client.producer().sendTimeout(Duration.ofMinutes(1)).start();
    }

    @Test
    void serversMoveToACredentialsFileWithoutAFailedSend() throws Exception {
        String heading = "Move to a credentials file";
        List<String> before = List.of(
                "authenticationEnabled=true",
                "innerClientAuthenticationCredentials={\"accessKey\":\"servers\",\"secretKey\":\"OLD-SECRET\"}");
        Path file = write("credentials.json", steps(heading, "json", 1).get(0));
        List<String> after = new ArrayList<>(
                ManualPage.settings(steps(heading, "properties", 1).get(0)));
        after.add(before.get(0));
        rig = new ReplicaRig(directory, 1, Settings.parse(before));
        try (ReplicaRig running = rig) {
            rig.signWith(new Credential("servers", "OLD-SECRET"));
            startReplicas(before, "--credentials " + file);
            try (PharosClient client = PharosClient.builder(running.nameServer(1))
                    .credentials("servers", "OLD-SECRET")
                    .requestTimeout(Duration.ofMinutes(1))
                    .connect()) {
                restartInTurn(after, producerOf(client));
            }
            rig.awaitMessagesEverywhere(sent);

            write("credentials.json", steps("The servers' secret", "json", 3).get(0));
            await().until(() -> Stream.of(0, 1, 2, 3).allMatch(server -> accepts(server, "NEW-SECRET")));
        }
    }

    @Test
    void certificateAuthorityChangesWithoutAFailedSend() throws Exception {
        Prerequisites.requirePrograms("a change of the certificate authority", "openssl");
        String heading = "Change the certificate authority";
        List<String> settings =
                ManualPage.settings(steps(heading, "properties", 1).get(0));
        List<String> commands = steps(heading, "sh", 3);
        issueCertificate("");
        issueCertificate("new-");
        Path trusted = directory.resolve("ca.pem");
        Path old = Files.copy(trusted, directory.resolve("old-ca.pem"));
        rig = new ReplicaRig(directory, 1, Settings.parse(settings));
        try (ReplicaRig running = rig) {
            rig.connectWith(TlsClientConfig.trusting(trusted), null);
            startReplicas(settings, "--tls-ca " + trusted);
            for (String command : commands) {
                shell(command);
                if (!command.contains("server.pem")) {
                    continue;
                }
                rig.awaitOutput("doctor --tls-ca " + directory.resolve("new-ca.pem"), "No problems found");
                // The servers that have not restarted yet must connect with the authority that they have reloaded.
                rig.connectWith(TlsClientConfig.trusting(trusted), null);
                try (PharosClient client = PharosClient.builder(running.nameServer(1))
                        .tls(TlsClientConfig.trusting(trusted))
                        .requestTimeout(Duration.ofMinutes(1))
                        .connect()) {
                    restartInTurn(settings, producerOf(client));
                }
            }
            rig.awaitMessagesEverywhere(sent);
            assertThat(rig.run("cluster --tls-ca " + old)).contains("no answer from name server");
        }
    }

    /** Creates an authority and a server's certificate, whose files begin with the prefix. */
    private void issueCertificate(String prefix) throws Exception {
        String request = "openssl req -x509 -nodes -days 30 -newkey ec -pkeyopt ec_paramgen_curve:P-256";
        shell((request + " -subj /CN=@ca -keyout @ca.key -out @ca.pem\n" + request
                        + " -subj /CN=server -CA @ca.pem -CAkey @ca.key -keyout @server.key -out @server.pem")
                .replace("@", prefix));
    }

    private void shell(String commands) throws Exception {
        Process process = new ProcessBuilder("sh", "-ec", commands)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    private void slaveWithTheOldKeyIsNotElected() throws Exception {
        int slave = rig.awaitHealthy() % 3 + 1;
        rig.stop(slave);
        rig.signWith(new Credential("servers", "NEW-SECRET"));
        start(slave, "userKeyFile=" + directory.resolve("users-1.key"));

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
        try (OperatedCluster cluster = new OperatedCluster(directory, 1)) {
            cluster.restartNameServer(1, List.of(tls[0], tls[1], "metricsPort=0"));
            String broker = cluster.startBroker("a", tls).ref().address();
            String problem = ": its TLS certificate, or an authority's, ends at " + soon;
            assertThat(cluster.fails("doctor")).contains(broker + problem, cluster.addresses() + problem);

            try (InputStream page = URI.create(
                            cluster.nameServer(1).server().metricsUrl().orElseThrow() + "/metrics")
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

package io.pharos.app.admin.recovery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.admin.internal.storage.StorageAdmin;
import io.pharos.app.Cli;
import io.pharos.app.Main;
import io.pharos.app.cli.Environment;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.RegionRig;
import io.pharos.app.fixture.ReplicaRig;
import io.pharos.app.fixture.ServerProcess;
import io.pharos.base.Clock;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.Batches;
import io.pharos.testkit.Minio;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Follows docs/cluster/backup.md. */
@Tag(Tags.INTEGRATION)
class BackupGuideTest {
    private static final String RESTORE =
            "restore --from s3://pharos/broker-a --data /var/lib/pharos/broker -c broker.conf";
    private static final String DRILL = "restore --from s3://pharos/broker-a --data /tmp/drill -c broker.conf --drill";

    @TempDir
    Path directory;

    private String url;
    private ReplicaRig rig;

    @Test
    void aGroupIsRestoredFromADirectoryUnderItsOldControllers() throws Exception {
        destroyAndRestore("file://" + directory.resolve("tier"), Map.of(), false);
    }

    @Test
    void aWholeClusterIsRestoredFromMinio() throws Exception {
        Optional<Minio> started = Minio.start(directory.resolve("minio"), "backup and restore with MinIO");
        assumeTrue(started.isPresent());
        try (Minio minio = started.orElseThrow()) {
            destroyAndRestore("s3://" + Minio.BUCKET + "/broker-a", minio.settings(), true);

            assertThat(offline(asWritten(RESTORE).replace("b-3", "other") + " --set tieredS3SecretKey=wrong")
                            .err())
                    .contains("the secret key is wrong");
            assertThat(offline(asWritten(RESTORE).replace("b-3", "other").replace("s3://pharos", "s3://absent"))
                            .err())
                    .contains("the bucket does not exist");
        }
    }

    private void destroyAndRestore(String tierUrl, Map<String, String> s3, boolean losesControllers) throws Exception {
        url = tierUrl;
        List<String> settings = new ArrayList<>(
                page().lines().filter(line -> line.matches("tiered\\w+=.*")).toList());
        settings.addAll(List.of("tieredStoreUrl=" + url, "tieredWindowSeconds=1", "haMaxTimeSlaveNotCatchup=30000"));
        s3.forEach((key, value) -> settings.add(key + "=" + value));
        Files.write(directory.resolve("broker.conf"), settings);
        try (ReplicaRig group = new ReplicaRig(directory, 1, settings.toArray(String[]::new))) {
            rig = group;
            rig.startGroup(2);
            List<String> sent = fillAndAwaitBackup();
            assertThat(follow("storage verify --deep")).containsPattern("b [1-9]\\d* \\S+ 0 0 ");
            assertThat(rig.broker(1).config().values().toString())
                    .contains(url)
                    .doesNotContain(Minio.ACCESS_KEY, Minio.SECRET_KEY);
            String withoutDrill = asWritten(DRILL).replace(" --drill", "");
            Files.write(
                    directory.resolve("broker.conf"),
                    List.of(
                            "brokerName=b",
                            "namesrvAddr=" + rig.nameServer(1),
                            "brokerIP1=127.0.0.2",
                            "enableControllerMode=true",
                            "controllerAddr=" + rig.controller(1)),
                    StandardOpenOption.APPEND);
            assertThat(offline(withoutDrill).err()).contains("b still runs at", "--drill");
            assertThat(offline(withoutDrill + " --set brokerName=lost").err()).contains("b still runs at");
            assertThat(offline(withoutDrill + " --force").out()).contains("now owns the tier");
            String copy = directory.resolve("drill") + " -c " + directory.resolve("broker.conf")
                    + " --set metricsPort=-1 --set bindAddress=127.0.0.1 --set listenPort=" + TestPorts.reserve();
            assertThat(offline("standalone --no-console --port " + TestPorts.reserve() + " --drill " + copy)
                            .err())
                    .contains("needs the directory of 'pharos restore --drill'");
            assertThat(offline(asWritten(DRILL)).out()).contains("This is a drill");
            assertThat(directory.resolve("drill/drill"))
                    .as("the stored marker, which later releases must read")
                    .isEmptyFile();
            assertThat(offline("broker --data " + copy).err()).contains("is a backup drill, and b runs at");
            readFromTheDrill();
            sent.addAll(rig.send(1, "after the drill", 1, 10));
            awaitBackup();

            rig.stopNameServers();
            for (int machine : List.of(2, 1)) {
                rig.stop(machine);
                rig.moveAway(rig.directory(machine));
            }
            if (losesControllers) {
                rig.moveAway(rig.nameServerDirectory(1));
            }
            rig.startNameServers();

            rig.start(4);
            if (losesControllers) {
                // They form a new group before the restore has begun.
                rig.start(5);
                rig.awaitHealthy();
            }
            assertThat(offline(asWritten(RESTORE) + " --dry-run").out()).contains("Would restore broker b");
            assertThat(rig.directory(3)).doesNotExist();
            Path interrupted = Files.createDirectories(rig.directory(3).resolve("restore.partial"));
            Files.writeString(interrupted.resolve("..zip"), "half of a download");

            Cli.Result restored = offline(asWritten(RESTORE));
            assertThat(restored.out())
                    .as(restored.err())
                    .contains("Restored broker b of cluster DefaultCluster", "Messages and state are those of 2");
            rig.start(3);
            rig.recover(asWritten("recover broker-a"));
            assertThat(rig.awaitHealthy()).isEqualTo(3);
            assertThat(rig.run("doctor")).doesNotContain("store_replaced", "not running");

            checkRestored(sent);
        }
    }

    @Test
    void aMasterWithAFixedRoleIsRestored() throws Exception {
        url = "file://" + directory.resolve("tier");
        List<String> settings = List.of(
                "tieredStoreUrl=" + url, "tieredBackup=true", "tieredWindowSeconds=1", "enableControllerMode=false");
        Files.write(directory.resolve("broker.conf"), settings);
        try (ReplicaRig group = new ReplicaRig(directory, 1, settings.toArray(String[]::new))) {
            rig = group;
            rig.start(1);
            List<String> sent = rig.send(1, "order", 3, 10);
            awaitBackup();
            rig.stop(1);

            assertThat(offline(asWritten(RESTORE)).code()).isZero();
            rig.start(3);

            rig.awaitOutput(asWritten("recover broker-a") + " --yes", "'pharos recover b --replica 0'");
            assertThat(rig.run("doctor")).contains("store_replaced");
            rig.recover(asWritten("recover broker-a"));
            rig.awaitOutput("doctor", "No problems found");
            rig.awaitMessagesEverywhere(sent);
        }
    }

    private void readFromTheDrill() throws Exception {
        int port = TestPorts.reserve();
        String line = asWritten("standalone --drill /tmp/drill -c broker.conf") + " --no-console --port "
                + port + " --broker-port " + TestPorts.reserve()
                + " --set grpcServerPort=-1 --set metricsPort=-1 --set nameserver.metricsPort=-1 --set mappedFileSizeCommitLog=1048576";
        Path log = directory.resolve("drill.log");
        Process copy = ServerProcess.startLogged(log, Main.class.getName(), line.split(" ", -1));
        try {
            await().untilAsserted(() -> assertThat(log).content().contains("Ctrl-C"));
            assertThat(offline("consume clicks --count 5 --idle 1m -n 127.0.0.1:" + port)
                            .out()
                            .lines())
                    .containsExactly("a", "b", "c", "d", "e");
        } finally {
            copy.destroyForcibly().waitFor();
        }
    }

    private List<String> fillAndAwaitBackup() {
        rig.awaitOutput("topic create orders -q 1 --retention 30d", " ok ");
        rig.awaitOutput("quota set --topic orders --messages-in 100000", " ok ");
        rig.awaitOutput("user create shop --secret-file " + secretFile(), " ok ");
        List<String> sent = rig.send(1, "order", 30, 50_000);
        rig.broker(1).putGroup(GroupConfig.of("billing"));
        // The master refuses a commit that is not replicated within 2.5 s.
        await().pollDelay(Duration.ZERO)
                .ignoreException(AdminException.class)
                .untilAsserted(() -> rig.broker(1).commit("billing", ReplicaRig.TOPIC, 0, 12));
        rig.awaitOutput("topic create clicks -q 1 --batched", " ok ");
        rig.broker(1).call(Batches.of("clicks", List.of("a", "b", "c")));
        rig.broker(1).call(Batches.of("clicks", List.of("d", "e")));
        rig.send(1, "timer", 1, 10, "TIMER_DELAY_SEC=7200");
        Messages.send(rig.broker(1), ReplicaRig.TOPIC, "half", "TRAN_MSG=true", "PGROUP=producers", "UNIQ_KEY=half");
        awaitBackup();
        return sent;
    }

    private Path secretFile() {
        try {
            return Files.writeString(directory.resolve("secret"), "the-secret-of-the-shop");
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** An idle broker uploads no backup, so this keeps changing a group. */
    private void awaitBackup() {
        long now = Clock.system().wallMillis();
        await().until(() -> {
            rig.broker(1)
                    .putGroup(GroupConfig.of("probe"), (int) (Clock.system().wallMillis() % 1_000));
            return StorageAdmin.read(rig.broker(1), null, 0)
                            .orElseThrow()
                            .tier()
                            .backupMillis()
                    > now + 200;
        });
    }

    private void checkRestored(List<String> sent) throws IOException {
        rig.awaitMessagesEverywhere(sent);
        for (int machine : List.of(3, 4)) {
            BrokerClient replica = rig.broker(machine);
            await().untilAsserted(() -> {
                assertThat(replica.offsets().get("billing", ReplicaRig.TOPIC, 0))
                        .isEqualTo(12);
                assertThat(replica.runtime().openTransactions()).isEqualTo(1);
            });
        }
        rig.awaitOutput(asWritten("storage status"), "b orders 30d 31 0B ");
        rig.awaitOutput("quota list", "topic orders 100000");
        rig.awaitOutput("user list", "shop");
        assertThat(follow("storage verify")).containsPattern("b [1-9]\\d* \\S+ 0 0 ");

        checkRestoredBatches();
        sent.addAll(rig.send(3, "after the restore", 1, 10));
        rig.advanceClock(Duration.ofHours(3));
        sent.add("timer0");
        rig.awaitMessagesEverywhere(sent);
    }

    private void checkRestoredBatches() {
        rig.awaitOutput("topic describe clicks", "queue.type=BatchCQ");
        rig.broker(3).call(Batches.of("clicks", List.of("f", "g")));
        for (int machine : List.of(3, 4)) {
            await().untilAsserted(() -> assertThat(Messages.read(rig.broker(machine), "clicks", 0))
                    .extracting(record -> record.queueOffset() + "=" + UTF_8.decode(record.body()))
                    .containsExactly("0=a", "1=b", "2=c", "3=d", "4=e", "5=f", "6=g"));
        }
        rig.awaitOutput("message find clicks --key key-e", "id-e");
    }

    @ParameterizedTest
    @CsvSource({"1, east, 2", "1, west, 2", "0, west, 1", "0, east, 2", "2, east, 3", "2, west, 3"})
    void groupWithTwoRegionsIsRestoredInEither(int switches, String target, int term) throws Exception {
        url = "file://" + directory.resolve("tier");
        try (RegionRig regions = new RegionRig(
                directory,
                "tieredStoreUrl=" + url,
                "tieredBackup=true",
                "tieredWindowSeconds=1",
                "minInSyncReplicas=1")) {
            regions.east.start(1);
            regions.west.start(1);
            regions.awaitReady("west");
            regions.eventually("topic create orders -q 1");
            List.of("west", "east").subList(0, switches).forEach(to -> regions.eventually("mirror switch --to " + to));
            rig = switches % 2 == 0 ? regions.east : regions.west;
            List<String> sent = rig.send(rig.awaitHealthy(), "order", 3, 0);
            awaitBackup();
            regions.east.stop(1);
            regions.west.stop(1);

            rig = target.equals("east") ? regions.east : regions.west;
            ReplicaRig other = target.equals("east") ? regions.west : regions.east;
            assertThat(offline("restore --from " + url + " --data " + rig.directory(2)
                                    + " --set enableControllerMode=true --set controllerAddr=" + rig.controller(1)
                                    + " --set mirrorRegion=" + target)
                            .out())
                    .contains("'pharos mirror promote " + target);
            String remove = asWritten("replica remove broker-a --all --controller east1:9878") + " --yes";
            regions.eventually(remove.replace("east1:9878", regions.east.controller(1)));
            regions.eventually(remove.replace("east1:9878", regions.west.controller(1)));
            rig.start(2);
            assertThat(regions.eventually(
                            asWritten("mirror promote west --force").replace("west", target) + " --yes"))
                    .containsPattern("in epoch " + term + "00000[0-9]");
            other.start(2);

            sent.addAll(rig.send(rig.awaitHealthy(), "new", 1, 0));
            regions.eventually("mirror switch --to " + (target.equals("east") ? "west" : "east"));
            other.awaitMessagesEverywhere(sent);
        }
    }

    @Test
    void restoreNamesTheSecuritySettingsThatTheFileLacks() throws Exception {
        url = "file://" + directory.resolve("tier");
        List<String> security =
                List.of("authenticationEnabled=true", "authorizationEnabled=true", "clientAllow=127.0.0.0/8");
        List<String> settings = new ArrayList<>(security);
        settings.addAll(List.of(
                "tieredStoreUrl=" + url,
                "tieredBackup=true",
                "tieredWindowSeconds=1",
                "enableControllerMode=false",
                "initAuthenticationUser={\"username\":\"admin\",\"password\":\"the-secret-of-admin\"}"));
        Path file = Files.write(directory.resolve("broker.conf"), settings);
        try (ReplicaRig group = new ReplicaRig(directory, 1)) {
            rig = group;
            rig.signWith(new Credential("admin", "the-secret-of-admin"));
            rig.start(1, settings.toArray(String[]::new));
            awaitBackup();
        }

        assertThat(offline(asWritten(DRILL)).err()).isEmpty();
        Files.writeString(file, "");
        assertThat(offline(asWritten(RESTORE)).err())
                .contains("warning: the broker ran with " + String.join(", ", security))
                .doesNotContain("the-secret-of-admin");
    }

    @Test
    void badInputRestoresAndDeletesNothing() throws Exception {
        Path tier = Files.createDirectory(directory.resolve("tier"));
        Path used = Files.createDirectory(directory.resolve("used"));
        Path file = Files.writeString(used.resolve("file"), "kept");
        Path data = directory.resolve("data");
        Map<String, String> errors = Map.of(
                "--from file://" + tier + " --data " + used, "is not an empty directory",
                "--from file://" + tier + " --data " + file, "is not an empty directory",
                "--from file://" + tier + " --data " + data, "has no backup",
                "--from file://" + tier + "2 --data " + data, "does not exist",
                "--from file://" + tier + " --data " + data + " --set storePathCommitLog=" + used, "is not empty",
                "--from s3://bucket --data " + data, "set tieredS3Region");

        errors.forEach((options, error) -> {
            Cli.Result result = offline("restore " + options);
            assertThat(result.err()).contains(error);
            assertThat(result.code()).isEqualTo(1);
        });
        assertThat(offline("restore --from " + tier + " --data " + data).code()).isEqualTo(2);
        assertThat(file).hasContent("kept");
        assertThat(directory.toFile().list()).containsExactlyInAnyOrder("tier", "used");
    }

    private static String page() throws IOException {
        return Files.readString(Path.of("../docs/cluster/backup.md"));
    }

    /** A command of the page, with this test's names. */
    private String asWritten(String command) throws IOException {
        assertThat(page()).contains("pharos " + command + "\n");
        return command.replace("recover broker-a", "recover b")
                .replace("/tmp/drill", directory.resolve("drill").toString())
                .replace("/var/lib/pharos/broker", directory.resolve("b-3").toString())
                .replace("broker.conf", directory.resolve("broker.conf").toString())
                .replace("s3://pharos/broker-a", url);
    }

    private String follow(String command) throws IOException {
        return rig.run(asWritten(command));
    }

    private static Cli.Result offline(String line) {
        return Cli.run(new Environment(Map.of(), InputStream.nullInputStream(), false, false), line);
    }
}

package io.pharos.app.admin.roster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.storage.StorageAdmin;
import io.pharos.app.Cli;
import io.pharos.app.cli.Environment;
import io.pharos.app.fixture.ManualPage;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.base.Clock;
import io.pharos.suite.internal.Tags;
import io.pharos.testcluster.TestCluster;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows docs/cluster/staging.md beside a production cluster that gets messages all the time. */
@Tag(Tags.INTEGRATION)
class StagingGuideTest {
    private static final ManualPage PAGE = new ManualPage("cluster/staging.md");
    private static final String[] SLAVE = {"brokerName=broker-a", "brokerId=1", "brokerRole=SLAVE"};

    @TempDir
    private Path directory;

    private final List<String> acknowledged = new CopyOnWriteArrayList<>();
    private String stagingAddress = "";

    @Test
    void stagingHasTheDataAndChangesNothingInProduction() throws Exception {
        ScheduledExecutorService producer = Executors.newSingleThreadScheduledExecutor();
        try (OperatedCluster production = new OperatedCluster(directory.resolve("production"), 1)) {
            BrokerClient a = production.startBroker("broker-a");
            BrokerClient b = production.startBroker(
                    "broker-b", "tieredStoreUrl=" + tier(), "tieredBackup=true", "tieredWindowSeconds=1");
            production.launchBroker("slave", SLAVE);
            for (String line : List.of(
                    "topic create orders -q 1", "group create billing", "user create shop", "kv put flags color red")) {
                production.ok(line);
            }
            send(a, b);
            Future<?> load = producer.scheduleWithFixedDelay(() -> send(a, b), 0, 50, TimeUnit.MILLISECONDS);
            awaitCopies(production, b);
            String settings = production.ok("export");

            type("Start the name servers");
            production.stopBroker("slave");
            type("Copy a broker's directory");
            production.launchBroker("slave", SLAVE);
            Files.writeString(directory.resolve("staging.conf"), "");
            type("Or restore a backup");
            try (OperatedCluster staging = new OperatedCluster(directory.resolve("staging"), 1)) {
                stagingAddress = staging.addresses();
                for (BrokerClient copy : List.of(
                        staging.startBroker("broker-a", file("Copy a broker's directory")),
                        staging.startBroker("broker-b", file("Or restore a backup")))) {
                    assertThat(bodies(copy)).isNotEmpty().isSubsetOf(acknowledged);
                    Messages.send(copy, "orders", "of staging");
                }
                assertThat(type("Check the result"))
                        .contains("broker-a", "broker-b")
                        .doesNotContain(a.ref().address(), b.ref().address(), production.addresses());
                assertThat(staging.ok("kv get flags color")).contains("red");
                assertThat(staging.ok("user list")).contains("shop");

                for (String line : List.of(
                        "topic purge orders -y",
                        "topic delete orders -y",
                        "group delete billing -y",
                        "user delete shop -y",
                        "topic create experiment",
                        "kv put flags color blue")) {
                    staging.ok(line);
                }
                // This outlasts an exchange of the catalogs.
                int count = acknowledged.size();
                await().until(() -> load.isDone() || acknowledged.size() > count + 80);
            }

            assertThat(load.isDone()).as("a send to production has failed").isFalse();
            producer.shutdown();
            assertThat(producer.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
            assertThat(bodies(a)).isEqualTo(acknowledged);
            assertThat(bodies(b)).isEqualTo(acknowledged);
            assertThat(production.ok("export")).isEqualTo(settings);
            assertThat(production.ok("user list")).contains("shop");
            assertThat(production.ok("kv get flags color")).contains("red");
            awaitCopies(production, b);
            production.ok("storage verify --deep --broker broker-b");
        } finally {
            producer.shutdownNow();
        }
    }

    /** Production's own store runs under staging's name server by mistake, and returns at another address. */
    @Test
    void storeThatBelongsToTheClusterIsAcceptedWithoutItsLastCluster() throws Exception {
        try (OperatedCluster production = new OperatedCluster(directory, 1)) {
            BrokerClient original = production.startBroker("broker-a");
            production.ok("topic create orders -q 1");
            Messages.send(original, "orders", "before");
            production.stopBroker("broker-a");
            try (TestCluster staging = TestCluster.local(directory.resolve("staging"))
                    .nameServers(1)
                    .start()) {
                production.launchBroker("broker-a", "namesrvAddr=" + staging.namesrvAddr());
                await().until(() -> Files.readString(directory.resolve("broker-a/last-cluster"))
                        .contains(staging.namesrvAddr()));
                production.stopBroker("broker-a");
            }
            String home = "namesrvAddr=" + production.addresses();
            production.launchBroker("broker-a", home);
            await().until(() -> !Roster.read(original.client()).clones().isEmpty());
            assertThat(production.run("doctor -o json").out()).contains("duplicate_broker", "last-cluster");

            Files.delete(directory.resolve("broker-a/last-cluster"));
            production.stopBroker("broker-a");
            BrokerClient accepted = production.startBroker("broker-a", home);

            Messages.send(accepted, "orders", "after");
            assertThat(bodies(accepted)).containsExactly("before", "after");
            assertThat(production.run("doctor -o json").out()).doesNotContain("duplicate_broker");
        }
    }

    private void send(BrokerClient a, BrokerClient b) {
        String body = "order " + acknowledged.size();
        Messages.send(a, "orders", body);
        Messages.send(b, "orders", body);
        acknowledged.add(body);
    }

    /** Waits until the slave and the backup have what production has now. */
    private static void awaitCopies(OperatedCluster production, BrokerClient b) {
        long now = Clock.system().wallMillis();
        long end = logEnds(production).findFirst().orElseThrow();
        await().until(() -> logEnds(production).filter(own -> own >= end).count() == 2);
        await().pollInterval(Duration.ofMillis(200)).until(() -> {
            // An idle broker uploads no backup.
            b.commit("billing", "orders", 0, Clock.system().wallMillis() % 2);
            return StorageAdmin.read(b, null, 0).orElseThrow().tier().backupMillis() > now;
        });
    }

    private static Stream<Long> logEnds(OperatedCluster production) {
        return production.snapshot().group("broker-a").orElseThrow().replicas().stream()
                .flatMap(replica -> Stream.ofNullable(replica.log()))
                .map(log -> log.end());
    }

    private static List<String> bodies(BrokerClient broker) {
        return Messages.read(broker, "orders", 0).stream()
                .map(record -> UTF_8.decode(record.body()).toString())
                .toList();
    }

    /** Runs the commands of a section, and returns their output. */
    private String type(String heading) throws Exception {
        StringBuilder output = new StringBuilder();
        for (String line : local(PAGE.blocks(heading, "sh").get(0)).lines().toList()) {
            if (line.startsWith("pharos ")) {
                Cli.Result result = Cli.run(
                        new Environment(Map.of(), InputStream.nullInputStream(), false, false),
                        line.substring("pharos ".length()));
                assertThat(result.code()).as("%s%n%s", line, result).isZero();
                output.append(result.out());
            } else {
                Process shell = new ProcessBuilder("sh", "-c", line)
                        .redirectErrorStream(true)
                        .start();
                output.append(new String(shell.getInputStream().readAllBytes(), UTF_8));
                assertThat(shell.waitFor()).as("%s%n%s", line, output).isZero();
            }
        }
        return output.toString();
    }

    private String[] file(String heading) throws IOException {
        return ManualPage.settings(local(PAGE.blocks(heading, "properties").get(0)))
                .toArray(String[]::new);
    }

    private String local(String text) {
        return text.replace("/srv/staging/nameserver", "/srv/staging/nameserver1")
                .replace("/srv/staging", directory + "/staging")
                .replace("/var/lib/pharos/nameserver", directory + "/production/nameserver1")
                .replace("/var/lib/pharos/broker", directory + "/production/slave")
                .replace("staging.conf", directory + "/staging.conf")
                .replace("s3://pharos/broker-b", tier())
                .replace("staging1:9876", stagingAddress);
    }

    private String tier() {
        return "file://" + directory.resolve("tier");
    }
}

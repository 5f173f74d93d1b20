package io.pharos.app.admin.quota;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.app.fixture.OperatedCluster;
import io.pharos.client.PharosClient;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.testkit.LogLines;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands of docs/security/quotas.md. */
class QuotaCommandsTest {
    @Test
    void quotasAreSetListedCopiedComparedAndDeleted(@TempDir Path directory) throws Exception {
        try (OperatedCluster cluster = new OperatedCluster(directory, 1);
                LogLines audit = new LogLines("audit")) {
            cluster.startBroker("a");
            cluster.ok(
                    "quota set --default --messages-in 1000 --bytes-in 10MiB --connections 100 --topics 20 --groups 20");
            cluster.ok("quota set --user shop --messages-in 5000 --connections unlimited");
            cluster.ok("quota set --topic Clicks --bytes-out 50MiB");
            cluster.ok("quota set --user shop --groups 0");
            assertThat(cluster.ok("quota list"))
                    .contains(
                            "user * 1000 10485760 - - 100 20 20 a",
                            "user shop 5000 - - - unlimited - 0 a",
                            "topic Clicks - - - 52428800");
            assertThat(cluster.ok("quota list -o json")).contains("\"limits\":{\"bytesOut\":52428800}");
            assertThat(audit.of("quota set").toString())
                    .contains("after=[messagesIn=5000 connections=unlimited groups=0]");

            cluster.startBroker("b");
            assertThat(cluster.run("doctor").out()).contains("lacks quotas that other brokers have", "topic Clicks");
            assertThat(cluster.ok("broker copy-metadata a b"))
                    .contains("Quotas created on b: the default user, user shop, topic Clicks");
            assertThat(cluster.run("doctor").out()).doesNotContain("quotas");

            cluster.ok("quota delete --user shop --limit connections");
            cluster.ok("quota delete --topic Clicks");
            assertThat(cluster.ok("quota list"))
                    .contains("user shop 5000 - - - - - 0 a,b")
                    .doesNotContain("Clicks");
            assertThat(cluster.fails("quota delete --topic Clicks")).contains("Clicks");
            assertThat(cluster.expect(2, "quota set --topic T --connections 1").err())
                    .contains("set it for a user");
            assertThat(cluster.expect(2, "quota set --user u --bytes-in 1M").err())
                    .contains("10MB");
            assertThat(cluster.expect(2, "quota set --user u").err()).contains("at least one");
            assertThat(cluster.expect(2, "quota set --messages-in 1").err()).contains("--user");
        }
    }

    @Test
    void groupQuotaIsSetExportedAppliedAndDeletedWithItsGroup(@TempDir Path directory) throws Exception {
        try (OperatedCluster cluster = new OperatedCluster(directory, 1)) {
            cluster.startBroker("a");
            cluster.ok("group create billing");
            cluster.ok("quota set --group billing --messages-out 200 --cold-bytes-out 20MiB");
            assertThat(cluster.ok("quota list")).contains("group billing - - 200 - - - - a 20971520");
            assertThat(cluster.ok("export")).contains("billing: {messagesOut: 200, coldBytesOut: 20971520}");
            Path file = Files.writeString(
                    directory.resolve("cluster.yaml"),
                    "quotas: {groups: {billing: {messagesOut: 200, coldBytesOut: 20MiB}}}");

            cluster.ok("quota delete --group billing --limit cold-bytes-out");
            assertThat(cluster.ok("quota list -o json")).contains("\"limits\":{\"messagesOut\":200}");
            cluster.ok("apply -f " + file + " --yes");
            assertThat(cluster.ok("quota list")).contains("20971520");

            cluster.ok("group delete billing --yes --keep-rights");
            assertThat(cluster.ok("quota list")).contains("billing");
            cluster.ok("group create billing");
            assertThat(cluster.ok("group delete billing --yes")).contains("removed the quota");
            assertThat(cluster.ok("quota list")).doesNotContain("billing");
            assertThat(cluster.expect(2, "quota set --topic T --cold-bytes-out 1")
                            .err())
                    .contains("set it for a consumer group");
        }
    }

    @Test
    void throttledClientsLoseNothing(@TempDir Path directory) throws Exception {
        try (OperatedCluster cluster = new OperatedCluster(directory, 1)) {
            cluster.startBroker("a", "quotaMaxDelayMillis=50");
            cluster.ok("topic create orders -q 1");
            cluster.ok("quota set --topic orders --messages-in 40 --messages-out 40");
            cluster.ok("quota set --group g --messages-out 25");
            try (PharosClient client = PharosClient.builder(cluster.addresses())
                    .requestTimeout(Duration.ofMinutes(1))
                    .connect()) {
                Producer producer =
                        client.producer().sendTimeout(Duration.ofMinutes(1)).start();
                for (int i = 0; i < 60; i++) {
                    producer.send(Message.of("orders", "m" + i));
                }
                var consumer = client.consumer("g").subscribe("orders").startPolling();
                List<String> received = new ArrayList<>();
                await().until(() -> {
                    consumer.poll(Duration.ofMillis(50)).forEach(message -> received.add(message.text()));
                    return received.size() == 60;
                });
                producer.send(Message.of("orders", "after the throttled pull"));
                await().until(() -> !consumer.poll(Duration.ofMillis(50)).isEmpty());
                assertThat(received).doesNotHaveDuplicates();
            }
        }
    }
}

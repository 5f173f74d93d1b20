package io.pharos.app.admin.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.app.fixture.StoredFiles;
import io.pharos.client.PharosClient;
import io.pharos.protocol.internal.backoff.RetryBackoff;
import io.pharos.protocol.internal.retry.RetryPolicy;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens the store of a killed broker. Never regenerate the archive. The message order-7 has failed once in two groups: audit has
 * its dead letter, and the retry of billing waits for its backoff. The policy of shipping is only in the log. The disk reserve was
 * cut to 4 KiB, as a full disk leaves it.
 */
@Tag(Tags.INTEGRATION)
class StoredRetriesTest {
    @TempDir
    private Path directory;

    private OperatedCluster cluster;
    private BrokerClient broker;

    @BeforeEach
    void open() throws Exception {
        StoredFiles.unzip("/formats/retries-killed.zip", directory);
        cluster = new OperatedCluster(directory, 1);
        broker = cluster.startBroker("a", "fileReservedTime=876000");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void policiesAndCausesAreKept() {
        assertThat(List.of("billing", "audit", "shipping"))
                .map(group -> RetryPolicy.of(broker.groups().get(group)))
                .containsExactly(
                        new RetryPolicy(1, true, RetryBackoff.parse("20m")),
                        new RetryPolicy(0, true, null),
                        new RetryPolicy(20, true, RetryBackoff.parse("1s..10m")));
        assertThat(cluster.ok("dlq list audit")).contains("order-7", "IOException: offline");
    }

    @Test
    void waitingRetryIsTheLastAttempt() {
        List<String> attempts = new CopyOnWriteArrayList<>();
        cluster.advanceWallClock(Duration.ofMinutes(20));
        try (PharosClient client = PharosClient.builder(cluster.addresses())
                .requestTimeout(Duration.ofMinutes(1))
                .connect()) {
            client.consumer("billing").subscribe("orders").listen(message -> {
                attempts.add(message.text() + " " + message.retries());
                throw new IOException("still offline");
            });
            await().untilAsserted(() ->
                    assertThat(cluster.run("dlq list billing").out()).contains("order-7"));
        }
        assertThat(attempts).containsExactly("order-7 1");
    }

    @Test
    void usedReserveIsFilledAgain() {
        await().until(() -> Files.size(directory.resolve("a/commitlog.reserve")) > 512 << 10);
    }
}

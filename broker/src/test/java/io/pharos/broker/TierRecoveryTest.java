package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.base.FileOps;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.protocol.extension.ResolveTransaction;
import io.pharos.store.MessageStore;
import io.pharos.testkit.LogLines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker with tiered storage after lost files, during an outage and after a restore. */
class TierRecoveryTest {
    @TempDir
    Path folder;

    private TierRig rig;

    @BeforeEach
    void start() throws Exception {
        rig = new TierRig(folder, false);
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    @Test
    void lostQueuesContinueAfterTheirMessagesInTheTier() throws Exception {
        Broker first = rig.start(0);
        rig.send(first, "old");
        rig.send(first, "delayed", "DELAY=1");
        rig.group.setClockAhead(Duration.ofSeconds(5));
        await().until(() -> rig.group.bodies(first).size() == 2);
        rig.evict(first);
        first.close();
        for (Path file : FileOps.system().list(rig.group.directory(0))) {
            if (file.getFileName().toString().matches("consumequeue|queues\\.gen-.*")) {
                Files.move(file, folder.resolve(file.getFileName()));
            }
        }

        Broker broker = rig.start(0);
        rig.send(broker, "new");
        rig.send(broker, "delayed again", "DELAY=1");
        rig.group.setClockAhead(Duration.ofSeconds(10));
        await().untilAsserted(() ->
                assertThat(rig.group.bodies(broker)).containsExactly("old", "delayed", "new", "delayed again"));
    }

    @Test
    void commitHoldsWhileItsHalfMessageCannotBeRead() throws Exception {
        Broker broker = rig.start(0);
        rig.send(broker, "half", "TRAN_MSG=true", "PGROUP=producers");
        rig.evict(broker);
        Path away = Files.move(rig.bucket, folder.resolve("away"));

        assertThat(rig.ask(broker, new ResolveTransaction("half", true)).remark())
                .contains("keeps trying");
        assertThat(rig.ask(broker, new ResolveTransaction("half", false)).remark())
                .contains("the first decision holds");

        Files.move(away, rig.bucket);
        await().untilAsserted(() -> assertThat(rig.group.bodies(broker)).containsExactly("half"));
    }

    @Test
    void scrapeReportsTheLagDuringAnOutage() throws Exception {
        Broker broker = rig.start(0);
        rig.send(broker, "old");
        rig.ok(broker, new CreateGroup(GroupConfig.of("g")));
        rig.ok(broker, new UpdateConsumerOffset("g", "T", 0, 0));
        rig.group.setClockAhead(Duration.ofHours(5));
        rig.evict(broker);
        rig.group.setClockAhead(Duration.ofHours(6));

        Path away = Files.move(rig.bucket, folder.resolve("away"));
        assertThat(lagHours(broker)).as("the age of the local log").isEqualTo(1);
        Files.move(away, rig.bucket);
        await().until(() -> lagHours(broker) == 6);
    }

    private static long lagHours(Broker broker) throws IOException {
        Matcher lag = Pattern.compile("\nrocketmq_consumer_lag_latency_milliseconds\\{.*} (.*)")
                .matcher(GroupRig.page(broker, "/metrics"));
        assertThat(lag.find()).isTrue();
        return Math.round(Double.parseDouble(lag.group(1)) / Duration.ofHours(1).toMillis());
    }

    @Test
    void restoredBrokerRecognizesRepeatsAndWarnsOfNothing() throws Exception {
        Broker lost = rig.start(0, "tieredBackup", "true");
        rig.ok(lost, DeduplicationTest.topic("T", "1h"));
        rig.send(lost, "once");
        long end = rig.fillSegment(lost);
        await().until(() -> rig.hasBackupAfter(end));
        lost.close();
        rig.restore(1, true);

        try (LogLines log = new LogLines(MessageStore.class.getName())) {
            Broker broker = rig.start(1, "tieredBackup", "true");
            rig.send(broker, "once");
            rig.send(broker, "new");
            assertThat(rig.group.bodies(broker)).containsExactly("once", "new");
            assertThat(log.of("store put right")).isEmpty();
        }
    }
}

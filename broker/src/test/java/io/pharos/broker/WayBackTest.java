package io.pharos.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.core.statelog.WayBack;
import io.pharos.protocol.broker.AckMessage;
import io.pharos.protocol.broker.ChangeInvisibleTime;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.GetBrokerConfig;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.PopReceipt;
import io.pharos.protocol.broker.UpdateBrokerConfig;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.internal.migration.GetWayBack;
import io.pharos.protocol.internal.migration.PrepareWayBack;
import io.pharos.protocol.internal.timer.CancelTimer;
import io.pharos.protocol.internal.timer.TimerNames;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.testkit.ManualTable;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A broker's part in the way back. The module interop runs it with Apache RocketMQ itself. */
class WayBackTest {
    private static final String TOPIC = DeferredRig.TOPIC;

    @TempDir
    Path folder;

    private GetWayBack.Report report(DeferredRig rig) throws Exception {
        return GetWayBack.Report.decode(rig.ask(new GetWayBack()).body());
    }

    private static void succeeds(Command response) {
        assertThat(response.code()).as(String.valueOf(response.remark())).isZero();
    }

    /** What each start of Apache RocketMQ does. */
    private Void runApache() throws IOException {
        Files.writeString(folder.resolve("lock"), "lock", StandardOpenOption.WRITE);
        return null;
    }

    private static void update(DeferredRig rig, String line) throws Exception {
        succeeds(rig.ask(new UpdateBrokerConfig(UTF_8.encode(line))));
    }

    private static String config(DeferredRig rig) throws Exception {
        return AccessRig.text(rig.ask(new GetBrokerConfig()));
    }

    @Test
    void manualHasEachDeclaration() throws Exception {
        Map<WayBack.Fate, String> returns = Map.of(
                WayBack.Fate.SHARED,
                "Apache RocketMQ's applies",
                WayBack.Fate.ENDS,
                "Starts anew",
                WayBack.Fate.RESUMES,
                "Resumes");
        try (DeferredRig rig = new DeferredRig(folder)) {
            new ManualTable("migration.md", "| State | With Apache RocketMQ | When the store returns |")
                    .check(rig.broker().features().waysBack().stream()
                            .map(state -> "| %s | %s | %s |"
                                    .formatted(
                                            state.subject(),
                                            state.effect().replaceAll("'(pharos [^']*)'", "`$1`"),
                                            returns.get(state.fate())))
                            .toList());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void timersThatWereHandedOverTwiceArriveOnceWithPharos(boolean hasApacheRun) throws Exception {
        try (DeferredRig rig = new DeferredRig(folder)) {
            rig.send("later", "TIMER_DELAY_SEC=3600");
            succeeds(rig.ask(new PrepareWayBack(true)));
            assertThat(rig.restart(() -> null).sentence()).isEmpty();
            rig.send("latest", "TIMER_DELAY_SEC=7200");
            assertThat(rig.restart(() -> hasApacheRun ? runApache() : null).sentence())
                    .isEmpty();

            assertThat(report(rig).prepared()).isEqualTo(!hasApacheRun);
            assertThat(rig.stat("timerCongestNum")).isEqualTo(2);
            assertThat(folder.resolve("timers")).isDirectoryNotContaining("glob:**/lost-*");
            rig.advance(Duration.ofHours(3));
            rig.awaitBodies(TOPIC, "later", "latest");
        }
    }

    @Test
    void onlyTheLastTimerOfANameIsHandedOver() throws Exception {
        try (DeferredRig rig = new DeferredRig(folder)) {
            rig.send("replaced", "TIMER_DELAY_SEC=3600", TimerNames.PROPERTY + "=a");
            rig.send("replacement", "TIMER_DELAY_SEC=3600", TimerNames.PROPERTY + "=a");
            rig.send("cancelled", "TIMER_DELAY_SEC=3600", TimerNames.PROPERTY + "=b");
            succeeds(rig.ask(new CancelTimer(TOPIC, "b")));
            succeeds(rig.ask(new PrepareWayBack(true)));

            assertThat(rig.restart(this::runApache).sentence()).isEmpty();

            assertThat(rig.stat("timerCongestNum")).isOne();
            rig.advance(Duration.ofHours(2));
            rig.awaitBodies(TOPIC, "replacement");
        }
    }

    @Test
    void timersOutlastApacheWithoutAPreparation() throws Exception {
        try (DeferredRig rig = new DeferredRig(folder)) {
            rig.send("later", "TIMER_DELAY_SEC=3600");
            succeeds(rig.ask(new PrepareWayBack(true)));
            succeeds(rig.ask(new PrepareWayBack(false)));

            assertThat(rig.restart(this::runApache).sentence()).contains("1 timed messages", "pharos go-back");
            rig.advance(Duration.ofHours(2));
            rig.awaitBodies(TOPIC, "later");
        }
    }

    @Test
    void waitingAndDueRetriesOfPopsGoToApachesTopic() throws Exception {
        try (DeferredRig rig = new DeferredRig(folder)) {
            rig.send("waiting");
            Command popped = rig.ask(AccessRig.pop("g", TOPIC, 0));
            PopMessage.Answer pop = PopMessage.Answer.from(popped.ext());
            PopReceipt receipt = new PopReceipt(
                    0, pop.popTime(), pop.invisibleMillis(), 0, 0, rig.broker().name(), 0, 0);
            succeeds(rig.ask(new ChangeInvisibleTime(AckMessage.of("g", TOPIC, receipt), 3_600_000, false)));
            succeeds(rig.ask(new CreateTopic(
                    new TopicConfig("%RETRY%g", 1, 1, 6, 0, false, "SINGLE_TAG", Map.of()), "TBW102", null)));
            succeeds(rig.trySend("%RETRY%g", "due", "RETRY_TOPIC=" + TOPIC));
            succeeds(rig.ask(new PrepareWayBack(true)));

            assertThat(rig.restart(this::runApache).sentence()).isEmpty();

            assertThat(rig.bodies("%RETRY%g_" + TOPIC)).containsExactly("due");
            rig.advance(Duration.ofHours(2));
            rig.awaitBodies("%RETRY%g_" + TOPIC, "due", "waiting");
            assertThat(BrokerRig.bodies(rig.ask(AccessRig.pop("g", TOPIC, 0)))).containsExactly("due", "waiting");
        }
    }

    @Test
    void earlierStateEndsOnlyIfApacheHasRun() throws Exception {
        try (DeferredRig rig = new DeferredRig(folder)) {
            rig.restart(this::runApache);
            update(rig, "maxMessageSize=2000000");
            succeeds(rig.ask(new CreateGroup(GroupConfig.of("g").withAttributes(Map.of("+consume.paused", "true")))));
            rig.restart(() -> null);
            assertThat(config(rig)).contains("maxMessageSize=2000000");
            assertThat(report(rig).findings()).anyMatch(found -> found.text().startsWith("Paused groups: g."));

            rig.restart(this::runApache);
            assertThat(config(rig)).doesNotContain("maxMessageSize=2000000");
            assertThat(report(rig).findings()).isEmpty();
        }
    }

    /** The stored forms of 1.4. The second file is left by a crash during a takeover. */
    @Test
    void markersOfAnEarlierRunAreRead() throws Exception {
        try (DeferredRig rig = new DeferredRig(folder)) {
            update(rig, "maxMessageSize=2000000");
            rig.restart(() -> {
                assertThat(folder.resolve("lock")).content().matches("pharos( checkpoint\\.gen-\\d+)+");
                return Files.createFile(folder.resolve("going-back"));
            });
            assertThat(report(rig).prepared()).isTrue();
            assertThat(config(rig)).contains("maxMessageSize=2000000");

            rig.restart(() -> Files.createFile(folder.resolve("from-apache")));

            assertThat(report(rig).prepared()).isFalse();
            assertThat(config(rig)).doesNotContain("maxMessageSize=2000000");
            assertThat(folder.resolve("from-apache")).doesNotExist();
        }
    }

    /** Pharos 1.3 leaves the lock file as it finds it. */
    @ParameterizedTest
    @ValueSource(strings = {"lock", "lockos checkpoint.gen-0"})
    void stateOfAnEarlierReleaseAfterApacheStays(String lock) throws Exception {
        try (DeferredRig rig = new DeferredRig(folder)) {
            update(rig, "maxMessageSize=2000000");
            rig.restart(() -> Files.writeString(folder.resolve("lock"), lock));
            assertThat(config(rig)).contains("maxMessageSize=2000000");
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 3, true", "4, 3, false", "48, 60, false"})
    void timerThatOutlastsAShortRetentionIsALoss(int retentionHours, int delayHours, boolean isLost) throws Exception {
        try (DeferredRig rig = new DeferredRig(folder)) {
            update(rig, "fileReservedTime=" + retentionHours);
            rig.send("later", "TIMER_DELAY_SEC=" + Duration.ofHours(delayHours).toSeconds());

            assertThat(report(rig).findings())
                    .filteredOn(found -> found.kind() == GetWayBack.Kind.LOSS)
                    .filteredOn(found -> found.text().contains("timed messages"))
                    .hasSize(isLost ? 1 : 0);
        }
    }

    @Test
    void stopCompletesTheFileForApache() throws Exception {
        Path file = Files.writeString(
                folder.resolve("broker.conf"), "fileReservedTime=99 # hours\nrecallMessageEnable=false");
        Path credentials = Files.writeString(
                folder.resolve("credentials.json"),
                "{\"credentials\": [{\"accessKey\": \"servers\", \"secretKey\": \"s\\\\\u00e9\"}]}");
        Files.setPosixFilePermissions(credentials, PosixFilePermissions.fromString("rw-------"));
        try (DeferredRig rig = new DeferredRig(
                folder,
                "brokerConfigPath",
                file.toString(),
                "fileReservedTime",
                "99",
                "recallMessageEnable",
                "false",
                "credentialsFile",
                credentials.toString(),
                "peerAccessKey",
                "servers")) {
            assertThat(report(rig).findings().toString())
                    .contains("innerClientAuthenticationCredentials, which Apache RocketMQ needs")
                    .doesNotContain("secretKey", "LOSS");
            succeeds(rig.ask(new PrepareWayBack(true)));
            assertThat(rig.restart(() -> null).sentence()).isEmpty();
            rig.restart(() -> null);
            assertThat(Files.readString(file)).containsOnlyOnce("enablePropertyFilter");
        }

        Properties apache = new Properties();
        apache.load(new ByteArrayInputStream(Files.readAllBytes(file)));
        assertThat(apache)
                .containsEntry("fileReservedTime", "99")
                .containsEntry("recallMessageEnable", "false")
                .containsEntry("enablePropertyFilter", "true")
                .containsEntry("enableMixedMessageType", "true")
                .containsEntry(
                        "innerClientAuthenticationCredentials",
                        "{\"accessKey\":\"servers\",\"secretKey\":\"s\\\\\u00e9\"}")
                .containsKeys("storePathRootDir", "authenticationMetadataProvider", "authorizationMetadataProvider");
        assertThat(Files.getPosixFilePermissions(file)).doesNotContain(PosixFilePermission.OTHERS_READ);
    }

    @Test
    void settingsWithoutAFileAndLongRetentionAreLosses() throws Exception {
        try (DeferredRig rig = new DeferredRig(folder)) {
            update(rig, "maxMessageSize=2000000");
            TopicConfig kept =
                    new TopicConfig("Kept", 1, 1, 6, 0, false, "SINGLE_TAG", Map.of("+reserve.time", "9000"));
            succeeds(rig.ask(new CreateTopic(kept, "TBW102", null)));
            assertThat(report(rig).findings())
                    .filteredOn(found -> found.kind() == GetWayBack.Kind.LOSS)
                    .extracting(GetWayBack.Finding::text)
                    .satisfiesExactly(
                            text -> assertThat(text).contains("Kept", "fileReservedTime"),
                            text -> assertThat(text).contains("maxMessageSize=2000000"));

            succeeds(rig.ask(new PrepareWayBack(true)));
            assertThat(rig.restart(() -> null).sentence())
                    .contains("do not start Apache RocketMQ", "maxMessageSize=2000000");
        }
    }
}

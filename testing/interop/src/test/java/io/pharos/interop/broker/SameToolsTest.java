package io.pharos.interop.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.MqAdmin;
import io.pharos.interop.peer.Release;
import io.pharos.suite.internal.Tags;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** {@code mqadmin} prints the same for a Pharos broker as for an Apache RocketMQ broker with the same history. */
@Tag(Tags.INTEGRATION)
class SameToolsTest {
    /** System topics for transactions, timers and pop, which a Pharos broker does not list. */
    private static final Pattern LATER = Pattern.compile("\\b(RMQ_SYS_(ROCKSDB_)?TRANS_|rmq_sys_)");

    /** Apache RocketMQ settings without meaning in Pharos, mostly sizes of thread pools that it does not have. */
    private static final Set<String> NOT_SHOWN = Set.of(
            "brokerIP2",
            "controllerAddr",
            "endTransactionThreadPoolNums",
            "heartbeatThreadPoolNums",
            "litePullMessageThreadPoolNums",
            "messageStorePlugIn",
            "metricsGrpcExporterHeader",
            "metricsGrpcExporterTarget",
            "metricsLabel",
            "metricsPromExporterHost",
            "processReplyMessageThreadPoolNums",
            "pullMessageThreadPoolNums",
            "putMessageFutureThreadPoolNums",
            "queryMessageThreadPoolNums",
            "rocketmqHome",
            "sendMessageThreadPoolNums");

    private static final Lab LAB = new Lab(SameToolsTest.class);
    private static final ToolsFixture OURS = new ToolsFixture(LAB, Broker.Kind.subject());
    private static final ToolsFixture THEIRS = new ToolsFixture(LAB, Broker.Kind.STOCK);

    @BeforeAll
    static void runTheSameScenarioOnBoth() {
        CompletableFuture<ToolsFixture> ours = CompletableFuture.supplyAsync(OURS::play);
        THEIRS.play();
        ours.join();
    }

    @AfterAll
    static void close() {
        LAB.close();
    }

    static Stream<String> subCommands() {
        return MqAdmin.table(SameToolsTest.class);
    }

    @ParameterizedTest
    @MethodSource("subCommands")
    void subCommandPrintsTheSameForBoth(String line) {
        if (line.contains("@")) {
            // After a stall, a command is interrupted before it has printed its first row.
            await(line).pollDelay(Duration.ZERO).untilAsserted(() -> printsTheSame(line));
        } else {
            printsTheSame(line);
        }
    }

    private static void printsTheSame(String line) {
        boolean measured = line.startsWith("~");
        CompletableFuture<MqAdmin.Outcome> running = CompletableFuture.supplyAsync(() -> OURS.run(line));
        MqAdmin.Outcome theirs = THEIRS.run(line);
        MqAdmin.Outcome ours = running.join();
        assertThat(ours.ended()).as("ours %s", ours).isEqualTo(line.contains("@") ? "running" : "done");
        assertThat(theirs.ended()).as("theirs %s", theirs).isEqualTo(ours.ended());
        assertThat(withoutLaterTopics(OURS.printed().normal(withoutLogOffsets(ours.out()), measured)))
                .isEqualTo(withoutLaterTopics(THEIRS.printed().normal(withoutLogOffsets(theirs.out()), measured)));
        if (line.startsWith("queryMsgByUniqueKey") && line.contains("{msg}")) {
            assertThat(ours.out()).as("ours %s", ours).isNotBlank();
        }
        if (line.startsWith("!")) {
            assertThat(OURS.printed().codes(ours.err()))
                    .contains("CODE: ")
                    .isEqualTo(THEIRS.printed().codes(theirs.err()));
        } else {
            assertThat(OURS.printed().causes(ours.err()))
                    .isEqualTo(THEIRS.printed().causes(theirs.err()));
        }
    }

    @Test
    void everyFigureAndEverySettingOfApacheIsShown() {
        assertThat(names(OURS, "brokerStatus -b {a}")).containsAll(names(THEIRS, "brokerStatus -b {a}"));
        Set<String> settings = names(THEIRS, "getBrokerConfig -b {a}");
        assertThat(settings).hasSizeGreaterThan(400);
        settings.removeAll(NOT_SHOWN);
        assertThat(names(OURS, "getBrokerConfig -b {a}")).containsAll(settings);
    }

    @Test
    void theToolsOfBothReleasesExportTheConfiguration() {
        Map<String, Object> ours = OURS.exportedConfig(Release.V5_5_0);
        assertThat(ours).containsEntry("useTLS", "false").containsAllEntriesOf(THEIRS.exportedConfig(Release.V5_5_0));
        // The 4.9.7 tools fail against Apache RocketMQ 5.5.0, which no longer has filterServerNums.
        assertThat(OURS.exportedConfig(Release.V4_9_7)).isEqualTo(ours);
    }

    /** Returns the text before the colon or equals sign of each line. */
    private static Set<String> names(ToolsFixture stage, String line) {
        Set<String> names = new TreeSet<>();
        for (String printed : stage.run(line).out().lines().toList()) {
            if (!printed.startsWith("=")) {
                names.add(printed.replaceFirst("_/.*", "").replaceFirst(" *[:=] .*", ""));
            }
        }
        return names;
    }

    /** A Pharos log also has records of topics, groups and offsets between the messages. */
    private static String withoutLogOffsets(String text) {
        return text.replaceAll("(CommitLog Offset: +|commitLogOffset=|physicOffset=)\\d+", "$1OFFSET");
    }

    private static String withoutLaterTopics(String text) {
        return text.lines().filter(line -> !LATER.matcher(line).find()).collect(Collectors.joining("\n"));
    }
}

package io.pharos.app.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Fails for a command in a remedy of {@code doctor} that no test follows. It reads the commands from the sources. */
class RemedyCoverageTest {
    private static final String DOCTOR = "/io/pharos/admin/internal/doctor/";

    /** The classes outside that package whose texts {@code doctor} prints as remedies. */
    private static final Set<String> OTHER_SOURCES = Set.of(
            "BrokerGroup",
            "BrokerRoster",
            "GroupPauses",
            "LaneController",
            "LeftTopic",
            "LogMismatchException",
            "SlotProblem",
            "StallTexts",
            "StandbyCheck",
            "StorageProblem",
            "TopicKeys",
            "UnorderedRead");

    /** They only show something, or start a server. */
    private static final Set<String> HARMLESS = Set.of(
            "acl denials",
            "broker",
            "cluster",
            "dlq list",
            "doctor",
            "group describe",
            "group list",
            "mirror status",
            "quota list",
            "storage status");

    /** Remedies that repeat the operator's own last command. */
    private static final Set<String> INCOMPLETE = Set.of("acl", "user", "quota set", "quota delete");

    /** By source and command, the text of the finding in the row of {@link RemediesTest} that follows the remedy. */
    private static final Map<String, String> ROWS = Map.ofEntries(
            Map.entry("AccessChecks: broker copy-metadata", "clerk (only on b)"),
            Map.entry("AccessChecks: config set", "serves the requests that access control would deny"),
            Map.entry("BrokerGroup: replica remove", "[group_down] c"),
            Map.entry("BrokerRoster: broker add", "[duplicate_broker] d"),
            Map.entry("Doctor: config set", "[stop_write] b: is not readable"),
            Map.entry("Doctor: fence lift", "[stop_write] orders: fenced"),
            Map.entry("Doctor: undrain", "[stop_write] b: fenced"),
            Map.entry("DriftChecks: config set", "fileReservedTime is 72 on b and 720 on a"),
            Map.entry("GroupPauses: group resume", "[paused_group] resting"),
            Map.entry("LaneController: group promote", "its base group nobody does not exist"),
            Map.entry("LeftTopic: group forget", "[left_topic] mover"),
            Map.entry("MemberChecks: broker add", "[store_replaced] b"),
            Map.entry("QuotaChecks: broker copy-metadata", "[quotas_differ] b"),
            Map.entry("ReplicationChecks: broker remove", "[replication] b/1"),
            Map.entry("ReplicationChecks: replica remove", "[replication] c/4"));

    /** The tests that follow the remedies which need another kind of cluster or client. */
    private static final Map<String, String> OTHER_TESTS = Map.ofEntries(
            Map.entry("AccessChecks: user rotate", "RemediesTest"),
            Map.entry("DriftChecks: broker resolve", "CatalogTest"),
            Map.entry("LaneChecks: group update", "LanesTest"),
            Map.entry("LogMismatchException: recover", "RecoveryProceduresTest"),
            Map.entry("LossChecks: config set", "FullDiskAdviceTest"),
            Map.entry("LossChecks: group forget", "StorageCommandsTest"),
            Map.entry("LossChecks: topic update", "StorageCommandsTest"),
            Map.entry("MemberChecks: broker remove", "MissedRemovalTest"),
            Map.entry("MirrorChecks: mirror promote", "MirrorCommandsTest"),
            Map.entry("MirrorChecks: mirror recover", "MirrorCommandsTest"),
            Map.entry("MirrorChecks: mirror remove", "MirrorCommandsTest"),
            Map.entry("PopChecks: topic update", "LiteTopicsTest"),
            Map.entry("ReplicationChecks: migrate", "MigrationCases"),
            Map.entry("ReplicationChecks: recover", "RecoveryProceduresTest"),
            Map.entry("SlotProblem: topic rebalance", "KeyMovesTest"),
            // Only its skip. No test follows the reset for a message that has expired.
            Map.entry("StallTexts: group", "StalledConsumersTest"),
            Map.entry("StandbyCheck: mirror recover", "RegionRetentionTest"),
            Map.entry("StorageProblem: group create", "LifetimeGuidesTest"),
            Map.entry("StorageProblem: group delete", "LifetimeGuidesTest"),
            Map.entry("StorageProblem: topic update", "LifetimeGuidesTest"),
            Map.entry("UnorderedRead: group update", "GrpcOperationsTest"));

    private static final Pattern COMMAND = Pattern.compile("['\"]pharos ([a-z][a-z-]*(?: [a-z][a-z-]*)?)");

    @Test
    void everyCommandInARemedyIsFollowedByATest() throws IOException {
        Set<String> remedies = new TreeSet<>();
        for (Path source : files("src/main", "admin", "broker", "protocol")) {
            if (source.toString().contains(DOCTOR) || OTHER_SOURCES.contains(nameOf(source))) {
                COMMAND.matcher(Files.readString(source))
                        .results()
                        .map(match -> match.group(1))
                        .filter(command -> !HARMLESS.contains(command) && !INCOMPLETE.contains(command))
                        .forEach(command -> remedies.add(nameOf(source) + ": " + command));
            }
        }

        assertThat(remedies)
                .isNotEmpty()
                .filteredOn(remedy -> !ROWS.containsKey(remedy) && !OTHER_TESTS.containsKey(remedy))
                .as("remedies without a row in RemediesTest")
                .isEmpty();
        List<String> rows = new RemediesTest().findingsAndCommands();
        List<Path> tests = files("src/test", "app", "testing/interop");
        for (String remedy : remedies) {
            String command = remedy.substring(remedy.indexOf(": ") + 2);
            if (ROWS.containsKey(remedy)) {
                assertThat(rows).contains(ROWS.get(remedy) + " " + command);
            } else {
                assertThat(tests)
                        .as(remedy)
                        .filteredOn(test -> nameOf(test).equals(OTHER_TESTS.get(remedy)))
                        .anySatisfy(test -> assertThat(test).content().contains(command));
            }
        }
    }

    private static List<Path> files(String tree, String... modules) throws IOException {
        List<Path> files = new ArrayList<>();
        for (String module : modules) {
            try (Stream<Path> all = Files.walk(Path.of("..", module, tree, "java"))) {
                all.filter(Files::isRegularFile).forEach(files::add);
            }
        }
        return files;
    }

    private static String nameOf(Path source) {
        return source.getFileName().toString().replace(".java", "");
    }
}

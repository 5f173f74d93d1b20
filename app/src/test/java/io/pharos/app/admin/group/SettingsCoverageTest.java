package io.pharos.app.admin.group;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.internal.retry.RetryPolicy;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each setting of a group is run with each kind of client, has a test of its own, or gets a note from {@code group describe}. */
@Tag(Tags.INTEGRATION)
class SettingsCoverageTest {
    /** A setting, and the module, the class and the method of a test that runs it with each kind of client. */
    private static final String WITH_EACH_CLIENT = """
            retryMaxTimes testing/interop RetryPolicyInteropTest consumerFollowsTheGroupsLimitAndBackoff
            pharosRetryLimit testing/interop RetryPolicyInteropTest consumerFollowsTheGroupsLimitAndBackoff
            retry.backoff testing/interop RetryPolicyInteropTest consumerFollowsTheGroupsLimitAndBackoff
            consume.paused testing/interop RetryPolicyInteropTest pauseHoldsEachKindAndOnlySendBacksNeedARetryQueue
            retryQueueNums testing/interop RetryPolicyInteropTest pauseHoldsEachKindAndOnlySendBacksNeedARetryQueue
            """;

    /** The same for a test of its effect, or of the report or refusal that a consumer gets if it cannot follow the setting. */
    private static final String WITH_SOME_CLIENTS = """
            consumeEnable broker PullingTest forbiddenPullIsRejectedWithTheReason
            consumeEnable grpc WholeTopicTest aGroupThatRefusesIsReportedAndDoesNotStopTheOthers
            notifyConsumerIdsChangedEnable broker ClientsTest broadcastMembersAndGroupsWithoutNotificationsAreNotNotified
            order.check app GrpcOperationsTest aGroupThatReadsAFifoTopicWithoutOrderIsReportedUntilTheRemedyIsFollowed
            key.max.inflight testing/interop KeysGuideTest apacheRocketMqsPushConsumerKeepsTheOrderOfAKeyThroughARetry
            key.max.inflight testing/interop KeysGuideTest aMemberThatPullsIsReported
            key.property testing/interop KeysGuideTest smallTenantsPassALargeBacklog
            key.max.run broker KeyRunsTest consumerAndGroupDecideTheLength
            pop.broadcast testing/interop KeysGuideTest everyInstanceReceivesEveryMessage
            pop.broadcast http HttpApiTest whatCannotWorkIsRefusedAlsoWhereTheTopicIsNot
            lane.of grpc GrpcLanesTest laneInheritsTheOrderAndTheKeyLimit
            lane.of broker LaneStateTest consumerThatCannotKeepItsGroupsPromiseIsTold
            lane.percent http HttpApiTest laneTakesItsShareFromTheBaseGroup
            lane.match broker LaneStateTest slaveDividesTheMessagesAsItsMasterDoes
            lane.closed app LanesTest promotionUnderLoadLosesNothing
            lane.idle.seconds app LanesTest idleLaneHandsBackOnlyWhatItHasNotFinished
            ttl.dead.letter broker MessageExpiryTest eachExpiredMessageBecomesOneDeadLetterThatDoesNotExpire
            ttl.dead.letter app LifetimeGuidesTest expiredCodesBecomeDeadLettersThatCanBeResent
            lite.bind.topic grpc LiteApiTest aLiteConsumerGetsNothingWhileItsGroupIsNotBound
            lite.bind.topic http HttpApiTest whatCannotWorkIsRefusedAlsoWhereTheTopicIsNot
            lite.sub.model grpc LiteApiTest anEvictedClientIsNotifiedAndDoesNotReturnThroughItsNextSync
            lite.sub.reset.offset.exclusive broker LiteServiceTest anEvictionWaitsForTheHolderUnlessItResets
            lite.sub.reset.offset.unsubscribe broker LiteServiceTest anEvictionWaitsForTheHolderUnlessItResets
            lite.sub.client.quota broker LiteServiceTest subscriptionsAreBoundedAndThoseOfSilentClientsEnd
            lite.sub.wildcard broker LiteModelTest eachNameKeepsItsOrderAndHasOneHolder
            """;

    /** A setting, a value of it in JSON, and how its note begins. */
    private static final String NOTED = """
            consumeMessageOrderly true --ordered applies only to gRPC and HTTP consumers
            priority.factor "80" priority.factor applies only to consumers that pop
            groupRetryPolicy {"type":"EXPONENTIAL"} groupRetryPolicy applies only to gRPC push consumers
            retryQueueNums 0 retryQueueNums=0 turns off retries only for unordered consumers that pull
            consumeBroadcastEnable false consumeBroadcastEnable applies only to consumers that pull
            whichBrokerWhenConsumeSlowly 2 whichBrokerWhenConsumeSlowly applies only to Apache RocketMQ's
            consumeTimeoutMinute 1 consumeTimeoutMinute is stored, but has no effect
            consumeFromMinEnable false consumeFromMinEnable is stored, but has no effect
            brokerId 1 brokerId is stored, but has no effect
            groupSysFlag 1 groupSysFlag is stored, but has no effect
            subscriptionDataSet [{"topic":"orders"}] subscriptionDataSet is stored, but has no effect
            lite.sub.client.max.event.cnt "5" lite.sub.client.max.event.cnt is stored, but has no effect
            """;

    private static List<String[]> rows(String table, int columns) {
        return table.lines().map(line -> line.split(" ", columns)).toList();
    }

    /** A broker lists them when it refuses another one. */
    private static List<String> attributes() {
        GroupConfig group = GroupConfig.of("any");
        Throwable refusal = catchThrowable(
                () -> group.withAttributes(Map.of("unknown", "1")).following(group));
        Matcher supported = Pattern.compile("it supports \\[(.+)]").matcher(String.valueOf(refusal));
        assertThat(supported.find()).as("%s", refusal).isTrue();
        return List.of(supported.group(1).split(", ", -1));
    }

    @Test
    void eachSettingIsInATable() {
        Set<String> settings = new TreeSet<>(attributes());
        Stream.of(GroupConfig.class.getRecordComponents())
                .map(RecordComponent::getName)
                .forEach(settings::add);
        settings.removeAll(Set.of("name", "attributes", "others"));
        settings.addAll(List.of("groupRetryPolicy", "subscriptionDataSet", RetryPolicy.LIMIT_MEMBER));

        assertThat(rows(WITH_EACH_CLIENT + WITH_SOME_CLIENTS + NOTED, 2))
                .map(row -> row[0])
                .hasSameElementsAs(settings);
    }

    @Test
    void namedTestsExist() throws IOException {
        for (String[] row : rows(WITH_EACH_CLIENT + WITH_SOME_CLIENTS, 4)) {
            List<String> lines = new ArrayList<>();
            try (Stream<Path> files = Files.walk(Path.of("..", row[1], "src/test/java"))) {
                for (Path file :
                        files.filter(path -> path.endsWith(row[2] + ".java")).toList()) {
                    lines.addAll(Files.readAllLines(file));
                }
            }
            assertThat(lines.stream().anyMatch(line -> line.contains("void " + row[3] + "(")))
                    .as("the test exists: %s", String.join(" ", row))
                    .isTrue();
        }
    }

    @Test
    void describeNamesTheSettingsThatConsumersIgnore(@TempDir Path directory) throws Exception {
        try (OperatedCluster cluster = new OperatedCluster(directory, 1)) {
            BrokerClient broker = cluster.startBroker("a");
            cluster.ok("group create plain --max-retries 3 --backoff 1s..1m");
            assertThat(cluster.ok("group describe plain")).doesNotContain("Note:");

            for (String[] row : rows(NOTED, 3)) {
                String group = row[0].replace('.', '-');
                String member = "\"" + row[0] + "\":" + row[1];
                String json = "{\"groupName\":\"" + group + "\","
                        + (attributes().contains(row[0]) ? "\"attributes\":{" + member + "}" : member) + "}";
                broker.call(new CreateGroup(GroupConfig.decode(UTF_8.encode(json))));

                assertThat(cluster.ok("group describe " + group))
                        .containsOnlyOnce("Note:")
                        .contains("Note: " + row[2]);
            }
        }
    }
}

package io.pharos.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.broker.consume.pull.PullFeature;
import io.pharos.protocol.broker.DeleteTopicInBroker;
import io.pharos.protocol.broker.GetConsumerConnectionList;
import io.pharos.protocol.broker.HeartBeat;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.InvokeBrokerToResetOffset;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.QueryConsumerOffset;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.broker.UnregisterClient;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Rewinds, stale requests and new groups, over real connections to one shared broker. */
class ConsumingTest {
    @TempDir
    private static Path folder;

    private static BrokerRig first;
    private static BrokerRig second;
    private static Broker broker;

    /** The topic and the group of the running test. */
    private String name;

    @BeforeAll
    static void start() throws Exception {
        first = new BrokerRig();
        second = new BrokerRig();
        broker = first.broker(folder);
    }

    @AfterAll
    static void stop() {
        second.close();
        first.close();
    }

    @BeforeEach
    void sendTenMessages(TestInfo test) throws Exception {
        name = test.getTestMethod().orElseThrow().getName();
        for (int i = 0; i < 10; i++) {
            assertThat(first.send(broker, name, "m" + i, "").code()).isZero();
        }
    }

    private void join(BrokerRig client, String clientId) throws Exception {
        join(client, clientId, "CONSUME_PASSIVELY");
    }

    private void join(BrokerRig client, String clientId, String consumeType) throws Exception {
        join(client, clientId, consumeType, "CLUSTERING");
    }

    private void join(BrokerRig client, String clientId, String consumeType, String model) throws Exception {
        Membership member = new Membership(
                name, consumeType, model, null, false, new TreeMap<>(Map.of(name, Subscription.toTags(name, "*", 1))));
        HeartBeatBody body =
                new HeartBeatBody(clientId, new TreeSet<>(), new TreeMap<>(Map.of(name, member)), 0, false);
        assertThat(client.ask(broker, new HeartBeat(ByteBuffer.wrap(body.encode())))
                        .code())
                .isZero();
    }

    /** Pulls two messages, and commits an offset above zero. */
    private Command pull(BrokerRig client, long offset, long commit) throws Exception {
        int flags = commit > 0 ? PullMessage.COMMIT : 0;
        return client.ask(
                broker, new PullMessage(false, name, name, 0, offset, 2, flags, commit, 0, null, 1, "TAG", null));
    }

    private Command pullWith(String subscription) throws Exception {
        return first.ask(
                broker,
                new PullMessage(
                        false, name, name, 0, 0, 2, PullMessage.SUBSCRIPTION, 0, 0, subscription, 1, "TAG", null));
    }

    private int commit(BrokerRig client, long offset) throws Exception {
        return client.ask(broker, new UpdateConsumerOffset(name, name, 0, offset))
                .code();
    }

    private void assertOffset(long offset) throws Exception {
        assertThat(first.ask(broker, new QueryConsumerOffset(name, name, 0, false))
                        .ext()
                        .get("offset"))
                .isEqualTo(Long.toString(offset));
    }

    @Test
    void aNewGroupCommitsRightAfterItsFirstPullAndRewinds() throws Exception {
        assertThat(pullWith("*").remark()).isEqualTo("FOUND");
        assertThat(commit(first, 9)).isZero();
        assertThat(commit(first, 3)).isZero();
        assertOffset(3);
    }

    @Test
    void aPollingConsumerThatIsMovedByItsPullDoesNotCommitItsOldOffset() throws Exception {
        join(first, "a", "CONSUME_ACTIVELY");
        recreateTopic();
        assertThat(pull(first, 10, 0).code()).isEqualTo(ResponseCode.PULL_OFFSET_MOVED);

        assertRepeatedCommitIsIgnored(10);
    }

    @Test
    void aPollingConsumerThatIsMovedByADeletionDoesNotCommitItsOldOffset() throws Exception {
        join(first, "a", "CONSUME_ACTIVELY");
        pull(first, 8, 0);
        var waiting = first.asking(
                broker,
                new PullMessage(false, name, name, 0, 10, 2, PullMessage.SUSPEND, 0, 60_000, null, 1, "TAG", null));
        await().until(() ->
                broker.features().feature(PullFeature.class).pulling().waiting() > 0);
        recreateTopic();
        assertThat(waiting.join().code()).isEqualTo(ResponseCode.PULL_OFFSET_MOVED);

        assertRepeatedCommitIsIgnored(10);
    }

    @Test
    void aRejectedCommitOfAPollingConsumerStaysRejectedWhenItsPullsPassIt() throws Exception {
        join(first, "a", "CONSUME_ACTIVELY");
        recreateTopic();
        commit(first, 7);
        assertThat(pull(first, 10, 0).code()).isEqualTo(ResponseCode.PULL_OFFSET_MOVED);

        assertRepeatedCommitIsIgnored(7);
    }

    @Test
    void aPollingConsumerThatWorksThroughItsOldBufferCommitsNoneOfIt() throws Exception {
        join(first, "a", "CONSUME_ACTIVELY");
        recreateTopic();
        commit(first, 3);
        assertThat(pull(first, 10, 0).code()).isEqualTo(ResponseCode.PULL_OFFSET_MOVED);

        assertRepeatedCommitIsIgnored(8);
    }

    @Test
    void aPollingConsumerThatHasCaughtUpBelowItsOldOffsetCommits() throws Exception {
        join(first, "a", "CONSUME_ACTIVELY");
        recreateTopic();
        assertThat(pull(first, 50, 0).code()).isEqualTo(ResponseCode.PULL_OFFSET_MOVED);
        for (int offset = 0; offset < 12; offset += 2) {
            pull(first, offset, 0);
        }

        first.oneWay(broker, new UpdateConsumerOffset(name, name, 0, 12));

        assertOffset(12);
    }

    @Test
    void aPollingConsumerThatIsResetAfterABreakDoesNotCommitItsOldOffset() throws Exception {
        join(first, "a", "CONSUME_ACTIVELY");
        recreateTopic();
        resetToStart();
        assertThat(litePull(10).remark()).isEqualTo("OFFSET_RESET");
        assertThat(BrokerRig.bodies(litePull(0))).hasSize(12);

        first.oneWay(broker, new UpdateConsumerOffset(name, name, 0, 10));

        assertOffset(0);
    }

    @Test
    void aPollingConsumerThatIsResetWithoutABreakCommitsWhatItHasReadAgain() throws Exception {
        join(first, "a", "CONSUME_ACTIVELY");
        resetToStart();
        assertThat(litePull(10).remark()).isEqualTo("OFFSET_RESET");
        assertThat(BrokerRig.bodies(litePull(0))).hasSize(10);

        first.oneWay(broker, new UpdateConsumerOffset(name, name, 0, 10));

        assertOffset(10);
    }

    @Test
    void aPollingBroadcastConsumerThatIsResetAfterABreakDoesNotRestartAtItsOldOffset() throws Exception {
        join(first, "a", "CONSUME_ACTIVELY", "BROADCASTING");
        recreateTopic();
        resetToStart();
        assertThat(pull(first, 10, 0).remark()).isEqualTo("OFFSET_RESET");
        assertThat(BrokerRig.bodies(pull(first, 0, 0))).startsWith("new0");

        join(second, "a", "CONSUME_ACTIVELY", "BROADCASTING");

        assertThat(PullMessage.Answer.from(pull(second, 10, 0).ext()).nextOffset())
                .isZero();
    }

    @Test
    void aConsumerThatPullsAfterTheEndOfANewStoreReadsItFromTheStart() throws Exception {
        join(first, "a");
        assertThat(nextOffset(pull(first, 500, 500))).isZero();

        join(first, "a", "CONSUME_ACTIVELY");
        assertThat(nextOffset(litePull(500))).isZero();
        assertThat(nextOffset(pull(first, 500, 0)))
                .as("a pull consumer chooses its offsets")
                .isEqualTo(10);

        join(second, "b", "CONSUME_PASSIVELY", "BROADCASTING");
        assertThat(nextOffset(pull(second, 500, 0))).isZero();
    }

    @Test
    void pullConsumerWithItsOwnOffsetsReadsARecreatedTopicBeyondItsOldEnd() throws Exception {
        recreateTopic();

        assertThat(BrokerRig.bodies(ownPull(first, 11))).containsExactly("new11");
    }

    @Test
    void pullConsumerThatReturnsWithItsOffsetAfterABreakIsServed() throws Exception {
        recreateTopic();

        assertThat(nextOffset(ownPull(first, 10))).isZero();
        assertThat(BrokerRig.bodies(ownPull(second, 10)))
                .as("in another process")
                .containsExactly("new10", "new11");
        assertThat(BrokerRig.bodies(ownPull(first, 10))).hasSize(2);
    }

    @Test
    void pullConsumerWhoseGroupKeepsOffsetsIsCorrectedOnEachConnection() throws Exception {
        join(first, "a", "CONSUME_ACTIVELY");
        recreateTopic();
        assertThat(commit(second, 1)).isZero();

        assertThat(nextOffset(ownPull(first, 10))).isEqualTo(1);
        join(second, "a", "CONSUME_ACTIVELY");
        assertThat(nextOffset(ownPull(second, 10)))
                .as("the first response may have been lost")
                .isEqualTo(1);
        assertThat(BrokerRig.bodies(ownPull(second, 10))).hasSize(2);
    }

    @Test
    void pullConsumerThatReturnsWithItsOffsetAfterAResetIsServed() throws Exception {
        join(first, "a", "CONSUME_ACTIVELY");
        resetToStart();

        assertThat(nextOffset(ownPull(first, 8))).isZero();
        assertThat(BrokerRig.bodies(ownPull(second, 8))).containsExactly("m8", "m9");
    }

    @Test
    void waitingPullOfADeletedTopicContinuesAtTheStartAndNotAtItsGroupsOffset() throws Exception {
        join(first, "a");
        int flags = PullMessage.COMMIT | PullMessage.SUSPEND;
        CompletableFuture<Command> waiting = first.asking(
                broker, new PullMessage(false, name, name, 0, 10, 2, flags, 7, 60_000, null, 1, "TAG", null));
        assertOffset(7);

        recreateTopic();

        assertThat(nextOffset(waiting.get())).isZero();
    }

    private Command ownPull(BrokerRig client, long offset) throws Exception {
        return client.ask(broker, AccessRig.pull(name, name, offset, 0));
    }

    private static long nextOffset(Command moved) {
        assertThat(moved.code()).isEqualTo(ResponseCode.PULL_OFFSET_MOVED);
        return PullMessage.Answer.from(moved.ext()).nextOffset();
    }

    private void resetToStart() throws Exception {
        assertThat(second.ask(broker, new InvokeBrokerToResetOffset(name, name, 0, 0L, -1, true))
                        .code())
                .isZero();
    }

    @Test
    void aPollingBroadcastConsumerDoesNotRestartAtItsOldOffset() throws Exception {
        join(first, "a", "CONSUME_ACTIVELY", "BROADCASTING");
        recreateTopic();
        assertThat(pull(first, 10, 0).code()).isEqualTo(ResponseCode.PULL_OFFSET_MOVED);
        assertThat(BrokerRig.bodies(pull(first, 0, 0))).startsWith("new0");

        join(second, "a", "CONSUME_ACTIVELY", "BROADCASTING");

        assertThat(PullMessage.Answer.from(pull(second, 10, 0).ext()).nextOffset())
                .isZero();
    }

    @Test
    void aMovedLitePullConsumerDoesNotCommitItsOldOffsetAfterAReconnect() throws Exception {
        join(first, "a", "CONSUME_ACTIVELY");
        recreateTopic();
        assertThat(litePull(10).code()).isEqualTo(ResponseCode.PULL_OFFSET_MOVED);
        assertThat(BrokerRig.bodies(litePull(0))).hasSize(12);

        join(second, "a", "CONSUME_ACTIVELY");
        second.oneWay(broker, new UpdateConsumerOffset(name, name, 0, 10));

        assertThat(second.ask(broker, new QueryConsumerOffset(name, name, 0, false))
                        .code())
                .isEqualTo(ResponseCode.QUERY_NOT_FOUND);
    }

    private Command litePull(long offset) throws Exception {
        return first.ask(broker, new PullMessage(true, name, name, 0, offset, 32, 0, 0, 0, null, 1, "TAG", null));
    }

    private void recreateTopic() throws Exception {
        assertThat(second.ask(broker, new DeleteTopicInBroker(name)).code()).isZero();
        for (int i = 0; i < 12; i++) {
            assertThat(second.send(broker, name, "new" + i, "").code()).isZero();
        }
    }

    /** The consumer fetches the whole new topic before its application takes a message. */
    private void assertRepeatedCommitIsIgnored(long old) throws Exception {
        for (int offset = 0; offset < 12; offset += 2) {
            assertThat(BrokerRig.bodies(pull(first, offset, 0))).startsWith("new" + offset);
        }
        first.oneWay(broker, new UpdateConsumerOffset(name, name, 0, old));
        assertThat(first.ask(broker, new QueryConsumerOffset(name, name, 0, false))
                        .code())
                .isEqualTo(ResponseCode.QUERY_NOT_FOUND);

        first.oneWay(broker, new UpdateConsumerOffset(name, name, 0, 2));
        first.oneWay(broker, new UpdateConsumerOffset(name, name, 0, old));
        assertOffset(old);
    }

    @Test
    void aPushConsumerReplaysFromItsOwnOffset() throws Exception {
        join(first, "a");
        pull(first, 8, 0);
        commit(first, 10);

        assertThat(BrokerRig.bodies(pull(first, 4, 0))).containsExactly("m4", "m5");
        assertThat(BrokerRig.bodies(pull(first, 6, 0))).containsExactly("m6", "m7");
        assertThat(BrokerRig.bodies(pull(first, 8, 6))).containsExactly("m8", "m9");
        assertOffset(6);
    }

    @Test
    void aPushConsumerRewindsByCommit() throws Exception {
        join(first, "a");
        pull(first, 0, 0);
        commit(first, 2);

        assertThat(commit(first, 1)).isZero();
        assertOffset(1);
    }

    @Test
    void aFormerOwnerDoesNotUndoTheProgressOfItsSuccessor() throws Exception {
        join(first, "a");
        join(second, "b");
        pull(first, 0, 0);
        pull(second, 6, 0);
        commit(second, 8);

        assertThat(commit(first, 1)).isEqualTo(ResponseCode.SYSTEM_ERROR);
        assertThat(PullMessage.Answer.from(pull(first, 2, 2).ext()).nextOffset())
                .isEqualTo(8);
        assertThat(BrokerRig.bodies(pull(first, 8, 2))).containsExactly("m8", "m9");
        assertOffset(8);
    }

    @Test
    void aRestartedConsumerIsNotStale() throws Exception {
        join(first, "a");
        pull(first, 0, 0);
        commit(second, 8);
        first.ask(broker, new UnregisterClient("a", null, name));
        join(first, "a");

        assertThat(BrokerRig.bodies(pull(first, 2, 0))).containsExactly("m2", "m3");
    }

    @Test
    void aPullUsesTheHeartbeatOfAnotherConnection() throws Exception {
        join(first, "a");

        assertThat(BrokerRig.bodies(pull(second, 0, 0))).containsExactly("m0", "m1");
    }

    @Test
    void aPullCarriesThousandsOfTags() throws Exception {
        first.send(broker, name, "tagged", "TAGS\u0001order-type-4999\u0002");
        String tags = IntStream.range(0, 5_000).mapToObj(i -> "order-type-" + i).collect(Collectors.joining(" || "));

        assertThat(BrokerRig.bodies(pullWith(tags))).containsExactly("tagged");
    }

    @ParameterizedTest
    @CsvSource({"1, 0, 0", "\"consume_passively\", \"BroadCasting\", \"0\""})
    void heartbeatEnumsAreReadByOrdinalOrInAnyCase(String type, String model, String from) throws Exception {
        heartbeat(
                first,
                "{'clientID':'a','consumerDataSet':[{'groupName':'NAME','consumeType':" + type + ",'messageModel':"
                        + model + ",'consumeFromWhere':" + from + "}]}");

        assertThat(connections()).contains("CONSUME_PASSIVELY", "BROADCASTING", "\"CONSUME_FROM_LAST_OFFSET\"");
    }

    /** The hashes are those of Apache's clients for Go 2.1.2 and C++ 2.2.0. */
    @ParameterizedTest
    @CsvSource({"订单, '\"-1782228175\"'", "paid, 0"})
    void tagsSelectEvenIfTheClientHashesThemDifferently(String tag, String hash) throws Exception {
        first.send(broker, name, tag, "TAGS\u0001" + tag + "\u0002");
        heartbeat(first, """
    {'clientID':'a','consumerDataSet':[{'groupName':'NAME','subscriptionDataSet':[
     {'topic':'NAME','subVersion':1,'subString':'TAG','tagsSet':['TAG'],'codeSet':[HASH]}]}]}
    """.replace("TAG", tag).replace("HASH", hash));

        assertThat(BrokerRig.bodies(pull(first, 0, 0))).containsExactly(tag);
    }

    @Test
    void aFaultyHeartbeatEntryCostsOnlyItself() throws Exception {
        Command response = heartbeat(first, """
    {'clientID':'a','producerDataSet':[{'groupName':''},7],'consumerDataSet':[[{}],{'groupName':'a b'},
     {'groupName':'NAME','subscriptionDataSet':[{'codeSet':[{}],'topic':'x'},{'topic':'NAME','subVersion':1}]}]}
    """);

        assertThat(response.code()).isZero();
        assertThat(response.remark()).startsWith("faulty entries skipped: 5").endsWith("must have a groupName");
        assertThat(BrokerRig.bodies(pull(first, 0, 0))).containsExactly("m0", "m1");
    }

    @Test
    void membersThatDifferInRetryTopicsSubscribeAlike() throws Exception {
        join(first, "a");
        heartbeat(second, """
    {'clientID':'b','consumerDataSet':[
     {'groupName':'NAME','subscriptionDataSet':[{'topic':'NAME'},{'topic':'%RETRY%NAME'}]}]}
    """);

        assertThat(connections()).contains("%RETRY%").doesNotContain("subscribes differently");
    }

    private Command heartbeat(BrokerRig client, String json) throws Exception {
        return client.ask(broker, new HeartBeat(UTF_8.encode(json.replace("NAME", name))));
    }

    private String connections() throws Exception {
        return UTF_8.decode(
                        first.ask(broker, new GetConsumerConnectionList(name)).body())
                .toString();
    }
}

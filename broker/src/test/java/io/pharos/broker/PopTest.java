package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.protocol.broker.AckMessage;
import io.pharos.protocol.broker.BatchAck;
import io.pharos.protocol.broker.ChangeInvisibleTime;
import io.pharos.protocol.broker.ConsumeStats;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.DeleteGroup;
import io.pharos.protocol.broker.DeleteTopicInBroker;
import io.pharos.protocol.broker.GetAllRequestModes;
import io.pharos.protocol.broker.GetConsumeStats;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.InvokeBrokerToResetOffset;
import io.pharos.protocol.broker.PeekMessage;
import io.pharos.protocol.broker.PollingInfo;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.PopNotification;
import io.pharos.protocol.broker.PopReceipt;
import io.pharos.protocol.broker.QueryConsumerOffset;
import io.pharos.protocol.broker.SendBack;
import io.pharos.protocol.broker.SetRequestMode;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.pull.BulkPop;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.Records;
import io.pharos.protocol.route.TopicConfig;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Pop through the requests of a running broker. */
class PopTest {
    private static final String GROUP = "workers";
    static final String TOPIC = "Jobs";
    private static final long LONG = 600_000;

    @TempDir
    Path directory;

    private BrokerRig rig;
    private Broker broker;

    private record Received(String body, int retries, PopReceipt receipt) {}

    @BeforeEach
    void start() throws Exception {
        rig = new BrokerRig();
        broker = startBroker();
    }

    Broker startBroker(String... settings) throws Exception {
        return rig.broker(directory, settings);
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    @Test
    void receiptsAndInvisibleTimesSurviveARestart() throws Exception {
        send("a", "b", "c");
        List<Received> first = pop(request(LONG, 0));
        assertThat(first).extracting(Received::body).containsExactly("a", "b", "c");
        assertThat(ack(first.get(0)).code()).isZero();

        broker.close();
        broker = startBroker();

        assertThat(pop(request(LONG, 0))).isEmpty();
        assertThat(ack(first.get(2)).code()).isZero();
        assertThat(change(first.get(1), 0).code()).isZero();
        Received again = pop(request(LONG, LONG)).get(0);
        assertThat(again.body).isEqualTo("b");
        assertThat(again.retries).isEqualTo(1);
        assertThat(ack(first.get(1)).remark()).contains("delivered again");
        assertThat(ack(again).code()).isZero();
        assertThat(ack(again).code()).isZero();
    }

    @Test
    void aLongPollIsWokenByAMessageAndByAnExpiredLease() throws Exception {
        send("first");
        ack(pop(request(LONG, 0)).get(0));
        CompletableFuture<Command> waiting = rig.asking(broker, request(200, LONG));
        await().until(() ->
                "1".equals(ok(new PollingInfo(GROUP, TOPIC, -1)).ext().get("pollingNum")));

        send("second");

        assertThat(BrokerRig.bodies(waiting.get(1, TimeUnit.MINUTES))).containsExactly("second");
        assertThat(pop(request(LONG, LONG))).extracting(Received::retries).containsExactly(1);
    }

    @Test
    void aMessageBecomesADeadLetterAfterTheGroupsRetries() throws Exception {
        ok(new CreateGroup(GroupConfig.decode(
                StandardCharsets.UTF_8.encode("{\"groupName\":\"" + GROUP + "\",\"retryMaxTimes\":1}"))));
        send("poison");
        assertThat(pop(request(0, LONG))).extracting(Received::retries).containsExactly(0);
        assertThat(pop(request(0, LONG))).extracting(Received::retries).containsExactly(1);

        popUntilDeadLetter();

        assertThat(BrokerRig.bodies(rig.ask(broker, BrokerRig.pull("%DLQ%" + GROUP, 0, 0))))
                .containsExactly("poison");
    }

    /** Each delivery gets a later pop time than the one before, so even a lease of 0 ms can end after the next pop. */
    private void popUntilDeadLetter() {
        await().until(() -> {
            assertThat(pop(request(0, 0))).isEmpty();
            return committed() == 1;
        });
    }

    private void retryAtMost(int times) throws Exception {
        ok(new CreateGroup(GroupConfig.decode(
                StandardCharsets.UTF_8.encode("{\"groupName\":\"" + GROUP + "\",\"retryMaxTimes\":" + times + "}"))));
    }

    private static PopMessage inOrder(int max, long invisibleMillis) {
        return new PopMessage(GROUP, TOPIC, 0, max, invisibleMillis, LONG, 0, true, null, null, true, null);
    }

    private List<MessageRecord> deadLetters() throws Exception {
        return Records.of(rig.ask(broker, BrokerRig.pull("%DLQ%" + GROUP, 0, 0)).body());
    }

    @Test
    void messageWithTheLargestPropertiesBecomesADeadLetter() throws Exception {
        retryAtMost(0);
        int length = MessageProperties.MAX_BYTES;
        while (rig.send(broker, TOPIC, "large", MessageProperties.format(Map.of("p", "x".repeat(length))))
                        .code()
                != 0) {
            length--;
        }
        send("next");
        assertThat(pop(inOrder(1, 0))).extracting(Received::body).containsExactly("large");

        assertThat(pop(inOrder(1, LONG))).extracting(Received::body).containsExactly("next");

        MessageRecord dead = deadLetters().get(0);
        assertThat(MessageProperties.get(dead.properties(), "p")).hasSize(length);
        long original =
                Records.of(ok(BrokerRig.pull(TOPIC, 0, 0)).body()).get(0).physicalOffset();
        ok(new SendBack(original, "pullers", 1, null, null, false, 16));
    }

    @Test
    void messageWhoseDeadLetterIsRefusedGoesBackToTheConsumer() throws Exception {
        retryAtMost(0);
        ok(new CreateTopic(new TopicConfig("%DLQ%" + GROUP, 1, 1, 4, 0, false, "SINGLE_TAG", Map.of()), "", null));
        send("second", "third");
        pop(inOrder(1, 0));

        Received again = pop(inOrder(1, LONG)).get(0);

        assertThat(again.body).isEqualTo("second");
        assertThat(again.retries).isEqualTo(1);
        ack(again);
        assertThat(pop(inOrder(1, LONG))).extracting(Received::body).containsExactly("third");
    }

    @Test
    void deadLetterCountsAllDeliveries() throws Exception {
        retryAtMost(2);
        send("poison");
        for (int i = 0; i < 3; i++) {
            assertThat(pop(request(0, LONG))).extracting(Received::retries).containsExactly(i);
        }
        popUntilDeadLetter();

        assertThat(deadLetters()).extracting(MessageRecord::reconsumeTimes).containsExactly(3);
    }

    @Test
    void orderedPopRedeliversOnlyUnacknowledgedMessages() throws Exception {
        send("m0", "m1", "m2");
        List<Received> first = pop(inOrder(3, LONG));
        ack(first.get(1));
        ack(first.get(2));
        change(first.get(0), 0);

        assertThat(pop(inOrder(3, LONG))).extracting(Received::body).containsExactly("m0");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void onlyTheFirstMessageOfAnOrderedBatchUsesUpItsRetries(int maxRetries) throws Exception {
        retryAtMost(maxRetries);
        send("poison", "second", "third");
        for (int i = 0; i <= maxRetries; i++) {
            assertThat(pop(inOrder(i == 1 ? 2 : 3, 0)))
                    .extracting(Received::retries)
                    .startsWith(i, 0);
        }

        assertThat(pop(inOrder(3, LONG)))
                .extracting(message -> message.body + message.retries)
                .containsExactly("second0", "third0");
        assertThat(deadLetters()).extracting(MessagingFixture::body).containsExactly("poison");
    }

    @Test
    void repeatedSuspensionsOfOneDeliveryKeepTheEarlierRetries() throws Exception {
        send("a");
        pop(request(0, LONG));
        pop(request(0, LONG));

        for (int delivery = 0; delivery < 3; delivery++) {
            Received held = pop(request(LONG, LONG)).get(0);
            assertThat(held.retries).isEqualTo(2);
            for (long millis : new long[] {LONG, LONG, 0}) {
                ok(new ChangeInvisibleTime(AckMessage.of(GROUP, TOPIC, held.receipt), millis, true));
            }
        }
    }

    @Test
    void newGroupStartsAtTheLastMessageIfConfigured() throws Exception {
        broker.close();
        broker = startBroker("initPopOffsetByCheckMsgInMem", "false");
        send("old", "older", "last");

        assertThat(pop(new PopMessage(GROUP, TOPIC, -1, 32, LONG, 0, 0, false, null, null, false, null)))
                .extracting(Received::body)
                .containsExactly("last");
    }

    @Test
    void committedOffsetRewindsAGroupThatPops() throws Exception {
        send("a", "b", "c");
        for (Received message : pop(request(LONG, 0))) {
            ack(message);
        }
        await().until(() -> committed() == 3);

        ok(new UpdateConsumerOffset(GROUP, TOPIC, 0, 1));

        assertThat(pop(request(LONG, LONG))).extracting(Received::body).containsExactly("b", "c");
    }

    @Test
    void lagCountsUnacknowledgedMessagesAndTheOffsetWaitsForTheOldest() throws Exception {
        send("a", "b", "c", "d");
        List<Received> all = pop(request(LONG, 0));
        send("e");
        ok(new BatchAck("b", List.of(new BatchAck.Entry(GROUP, TOPIC, all.get(0).receipt, List.of(0L, 2L, 3L)))));

        await().until(() -> committed() == 1);
        ConsumeStats stats =
                ConsumeStats.decode(ok(new GetConsumeStats(GROUP, TOPIC, null)).body());
        assertThat(stats.lag()).isEqualTo(2);
        assertThat(stats.inFlight()).isEqualTo(1);
        ack(all.get(1));
        await().until(() -> committed() == 4);
    }

    @Test
    void bulkPopExceedsTheStoresReadsAndSurvivesARestart() throws Exception {
        String[] bodies = IntStream.range(0, 80).mapToObj(Integer::toString).toArray(String[]::new);
        send(bodies);

        List<Received> first = received(rig.ask(broker, new BulkPop(request(LONG, LONG), 70)));
        assertThat(first).extracting(Received::body).containsExactly(Arrays.copyOf(bodies, 70));
        broker.close();
        broker = startBroker();

        assertThat(ack(first.get(69)).code()).isZero();
        assertThat(received(rig.ask(broker, new BulkPop(request(LONG, LONG), Integer.MAX_VALUE))))
                .extracting(Received::body)
                .containsExactly(Arrays.copyOfRange(bodies, 70, 80));
        assertThat(rig.ask(broker, new BulkPop(request(LONG, 0), 0)).remark()).contains("pharosMaxMessages");
    }

    @Test
    void bulkPopKeepsItsLimitWhenMessagesBecomeSmaller() throws Exception {
        String[] bodies = IntStream.range(0, 60)
                .mapToObj(number -> number + (number < 32 ? "-".repeat(2_000) : ""))
                .toArray(String[]::new);
        send(bodies);

        BulkPop forty = new BulkPop(request(LONG, LONG), 40);
        assertThat(received(rig.ask(broker, forty)))
                .extracting(Received::body)
                .containsExactly(Arrays.copyOf(bodies, 40));
        assertThat(received(rig.ask(broker, forty)))
                .extracting(Received::body)
                .containsExactly(Arrays.copyOfRange(bodies, 40, 60));
    }

    @Test
    void newMessagesOfABulkPopDoNotOvertakeDueRetries() throws Exception {
        send(IntStream.range(0, 45).mapToObj(Integer::toString).toArray(String[]::new));
        for (Received message : received(rig.ask(broker, new BulkPop(request(LONG, LONG), 40)))) {
            assertThat(change(message, 0).code()).isZero();
        }

        BulkPop all = new BulkPop(request(LONG, LONG), 100);
        assertThat(received(rig.ask(broker, all))).hasSize(32).allMatch(message -> message.retries == 1);
        assertThat(received(rig.ask(broker, all)))
                .extracting(Received::retries)
                .containsExactly(1, 1, 1, 1, 1, 1, 1, 1, 0, 0, 0, 0, 0);
    }

    @Test
    void anOffsetResetRedeliversAndEndsOldReceipts() throws Exception {
        send("a", "b");
        List<Received> first = pop(request(LONG, 0));
        ack(first.get(0));
        CompletableFuture<Command> waiting = rig.asking(broker, request(LONG, LONG));

        ok(new InvokeBrokerToResetOffset(GROUP, TOPIC, 0, 0L, 0, true));

        List<Received> again = received(waiting.get(1, TimeUnit.MINUTES));
        assertThat(again).extracting(Received::body).containsExactly("a", "b");
        assertThat(ack(first.get(1)).code()).isEqualTo(PopCodes.NO_MESSAGE);
        ack(again.get(0));
        ack(again.get(1));
        await().until(() -> committed() == 2);
    }

    @Test
    void deletingAGroupOrTopicDeletesItsLeases() throws Exception {
        send("a");
        assertThat(pop(request(LONG, 0))).hasSize(1);
        ok(new DeleteGroup(GROUP, true));
        assertThat(pop(request(LONG, LONG))).extracting(Received::body).containsExactly("a");

        ok(new DeleteTopicInBroker(TOPIC));
        send("new");
        assertThat(pop(request(LONG, LONG))).extracting(Received::body).containsExactly("new");
    }

    @Test
    void popContinuesWherePullStopped() throws Exception {
        ok(new CreateGroup(GroupConfig.of(GROUP)));
        send("a", "b");
        ok(new UpdateConsumerOffset(GROUP, TOPIC, 0, 1));

        assertThat(pop(request(LONG, 0))).extracting(Received::body).containsExactly("b");
    }

    @Test
    void anOrderedPopBlocksItsQueueExceptForTheSameAttempt() throws Exception {
        send("a", "b");
        assertThat(pop(ordered("one", 0))).extracting(Received::body).containsExactly("a");
        assertThat(pop(ordered("two", 0))).isEmpty();
        assertThat(ok(new PopNotification(GROUP, TOPIC, -1, 0, 0, true, null))
                        .ext()
                        .get("hasMsg"))
                .isEqualTo("false");
        Received repeated = pop(ordered("one", 0)).get(0);
        assertThat(repeated.retries).isZero();
        CompletableFuture<Command> waiting = rig.asking(broker, ordered("three", LONG));

        ack(repeated);

        assertThat(BrokerRig.bodies(waiting.get(1, TimeUnit.MINUTES))).containsExactly("b");
    }

    @Test
    void peekAndNotificationLeaseNothing() throws Exception {
        send("a");
        ack(pop(request(LONG, 0)).get(0));
        assertThat(rig.ask(broker, new PeekMessage(GROUP, TOPIC, -1, 5)).code()).isEqualTo(19);
        CompletableFuture<Command> notified =
                rig.asking(broker, new PopNotification(GROUP, TOPIC, -1, LONG, 0, false, null));

        send("b");

        assertThat(notified.get(1, TimeUnit.MINUTES).ext().get("hasMsg")).isEqualTo("true");
        assertThat(BrokerRig.bodies(ok(new PeekMessage(GROUP, TOPIC, -1, 5)))).containsExactly("b");
        assertThat(pop(request(LONG, 0))).extracting(Received::retries).containsExactly(0);
    }

    @Test
    void sqlFiltersSelectAndInvalidOnesAreRefused() throws Exception {
        rig.send(broker, TOPIC, "small", "size\u00011\u0002");
        rig.send(broker, TOPIC, "large", "size\u00019\u0002");

        assertThat(rig.ask(broker, sql("size >")).code()).isEqualTo(ResponseCode.SUBSCRIPTION_PARSE_FAILED);
        assertThat(pop(sql("size > 5"))).extracting(Received::body).containsExactly("large");
    }

    @Test
    void retriesLeftByApacheRocketMqAreDeliveredButNotThoseOfADeletedGroup() throws Exception {
        send("a");
        String retries = "%RETRY%" + GROUP + "_" + TOPIC;
        ok(new CreateTopic(new TopicConfig(retries, 1, 1, 6, 0, false, "SINGLE_TAG", Map.of()), "TBW102", null));
        rig.send(broker, retries, "old", "");
        await().until(() -> broker.core().group(GROUP + "_" + TOPIC) != null);
        ok(new DeleteGroup(GROUP + "_" + TOPIC, false));

        assertThat(pop(request(LONG, 0))).extracting(Received::body).containsExactly("a");

        // Apache RocketMQ stores this offset when it creates the topic for a group that pops.
        ok(new UpdateConsumerOffset(GROUP, retries, 0, 0));
        List<Received> all = pop(request(LONG, LONG));

        assertThat(all).extracting(Received::body).containsExactly("old");
        for (Received message : all) {
            assertThat(ack(message).code()).isZero();
        }
    }

    @Test
    void badRequestsAreRefusedWithTheirCause() throws Exception {
        assertThat(rig.ask(broker, request(LONG, 0)).code()).isEqualTo(ResponseCode.TOPIC_NOT_EXIST);
        send("a");
        assertThat(rig.ask(broker, request(-1, 0)).remark()).contains("invisibleTime is -1");
        Received expired = pop(request(0, 0)).get(0);
        assertThat(ack(expired).remark()).contains("invisible time has expired");
        Received forged = new Received("", 0, new PopReceipt(7, 1, 1, 0, 0, "b", 0, 7));
        assertThat(change(forged, 1).remark()).contains("was not delivered");
    }

    @Test
    void requestModesAreStoredInApacheRocketMqsFile() throws Exception {
        SetRequestMode mode = new SetRequestMode(TOPIC, GROUP, true, 2);
        send("a");
        assertThat(rig.ask(broker, mode).code()).isEqualTo(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST);
        ok(new CreateGroup(GroupConfig.of(GROUP)));
        ok(mode);

        broker.close();
        broker = startBroker();

        assertThat(GetAllRequestModes.decodeTable(ok(new GetAllRequestModes()).body()))
                .containsExactly(mode);
        assertThat(directory.resolve("config/messageRequestMode.json"))
                .hasContent("{\"messageRequestModeMap\":{\"Jobs\":{\"workers\":{\"consumerGroup\":\"workers\","
                        + "\"mode\":\"POP\",\"popShareQueueNum\":2,\"topic\":\"Jobs\"}}}}");
    }

    void send(String... bodies) throws Exception {
        for (String body : bodies) {
            assertThat(rig.send(broker, TOPIC, body, "").code()).isZero();
        }
    }

    private static PopMessage request(long invisibleMillis, long waitMillis) {
        return new PopMessage(GROUP, TOPIC, -1, 32, invisibleMillis, waitMillis, 0, true, null, null, false, null);
    }

    private static PopMessage ordered(String attemptId, long waitMillis) {
        return new PopMessage(GROUP, TOPIC, 0, 1, LONG, waitMillis, 0, true, null, null, true, attemptId);
    }

    private static PopMessage sql(String expression) {
        return new PopMessage(GROUP, TOPIC, -1, 32, LONG, 0, 0, true, "SQL92", expression, false, null);
    }

    private List<Received> pop(PopMessage request) throws Exception {
        return received(rig.ask(broker, request));
    }

    private static List<Received> received(Command response) {
        assertThat(response.code()).as(response.remark()).isIn(0, PopCodes.POLLING_TIMEOUT);
        PopMessage.Answer answer = PopMessage.Answer.from(response.ext());
        return Records.of(response.body()).stream()
                .map(record -> new Received(
                        StandardCharsets.UTF_8.decode(record.body()).toString(),
                        record.reconsumeTimes(),
                        answer.receipt(record, "b")))
                .toList();
    }

    private Command ack(Received message) throws Exception {
        return rig.ask(broker, AckMessage.of(GROUP, TOPIC, message.receipt));
    }

    private Command change(Received message, long millis) throws Exception {
        return rig.ask(broker, new ChangeInvisibleTime(AckMessage.of(GROUP, TOPIC, message.receipt), millis, false));
    }

    private long committed() throws Exception {
        Command response = rig.ask(broker, new QueryConsumerOffset(GROUP, TOPIC, 0, true));
        return response.code() == 0
                ? QueryConsumerOffset.Answer.from(response.ext()).offset()
                : -1;
    }

    Command ok(Request request) throws Exception {
        Command response = rig.ask(broker, request);
        assertThat(response.code()).as(response.remark()).isZero();
        return response;
    }
}

package io.pharos.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.protocol.auth.Credential;
import io.pharos.protocol.auth.SignedRequest;
import io.pharos.protocol.broker.AckMessage;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.DeleteGroup;
import io.pharos.protocol.broker.DeleteTopicInBroker;
import io.pharos.protocol.broker.GetGroupConfig;
import io.pharos.protocol.broker.GetMaxOffset;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.HeartBeat;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.broker.UpdateConsumerOffset;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.message.InnerBatch;
import io.pharos.protocol.internal.pull.BulkPop;
import io.pharos.protocol.internal.quota.DeleteQuota;
import io.pharos.protocol.internal.quota.Limit;
import io.pharos.protocol.internal.quota.ListQuotas;
import io.pharos.protocol.internal.quota.Quota;
import io.pharos.protocol.internal.quota.QuotaSubject;
import io.pharos.protocol.internal.quota.SetQuota;
import io.pharos.protocol.internal.quota.UrgentSend;
import io.pharos.protocol.message.Records;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.RemotingClient;
import io.pharos.remoting.RemotingClientConfig;
import io.pharos.testkit.ManualClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Quotas through a broker whose clock moves only when the test moves it. */
class QuotaTest {
    private static final QuotaSubject SHOP = QuotaSubject.user("shop");
    private static final QuotaSubject TOPIC = QuotaSubject.topic("T");

    private final ManualClock clock = new ManualClock();
    private final EventLoop timer = new EventLoop("test-client-timer");
    private final List<RemotingClient> clients = new ArrayList<>();

    @TempDir
    private Path folder;

    private BrokerRig rig;
    private Broker broker;
    private Client shop;
    private Client bank;

    /** A user's connection. */
    private final class Client {
        private final RemotingClient remoting;
        private final Credential credential;

        Client(String user) throws IOException {
            remoting = new RemotingClient(user, RemotingClientConfig.DEFAULT, Clock.system(), timer);
            credential = new Credential(user, "secret");
            clients.add(remoting);
        }

        CompletableFuture<Command> call(Request request) {
            return remoting.call(
                    "127.0.0.1:" + broker.port(), new SignedRequest(request, credential), BrokerRig.TIMEOUT);
        }

        Command ask(Request request) {
            return call(request).join();
        }

        Command ok(Request request) {
            Command response = ask(request);
            assertThat(response.code()).as(response.remark()).isZero();
            return response;
        }

        void oneWay(Request request) {
            remoting.notify("127.0.0.1:" + broker.port(), new SignedRequest(request, credential))
                    .join();
        }
    }

    @BeforeEach
    void start() throws Exception {
        Path credentials = Files.writeString(folder.resolve("credentials.json"), """
                {"credentials": [{"accessKey": "shop", "secretKey": "secret", "planes": ["client", "operator"]},
                                 {"accessKey": "bank", "secretKey": "secret", "planes": ["client", "operator"]}]}""");
        Files.setPosixFilePermissions(credentials, PosixFilePermissions.fromString("rw-------"));
        rig = new BrokerRig();
        startBroker();
        shop = new Client("shop");
        bank = new Client("bank");
        bank.ok(send("T", "first"));
        sync(shop);
    }

    private void startBroker() throws Exception {
        BrokerConfig config = BrokerRig.config(
                folder.resolve("store"),
                "credentialsFile",
                folder.resolve("credentials.json").toString(),
                "clientSigned",
                "true",
                "operatorSigned",
                "true",
                "metricsPort",
                "0",
                "maxHashSlotNum",
                "100",
                "maxIndexNum",
                "400");
        broker = rig.broker(config, BrokerThreads.start(config, clock));
    }

    @AfterEach
    void stop() {
        clients.forEach(RemotingClient::close);
        rig.close();
        timer.close();
    }

    static SendMessage send(String topic, String body) {
        return new SendMessage(
                SendMessage.Form.SHORT,
                "producers",
                topic,
                "TBW102",
                4,
                0,
                0,
                1,
                0,
                "",
                0,
                false,
                null,
                false,
                UTF_8.encode(body));
    }

    private static PopMessage pop(long pollMillis) {
        return new PopMessage("workers", "T", -1, 32, 60_000, pollMillis, 0, true, null, null, false, null);
    }

    private static PullMessage pull(String group, long offset) {
        return new PullMessage(false, group, "T", 0, offset, 32, PullMessage.SUBSCRIPTION, 0, 0, "*", 0, "TAG", null);
    }

    private void operator(Request request) {
        bank.ok(request);
    }

    private void set(QuotaSubject subject, Limit limit, long value) {
        operator(new SetQuota(new Quota(subject, Map.of(limit, value))));
    }

    private List<String> stored() {
        List<String> all = new ArrayList<>();
        for (Command page = bank.ask(pull("readers", 0));
                page.code() == 0;
                page = bank.ask(pull("readers", all.size()))) {
            all.addAll(BrokerRig.bodies(page));
        }
        return all;
    }

    /** Requests of one connection are served in order, so the earlier ones have then passed the quota stage. */
    private static void sync(Client client) {
        client.ok(new GetMaxOffset("T", 0, true));
    }

    @Test
    void sendsOverTheRateWaitInOrderUntilTheDelayWouldOutlastTheTimeout() throws Exception {
        set(SHOP, Limit.MESSAGES_IN, 10);
        List<CompletableFuture<Command>> sends = IntStream.range(0, 40)
                .mapToObj(i -> shop.call(send("T", "m" + i)))
                .toList();

        // One second's worth passes, and the message that starts the debt. Two seconds' worth waits.
        for (CompletableFuture<Command> rejected : sends.subList(31, 40)) {
            assertThat(rejected.join().code()).isEqualTo(ResponseCode.SYSTEM_BUSY);
            assertThat(rejected.join().remark()).contains("user[shop] has messagesIn=10", "would wait 2100 ms");
        }
        bank.ok(send("T", "other"));
        assertThat(stored()).hasSize(13).endsWith("m10", "other");

        clock.advance(Duration.ofSeconds(1));
        assertThat(sends.get(20).join().code()).isZero();
        assertThat(stored()).endsWith("m20");
        clock.advance(Duration.ofSeconds(1));
        assertThat(sends.get(30).join().code()).isZero();
        assertThat(stored())
                .filteredOn(body -> body.startsWith("m"))
                .containsExactlyElementsOf(
                        IntStream.rangeClosed(0, 30).mapToObj(i -> "m" + i).toList());
        assertThat(GroupRig.page(broker, "/metrics"))
                .containsPattern("pharos_quota_delayed_total.*limit=.messagesIn.,name=.shop.* 20.0")
                .containsPattern("pharos_quota_rejected_total.*name=.shop.* 9.0")
                .containsPattern("pharos_quota_delayed_bytes.* 0.0");
    }

    @Test
    void noSendOvertakesADelayedOneAndAStopStoresThem() throws Exception {
        bank.ok(send("Free", "first"));
        set(TOPIC, Limit.BYTES_IN, 100);
        shop.ok(send("T", "x".repeat(150)));
        CompletableFuture<Command> delayed = shop.call(send("T", "delayed"));
        CompletableFuture<Command> otherTopic = shop.call(send("Free", "after"));
        sync(shop);
        operator(new DeleteQuota(TOPIC, Set.of()));
        shop.oneWay(send("T", "one-way"));
        sync(shop);
        assertThat(List.of(delayed, otherTopic)).noneMatch(CompletableFuture::isDone);

        broker.close();
        assertThat(delayed.join().code()).isZero();
        assertThat(otherTopic.join().code()).isZero();
        startBroker();
        assertThat(stored()).endsWith("delayed", "one-way");
    }

    @Test
    void batchCountsEachMessageAndUsersOverrideTheDefault() throws Exception {
        set(QuotaSubject.DEFAULT_USER, Limit.MESSAGES_IN, 1);
        set(QuotaSubject.user("bank"), Limit.MESSAGES_IN, Limit.UNLIMITED);
        ByteBuffer body = ByteBuffer.allocate(3 * 23);
        while (body.hasRemaining()) {
            body.putInt(23)
                    .putInt(0)
                    .putInt(0)
                    .putInt(0)
                    .putInt(1)
                    .put((byte) 'b')
                    .putShort((short) 0);
        }
        SendMessage batch = send("T", "").as(SendMessage.Form.BATCH, "", body.flip());

        shop.ok(batch);
        assertThat(shop.ask(new UrgentSend(send("T", "next"), 1_999)).remark()).contains("would wait 2000 ms");
        bank.ok(batch);
        bank.ok(batch);
    }

    @ParameterizedTest
    @CsvSource({"MESSAGES_IN, 100, 300 messages", "BYTES_IN, 6000, 18000 bytes"})
    void batchThatWouldLockOutLaterSendsIsRefusedAndLeavesNoDebt(Limit limit, long rate, String max) {
        set(TOPIC, limit, rate);

        Command refused = shop.ask(BatchTopicsTest.packed("T", 0, 2_000));

        assertThat(refused.code()).isEqualTo(ResponseCode.MESSAGE_ILLEGAL);
        assertThat(refused.remark()).contains("topic[T]", "send batches of at most " + max);
        bank.ok(send("T", "neighbor"));
        assertThat(stored()).containsExactly("first", "neighbor");
        shop.ok(BatchTopicsTest.packed("T", 0, 300));
    }

    @Test
    void oversizedSendIsRefusedAndLeavesNoDebt() {
        set(TOPIC, Limit.BYTES_IN, 10_000);
        set(SHOP, Limit.BYTES_IN, 10_000);
        int size = (4 << 20) + 1;
        SendMessage packed = new SendMessage(
                SendMessage.Form.BATCH,
                "producers",
                "T",
                "TBW102",
                1,
                0,
                InnerBatch.FLAGS,
                1,
                0,
                InnerBatch.describe(2, size),
                0,
                false,
                null,
                true,
                ByteBuffer.allocate(100));

        for (SendMessage oversized : List.of(send("T", "x".repeat(size)), packed)) {
            assertThat(shop.ask(oversized).remark()).contains("maxMessageSize");
            bank.ok(send("T", "neighbor"));
            shop.ok(send("T", "own"));
        }
    }

    @Test
    void memoryOfDelayedSendsIsBounded() throws Exception {
        set(SHOP, Limit.MESSAGES_IN, 10);
        String large = "x".repeat(900_000);
        for (int i = 0; i < 11; i++) {
            shop.ok(send("T", "small"));
        }
        List<CompletableFuture<Command>> sends = IntStream.range(0, 12)
                .mapToObj(i -> shop.call(send("T", large)))
                .toList();

        assertThat(sends.get(11).join().remark()).contains("the memory for delayed sends is full");
        assertThat(sends.get(0)).isNotDone();
        // It fits no better, but must be neither dropped nor stored first.
        shop.oneWay(send("T", "y".repeat(900_000)));
        assertThat(sends.get(0).join().code()).isZero();
        await().until(() -> stored().stream().reduce("", (first, last) -> last).startsWith("y"));
    }

    @Test
    void oneWaySendsPauseTheirConnectionAndNoneIsLost() throws Exception {
        set(SHOP, Limit.MESSAGES_IN, 1);
        for (int i = 0; i < 3; i++) {
            shop.oneWay(send("T", "m" + i));
        }
        await().until(() -> stored().size() == 3);
        assertThat(stored()).endsWith("m1");
        clock.advance(Duration.ofSeconds(1));
        await().until(() -> stored().contains("m2"));

        for (int i = 0; i < 50; i++) {
            shop.oneWay(send("T", "before the close"));
        }
        shop.remoting.close();
        clock.advance(Duration.ofSeconds(1));
        await().until(() -> stored().size() >= 5);
        assertThat(stored()).hasSize(5);
        operator(new DeleteQuota(SHOP, Set.of()));
        await().until(() -> stored().size() == 54);
    }

    @Test
    void oneWayFloodLeavesNoDebtThatLocksOutAnotherProducer() throws Exception {
        set(TOPIC, Limit.MESSAGES_IN, 50);
        for (int i = 0; i < 400; i++) {
            shop.oneWay(send("T", "flood"));
        }
        await().until(() -> stored().size() >= 52);
        clock.advance(Duration.ofSeconds(1));
        await().until(() -> stored().size() >= 102);

        CompletableFuture<Command> quiet = bank.call(send("T", "quiet"));

        assertThat(stored()).hasSize(102);
        clock.advance(Duration.ofMillis(20));
        assertThat(quiet.join().code()).isZero();
    }

    @Test
    void connectionWithTooManyRejectionsIsPaused() throws Exception {
        set(SHOP, Limit.BYTES_IN, 1);
        shop.ok(send("T", "x".repeat(100)));

        List<CompletableFuture<Command>> flood =
                IntStream.range(0, 900).mapToObj(i -> shop.call(send("T", "m"))).toList();

        // The clock stands still, so after the burst of 500 each rejection is followed by a pause.
        assertThat(flood.get(510).join().code()).isEqualTo(ResponseCode.SYSTEM_BUSY);
        bank.ok(send("T", "other"));
        assertThat(flood.get(899)).isNotDone();
    }

    @Test
    void sendToTheRetryTopicIsNeverThrottled() throws Exception {
        set(SHOP, Limit.BYTES_IN, 1);
        shop.ok(send("T", "x".repeat(100)));

        assertThat(shop.ask(send("T", "m")).code()).isEqualTo(ResponseCode.SYSTEM_BUSY);
        shop.ok(send("%RETRY%workers", "again"));
    }

    @Test
    void pullWaitsForTheDebtOfEarlierResponses() throws Exception {
        for (int i = 0; i < 14; i++) {
            bank.ok(send("T", "m"));
        }
        set(SHOP, Limit.MESSAGES_OUT, 10);
        assertThat(BrokerRig.bodies(shop.ok(pull("readers", 0)))).hasSize(15);
        CompletableFuture<Command> delayed = shop.call(pull("readers", 0));
        shop.ok(new UpdateConsumerOffset("readers", "T", 0, 15));
        assertThat(delayed).isNotDone();
        assertThat(stored()).hasSize(15);

        clock.advance(Duration.ofMillis(500));
        assertThat(BrokerRig.bodies(delayed.join())).hasSize(15);

        set(SHOP, Limit.BYTES_OUT, 1);
        clock.advance(Duration.ofSeconds(2));
        shop.ok(pull("readers", 0));
        CompletableFuture<Command> rejected = shop.call(pull("readers", 0));
        sync(shop);
        clock.advance(Duration.ofSeconds(2));
        assertThat(rejected.join().code()).isEqualTo(215);
        assertThat(rejected.join().remark()).contains("bytesOut=1");
    }

    @Test
    void bulkPullLeavesTheRateToOtherConsumers() {
        for (int i = 0; i < 99; i++) {
            bank.ok(send("T", "m"));
        }
        int flags = PullMessage.SUBSCRIPTION | PullMessage.BULK;
        PullMessage bulk = new PullMessage(false, "readers", "T", 0, 0, 32, flags, 0, 0, "*", 0, "TAG", 1 << 20);
        set(SHOP, Limit.MESSAGES_OUT, 10_000);
        assertThat(BrokerRig.bodies(shop.ok(bulk))).hasSize(100);

        set(SHOP, Limit.BYTES_OUT, 1_000);
        assertThat(shop.ok(bulk).body().remaining()).isBetween(500, 1_000);

        clock.advance(Duration.ofSeconds(1));
        set(TOPIC, Limit.MESSAGES_OUT, 10);
        assertThat(BrokerRig.bodies(bank.ok(bulk))).hasSizeBetween(1, 10);
        shop.ok(pull("others", 0));
    }

    @Test
    void bulkPopOfAUserWithARateIsAnOrdinaryOne() {
        for (int i = 0; i < 49; i++) {
            bank.ok(send("T", "m"));
        }
        set(SHOP, Limit.MESSAGES_OUT, 10_000);
        PopMessage pop = pop(0);

        assertThat(BrokerRig.bodies(shop.ok(new BulkPop(pop, 1_000)))).hasSize(pop.maxMessages());
        assertThat(BrokerRig.bodies(bank.ok(new BulkPop(pop, 1_000)))).hasSize(50 - pop.maxMessages());
    }

    /** Either rate allows between two and three of these batches in a second. */
    @ParameterizedTest
    @CsvSource({"MESSAGES_OUT, 250", "BYTES_OUT, 45000"})
    void readOfAWholeBatchCountsItsMembersAndUncompressedBytes(Limit limit, long rate) {
        operator(BatchTopicsTest.topic("B", BatchTopicsTest.BATCHED));
        bank.ok(BatchTopicsTest.packed("B", 0, 100));
        PullMessage bulk = BatchTopicsTest.bulk("B", 0, InnerBatch.PULL_FLAG);
        set(SHOP, limit, rate);
        for (int i = 0; i < 3; i++) {
            assertThat(Records.of(shop.ok(bulk).body()))
                    .map(InnerBatch::messages)
                    .containsExactly(100);
        }

        CompletableFuture<Command> delayed = shop.call(bulk);
        sync(shop);
        bank.ok(bulk);

        assertThat(delayed).isNotDone();
        clock.advance(Duration.ofSeconds(1));
        assertThat(delayed.join().code()).isZero();
    }

    @Test
    void throttledPopIsEmptyAndLeasesNothing() throws Exception {
        set(TOPIC, Limit.BYTES_OUT, 1);
        Command popped = shop.ok(pop(0));
        bank.ok(send("T", "second"));
        CompletableFuture<Command> throttled = shop.call(pop(5_000));
        var record = Records.of(popped.body()).get(0);
        shop.ok(new AckMessage(
                "workers", "T", 0, 0, PopMessage.Answer.from(popped.ext()).receipt(record, "b")));

        clock.advance(Duration.ofSeconds(5));
        assertThat(throttled.join().code()).isEqualTo(PopCodes.POLLING_TIMEOUT);
        CompletableFuture<Command> waiting = shop.call(pop(5_000));
        sync(shop);
        operator(new DeleteQuota(TOPIC, Set.of(Limit.BYTES_OUT)));
        assertThat(BrokerRig.bodies(waiting.join())).containsExactly("second");
    }

    @Test
    void connectionOverTheLimitMayOnlyFinishWork() throws Exception {
        set(SHOP, Limit.CONNECTIONS, 1);
        shop.ok(send("T", "counted"));
        Client second = new Client("shop");

        assertThat(second.ask(send("T", "rejected")).remark()).contains("user[shop] has connections=1");
        assertThat(second.ask(pull("readers", 0)).code()).isEqualTo(ResponseCode.SYSTEM_BUSY);
        second.oneWay(send("T", "one-way"));
        await().until(() -> stored().contains("one-way"));
        second.ok(new UpdateConsumerOffset("readers", "T", 0, 1));
        shop.remoting.close();
        await().until(() -> second.ask(send("T", "admitted")).code() == 0);
    }

    @Test
    void createdTopicsCountAcrossRestartsUntilTheyAreDeleted() throws Exception {
        set(SHOP, Limit.TOPICS, 2);
        shop.ok(send("A", "creates"));
        CreateTopic create = new CreateTopic(new TopicConfig("B", 1, 1, 6, 0, false, "SINGLE_TAG", Map.of()), "", null);
        shop.ok(create);
        shop.ok(send("T", "exists"));
        assertThat(shop.ask(send("C", "rejected")).remark()).contains("user[shop] has topics=2", "[C] is not created");

        broker.close();
        startBroker();
        assertThat(shop.ask(send("C", "rejected")).code()).isEqualTo(ResponseCode.NO_PERMISSION);
        operator(new DeleteTopicInBroker("A"));
        shop.ok(send("C", "creates"));
        shop.oneWay(send("D", "never dropped, but counted"));
        await().until(() -> bank.ask(BrokerRig.pull("D", 0, 0)).code() == 0);
        operator(new DeleteTopicInBroker("C"));
        assertThat(shop.ask(send("E", "rejected")).code()).isEqualTo(ResponseCode.NO_PERMISSION);
    }

    @Test
    void groupsCountWhateverCreatesThem() throws Exception {
        set(QuotaSubject.DEFAULT_USER, Limit.GROUPS, 2);
        shop.ok(pull("pulled", 0));
        shop.ok(heartbeat("beating"));

        for (Request creating : List.of(
                heartbeat("third"),
                pull("third", 0),
                pop(0),
                new GetGroupConfig("third"),
                new CreateGroup(GroupConfig.of("third")))) {
            assertThat(shop.ask(creating).remark()).contains("user[shop] has groups=2");
        }
        bank.ok(heartbeat("ofTheBank"));
        shop.ok(pull("ofTheBank", 0));
        operator(new DeleteGroup("beating", true));
        shop.ok(heartbeat("third"));
    }

    /** The fixture is a killed broker's store. Its first quota and creators are in snapshots, the others in the log only. */
    @Test
    void storedQuotasAndCreatorsKeepOpening() throws Exception {
        broker.close();
        Files.move(folder.resolve("store"), folder.resolve("unused"));
        StoredFormatsTest.unzip("/formats/quotas-killed.zip", folder.resolve("store"));
        startBroker();

        assertThat(Quota.decodeAll(bank.ok(new ListQuotas()).body()))
                .containsExactly(
                        new Quota(SHOP, Map.of(Limit.TOPICS, 2L, Limit.GROUPS, 1L)),
                        new Quota(TOPIC, Map.of(Limit.BYTES_OUT, 7L)));
        assertThat(shop.ask(send("Third", "rejected")).remark()).contains("topics=2");
        assertThat(shop.ask(heartbeat("second")).remark()).contains("groups=1");
    }

    private static HeartBeat heartbeat(String group) {
        return new HeartBeat(UTF_8.encode("""
                {"clientID":"c","consumerDataSet":[{"groupName":"%s","consumeType":"CONSUME_PASSIVELY",
                 "messageModel":"CLUSTERING","consumeFromWhere":"CONSUME_FROM_LAST_OFFSET","subscriptionDataSet":[]}]}""".formatted(group)));
    }
}

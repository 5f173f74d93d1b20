package io.pharos.http;

import static io.pharos.http.ProblemCode.INVALID_FILTER;
import static io.pharos.http.ProblemCode.INVALID_MESSAGE;
import static io.pharos.http.ProblemCode.INVALID_RECEIPT;
import static io.pharos.http.ProblemCode.INVALID_REQUEST;
import static io.pharos.http.ProblemCode.NOT_RECALLABLE;
import static io.pharos.http.ProblemCode.NO_DEDUP_WINDOW;
import static io.pharos.http.ProblemCode.RECEIPT_EXPIRED;
import static io.pharos.http.ProblemCode.TOPIC_NOT_FOUND;
import static io.pharos.http.ProblemCode.UNAVAILABLE;
import static io.pharos.http.ProblemCode.UNSUPPORTED;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.pharos.admin.PharosAdmin;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.drain.Blocker;
import io.pharos.admin.internal.drain.Drain;
import io.pharos.admin.internal.drain.DrainOptions;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.base.Clock;
import io.pharos.broker.frontend.message.MessageKind;
import io.pharos.broker.frontend.message.PreparedMessage;
import io.pharos.broker.state.cluster.ClusterClient;
import io.pharos.client.PharosClient;
import io.pharos.client.consumer.PopConsumer;
import io.pharos.client.consumer.PoppedMessage;
import io.pharos.client.message.Compression;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.http.ApiClient.Reply;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.QueryMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.group.GetFailures;
import io.pharos.protocol.internal.grpc.ReconnectGrpcClients;
import io.pharos.protocol.internal.quota.Limit;
import io.pharos.protocol.internal.quota.Quota;
import io.pharos.protocol.internal.quota.QuotaSubject;
import io.pharos.protocol.internal.quota.SetQuota;
import io.pharos.protocol.internal.trace.TraceRecord;
import io.pharos.protocol.message.Records;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.suite.internal.Tags;
import io.pharos.testcluster.BrokerNode;
import io.pharos.testcluster.Settings;
import io.pharos.testcluster.SkippingClock;
import io.pharos.testcluster.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The operations, at the masters of two broker groups and at a slave. Each test has its own topics and groups. */
@Tag(Tags.INTEGRATION)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HttpApiTest {
    private static final String ALL = "{'max':1000}";
    private static final String WAIT = "{'waitSeconds':60}";

    private final SkippingClock clock = new SkippingClock();
    private TestCluster cluster;
    private PharosAdmin admin;
    private PharosClient client;
    private ApiClient a;
    private ApiClient b;
    private ApiClient slave;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        cluster = TestCluster.local(directory)
                .brokerClock(clock)
                .brokerSettings(
                        TwoGroups.NO_IDLE_CLOSE,
                        "traceTopicEnable=true",
                        "enablePropertyFilter=true",
                        "maxMessageSize=500000",
                        "clockJumpHoldSeconds=0")
                .masterWithSlaves("a", 1)
                .master("b", "timerMaxDelaySec=172800")
                .start();
        a = ApiClient.open(cluster.broker("a-1"));
        slave = ApiClient.open(cluster.broker("a-2"));
        b = ApiClient.open(cluster.broker("b-1"));
        admin = PharosAdmin.connect(cluster.namesrvAddr());
        client = PharosClient.connect(cluster.namesrvAddr());
    }

    @AfterAll
    void stop() {
        client.close();
        admin.close();
        cluster.close();
    }

    private Command remoting(String broker, Request request) {
        BrokerNode node = cluster.broker(broker);
        Command response = node.server()
                .core()
                .cluster()
                .call(node.address(), request, Duration.ofMinutes(1))
                .join();
        assertThat(response.code()).as(response.remark()).isZero();
        return response;
    }

    private void topic(String name, String... attributes) {
        admin.topics().create(name, 4, Settings.parse(List.of(attributes)));
    }

    /** A topic that only the group b has. */
    private void topicOnB(String name, String... attributes) {
        Map<String, String> added =
                Settings.parse(Stream.of(attributes).map(each -> "+" + each).toList());
        remoting("b-1", new CreateTopic(new TopicConfig(name, 1, 1, 6, 0, false, "SINGLE_TAG", added), "TBW102", null));
        await().until(() -> cluster.broker("a-1")
                .server()
                .core()
                .cluster()
                .route(name)
                .join()
                .isPresent());
    }

    private static List<String> texts(List<JsonNode> messages) {
        return messages.stream().map(message -> message.get("text").asText()).toList();
    }

    private static List<String> receipts(List<JsonNode> messages) {
        return messages.stream().map(message -> message.get("receipt").asText()).toList();
    }

    private void awaitOpenReceives(String broker, int count) {
        await().until(() -> ApiClient.metric(cluster.broker(broker), "pharos_http_open_receives") == count);
    }

    @Test
    void anyBrokerServesEachStep() {
        topic("steps");
        String id = a.send("steps", "from a").ok().field("id");
        b.send("steps", "from b").ok();
        slave.send("steps", "from the slave").ok();

        List<JsonNode> messages = slave.receive("steps", "steps", 3);

        assertThat(texts(messages)).containsExactlyInAnyOrder("from a", "from b", "from the slave");
        assertThat(messages)
                .filteredOn(message -> message.get("id").asText().equals(id))
                .hasSize(1);
        assertThat(a.receive("steps", "steps", ALL).messages()).isEmpty();
        b.extend("steps", "steps", receipts(messages), 60).ok();
        assertThat(a.ack("steps", "steps", receipts(messages)).ok().json().get("results"))
                .hasSize(3);
        slave.ack("steps", "steps", receipts(messages)).ok();
        clock.skipWall(Duration.ofMinutes(2));
        assertThat(b.receive("steps", "steps", ALL).messages()).isEmpty();
        assertThat(ApiClient.metric(cluster.broker("a-2"), "pharos_http_requests", "ack", "ok"))
                .isPositive();
    }

    @Test
    void headersAndBatchFieldsGiveTheSameMessage() throws IOException {
        topic("fields", "dedup.window=10m");
        String trace = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
        String single = RawClient.post(
                "/v1/topics/fields/messages",
                new String("grüße \"世界\" 😀\n".getBytes(UTF_8), ISO_8859_1),
                new String("pharos-key: 订单 7".getBytes(UTF_8), ISO_8859_1),
                "Pharos-Tag: paid",
                "Pharos-Properties: {\"Tenant\":\"caf\\u00e9\"}",
                "Content-Type: text/plain",
                "traceparent: " + trace,
                "Idempotency-Key: one");
        assertThat(RawClient.exchange(a.port(), single)).startsWith("HTTP/1.1 200");
        b.batch(
                        "fields",
                        "{'text':'grüße \\'世界\\' 😀\\n','key':'订单 7','tag':'paid','idempotencyKey':'two','delay':null,"
                                + "'properties':{'Tenant':'café','Content-Type':'text/plain','traceparent':'" + trace
                                + "'}}")
                .ok();

        List<JsonNode> messages = a.receive("fields", "fields", 2);

        assertThat(messages)
                .extracting(message -> message.get("idempotencyKey").asText())
                .containsExactly("one", "two");
        assertThat(messages).allSatisfy(message -> {
            assertThat(message.get("text").asText()).isEqualTo("grüße \"世界\" 😀\n");
            assertThat(message.get("key").asText()).isEqualTo("订单 7");
            assertThat(message.get("tag").asText()).isEqualTo("paid");
            assertThat(message.get("attempt").asInt()).isOne();
            assertThat(Description.JSON.convertValue(message.get("properties"), Object.class))
                    .isEqualTo(Map.of("Tenant", "café", "Content-Type", "text/plain", "traceparent", trace));
        });
    }

    @Test
    void lookupKeysAskForNoOrder() {
        topic("normal", "message.type=NORMAL");

        a.send("normal", "x", "Pharos-Key", "order-7").refused(INVALID_MESSAGE, "lookupKeys");
        a.send("normal", "x", "Pharos-Lookup-Keys", "order-7 ada").ok();
        b.batch("normal", "{'text':'x','lookupKeys':['order-7','ada']}").ok();

        assertThat(a.receive("normal", "normal", 2)).allSatisfy(message -> {
            assertThat(message.get("lookupKeys")).extracting(JsonNode::asText).containsExactly("order-7", "ada");
            assertThat(message.has("key")).isFalse();
        });
    }

    @Test
    void cloudEventAndBaggageKeepTheirHeaders() {
        topic("events");

        a.send("events", "{}", "Ce-Id", "7", "ce-type", "order.paid", "baggage", "tenant=a")
                .ok();

        assertThat(Description.JSON.convertValue(
                        a.receive("events", "events", 1).get(0).get("properties"), Object.class))
                .isEqualTo(Map.of("ce-id", "7", "ce-type", "order.paid", "baggage", "tenant=a"));
    }

    @Test
    void sqlFilterMayBeAsLongAsForOtherClients() {
        topicOnB("long-filter");
        a.send("long-filter", "x", "Pharos-Properties", "{\"n\":\"1\"}").ok();

        String filter = "n = 1" + " ".repeat(65_536 - 5);

        assertThat(a.receive("long-filter", "long-filter", "{'sql':'" + filter + "'}")
                        .texts())
                .containsExactly("x");
        a.receive("long-filter", "long-filter", "{'sql':'" + filter + " '}").refused(ProblemCode.INVALID_FILTER);
    }

    @Test
    void timeOfASendAtAWholeSecondHasAFraction() {
        topicOnB("whole");
        remoting(
                "b-1",
                new PreparedMessage("whole", "id", MessageKind.NORMAL, null, null, "", 0, 1_000, UTF_8.encode("x"))
                        .toRequest(0));

        assertThat(a.receive("whole", "whole", 1).get(0).get("sentAt").asText()).isEqualTo("1970-01-01T00:00:01.000Z");
    }

    @Test
    void bodyThatIsNoTextArrivesInBase64() throws IOException {
        topicOnB("binary");
        List<byte[]> bodies = List.of(
                new byte[] {'a', 0, 'b'}, new byte[] {(byte) 0xC3}, new byte[] {(byte) 0xED, (byte) 0xA0, (byte) 0x80});
        bodies.forEach(body -> a.call(Operation.SEND, "", "binary", body).join().ok());
        a.batch("binary", "{'base64':'/+8='}").ok();

        assertThat(a.receive("binary", "binary", 4))
                .extracting(message -> message.get("base64").asText())
                .containsExactly("YQBi", "ww==", "7aCA", "/+8=");
    }

    @Test
    void messagesCrossToAndFromTheJavaClient() {
        topic("cross");
        String text = "compressible ".repeat(2_000);
        try (Producer producer = client.producer().compression(Compression.ZSTD).start();
                PopConsumer consumer =
                        client.consumer("cross-java").subscribe("cross").startPopping()) {
            String id = producer.send(Message.of("cross", text)
                            .withKeys("k1", "k2")
                            .withProperty("n", "1")
                            .withProperty("trace", "a\n\tb"))
                    .messageId();
            JsonNode received = a.receive("cross", "cross", 1).get(0);
            assertThat(received.get("id").asText()).isEqualTo(id);
            assertThat(received.get("text").asText()).isEqualTo(text);
            assertThat(received.get("lookupKeys").toString()).isEqualTo("[\"k1\",\"k2\"]");

            // A received message's properties can be sent again as they are.
            b.batch("cross", "{'text':'reply','key':'k1','properties':" + received.get("properties") + "}")
                    .ok();
            List<PoppedMessage> popped = new ArrayList<>();
            await().until(() -> popped.addAll(consumer.receive(9, Duration.ofHours(1), Duration.ofSeconds(1)))
                    && popped.size() == 2);
            assertThat(popped)
                    .map(PoppedMessage::message)
                    .filteredOn(message -> message.text().equals("reply"))
                    .singleElement()
                    .satisfies(message -> {
                        assertThat(message.keys()).containsExactly("k1");
                        assertThat(message.property("n")).contains("1");
                    });
        }
    }

    @Test
    void keysKeepTheirOrderWhileHttpAndTheJavaClientTakeTurns() {
        topic("turns");
        int keys = 12;
        List<ApiClient> brokers = List.of(a, b, slave);
        try (Producer producer = client.producer().start()) {
            for (int turn = 0; turn < 6; turn++) {
                for (int key = 0; key < keys; key++) {
                    if (turn % 2 == 0) {
                        brokers.get((turn + key) % 3)
                                .send("turns", Integer.toString(turn), "Pharos-Key", "order-" + key)
                                .ok();
                    } else {
                        producer.send(
                                Message.of("turns", Integer.toString(turn)).withOrderingKey("order-" + key));
                    }
                }
            }
        }

        Map<String, List<JsonNode>> byKey = b.receive("turns", "turns", 6 * keys).stream()
                .collect(Collectors.groupingBy(message -> message.get("key").asText()));

        assertThat(byKey.values()).hasSize(keys).allSatisfy(messages -> {
            assertThat(texts(messages)).containsExactly("0", "1", "2", "3", "4", "5");
            assertThat(receipts(messages).stream()
                            .map(text -> ReceiptText.parse(new RequestPath(Operation.ACK, "turns", "turns"), text)
                                    .receipt())
                            .map(receipt ->
                                    receipt.brokerName() + receipt.receipt().queueId())
                            .distinct())
                    .hasSize(1);
        });
    }

    @Test
    void repeatIsDroppedAtEveryBrokerAndForTheJavaClient() {
        topic("once", "dedup.window=10m");
        try (Producer producer = client.producer().start()) {
            for (int i = 0; i < 8; i++) {
                String key = "invoice-" + i;
                String id = a.send("once", key, "Idempotency-Key", key).ok().field("id");
                assertThat(b.send("once", "again", "Idempotency-Key", key).ok().field("id"))
                        .isEqualTo(id);
                assertThat(slave.batch("once", "{'text':'again','idempotencyKey':'" + key + "'}")
                                .ok()
                                .json()
                                .at("/results/0/id")
                                .asText())
                        .isEqualTo(id);
                assertThat(producer.send(Message.of("once", "again").withIdempotencyKey(key))
                                .messageId())
                        .isEqualTo(id);
            }
        }

        assertThat(texts(a.receive("once", "once", 8))).doesNotContain("again");
        assertThat(a.receive("once", "once", ALL).messages()).isEmpty();
    }

    @Test
    void whatCannotWorkIsRefusedAlsoWhereTheTopicIsNot() {
        topicOnB("plain");
        topicOnB("halves", "message.type=TRANSACTION");
        topicOnB("fifo", "message.type=FIFO");
        topic("names", "message.type=LITE");
        admin.groups().create("all", 2, Map.of("pop.broadcast", "true"));
        admin.groups().create("lite", 2, Map.of("lite.bind.topic", "names"));

        for (ApiClient broker : List.of(a, b)) {
            broker.send("plain", "x", "Idempotency-Key", "k")
                    .refused(NO_DEDUP_WINDOW)
                    .storedNothing();
            broker.send("plain", "x", "Pharos-Priority", "1")
                    .refused(INVALID_MESSAGE, "not PRIORITY")
                    .storedNothing();
            broker.send("fifo", "x").refused(INVALID_MESSAGE, "accepts [FIFO]");
            broker.send("halves", "x").refused(UNSUPPORTED, "TRANSACTION");
            broker.send("names", "x").refused(UNSUPPORTED, "LITE");
            broker.receive("all", "plain", "").refused(UNSUPPORTED, "broadcasts");
            broker.receive("lite", "names", "").refused(UNSUPPORTED, "lite topics");
            broker.send("absent", "x").refused(TOPIC_NOT_FOUND).storedNothing();
            broker.send("absent", "x", "Pharos-Key", "k")
                    .refused(TOPIC_NOT_FOUND)
                    .storedNothing();
            broker.receive("plain", "absent", WAIT).refused(TOPIC_NOT_FOUND, "pharos topic create");
        }
        assertThat(a.receive("plain", "plain", ALL).messages()).isEmpty();
        assertThat(admin.topics().list()).doesNotContain("absent");
    }

    @Test
    void batchWithOneInvalidMessageStoresNone() {
        topic("whole");

        a.batch("whole", "{'text':'good'}", "{'text':'bad','tag':'a|b'}")
                .refused(INVALID_MESSAGE, "messages[1]")
                .storedNothing();
        for (String late : List.of("'delay':'9999d'", "'deliverAt':'2999-01-01T00:00:00Z'")) {
            a.batch("whole", "{'text':'good'}", "{'text':'late'," + late + "}")
                    .refused(INVALID_MESSAGE, "messages[1]", "timerMaxDelaySec")
                    .storedNothing();
        }

        assertThat(a.receive("whole", "whole", ALL).messages()).isEmpty();
    }

    /** Only the broker group that stores the batch has a limit below the delay. */
    @Test
    void batchFailsWithOneMessageAndStoresNoLaterOneOfItsKey() {
        topicOnB("part");

        Reply reply = a.batch(
                        "part",
                        "{'text':'1','key':'k'}",
                        "{'text':'2','key':'k','delay':'50h'}",
                        "{'text':'3','key':'k'}",
                        "{'text':'4'}")
                .refused(INVALID_MESSAGE, "messages[1]", "timerMaxDelaySec");

        assertThat(reply.json().get("mayBeStored").asBoolean()).isTrue();
        assertThat(reply.json().get("results").findValuesAsText("ok"))
                .containsExactly("true", "false", "false", "true");
        assertThat(reply.json().get("results").findValuesAsText("mayBeStored")).containsExactly("false", "false");
        assertThat(reply.json().get("results").get(2).toString()).contains("not sent, because an earlier message");
        assertThat(texts(a.receive("part", "part", 2))).containsExactlyInAnyOrder("1", "4");
    }

    @Test
    void fullBatchKeepsTheOrderOfItsKey() {
        topicOnB("full");
        List<String> numbers =
                IntStream.range(0, 1_000).mapToObj(Integer::toString).toList();

        a.batch(
                        "full",
                        numbers.stream()
                                .map(n -> "{'key':'k','text':'" + n + "'}")
                                .toArray(String[]::new))
                .ok();

        List<JsonNode> messages = a.receive("full", "full", 1_000);
        assertThat(texts(messages)).isEqualTo(numbers);
        a.ack("full", "full", receipts(messages)).ok();
    }

    @Test
    void anyBrokerReplacesListsAndCancelsTimersByName() {
        admin.topics().create("deadlines", 1);
        await().until(() -> Stream.of("a-1", "b-1")
                .allMatch(name -> cluster.broker(name)
                        .server()
                        .core()
                        .cluster()
                        .route("deadlines")
                        .join()
                        .filter(route -> route.brokers().size() == 2)
                        .isPresent()));
        for (int i = 0; i < 8; i++) {
            assertThat(a.send("deadlines", "old", "Pharos-Delay", "1h", "Pharos-Timer-Name", "n" + i)
                            .ok()
                            .field("replaced"))
                    .isEqualTo("false");
            assertThat(b.batch("deadlines", "{'text':'new','delay':'2h','timerName':'n" + i + "'}")
                            .ok()
                            .json()
                            .at("/results/0/replaced")
                            .asBoolean())
                    .isTrue();
        }
        a.batch("deadlines", "{'text':'valid'}", "{'text':'x','timerName':'n0'}")
                .refused(ProblemCode.INVALID_MESSAGE, "needs a delay")
                .storedNothing();
        a.batch("deadlines", "{'text':'x','delay':'1h','timerName':''}").refused(ProblemCode.INVALID_MESSAGE, "blank");

        JsonNode first = a.post(Operation.LIST_TIMERS, "", "deadlines", "{'limit':5}")
                .join()
                .ok()
                .json();
        JsonNode rest = b.post(
                        Operation.LIST_TIMERS,
                        "",
                        "deadlines",
                        "{'cursor':'" + first.get("nextCursor").asText() + "'}")
                .join()
                .ok()
                .json();
        assertThat(first.findValuesAsText("name")).hasSize(5);
        assertThat(rest.findValuesAsText("name"))
                .hasSize(3)
                .doesNotContainAnyElementsOf(first.findValuesAsText("name"));
        for (int i = 0; i < 9; i++) {
            assertThat(slave.post(Operation.CANCEL_TIMER, "", "deadlines", "{'name':'n" + i + "'}")
                            .join()
                            .ok()
                            .field("cancelled"))
                    .isEqualTo(Boolean.toString(i < 8));
        }
        assertThat(a.post(Operation.LIST_TIMERS, "", "deadlines", "")
                        .join()
                        .ok()
                        .json()
                        .get("timers"))
                .isEmpty();
        a.post(Operation.CANCEL_TIMER, "", "unknown", "{'name':'n'}").join().refused(ProblemCode.TOPIC_NOT_FOUND);
    }

    @Test
    void timedMessagesArriveWhenDueUnlessRecalled() {
        topicOnB("timed");
        Instant due = Instant.ofEpochMilli(clock.wallMillis()).plusSeconds(3_000);
        String delivered = a.send("timed", "delayed", "Pharos-Delay", "1h").ok().field("recallHandle");
        a.send(
                        "timed",
                        "at",
                        "Pharos-Timer-Name",
                        "reminder",
                        "Pharos-Deliver-At",
                        due.atOffset(ZoneOffset.ofHours(8)).toString())
                .ok();
        String handle = a.batch("timed", "{'text':'recalled','delay':'1h'}")
                .ok()
                .json()
                .at("/results/0/recallHandle")
                .asText();
        a.batch("timed", "{'text':'now','delay':'0s'}", "{'text':'past','deliverAt':'2020-01-01T00:00:00Z'}")
                .ok();
        List<JsonNode> early = a.receive("timed", "timed", 2);
        assertThat(texts(early)).containsExactlyInAnyOrder("now", "past");
        a.ack("timed", "timed", receipts(early)).ok();

        assertThat(slave.recall("timed", handle).status()).isEqualTo(204);
        clock.skip(Duration.ofMinutes(61).toMillis());

        List<JsonNode> messages = a.receive("timed", "timed", 2);
        assertThat(texts(messages)).containsExactly("at", "delayed");
        assertThat(Instant.parse(messages.get(0).get("deliverAt").asText())).isEqualTo(due);
        assertThat(messages).map(message -> message.path("timerName").asText()).containsExactly("reminder", "");
        a.recall("timed", delivered).refused(NOT_RECALLABLE);
        a.recall("timed", "nonsense").refused(ProblemCode.INVALID_REQUEST);
    }

    @Test
    void expiredMessagesAreNotReceived() {
        topicOnB("codes", "message.ttl=1h");
        topic("lasting");
        a.send("codes", "header", "Pharos-TTL", "1m").ok();
        a.batch("codes", "{'text':'field','ttl':'1m'}", "{'text':'default'}").ok();
        a.batch("codes", "{'text':'good'}", "{'text':'long','ttl':'2h'}")
                .refused(INVALID_MESSAGE, "exceeds")
                .storedNothing();
        a.send("codes", "x", "Pharos-TTL", "soon").refused(INVALID_MESSAGE, "the ttl [soon]");
        a.send("lasting", "x", "Pharos-TTL", "1m").refused(INVALID_MESSAGE, "do not expire");

        clock.skip(Duration.ofMinutes(2).toMillis());

        List<JsonNode> messages = a.receive("codes", "codes", 1);
        assertThat(texts(messages)).containsExactly("default");
        assertThat(messages.get(0).toString()).doesNotContain("PHAROS_TTL");
    }

    @Test
    void urgentMessageComesFirst() {
        topicOnB("urgent", "message.type=PRIORITY");
        admin.topics().addQueues("urgent", 4);
        a.send("urgent", "low", "Pharos-Priority", "0").ok();
        a.batch("urgent", "{'text':'high','priority':3}").ok();

        JsonNode first = a.receive("urgent", "urgent", "").messages().get(0);

        assertThat(first.get("text").asText()).isEqualTo("high");
        assertThat(first.get("priority").asInt()).isEqualTo(3);
    }

    @Test
    void filtersSelectByTagsOrProperties() {
        topicOnB("filtered");
        a.batch(
                        "filtered",
                        "{'text':'1','tag':'x','properties':{'n':'1'}}",
                        "{'text':'2','tag':'y','properties':[]}",
                        "{'text':'3','tag':'z','properties':{'n':'3'}}")
                .ok();

        assertThat(a.receive("tags", "filtered", "{'max':9,'tags':['x','y']}").texts())
                .containsExactly("1", "2");
        assertThat(a.receive("sql", "filtered", "{'max':9,'tags':[],'sql':'n > 2'}")
                        .texts())
                .containsExactly("3");
        a.receive("sql", "filtered", "{'sql':'n >','waitSeconds':60}").refused(INVALID_FILTER);
    }

    @Test
    void waitingReceiveGetsAMessageOfAnotherGroup() {
        topicOnB("awaited");
        CompletableFuture<Reply> waiting = slave.post(Operation.RECEIVE, "awaited", "awaited", WAIT);
        awaitOpenReceives("a-2", 1);

        b.send("awaited", "late").ok();

        assertThat(waiting.join().texts()).containsExactly("late");
        assertThat(a.receive("awaited", "awaited", "{'waitSeconds':1}").messages())
                .isEmpty();
    }

    @Test
    void receiveWhoseClientHasGoneTakesNoMessage() throws IOException {
        topicOnB("left");
        try (RawClient gone = new RawClient(a.port())) {
            gone.write(RawClient.post("/v1/groups/left/topics/left/receive", "{\"waitSeconds\":60}"));
            awaitOpenReceives("a-1", 1);
        }
        awaitOpenReceives("a-1", 0);

        b.send("left", "kept").ok();

        assertThat(a.receive("left", "left", "")
                        .messages()
                        .get(0)
                        .get("attempt")
                        .asInt())
                .isOne();
    }

    @Test
    void expiredReceiptFailsAndTheOthersCount() {
        topicOnB("expiry");
        a.batch("expiry", "{'text':'slow'}", "{'text':'extended'}").ok();
        List<String> receipts = a.receive("expiry", "expiry", "{'max':2,'invisibleSeconds':600}")
                .receipts();
        a.extend("expiry", "expiry", receipts.subList(1, 2), 3_600).ok();
        clock.skipWall(Duration.ofMinutes(11));

        Reply reply = a.ack("expiry", "expiry", List.of(receipts.get(0), "junk", receipts.get(1)))
                .refused(RECEIPT_EXPIRED, "receipts[0]");

        assertThat(reply.json().get("results").findValuesAsText("ok")).containsExactly("false", "false", "true");
        a.ack("other", "expiry", receipts).refused(INVALID_RECEIPT);
        JsonNode again = a.receive("expiry", "expiry", 1).get(0);
        assertThat(again.get("text").asText()).isEqualTo("slow");
        assertThat(again.get("attempt").asInt()).isEqualTo(2);
    }

    /** The last attempt enters at one broker, and its end is noticed through the other. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void closedConnectionIsNoCrash(boolean isForwarded) throws IOException {
        String name = "closing-" + isForwarded;
        topicOnB(name);
        admin.groups().create(name, 1, Map.of());
        a.send(name, "poison").ok();
        a.extend(name, name, a.receive(name, name, "").receipts(), 0).ok();

        String last = RawClient.exchange(
                (isForwarded ? a : b).port(),
                RawClient.post(
                        "/v1/groups/" + name + "/topics/" + name + "/receive",
                        "{\"waitSeconds\":60,\"invisibleSeconds\":2}"));
        assertThat(last).contains("\"attempt\":2");
        clock.skip(2_500);

        assertThat((isForwarded ? b : a).receive(name, name, "").messages()).isEmpty();
        await().until(() -> cluster.broker("b-1").server().core().topic("%DLQ%" + name) != null);
        assertThat(texts(b.receive("undertaker", "%DLQ%" + name, 1))).containsExactly("poison");
    }

    private static Reply outcomes(ApiClient at, String name, String json) {
        return at.post(Operation.ACK, name, name, json).join();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void oneCallAcknowledgesRetriesAndGivesUp(boolean isForwarded) {
        String name = "outcomes-" + isForwarded;
        topicOnB(name);
        admin.groups().create(name, 1, Map.of());
        admin.groups().setBackoff(name, "10m");
        Stream.of("done", "by policy", "sooner", "hopeless")
                .forEach(text -> a.send(name, text).ok());
        List<String> receipts = receipts(a.receive(name, name, 4));

        Reply reply = outcomes(isForwarded ? a : b, name, """
                {'receipts':['%s'],'failures':[{'receipt':'%s','cause':'first'},{'receipt':'%s','retryAfterSeconds':0},
                {'receipt':'%s','cause':'no such\\nuser','deadLetter':true}]}""".formatted(receipts.toArray()));

        assertThat(reply.ok().json().get("results")).hasSize(4);
        List<JsonNode> sooner = a.receive(name, name, 1);
        assertThat(texts(sooner)).containsExactly("sooner");
        a.ack(name, name, receipts(sooner)).ok();
        assertThat(GetFailures.decodeFailures(
                        remoting("b-1", new GetFailures(name, name)).body()))
                .extracting(failure ->
                        failure.cause() + " " + failure.attempt() + " " + (failure.nextAt() - failure.failedAt()))
                .containsExactly("first 1 600000");

        clock.skip(600_000);
        String last = receipts(a.receive(name, name, 1)).get(0);
        outcomes(isForwarded ? a : b, name, "{'failures':[{'receipt':'" + last + "','cause':'second'}]}")
                .ok();

        assertThat(b.receive("coroner", "%DLQ%" + name, 2))
                .extracting(letter -> letter.get("text").asText() + ", "
                        + letter.at("/properties/PHAROS_FAILURE_CAUSE").asText() + ", "
                        + letter.get("originalTopic").asText())
                .containsExactly("hopeless, no such user, " + name, "by policy, second, " + name);
        assertThat(admin.groups().describe(name).lag()).hasValue(0);
    }

    @Test
    void unclearOutcomesAreRefused() {
        String name = "unclear";
        topic(name);

        outcomes(a, name, "{}").refused(INVALID_REQUEST, "receipts is missing");
        outcomes(a, name, "{'failures':[{'cause':'x'}]}").refused(INVALID_REQUEST, "failures[0] has no receipt");
        outcomes(a, name, "{'receipts':['r'],'failures':[{'receipt':'r'}]}").refused(INVALID_REQUEST, "appears twice");
        outcomes(a, name, "{'failures':[{'receipt':'r','deadLetter':'true'}]}")
                .refused(INVALID_REQUEST, "true or false");
        outcomes(a, name, "{'failures':[{'receipt':'r','deadLetter':true,'retryAfterSeconds':1}]}")
                .refused(INVALID_REQUEST, "give one");
        outcomes(a, name, "{'failures':[{'receipt':'r'}]}").refused(INVALID_RECEIPT, "failures[0]");
    }

    @Test
    void groupsAttributesDecideAboutOrderAndPauses() {
        topicOnB("rules");
        admin.groups().create("per-key", 2, Map.of("key.max.inflight", "1"));
        admin.groups().createOrdered("per-queue", 2, Map.of());
        a.batch("rules", "{'text':'x1','key':'x'}", "{'text':'x2','key':'x'}", "{'text':'y1','key':'y'}")
                .ok();

        Reply first = a.receive("per-key", "rules", ALL);
        assertThat(first.texts()).containsExactlyInAnyOrder("x1", "y1");
        a.ack("per-key", "rules", first.receipts()).ok();
        admin.groups().pause("per-key");
        assertThat(a.receive("per-key", "rules", ALL).messages()).isEmpty();
        admin.groups().resume("per-key");
        assertThat(a.receive("per-key", "rules", WAIT).texts()).containsExactly("x2");

        Reply head = a.receive("per-queue", "rules", "");
        assertThat(b.receive("per-queue", "rules", ALL).messages()).isEmpty();
        b.ack("per-queue", "rules", head.receipts()).ok();
        assertThat(b.receive("per-queue", "rules", ALL).texts()).containsExactlyInAnyOrder("x2", "y1");
    }

    @Test
    void groupThatOnlyAnotherBrokerHasKeepsItsRules() {
        topicOnB("remote");
        remoting("b-1", groupOf("{'groupName':'remote-ordered','consumeMessageOrderly':true}"));
        remoting("b-1", groupOf("{'groupName':'remote-all','attributes':{'+pop.broadcast':'true'}}"));
        a.batch("remote", "{'text':'1'}", "{'text':'2'}").ok();

        Reply head = a.receive("remote-ordered", "remote", "");
        assertThat(a.receive("remote-ordered", "remote", ALL).messages()).isEmpty();
        a.ack("remote-ordered", "remote", head.receipts()).ok();
        assertThat(a.receive("remote-ordered", "remote", WAIT).messages()).hasSize(1);
        a.receive("remote-all", "remote", "").refused(ProblemCode.INVALID_REQUEST, "broadcasts");
    }

    private static Request groupOf(String json) {
        return new CreateGroup(GroupConfig.decode(UTF_8.encode(json.replace('\'', '"'))));
    }

    @Test
    void batchAboveTheQuotaIsRefusedWhole() {
        topicOnB("metered");
        Request quota = new SetQuota(new Quota(QuotaSubject.topic("metered"), Map.of(Limit.BYTES_IN, 1_000L)));
        List.of("a-1", "b-1").forEach(broker -> remoting(broker, quota));
        String message = "{'text':'" + "x".repeat(1_000) + "'}";

        for (ApiClient broker : List.of(a, b)) {
            broker.batch("metered", Collections.nCopies(10, message).toArray(String[]::new))
                    .refused(INVALID_MESSAGE, "send batches of at most 3000 bytes")
                    .storedNothing();
        }
        // Its debt lasts for minutes.
        b.send("metered", "x".repeat(400_000)).ok();
        for (ApiClient broker : List.of(a, b)) {
            broker.batch("metered", message, message)
                    .refused(ProblemCode.TOO_MANY_REQUESTS, "quota")
                    .storedNothing();
        }
        assertThat(b.receive("metered", "metered", ALL).messages()).hasSize(1);
    }

    @Test
    void batchThatHasBegunWaitsForItsQuota() {
        topicOnB("begun");
        remoting("b-1", new SetQuota(new Quota(QuotaSubject.topic("begun"), Map.of(Limit.MESSAGES_IN, 50L))));

        // Only b knows the quota, and it accepts 150 of them at once.
        a.batch("begun", Collections.nCopies(200, "{'text':'x'}").toArray(String[]::new))
                .ok();

        assertThat(b.receive("begun", "begun", 200)).hasSize(200);
    }

    @Test
    void laneTakesItsShareFromTheBaseGroup() {
        topicOnB("laned");
        admin.groups().create("stable", 2, Map.of());
        assertThat(a.receive("stable", "laned", "").messages()).isEmpty();
        admin.groups().create("canary", 2, Map.of("lane.of", "stable", "lane.percent", "100"));
        await().until(() -> a.receive("canary", "laned", "").messages().isEmpty()
                && ApiClient.metric(cluster.broker("b-1"), "pharos_lane_open") == 1);

        a.send("laned", "new").ok();

        assertThat(a.receive("stable", "laned", "").messages()).isEmpty();
        assertThat(a.receive("canary", "laned", WAIT).texts()).containsExactly("new");
    }

    @Test
    void brokerTracesEachStep() {
        topic("traced");
        String id = a.send("traced", "x").ok().field("id");
        a.ack("traced", "traced", a.receive("traced", "traced", WAIT).receipts())
                .ok();

        BrokerNode node = cluster.broker("a-1");
        QueryMessage query = new QueryMessage(TraceRecord.DEFAULT_TOPIC, id, 64, 0, Long.MAX_VALUE, null, null, false);
        await().untilAsserted(() -> assertThat(Records.of(node.server()
                                .core()
                                .cluster()
                                .call(node.address(), query, Duration.ofMinutes(1))
                                .join()
                                .body())
                        .stream()
                        .flatMap(record ->
                                TraceRecord.parse(UTF_8.decode(record.body()).toString()).stream())
                        .filter(record -> record.messageId().equals(id)))
                .extracting(TraceRecord::type)
                .containsExactlyInAnyOrder(
                        TraceRecord.Type.PUB, TraceRecord.Type.SUB_BEFORE, TraceRecord.Type.SUB_AFTER));
    }

    @Test
    void drainWaitsForAUrlUntilItLeadsToAnotherGroupToo() throws IOException {
        topic("entered");
        String request = RawClient.post("/v1/topics/entered/messages", "x", "Host: balancer:80");
        try (AdminClient tool = new AdminClient(
                        new AdminConfig(cluster.nameServerAddresses(), Duration.ofMinutes(1), null, null),
                        Clock.system());
                RawClient connection = new RawClient(b.port())) {
            Function<Set<String>, List<String>> blockers = ignored -> new Drain(
                            Roster.read(tool).broker("b"),
                            new DrainOptions(false, false, Set.of(), Set.of(), Duration.ZERO, ignored))
                    .inspect().blockers().stream().map(Blocker::subject).toList();
            assertThat(connection.write(request).read()).contains("connection: keep-alive");
            assertThat(blockers.apply(Set.of())).contains("HTTP endpoint http://balancer:80");
            assertThat(blockers.apply(Set.of("http://balancer:80"))).doesNotContain("HTTP endpoint http://balancer:80");

            remoting("b-1", new ReconnectGrpcClients("http://balancer:80"));
            assertThat(connection.write(request).read())
                    .startsWith("HTTP/1.1 200")
                    .contains("connection: close");
            assertThat(RawClient.exchange(a.port(), request)).startsWith("HTTP/1.1 200");

            assertThat(blockers.apply(Set.of())).doesNotContain("HTTP endpoint http://balancer:80");
        }
    }

    @Test
    void groupThatIsDownKeepsItsKeysAndItsReceipts() throws Exception {
        topic("outage", "dedup.window=10m");
        topicOnB("stranded");
        List<String> keys = IntStream.range(0, 8).mapToObj(n -> "key-" + n).toList();
        keys.forEach(key -> a.send("outage", key, "Idempotency-Key", key).ok());
        List<String> receipts = receipts(a.receive("outage", "outage", 8));
        CompletableFuture<Reply> waiting = b.post(Operation.RECEIVE, "outage", "outage", WAIT);
        awaitOpenReceives("b-1", 1);

        cluster.broker("b-1").stop();
        try {
            assertThat(waiting.join().messages()).isEmpty();
            assertThat(keys.stream()
                            .map(key -> a.send("outage", key, "Idempotency-Key", key)
                                    .status()))
                    .containsOnly(200, 503);
            assertThat(keys.stream()
                            .map(key -> a.send("outage", "ordered", "Pharos-Key", key)
                                    .status()))
                    .containsOnly(200, 503);
            a.ack("outage", "outage", receipts).refused(UNAVAILABLE);
            a.send("outage", "anywhere").ok();
            assertThat(a.receive("outage", "outage", ALL).texts())
                    .contains("anywhere")
                    .doesNotContainAnyElementsOf(keys);

            ClusterClient routes = cluster.broker("a-1").server().core().cluster();
            await().until(() -> routes.route("stranded").join().isEmpty());
            a.send("stranded", "x").refused(UNAVAILABLE, "down").storedNothing();
            a.send("stranded", "x", "Pharos-Key", "k").refused(UNAVAILABLE).storedNothing();
            a.receive("stranded", "stranded", ALL).refused(UNAVAILABLE, "down");
            a.send("misspelt", "x").refused(TOPIC_NOT_FOUND);
        } finally {
            cluster.broker("b-1").start();
            b = ApiClient.open(cluster.broker("b-1"));
        }
        await().untilAsserted(() -> slave.ack("outage", "outage", receipts).ok());
        await().untilAsserted(() -> a.ack("outage", "outage", receipts).ok());
    }

    @Test
    void topicIsNotReportedMissingWhileNoNameServerResponds() {
        topic("known");
        await().untilAsserted(() -> b.send("known", "before").ok());

        cluster.stop(cluster.nameServers());
        try {
            b.send("known", "during").ok();
            b.send("unlisted", "x").refused(UNAVAILABLE, "name server").storedNothing();
            b.receive("unlisted", "unlisted", ALL).refused(UNAVAILABLE, "name server");
        } finally {
            cluster.startNameServers();
            cluster.brokers().forEach(BrokerNode::awaitRegistered);
        }
        await().untilAsserted(() -> b.send("unlisted", "x").refused(TOPIC_NOT_FOUND));
    }
}

package io.pharos.http;

import static io.pharos.http.RawClient.head;
import static io.pharos.http.RawClient.post;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.pharos.admin.PharosAdmin;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.core.memory.MemoryPool;
import io.pharos.broker.frontend.call.CallBudget;
import io.pharos.client.PharosClient;
import io.pharos.client.message.Compression;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.suite.internal.Tags;
import io.pharos.testcluster.BrokerNode;
import io.pharos.testcluster.SkippingClock;
import io.pharos.testcluster.TestCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests that are malformed, too large, too slow or too many, at a broker with the memory of the default heap. */
@Tag(Tags.INTEGRATION)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HttpLimitsTest {
    private static final String SEND = "/v1/topics/T/messages";
    private static final int MAX_BODY_BYTES = 4 << 20;

    private final SkippingClock clock = new SkippingClock();
    private final MemoryBudget memory = new MemoryBudget(256 << 20);
    private TestCluster cluster;
    private PharosAdmin admin;
    private BrokerNode node;
    private ApiClient api;
    private int port;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        cluster = TestCluster.local(directory)
                .brokerClock(clock)
                .master("a", "mappedFileSizeCommitLog=" + (16 << 20))
                .start();
        node = cluster.broker("a-1");
        HttpPort.open(node.server().core(), new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), memory);
        api = ApiClient.of(node);
        port = api.port();
        admin = PharosAdmin.connect(cluster.namesrvAddr());
        admin.topics().create("T", 1);
    }

    @AfterEach
    void nothingIsLeft() {
        // Until the broker has seen the test's connections close, their buffers leave no room for a receive.
        await().untilAsserted(() -> assertThat(usedBytes()).isZero());
        assertThat(api.receive("checker", "T", "").messages())
                .as("stored by a refused request")
                .isEmpty();
        await().untilAsserted(() -> assertThat(usedBytes()).isZero());
    }

    @AfterAll
    void stop() {
        admin.close();
        cluster.close();
    }

    private long usedBytes() {
        return memory.reserve(MemoryPool.Use.GRPC_CALLS).usedBytes();
    }

    private static void assertProblem(String response, ProblemCode code, String detail) {
        assertThat(response)
                .startsWith("HTTP/1.1 " + code.status())
                .contains("content-type: application/problem+json", "\"code\":\"" + code.text() + "\"", detail);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            BATCH   | {'messages':[{'text':'x'}]                            | INVALID_REQUEST | not valid JSON
            BATCH   | {'messages':[{'text':'x'}]} {}                        | INVALID_REQUEST | more than one
            BATCH   | [{'text':'x'}]                                        | INVALID_REQUEST | must be an object
            BATCH   | ``                                                    | INVALID_REQUEST | messages is missing
            BATCH   | {'messages':[{'text':'x','lookupKeys':['a b']}]}      | INVALID_MESSAGE | has a space
            BATCH   | {'messages':[{'text':'x'},{'txt':'x'}]}               | INVALID_REQUEST | messages[1].txt is unknown; did you mean text?
            BATCH   | {'messages':[{'text':'x','text':'y'}]}                | INVALID_REQUEST | Duplicate
            BATCH   | {'messages':[{'text':'x','base64':'eA=='}]}           | INVALID_REQUEST | either text or base64
            BATCH   | {'messages':[{'text':{'id':7}}]}                      | INVALID_REQUEST | text must be a string
            BATCH   | {'messages':[{'text':'\\ud800'}]}                     | INVALID_REQUEST | surrogate
            BATCH   | {'messages':[{'base64':'e!'}]}                        | INVALID_REQUEST | not Base64
            BATCH   | {'messages':[{'text':'x','properties':{'n':1}}]}      | INVALID_REQUEST | properties.n must be a string
            BATCH   | {'messages':[{'tag':'x'}]}                            | INVALID_MESSAGE | needs text or base64
            BATCH   | {'messages':[{'text':''}]}                            | INVALID_MESSAGE | empty
            BATCH   | {'messages':[{'text':'x','key':''}]}                  | INVALID_MESSAGE | key must not be blank
            BATCH   | {'messages':[{'text':'x','tag':'a\\u0001b'}]}         | INVALID_MESSAGE | control characters
            BATCH   | {'messages':[{'text':'x','properties':{'n':''}}]}     | INVALID_MESSAGE | cannot be stored
            BATCH   | {'messages':[{'text':'x','properties':{'TRAN_MSG':'true'}}]} | INVALID_MESSAGE | reserved
            BATCH   | {'messages':[{'text':'x','properties':{'IDEMPOTENCY_KEY':'k'}}]} | INVALID_MESSAGE | reserved
            BATCH   | {'messages':[{'text':'x','delay':'90'}]}              | INVALID_MESSAGE | such as 500ms
            BATCH   | {'messages':[{'text':'x','deliverAt':'2030-01-01T08:00:00'}]} | INVALID_MESSAGE | with an offset
            BATCH   | {'messages':[{'text':'x','delay':'1s','priority':1}]} | INVALID_MESSAGE | cannot have a priority
            RECEIVE | max=10                                                | INVALID_REQUEST | not valid JSON
            RECEIVE | {'max':'10'}                                          | INVALID_REQUEST | without quotes
            RECEIVE | {'waitSeconds':61}                                    | INVALID_REQUEST | from 0 to 60
            RECEIVE | {'invisibleSeconds':99999999999}                      | INVALID_REQUEST | from 1 to 43200
            RECEIVE | {'timeout':1}                                         | INVALID_REQUEST | the fields are max, waitSeconds
            RECEIVE | {'tags':['a'],'sql':'n = 1'}                          | INVALID_FILTER  | either tags or sql
            RECEIVE | `{'tags':['a || b']}`                                 | INVALID_FILTER  | its own entry
            ACK     | {'receipts':'r'}                                      | INVALID_REQUEST | must be an array
            EXTEND  | {'receipts':['r']}                                    | INVALID_REQUEST | invisibleSeconds is missing
            """)
    void invalidBodyIsRefusedWithItsCause(Operation operation, String body, ProblemCode code, String detail) {
        api.post(operation, "g", "T", body).join().refused(code, detail);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /v1/topics/T/messages         | Pharos-Keys: k             | INVALID_REQUEST      | Pharos-Keys is unknown
            /v1/topics/T/messages         | Pharos-Key: café           | INVALID_REQUEST      | not UTF-8
            /v1/topics/T/messages         | Pharos-Priority: -1        | INVALID_REQUEST      | whole number
            /v1/topics/T/messages         | Pharos-Properties: a=b     | INVALID_REQUEST      | Pharos-Properties
            /v1/topics/T/messages         | Content-Encoding: gzip     | UNSUPPORTED_ENCODING | gzip
            /v1/topics/T/messages         | Origin: https://a.example  | ORIGIN_REFUSED       | a.example
            /v1/topics/T/messages         | Origin: null               | ORIGIN_REFUSED       | web page
            /v1/topics/T/messages         | Host: rebound.example:8082 | HOST_REFUSED         | rebound.example
            /v1/topics/T/messages         | Content-Length: 7          | INVALID_REQUEST      | not valid HTTP
            /v1/topics/T/messages         | Transfer-Encoding: gzip    | INVALID_REQUEST      | chunked
            /v1/topics/T/messages         | X-Pharos-Delay: 1h         | INVALID_REQUEST      | without X-
            /v1/topics/T/batch            | ce-id: 7                   | INVALID_REQUEST      | in each message
            /v1/topics/T/batch            | Idempotency-Key: k         | INVALID_REQUEST      | in each message
            /v1/topics/T/messages?key=k   | Host: localhost            | INVALID_REQUEST      | no query parameters
            /v1/topics/T/message          | Host: localhost            | UNKNOWN_PATH         | /v1/topics/{topic}/messages
            /v1/topics/%DLQ%g/messages    | Host: localhost            | INVALID_REQUEST      | %25DLQ%25
            /v1/topics/a%0Ab/messages     | Host: localhost            | INVALID_REQUEST      | topic
            /v1/topics//messages          | Host: localhost            | INVALID_REQUEST      | topic
            /v1/openapi.json              | Host: localhost            | METHOD_NOT_ALLOWED   | allow: GET
            """)
    void invalidHeadIsRefusedWithItsCause(String path, String header, ProblemCode code, String detail)
            throws IOException {
        assertProblem(RawClient.exchange(port, post(path, "x", header)), code, detail);
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost:8082", "127.0.0.1", "[::1]:8082", "pharos", "host.docker.internal:8082"})
    void localNamesAreServed(String host) throws IOException {
        assertThat(RawClient.exchange(port, post("/v1/groups/g/topics/T/receive", "", "Host: " + host)))
                .startsWith("HTTP/1.1 200");
    }

    @Test
    void tooLargeIsRefusedBeforeTheBodyArrives() throws IOException {
        assertProblem(
                RawClient.exchange(port, head(SEND, MAX_BODY_BYTES + 1)), ProblemCode.TOO_LARGE, "maxMessageSize");
        assertProblem(
                RawClient.exchange(port, head(SEND, Long.MAX_VALUE, "Expect: 100-continue")),
                ProblemCode.TOO_LARGE,
                "\"mayBeStored\":false");
        assertProblem(
                RawClient.exchange(port, head("/v1/topics/T/batch", HttpApi.MAX_JSON_BYTES + 1)),
                ProblemCode.TOO_LARGE,
                "8388608");
        assertProblem(
                RawClient.exchange(port, post("/v1/openapi.json", "x").replace("POST", "GET")),
                ProblemCode.TOO_LARGE,
                "takes no body");
        assertProblem(
                RawClient.exchange(port, post(SEND, "x", "X-Long: " + "x".repeat(40_000))),
                ProblemCode.HEADERS_TOO_LARGE,
                "32768");
        assertProblem(
                RawClient.exchange(port, post(SEND, "x", "X: y\r\n".repeat(100) + "X: y")),
                ProblemCode.HEADERS_TOO_LARGE,
                "100 headers");
    }

    @Test
    void clientThatSendsTooMuchBeforeItReadsGetsTheRefusal() throws IOException {
        String chunk = "100000\r\n" + "x".repeat(1 << 20) + "\r\n";

        String response = RawClient.exchange(
                port, "POST " + SEND + " HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n" + chunk.repeat(12));

        assertProblem(response, ProblemCode.TOO_LARGE, "connection: close");
    }

    @Test
    void tooManyAndTooDeepAreRefused() {
        String properties =
                IntStream.range(0, 200_000).mapToObj(n -> "'" + n + "':'x'").collect(Collectors.joining(","));

        api.batch("T", Collections.nCopies(1_001, "{'text':'x'}").toArray(String[]::new))
                .refused(ProblemCode.TOO_LARGE, "1000 entries");
        api.batch("T", "{'text':'x','properties':{" + properties + "}}")
                .refused(ProblemCode.TOO_LARGE, "too many values");
        api.batch("T", "[".repeat(1_000_000)).refused(ProblemCode.INVALID_REQUEST, "messages[0] must be an object");
    }

    @Test
    void largestBodyIsSentInChunksAndReceivedAlone() throws IOException {
        admin.topics().create("large", 1);
        api.send("large", "small").ok();
        try (RawClient client = new RawClient(port)) {
            client.write(
                    "POST /v1/topics/large/messages HTTP/1.1\r\nTransfer-Encoding: chunked\r\nExpect: 100-continue\r\n\r\n");
            assertThat(client.read()).startsWith("HTTP/1.1 100");
            client.write(("100000\r\n" + "\0".repeat(1 << 20) + "\r\n").repeat(4) + "0\r\n\r\n");
            assertThat(client.read()).startsWith("HTTP/1.1 200");
        }

        assertThat(api.receive("large", "large", "{'max':9}").texts()).containsExactly("small");
        JsonNode large = api.receive("large", "large", 1).get(0);
        assertThat(large.get("base64").binaryValue().length).isEqualTo(MAX_BODY_BYTES);
        assertThat(large.get("attempt").asInt()).isOne();
    }

    @Test
    void slowUploadEndsAndACutOneStoresNothing() throws IOException {
        try (RawClient slow = new RawClient(port).write(head(SEND, 100) + "half");
                RawClient silent = new RawClient(port);
                RawClient headless = new RawClient(port).write("POST /v1/to")) {
            new RawClient(port).write(head(SEND, 100) + "cut").close();
            await().until(() -> usedBytes() / CallBudget.BYTES_PER_CALL == 2);

            clock.skipMonotonic(Duration.ofSeconds(31));

            assertProblem(slow.read(), ProblemCode.REQUEST_TIMEOUT, "\"mayBeStored\":false");
            assertProblem(headless.read(), ProblemCode.REQUEST_TIMEOUT, "30 s");
            assertThat(slow.isAtEnd()).isTrue();
            assertThat(silent.isAtEnd()).isTrue();
        }
    }

    @Test
    void uploadsOfOneHostLeaveHalfOfTheMemoryToOthers() throws IOException {
        List<RawClient> uploads = new ArrayList<>();
        try {
            for (int i = 1; i <= 7; i++) {
                uploads.add(new RawClient(port).write(head(SEND, MAX_BODY_BYTES) + "x".repeat(MAX_BODY_BYTES - 1)));
                long held = (long) i * MAX_BODY_BYTES;
                await().until(() -> usedBytes() >= held);
            }

            assertProblem(
                    RawClient.exchange(port, post(SEND, "x".repeat(MAX_BODY_BYTES))),
                    ProblemCode.TOO_MANY_REQUESTS,
                    "retry-after: 1");

            assertThat(usedBytes())
                    .isLessThan(memory.reserve(MemoryPool.Use.GRPC_CALLS).capacityBytes() / 2);
        } finally {
            for (RawClient upload : uploads) {
                upload.close();
            }
        }
    }

    @Test
    void unreadResponseReturnsItsMessagesWithoutUsingAnAttempt() throws IOException {
        admin.topics().create("unread", 1);
        // Only compressed messages make a response that the socket's buffers cannot hold.
        try (PharosClient client = PharosClient.connect(cluster.namesrvAddr());
                Producer producer =
                        client.producer().compression(Compression.ZSTD).start()) {
            for (int i = 0; i < 8; i++) {
                producer.send(Message.of("unread", new byte[900_000]));
            }
        }
        try (Socket socket = new Socket()) {
            socket.setReceiveBufferSize(4_096);
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            new RawClient(socket)
                    .write(post("/v1/groups/unread/topics/unread/receive", "{\"max\":8,\"invisibleSeconds\":43200}"));
            await().until(() -> usedBytes() > 4 << 20);

            clock.skipMonotonic(Duration.ofMinutes(15));

            assertThat(api.receive("unread", "unread", 8))
                    .allMatch(message -> message.get("attempt").asInt() == 1);
        }
    }

    @Test
    void fiveThousandWaitingReceivesCostNoThread() throws IOException {
        admin.topics().create("crowd", 1);
        api.receive("crowd", "crowd", "{'waitSeconds':1}").ok();
        int threads = Thread.activeCount();
        List<RawClient> crowd = new ArrayList<>();
        try {
            for (int i = 0; i < 5_000; i++) {
                crowd.add(new RawClient(port)
                        .write(post("/v1/groups/crowd/topics/crowd/receive", "{\"waitSeconds\":60}")));
            }
            await().until(() -> ApiClient.metric(node, "pharos_http_open_receives") == 5_000);
            assertThat(Thread.activeCount()).isLessThan(threads + 20);

            api.send("crowd", "for one").ok();

            await().until(() -> ApiClient.metric(node, "pharos_http_open_receives") == 4_999);
        } finally {
            for (RawClient client : crowd) {
                client.close();
            }
        }
    }

    @Test
    void longPollsOfOneHostLeaveAsManyToOthers() {
        CallBudget budget =
                new CallBudget(new MemoryBudget(256 << 20), node.server().core().config());
        RequestMemory.Hosts hosts = new RequestMemory.Hosts(budget);
        List<RequestMemory> polls = new ArrayList<>();

        assertThatThrownBy(() -> IntStream.range(0, 20_000).forEach(port -> {
                    polls.add(new RequestMemory(hosts, "192.0.2.1:" + port));
                    polls.get(port).requireLongPoll();
                }))
                .hasMessageContaining("open requests");

        assertThat(polls).hasSizeBetween(5_000, 8_000);
        assertThat(budget.room(0)).as("for a gRPC receive").isGreaterThan(8 << 20);
        assertThat(polls.get(0).add(MAX_BODY_BYTES)).as("its own send").isTrue();
        new RequestMemory(hosts, "192.0.2.2:1").requireLongPoll();
        polls.forEach(RequestMemory::release);
        new RequestMemory(hosts, "192.0.2.1:1").requireLongPoll();
    }

    @Test
    void connectionSurvivesARefusalAndEndsAsItsClientAsks() throws IOException {
        try (RawClient client = new RawClient(port)) {
            assertThat(client.write(post("/nothing", "body")).read()).startsWith("HTTP/1.1 404");
            assertThat(client.write("HEAD " + SEND + " HTTP/1.1\r\n\r\n").readHead())
                    .startsWith("HTTP/1.1 405");
            assertThat(client.write("GET /v1/openapi.json HTTP/1.0\r\n\r\n").read())
                    .startsWith("HTTP/1.1 200");
            assertThat(client.isAtEnd()).isTrue();
        }
        assertProblem(
                RawClient.exchange(port, "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"),
                ProblemCode.INVALID_REQUEST,
                "gRPC has another port");
    }

    @Test
    void requestBehindAWaitingOneIsNotServed() throws IOException {
        try (RawClient client = new RawClient(port)) {
            client.write(post("/v1/groups/g/topics/T/receive", "{\"waitSeconds\":1}") + post(SEND, "pipelined"));

            assertThat(client.read()).contains("connection: close", "{\"messages\":[]}");
            assertThat(client.isAtEnd()).isTrue();
        }
    }
}

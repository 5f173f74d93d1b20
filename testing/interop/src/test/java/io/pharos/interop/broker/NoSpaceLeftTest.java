package io.pharos.interop.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.app.InProcessCommand;
import io.pharos.base.Clock;
import io.pharos.client.PharosClient;
import io.pharos.client.consumer.PopConsumer;
import io.pharos.client.consumer.PoppedMessage;
import io.pharos.client.consumer.StartPosition;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.PopPeers;
import io.pharos.interop.peer.Tmpfs;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Another program has filled a broker's disk to the last byte, and keeps taking whatever becomes free. */
@Tag(Tags.INTEGRATION)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class NoSpaceLeftTest {
    private static final String TOPIC = "orders";
    private static final int KEYS = 4;
    private static final List<String> BODIES =
            IntStream.range(0, 200).mapToObj(Integer::toString).toList();
    private static final Duration HOUR = Duration.ofHours(1);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Lab lab = new Lab(getClass());
    private final int grpcPort = TestPorts.reserve();
    private final int httpPort = TestPorts.reserve();
    private final HttpClient http = HttpClient.newHttpClient();
    private final ScheduledExecutorService filler = Executors.newSingleThreadScheduledExecutor();
    private Optional<Tmpfs> disk = Optional.empty();
    private NameServer nameServer;
    private Broker broker;
    private AdminClient admin;
    private PharosClient client;

    @BeforeAll
    void fillTheDisk() {
        Path root = lab.home("disk");
        disk = Tmpfs.mount(root);
        Assumptions.assumeTrue(disk.isPresent());
        Tmpfs full = disk.orElseThrow();
        full.resize(64L << 20);
        nameServer = lab.nameServer(NameServer.Kind.PHAROS);
        broker = lab.broker(BrokerSpec.master("a", nameServer.address())
                        .as(Broker.Kind.PHAROS)
                        .with("storePathRootDir", root.toString())
                        .with("mappedFileSizeCommitLog", Integer.toString(1 << 30))
                        .with("grpcServerPort", Integer.toString(grpcPort))
                        .with("httpServerPort", Integer.toString(httpPort)))
                .awaitRegistered(nameServer);
        admin = new AdminClient(
                new AdminConfig(List.of(nameServer.address()), Duration.ofMinutes(1), null, null), Clock.system());
        client = PharosClient.builder(nameServer.address()).connect();
        run("topic create " + TOPIC + " -q 1");
        try (Producer producer =
                client.producer().sendTimeout(Duration.ofMinutes(1)).start()) {
            BODIES.forEach(body -> producer.send(Message.of(TOPIC, body).withOrderingKey("key-" + keyOf(body))));
        }
        full.fill(Long.MAX_VALUE);
        var unused = filler.scheduleWithFixedDelay(() -> full.fill(Long.MAX_VALUE), 0, 20, TimeUnit.MILLISECONDS);
        await().until(() -> broker.child().logged("disk full, sends are rejected") > 0);
    }

    @AfterAll
    void stop() throws InterruptedException {
        filler.shutdown();
        assertThat(filler.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        Optional.ofNullable(client).ifPresent(PharosClient::close);
        Optional.ofNullable(admin).ifPresent(AdminClient::close);
        lab.close();
        disk.ifPresent(Tmpfs::close);
    }

    private static int keyOf(String body) {
        return Integer.parseInt(body) % KEYS;
    }

    private void run(String line) {
        InProcessCommand command = InProcessCommand.run((line + " -n " + nameServer.address()).split(" ", -1));
        assertThat(command.exitCode()).as(command.output()).isZero();
    }

    private BrokerClient server() {
        return BrokerClient.at(admin, broker.address());
    }

    private void createGroup(String group, String options) {
        run("group create " + group + options);
        server().commit(group, TOPIC, 0, 0);
    }

    private PopConsumer consumer(String group, String topic) {
        return client.consumer(group)
                .subscribe(topic)
                .startFrom(StartPosition.EARLIEST)
                .startPopping();
    }

    private static String bodyOf(PoppedMessage popped) {
        return new String(popped.message().body(), UTF_8);
    }

    /** Acknowledges each message alone, which needs the most space. */
    private static List<String> consume(PopConsumer consumer, int count) {
        List<String> bodies = new ArrayList<>();
        await().pollInterval(Duration.ofMillis(1)).pollInSameThread().until(() -> {
            for (PoppedMessage popped : consumer.receive(1, HOUR, Duration.ofSeconds(1))) {
                bodies.add(bodyOf(popped));
                consumer.ack(popped);
            }
            return bodies.size() >= count;
        });
        return bodies;
    }

    private static PoppedMessage next(PopConsumer consumer) {
        return await().until(() -> consumer.receive(1, HOUR, Duration.ofSeconds(1)), some -> !some.isEmpty())
                .get(0);
    }

    @Test
    void sendsAreRefused() throws IOException, InterruptedException {
        assertThat(post("topics/" + TOPIC + "/messages", Map.of())
                        .path("status")
                        .asInt())
                .isEqualTo(503);
    }

    @Test
    void grpcConsumerRetriesAndAcknowledges() {
        createGroup("grpc", "");

        List<String> received = new PopPeers(lab)
                .java("127.0.0.1:" + grpcPort, PopPeers.LONG_TIMEOUT)
                .receiveTwice("grpc", TOPIC, BODIES.size());

        assertThat(received.stream().map(line -> line.substring(0, line.indexOf('|'))))
                .hasSize(2 * BODIES.size())
                .hasSameElementsAs(BODIES);
    }

    @Test
    void httpConsumerExtendsAndAcknowledges() throws IOException, InterruptedException {
        createGroup("http", "");
        String path = "groups/http/topics/" + TOPIC;
        List<String> bodies = new ArrayList<>();
        while (bodies.size() < BODIES.size()) {
            JsonNode received = post(path + "/receive", Map.of("max", 10, "invisibleSeconds", 600, "waitSeconds", 20));
            assertThat(received.findValuesAsText("text")).as("%s", received).isNotEmpty();
            bodies.addAll(received.findValuesAsText("text"));
            List<String> receipts = received.findValuesAsText("receipt");
            assertAllOk(post(path + "/extend", Map.of("receipts", receipts, "invisibleSeconds", 900)));
            assertAllOk(post(path + "/ack", Map.of("receipts", receipts)));
        }
        assertThat(bodies).containsExactlyInAnyOrderElementsOf(BODIES);
    }

    private static void assertAllOk(JsonNode response) {
        assertThat(response.findValuesAsText("ok")).as("%s", response).containsOnly("true");
    }

    private JsonNode post(String path, Map<String, ?> body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + httpPort + "/v1/" + path))
                .version(HttpClient.Version.HTTP_1_1)
                .POST(HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(body)))
                .build();
        return JSON.readTree(
                http.send(request, HttpResponse.BodyHandlers.ofString()).body());
    }

    @Test
    void failingMessageBecomesADeadLetterAndFreesItsKey() {
        createGroup("keyed", " --attribute key.max.inflight=1 --max-retries 1");
        try (PopConsumer consumer = consumer("keyed", TOPIC)) {
            List<String> bodies = new ArrayList<>();
            while (bodies.size() < BODIES.size() - 1) {
                PoppedMessage popped = next(consumer);
                if (bodyOf(popped).equals("0")) {
                    consumer.changeInvisibleTime(popped, Duration.ofMillis(10));
                } else {
                    bodies.add(bodyOf(popped));
                    consumer.ack(popped);
                }
            }
            for (int key = 0; key < KEYS; key++) {
                int wanted = key;
                assertThat(bodies.stream().filter(body -> keyOf(body) == wanted))
                        .containsExactlyElementsOf(BODIES.stream()
                                .skip(1)
                                .filter(body -> keyOf(body) == wanted)
                                .toList());
            }
        }
        assertThat(server().ranges("%DLQ%keyed", 1).get(0).max()).isEqualTo(1);
    }

    /** The client sends such a letter itself, to add the cause. */
    @Test
    void consumerStoresADeadLetterWithItsCause() {
        createGroup("rejecting", "");
        try (PopConsumer consumer = consumer("rejecting", TOPIC)) {
            consumer.deadLetter(next(consumer), new IllegalArgumentException("no such account"));
        }
        assertThat(server().ranges("%DLQ%rejecting", 1).get(0).max()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void restartLosesNothingAndRepeatsNothing(boolean isKilled) {
        String group = isKilled ? "killed" : "stopped";
        createGroup(group, "");
        List<String> bodies = new ArrayList<>();
        PoppedMessage held;
        try (PopConsumer consumer = consumer(group, TOPIC)) {
            bodies.addAll(consume(consumer, 100));
            held = next(consumer);
            if (isKilled) {
                broker.child().kill();
            } else {
                broker.child().terminate();
            }
            disk.orElseThrow().fill(Long.MAX_VALUE);
            broker.restart();
            broker.awaitRegistered(nameServer);

            await().ignoreExceptions().untilAsserted(() -> consumer.changeInvisibleTime(held, Duration.ofMillis(10)));
            bodies.addAll(consume(consumer, BODIES.size() - bodies.size()));
        }
        assertThat(bodies).containsExactlyInAnyOrderElementsOf(BODIES);
    }
}

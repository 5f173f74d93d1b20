package io.pharos.interop.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.BlockedKey;
import io.pharos.admin.PharosAdmin;
import io.pharos.app.InProcessCommand;
import io.pharos.client.PharosClient;
import io.pharos.client.consumer.PollConsumer;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.interop.peer.ApplicationHost;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.PopPeers;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The commands of docs/applications/keys.md as typed, with Apache RocketMQ's clients on two broker groups behind one address. */
@Tag(Tags.INTEGRATION)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class KeysGuideTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final Lab lab = new Lab(getClass());
    private final Map<String, Collection<String>> calls = new ConcurrentHashMap<>();
    private String nameServer;
    private ApplicationHost listeners;
    private PharosClient client;
    private Producer producer;

    @BeforeAll
    void start() throws IOException {
        NameServer server = lab.nameServer(NameServer.Kind.PHAROS);
        nameServer = server.address();
        String port = Integer.toString(TestPorts.reserve());
        Stream.of("a", "b")
                .map(name -> lab.broker(BrokerSpec.master(name, nameServer)
                        .as(Broker.Kind.PHAROS)
                        .with("grpcRouteMode", "PROXY")
                        .with("defaultMessageRequestMode", "POP")
                        .with("grpcServerPort", name.equals("a") ? port : "0")))
                .toList()
                .forEach(broker -> broker.awaitRegistered(server));
        listeners = ApplicationHost.grpc(
                lab,
                "GrpcListenerAgent",
                "127.0.0.1:" + port,
                words -> callsOf(words.get(0)).add(words.get(1)));
        client = PharosClient.builder(nameServer).requestTimeout(TIMEOUT).connect();
        producer = client.producer().sendTimeout(TIMEOUT).start();
    }

    @AfterAll
    void stop() {
        try (lab) {
            client.close();
        }
    }

    private Collection<String> callsOf(String listener) {
        return calls.computeIfAbsent(listener, name -> new ConcurrentLinkedQueue<>());
    }

    private InProcessCommand attempt(String line) {
        return InProcessCommand.run((line + " -n " + nameServer).split(" ", -1));
    }

    private String run(String line) {
        InProcessCommand command = attempt(line);
        assertThat(command.exitCode()).as(command.output()).isZero();
        return command.output();
    }

    /** Runs the line of the guide that starts so. */
    private String type(String start) throws IOException {
        return run(Files.readAllLines(Path.of("../../docs/applications/keys.md")).stream()
                .filter(line -> line.startsWith("pharos " + start))
                .findFirst()
                .orElseThrow()
                .substring("pharos ".length()));
    }

    private void send(int count, IntFunction<Message> messages) {
        IntStream.range(0, count)
                .mapToObj(messages)
                .map(producer::sendAsync)
                .toList()
                .forEach(CompletableFuture::join);
    }

    private static void eventually(ThrowingRunnable check) {
        await().atMost(TIMEOUT).untilAsserted(check);
    }

    @Test
    void keysRunAtOnceAndOneThatIsStuckHoldsUpNoOther() throws IOException {
        run("topic create updates --queues 4 --attribute message.type=FIFO");
        type("group create statuses");
        send(2_000, i -> Message.of("updates", (i == 7 ? "fail-" : "wait-") + i).withOrderingKey("order-" + i % 200));
        Supplier<List<Integer>> processed = () -> callsOf("statuses").stream()
                .filter(body -> body.startsWith("wait"))
                .map(body -> Integer.valueOf(body.substring(5)))
                .toList();

        listeners.run("start", "statuses", "updates", "statuses");
        eventually(() -> assertThat(processed.get()).as("calls at once").hasSize(64));
        listeners.run("release");
        eventually(() -> assertThat(type("group describe statuses"))
                .contains("lag 10\n")
                .doesNotContain("without order")
                .containsPattern("order-7 +updates +[ab] +9 .*@"));
        eventually(() -> assertThat(processed.get()).hasSize(1_990));
        try (PharosAdmin admin = PharosAdmin.connect(nameServer)) {
            assertThat(admin.groups().blockedKeys("statuses"))
                    .extracting(BlockedKey::key)
                    .containsExactly("order-7");
            assertThatThrownBy(() -> admin.groups().planSkipKey("statuses", "updates", "order-8"))
                    .hasMessageContaining("no unacknowledged message");
        }

        type("group skip statuses");
        eventually(() -> assertThat(processed.get()).hasSize(1_999));
        assertThat(processed.get().stream()
                        .collect(Collectors.groupingBy(number -> number % 200))
                        .values())
                .allSatisfy(numbers -> assertThat(numbers).isSorted().doesNotHaveDuplicates());
    }

    @Test
    void smallTenantsPassALargeBacklog() throws IOException {
        run("topic create jobs --queues 8 --broker b");
        type("group create reports");
        send(20_000, i -> Message.of("jobs", "large").withProperty("tenant", "large"));
        send(200, i -> Message.of("jobs", "small").withProperty("tenant", "small" + i % 20));

        listeners.run("start", "reports", "jobs", "reports");
        eventually(() ->
                assertThat(Collections.frequency(callsOf("reports"), "small")).isEqualTo(200));
        int ahead = List.copyOf(callsOf("reports")).lastIndexOf("small") - 199;
        assertThat(ahead).isLessThan(2_000);

        type("group update reports");
        assertThat(run("group describe reports")).doesNotContain("Attribute");
        run("topic purge jobs --yes");
        eventually(() -> assertThat(run("group describe reports")).contains("lag 0\n"));
    }

    @Test
    void everyInstanceReceivesEveryMessage() throws IOException {
        run("topic create prices --queues 4");
        type("group create caches");
        Supplier<List<String>> remoting = new PopPeers(lab).remotingConsumer(nameServer, "caches", "prices");
        eventually(() -> assertThat(run("group describe caches -b a")).contains("receive the broadcast: 1"));
        eventually(() -> assertThat(run("group describe caches -b b")).contains("receive the broadcast: 1"));
        List<String> names = List.of("cache1", "cache2", "cache3");
        names.forEach(name -> listeners.run("start", "caches", "prices", name));

        send(100, i -> Message.of("prices", "price" + i));

        names.forEach(
                name -> eventually(() -> assertThat(callsOf(name)).hasSize(100).doesNotHaveDuplicates()));
        eventually(() -> assertThat(remoting.get()).hasSize(100));
        eventually(() -> assertThat(run("group describe caches")).contains("lag 0\n", "receive the broadcast: 4"));
    }

    @Test
    void apacheRocketMqsPushConsumerKeepsTheOrderOfAKeyThroughARetry() {
        run("topic create parcels --queues 4");
        run("group create shipping");
        try (PharosAdmin admin = PharosAdmin.connect(nameServer)) {
            admin.groups().updateAttributes("shipping", Map.of("key.max.inflight", "1"), Set.of());
        }
        List.of("first", "fails", "last")
                .forEach(body -> producer.send(Message.of("parcels", body).withOrderingKey("parcel")));

        Supplier<List<String>> seen = new PopPeers(lab).remotingConsumer(nameServer, "shipping", "parcels");

        eventually(() ->
                assertThat(seen.get()).containsExactly("first|0|pop", "fails|0|pop", "fails|1|pop", "last|0|pop"));
    }

    @Test
    void aMemberThatPullsIsReported() {
        run("topic create events --queues 1");
        run("group create audit --attribute key.max.inflight=1");
        try (PollConsumer consumer =
                client.consumer("audit").subscribe("events").startPolling()) {
            assertThat(consumer.poll(Duration.ZERO)).isEmpty();
            eventually(() ->
                    assertThat(attempt("doctor").output()).contains("[pop_mode] audit", "a member pulls topic events"));
        }
    }
}

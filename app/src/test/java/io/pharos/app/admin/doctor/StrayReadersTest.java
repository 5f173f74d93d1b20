package io.pharos.app.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.client.PharosClient;
import io.pharos.client.consumer.ConsumerBuilder;
import io.pharos.client.consumer.PushConsumer;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An HTTP client reads in the group of an application that pulls from two broker groups, while that restarts. */
@Tag(Tags.INTEGRATION)
@SuppressWarnings("try") // A consumer only has to run during its block.
class StrayReadersTest {
    private static final Pattern RECEIPT = Pattern.compile("\"receipt\": ?(\"[^\"]+\")");

    private final HttpClient http = HttpClient.newHttpClient();
    private final Set<String> processed = ConcurrentHashMap.newKeySet();
    private final AtomicInteger sent = new AtomicInteger();
    private OperatedCluster cluster;
    private List<BrokerClient> brokers;
    private PharosClient client;
    private int httpPort;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        cluster = new OperatedCluster(directory, 1);
        brokers = List.of(
                cluster.startBroker("a", "stuckQueueSeconds=30"), cluster.startBroker("b", "stuckQueueSeconds=30"));
        httpPort = cluster.serveHttp("a");
        cluster.ok("topic create orders -q 1");
        client = PharosClient.builder(cluster.addresses())
                .requestTimeout(Duration.ofMinutes(1))
                .connect();
    }

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    private void send(int toEachBroker) {
        for (int i = 0; i < toEachBroker; i++) {
            brokers.forEach(broker -> Messages.send(broker, "orders", "order-" + sent.incrementAndGet()));
        }
    }

    private PushConsumer startApplication(boolean isOrderly) {
        ConsumerBuilder builder = client.consumer("billing").subscribe("orders");
        return isOrderly
                ? builder.listenInOrder(message -> processed.add(message.text()))
                : builder.listen(message -> processed.add(message.text()));
    }

    private void awaitAllProcessed() {
        await().atMost(Duration.ofMinutes(1)).until(() -> processed.size() == sent.get());
    }

    private void runAndStopApplication(boolean isOrderly) {
        send(1);
        try (PushConsumer old = startApplication(isOrderly)) {
            awaitAllProcessed();
            assertThat(cluster.ok("group describe billing")).containsPattern("orders +b +0 .* pull: \\S+");
        }
    }

    private String post(String verb, String body) throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + httpPort + "/v1/groups/billing/topics/orders/" + verb);
        HttpRequest request = HttpRequest.newBuilder(uri)
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }

    /** Returns the receipts. */
    private List<String> receive() throws IOException, InterruptedException {
        return RECEIPT.matcher(post("receive", "{\"max\": 4, \"waitSeconds\": 1, \"invisibleSeconds\": 600}"))
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    /** Leaves the messages of both broker groups unacknowledged. */
    private void receiveAndForget() {
        send(4);
        AtomicInteger received = new AtomicInteger();
        await().until(() -> received.addAndGet(receive().size()) == 8);
        send(10);
    }

    /** One round of a worker. Returns the number of its messages. */
    private int work() throws IOException, InterruptedException {
        List<String> receipts = receive();
        if (!receipts.isEmpty()) {
            post("ack", "{\"receipts\": " + receipts + "}");
        }
        return receipts.size();
    }

    private String awaitDoctor(Predicate<String> condition) {
        return await().atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> cluster.run("doctor").out(), condition);
    }

    @Test
    void concurrentApplicationGoesOnAfterAForgottenReceive() {
        runAndStopApplication(false);
        receiveAndForget();

        try (PushConsumer restarted = startApplication(false)) {
            awaitAllProcessed();
        }
    }

    @Test
    void doctorNamesTheReceiverForWhichAnOrderlyApplicationWaitsAndItsRemedyWorks() {
        runAndStopApplication(true);
        receiveAndForget();

        try (PushConsumer restarted = startApplication(true)) {
            String doctor = awaitDoctor(text -> text.contains("--broker a") && text.contains("--broker b"));
            assertThat(doctor).contains("no_progress", "by pop consumer[http@127.0.0.1], so pull consumer[");
            assertThat(cluster.ok("group describe billing"))
                    .containsPattern("orders +a +0 .* pop: http@127.0.0.1")
                    .containsPattern("orders +b +0 .* pop: http@127.0.0.1");
            assertThat(processed).hasSize(2);

            Pattern.compile("'pharos (group reset [^']+)'")
                    .matcher(doctor)
                    .results()
                    .forEach(remedy -> cluster.ok(remedy.group(1) + " -y"));

            awaitAllProcessed();
            awaitDoctor(text -> !text.contains("billing"));
        }
    }

    @Test
    void applicationGetsItsQueuesBackFromAForgottenWorkerWhichDoctorNames() {
        runAndStopApplication(true);
        send(2);
        AtomicInteger taken = new AtomicInteger();
        await().until(() -> taken.addAndGet(work()) == 4);

        try (PushConsumer restarted = startApplication(true)) {
            await().atMost(Duration.ofMinutes(1)).until(() -> {
                send(1);
                taken.addAndGet(work());
                return Pattern.compile("orders .* pull: ")
                                .matcher(cluster.ok("group describe billing"))
                                .results()
                                .count()
                        == 2;
            });
            await().atMost(Duration.ofMinutes(2)).untilAsserted(() -> {
                send(1);
                taken.addAndGet(work());
                assertThat(cluster.run("doctor").out())
                        .contains("so pop consumer[http@127.0.0.1] cannot read it", "stop the consumer");
            });

            await().until(() -> processed.size() + taken.get() == sent.get());
            awaitDoctor(text -> !text.contains("billing"));
        }
    }
}

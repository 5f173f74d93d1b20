package io.pharos.app.push;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.app.Cli;
import io.pharos.client.PharosClient;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.push.Pusher;
import io.pharos.push.Target;
import io.pharos.suite.internal.Tags;
import io.pharos.testcluster.SkippingClock;
import io.pharos.testcluster.TestCluster;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Targets in this JVM, against two broker groups. Each test has its own topic. */
@Tag(Tags.INTEGRATION)
class PusherTest {
    private static TestCluster cluster;
    private static PharosClient client;
    private static Producer producer;

    private final SkippingClock clock = new SkippingClock();
    private final List<Receiver> receivers = new ArrayList<>();
    private Pusher pusher;
    private String metricsUrl;

    @BeforeAll
    static void startCluster(@TempDir Path directory) {
        cluster = TestCluster.local(directory).master("a").master("b").start();
        client = PharosClient.builder(cluster.namesrvAddr())
                .requestTimeout(Duration.ofMinutes(1))
                .connect();
        producer = client.producer().sendTimeout(Duration.ofMinutes(1)).start();
    }

    @AfterAll
    static void stopCluster() {
        client.close();
        cluster.close();
    }

    @BeforeEach
    void start() throws IOException {
        pusher = new Pusher(client, clock);
        metricsUrl = pusher.serveMetrics(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), "--metrics");
    }

    @AfterEach
    void stop() {
        receivers.forEach(Receiver::close);
        pusher.close();
    }

    private static String run(String line) {
        return Cli.expect(0, cluster.namesrvAddr(), line).out();
    }

    private Receiver receiver(int port, Receiver.Handler handler) throws IOException {
        receivers.add(new Receiver(port, handler));
        return receivers.get(receivers.size() - 1);
    }

    private static Target target(String group, String topic, String url, int concurrency, int rate) {
        return new Target(
                new Target.Source(group, List.of(topic), "*", false),
                Target.parseUrl(url),
                List.of(),
                Map.of(),
                Target.DEFAULT_CONTENT_TYPE,
                List.of(),
                new Target.Limits(concurrency, rate, Duration.ofMinutes(5)));
    }

    private static List<String> send(String topic, String key, int count) {
        List<String> bodies =
                IntStream.range(0, count).mapToObj(i -> key + "-" + i).toList();
        bodies.stream()
                .map(body -> producer.sendAsync(Message.of(topic, body).withOrderingKey(key)))
                .toList()
                .forEach(CompletableFuture::join);
        return bodies;
    }

    private String metrics() throws IOException {
        try (InputStream page = URI.create(metricsUrl + "/metrics").toURL().openStream()) {
            return new String(page.readAllBytes(), UTF_8);
        }
    }

    private void awaitMetric(String line) {
        await().untilAsserted(() -> assertThat(metrics()).contains(line));
    }

    @Test
    void endpointThatHangsRedirectsOrNeverEndsHarmsNoOtherTarget() throws IOException {
        run("topic create Shared");
        run("group create redirects --max-retries 0");
        Receiver good = receiver(0, request -> 204);
        Receiver hangs = receiver(0, request -> {
            new CountDownLatch(1).await();
            return 204;
        });
        Receiver redirects = receiver(0, request -> {
            request.exchange().getResponseHeaders().add("Location", good.url());
            return 307;
        });
        Receiver endless = receiver(0, request -> {
            request.exchange().sendResponseHeaders(200, 0);
            while (true) {
                request.exchange().getResponseBody().write(new byte[8_192]);
            }
        });
        pusher.run(List.of(
                target("hangs", "Shared", hangs.url(), 8, 0),
                target("redirects", "Shared", redirects.url(), 4, 0),
                target("endless", "Shared", endless.url(), 4, 0),
                target("good", "Shared", good.url(), 4, 0)));

        List<String> sent = send("Shared", "k", 100);

        awaitMetric("pharos_push_open_requests{group=\"hangs\"} 8.0");
        awaitMetric("pharos_push_requests_total{group=\"endless\",result=\"delivered\"} 100.0");
        await().untilAsserted(() -> assertThat(run("dlq list redirects --by-cause"))
                .containsPattern("100 .*HTTP 307: redirects are not followed"));
        await().untilAsserted(() -> assertThat(good.bodies()).containsExactlyInAnyOrderElementsOf(sent));
        assertThat(good.requests).hasSize(100);
        assertThat(hangs.requests).hasSize(8);

        clock.skip(Duration.ofMinutes(5).toMillis());
        awaitMetric("pharos_push_endpoint_down{group=\"hangs\"} 1.0");
    }

    @Test
    void outageUsesNoAttemptOfAnOrderedGroupOrOfOneWithoutRetries() throws IOException {
        run("topic create Outage");
        run("group create ordered --ordered --max-retries 0");
        run("group create plain --max-retries 0");
        AtomicBoolean isUp = new AtomicBoolean();
        Receiver ordered = receiver(0, request -> isUp.get() ? 204 : 503);
        int closedPort = TestPorts.reserve();
        List<String> sent = send("Outage", "k", 50);

        pusher.run(List.of(
                target("ordered", "Outage", ordered.url(), 16, 0),
                target("plain", "Outage", "http://127.0.0.1:" + closedPort, 16, 0)));
        awaitMetric("pharos_push_endpoint_down{group=\"plain\"} 1.0");
        awaitMetric("pharos_push_endpoint_down{group=\"ordered\"} 1.0");
        assertThat(run("group describe ordered")).contains("HTTP 503");
        isUp.set(true);
        Receiver plain = receiver(closedPort, request -> 204);

        await().untilAsserted(() -> assertThat(ordered.bodies()).isEqualTo(sent));
        await().untilAsserted(() -> assertThat(plain.bodies()).containsExactlyInAnyOrderElementsOf(sent));
        assertThat(ordered.requests).allMatch(request -> request.attempt() == 1);
        assertThat(plain.requests).allMatch(request -> request.attempt() == 1);
    }

    @Test
    void messageThatAlwaysGets503AmongGoodOnesBecomesADeadLetter() throws IOException {
        run("topic create Poisoned");
        run("group create poisoned --max-retries 2 --backoff 10ms");
        Receiver receiver = receiver(0, request -> request.body().startsWith("poison") ? 503 : 204);
        send("Poisoned", "poison", 1);
        pusher.run(List.of(target("poisoned", "Poisoned", receiver.url(), 1, 0)));
        await().until(() -> !receiver.requests.isEmpty());

        await().pollInterval(Duration.ofMillis(300)).untilAsserted(() -> {
            send("Poisoned", "good", 1);
            assertThat(Cli.run(cluster.namesrvAddr(), "dlq list poisoned --by-cause")
                            .out())
                    .containsPattern("(?m)^ *1 .*HTTP 503");
        });
        assertThat(receiver.requests.stream()
                        .filter(request -> request.body().startsWith("poison"))
                        .map(request -> request.headers().getFirst("webhook-id"))
                        .distinct())
                .hasSize(1);
    }

    @Test
    void readerOfDeadLettersHasItsOwnRetriesAndAnIdForEachLetter() throws IOException {
        run("topic create Invoices");
        run("topic create %DLQ%invoicing --queues 1");
        run("group create invoicing --max-retries 2 --backoff 10ms");
        run("group create pager --max-retries 1 --backoff 10ms");
        Receiver broken = receiver(0, request -> 500);
        Receiver pager = receiver(0, request -> request.attempt() == 1 ? 500 : 204);
        producer.send(
                Message.of("Invoices", "due").withDelay(Duration.ofSeconds(1)).withTimerName("invoice 7"));

        pusher.run(List.of(
                target("invoicing", "Invoices", broken.url(), 1, 0),
                target("pager", "%DLQ%invoicing", pager.url(), 1, 0)));
        await().until(() -> pager.requests.size() == 2);
        run("dlq resend invoicing -y");
        await().until(() -> pager.requests.size() == 4);

        assertThat(broken.requests.iterator().next().headers().getFirst("Pharos-Timer-Name"))
                .isEqualTo("invoice%207");
        assertThat(pager.requests).map(Receiver.Request::attempt).containsExactly(1, 2, 1, 2);
        assertThat(pager.requests)
                .map(request -> request.headers().getFirst("Pharos-Original-Topic"))
                .containsOnly("Invoices");
        assertThat(pager.requests.stream()
                        .map(request -> request.headers().getFirst("webhook-id"))
                        .distinct())
                .hasSize(2);
    }

    @Test
    void retryAfterIsNoPartOfTheCause() throws IOException {
        run("topic create Delayed");
        run("group create delayed --max-retries 0");
        AtomicInteger seconds = new AtomicInteger();
        Receiver receiver = receiver(0, request -> {
            request.exchange().getResponseHeaders().add("Retry-After", Integer.toString(seconds.incrementAndGet()));
            return 409;
        });
        send("Delayed", "busy", 2);

        pusher.run(List.of(target("delayed", "Delayed", receiver.url(), 1, 0)));

        await().untilAsserted(() -> assertThat(Cli.run(cluster.namesrvAddr(), "dlq list delayed --by-cause")
                        .out())
                .containsPattern("(?m)^ *2 .*HTTP 409$"));
    }

    @Test
    void retryAfterStopsPoppingUntilItsTime() throws IOException {
        run("topic create Limited");
        AtomicBoolean isFirst = new AtomicBoolean(true);
        Receiver receiver = receiver(0, request -> {
            request.exchange().getResponseHeaders().add("Retry-After", "1800");
            return isFirst.getAndSet(false) ? 429 : 204;
        });
        Receiver control = receiver(0, request -> 204);
        pusher.run(List.of(
                target("limited", "Limited", receiver.url(), 1, 0), target("control", "Limited", control.url(), 1, 0)));
        send("Limited", "first", 1);
        awaitMetric("pharos_push_endpoint_down{group=\"limited\"} 1.0");

        clock.skip(Duration.ofMinutes(20).toMillis());
        send("Limited", "later", 99);
        await().until(() -> control.bodies().size() == 100);
        assertThat(receiver.requests).hasSize(1);

        clock.skip(Duration.ofMinutes(10).toMillis());
        await().until(() -> receiver.bodies().size() == 100);
    }

    @Test
    void rateLimitsTheRequestsAndAChangedTargetTakesOverTheWaitingMessages() throws IOException {
        run("topic create Paced");
        Receiver slow = receiver(0, request -> 204);
        Receiver fast = receiver(0, request -> 204);
        List<String> sent = send("Paced", "k", 500);
        long startNanos = clock.monotonicNanos();

        pusher.run(List.of(target("paced", "Paced", slow.url(), 16, 5)));
        await().until(() -> slow.requests.size() >= 3);
        pusher.run(List.of(target("paced", "Paced", fast.url(), 16, 0)));

        await().until(() -> !fast.requests.isEmpty());
        long millis = Duration.ofNanos(clock.monotonicNanos() - startNanos).toMillis();
        assertThat(slow.requests.size()).isLessThanOrEqualTo((int) (millis / 200) + 1);
        await().until(() -> slow.requests.size() + fast.requests.size() == sent.size());
        assertThat(fast.bodies()).doesNotContainAnyElementsOf(slow.bodies());
        assertThat(fast.requests).allMatch(request -> request.attempt() == 1);
    }

    @Test
    void metricsAreThoseOfTheManualAndEndWithTheirTarget() throws IOException {
        pusher.run(List.of(target("waiting", "Missing", "http://127.0.0.1:1/hidden", 1, 0)));
        String manual = Files.readString(Path.of("../docs/reference/metrics.md"));

        assertThat(metrics())
                .contains("pharos_push_target_ready{group=\"waiting\"} 0.0")
                .doesNotContain("hidden");
        assertThat(namesAfter("# TYPE ", metrics())).containsExactlyInAnyOrderElementsOf(namesAfter("`", manual));

        pusher.run(List.of());
        assertThat(metrics()).doesNotContain("waiting");
    }

    private static List<String> namesAfter(String prefix, String text) {
        return Pattern.compile(prefix + "(pharos_push_\\w+)")
                .matcher(text)
                .results()
                .map(name -> name.group(1))
                .toList();
    }
}

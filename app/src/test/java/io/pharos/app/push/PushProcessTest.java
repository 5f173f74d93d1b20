package io.pharos.app.push;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.app.Cli;
import io.pharos.app.Main;
import io.pharos.app.fixture.ServerProcess;
import io.pharos.client.PharosClient;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.suite.internal.Tags;
import io.pharos.testcluster.BrokerNode;
import io.pharos.testcluster.SkippingClock;
import io.pharos.testcluster.TestCluster;
import io.pharos.testkit.TestCertificate;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code pharos push} as a process. */
@Tag(Tags.INTEGRATION)
class PushProcessTest {
    private static final int MESSAGES = 10_000;
    private static final int KEYS = 100;
    private static final int CONCURRENCY = 8;
    private static final String POISON = "key7 1207";

    private final List<Process> processes = new ArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void kill() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }

    private Path log(int instance) {
        return directory.resolve("push" + instance + ".log");
    }

    private Process start(TestCluster cluster, String options) throws IOException {
        String line = "push -n " + cluster.namesrvAddr() + " -c " + directory.resolve("push.yaml") + options;
        processes.add(ServerProcess.startLogged(log(processes.size()), Main.class.getName(), line.split(" ", -1)));
        return processes.get(processes.size() - 1);
    }

    private void writeTarget(Receiver receiver, String more) throws IOException {
        Files.writeString(
                directory.resolve("push.yaml"), """
            targets:
              - group: billing
                topics: [Orders]
                url: %s
                secret: %s
                concurrency: %d
                timeout: 5m
                %s
            """.formatted(receiver.url(), Receiver.SECRET, CONCURRENCY, more));
    }

    /** The endpoint holds its requests during each fault, so each hits messages in flight. */
    @Test
    void keysKeepTheirOrderThroughAFailoverAnOutageAndAKill() throws Exception {
        SkippingClock clock = new SkippingClock();
        Semaphore permits = new Semaphore(0);
        AtomicBoolean isDown = new AtomicBoolean();
        AtomicInteger refused = new AtomicInteger();
        try (TestCluster cluster = TestCluster.local(directory)
                        .brokerClock(clock)
                        .elected("a", 3)
                        .master("b")
                        .start();
                Receiver receiver = new Receiver(request -> {
                    if (!isDown.get()) {
                        permits.acquire();
                    }
                    if (isDown.get()) {
                        refused.incrementAndGet();
                        return 503;
                    }
                    return request.body().equals(POISON) ? 500 : 204;
                })) {
            String address = cluster.namesrvAddr();
            BrokerNode master = cluster.group("a").awaitHealthy();
            Cli.expect(0, address, "topic create Orders");
            Cli.expect(
                    0, address, "group create billing --attribute key.max.inflight=1 --max-retries 3 --backoff 50ms");
            writeTarget(receiver, "");
            Process killed = start(cluster, "");
            start(cluster, "");
            List<String> sent = send(address);
            Runnable pushAQuarter = () -> {
                permits.drainPermits();
                permits.release(MESSAGES / 4);
                await().until(() -> permits.availablePermits() == 0 && permits.hasQueuedThreads());
            };

            pushAQuarter.run();
            master.stop();
            pushAQuarter.run();
            await().until(() -> cluster.group("a").replicas().stream().anyMatch(BrokerNode::isMaster));

            isDown.set(true);
            permits.release(2 * CONCURRENCY);
            await().until(() -> refused.get() > 0);
            for (int minutes = 0; minutes < 10; minutes += 2) {
                int before = refused.get();
                clock.skipWall(Duration.ofMinutes(2));
                await().until(() -> refused.get() > before);
            }
            isDown.set(false);

            pushAQuarter.run();
            await().until(() -> permits.getQueueLength() > CONCURRENCY);
            killed.destroyForcibly().onExit().join();
            clock.skipWall(Duration.ofSeconds(31));
            permits.release(Integer.MAX_VALUE / 2);

            await().atMost(Duration.ofMinutes(2)).until(() -> receiver.bodies().size() == MESSAGES - 1);
            assertThat(byKey(receiver.bodies()))
                    .isEqualTo(byKey(
                            sent.stream().filter(body -> !body.equals(POISON)).toList()));
            assertThat(Cli.expect(0, address, "dlq list billing --by-cause")
                            .out()
                            .lines()
                            .filter(line -> line.matches(" *\\d+ .*")))
                    .singleElement()
                    .asString()
                    .matches(" *1 .*HTTP 500.*");
        }
    }

    private static List<String> send(String address) {
        List<String> bodies = IntStream.range(0, MESSAGES)
                .mapToObj(i -> "key" + i % KEYS + " " + i)
                .toList();
        try (PharosClient client = PharosClient.builder(address)
                .requestTimeout(Duration.ofMinutes(1))
                .connect()) {
            Producer producer =
                    client.producer().sendTimeout(Duration.ofMinutes(1)).start();
            bodies.stream()
                    .map(body -> producer.sendAsync(Message.of("Orders", body).withOrderingKey(keyOf(body))))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        return bodies;
    }

    private static String keyOf(String body) {
        return body.substring(0, body.indexOf(' '));
    }

    private static Map<String, List<String>> byKey(List<String> bodies) {
        return bodies.stream().collect(Collectors.groupingBy(PushProcessTest::keyOf));
    }

    @Test
    void securedProcessFollowsItsFilesAndStopsCleanly() throws Exception {
        TestCertificate own = TestCertificate.create(directory, "localhost");
        String[] tls = {"tls.server.certPath=" + own.certificate(), "tls.server.keyPath=" + own.key()};
        CountDownLatch stopping = new CountDownLatch(1);
        try (TestCluster cluster = TestCluster.local(directory)
                        .secured()
                        .nameServerSettings(tls)
                        .master("a", tls)
                        .start();
                Receiver first = new Receiver(request -> 204);
                Receiver second = new Receiver(request -> {
                    stopping.await();
                    return 204;
                })) {
            String address = cluster.namesrvAddr();
            String root = " --credentials " + credentials("root.json", "root-secret");
            Cli.expect(0, address, "topic create Orders" + root);
            Cli.expect(0, address, "produce Orders one" + root);
            writeTarget(first, "");
            int port = TestPorts.reserve();
            Process push = start(
                    cluster,
                    " --metrics " + port + " --tls-ca " + own.certificate() + " --credentials "
                            + credentials("push.json", "an-earlier-secret"));
            awaitLog("target is not ready");
            assertThat(List.of(status(port, "/healthz"), status(port, "/readyz")))
                    .containsExactly(200, 503);

            credentials("push.json", "root-secret");
            await().until(() -> first.bodies().equals(List.of("one")) && status(port, "/readyz") == 200);

            writeTarget(second, "rates: 5");
            awaitLog("push.yaml, line 8: unknown key [rates]");
            writeTarget(second, "");
            awaitLog("endpoint=[" + second.url().replace("/hook", "]"));
            Cli.expect(0, address, "produce Orders two" + root);
            await().until(() -> !second.requests.isEmpty());

            push.destroy();
            await().until(() -> status(port, "/readyz") == 503);
            stopping.countDown();
            assertThat(push.waitFor()).isEqualTo(ServerProcess.ENDED_BY_SIGTERM);
            assertThat(Cli.expect(0, address, "group describe billing" + root).out())
                    .contains("lag 0");
            assertThat(log(0)).content().doesNotContain(Receiver.SECRET, "-secret", "/hook");
        }
    }

    private Path credentials(String name, String secret) throws IOException {
        Path file = Files.writeString(
                directory.resolve(name),
                "{\"credentials\": [{\"accessKey\": \"root\", \"secretKey\": \"%s\"}]}".formatted(secret));
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    private void awaitLog(String text) {
        await().untilAsserted(() -> assertThat(log(0)).content().contains(text));
    }

    private static int status(int port, String path) throws IOException {
        HttpURLConnection connection = (HttpURLConnection)
                URI.create("http://127.0.0.1:" + port + path).toURL().openConnection();
        try {
            return connection.getResponseCode();
        } finally {
            connection.disconnect();
        }
    }
}

package io.pharos.interop;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.client.route.RoutePushes;
import io.pharos.client.route.RouteWatcher;
import io.pharos.client.route.WatcherSettings;
import io.pharos.interop.peer.ApacheProducer;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.NameServer;
import io.pharos.protocol.route.QueueData;
import io.pharos.protocol.route.TopicRoute;
import io.pharos.remoting.RemotingClient;
import io.pharos.remoting.RemotingClientConfig;
import io.pharos.remoting.RequestTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/**
 * Measures how long clients take to notice the loss of an Apache RocketMQ broker, with each kind of name server. The
 * same brokers register with both. It is not part of the build: {@code bench/notice} runs it.
 */
class NoticeMeasurement {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final String TOPIC = "Noticed";
    private static final int DEFAULT_POLL_MILLIS = 30_000;
    private static final int WRITE = 2;

    private static final Lab LAB = new Lab(NoticeMeasurement.class);
    private static final NameServer OURS = LAB.nameServer(NameServer.Kind.PHAROS);
    private static final NameServer THEIRS = LAB.nameServer(NameServer.Kind.STOCK);

    private volatile @Nullable TopicRoute pushed;

    @AfterAll
    static void close() {
        LAB.close();
    }

    @Test
    void aKilledAndAFrozenBroker() throws Exception {
        String both = OURS.address() + ";" + THEIRS.address();
        // Use the broker's default: it registers every 30 seconds.
        Broker lost = LAB.broker(BrokerSpec.master("broker-a", both).with("registerNameServerPeriod", "30000"));
        LAB.broker(BrokerSpec.master("broker-b", both).with("registerNameServerPeriod", "30000"));
        awaitRoute("broker-a");
        awaitRoute("broker-b");
        LAB.mqAdmin().mustSucceed(OURS.address(), "updateTopic", "-c", "lab", "-t", TOPIC);
        awaitRoute(TOPIC);
        ApacheProducer atOurs = LAB.producer(OURS.address(), "at-pharos", DEFAULT_POLL_MILLIS);
        ApacheProducer atTheirs = LAB.producer(THEIRS.address(), "at-the-original", DEFAULT_POLL_MILLIS);
        EventLoop timer = new EventLoop("watcher-timer");
        RoutePushes pushes = new RoutePushes();
        try (RemotingClient client = new RemotingClient(
                        "watcher",
                        RemotingClientConfig.DEFAULT,
                        pushes.enterInto(RequestTable.builder()).build(),
                        List.of(pushes),
                        Clock.system(),
                        timer);
                RouteWatcher watcher = watcher(client, pushes, timer)) {
            watcher.watch(TOPIC);
            Map<String, BooleanSupplier> observers = new LinkedHashMap<>();
            observers.put("a watching client of Pharos", () -> !writable(pushed).contains("broker-a"));
            observers.put("the route at Pharos", () -> !writes(OURS));
            observers.put("the route at Apache RocketMQ", () -> !writes(THEIRS));
            observers.put(
                    "Apache's producer at Pharos", () -> !atOurs.brokers(TOPIC).contains("broker-a"));
            observers.put(
                    "Apache's producer at Apache RocketMQ",
                    () -> !atTheirs.brokers(TOPIC).contains("broker-a"));

            prime(atOurs, atTheirs, observers);
            lost.child().kill();
            Map<String, Duration> killed = times(observers);
            lost.restart();
            awaitBack(observers);
            lost.child().freeze();
            Map<String, Duration> frozen = times(observers);
            lost.child().thaw();
            write(killed, frozen);
        } finally {
            timer.close();
        }
    }

    private RouteWatcher watcher(RemotingClient client, RoutePushes pushes, EventLoop timer) {
        WatcherSettings settings = new WatcherSettings(
                List.of(OURS.address()),
                Duration.ofSeconds(3),
                Duration.ofSeconds(20),
                Duration.ofSeconds(30),
                1_000,
                Duration.ofMillis(100),
                null);
        return new RouteWatcher(
                client::connect, pushes, settings, (topic, route) -> pushed = route, timer, new Random(1));
    }

    /** An Apache RocketMQ producer fetches a topic's route with its first message. */
    private static void prime(ApacheProducer one, ApacheProducer other, Map<String, BooleanSupplier> observers) {
        assertThat(one.send(TOPIC, 0, 1).failure()).isEmpty();
        assertThat(other.send(TOPIC, 0, 1).failure()).isEmpty();
        awaitBack(observers);
    }

    private static void awaitBack(Map<String, BooleanSupplier> observers) {
        observers.forEach((name, gone) ->
                await(name).atMost(TIMEOUT).pollInterval(Duration.ofMillis(200)).until(() -> !gone.getAsBoolean()));
    }

    private static Map<String, Duration> times(Map<String, BooleanSupplier> observers) throws InterruptedException {
        long start = System.nanoTime();
        Map<String, Duration> times = new LinkedHashMap<>();
        while (times.size() < observers.size()) {
            observers.forEach((name, knows) -> {
                if (!times.containsKey(name) && knows.getAsBoolean()) {
                    times.put(name, Duration.ofNanos(System.nanoTime() - start));
                }
            });
            TimeUnit.MILLISECONDS.sleep(1);
            if (System.nanoTime() - start > TIMEOUT.toNanos()) {
                throw new AssertionError("not everybody knew in time: " + times);
            }
        }
        return times;
    }

    private static boolean writes(NameServer server) {
        String body = server.route(TOPIC).body();
        int at = body.indexOf("\"queueDatas\"");
        return at >= 0 && queueOf("broker-a", body.substring(at)).contains("\"perm\":6");
    }

    /** The object in the list of queues that names a broker; empty when none does. */
    private static String queueOf(String broker, String queues) {
        for (String queue : queues.split("}", -1)) {
            if (queue.contains('"' + broker + '"')) {
                return queue;
            }
        }
        return "";
    }

    private static Set<String> writable(@Nullable TopicRoute route) {
        return route == null
                ? Set.of()
                : route.queues().stream()
                        .filter(queue -> (queue.permission() & WRITE) != 0)
                        .map(QueueData::brokerName)
                        .collect(Collectors.toSet());
    }

    private static void awaitRoute(String topic) {
        for (NameServer server : List.of(OURS, THEIRS)) {
            await(topic + " at " + server.address())
                    .atMost(TIMEOUT)
                    .until(() -> server.route(topic).code() == 0);
        }
    }

    private static void write(Map<String, Duration> killed, Map<String, Duration> frozen) throws IOException {
        StringBuilder text =
                new StringBuilder("| who knows | after kill -9, ms | after a freeze, ms |\n|---|---:|---:|\n");
        new TreeMap<>(killed)
                .forEach((name, time) -> text.append(String.format(
                        Locale.ROOT,
                        "| %s | %,d | %,d |%n",
                        name,
                        time.toMillis(),
                        Objects.requireNonNull(frozen.get(name)).toMillis())));
        Files.writeString(Path.of("../..", "bench", "results", "notice.md"), text, UTF_8);
    }
}

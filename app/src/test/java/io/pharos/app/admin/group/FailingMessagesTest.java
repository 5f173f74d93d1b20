package io.pharos.app.admin.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.group.GroupRetries;
import io.pharos.admin.internal.group.QueueAges;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.client.PharosClient;
import io.pharos.client.consumer.ConsumerBuilder;
import io.pharos.client.consumer.MessageListener;
import io.pharos.client.consumer.PopConsumer;
import io.pharos.client.consumer.PushConsumer;
import io.pharos.client.consumer.RetryAfterException;
import io.pharos.client.consumer.StartPosition;
import io.pharos.client.error.InvalidArgumentException;
import io.pharos.protocol.internal.backoff.RetryBackoff;
import io.pharos.protocol.internal.group.GetActivity;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.internal.retry.RetryPolicy;
import io.pharos.protocol.message.DelayLevels;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the commands show of a message while it is retried, and of its dead letter. Each test has its own topic and group. */
@Tag(Tags.INTEGRATION)
@SuppressWarnings("try") // A consumer only has to run during its block.
class FailingMessagesTest {
    private static OperatedCluster cluster;
    private static BrokerClient broker;
    private static PharosClient client;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new OperatedCluster(directory, 1);
        broker = cluster.startBroker("a");
        client = PharosClient.builder(cluster.addresses())
                .requestTimeout(Duration.ofMinutes(1))
                .connect();
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    private static ConsumerBuilder prepare(String name, String policy, String... bodies) {
        cluster.ok("topic create " + name + " -q 1");
        cluster.ok("group create " + name + policy);
        for (String body : bodies) {
            Messages.send(broker, name, body, "UNIQ_KEY=" + body);
        }
        return client.consumer(name).subscribe(name);
    }

    private static List<GroupRetries.Failing> failing(String group) {
        return QueueAges.describe(broker.client(), Scope.ALL, group).value().failing();
    }

    private static GetActivity.Row activityOf(String group) {
        return broker.read(new GetActivity(), GetActivity.Answer::decode).groups().stream()
                .filter(row -> row.name().equals(group))
                .findFirst()
                .orElseThrow();
    }

    @ParameterizedTest
    @CsvSource({"unordered, 0", "popping, 0", "ordered-popping, 2"})
    void lastFailureIsShownUntilTheRetrySucceeds(String name, long waiting) {
        ConsumerBuilder builder =
                prepare(name, " --backoff 1h", "poison", "second", "third").recordFailureCause();
        MessageListener listener = message -> {
            if (message.text().equals("poison") && message.retries() == 0) {
                throw new IOException("no\ncarrier \u001b[2J");
            }
        };
        if (name.endsWith("popping")) {
            builder.usePop(Duration.ofMinutes(1));
        }
        try (PushConsumer consumer =
                name.startsWith("ordered") ? builder.listenInOrder(listener) : builder.listen(listener)) {
            GroupRetries.Failing found =
                    await().until(() -> failing(name), all -> !all.isEmpty()).get(0);

            assertThat(found)
                    .extracting("messageId", "topic", "attempt", "waiting", "cause")
                    .containsExactly("poison", name, 1, waiting, "java.io.IOException: no carrier  [2J");
            assertThat(Duration.between(found.failed(), found.next())).hasHours(1);
            assertThat(cluster.ok("group describe " + name)).contains("backoff: 1h", "no carrier");
            assertThat(cluster.ok("message trace " + name + " --id poison"))
                    .contains("attempt 1 failed with [java.io.IOException: no carrier", "due at " + found.next());

            cluster.advanceWallClock(Duration.ofHours(1));
            await().until(() -> failing(name).isEmpty());
        }
    }

    /** Without the first request, the second attempt would wait for an hour. */
    @ParameterizedTest
    @ValueSource(strings = {"later", "ordered-later", "later-popping", "ordered-later-popping"})
    void listenerSetsTheDelayOfOneRetry(String name) {
        ConsumerBuilder builder = prepare(name, " --backoff 1h", "limited", "broken");
        MessageListener listener = message -> {
            if (message.text().equals("broken")) {
                throw new IOException("offline");
            }
            throw message.retries() == 0
                    ? new RetryAfterException(Duration.ZERO)
                    : new IOException(new RetryAfterException(Duration.ofHours(5)));
        };
        if (name.endsWith("popping")) {
            builder.usePop(Duration.ofMinutes(1));
        }
        boolean isOrdered = name.startsWith("ordered");
        try (PushConsumer consumer = isOrdered ? builder.listenInOrder(listener) : builder.listen(listener)) {
            await().untilAsserted(() -> assertThat(failing(name))
                    .map(each -> each.messageId() + " " + each.attempt() + " "
                            + Duration.between(each.failed(), each.next()))
                    .isEqualTo(isOrdered ? List.of("limited 2 PT5H") : List.of("limited 2 PT5H", "broken 1 PT1H")));
        }
    }

    @Test
    void requestedRetryIsDeliveredByTheBrokersClock() {
        ConsumerBuilder builder = prepare("patient", " --backoff 12h", "limited");
        List<Integer> retries = new CopyOnWriteArrayList<>();
        try (PushConsumer consumer = builder.listen(message -> {
            retries.add(message.retries());
            if (message.retries() == 0) {
                throw new RetryAfterException(Duration.ofMinutes(20));
            }
        })) {
            // The offset is committed once the broker has stored the retry.
            await().until(() -> !failing("patient").isEmpty()
                    && QueueAges.describe(broker.client(), Scope.ALL, "patient").value().queues().stream()
                            .allMatch(queue -> queue.lag() == 0));
            assertThat(retries).containsExactly(0);

            cluster.advanceWallClock(Duration.ofMinutes(20));
            await().untilAsserted(() -> assertThat(retries).containsExactly(0, 1));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"-PT1S", "P31D"})
    void requestedDelayOutsideItsRangeIsRefused(Duration delay) {
        assertThatThrownBy(() -> {
                    throw new RetryAfterException(delay);
                })
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageContaining("from 0 to 30 days");
    }

    @Test
    void retriesInsideTheClientAreShownAndCounted() {
        AtomicInteger failures = new AtomicInteger();
        AtomicBoolean isBroken = new AtomicBoolean(true);
        ConsumerBuilder builder =
                prepare("ledger", "", "poison", "second").maxRetries(1_000_000).localRetryDelay(Duration.ofMillis(20));
        try (PushConsumer consumer = builder.listenInOrder(message -> {
            if (isBroken.get()) {
                failures.incrementAndGet();
                throw new IOException("a secret");
            }
        })) {
            await().untilAsserted(() -> assertThat(failing("ledger"))
                    .singleElement()
                    .satisfies(found -> {
                        assertThat(found.attempt()).isGreaterThan(3);
                        assertThat(found.waiting()).isEqualTo(1);
                        assertThat(found.cause())
                                .as("the application records none")
                                .isNull();
                    }));
            assertThat(cluster.ok("group describe ledger")).contains("has its own limit of 1000000 and delay of 20ms");
            assertThat(activityOf("ledger")).extracting("delivered", "finished").containsExactly(2L, 0L);

            isBroken.set(false);
            await().untilAsserted(() -> assertThat(activityOf("ledger"))
                    .extracting("failures", "finished")
                    .containsExactly((long) failures.get(), 2L));
            assertThat(failing("ledger")).isEmpty();
        }
    }

    @Test
    void deadLettersAreCountedAndSelectedByTheirCause() {
        ConsumerBuilder builder = prepare("parcels", " --max-retries 0", "41", "42", "43", "x", "y")
                .recordFailureCause();
        try (PushConsumer consumer = builder.listen(message -> {
            throw message.text().matches("[xy]")
                    ? new IOException("can't parse \"" + message.text() + "\"")
                    : new IOException("it weighs " + message.text() + " kg");
        })) {
            await().untilAsserted(
                            () -> assertThat(cluster.ok("dlq list parcels --by-cause"))
                                    .matches(
                                            "(?s)PENDING[^\\n]*\\n *3 [^\\n]*IOException: it weighs\\n *2 [^\\n]*IOException: can't parse\\n"));
        }
        assertThat(cluster.ok("dlq list parcels --cause weighs"))
                .contains("CAUSE", "weighs 41 kg")
                .doesNotContain("parse");
    }

    /** The broker makes the reader's dead letter here, as for gRPC and HTTP consumers. */
    @Test
    void resentLetterOfADeadLettersReaderReturnsToThatTopic() {
        prepare("returns", "");
        cluster.ok("group create auditor --max-retries 0");
        Messages.sendBack(broker, "returns", Messages.send(broker, "returns", "poison"), -1);
        try (PopConsumer consumer = client.consumer("auditor")
                .subscribe("%DLQ%returns")
                .startFrom(StartPosition.EARLIEST)
                .startPopping()) {
            Duration minute = Duration.ofMinutes(1);
            consumer.changeInvisibleTime(consumer.receive(1, minute, minute).get(0), Duration.ZERO);
            await().until(() -> consumer.receive(1, minute, Duration.ZERO).isEmpty()
                    && cluster.ok("dlq list").contains("auditor a 1 1"));

            cluster.ok("dlq resend auditor -y");

            assertThat(consumer.receive(1, minute, minute))
                    .map(popped -> popped.message().text())
                    .containsExactly("poison");
        }
    }

    @Test
    void keyThatWasStuckBeforeARestartIsReportedAtTheFirstScan(@TempDir Path directory) throws Exception {
        try (OperatedCluster own = new OperatedCluster(directory, 1)) {
            BrokerClient first = own.startBroker("a", "stuckQueueSeconds=30");
            own.ok("topic create orders -q 1");
            own.ok("group create shipping --attribute key.max.inflight=1");
            Messages.send(first, "orders", "poison", PopMode.ORDERING_KEY + "=order-7");
            try (PharosClient app = PharosClient.connect(own.addresses());
                    PopConsumer consumer =
                            app.consumer("shipping").subscribe("orders").startPopping()) {
                for (Duration delay : List.of(Duration.ZERO, Duration.ZERO, Duration.ofDays(1))) {
                    consumer.changeInvisibleTime(
                            consumer.receive(1, Duration.ofMinutes(5), Duration.ofMinutes(1))
                                    .get(0),
                            delay);
                }
            }
            own.stopBroker("a");
            own.advanceWallClock(Duration.ofMinutes(1));
            BrokerClient restarted = own.startBroker("a");

            try (PharosClient app = PharosClient.connect(own.addresses());
                    PushConsumer consumer = app.consumer("shipping")
                            .subscribe("orders")
                            .usePop(Duration.ofMinutes(1))
                            .listen(message -> {})) {
                assertThat(await().until(() -> restarted.stalls("shipping"), stalls -> !stalls.isEmpty())
                                .get(0)
                                .problem())
                        .isEqualTo(
                                "waiting in one key for the message at offset[0], which is not finished after 2 retries");
            }
        }
    }

    @Test
    void brokerGroupThatWasDownGetsThePolicy(@TempDir Path directory) throws Exception {
        try (OperatedCluster own = new OperatedCluster(directory, 1)) {
            BrokerClient a = own.startBroker("a");
            own.startBroker("b");
            own.ok("group create billing --max-retries 3 --backoff 5s,1m");
            own.stopBroker("b");
            await().until(() -> !Roster.read(a.client()).registered().contains("b"));

            own.ok("group update billing --max-retries 5 --backoff 1s..10m");
            BrokerClient b = own.startBroker("b");

            await().untilAsserted(() ->
                    assertThat(b.groups().get("billing")).isEqualTo(a.groups().get("billing")));
            assertThat(RetryPolicy.of(b.groups().get("billing")))
                    .isEqualTo(new RetryPolicy(5, true, RetryBackoff.parse("1s..10m")));
        }
    }

    @Test
    void backoffSurvivesARestartAndBecomesADelayLevelWithoutTimers(@TempDir Path directory) throws Exception {
        try (OperatedCluster own = new OperatedCluster(directory, 1)) {
            own.startBroker("a");
            own.ok("topic create orders -q 1");
            own.ok("group create billing --backoff 25m");
            own.stopBroker("a");
            BrokerClient restarted = own.startBroker("a", "timerWheelEnable=false");

            Messages.sendBack(restarted, "billing", Messages.send(restarted, "orders", "poison"), 0);

            int queueOfThirtyMinutes = 15;
            assertThat(restarted.range(DelayLevels.TOPIC, queueOfThirtyMinutes).max())
                    .isEqualTo(1);
        }
    }
}

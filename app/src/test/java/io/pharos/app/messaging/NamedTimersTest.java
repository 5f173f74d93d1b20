package io.pharos.app.messaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.PharosAdmin;
import io.pharos.admin.TimerPage;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.message.QueueCursor;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.client.PharosClient;
import io.pharos.client.error.UnavailableException;
import io.pharos.client.message.Message;
import io.pharos.client.message.TimerReceipt;
import io.pharos.client.producer.Producer;
import io.pharos.suite.internal.Tags;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Timers with names on two broker groups, through the Java client, {@link PharosAdmin} and the command line. */
@Tag(Tags.INTEGRATION)
class NamedTimersTest {
    private static final String TOPIC = "deadlines";
    private static final int NAMES = 20;

    private OperatedCluster cluster;
    private PharosClient client;
    private Producer producer;
    private PharosAdmin admin;
    private List<BrokerClient> brokers;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        cluster = new OperatedCluster(directory, 1);
        brokers = List.of(cluster.startBroker("a"), cluster.startBroker("b"));
        cluster.ok("topic create " + TOPIC + " --queues 1");
        client = PharosClient.connect(cluster.addresses());
        producer = client.producer().start();
        admin = PharosAdmin.connect(cluster.addresses());
    }

    @AfterEach
    void stop() {
        admin.close();
        client.close();
        cluster.close();
    }

    private static Message timer(int number, String body) {
        return Message.of(TOPIC, body + number)
                .withTimerName("order-" + number)
                .withDelay(Duration.ofMinutes(30L + number));
    }

    private void setAll() {
        assertThat(IntStream.range(0, NAMES)
                        .mapToObj(i -> producer.setTimer(timer(i, "old")))
                        .toList())
                .noneMatch(TimerReceipt::replaced)
                .extracting(timer -> timer.receipt().queue().brokerName())
                .contains("a", "b");
    }

    private List<String> allThatArrive() {
        cluster.advanceWallClock(Duration.ofHours(2));
        await().until(() -> admin.timers().list(TOPIC, 1, null).timers().isEmpty());
        List<String> bodies = new ArrayList<>();
        for (BrokerClient broker : brokers) {
            QueueCursor cursor =
                    new QueueCursor(broker, TOPIC, 0, 0, broker.range(TOPIC, 0).max());
            while (cursor.hasNext()) {
                cursor.next()
                        .forEach(
                                record -> bodies.add(UTF_8.decode(record.body()).toString()));
            }
        }
        return bodies;
    }

    private void replaceEvenAndCancelOddNames(Producer other) {
        for (int i = 0; i < NAMES; i++) {
            assertThat(i % 2 == 0 ? other.setTimer(timer(i, "new")).replaced() : other.cancelTimer(TOPIC, "order-" + i))
                    .as("order-" + i)
                    .isTrue();
        }
        assertThat(other.cancelTimer(TOPIC, "order-1")).isFalse();
        assertThat(allThatArrive())
                .containsExactlyInAnyOrderElementsOf(IntStream.range(0, NAMES / 2)
                        .mapToObj(i -> "new" + 2 * i)
                        .toList());
    }

    @Test
    void anotherProducerReplacesAndCancels() {
        setAll();

        replaceEvenAndCancelOddNames(client.producer().start());
    }

    @Test
    void namesSurviveAHandover() {
        setAll();
        cluster.ok("drain a --handover --yes --quiet-period 0s");

        assertThat(admin.timers().list(TOPIC, 100, null).timers())
                .hasSize(NAMES)
                .allMatch(timer -> timer.broker().equals("b"));
        replaceEvenAndCancelOddNames(producer);
    }

    @Test
    void pagesHaveEveryTimerOnceAlsoIfAllAreDueAtOnce() {
        Instant due = Instant.now().plus(Duration.ofHours(1));
        List<String> names =
                IntStream.range(0, NAMES).mapToObj(i -> "order-" + i).toList();
        names.forEach(
                name -> producer.send(Message.of(TOPIC, "x").withTimerName(name).withDeliveryTime(due)));

        List<String> listed = new ArrayList<>();
        String cursor = null;
        do {
            TimerPage page = admin.timers().list(TOPIC, 3, cursor);
            assertThat(page.timers()).hasSizeBetween(1, 3);
            page.timers().forEach(timer -> listed.add(timer.name().orElseThrow()));
            cursor = page.nextCursor().orElse(null);
        } while (cursor != null);

        assertThat(listed).containsExactlyInAnyOrderElementsOf(names);
        assertThat(admin.timers()
                        .list(TOPIC, Instant.EPOCH, due.minusSeconds(1), 100, null)
                        .timers())
                .isEmpty();
        assertThat(admin.timers().cancel(TOPIC, "order-3")).isTrue();
        assertThat(admin.timers().find(TOPIC, "order-3")).isEmpty();
        assertThat(admin.timers().find(TOPIC, "order-4")).hasSize(1);
    }

    @Test
    void groupThatIsDownFailsCancellationsAndListsByItsName() {
        setAll();
        cluster.stopBroker("b");

        assertThatThrownBy(() -> producer.cancelTimer(TOPIC, "order-1"))
                .isInstanceOf(UnavailableException.class)
                .hasMessageContaining("broker [b]");
        assertThatThrownBy(() -> admin.timers().list(TOPIC, 10, null)).hasMessageContaining("b: ");
        assertThat(cluster.fails("timer cancel " + TOPIC + " order-2")).contains("b failed", "run the command again");
    }

    @Test
    void restartWarnsThatNamesLeaveAGroupWithoutReplicas() {
        assertThat(cluster.expect(0, "restart --dry-run --force").all()).doesNotContain("timer names");
        setAll();
        assertThat(cluster.expect(0, "restart --dry-run --force").all())
                .contains("its timer names go to another broker group");
    }

    /** As during {@code pharos restart}. */
    @Test
    void fencedGroupThatIsDownFailsCancellationsUntilItIsRemoved() {
        setAll();
        cluster.ok("fence set b --yes");
        cluster.stopBroker("b");

        try (PharosClient later = PharosClient.connect(cluster.addresses())) {
            Producer other = later.producer().start();
            assertThatThrownBy(() -> other.cancelTimer(TOPIC, "order-1"))
                    .isInstanceOf(UnavailableException.class)
                    .hasMessageContaining("pharos broker remove b");

            cluster.ok("broker remove b --yes");
            await().ignoreExceptionsInstanceOf(UnavailableException.class)
                    .until(() -> !other.cancelTimer(TOPIC, "order-1"));
        }
    }

    @Test
    void commandsSetListAndCancel() {
        String first = cluster.ok("produce deadlines first --delay 30m --timer-name order-42")
                .split(" ", -1)[1];
        assertThat(cluster.ok("produce deadlines second --delay 1h --timer-name order-42"))
                .contains("replaced the pending timer order-42");

        assertThat(cluster.ok("message trace deadlines --id " + first))
                .contains("as the timer order-42", "it was replaced");
        assertThat(cluster.ok("timer list deadlines --from 45m --to 2h")).containsOnlyOnce("order-42");
        assertThat(cluster.ok("timer list deadlines --to 45m")).doesNotContain("order-42");
        assertThat(cluster.ok("timer cancel deadlines order-42")).contains("cancelled");
        assertThat(cluster.ok("timer cancel deadlines order-42")).contains("none pending");
        assertThat(cluster.fails("timer cancel missing order-42")).contains("does not exist");
        for (String wrong : List.of(
                "produce deadlines x --timer-name n",
                "produce deadlines x --delay 3 --timer-name n",
                "produce deadlines --delay 1h --timer-name n",
                "timer list deadlines --cursor x",
                "timer list deadlines --limit 0")) {
            cluster.expect(2, wrong);
        }
        assertThatThrownBy(() -> producer.send(Message.of(TOPIC, "x").withTimerName("n")))
                .hasMessageContaining("needs withDelay");
        assertThat(allThatArrive()).isEmpty();
    }
}

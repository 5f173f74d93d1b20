package io.pharos.interop.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerRef;
import io.pharos.admin.internal.cluster.BrokerRuntime;
import io.pharos.admin.internal.cluster.TopicRoutes;
import io.pharos.admin.internal.message.QueueCursor;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.base.Clock;
import io.pharos.interop.agent.DeferredAgent;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.DeferredClient;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.Release;
import io.pharos.protocol.broker.RecallMessage;
import io.pharos.protocol.extension.ResolveTransaction;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.suite.internal.Tags;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Transactions, timed messages and SQL filters with Apache RocketMQ's clients, tools and stores. */
@Tag(Tags.INTEGRATION)
class DeferredInteropTest {
    private static final String COMMIT = "COMMIT_MESSAGE";
    private static final String ROLLBACK = "ROLLBACK_MESSAGE";
    private static final String UNKNOWN = "UNKNOW";
    private static final String HALF_TOPIC = "RMQ_SYS_TRANS_HALF_TOPIC";

    private final Lab lab = new Lab(DeferredInteropTest.class);
    private final NameServer server = lab.nameServer(NameServer.Kind.PHAROS);
    private final AdminClient admin = new AdminClient(
            new AdminConfig(List.of(server.address()), Duration.ofMinutes(1), null, null), Clock.system());
    private final BrokerSpec spec = BrokerSpec.master("broker-a", server.address())
            .with("transactionTimeOut", "500")
            .with("transactionCheckInterval", "500")
            .with("transactionOpBatchInterval", "100")
            .with("transactionCheckMax", "10000")
            .with("recallMessageEnable", "true")
            .with("maxHashSlotNum", "1000")
            .with("maxIndexNum", "4000");

    @AfterEach
    void close() {
        admin.close();
        lab.close();
    }

    private BrokerClient client(Broker broker) {
        return new BrokerClient(admin, new BrokerRef("lab", broker.name(), broker.address(), List.of()));
    }

    private void createTopic(Broker broker, String topic) {
        client(broker).putTopic(new TopicConfig(topic, 1, 1, 6, 0, false, "SINGLE_TAG", Map.of()));
        broker.awaiting("route of " + topic)
                .ignoreExceptions()
                .until(() -> !new TopicRoutes(admin)
                        .writableBrokers(server.address(), topic)
                        .isEmpty());
    }

    private List<String> bodies(Broker broker, String topic) {
        QueueCursor cursor = new QueueCursor(
                client(broker),
                topic,
                0,
                0,
                client(broker).ranges(topic, 1).get(0).max());
        List<String> bodies = new ArrayList<>();
        while (cursor.hasNext()) {
            cursor.next()
                    .forEach(record -> bodies.add(UTF_8.decode(record.body()).toString()));
        }
        return bodies;
    }

    private void awaitBodies(Broker broker, String topic, String... expected) {
        broker.awaiting("messages of " + topic)
                .untilAsserted(() -> assertThat(bodies(broker, topic)).containsExactlyInAnyOrder(expected));
    }

    @Test
    void clientsOfBothReleasesUseTransactionsFiltersAndTimers() {
        Broker pharos = lab.broker(spec.as(Broker.Kind.PHAROS)).awaitRegistered(server);
        for (Release release : Release.majors()) {
            String topic = release.name();
            createTopic(pharos, topic);
            DeferredClient client = lab.deferredClient(release, server.address(), "group" + topic);
            client.order("half", topic, "rolled back", ROLLBACK, ROLLBACK);
            client.order("half", topic, "committed", COMMIT, COMMIT);
            client.order("half", topic, "rolled back by a check", UNKNOWN, ROLLBACK);
            client.order("half", topic, "committed by a check", UNKNOWN, COMMIT);
            pharos.awaiting("decisions").until(() -> client(pharos).runtime().openTransactions() == 0);
            assertThat(bodies(pharos, topic)).containsExactlyInAnyOrder("committed", "committed by a check");

            client.order("send", topic, "small", "total=5");
            client.order("send", topic, "large", "total=500");
            client.order("subscribe", topic, "total IS NOT NULL AND total BETWEEN 100 AND 1000");
            pharos.awaiting("filtered messages")
                    .untilAsserted(() -> assertThat(client.order("consumed")).containsExactly("large"));
            if (release == Release.V5_5_0) {
                client.order(
                        "recall",
                        topic,
                        client.order("send", topic, "recalled", "total=200", "TIMER_DELAY_SEC=3600")
                                .get(0));
                client.order("send", topic, "timed", "total=200", "TIMER_DELAY_MS=700");
                pharos.awaiting("the timer")
                        .untilAsserted(
                                () -> assertThat(client.order("consumed")).containsExactly("large", "timed"));
                client.order("send", topic, "pending", "TIMER_DELAY_SEC=3600");
            }
        }
        assertThat(lab.mqAdmin()
                        .run(server.address(), "brokerStatus", "-b", pharos.address())
                        .out())
                .containsPattern("timerCongestNum *: 1\\s");
    }

    @Test
    void aStoreChangesHandsWithPendingTimersAndHalfMessages() {
        // A check that overtakes a decision leaves a copy of the half message open, so checks start after the
        // decisions.
        Broker apache = lab.broker(spec.with("transactionTimeOut", "3600000")).awaitRegistered(server);
        createTopic(apache, "T");
        DeferredClient client = lab.deferredClient(Release.V5_5_0, server.address(), "shop");
        client.order("half", "T", "committed there", COMMIT, UNKNOWN);
        client.order("half", "T", "rolled back there", ROLLBACK, UNKNOWN);
        String open = client.order("half", "T", "open there", UNKNOWN, UNKNOWN).get(0);
        client.order("send", "T", "delivered there", "TIMER_DELAY_SEC=2");
        client.order(
                "recall",
                "T",
                client.order("send", "T", "recalled there", "TIMER_DELAY_SEC=3600")
                        .get(0));
        String handle = client.order("send", "T", "recalled here", "TIMER_DELAY_SEC=3600")
                .get(0);
        awaitBodies(apache, "T", "committed there", "delivered there");
        client(apache).updateConfig(Map.of("transactionTimeOut", "500"));
        // Apache RocketMQ appends an open half message again for each check.
        apache.awaiting("checks")
                .until(() -> client(apache).ranges(HALF_TOPIC, 1).get(0).max() > 5);
        apache.awaiting("the next timer slot").pollDelay(Duration.ofSeconds(2)).until(() -> true);
        client(apache).updateConfig(Map.of("timerStopDequeue", "true"));
        client.order("send", "T", "pending there", "TIMER_DELAY_SEC=4");
        apache.child().terminate();

        Broker pharos = lab.broker(spec.as(Broker.Kind.PHAROS)
                        .with(
                                "storePathRootDir",
                                apache.child().directory().resolve("store").toString()))
                .awaitRegistered(server);
        assertThat(client(pharos).runtime().openTransactions()).isOne();
        client(pharos).call(new ResolveTransaction(open, true));
        client(pharos).call(new RecallMessage("", "T", handle));
        pharos.awaiting("timers").until(() -> client(pharos).runtime().stats().number("timerCongestNum") == 0);
        client(pharos).updateConfig(Map.of("transactionTimeOut", "3600000"));
        pharos.awaiting("the new route")
                .ignoreExceptions()
                .until(() -> !client.order("half", "T", "rolled back here", ROLLBACK, COMMIT)
                        .isEmpty());
        client.order("half", "T", "open here", UNKNOWN, DeferredAgent.COMMIT_ONCE);
        client.order("half", "T", "committed here", COMMIT, COMMIT);
        awaitBodies(pharos, "T", "committed there", "delivered there", "open there", "pending there", "committed here");
        pharos.child().terminate();

        apache.restart();
        client(apache.awaitRegistered(server)).updateConfig(Map.of("timerStopDequeue", "false"));
        apache.awaiting("the old route")
                .ignoreExceptions()
                .until(() ->
                        !client.order("send", "T", "last", "TIMER_DELAY_SEC=3").isEmpty());
        awaitBodies(
                apache,
                "T",
                "committed there",
                "delivered there",
                "open there",
                "pending there",
                "committed here",
                "open here",
                "last");
        // Apache RocketMQ stores its record of a decision later than the message.
        apache.awaiting("a decision for each half message")
                .until(() -> client(apache).offsets().get("CID_RMQ_SYS_TRANS", HALF_TOPIC, 0)
                        == client(apache).ranges(HALF_TOPIC, 1).get(0).max());

        // Pharos now derives its state from Apache RocketMQ's records, as it does on a slave.
        client.order("send", "T", "still pending", "TIMER_DELAY_SEC=3600");
        client.order(
                "recall",
                "T",
                client.order("send", "T", "recalled again", "TIMER_DELAY_SEC=3600")
                        .get(0));
        apache.child().terminate();
        pharos.restart();
        BrokerRuntime runtime = client(pharos.awaitRegistered(server)).runtime();
        assertThat(runtime.stats().number("timerCongestNum")).isOne();
        assertThat(runtime.openTransactions()).isZero();
        assertThat(bodies(pharos, "T")).hasSize(7);
    }
}

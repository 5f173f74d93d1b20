package io.pharos.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.broker.AckMessage;
import io.pharos.protocol.broker.ChangeInvisibleTime;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.PopReceipt;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.priority.Priorities;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.Records;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.suite.internal.Soak;
import io.pharos.suite.internal.Tags;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Priority topics through the requests of a running broker. */
@Tag(Tags.SCALED)
class PriorityTest {
    private static final String GROUP = "workers";
    private static final String TOPIC = "Jobs";
    private static final long LONG = 600_000;

    @TempDir
    Path directory;

    private BrokerRig rig;
    private Broker broker;

    @BeforeEach
    void start() throws Exception {
        rig = new BrokerRig();
        broker = rig.broker(directory);
        createTopic("PRIORITY");
        ok(new CreateGroup(GroupConfig.of(GROUP)));
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    @Test
    void popsDeliverTheHighestPriorityFirst() throws Exception {
        assertThat(List.of(send("a", 1), send("b", 0), send("c", 99), send("d", 2), send("e", 3)))
                .containsExactly(1, 0, 3, 2, 3);

        assertThat(pop(2)).containsExactly("c", "e");
        send("f", 3);
        assertThat(pop(32)).containsExactly("f", "d", "a", "b");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void storedPrioritiesAreDeliveredAfterTheTopicShrinks(boolean restarts) throws Exception {
        ok(new CreateTopic(new TopicConfig(TOPIC, 10, 10, 6, 0, false, "SINGLE_TAG", Map.of()), "TBW102", null));
        assertThat(List.of(send("low", 0), send("middle", 1), send("top", 9))).containsExactly(0, 1, 9);

        createTopic("PRIORITY");
        if (restarts) {
            broker.close();
            broker = rig.broker(directory);
        }

        assertThat(pop(32)).containsExactly("top", "middle", "low");
    }

    @Test
    void aRetryKeepsItsPriorityThroughARestart() throws Exception {
        send("urgent", 2);
        Command first = ok(request(1, null));
        PopReceipt receipt = PopMessage.Answer.from(first.ext())
                .receipt(Records.of(first.body()).get(0), "b");
        send("low", 1);
        send("top", 3);
        ok(new ChangeInvisibleTime(AckMessage.of(GROUP, TOPIC, receipt), 0, false));

        broker.close();
        broker = rig.broker(directory);

        assertThat(pop(32)).containsExactly("top", "urgent", "low");
    }

    @Test
    void anUrgentMessageOvertakesABacklog() throws Exception {
        int batches = Soak.count(5, 1_000);
        ByteBuffer batch = ByteBuffer.allocate(23_000);
        while (batch.hasRemaining()) {
            batch.putInt(23)
                    .putInt(0)
                    .putInt(0)
                    .putInt(0)
                    .putInt(1)
                    .put((byte) '-')
                    .putShort((short) 0);
        }
        for (int i = 0; i < batches; i++) {
            ok(new SendMessage(
                    SendMessage.Form.BATCH,
                    "p",
                    TOPIC,
                    TOPIC,
                    4,
                    0,
                    0,
                    0,
                    0,
                    "",
                    0,
                    false,
                    null,
                    true,
                    batch.rewind().slice()));
        }
        assertThat(pop(1)).containsExactly("-");

        send("urgent", 1);

        assertThat(pop(1)).containsExactly("urgent");
    }

    @Test
    void aLongRunOfFilteredMessagesDoesNotLetALowerPriorityPass() throws Exception {
        List<CompletableFuture<Command>> sends = new ArrayList<>();
        for (int i = 0; i < 3_000; i++) {
            sends.add(rig.asking(broker, message("other", properties(3, "TAGS", "other"))));
        }
        sends.forEach(sent -> assertThat(sent.join().code()).isZero());
        ok(message("high", properties(3, "TAGS", "mine")));
        ok(message("low", properties(0, "TAGS", "mine")));

        assertThat(BrokerRig.bodies(ok(request(1, "mine")))).containsExactly("high");
    }

    @Test
    void aFactorOfZeroServesEveryPriorityInTurn() throws Exception {
        ok(new CreateGroup(GroupConfig.decode(
                UTF_8.encode("{\"groupName\":\"" + GROUP + "\",\"attributes\":{\"+priority.factor\":\"0\"}}"))));
        assertThat(prioritiesOfTheFirstHalf()).containsExactly("0", "3");
    }

    @Test
    void aTopicOfAnotherTypeRoutesByPriorityAndIsPoppedInTurn() throws Exception {
        createTopic("NORMAL");
        assertThat(prioritiesOfTheFirstHalf()).containsExactly("0", "3");
    }

    @Test
    void priorityOrderAscReversesTheOrder() throws Exception {
        broker.close();
        broker = rig.broker(directory, "priorityOrderAsc", "false");
        assertThat(prioritiesOfTheFirstHalf()).containsExactly("0");
    }

    @Test
    void otherKindsOfMessagesKeepTheirQueue() throws Exception {
        for (String properties : List.of(
                properties(3, "__SHARDINGKEY", "k"),
                properties(3, "DELAY", "18"),
                properties(3, "TIMER_DELAY_SEC", "600"),
                properties(3, "TRAN_MSG", "true") + "PGROUP\1p\2",
                properties(-2, "KEYS", "negative"),
                Priorities.PROPERTY + "\1high\2")) {
            assertThat(queueOf(ok(message("m", properties)))).as(properties).isZero();
        }
        assertThat(Records.of(ok(request(1, null)).body()).get(0).properties())
                .contains("__SHARDINGKEY")
                .doesNotContain(Priorities.PROPERTY);
    }

    /** Sends 30 messages of the lowest and of the highest priority, and returns the priorities of 30 single pops. */
    private Set<String> prioritiesOfTheFirstHalf() throws Exception {
        for (int i = 0; i < 30; i++) {
            assertThat(List.of(send("0", 0), send("3", 3))).containsExactly(0, 3);
        }
        Set<String> bodies = new TreeSet<>();
        for (int i = 0; i < 30; i++) {
            bodies.addAll(pop(1));
        }
        return bodies;
    }

    private void createTopic(String type) throws Exception {
        ok(new CreateTopic(
                new TopicConfig(TOPIC, 4, 4, 6, 0, false, "SINGLE_TAG", Map.of("+message.type", type)),
                "TBW102",
                null));
    }

    private static String properties(int priority, String name, String value) {
        return MessageProperties.format(Map.of(Priorities.PROPERTY, Integer.toString(priority), name, value));
    }

    private static SendMessage message(String body, String properties) {
        return new SendMessage(
                SendMessage.Form.SHORT,
                "p",
                TOPIC,
                TOPIC,
                4,
                0,
                0,
                0,
                0,
                properties,
                0,
                false,
                null,
                false,
                UTF_8.encode(body));
    }

    /** Returns the queue id of the response. */
    private int send(String body, int priority) throws Exception {
        return queueOf(ok(message(body, properties(priority, "KEYS", body))));
    }

    private static int queueOf(Command response) {
        return SendMessage.Answer.from(response.ext()).queueId();
    }

    private static PopMessage request(int max, String tag) {
        return new PopMessage(GROUP, TOPIC, -1, max, LONG, 60_000, 0, true, "TAG", tag, false, null);
    }

    private List<String> pop(int max) throws Exception {
        return BrokerRig.bodies(ok(request(max, null)));
    }

    private Command ok(Request request) throws Exception {
        Command response = rig.ask(broker, request);
        assertThat(response.code()).as(response.remark()).isZero();
        return response;
    }
}

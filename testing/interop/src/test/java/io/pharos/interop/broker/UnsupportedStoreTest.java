package io.pharos.interop.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.MqAdmin;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.RawConnection;
import io.pharos.interop.peer.RawResponse;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Pharos meets a store in which Apache RocketMQ 5.5.0 has left topics and messages that only it can deliver. */
@Tag(Tags.INTEGRATION)
class UnsupportedStoreTest {
    private static final String HALF =
            "TRAN_MSG\u0001true\u0002PGROUP\u0001p\u0002CHECK_IMMUNITY_TIME_IN_SECONDS\u00013600\u0002";

    private final Lab lab = new Lab(UnsupportedStoreTest.class);

    @AfterEach
    void close() {
        lab.close();
    }

    @Test
    void takeoverIsRefusedWithCountsAndAForcedOneCanBeUndone() throws Exception {
        NameServer server = lab.nameServer(NameServer.Kind.PHAROS);
        BrokerSpec spec = BrokerSpec.master("broker-a", server.address())
                .with("maxHashSlotNum", "1000")
                .with("maxIndexNum", "4000");
        Broker apache = lab.broker(spec).awaitRegistered(server);
        try (RawConnection connection = new RawConnection(apache.port())) {
            createTopics(connection);
            leaveWorkOpen(connection, apache);
        }
        MqAdmin admin = lab.mqAdmin();
        // The tool reports no failure, such as a timeout, by its exit code.
        apache.awaiting("the static topic").until(() -> {
            admin.run(server.address(), "updateStaticTopic", "-c", "lab", "-t", "Static", "-qn", "2");
            return Files.readString(apache.child().directory().resolve("store/config/topicQueueMapping.json"))
                    .contains("Static");
        });
        apache.child().terminate();
        Path store = apache.child().directory().resolve("store");
        BrokerSpec pharos = spec.as(Broker.Kind.PHAROS).with("storePathRootDir", store.toString());
        List<String> before = listing(store);

        Broker refused = lab.broker(pharos);
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .until(() -> !refused.child().isAlive());

        assertThat(Files.readString(refused.child().directory().resolve("errors.log")))
                .contains("compacted topics: 1 [Compacted]", "static topics: 1 [Static]", "forceStoreTakeover=true")
                .doesNotContain("could not be checked", "Timers", "Halves", "[Batch]", "Popped");
        assertThat(listing(store)).isEqualTo(before);

        for (String forced : List.of("true", "false")) {
            Broker running =
                    lab.broker(pharos.with("forceStoreTakeover", forced)).awaitRegistered(server);
            assertThat(running.child().logged("WARN.*only Apache RocketMQ delivers"))
                    .isEqualTo(2);
            assertThat(running.child().logged("pop messages of Apache RocketMQ imported count=.7"))
                    .isEqualTo(forced.equals("true") ? 1 : 0);
            assertBatchTopic(running);
            running.child().terminate();
        }
        apache.restart();
        assertBatchTopic(apache.awaitRegistered(server));
    }

    private static void assertBatchTopic(Broker broker) throws IOException {
        try (RawConnection connection = new RawConnection(broker.port())) {
            assertThat(call(connection, 14, "consumerGroup=g topic=Batch queueId=0"))
                    .containsEntry("offset", "4");
            assertThat(send(connection, "Batch", "").code()).isZero();
        }
    }

    private static void createTopics(RawConnection connection) throws IOException {
        for (String topic : List.of(
                "Timers",
                "Halves",
                "Popped",
                "Batch attributes=+queue.type=BatchCQ",
                "Compacted attributes=+cleanup.policy=COMPACTION")) {
            call(
                    connection,
                    17,
                    "defaultTopic=TBW102 readQueueNums=1 writeQueueNums=1 perm=6 topicFilterType=SINGLE_TAG order=false"
                            + " topic=" + topic);
        }
        call(connection, 352, "group=g");
    }

    /** Each kind also has finished work, which must not be counted. */
    private static void leaveWorkOpen(RawConnection connection, Broker apache) throws IOException {
        for (int i = 0; i < 10; i++) {
            send(connection, "Batch", "");
            send(connection, "Popped", "");
            send(connection, "Timers", "TIMER_DELAY_SEC\u0001" + (i < 5 ? 3_600 : 2) + "\u0002");
        }
        call(connection, 15, "consumerGroup=g topic=Batch queueId=0 commitOffset=4");
        String id =
                Objects.requireNonNull(send(connection, "Halves", HALF).fields().get("msgId"));
        send(connection, "Halves", HALF);
        call(
                connection,
                37,
                "producerGroup=p tranStateTableOffset=0 commitOrRollback=8 fromTransactionCheck=false msgId=" + id
                        + " commitLogOffset=" + Long.parseLong(id.substring(16), 16));
        for (Map.Entry<String, String> end : Map.of("Timers", "5", "Popped", "10", "RMQ_SYS_TRANS_OP_HALF_TOPIC", "1")
                .entrySet()) {
            apache.awaiting(end.getKey())
                    .until(() -> end.getValue()
                            .equals(call(connection, 30, "queueId=0 topic=" + end.getKey())
                                    .get("offset")));
        }
        Map<String, String> pop = call(
                connection,
                200_050,
                "consumerGroup=g topic=Popped queueId=0 maxMsgNums=10 invisibleTime=3600000 pollTime=0 initMode=0"
                        + " bornTime=" + System.currentTimeMillis());
        for (int offset = 0; offset < 3; offset++) {
            Map<String, String> ack = fields("consumerGroup=g topic=Popped queueId=0 offset=" + offset);
            ack.put(
                    "extraInfo",
                    "0 " + pop.get("popTime") + " 3600000 " + pop.get("reviveQid") + " 0 broker-a 0 " + offset);
            assertThat(connection.call(200_051, ack).code()).isZero();
        }
    }

    private static RawResponse send(RawConnection connection, String topic, String properties) throws IOException {
        return connection.call(
                310,
                fields("a=p c=TBW102 d=1 e=0 f=0 h=0 j=0 b=" + topic + " g=" + System.currentTimeMillis() + " i="
                        + properties),
                new byte[] {1});
    }

    private static Map<String, String> call(RawConnection connection, int code, String fields) throws IOException {
        RawResponse response = connection.call(code, fields(fields));
        assertThat(response.code())
                .as("request %d: %s", code, response.remark())
                .isZero();
        return response.fields();
    }

    private static Map<String, String> fields(String pairs) {
        Map<String, String> fields = new HashMap<>();
        Stream.of(pairs.split(" ", -1)).map(pair -> pair.split("=", 2)).forEach(pair -> fields.put(pair[0], pair[1]));
        return fields;
    }

    private static List<String> listing(Path store) throws IOException {
        try (Stream<Path> paths = Files.walk(store)) {
            return paths.map(Path::toFile)
                    .map(file -> file + " " + file.length() + " " + file.lastModified())
                    .sorted()
                    .toList();
        }
    }
}

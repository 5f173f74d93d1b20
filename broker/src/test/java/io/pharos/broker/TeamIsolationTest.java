package io.pharos.broker;

import static io.pharos.broker.AccessRig.ROOT;
import static io.pharos.broker.AccessRig.offsetOf;
import static io.pharos.broker.AccessRig.pull;
import static io.pharos.broker.AccessRig.send;
import static io.pharos.broker.AccessRig.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.HeartBeat;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.PushReply;
import io.pharos.protocol.broker.SendBack;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.broker.ViewMessageById;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.message.Host;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.RecordFormat;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.Handler;
import io.pharos.remoting.RemotingClient;
import io.pharos.remoting.RemotingClientConfig;
import io.pharos.remoting.RequestTable;
import io.pharos.store.replica.RepairableLog;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Crafted offsets and names give a team none of another team's messages. */
class TeamIsolationTest {
    private static final String CONTENT = "confidential";
    private static final int BODY_AT = 88;

    @TempDir
    private static Path directory;

    private static AccessRig rig;
    private static Broker broker;

    @BeforeAll
    static void start() throws Exception {
        rig = new AccessRig(directory, false);
        broker = rig.start(0);
        rig.addTeam(broker, "app");
        rig.addTeam(broker, "app_two");
    }

    @AfterAll
    static void stop() {
        rig.close();
    }

    /** The start of a record with an empty body, whose properties are the next 1,000 bytes of the commit log. */
    private static ByteBuffer recordStart(long offset, String topic) {
        int length = BODY_AT + 1 + topic.length() + 2;
        return ByteBuffer.allocate(length)
                .putInt(0, length + 1_000)
                .putInt(RecordFormat.MAGIC_AT, RecordFormat.V1)
                .putLong(RecordFormat.PHYSICAL_OFFSET_AT, offset)
                .position(BODY_AT)
                .put((byte) topic.length())
                .put(topic.getBytes(UTF_8))
                .putShort((short) 1_000)
                .flip();
    }

    /** Returns the body's offset. The broker's own records can get in between, so it tries until the prediction holds. */
    private static long sendRecordStart(int checksum) throws Exception {
        while (true) {
            long inBody = Long.parseLong(rig.info(broker).get("commitLogMaxOffset")) + BODY_AT;
            ByteBuffer body = recordStart(inBody, "app").putInt(RecordFormat.CRC_AT, checksum);
            if (offsetOf(rig.ok(broker, "app", send("app", "").as(SendMessage.Form.SHORT, "", body))) + BODY_AT
                    == inBody) {
                return inBody;
            }
        }
    }

    @Test
    void bodyThatLooksLikeARecordDoesNotRevealTheRecordsAfterIt() throws Exception {
        long inBody = sendRecordStart(0);
        rig.ok(broker, "app_two", send("app_two", CONTENT.repeat(100)));

        for (Request request :
                List.of(new ViewMessageById("app", inBody), new SendBack(inBody, "app", -1, null, null, false, null))) {
            assertThat(text(rig.ask(broker, "app", request)))
                    .doesNotContain(CONTENT)
                    .startsWith("can not find message");
        }
    }

    @Test
    void bodyThatLooksLikeACorruptRecordStartsNoRepair() throws Exception {
        long inBody = sendRecordStart(1);

        assertThat(text(rig.ask(broker, "app", new ViewMessageById("app", inBody))))
                .startsWith("can not find message");
        var log = (RepairableLog)
                broker.features().feature(StorageFeature.class).store().log();
        assertThat(log.corruptRecord()).isEqualTo(-1);
    }

    @Test
    void popRetryTopicOfAGroupWithALongerNameStaysClosed() throws Exception {
        // Apache RocketMQ leaves such a topic in a store: that of the group app_two and the topic app_two.
        String retries = "%RETRY%app_two_app_two";
        long offset = broker.features()
                .feature(StorageFeature.class)
                .store()
                .append(
                        new Message(retries, 0, 0, 0, 1, Host.parse("127.0.0.1:1"), 0, 0, "", UTF_8.encode(CONTENT)),
                        true)
                .get()
                .physicalOffset(0);
        rig.ok(
                broker,
                ROOT,
                new CreateTopic(new TopicConfig(retries, 1, 1, 6, 0, false, "SINGLE_TAG", Map.of()), "TBW102", null));

        rig.denied(broker, "app", pull("app", retries, 0, 0), "Topic:two_app_two");
        rig.denied(broker, "app", new SendBack(offset, "app", -1, null, null, false, null), "Topic:two_app_two");
        assertThat(BrokerRig.bodies(rig.ok(broker, "app_two", pull("app_two", retries, 0, 0))))
                .containsExactly(CONTENT);
        rig.ok(broker, "app_two", new SendBack(offset, "app_two", -1, null, null, false, null));
    }

    @Test
    void replyDoesNotGoToAnotherUserWithTheRequestersClientId() throws Exception {
        SendMessage plain = send("app_two", CONTENT);
        SendMessage reply = plain.as(SendMessage.Form.REPLY, "REPLY_TO_CLIENT\1requester\2", plain.body());
        Queue<String> receivers = new ConcurrentLinkedQueue<>();
        try (EventLoop timer = new EventLoop("test");
                RemotingClient owner = client("app_two", receivers, timer);
                RemotingClient other = client("app", receivers, timer)) {
            register(owner, "app_two");
            rig.ok(broker, "app_two", reply);
            register(other, "app");
            Command second = rig.ask(broker, "app_two", reply);

            assertThat(receivers).containsExactly("app_two");
            assertThat(second.code() + " " + second.remark()).startsWith("16 reply not delivered: several users");
        }
    }

    private static RemotingClient client(String user, Queue<String> receivers, EventLoop timer) throws Exception {
        RequestTable table = RequestTable.builder()
                .onEventLoop(PushReply.SPEC, Handler.answering((push, exchange) -> {
                    receivers.add(user);
                    return Reply.OK;
                }))
                .build();
        return new RemotingClient(user, RemotingClientConfig.DEFAULT, table, Clock.system(), timer);
    }

    private static void register(RemotingClient client, String user) throws Exception {
        HeartBeatBody body = new HeartBeatBody("requester", new TreeSet<>(Set.of(user)), new TreeMap<>(), 0, false);
        Command response = client.connect(broker.address())
                .get()
                .call(AccessRig.signed(user, HeartBeat.of(body)), BrokerRig.TIMEOUT)
                .get();
        assertThat(response.code()).isZero();
    }
}

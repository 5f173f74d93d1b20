package io.pharos.broker.send.producer;

import static io.pharos.broker.MessagingFixture.body;
import static io.pharos.broker.MessagingFixture.bytes;
import static io.pharos.broker.MessagingFixture.message;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.MessagingFixture;
import io.pharos.broker.client.session.FakeConnection;
import io.pharos.protocol.broker.PushReply;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.broker.SendMessage.Form;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.message.MessageProperties;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests replies to connected and disconnected clients. */
class ReplyHandlersTest {
    private static final String TOPIC = "cluster_REPLY_TOPIC";
    private static final String PROPERTIES = "CORRELATION_ID\u0001id\u0002REPLY_TO_CLIENT\u0001asking\u0002";

    @TempDir
    private Path folder;

    private MessagingFixture broker;
    private FakeConnection requester;

    @BeforeEach
    void open() throws Exception {
        broker = new MessagingFixture(folder);
        requester = new FakeConnection(7, broker.clock);
        broker.requesters.put("asking", requester);
    }

    @AfterEach
    void close() {
        broker.close();
    }

    private CompletableFuture<Reply> reply(String properties) {
        return broker.ask(message(Form.REPLY_SHORT, TOPIC, 0, properties, bytes("answer")), broker.client);
    }

    private static Command responseWith(int code, String remark) {
        return Command.response(1, new Reply(code, remark, ExtFields.EMPTY, Command.NO_BODY));
    }

    private void assertFailedAndStored(CompletableFuture<Reply> response, String remark) throws Exception {
        assertThat(response.join().code()).isEqualTo(1);
        assertThat(response.join().remark()).isEqualTo(remark);
        assertThat(broker.records(TOPIC, 0)).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"REPLY", "REPLY_SHORT"})
    void replyIsForwardedAndStoredAndAcknowledgedOnceTheClientHasIt(Form form) throws Exception {
        ByteBuffer sent = bytes("answer");
        CompletableFuture<Reply> response = broker.ask(message(form, TOPIC, 0, PROPERTIES, sent), broker.client);
        assertThat(response).isNotDone();

        PushReply push = requester.lastOf(PushReply.class);
        assertThat(push.reply().topic()).isEqualTo(TOPIC);
        assertThat(push.bornHost()).isEqualTo(broker.client.peer());
        assertThat(push.storeHost()).isEqualTo("10.0.0.1:10911");
        assertThat(push.storeMillis()).isEqualTo(broker.clock.wallMillis());
        assertThat(MessageProperties.parse(push.reply().properties()))
                .isEqualTo(Map.of(
                        "CORRELATION_ID",
                        "id",
                        "REPLY_TO_CLIENT",
                        "asking",
                        "PUSH_REPLY_TIME",
                        Long.toString(broker.clock.wallMillis())));
        sent.put(0, (byte) '?');
        assertThat(StandardCharsets.UTF_8.decode(push.body()).toString())
                .as("the frame may be gone before it is written")
                .isEqualTo("answer");

        requester.respond(responseWith(0, ""));

        assertThat(SendMessage.Answer.from(response.join().ext()).queueOffset()).isZero();
        assertThat(body(broker.records(TOPIC, 0).get(0))).isEqualTo("answer");
    }

    /** Go 2.1.2 sends empty replies, and large plain ones with the compression flag. */
    @ParameterizedTest
    @CsvSource({"0, 0", "4096, 1"})
    void repliesOfTheGoClientArriveReadable(int size, int sysFlag) throws Exception {
        String text = "a".repeat(size);
        CompletableFuture<Reply> response = broker.ask(
                new SendMessage(
                        Form.REPLY,
                        "go",
                        TOPIC,
                        "TBW102",
                        4,
                        0,
                        sysFlag,
                        5,
                        0,
                        PROPERTIES,
                        0,
                        false,
                        0,
                        false,
                        bytes(text)),
                broker.client);

        PushReply push = requester.lastOf(PushReply.class);
        assertThat(push.reply().sysFlag()).isZero();
        assertThat(push.body()).isEqualTo(bytes(text));
        requester.respond(responseWith(0, ""));
        assertThat(response.join().code()).isZero();
        assertThat(body(broker.records(TOPIC, 0).get(0))).isEqualTo(text);
    }

    @Test
    void replyToADisconnectedClientFailsAndIsStored() throws Exception {
        broker.requesters.clear();
        assertFailedAndStored(
                reply(PROPERTIES),
                "push reply message fail, channel of <asking> not found: the client is gone, or"
                        + " has not sent a heartbeat to this broker");
    }

    @Test
    void aReplyThatNamesNoClientReachesNone() throws Exception {
        assertFailedAndStored(
                reply("CORRELATION_ID\u0001id\u0002"), "reply message properties[REPLY_TO_CLIENT] is null");
    }

    @Test
    void clientThatRejectsTheReplyIsNamed() throws Exception {
        CompletableFuture<Reply> response = reply(PROPERTIES);
        requester.respond(responseWith(1, "process reply message fail"));
        assertFailedAndStored(response, "push reply message to asking fail: process reply message fail");
    }

    @Test
    void clientThatDoesNotRespondIsNamed() throws Exception {
        CompletableFuture<Reply> response = reply(PROPERTIES);
        requester.fail(new TimeoutException("no answer in 10000 ms"));
        assertFailedAndStored(
                response,
                "push reply message to asking fail: java.util.concurrent.TimeoutException: no answer in 10000 ms");
    }

    @Test
    void replyThatTheStoreRejectsIsStillForwarded() throws Exception {
        CompletableFuture<Reply> response = reply(PROPERTIES + "x\u0001" + "y".repeat(33_000));
        requester.respond(responseWith(0, ""));

        assertThat(SendMessage.Answer.from(response.join().ext()).msgId()).isEqualTo("0");
        assertThat(broker.records(TOPIC, 0)).isEmpty();
    }

    @Test
    void forbiddenReplyIsNotForwarded() {
        broker.permission = 4;
        assertThat(reply(PROPERTIES).join().code()).isEqualTo(16);
        assertThat(requester.received()).isEmpty();
    }
}

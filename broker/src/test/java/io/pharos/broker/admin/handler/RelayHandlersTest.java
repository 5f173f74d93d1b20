package io.pharos.broker.admin.handler;

import static io.pharos.broker.admin.handler.OffsetFixture.assertRefused;
import static io.pharos.broker.admin.handler.OffsetFixture.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.client.session.FakeConnection;
import io.pharos.protocol.broker.CollectConsumerStatus;
import io.pharos.protocol.broker.ConsumeMessageDirectly;
import io.pharos.protocol.broker.GetConsumerRunningInfo;
import io.pharos.protocol.broker.GetConsumerStatus;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.message.Host;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.MessageRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RelayHandlersTest {
    private static final Host HOST = Host.parse("127.0.0.1:10911");

    @TempDir
    private Path folder;

    private AdminFixture broker;

    @BeforeEach
    void open() throws IOException {
        broker = new AdminFixture(folder);
        broker.groups.put(GroupConfig.of("g"));
    }

    @AfterEach
    void close() {
        broker.close();
    }

    private static ConsumeMessageDirectly direct(String clientId, String msgId) {
        return new ConsumeMessageDirectly("g", clientId, msgId, null, "T", null, null, Command.NO_BODY);
    }

    private static Command responseWith(String body) {
        return Command.response(
                1, new Reply(0, "done", ExtFields.EMPTY, ByteBuffer.wrap(body.getBytes(StandardCharsets.UTF_8))));
    }

    @Test
    void messageIsRelayedToAConsumerAndItsResponseReturnedUnchanged() {
        broker.topics.createForSend("T", "TBW102", 2);
        long at = broker.send("T", 0, "hello", "a").physicalOffset(0);
        FakeConnection client = broker.join(7, "g", "T", "*");

        CompletableFuture<Reply> reply = broker.callAsync(direct("client7", MessageId.text(HOST, at)));

        ConsumeMessageDirectly relayed = client.lastOf(ConsumeMessageDirectly.class);
        assertThat(relayed.brokerName()).isEqualTo("b");
        assertThat(relayed.topicSysFlag()).isZero();
        assertThat(relayed.groupSysFlag()).isZero();
        MessageRecord record =
                MessageRecord.at(relayed.body(), 0, relayed.body().limit());
        assertThat(record).isNotNull().extracting(MessageRecord::physicalOffset).isEqualTo(at);
        client.respond(responseWith("{}"));
        assertThat(reply.join().remark()).isEqualTo("done");
        assertThat(text(reply.join())).isEqualTo("{}");
    }

    @Test
    void runningInfoIsReturnedUnchanged() {
        FakeConnection client = broker.join(7, "g", "T", "*");

        CompletableFuture<Reply> reply = broker.callAsync(new GetConsumerRunningInfo("g", "client7", true));

        assertThat(client.lastOf(GetConsumerRunningInfo.class))
                .isEqualTo(new GetConsumerRunningInfo("g", "client7", true));
        client.respond(responseWith("{}"));
        assertThat(text(reply.join())).isEqualTo("{}");
        assertRefused(
                broker.call(new GetConsumerRunningInfo("g", "nobody", false)),
                1,
                "The Consumer <g> <nobody> not online");
        CompletableFuture<Reply> unanswered = broker.callAsync(new GetConsumerRunningInfo("g", "client7", false));
        client.fail(new TimeoutException("10 s"));
        assertThat(unanswered.join().code()).isEqualTo(207);
    }

    @Test
    void missingMessageOrConsumerIsNamedInTheError() {
        long at = broker.send("T", 0, "hello", "a").physicalOffset(0);
        String id = MessageId.text(HOST, at);
        assertRefused(broker.call(direct("client7", id)), 1, "The Consumer <g> <client7> not online");
        FakeConnection client = broker.join(7, "g", "T", "*");

        assertRefused(
                broker.call(direct("client7", "7F0000010000")),
                29,
                "msgId[7F0000010000] refused: the offset message id is wanted, of 32 or 56 hexadecimal characters");
        String none = MessageId.text(HOST, at + 1);
        assertRefused(
                broker.call(direct("client7", none)),
                22,
                "msgId[" + none + "] not found: no message begins at offset " + (at + 1)
                        + " any more, or it is another broker's");
        CompletableFuture<Reply> reply = broker.callAsync(direct("client7", id));
        client.fail(new TimeoutException("10 s"));
        assertThat(reply.join().code()).isEqualTo(207);
        assertThat(reply.join().remark()).startsWith("consumer <g> <client7> has not answered: ");
    }

    @Test
    void statusIsCollectedFromAllMembersThatRespond() {
        FakeConnection first = broker.join(7, "g", "T", "*");
        FakeConnection second = broker.join(8, "g", "T", "*");
        FakeConnection third = broker.join(9, "g", "T", "*");

        CompletableFuture<Reply> reply = broker.callAsync(new CollectConsumerStatus("T", "g", null));

        assertThat(first.lastOf(GetConsumerStatus.class)).isEqualTo(new GetConsumerStatus("T", "g"));
        String queues = "{{\"brokerName\":\"b\",\"queueId\":1,\"topic\":\"T\"}:5}";
        first.respond(responseWith("{\"consumerTable\":{},\"messageQueueTable\":" + queues + "}"));
        second.fail(new TimeoutException("5 s"));
        assertThat(reply).isNotDone();
        third.respond(responseWith("no json"));
        assertThat(text(reply.join()))
                .isEqualTo("{\"consumerTable\":{\"client7\":" + queues + "},\"messageQueueTable\":{}}");
    }

    @Test
    void statusCanBeCollectedFromOneMember() {
        broker.join(7, "g", "T", "*");
        FakeConnection second = broker.join(8, "g", "T", "*");

        CompletableFuture<Reply> reply = broker.callAsync(new CollectConsumerStatus("T", "g", "client8"));
        second.respond(responseWith("{}"));

        assertThat(text(reply.join())).isEqualTo("{\"consumerTable\":{\"client8\":{}},\"messageQueueTable\":{}}");
        assertRefused(
                broker.call(new CollectConsumerStatus("T", "g", "client9")),
                1,
                "The Consumer <g> <client9> not online");
        assertRefused(
                broker.call(new CollectConsumerStatus("T", "away", "")),
                1,
                "No Any Consumer online in the consumer group: [away]");
    }
}

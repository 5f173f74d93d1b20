package io.pharos.grpc;

import static io.pharos.grpc.GrpcRig.GROUP;
import static io.pharos.grpc.GrpcRig.TOPIC;
import static io.pharos.grpc.GrpcRig.ack;
import static io.pharos.grpc.GrpcRig.assertStatus;
import static io.pharos.grpc.GrpcRig.message;
import static io.pharos.grpc.GrpcRig.receive;
import static io.pharos.grpc.GrpcRig.receiveRequest;
import static io.pharos.grpc.GrpcRig.resource;
import static io.pharos.grpc.GrpcRig.send;
import static io.pharos.grpc.GrpcRig.stub;
import static io.pharos.grpc.GrpcRig.telemetry;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import apache.rocketmq.v2.AckMessageResultEntry;
import apache.rocketmq.v2.ChangeInvisibleDurationRequest;
import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Digest;
import apache.rocketmq.v2.DigestType;
import apache.rocketmq.v2.ForwardMessageToDeadLetterQueueRequest;
import apache.rocketmq.v2.HeartbeatRequest;
import apache.rocketmq.v2.Language;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.NotifyClientTerminationRequest;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.Status;
import apache.rocketmq.v2.TelemetryCommand;
import io.grpc.Channel;
import io.pharos.grpc.GrpcRig.Exchange;
import io.pharos.grpc.GrpcRig.Received;
import io.pharos.protocol.broker.GetConsumerConnectionList;
import io.pharos.protocol.broker.GetMaxOffset;
import io.pharos.protocol.internal.group.SkipMessage;
import io.pharos.suite.internal.Tags;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Replays the call sequences in which an SDK would lose order, time or capacity. */
@Tag(Tags.INTEGRATION)
class SdkBugsTest {
    private static final long LONG = 600_000;

    @TempDir
    Path directory;

    private final GrpcRig.SkippingClock clock = new GrpcRig.SkippingClock();
    private GrpcRig rig;

    @BeforeEach
    void start() throws Exception {
        rig = new GrpcRig(directory, clock);
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    private Channel connect(String clientId, String language) {
        return rig.connect(clientId, "x-mq-language", language, "x-mq-client-version", "5.1.1");
    }

    private Channel connectSimpleConsumer() {
        Channel client = connect("java", "JAVA");
        HeartbeatRequest heartbeat = HeartbeatRequest.newBuilder()
                .setGroup(GROUP)
                .setClientType(ClientType.SIMPLE_CONSUMER)
                .build();
        assertStatus(stub(client).heartbeat(heartbeat).getStatus(), Code.OK, "");
        return client;
    }

    private static ReceiveMessageRequest.Builder push(long waitMillis) {
        return receiveRequest(0, waitMillis).setAutoRenew(true);
    }

    /** All have one size, because a large pop estimates by it how much to read. */
    private static void sendMany(Channel client, int count) {
        IntStream.range(0, count).forEach(i -> assertStatus(send(client, message("m%03d".formatted(i))), Code.OK, ""));
    }

    private static String[] handles(Received received) {
        return received.messages().stream()
                .map(message -> message.getSystemProperties().getReceiptHandle())
                .toArray(String[]::new);
    }

    @Test
    void responsesToAPushConsumerGrowWithItsRateAndNeverFillItsCache() {
        Channel client = connect("go", "GO");
        sendMany(client, 120);

        Received first = receive(client, push(LONG).setBatchSize(256));
        assertThat(first.messages()).hasSize(32);
        assertStatus(ack(client, handles(first)).getStatus(), Code.OK, "");

        assertThat(receive(client, push(LONG).setBatchSize(256)).messages()).hasSize(64);
        assertThat(receive(client, push(LONG).setBatchSize(10)).messages()).hasSize(9);
    }

    @Test
    void slowSimpleConsumerGetsNoMoreThanFromApacheRocketMq() {
        Channel client = connectSimpleConsumer();
        sendMany(client, 70);

        for (int expected : new int[] {32, 32, 6}) {
            String[] handles = handles(receive(client, receiveRequest(60_000, 0).setBatchSize(500)));
            assertThat(handles).hasSize(expected);
            clock.skip(handles.length * 1_000L);
            assertStatus(ack(client, handles).getStatus(), Code.OK, "");
        }
    }

    @Test
    void fastSimpleConsumerGetsItsWholeBatchAndEachAcknowledgementHasItsOwnResult() {
        Channel client = connectSimpleConsumer();
        sendMany(client, 32);
        String[] timed = handles(receive(client, receiveRequest(LONG, 0)));
        assertStatus(ack(client, timed).getStatus(), Code.OK, "");
        // Neither empty nor served receives may use up the permits for large ones.
        for (int i = 0; i < 20; i++) {
            assertThat(receive(client, receiveRequest(LONG, 0)).messages()).isEmpty();
            sendMany(client, 1);
            assertStatus(
                    ack(client, receive(client, receiveRequest(LONG, 0)).handle())
                            .getStatus(),
                    Code.OK,
                    "");
        }
        sendMany(client, 101);
        String expired =
                receive(client, receiveRequest(60_000, 0).setBatchSize(1)).handle();
        String[] handles = handles(receive(client, receiveRequest(LONG, 0).setBatchSize(Integer.MAX_VALUE)));
        assertThat(handles).hasSize(100).doesNotHaveDuplicates();
        clock.skip(61_000);

        handles[50] = expired;
        assertThat(ack(client, handles).getEntriesList())
                .filteredOn(entry -> entry.getStatus().getCode() != Code.OK)
                .map(AckMessageResultEntry::getReceiptHandle)
                .containsExactly(expired);

        clock.skip(LONG);
        assertThat(receive(client, receiveRequest(LONG, 0)).messages()).hasSize(2);
    }

    /** The CRC32 of this body starts with a zero. */
    @ParameterizedTest
    @CsvSource({"JAVA, CRC32, 6B9DF6F", "GO, MD5, 4A8A08F09D37B73795649038408B5F33"})
    void digestHasTheTextThatTheSdkComputes(String language, DigestType type, String checksum) {
        Channel client = connect("client", language);
        assertStatus(send(client, message("c")), Code.OK, "");

        assertThat(receive(client, push(LONG))
                        .messages()
                        .get(0)
                        .getSystemProperties()
                        .getBodyDigest())
                .isEqualTo(
                        Digest.newBuilder().setType(type).setChecksum(checksum).build());
    }

    private void sendOrdered(Channel client, int count) {
        rig.createGroup("{\"groupName\":\"workers\",\"consumeMessageOrderly\":true}");
        for (int i = 0; i < count; i++) {
            Message.Builder message = message("m" + i);
            message.getSystemPropertiesBuilder().setMessageGroup("key");
            assertStatus(send(client, message), Code.OK, "");
        }
    }

    private static List<String> consume(Channel client, int count) {
        List<String> seen = new ArrayList<>();
        while (seen.size() < count) {
            Received received = receive(client, push(LONG));
            seen.addAll(received.bodies());
            assertStatus(ack(client, received.handle()).getStatus(), Code.OK, "");
        }
        return seen;
    }

    /** Go consumes whatever it has, while a failed message waits for its retry. */
    @Test
    void goGetsNothingOfAQueueWhileItRetriesAMessage() {
        Channel go = connect("go", "GO");
        sendOrdered(go, 4);

        Received failing = receive(go, push(LONG));
        assertThat(failing.bodies()).containsExactly("m0");
        assertThat(receive(go, push(0)).bodies()).isEmpty();
        ack(go, failing.handle());

        assertThat(consume(go, 3)).containsExactly("m1", "m2", "m3");
    }

    /** Java retries a FIFO message by itself until its attempts are used up, whatever the broker has done with it. */
    @Test
    void aSkipFreesTheMessagesAfterTheOneThatJavaRetries() {
        Channel java = connect("java", "JAVA");
        sendOrdered(java, 13);
        Received failing = receive(java, push(LONG));
        int queueId = failing.messages().get(0).getSystemProperties().getQueueId();

        assertThat(rig.remoting(new SkipMessage(GROUP.getName(), TOPIC.getName(), queueId, SkipMessage.OLDEST, false))
                        .code())
                .isZero();

        assertThat(consume(java, 12))
                .isEqualTo(IntStream.rangeClosed(1, 12).mapToObj(i -> "m" + i).toList());
        assertStatus(giveUp(java, failing), Code.OK, "");
        assertThat(deadLetters()).isEqualTo("1");
    }

    private static Status giveUp(Channel client, Received received) {
        return stub(client)
                .forwardMessageToDeadLetterQueue(ForwardMessageToDeadLetterQueueRequest.newBuilder()
                        .setGroup(GROUP)
                        .setTopic(TOPIC)
                        .setReceiptHandle(received.handle())
                        .build())
                .getStatus();
    }

    private String deadLetters() {
        return rig.remoting(new GetMaxOffset("%DLQ%workers", 0, true)).ext().get("offset");
    }

    @Test
    void nodeReceivesAndMakesDeadLettersOnlyUntilItsShutdown() {
        Channel node = connect("node", "HTTP");
        sendOrdered(node, 3);
        HeartbeatRequest heartbeat = HeartbeatRequest.newBuilder()
                .setGroup(GROUP)
                .setClientType(ClientType.PUSH_CONSUMER)
                .build();
        assertStatus(stub(node).heartbeat(heartbeat).getStatus(), Code.OK, "");
        assertStatus(giveUp(node, receive(node, push(LONG))), Code.OK, "");
        Received late = receive(node, push(LONG));

        assertStatus(
                stub(node)
                        .notifyClientTermination(NotifyClientTerminationRequest.getDefaultInstance())
                        .getStatus(),
                Code.OK,
                "");
        assertStatus(giveUp(node, late), Code.PRECONDITION_FAILED, "has stopped");

        clock.skip(61_000);
        assertStatus(receive(node, push(0)).status(), Code.PRECONDITION_FAILED, "has stopped");
        Channel next = connect("next", "HTTP");
        assertStatus(stub(next).heartbeat(heartbeat).getStatus(), Code.OK, "");
        assertThat(consume(next, 2)).containsExactly("m1", "m2");
        assertThat(deadLetters()).isEqualTo("1");
    }

    /** As a member, it would keep its lane open, and the lane's messages from the base group. */
    @Test
    void streamThatNodeLeaksAtItsShutdownKeepsNoMember() throws Exception {
        Channel node = connect("node", "HTTP");
        Exchange<TelemetryCommand, TelemetryCommand> leaked = join(node, Language.NODE_JS);
        join(connect("java", "JAVA"), Language.JAVA);
        await().untilAsserted(() -> assertThat(members()).contains("node", "java"));

        clock.skip(31_000);

        await().untilAsserted(() -> assertThat(members()).contains("java").doesNotContain("node"));
        HeartbeatRequest heartbeat = HeartbeatRequest.newBuilder()
                .setGroup(GROUP)
                .setClientType(ClientType.PUSH_CONSUMER)
                .build();
        assertStatus(stub(node).heartbeat(heartbeat).getStatus(), Code.OK, "");
        assertThat(members()).contains("node", "Orders");
        assertThat(leaked.ended).isNotDone();
    }

    @Test
    void settingsOnALeakedStreamLetNodeFailNoMessage() throws Exception {
        Channel node = connect("node", "HTTP");
        sendOrdered(node, 2);
        join(node, Language.NODE_JS);
        Received taken = receive(node, push(LONG));
        ChangeInvisibleDurationRequest.Builder retry = ChangeInvisibleDurationRequest.newBuilder()
                .setGroup(GROUP)
                .setTopic(GrpcRig.TOPIC)
                .setReceiptHandle(handles(taken)[0]);
        retry.getInvisibleDurationBuilder().setSeconds(1);

        assertStatus(giveUp(node, taken), Code.PRECONDITION_FAILED, "no heartbeat");
        assertStatus(
                stub(node).changeInvisibleDuration(retry.build()).getStatus(),
                Code.PRECONDITION_FAILED,
                "no heartbeat");
        clock.skip(31_000);

        assertStatus(receive(node, push(0)).status(), Code.PRECONDITION_FAILED, "has stopped");
        assertThat(consume(connect("next", "JAVA"), 2)).containsExactly("m0", "m1");
        assertThat(deadLetters()).isEqualTo("0");
    }

    private static Exchange<TelemetryCommand, TelemetryCommand> join(Channel client, Language language)
            throws InterruptedException {
        TelemetryCommand.Builder settings = GrpcRig.settings(ClientType.PUSH_CONSUMER).toBuilder();
        settings.getSettingsBuilder().getUserAgentBuilder().setLanguage(language);
        Exchange<TelemetryCommand, TelemetryCommand> stream = telemetry(client);
        stream.call.sendMessage(settings.build());
        stream.next();
        return stream;
    }

    private String members() {
        return UTF_8.decode(rig.remoting(new GetConsumerConnectionList(GROUP.getName()))
                        .body())
                .toString();
    }

    @Test
    void repeatedAttemptGetsTheMessagesOfItsLostResponseWithoutUsingARetry() {
        Channel java = connect("java", "JAVA");
        send(java, message("held"));
        assertThat(receive(java, push(LONG).setAttemptId("1")).bodies()).containsExactly("held");
        send(java, message("lost"));
        assertThat(receive(java, push(LONG).setAttemptId("2")).bodies()).containsExactly("lost");

        Received again = receive(java, push(LONG).setAttemptId("2"));

        assertThat(again.bodies()).containsExactly("lost");
        assertThat(again.messages().get(0).getSystemProperties().getDeliveryAttempt())
                .isOne();
        assertThat(receive(java, push(0).setAttemptId("3")).bodies()).isEmpty();
    }

    /** The application of a simple consumer sees the status, so it learns that the message comes again. */
    @ParameterizedTest
    @CsvSource({
        "PYTHON,true,OK",
        "RUST,true,OK",
        "PYTHON,false,INVALID_RECEIPT_HANDLE",
        "JAVA,true,INVALID_RECEIPT_HANDLE"
    })
    void onlyPushConsumersThatWouldGetStuckAreSparedARefusedHandle(String language, boolean isPush, Code expected) {
        Channel client = connect("client", language);
        send(client, message("m"));
        String handle = receive(client, receiveRequest(60_000, LONG).setAutoRenew(isPush))
                .handle();
        clock.skip(61_000);
        assertThat(receive(connect("other", "JAVA"), receiveRequest(LONG, LONG)).bodies())
                .containsExactly("m");

        ChangeInvisibleDurationRequest retry = ChangeInvisibleDurationRequest.newBuilder()
                .setGroup(GROUP)
                .setTopic(TOPIC)
                .setReceiptHandle(handle)
                .build();

        assertStatus(ack(client, handle).getStatus(), expected, "");
        assertStatus(stub(client).changeInvisibleDuration(retry).getStatus(), expected, "");
        assertThat(rig.metric("pharos_pop_unacknowledged_messages")).isOne();
    }

    /** A simple consumer asks for its topics in turn, and Python's push consumer has too few threads for all at once. */
    @ParameterizedTest
    @CsvSource({"JAVA,SIMPLE_CONSUMER", "PYTHON,PUSH_CONSUMER"})
    void aWaitEndsWhenAnotherTopicOfTheClientHasAMessage(String language, ClientType type) throws Exception {
        rig.createTopic("Refunds", Map.of());
        Channel client = connect("client", language);
        Exchange<TelemetryCommand, TelemetryCommand> stream = telemetry(client);
        TelemetryCommand.Builder settings = GrpcRig.settings(type).toBuilder();
        settings.getSettingsBuilder()
                .getSubscriptionBuilder()
                .addSubscriptionsBuilder()
                .setTopic(resource("Refunds"));
        stream.call.sendMessage(settings.build());
        stream.next();
        ReceiveMessageRequest.Builder request =
                receiveRequest(LONG, LONG).setAutoRenew(type == ClientType.PUSH_CONSUMER);
        CompletableFuture<Received> idle =
                CompletableFuture.supplyAsync(() -> receive(client, request), task -> new Thread(task).start());
        await().until(() -> rig.metric("pharos_held_pops") == 2);
        assertThat(idle).isNotDone();

        send(client, message("refund").setTopic(resource("Refunds")));

        // The receive itself would wait for a minute.
        assertStatus(idle.get(50, TimeUnit.SECONDS).status(), Code.MESSAGE_NOT_FOUND, "");
        request.getMessageQueueBuilder().setTopic(resource("Refunds"));
        assertThat(receive(client, request).bodies()).containsExactly("refund");
    }

    @Test
    void languageOfTheHeadersCountsIfTheSettingsNameNone() throws InterruptedException {
        var stream = GrpcRig.telemetry(connect("client", "DOTNET"));
        stream.call.sendMessage(GrpcRig.settings(ClientType.PUSH_CONSUMER));

        assertThat(stream.next().getSettings().getSubscription().getReceiveBatchSize())
                .isEqualTo(PushWindow.BATCH_SIZE);
    }
}

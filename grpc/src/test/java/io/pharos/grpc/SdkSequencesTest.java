package io.pharos.grpc;

import static io.pharos.grpc.GrpcRig.GROUP;
import static io.pharos.grpc.GrpcRig.TOPIC;
import static io.pharos.grpc.GrpcRig.ack;
import static io.pharos.grpc.GrpcRig.assertStatus;
import static io.pharos.grpc.GrpcRig.commit;
import static io.pharos.grpc.GrpcRig.halfMessage;
import static io.pharos.grpc.GrpcRig.message;
import static io.pharos.grpc.GrpcRig.producerSettings;
import static io.pharos.grpc.GrpcRig.receive;
import static io.pharos.grpc.GrpcRig.receiveRequest;
import static io.pharos.grpc.GrpcRig.send;
import static io.pharos.grpc.GrpcRig.stub;
import static io.pharos.grpc.GrpcRig.telemetry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.ForwardMessageToDeadLetterQueueRequest;
import apache.rocketmq.v2.HeartbeatRequest;
import apache.rocketmq.v2.Language;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.QueryRouteRequest;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.ReceiveMessageResponse;
import apache.rocketmq.v2.Status;
import apache.rocketmq.v2.TelemetryCommand;
import io.grpc.Channel;
import io.pharos.grpc.GrpcRig.Exchange;
import io.pharos.grpc.GrpcRig.Received;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.GetConsumerConnectionList;
import io.pharos.protocol.broker.GetMaxOffset;
import io.pharos.protocol.broker.GetProducerConnectionList;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.suite.internal.Tags;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replays the call sequences in which the SDKs differ, against one broker. */
@Tag(Tags.INTEGRATION)
class SdkSequencesTest {
    private static final long LONG = 600_000;
    private static final Duration MINUTE = Duration.ofMinutes(1);

    @TempDir
    Path directory;

    private final GrpcRig.SkippingClock clock = new GrpcRig.SkippingClock();
    private GrpcRig rig;
    private Channel client;

    void start(String... settings) throws Exception {
        rig = new GrpcRig(directory, clock, settings);
        client = rig.connect("client");
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    @Test
    void nodeGetsItsSettingsAgainAfterItsLastRoute() throws Exception {
        start();
        Exchange<TelemetryCommand, TelemetryCommand> stream = telemetry(client);
        TelemetryCommand.Builder settings = producerSettings();
        settings.getSettingsBuilder().getUserAgentBuilder().setLanguage(Language.NODE_JS);
        stream.call.sendMessage(settings.build());
        TelemetryCommand missed = stream.next();

        stub(client).queryRoute(QueryRouteRequest.newBuilder().setTopic(TOPIC).build());
        stream.responses.clear();

        TelemetryCommand repeated = stream.next();
        assertThat(repeated.getSettings().getPublishing().getMaxBodySize()).isEqualTo(4 << 20);
        assertThat(repeated.getSettings().getBackoffPolicy())
                .isEqualTo(missed.getSettings().getBackoffPolicy());
    }

    @Test
    void pythonIsOnlineAndKeepsItsStreamWhileItsSettingsAreLate() throws Exception {
        start();
        Exchange<TelemetryCommand, TelemetryCommand> stream = telemetry(client);
        await().atMost(MINUTE).until(() -> rig.metrics().matches("(?s).*pharos_grpc_clients\\S* 1.0.*"));

        for (int i = 0; i < 10; i++) {
            assertStatus(consumerHeartbeat(), Code.OK, "");
            assertThat(isOnline()).isTrue();
            clock.skip(30_000);
        }

        stream.call.sendMessage(GrpcRig.settings(ClientType.SIMPLE_CONSUMER));
        assertThat(stream.next().hasSettings()).isTrue();
    }

    @Test
    void cSharpIsOnlineWithoutAStream() throws Exception {
        start();

        assertStatus(consumerHeartbeat(), Code.OK, "");

        assertThat(isOnline()).isTrue();
    }

    /** The SDKs' heartbeat interval is no shorter than the default of {@code consumerLostAfterMillis}. */
    @Test
    void idleConsumerStaysOnlineBetweenHeartbeats() throws Exception {
        start("probeAfterMillis", "500", "consumerLostAfterMillis", "1500");

        assertStatus(consumerHeartbeat(), Code.OK, "");

        await().failFast(() -> !isOnline())
                .during(Duration.ofSeconds(3))
                .atMost(MINUTE)
                .until(this::isOnline);
    }

    private Status consumerHeartbeat() {
        return stub(client)
                .heartbeat(HeartbeatRequest.newBuilder()
                        .setClientType(ClientType.SIMPLE_CONSUMER)
                        .setGroup(GROUP)
                        .build())
                .getStatus();
    }

    private boolean isOnline() {
        return rig.remoting(new GetConsumerConnectionList(GROUP.getName())).code() == 0;
    }

    /** Python reopens a stream without settings, Go with them. Until then both send half messages, as C# does. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void checksWaitForTheProducersStream(boolean withSettings) throws Exception {
        start("transactionTimeOut", "1000", "transactionCheckInterval", "1000", "transactionCheckMax", "1");
        assertStatus(send(client, halfMessage("half")), Code.OK, "");
        clock.skip(10_000);
        assertThat(rig.remoting(new GetProducerConnectionList(TOPIC.getName())).code())
                .as("a producer without a stream is not offered checks")
                .isNotZero();

        Exchange<TelemetryCommand, TelemetryCommand> stream = telemetry(client);
        if (withSettings) {
            stream.call.sendMessage(producerSettings().build());
        }

        TelemetryCommand command = stream.next();
        assertStatus(commit(client, command.hasSettings() ? stream.next() : command), Code.OK, "");
        assertThat(receive(client, receiveRequest(LONG, LONG)).bodies()).containsExactly("half");
    }

    /** The Node.js SDK cancels a call with a message over 4 MiB, and loses the other messages of that response. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMessageThatNodeCannotReceiveBecomesTheOnlyDeadLetter(boolean ordered) throws Exception {
        start();
        String group = "{\"groupName\":\"workers\",\"retryMaxTimes\":2,\"consumeMessageOrderly\":" + ordered + "}";
        rig.remoting(new CreateGroup(GroupConfig.decode(StandardCharsets.UTF_8.encode(group))));
        for (int i = 0; i < 10; i++) {
            Message.Builder message = message(i == 5 ? "x".repeat(4 << 20) : "m" + i);
            message.getSystemPropertiesBuilder().setMessageGroup("one queue");
            assertStatus(send(client, message), Code.OK, "");
        }
        Channel node = rig.connect(rig.channelBuilder().usePlaintext().maxInboundMessageSize(4 << 20), "node");
        List<String> seen = new ArrayList<>();

        await().atMost(MINUTE).pollInterval(Duration.ofMillis(10)).until(() -> {
            try {
                for (Message message : receive(node, receiveRequest(10_000, 0)).messages()) {
                    seen.add(message.getBody().toStringUtf8());
                    ack(node, message.getSystemProperties().getReceiptHandle());
                }
            } catch (io.grpc.StatusRuntimeException tooLarge) {
                assertThat(tooLarge.getStatus().getCode()).isEqualTo(io.grpc.Status.Code.RESOURCE_EXHAUSTED);
                // The broker misses the cancellation if it has written the whole response by then.
                clock.skip(10_000);
            }
            return seen.size() == 9 && deadLetters() == 1;
        });

        assertThat(seen).containsExactlyInAnyOrder("m0", "m1", "m2", "m3", "m4", "m6", "m7", "m8", "m9");
    }

    private long deadLetters() {
        return Long.parseLong(
                rig.remoting(new GetMaxOffset("%DLQ%workers", 0, true)).ext().get("offset"));
    }

    /** Java, Go and Python repeat this call until it succeeds. */
    @Test
    void aRepeatedDeadLetterCallSucceedsAndStoresNothing() throws Exception {
        start();
        send(client, message("fails"));
        ForwardMessageToDeadLetterQueueRequest request = ForwardMessageToDeadLetterQueueRequest.newBuilder()
                .setGroup(GROUP)
                .setTopic(TOPIC)
                .setReceiptHandle(receive(client, receiveRequest(LONG, LONG)).handle())
                .build();

        for (int i = 0; i < 2; i++) {
            assertStatus(stub(client).forwardMessageToDeadLetterQueue(request).getStatus(), Code.OK, "");
            assertThat(deadLetters()).isEqualTo(1);
        }
    }

    /** Java 5.0.3 sets its deadline to its wait plus its request timeout. */
    @Test
    void aReceiveWithoutAPollTimeLeavesHalfTheRequestTimeoutFree() throws Exception {
        start();
        Exchange<TelemetryCommand, TelemetryCommand> stream = telemetry(client);
        TelemetryCommand.Builder settings = GrpcRig.settings(ClientType.SIMPLE_CONSUMER).toBuilder();
        settings.getSettingsBuilder().setRequestTimeout(Resources.duration(240_000));
        stream.call.sendMessage(settings.build());
        stream.next();

        CompletableFuture<Received> empty = CompletableFuture.supplyAsync(
                () -> receive(client, receiveRequest(LONG, 0).clearLongPollingTimeout()));

        // The call's deadline is 120 s, so it must not wait at all. The default wait is 20 s.
        assertStatus(empty.get(19, TimeUnit.SECONDS).status(), Code.MESSAGE_NOT_FOUND, "");
    }

    @Test
    void aReceiveDuringAStopLeavesMessagesWithTheirPushConsumer() throws Exception {
        start();
        Exchange<ReceiveMessageRequest, ReceiveMessageResponse> late =
                new Exchange<>(client, MessagingServiceGrpc.getReceiveMessageMethod()).start(10);
        Exchange<TelemetryCommand, TelemetryCommand> stream = telemetry(client);
        stream.call.sendMessage(GrpcRig.settings(ClientType.PUSH_CONSUMER));
        stream.next();
        send(client, message("in work"));
        String handle =
                receive(client, receiveRequest(0, LONG).setAutoRenew(true)).handle();

        CompletableFuture<Void> stopped = CompletableFuture.runAsync(rig.broker::close);
        stream.ended.get(1, TimeUnit.MINUTES);
        late.call.sendMessage(receiveRequest(0, 0).setAutoRenew(true).build());
        late.call.halfClose();
        stopped.get(1, TimeUnit.MINUTES);
        rig.close();
        clock.skip(2_000);
        start();

        assertThat(receive(client, receiveRequest(LONG, 0)).messages()).isEmpty();
        assertStatus(ack(client, handle).getStatus(), Code.OK, "");
    }
}

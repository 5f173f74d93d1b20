package io.pharos.grpc;

import static io.pharos.grpc.GrpcRig.TOPIC;
import static io.pharos.grpc.GrpcRig.ack;
import static io.pharos.grpc.GrpcRig.assertStatus;
import static io.pharos.grpc.GrpcRig.message;
import static io.pharos.grpc.GrpcRig.producerSettings;
import static io.pharos.grpc.GrpcRig.receive;
import static io.pharos.grpc.GrpcRig.receiveRequest;
import static io.pharos.grpc.GrpcRig.send;
import static io.pharos.grpc.GrpcRig.stub;
import static io.pharos.grpc.GrpcRig.telemetry;
import static org.assertj.core.api.Assertions.assertThat;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.HeartbeatRequest;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.QueryRouteRequest;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.ReceiveMessageResponse;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.SendMessageResponse;
import apache.rocketmq.v2.Status;
import apache.rocketmq.v2.TelemetryCommand;
import io.grpc.Channel;
import io.pharos.grpc.GrpcRig.Exchange;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nothing costly happens before a caller is admitted, and a limit refuses only the newcomer. */
class GrpcLimitsTest {
    private static final long LONG = 600_000;

    @TempDir
    Path directory;

    private final GrpcRig.SkippingClock clock = new GrpcRig.SkippingClock();
    private GrpcRig rig;

    @AfterEach
    void stop() {
        rig.close();
    }

    @Test
    void anUnlistedHostIsRefusedBeforeItsRequestIsRead() throws Exception {
        rig = new GrpcRig(directory, clock, "clientAllow", "192.0.2.1");
        Channel stranger =
                rig.connect("stranger", "authorization", "Credential=" + "a".repeat(2_000) + ",".repeat(4_000));

        Exchange<SendMessageRequest, SendMessageResponse> call =
                new Exchange<>(stranger, MessagingServiceGrpc.getSendMessageMethod());
        call.start(1).call.halfClose();

        assertStatus(call.next().getStatus(), Code.UNAUTHORIZED, "clientAllow");
        assertStatus(telemetry(stranger).next().getStatus(), Code.UNAUTHORIZED, "clientAllow");
    }

    @Test
    void theClientLimitRefusesOnlyNewcomers() throws Exception {
        startWithSmallHeap();
        Channel first = rig.connect("first");
        Channel shared = rig.connectWithoutHeaders();
        assertStatus(settle(first), Code.OK, "");

        for (int i = 1; i < 256; i++) {
            assertStatus(settle(GrpcRig.withHeaders(shared, "client" + i)), Code.OK, "");
        }

        assertStatus(
                settle(rig.connect("newcomer")),
                Code.TOO_MANY_REQUESTS,
                "at most 256 gRPC clients, and owner[host 127.0.0.1] has 256");
        assertStatus(settle(first), Code.OK, "");
        assertStatus(send(first, message("x")), Code.OK, "");
        assertStatus(
                ack(first, receive(first, receiveRequest(LONG, LONG)).handle()).getStatus(), Code.OK, "");
    }

    @Test
    void longPollsLeaveMemoryForSends() throws Exception {
        startWithSmallHeap();
        List<Channel> connections = IntStream.range(0, 16)
                .mapToObj(i -> rig.connect("consumer" + i))
                .toList();
        List<Exchange<ReceiveMessageRequest, ReceiveMessageResponse>> polls = new ArrayList<>();

        for (int i = 0; i < 300; i++) {
            Channel connection = connections.get(i % connections.size());
            Exchange<ReceiveMessageRequest, ReceiveMessageResponse> poll =
                    new Exchange<>(connection, MessagingServiceGrpc.getReceiveMessageMethod()).start(10);
            poll.call.sendMessage(receiveRequest(LONG, LONG).build());
            poll.call.halfClose();
            polls.add(poll);
            assertStatus(
                    stub(connection)
                            .heartbeat(HeartbeatRequest.getDefaultInstance())
                            .getStatus(),
                    Code.OK,
                    "");
        }

        // Which polls get the last places depends on the heartbeats, which hold memory too.
        CompletableFuture.anyOf(polls.stream().map(poll -> poll.ended).toArray(CompletableFuture<?>[]::new))
                .get(2, TimeUnit.MINUTES);
        Exchange<ReceiveMessageRequest, ReceiveMessageResponse> refused =
                polls.stream().filter(poll -> poll.ended.isDone()).findFirst().orElseThrow();
        assertStatus(refused.next().getStatus(), Code.TOO_MANY_REQUESTS, "too many receives");
        assertStatus(send(connections.get(0), message("x".repeat(10_000))), Code.OK, "");
    }

    /** It allows 256 clients, and 1 MiB for calls. */
    private void startWithSmallHeap() throws Exception {
        rig = new GrpcRig(directory, clock, 4 << 20, "maxMessageSize", "65536", "frameMaxLength", "262144");
    }

    private static Status settle(Channel channel) throws InterruptedException {
        Exchange<TelemetryCommand, TelemetryCommand> stream = telemetry(channel);
        stream.call.sendMessage(producerSettings().build());
        return stream.next().getStatus();
    }

    @Test
    void aClientsOldestStreamEndsWhenItOpensTooMany() throws Exception {
        rig = new GrpcRig(directory, clock);
        Channel client = rig.connect("client");
        Exchange<TelemetryCommand, TelemetryCommand> oldest = telemetry(client);
        oldest.call.sendMessage(producerSettings().build());
        oldest.next();

        for (int i = 0; i < 4; i++) {
            assertStatus(settle(client), Code.OK, "");
        }

        assertThat(oldest.ended.get(1, TimeUnit.MINUTES).isOk()).isTrue();
    }

    @Test
    void fieldsThatAResponseRepeatsAreLimited() throws Exception {
        rig = new GrpcRig(directory, clock);
        Channel client = rig.connect("client");
        String huge = "h".repeat(1 << 20);
        QueryRouteRequest.Builder route = QueryRouteRequest.newBuilder().setTopic(TOPIC);
        route.getEndpointsBuilder().addAddressesBuilder().setHost(huge);
        ReceiveMessageRequest.Builder receive = receiveRequest(LONG, 0);
        receive.getMessageQueueBuilder().getTopicBuilder().setResourceNamespace(huge);

        assertStatus(stub(client).queryRoute(route.build()).getStatus(), Code.ILLEGAL_ACCESS_POINT, "255 characters");
        route.clearEndpoints().getTopicBuilder().setResourceNamespace(huge);
        assertStatus(stub(client).queryRoute(route.build()).getStatus(), Code.ILLEGAL_TOPIC, "namespace");
        assertStatus(receive(client, receive).status(), Code.ILLEGAL_TOPIC, "namespace");
    }
}

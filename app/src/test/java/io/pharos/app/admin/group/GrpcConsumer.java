package io.pharos.app.admin.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import apache.rocketmq.v2.ChangeInvisibleDurationRequest;
import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.HeartbeatRequest;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.NotifyClientTerminationRequest;
import apache.rocketmq.v2.QueryRouteRequest;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.ReceiveMessageResponse;
import apache.rocketmq.v2.Resource;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The calls of a gRPC simple consumer of the group billing and the topic orders, on one channel. */
final class GrpcConsumer implements AutoCloseable {
    private static final Resource GROUP =
            Resource.newBuilder().setName("billing").build();
    private static final Resource TOPIC =
            Resource.newBuilder().setName("orders").build();

    private final ManagedChannel channel;

    GrpcConsumer(String clientId, int port) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("x-mq-client-id", Metadata.ASCII_STRING_MARSHALLER), clientId);
        headers.put(Metadata.Key.of("x-mq-language", Metadata.ASCII_STRING_MARSHALLER), "GO");
        channel = NettyChannelBuilder.forAddress("127.0.0.1", port)
                .usePlaintext()
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .build();
    }

    private MessagingServiceGrpc.MessagingServiceBlockingStub stub() {
        return MessagingServiceGrpc.newBlockingStub(channel).withDeadlineAfter(2, TimeUnit.MINUTES);
    }

    private static com.google.protobuf.Duration seconds(long count) {
        return com.google.protobuf.Duration.newBuilder().setSeconds(count).build();
    }

    /** As a client that is configured with this endpoint. */
    void queryRoute(String host, int port) {
        QueryRouteRequest.Builder request = QueryRouteRequest.newBuilder().setTopic(TOPIC);
        request.getEndpointsBuilder().addAddressesBuilder().setHost(host).setPort(port);
        await().until(() -> stub().queryRoute(request.build()).getStatus().getCode() == Code.OK);
    }

    void heartbeat() {
        HeartbeatRequest request = HeartbeatRequest.newBuilder()
                .setClientType(ClientType.SIMPLE_CONSUMER)
                .setGroup(GROUP)
                .build();
        assertThat(stub().heartbeat(request).getStatus().getCode()).isEqualTo(Code.OK);
    }

    void terminate() {
        stub().notifyClientTermination(NotifyClientTerminationRequest.newBuilder()
                .setGroup(GROUP)
                .build());
    }

    /** Waits for one message, which stays invisible for ten minutes. */
    Message receive() {
        ReceiveMessageRequest.Builder request = ReceiveMessageRequest.newBuilder()
                .setGroup(GROUP)
                .setBatchSize(1)
                .setInvisibleDuration(seconds(600))
                .setLongPollingTimeout(seconds(60));
        request.getMessageQueueBuilder().setTopic(TOPIC);
        List<ReceiveMessageResponse> responses = new ArrayList<>();
        stub().receiveMessage(request.build()).forEachRemaining(responses::add);
        assertThat(responses.get(0).getStatus().getCode())
                .as("%s", responses.get(0))
                .isEqualTo(Code.OK);
        return responses.get(1).getMessage();
    }

    void retryAfter(Message message, long delaySeconds) {
        ChangeInvisibleDurationRequest request = ChangeInvisibleDurationRequest.newBuilder()
                .setGroup(GROUP)
                .setTopic(TOPIC)
                .setReceiptHandle(message.getSystemProperties().getReceiptHandle())
                .setInvisibleDuration(seconds(delaySeconds))
                .build();
        assertThat(stub().changeInvisibleDuration(request).getStatus().getCode())
                .isEqualTo(Code.OK);
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}

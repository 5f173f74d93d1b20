package io.pharos.bench.queue;

import apache.rocketmq.v2.AckMessageRequest;
import apache.rocketmq.v2.AckMessageResponse;
import apache.rocketmq.v2.Broker;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Digest;
import apache.rocketmq.v2.DigestType;
import apache.rocketmq.v2.Encoding;
import apache.rocketmq.v2.Endpoints;
import apache.rocketmq.v2.HeartbeatRequest;
import apache.rocketmq.v2.HeartbeatResponse;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageQueue;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.Permission;
import apache.rocketmq.v2.QueryAssignmentRequest;
import apache.rocketmq.v2.QueryAssignmentResponse;
import apache.rocketmq.v2.QueryRouteRequest;
import apache.rocketmq.v2.QueryRouteResponse;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.ReceiveMessageResponse;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.Settings;
import apache.rocketmq.v2.Status;
import apache.rocketmq.v2.TelemetryCommand;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.pharos.bench.client.ProduceLoad;
import io.pharos.bench.process.LoadProcess;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32;

/**
 * A plain grpc-java server that stores nothing, and so shows the limit of a client. It delivers
 * one prepared message with a running number, and confirms any acknowledgement.
 */
final class CannedGrpcServer extends MessagingServiceGrpc.MessagingServiceImplBase {
    /** A constant, because the process with Apache's client has other copies of the API's classes, and cannot link this one. */
    static final String NAME = "io.pharos.bench.queue.CannedGrpcServer";

    private static final Status OK = Status.newBuilder().setCode(Code.OK).build();
    private static final AckMessageResponse ACKNOWLEDGED =
            AckMessageResponse.newBuilder().setStatus(OK).build();
    private static final int PUSH_BATCH_SIZE = 256;
    private static final long EMPTY_MILLIS = 50;

    // Used only by the event loop.
    private String topic = "";
    private int unacknowledged;
    private int next;
    private int backlog;

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());

    /** The argument is the port. */
    public static void main(String[] arguments) throws IOException {
        CannedGrpcServer service = new CannedGrpcServer();
        NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[0])))
                .channelType(NioServerSocketChannel.class)
                .bossEventLoopGroup(service.loop)
                .workerEventLoopGroup(service.loop)
                .flowControlWindow(4 << 20)
                .permitKeepAliveTime(1, TimeUnit.SECONDS)
                .directExecutor()
                .addService(service)
                .build()
                .start();
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                .lines()
                .forEach(line -> service.loop.execute(() -> service.command(line.split(" ", -1))));
        var unused = service.loop.shutdownGracefully();
    }

    /** A topic and a number start a backlog. Any line gets the number of unacknowledged messages as its response. */
    private void command(String[] words) {
        if (words.length > 1) {
            topic = words[0];
            next = 0;
            backlog = Integer.parseInt(words[1]);
            unacknowledged = backlog;
        }
        System.out.println(LoadProcess.DONE + unacknowledged);
    }

    private static <T> void respond(StreamObserver<T> call, T response) {
        call.onNext(response);
        call.onCompleted();
    }

    private static MessageQueue queue(Resource topic, Endpoints endpoints) {
        return MessageQueue.newBuilder()
                .setTopic(topic)
                .setPermission(Permission.READ_WRITE)
                .setBroker(Broker.newBuilder().setName("broker-a").setEndpoints(endpoints))
                .build();
    }

    @Override
    public void queryRoute(QueryRouteRequest request, StreamObserver<QueryRouteResponse> call) {
        respond(
                call,
                QueryRouteResponse.newBuilder()
                        .setStatus(OK)
                        .addMessageQueues(queue(request.getTopic(), request.getEndpoints()))
                        .build());
    }

    @Override
    public void queryAssignment(QueryAssignmentRequest request, StreamObserver<QueryAssignmentResponse> call) {
        QueryAssignmentResponse.Builder response =
                QueryAssignmentResponse.newBuilder().setStatus(OK);
        response.addAssignmentsBuilder().setMessageQueue(queue(request.getTopic(), request.getEndpoints()));
        respond(call, response.build());
    }

    @Override
    public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatResponse> call) {
        respond(call, HeartbeatResponse.newBuilder().setStatus(OK).build());
    }

    @Override
    public void ackMessage(AckMessageRequest request, StreamObserver<AckMessageResponse> call) {
        unacknowledged--;
        respond(call, ACKNOWLEDGED);
    }

    @Override
    public StreamObserver<TelemetryCommand> telemetry(StreamObserver<TelemetryCommand> call) {
        return new StreamObserver<>() {
            @Override
            public void onNext(TelemetryCommand command) {
                Settings.Builder settings = command.getSettings().toBuilder();
                settings.getSubscriptionBuilder()
                        .setReceiveBatchSize(PUSH_BATCH_SIZE)
                        .getLongPollingTimeoutBuilder()
                        .setSeconds(20);
                settings.getBackoffPolicyBuilder()
                        .setMaxAttempts(1)
                        .getCustomizedBackoffBuilder()
                        .addNextBuilder()
                        .setSeconds(1);
                call.onNext(TelemetryCommand.newBuilder()
                        .setStatus(OK)
                        .setSettings(settings)
                        .build());
            }

            @Override
            public void onError(Throwable failure) {
                // The client has gone.
            }

            @Override
            public void onCompleted() {
                call.onCompleted();
            }
        };
    }

    @Override
    public void receiveMessage(ReceiveMessageRequest request, StreamObserver<ReceiveMessageResponse> call) {
        ReceiveMessageResponse status =
                ReceiveMessageResponse.newBuilder().setStatus(OK).build();
        int left = request.getMessageQueue().getTopic().getName().equals(topic) ? backlog - next : 0;
        // A push consumer pauses for a second if a response fills its cache.
        int count = Math.min(left, request.getBatchSize() - (request.getAutoRenew() ? 1 : 0));
        if (count == 0) {
            var unused =
                    loop.schedule(() -> respond(call, status), left == 0 ? EMPTY_MILLIS : 1, TimeUnit.MILLISECONDS);
            return;
        }
        Message.Builder message =
                Message.newBuilder().setTopic(request.getMessageQueue().getTopic());
        Digest.Builder digest = message.getSystemPropertiesBuilder()
                .setMessageId("01" + "A".repeat(32))
                .setReceiptHandle("h".repeat(40))
                .setBodyEncoding(Encoding.IDENTITY)
                .setDeliveryAttempt(1)
                .getBodyDigestBuilder()
                .setType(DigestType.CRC32);
        for (int i = 0; i < count; i++) {
            byte[] body = ByteBuffer.allocate(ProduceLoad.LARGE.bodyBytes())
                    .putLong(next++)
                    .array();
            CRC32 crc = new CRC32();
            crc.update(body);
            digest.setChecksum(Long.toHexString(crc.getValue()).toUpperCase(Locale.ROOT));
            call.onNext(ReceiveMessageResponse.newBuilder()
                    .setMessage(message.setBody(UnsafeByteOperations.unsafeWrap(body)))
                    .build());
        }
        respond(call, status);
    }
}

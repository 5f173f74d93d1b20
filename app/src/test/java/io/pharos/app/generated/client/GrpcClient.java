package io.pharos.app.generated.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import apache.rocketmq.v2.AckMessageRequest;
import apache.rocketmq.v2.ChangeInvisibleDurationRequest;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.RecallMessageRequest;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.SendMessageResponse;
import apache.rocketmq.v2.Status;
import apache.rocketmq.v2.SystemProperties;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.pharos.app.generated.cluster.Cluster;
import io.pharos.app.generated.cluster.Patience;
import io.pharos.app.generated.cluster.Settings;
import io.pharos.app.generated.model.Deferred;
import io.pharos.app.generated.model.Delivery;
import io.pharos.app.generated.model.Message;
import io.pharos.app.generated.model.QueueRef;
import io.pharos.app.generated.model.Rule;
import io.pharos.app.generated.model.Send;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;

/** The calls of a gRPC application, each to the master of its queue. It connects again after {@link #close}. */
final class GrpcClient implements Producer, AutoCloseable {
    /** Starts the handle of each message that it has received. */
    static final String HANDLE = "grpc:";

    private static final String DATE = "20270101T000000Z";

    private final Cluster cluster;
    private final Function<String, List<QueueRef>> routes;
    private final Map<String, ManagedChannel> channels = new HashMap<>();

    GrpcClient(Cluster cluster, Function<String, List<QueueRef>> routes) {
        this.cluster = cluster;
        this.routes = routes;
    }

    private MessagingServiceGrpc.MessagingServiceBlockingStub stub(String broker) {
        ManagedChannel channel = channels.computeIfAbsent(
                broker,
                name -> NettyChannelBuilder.forAddress(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), cluster.grpcPort(name)))
                        .usePlaintext()
                        .directExecutor()
                        .intercept(MetadataUtils.newAttachHeadersInterceptor(headers()))
                        .build());
        return MessagingServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(Patience.LONG.toSeconds(), TimeUnit.SECONDS);
    }

    private Metadata headers() {
        Map<String, String> values = new HashMap<>(Map.of("x-mq-client-id", "generated"));
        if (cluster.credential() != null) {
            String signature = Hashing.hmacSha1(Settings.ADMIN_SECRET.getBytes(UTF_8))
                    .hashString(DATE, UTF_8)
                    .toString();
            values.put("x-mq-date-time", DATE);
            values.put(
                    "authorization",
                    "MQv2-HMAC-SHA1 Credential=" + cluster.credential().accessKey()
                            + ", SignedHeaders=x-mq-date-time, Signature=" + signature);
        }
        Metadata headers = new Metadata();
        values.forEach((name, value) -> headers.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value));
        return headers;
    }

    private static Resource resource(String name) {
        return Resource.newBuilder().setName(name).build();
    }

    private static com.google.protobuf.Duration minutes(int count) {
        return com.google.protobuf.Duration.newBuilder().setSeconds(60L * count).build();
    }

    /** Returns whether a call has succeeded. It may have failed only with one of these codes. */
    private static boolean succeeded(Status status, Code... refusals) {
        Rule.REQUEST.check(
                status.getCode() == Code.OK || List.of(refusals).contains(status.getCode()),
                () -> "the call got " + status.getCode() + ": " + status.getMessage());
        return status.getCode() == Code.OK;
    }

    /** Sends one message at once. A message group chooses its queue, by the formula of Apache RocketMQ's proxy. */
    @Override
    public Send.Receipt send(Send send, long now) {
        Message content = send.messages().get(0);
        List<QueueRef> route = routes.apply(send.queue().topic());
        String messageGroup = IntStream.iterate(0, key -> key + 1)
                .mapToObj(Integer::toString)
                .filter(key -> route.get(Hashing.consistentHash(key.hashCode(), route.size()))
                        .equals(send.queue()))
                .findFirst()
                .orElseThrow();
        SendMessageRequest.Builder request = SendMessageRequest.newBuilder();
        request.addMessagesBuilder()
                .setTopic(resource(send.queue().topic()))
                .setBody(ByteString.copyFrom(Messages.bodyOf(content)))
                .getSystemPropertiesBuilder()
                .setMessageId(Messages.idOf(content))
                .addKeys(Messages.keyOf(content))
                .setTag(Messages.tagOf(content))
                .setMessageGroup(messageGroup);
        SendMessageResponse response = stub(send.queue().broker()).sendMessage(request.build());
        succeeded(response.getStatus());
        long offset = response.getEntries(0).getOffset();
        return new Send.Receipt(HANDLE + offset, send.queue().id(), offset, null);
    }

    @Override
    public boolean recall(Deferred timer) {
        QueueRef queue = timer.send().queue();
        RecallMessageRequest request = RecallMessageRequest.newBuilder()
                .setTopic(resource(queue.topic()))
                .setRecallHandle(timer.receipt().recallHandle())
                .build();
        return succeeded(stub(queue.broker()).recallMessage(request).getStatus(), Code.BAD_REQUEST);
    }

    Popper popper(String group, String topic, String broker) {
        return new Popper() {
            @Override
            public List<Delivery> pop(int queueId, int max, int invisibleMinutes) {
                ReceiveMessageRequest.Builder request = ReceiveMessageRequest.newBuilder()
                        .setGroup(resource(group))
                        .setBatchSize(max)
                        .setInvisibleDuration(minutes(invisibleMinutes))
                        .setLongPollingTimeout(minutes(0));
                request.getMessageQueueBuilder().setTopic(resource(topic));
                List<Delivery> deliveries = new ArrayList<>();
                stub(broker).receiveMessage(request.build()).forEachRemaining(response -> {
                    if (response.hasStatus()) {
                        succeeded(response.getStatus(), Code.MESSAGE_NOT_FOUND);
                    } else if (response.hasMessage()) {
                        SystemProperties system = response.getMessage().getSystemProperties();
                        deliveries.add(new Delivery(
                                Messages.parse(response.getMessage().getBody().toByteArray()),
                                new QueueRef(topic, broker, system.getQueueId()),
                                system.getQueueOffset(),
                                system.getDeliveryAttempt() - 1,
                                HANDLE + system.getReceiptHandle()));
                    }
                });
                return Popper.sorted(deliveries);
            }

            @Override
            public boolean acknowledge(Delivery delivery) {
                AckMessageRequest.Builder request =
                        AckMessageRequest.newBuilder().setGroup(resource(group)).setTopic(resource(topic));
                request.addEntriesBuilder().setReceiptHandle(delivery.handle().substring(HANDLE.length()));
                return succeeded(stub(broker).ackMessage(request.build()).getStatus(), Code.INVALID_RECEIPT_HANDLE);
            }

            @Override
            public boolean changeInvisibleTime(Delivery delivery, int minutes, boolean suspend) {
                ChangeInvisibleDurationRequest request = ChangeInvisibleDurationRequest.newBuilder()
                        .setGroup(resource(group))
                        .setTopic(resource(topic))
                        .setReceiptHandle(delivery.handle().substring(HANDLE.length()))
                        .setInvisibleDuration(minutes(minutes))
                        .setSuspend(suspend)
                        .build();
                return succeeded(
                        stub(broker).changeInvisibleDuration(request).getStatus(), Code.INVALID_RECEIPT_HANDLE);
            }
        };
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
        channels.clear();
    }
}

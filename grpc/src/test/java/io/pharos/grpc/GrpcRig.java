package io.pharos.grpc;

import static io.pharos.testcluster.Settings.ofPairs;
import static org.assertj.core.api.Assertions.assertThat;

import apache.rocketmq.v2.AckMessageRequest;
import apache.rocketmq.v2.AckMessageResponse;
import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.EndTransactionRequest;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageQueue;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.ReceiveMessageResponse;
import apache.rocketmq.v2.RecoverOrphanedTransactionCommand;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.Settings;
import apache.rocketmq.v2.Status;
import apache.rocketmq.v2.Subscription;
import apache.rocketmq.v2.SubscriptionEntry;
import apache.rocketmq.v2.SystemProperties;
import apache.rocketmq.v2.TelemetryCommand;
import apache.rocketmq.v2.TransactionResolution;
import apache.rocketmq.v2.TransactionSource;
import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.pharos.base.Clock;
import io.pharos.broker.Broker;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.frontend.bridge.BrokerCore;
import io.pharos.protocol.broker.CreateGroup;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.testcluster.BrokerNode;
import io.pharos.testcluster.RawClient;
import io.pharos.testcluster.TestCluster;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A broker with gRPC, and clients that use the API directly. */
final class GrpcRig implements AutoCloseable {
    static final Resource TOPIC = resource("Orders");
    static final Resource GROUP = resource("workers");

    final Broker broker;
    final int port;

    private final RawClient remoting = new RawClient();
    private final List<ManagedChannel> channels = new ArrayList<>();

    /** The settings are keys and values in turn. */
    GrpcRig(Path directory, Clock clock, String... settings) throws Exception {
        this(directory, clock, Runtime.getRuntime().maxMemory(), settings);
    }

    /** The limits of gRPC derive from {@code heapBytes}. */
    GrpcRig(Path directory, Clock clock, long heapBytes, String... settings) throws Exception {
        this(directory, clock, core -> core, heapBytes, settings);
    }

    /** The front end sees the broker through {@code view}. */
    GrpcRig(Path directory, Clock clock, UnaryOperator<BrokerCore> view, long heapBytes, String... settings)
            throws Exception {
        this(TestCluster.loneBroker(directory), clock, view, heapBytes, settings);
    }

    GrpcRig(BrokerNode node, Clock clock, UnaryOperator<BrokerCore> view, long heapBytes, String... settings)
            throws Exception {
        node.set("metricsPort=0", "mappedFileSizeCommitLog=33554432");
        node.setClock(clock);
        broker = node.launch(ofPairs(settings));
        port = TestPorts.reserve();
        GrpcPort.open(view.apply(broker.core()), port, new MemoryBudget(heapBytes));
        if (!node.settings().containsKey("brokerId") && !node.settings().containsKey("authenticationEnabled")) {
            createTopic(TOPIC.getName(), Map.of());
        }
    }

    /** Adds the setting that makes new topics batch topics. */
    static String[] withBatchTopics(String... settings) {
        return Stream.concat(Stream.of(settings), Stream.of("defaultTopicQueueType", "BatchCQ"))
                .toArray(String[]::new);
    }

    static Resource resource(String name) {
        return Resource.newBuilder().setName(name).build();
    }

    void createTopic(String name, Map<String, String> attributes) {
        Command created = remoting(
                new CreateTopic(new TopicConfig(name, 2, 2, 6, 0, false, "SINGLE_TAG", attributes), "TBW102", null));
        assertThat(created.code()).as(created.remark()).isZero();
    }

    void createGroup(String json) {
        Command created = remoting(new CreateGroup(GroupConfig.decode(StandardCharsets.UTF_8.encode(json))));
        assertThat(created.code()).as(created.remark()).isZero();
    }

    Command remoting(Request request) {
        return remoting(broker.address(), request);
    }

    Command remoting(String address, Request request) {
        return remoting.call(address, request).join();
    }

    String metrics() throws IOException {
        try (InputStream page = URI.create(broker.metricsUrl().orElseThrow() + "/metrics")
                .toURL()
                .openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** The sum of a metric's series. */
    long metric(String name) {
        try {
            return metrics()
                    .lines()
                    .filter(line -> line.startsWith(name + "{") || line.startsWith(name + " "))
                    .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                    .sum();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    static Exchange<TelemetryCommand, TelemetryCommand> telemetry(Channel channel) {
        return new Exchange<>(channel, MessagingServiceGrpc.getTelemetryMethod()).start(100);
    }

    static TelemetryCommand.Builder producerSettings() {
        TelemetryCommand.Builder command = TelemetryCommand.newBuilder();
        command.getSettingsBuilder()
                .setClientType(ClientType.PRODUCER)
                .getPublishingBuilder()
                .addTopics(TOPIC);
        return command;
    }

    static Message.Builder halfMessage(String body) {
        Message.Builder half = message(body);
        half.getSystemPropertiesBuilder().setMessageType(MessageType.TRANSACTION);
        return half;
    }

    /** Responds to a transaction check. */
    static Status commit(Channel channel, TelemetryCommand check) {
        RecoverOrphanedTransactionCommand orphan = check.getRecoverOrphanedTransactionCommand();
        return stub(channel)
                .endTransaction(EndTransactionRequest.newBuilder()
                        .setTopic(TOPIC)
                        .setMessageId(orphan.getMessage().getSystemProperties().getMessageId())
                        .setTransactionId(orphan.getTransactionId())
                        .setResolution(TransactionResolution.COMMIT)
                        .setSource(TransactionSource.SOURCE_SERVER_CHECK)
                        .build())
                .getStatus();
    }

    static void assertStatus(Status status, Code code, String cause) {
        assertThat(status.getCode()).as(status.getMessage()).isEqualTo(code);
        assertThat(status.getMessage()).contains(cause);
    }

    /** The system's clock, which a test can move forward. */
    static final class SkippingClock implements Clock {
        final AtomicLong skippedMillis = new AtomicLong();

        void skip(long millis) {
            skippedMillis.addAndGet(millis);
        }

        @Override
        public long wallMillis() {
            return Clock.system().wallMillis() + skippedMillis.get();
        }

        @Override
        public long monotonicNanos() {
            return Clock.system().monotonicNanos() + skippedMillis.get() * 1_000_000;
        }
    }

    NettyChannelBuilder channelBuilder() {
        return NettyChannelBuilder.forAddress("127.0.0.1", port).maxInboundMessageSize(Integer.MAX_VALUE);
    }

    /** A new plain connection. Further headers are names and values in turn. */
    Channel connect(String clientId, String... headers) {
        return connect(channelBuilder().usePlaintext(), clientId, headers);
    }

    Channel connect(NettyChannelBuilder builder, String clientId, String... headers) {
        ManagedChannel channel = builder.build();
        channels.add(channel);
        return withHeaders(channel, clientId, headers);
    }

    Channel connectWithoutHeaders() {
        ManagedChannel channel = channelBuilder().usePlaintext().build();
        channels.add(channel);
        return channel;
    }

    static Channel withHeaders(Channel channel, String clientId, String... headers) {
        Metadata metadata = new Metadata();
        metadata.put(Metadata.Key.of("x-mq-client-id", Metadata.ASCII_STRING_MARSHALLER), clientId);
        for (int i = 0; i < headers.length; i += 2) {
            metadata.put(Metadata.Key.of(headers[i], Metadata.ASCII_STRING_MARSHALLER), headers[i + 1]);
        }
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(metadata));
    }

    static MessagingServiceGrpc.MessagingServiceBlockingStub stub(Channel channel) {
        return MessagingServiceGrpc.newBlockingStub(channel).withDeadlineAfter(2, TimeUnit.MINUTES);
    }

    static Message.Builder message(String body) {
        return Message.newBuilder()
                .setTopic(TOPIC)
                .setBody(ByteString.copyFromUtf8(body))
                .setSystemProperties(SystemProperties.newBuilder()
                        .setMessageId(UUID.randomUUID().toString()));
    }

    static Status send(Channel channel, Message.Builder message) {
        return stub(channel)
                .sendMessage(
                        SendMessageRequest.newBuilder().addMessages(message).build())
                .getStatus();
    }

    static ReceiveMessageRequest.Builder receiveRequest(long invisibleMillis, long waitMillis) {
        return ReceiveMessageRequest.newBuilder()
                .setGroup(GROUP)
                .setMessageQueue(MessageQueue.newBuilder().setTopic(TOPIC))
                .setBatchSize(100)
                .setInvisibleDuration(Resources.duration(invisibleMillis))
                .setLongPollingTimeout(Resources.duration(waitMillis));
    }

    /** The outcome of a receive call. */
    record Received(Status status, List<Message> messages) {
        List<String> bodies() {
            return messages.stream()
                    .map(message -> message.getBody().toStringUtf8())
                    .toList();
        }

        String handle() {
            return messages.get(0).getSystemProperties().getReceiptHandle();
        }
    }

    static Received receive(Channel channel, ReceiveMessageRequest.Builder request) {
        List<ReceiveMessageResponse> all = new ArrayList<>();
        stub(channel).receiveMessage(request.build()).forEachRemaining(all::add);
        return new Received(
                all.get(0).getStatus(),
                all.stream()
                        .filter(ReceiveMessageResponse::hasMessage)
                        .map(ReceiveMessageResponse::getMessage)
                        .toList());
    }

    static AckMessageResponse ack(Channel channel, String... handles) {
        AckMessageRequest.Builder request =
                AckMessageRequest.newBuilder().setGroup(GROUP).setTopic(TOPIC);
        Stream.of(handles).forEach(handle -> request.addEntriesBuilder().setReceiptHandle(handle));
        return stub(channel).ackMessage(request.build());
    }

    static TelemetryCommand settings(ClientType type) {
        return TelemetryCommand.newBuilder()
                .setSettings(Settings.newBuilder()
                        .setClientType(type)
                        .setSubscription(Subscription.newBuilder()
                                .setGroup(GROUP)
                                .addSubscriptions(SubscriptionEntry.newBuilder().setTopic(TOPIC))))
                .build();
    }

    /** A call that reads only what it is told to request. */
    static final class Exchange<Q, R> extends ClientCall.Listener<R> {
        final ClientCall<Q, R> call;
        final BlockingQueue<R> responses = new LinkedBlockingQueue<>();
        final CompletableFuture<io.grpc.Status> ended = new CompletableFuture<>();

        Exchange(Channel channel, io.grpc.MethodDescriptor<Q, R> method) {
            call = channel.newCall(method, CallOptions.DEFAULT);
        }

        Exchange<Q, R> start(int requested) {
            call.start(this, new Metadata());
            call.request(requested);
            return this;
        }

        R next() throws InterruptedException {
            return Objects.requireNonNull(responses.poll(2, TimeUnit.MINUTES));
        }

        @Override
        public void onMessage(R response) {
            responses.add(response);
        }

        @Override
        public void onClose(io.grpc.Status status, Metadata trailers) {
            ended.complete(status);
        }
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        broker.close();
        remoting.close();
    }
}

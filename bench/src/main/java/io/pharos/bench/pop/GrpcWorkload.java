package io.pharos.bench.pop;

import apache.rocketmq.v2.AckMessageRequest;
import apache.rocketmq.v2.AckMessageResponse;
import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.FilterType;
import apache.rocketmq.v2.HeartbeatRequest;
import apache.rocketmq.v2.HeartbeatResponse;
import apache.rocketmq.v2.LiteSubscriptionAction;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.ReceiveMessageResponse;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.SendMessageResponse;
import apache.rocketmq.v2.Status;
import apache.rocketmq.v2.SyncLiteSubscriptionRequest;
import apache.rocketmq.v2.SyncLiteSubscriptionResponse;
import apache.rocketmq.v2.TelemetryCommand;
import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.ManagedChannel;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.pharos.bench.process.Machine;
import io.pharos.bench.process.ProcessCost;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;

/** Sends 1 KiB messages over gRPC, receives them with long polls, checks them, and acknowledges each. */
final class GrpcWorkload implements Closeable {
    static final String TOPIC = "Grpc";
    static final String GROUP = "grpc";
    static final GrpcHeaders.User USER = new GrpcHeaders.User("team", "team-secret");

    private static final int NAMES_PER_CLIENT = 1_000;
    private static final int RECEIVERS = 4;
    private static final int SECURED_CONNECTIONS = 4;
    private static final int MAX_UNFINISHED = 500;
    private static final int BODY_BYTES = 1_024;
    private static final int HEARTBEAT_SECONDS = 10;

    /** Not measured. A server that was suspended catches up with its timers meanwhile. */
    private static final int LEAD_IN_SECONDS = 2;

    /** A body is the time at which its send was due, and then these bytes. */
    private static final ByteString PAYLOAD = randomBytes(BODY_BYTES - Long.BYTES);

    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("generator", true), NioIoHandler.newFactory());
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final List<MessagingServiceGrpc.MessagingServiceStub> clients = new ArrayList<>();
    private final boolean secured;

    /** How many lite topics the messages are spread over; 0 for an ordinary topic. */
    private final int names;

    private final Resource topic;
    private final Resource group;
    private final List<Long> serverPids;
    private final Recorder latencies = new Recorder(3);
    private final Semaphore window = new Semaphore(MAX_UNFINISHED);
    private final Set<String> undelivered = ConcurrentHashMap.newKeySet();
    private final AtomicLong messageIds = new AtomicLong();
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();
    private volatile String lastFailure = "";
    private volatile boolean running = true;

    /** Whether each finished message is replaced by a new one at once. */
    private volatile boolean closedLoop;

    /** {@code secured} selects four TLS connections and signed calls, instead of one plain connection. */
    GrpcWorkload(int port, List<Long> serverPids, int names, boolean secured) throws IOException {
        this.names = names;
        this.secured = secured;
        topic = Resource.newBuilder()
                .setName(names == 0 ? TOPIC : LiteWorkloads.TOPIC)
                .build();
        group = Resource.newBuilder()
                .setName(names == 0 ? GROUP : LiteWorkloads.GROUP)
                .build();
        this.serverPids = serverPids;
        for (int i = 0; i < (secured ? SECURED_CONNECTIONS : 1); i++) {
            channels.add(connect(port));
            clients.add(client(channels.get(i), "client" + i, secured ? USER : null));
        }
    }

    private static ByteString randomBytes(int count) {
        byte[] bytes = new byte[count];
        ThreadLocalRandom.current().nextBytes(bytes);
        return ByteString.copyFrom(bytes);
    }

    private ManagedChannel connect(int port) throws IOException {
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress("127.0.0.1", port)
                .eventLoopGroup(loop)
                .channelType(NioSocketChannel.class)
                .disableRetry()
                .directExecutor();
        if (!secured) {
            return builder.usePlaintext().build();
        }
        // Both servers generate a self-signed certificate.
        return builder.sslContext(GrpcSslContexts.forClient()
                        .trustManager(InsecureTrustManagerFactory.INSTANCE)
                        .build())
                .build();
    }

    private static MessagingServiceGrpc.MessagingServiceStub client(
            ManagedChannel channel, String id, GrpcHeaders.@Nullable User user) {
        return MessagingServiceGrpc.newStub(channel).withInterceptors(new GrpcHeaders(id, user));
    }

    /** Returns when a server responds to a call. */
    static void awaitResponse(int port) throws IOException {
        try (GrpcWorkload workload = new GrpcWorkload(port, List.of(), 0, false)) {
            var unused = MessagingServiceGrpc.newBlockingStub(workload.channels.get(0))
                    .heartbeat(HeartbeatRequest.getDefaultInstance());
        }
    }

    /** Starts the consumers. */
    void start() throws IOException {
        if (secured) {
            requireRefusal(new GrpcHeaders.User(USER.name(), "wrong"), TOPIC);
            requireRefusal(USER, "TBW102");
        }
        if (names == 0) {
            clients.forEach(client -> sendSettings(client, ClientType.SIMPLE_CONSUMER));
            IntStream.range(0, RECEIVERS).forEach(receiver -> receive(clients.get(receiver % clients.size())));
        }
        for (int first = 0; first < names; first += NAMES_PER_CLIENT) {
            startLiteConsumer(first, Math.min(names, first + NAMES_PER_CLIENT));
        }
    }

    /** Alternates between full speed and a rate, because a JVM compiles again when the load takes other branches. */
    void warmUp(int seconds, int rate) throws IOException {
        for (int pass = 0; pass < 2; pass++) {
            saturateFor(seconds / 3);
            sendFor(seconds / 6, rate);
        }
    }

    /** Proves that the server checks signatures and rights. */
    private void requireRefusal(GrpcHeaders.User user, String topicName) throws IOException {
        Message.Builder message = message(0).setTopic(Resource.newBuilder().setName(topicName));
        Status status = MessagingServiceGrpc.newBlockingStub(channels.get(0))
                .withInterceptors(new GrpcHeaders("refused", user))
                .sendMessage(
                        SendMessageRequest.newBuilder().addMessages(message).build())
                .getStatus();
        if (status.getCode() != Code.UNAUTHORIZED && status.getCode() != Code.FORBIDDEN) {
            throw new IOException("access control did not refuse a send to " + topicName + ": " + status);
        }
    }

    /** Measures CPU and latency at a fixed rate. */
    Map<String, Double> atRate(int rate, int seconds) throws IOException {
        sendFor(LEAD_IN_SECONDS, rate);
        Map<String, Double> figures = measure(() -> sendFor(seconds, rate));
        figures.remove("messages/s");
        Histogram measured = latencies.getIntervalHistogram();
        figures.put("p50 ms", measured.getValueAtPercentile(50) / 1e6);
        figures.put("p99 ms", measured.getValueAtPercentile(99) / 1e6);
        return figures;
    }

    /** Measures CPU and rate with a fixed number of messages between send and acknowledgement. */
    Map<String, Double> saturated(int seconds) throws IOException {
        saturateFor(LEAD_IN_SECONDS);
        return measure(() -> saturateFor(seconds));
    }

    private interface Load {
        void run() throws IOException;
    }

    private Map<String, Double> measure(Load load) throws IOException {
        latencies.reset();
        failures.set(0);
        acknowledged.set(0);
        long ownPid = ProcessHandle.current().pid();
        ProcessCost ownBefore = ProcessCost.of(ownPid);
        List<ProcessCost> before = serverPids.stream().map(ProcessCost::of).toList();
        long began = System.nanoTime();
        load.run();
        double elapsedNanos = (double) (System.nanoTime() - began);
        List<ProcessCost.Spent> spent = IntStream.range(0, before.size())
                .mapToObj(i -> ProcessCost.of(serverPids.get(i)).since(before.get(i)))
                .toList();
        long count = acknowledged.get();
        if (failures.get() > 0) {
            throw new IOException(failures + " calls failed and " + count + " messages arrived: " + lastFailure);
        }
        return new HashMap<>(Map.of(
                "messages/s",
                count * 1e9 / elapsedNanos,
                "server CPU us/message",
                spent.stream().mapToLong(ProcessCost.Spent::workNanos).sum() / 1e3 / count,
                "server JIT, % of a core",
                spent.stream().mapToLong(ProcessCost.Spent::compilerNanos).sum() * 100 / elapsedNanos,
                "generator CPU us/message",
                ProcessCost.of(ownPid).since(ownBefore).workNanos() / 1e3 / count));
    }

    @Override
    public void close() {
        running = false;
        channels.forEach(ManagedChannel::shutdownNow);
        var unused = loop.shutdownGracefully();
    }

    /** A push consumer, because Apache RocketMQ 5.5.0 serves no other. It renews its names as the SDKs do. */
    private void startLiteConsumer(int first, int end) throws IOException {
        MessagingServiceGrpc.MessagingServiceStub consumer = client(channels.get(0), "bench" + first, null);
        sendSettings(consumer, ClientType.LITE_PUSH_CONSUMER);
        SyncLiteSubscriptionRequest request = SyncLiteSubscriptionRequest.newBuilder()
                .setAction(LiteSubscriptionAction.COMPLETE_ADD)
                .setTopic(topic)
                .setGroup(group)
                .addAllLiteTopicSet(IntStream.range(first, end)
                        .mapToObj(LiteWorkloads::name)
                        .toList())
                .build();
        CompletableFuture<SyncLiteSubscriptionResponse> reply = new CompletableFuture<>();
        consumer.syncLiteSubscription(request, observer(reply::complete, () -> reply.cancel(false)));
        if (reply.join().getStatus().getCode() != Code.OK) {
            throw new IOException("the subscription failed: " + reply.join().getStatus());
        }
        renewLater(consumer, request);
        receive(consumer);
    }

    private void renewLater(MessagingServiceGrpc.MessagingServiceStub consumer, SyncLiteSubscriptionRequest request) {
        CompletableFuture.delayedExecutor(30, TimeUnit.SECONDS).execute(() -> {
            if (running) {
                consumer.syncLiteSubscription(request, observer(response -> {}, () -> renewLater(consumer, request)));
            }
        });
    }

    private void sendSettings(MessagingServiceGrpc.MessagingServiceStub consumer, ClientType type) {
        TelemetryCommand.Builder command = TelemetryCommand.newBuilder();
        command.getSettingsBuilder()
                .setClientType(type)
                .getSubscriptionBuilder()
                .setGroup(group);
        if (names > 0) {
            command.getSettingsBuilder()
                    .getSubscriptionBuilder()
                    .addSubscriptionsBuilder()
                    .setTopic(topic)
                    .getExpressionBuilder()
                    .setType(FilterType.TAG)
                    .setExpression("*");
        }
        CompletableFuture<TelemetryCommand> reply = new CompletableFuture<>();
        consumer.telemetry(observer(reply::complete, () -> reply.cancel(false))).onNext(command.build());
        reply.join();
        // Apache RocketMQ forgets the settings of a client that sends no heartbeat for two minutes.
        HeartbeatRequest heartbeat = HeartbeatRequest.newBuilder()
                .setGroup(group)
                .setClientType(type)
                .build();
        var unused = loop.scheduleWithFixedDelay(
                () -> consumer.heartbeat(
                        heartbeat,
                        observer(
                                (HeartbeatResponse response) -> {
                                    if (response.getStatus().getCode() != Code.OK) {
                                        failed(response.getStatus().getMessage());
                                    }
                                },
                                () -> {})),
                0,
                HEARTBEAT_SECONDS,
                TimeUnit.SECONDS);
    }

    /** Returns once all messages are acknowledged. Latency counts from the time at which a send was due. */
    private void sendFor(int seconds, int rate) throws IOException {
        long began = System.nanoTime();
        for (long sent = 0; System.nanoTime() - began < TimeUnit.SECONDS.toNanos(seconds); sent++) {
            long due = began + sent * 1_000_000_000L / rate;
            while (due > System.nanoTime()) {
                LockSupport.parkNanos(due - System.nanoTime());
            }
            acquire(1);
            send(due);
        }
        drain();
    }

    /** Returns once all messages are acknowledged. */
    void saturateFor(int seconds) throws IOException {
        acquire(MAX_UNFINISHED);
        closedLoop = true;
        IntStream.range(0, MAX_UNFINISHED).forEach(slot -> send(System.nanoTime()));
        Machine.pause(Duration.ofSeconds(seconds));
        closedLoop = false;
        drain();
    }

    private void drain() throws IOException {
        acquire(MAX_UNFINISHED);
        window.release(MAX_UNFINISHED);
    }

    private void acquire(int permits) throws IOException {
        if (!Uninterruptibles.tryAcquireUninterruptibly(window, permits, Duration.ofMinutes(1))) {
            throw new IOException(
                    "messages are not acknowledged, and " + undelivered.size() + " did not arrive: " + lastFailure);
        }
    }

    private void finished() {
        if (closedLoop && running) {
            send(System.nanoTime());
        } else {
            window.release();
        }
    }

    private Message.Builder message(long dueNanos) {
        ByteBuffer body = ByteBuffer.allocate(BODY_BYTES).putLong(dueNanos);
        PAYLOAD.copyTo(body);
        Message.Builder message =
                Message.newBuilder().setTopic(topic).setBody(UnsafeByteOperations.unsafeWrap(body.array()));
        message.getSystemPropertiesBuilder()
                .setMessageType(MessageType.NORMAL)
                .setMessageId(HexFormat.of().toHexDigits(messageIds.incrementAndGet()));
        if (names > 0) {
            message.getSystemPropertiesBuilder()
                    .setMessageType(MessageType.LITE)
                    .setLiteTopic(LiteWorkloads.name(ThreadLocalRandom.current().nextInt(names)));
        }
        return message;
    }

    private void send(long dueNanos) {
        SendMessageRequest request =
                SendMessageRequest.newBuilder().addMessages(message(dueNanos)).build();
        String id = request.getMessages(0).getSystemProperties().getMessageId();
        undelivered.add(id);
        clients.get(ThreadLocalRandom.current().nextInt(clients.size()))
                .sendMessage(
                        request,
                        observer(
                                (SendMessageResponse response) -> {
                                    if (response.getStatus().getCode() != Code.OK) {
                                        failed(response.getStatus().getMessage());
                                        if (undelivered.remove(id)) {
                                            finished();
                                        }
                                    }
                                },
                                () -> {}));
    }

    private void receive(MessagingServiceGrpc.MessagingServiceStub consumer) {
        ReceiveMessageRequest.Builder request = ReceiveMessageRequest.newBuilder()
                .setGroup(group)
                .setBatchSize(32)
                .setAutoRenew(names > 0);
        request.getMessageQueueBuilder().setTopic(topic).getBrokerBuilder().setName("broker-a");
        request.getFilterExpressionBuilder().setType(FilterType.TAG).setExpression("*");
        request.getInvisibleDurationBuilder().setSeconds(600);
        request.getLongPollingTimeoutBuilder().setSeconds(10);
        if (running) {
            // The deadline outlasts the time for which the server is suspended.
            consumer.withDeadlineAfter(5, TimeUnit.MINUTES)
                    .receiveMessage(
                            request.build(),
                            observer(response -> received(consumer, response), () -> receive(consumer)));
        }
    }

    private void received(MessagingServiceGrpc.MessagingServiceStub consumer, ReceiveMessageResponse response) {
        if (!response.hasMessage()) {
            if (response.hasStatus() && response.getStatus().getCode() != Code.OK) {
                lastFailure = response.getStatus().getMessage();
            }
            return;
        }
        Message message = response.getMessage();
        if (!undelivered.remove(message.getSystemProperties().getMessageId())) {
            failed("a message was delivered twice, or after its send had failed");
            return;
        }
        if (!message.getBody().substring(Long.BYTES).equals(PAYLOAD)) {
            failed("a message arrived with another body");
        }
        latencies.recordValue(
                System.nanoTime() - message.getBody().asReadOnlyByteBuffer().getLong());
        AckMessageRequest.Builder ack =
                AckMessageRequest.newBuilder().setGroup(group).setTopic(topic);
        ack.addEntriesBuilder()
                .setMessageId(message.getSystemProperties().getMessageId())
                .setReceiptHandle(message.getSystemProperties().getReceiptHandle());
        if (names > 0) {
            ack.getEntriesBuilder(0).setLiteTopic(message.getSystemProperties().getLiteTopic());
        }
        consumer.ackMessage(
                ack.build(),
                observer(
                        (AckMessageResponse result) -> {
                            if (result.getStatus().getCode() == Code.OK) {
                                acknowledged.incrementAndGet();
                            } else {
                                failed(result.getStatus().getMessage());
                            }
                        },
                        this::finished));
    }

    private void failed(String why) {
        lastFailure = why;
        failures.incrementAndGet();
    }

    private <T> StreamObserver<T> observer(Consumer<T> next, Runnable end) {
        return new StreamObserver<>() {
            @Override
            public void onNext(T value) {
                next.accept(value);
            }

            @Override
            public void onError(Throwable failure) {
                failed(failure.toString());
                end.run();
            }

            @Override
            public void onCompleted() {
                end.run();
            }
        };
    }
}

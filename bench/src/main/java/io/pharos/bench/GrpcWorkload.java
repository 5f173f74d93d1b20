package io.pharos.bench;

import apache.rocketmq.v2.AckMessageRequest;
import apache.rocketmq.v2.AckMessageResponse;
import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.FilterType;
import apache.rocketmq.v2.HeartbeatRequest;
import apache.rocketmq.v2.LiteSubscriptionAction;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.ReceiveMessageResponse;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.SendMessageResponse;
import apache.rocketmq.v2.SyncLiteSubscriptionRequest;
import apache.rocketmq.v2.SyncLiteSubscriptionResponse;
import apache.rocketmq.v2.TelemetryCommand;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/** Sends 1 KiB messages at a fixed rate over gRPC, receives them with long polls, and acknowledges each. */
final class GrpcWorkload {
    static final String TOPIC = "Grpc";

    private static final int NAMES_PER_CLIENT = 1_000;
    private static final int RECEIVERS = 4;
    private static final int MAX_UNFINISHED = 500;
    private static final int BODY_BYTES = 1_024;

    private final ManagedChannel channel;
    private final MessagingServiceGrpc.MessagingServiceStub api;

    /** How many lite topics the messages are spread over; 0 for an ordinary topic. */
    private final int names;

    private final Resource topic;
    private final Resource group;
    private final List<Long> serverPids;
    private final Recorder latencies = new Recorder(3);
    private final Semaphore window = new Semaphore(MAX_UNFINISHED);
    private final AtomicLong failures = new AtomicLong();
    private volatile String lastFailure = "";
    private volatile boolean running = true;

    GrpcWorkload(int port, List<Long> serverPids, int names) {
        this.names = names;
        topic = Resource.newBuilder()
                .setName(names == 0 ? TOPIC : LiteWorkloads.TOPIC)
                .build();
        group = Resource.newBuilder()
                .setName(names == 0 ? "grpc" : LiteWorkloads.GROUP)
                .build();
        this.serverPids = serverPids;
        channel = NettyChannelBuilder.forAddress("127.0.0.1", port)
                .usePlaintext()
                .directExecutor()
                .build();
        api = client("bench");
    }

    private MessagingServiceGrpc.MessagingServiceStub client(String id) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("x-mq-client-id", Metadata.ASCII_STRING_MARSHALLER), id);
        headers.put(Metadata.Key.of("x-mq-language", Metadata.ASCII_STRING_MARSHALLER), "JAVA");
        headers.put(Metadata.Key.of("x-mq-client-version", Metadata.ASCII_STRING_MARSHALLER), "5.2.2");
        return MessagingServiceGrpc.newStub(channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /** Returns when a server responds to a call. */
    static void awaitResponse(int port) {
        ManagedChannel channel = new GrpcWorkload(port, List.of(), 0).channel;
        var unused = MessagingServiceGrpc.newBlockingStub(channel).heartbeat(HeartbeatRequest.getDefaultInstance());
        channel.shutdownNow();
    }

    Map<String, Double> run(int rate, int warmUpSeconds, int seconds) throws IOException {
        try {
            if (names == 0) {
                sendSettings(api, ClientType.SIMPLE_CONSUMER);
                IntStream.range(0, RECEIVERS).forEach(receiver -> receive(api));
            }
            for (int first = 0; first < names; first += NAMES_PER_CLIENT) {
                startLiteConsumer(first, Math.min(names, first + NAMES_PER_CLIENT));
            }
            // As fast as the server allows, so that its code is compiled, and then at the rate.
            sendFor(warmUpSeconds - 2, Integer.MAX_VALUE);
            long began = System.nanoTime();
            double fastest = names == 0 ? 0 : sendFor(seconds, Integer.MAX_VALUE) * 1e9 / (System.nanoTime() - began);
            sendFor(2, rate);
            latencies.reset();
            failures.set(0);
            List<ProcessCost> before = serverPids.stream().map(ProcessCost::of).toList();
            long sent = sendFor(seconds, rate);
            long cpuNanos = IntStream.range(0, before.size())
                    .mapToLong(i -> ProcessCost.of(serverPids.get(i))
                            .since(before.get(i))
                            .workNanos())
                    .sum();
            Histogram measured = latencies.getIntervalHistogram();
            if (failures.get() > 0 || measured.getTotalCount() != sent) {
                throw new IOException(measured.getTotalCount() + " of " + sent + " messages arrived; " + lastFailure);
            }
            String label = names == 0 ? "gRPC: " : "gRPC, " + names + " lite topics: ";
            Map<String, Double> figures = new HashMap<>(Map.of(
                    label + "CPU us/message",
                    cpuNanos / 1e3 / sent,
                    label + "p50 ms",
                    measured.getValueAtPercentile(50) / 1e6,
                    label + "p99 ms",
                    measured.getValueAtPercentile(99) / 1e6));
            if (names > 0) {
                figures.put(label + "messages/s", fastest);
            }
            return figures;
        } finally {
            running = false;
            channel.shutdownNow();
        }
    }

    /** A push consumer, because Apache RocketMQ 5.5.0 serves no other. It renews its names as the SDKs do. */
    private void startLiteConsumer(int first, int end) throws IOException {
        MessagingServiceGrpc.MessagingServiceStub consumer = client("bench" + first);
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
    }

    /** Returns how many were sent, once all are acknowledged. Latency counts from the time at which a send was due. */
    private long sendFor(int seconds, int rate) throws IOException {
        long began = System.nanoTime();
        long sent = 0;
        try {
            while (System.nanoTime() - began < TimeUnit.SECONDS.toNanos(seconds)) {
                long due = began + sent++ * 1_000_000_000L / rate;
                while (due > System.nanoTime()) {
                    LockSupport.parkNanos(due - System.nanoTime());
                }
                acquire(1);
                send(due);
            }
            acquire(MAX_UNFINISHED);
        } catch (InterruptedException interrupted) {
            throw new IOException("interrupted", interrupted);
        }
        window.release(MAX_UNFINISHED);
        return sent;
    }

    private void acquire(int permits) throws IOException, InterruptedException {
        if (!window.tryAcquire(permits, 1, TimeUnit.MINUTES)) {
            throw new IOException("messages are not acknowledged; " + lastFailure);
        }
    }

    private void send(long dueNanos) {
        Message.Builder message = Message.newBuilder()
                .setTopic(topic)
                .setBody(ByteString.copyFrom(ByteBuffer.allocate(BODY_BYTES).putLong(0, dueNanos)));
        message.getSystemPropertiesBuilder()
                .setMessageType(MessageType.NORMAL)
                .setMessageId(Long.toHexString(ThreadLocalRandom.current().nextLong()));
        if (names > 0) {
            message.getSystemPropertiesBuilder()
                    .setMessageType(MessageType.LITE)
                    .setLiteTopic(LiteWorkloads.name(ThreadLocalRandom.current().nextInt(names)));
        }
        api.sendMessage(
                SendMessageRequest.newBuilder().addMessages(message).build(),
                observer(
                        (SendMessageResponse response) -> {
                            if (response.getStatus().getCode() != Code.OK) {
                                failed(response.getStatus().getMessage());
                                window.release();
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
            consumer.withDeadlineAfter(1, TimeUnit.MINUTES)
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
                            if (result.getStatus().getCode() != Code.OK) {
                                failed(result.getStatus().getMessage());
                            }
                        },
                        window::release));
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

package io.pharos.bench;

import apache.rocketmq.v2.AckMessageRequest;
import apache.rocketmq.v2.AckMessageResponse;
import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.FilterType;
import apache.rocketmq.v2.HeartbeatRequest;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.ReceiveMessageResponse;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.SendMessageResponse;
import apache.rocketmq.v2.TelemetryCommand;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.ByteBuffer;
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

    private static final Resource TOPIC_RESOURCE =
            Resource.newBuilder().setName(TOPIC).build();
    private static final Resource GROUP = Resource.newBuilder().setName("grpc").build();
    private static final int RECEIVERS = 4;
    private static final int MAX_UNFINISHED = 500;
    private static final int BODY_BYTES = 1_024;

    private final ManagedChannel channel;
    private final MessagingServiceGrpc.MessagingServiceStub api;
    private final List<Long> serverPids;
    private final Recorder latencies = new Recorder(3);
    private final Semaphore window = new Semaphore(MAX_UNFINISHED);
    private final AtomicLong failures = new AtomicLong();
    private volatile String lastFailure = "";
    private volatile boolean running = true;

    GrpcWorkload(int port, List<Long> serverPids) {
        this.serverPids = serverPids;
        channel = NettyChannelBuilder.forAddress("127.0.0.1", port)
                .usePlaintext()
                .directExecutor()
                .build();
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("x-mq-client-id", Metadata.ASCII_STRING_MARSHALLER), "bench");
        headers.put(Metadata.Key.of("x-mq-language", Metadata.ASCII_STRING_MARSHALLER), "JAVA");
        headers.put(Metadata.Key.of("x-mq-client-version", Metadata.ASCII_STRING_MARSHALLER), "5.2.2");
        api = MessagingServiceGrpc.newStub(channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /** Returns when a server responds to a call. */
    static void awaitResponse(int port) {
        ManagedChannel channel = new GrpcWorkload(port, List.of()).channel;
        var unused = MessagingServiceGrpc.newBlockingStub(channel).heartbeat(HeartbeatRequest.getDefaultInstance());
        channel.shutdownNow();
    }

    Map<String, Double> run(int rate, int warmUpSeconds, int seconds) throws IOException {
        try {
            sendSettings();
            IntStream.range(0, RECEIVERS).forEach(receiver -> receive());
            // As fast as the server allows, so that its code is compiled, and then at the rate.
            sendFor(warmUpSeconds - 2, Integer.MAX_VALUE);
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
            return Map.of(
                    "gRPC: CPU us/message", cpuNanos / 1e3 / sent,
                    "gRPC: p50 ms", measured.getValueAtPercentile(50) / 1e6,
                    "gRPC: p99 ms", measured.getValueAtPercentile(99) / 1e6);
        } finally {
            running = false;
            channel.shutdownNow();
        }
    }

    private void sendSettings() {
        TelemetryCommand.Builder command = TelemetryCommand.newBuilder();
        command.getSettingsBuilder()
                .setClientType(ClientType.SIMPLE_CONSUMER)
                .getSubscriptionBuilder()
                .setGroup(GROUP);
        CompletableFuture<TelemetryCommand> reply = new CompletableFuture<>();
        api.telemetry(observer(reply::complete, () -> reply.cancel(false))).onNext(command.build());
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
                .setTopic(TOPIC_RESOURCE)
                .setBody(ByteString.copyFrom(ByteBuffer.allocate(BODY_BYTES).putLong(0, dueNanos)));
        message.getSystemPropertiesBuilder()
                .setMessageType(MessageType.NORMAL)
                .setMessageId(Long.toHexString(ThreadLocalRandom.current().nextLong()));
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

    private void receive() {
        ReceiveMessageRequest.Builder request =
                ReceiveMessageRequest.newBuilder().setGroup(GROUP).setBatchSize(32);
        request.getMessageQueueBuilder()
                .setTopic(TOPIC_RESOURCE)
                .getBrokerBuilder()
                .setName("broker-a");
        request.getFilterExpressionBuilder().setType(FilterType.TAG).setExpression("*");
        request.getInvisibleDurationBuilder().setSeconds(600);
        request.getLongPollingTimeoutBuilder().setSeconds(10);
        if (running) {
            api.withDeadlineAfter(1, TimeUnit.MINUTES)
                    .receiveMessage(request.build(), observer(this::received, this::receive));
        }
    }

    private void received(ReceiveMessageResponse response) {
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
                AckMessageRequest.newBuilder().setGroup(GROUP).setTopic(TOPIC_RESOURCE);
        ack.addEntriesBuilder()
                .setMessageId(message.getSystemProperties().getMessageId())
                .setReceiptHandle(message.getSystemProperties().getReceiptHandle());
        api.ackMessage(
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

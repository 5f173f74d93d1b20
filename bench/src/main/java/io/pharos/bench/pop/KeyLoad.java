package io.pharos.bench.pop;

import static java.nio.charset.StandardCharsets.UTF_8;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.Status;
import com.google.common.io.Closer;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.pharos.bench.process.Machine;
import io.pharos.client.PharosClient;
import io.pharos.client.consumer.StartPosition;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.selector.SelectMessageQueueByHash;
import org.jspecify.annotations.Nullable;

/** Sends messages with keys at a fixed rate, and watches how long each waits for an ordered listener. Owned by one thread. */
final class KeyLoad implements Closeable {
    private static final int KEYS = 1_024;
    private static final int SENDERS = 16;
    private static final int LISTENER_THREADS = 8;

    /** A gRPC producer sends one message at a time, so it has few keys and a low rate. */
    private static final int GRPC_RATE = 20;

    private final String topic;
    private final Closer opened = Closer.create();
    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong received = new AtomicLong();
    private final AtomicLong longestWaitNanos = new AtomicLong();
    private final AtomicLong peakLag = new AtomicLong();
    private final Map<String, Long> latest = new ConcurrentHashMap<>();
    private volatile @Nullable Throwable failure;
    private volatile boolean isClosed;

    /** A wait lasts from the start of a send to the call of the listener. */
    record Period(long messages, double longestWaitMillis, long peakLag) {}

    private interface Sender {
        void send(String key, String body) throws Exception;
    }

    KeyLoad(PharosClient client, String topic) {
        this.topic = topic;
        var consumer = client.consumer(topic)
                .subscribe(topic)
                .startFrom(StartPosition.EARLIEST)
                .threads(LISTENER_THREADS)
                .listenInOrder(message -> receive(message.text()));
        opened.register(consumer::close);
    }

    private void receive(String body) {
        String[] words = body.split(" ", 2);
        long sentNanos = Long.parseLong(words[1]);
        Long before = latest.put(words[0], sentNanos);
        if (before != null && before > sentNanos) {
            failure = new IOException("key " + words[0] + " is out of order");
        }
        longestWaitNanos.accumulateAndGet(System.nanoTime() - sentNanos, Math::max);
        received.incrementAndGet();
    }

    void sendByPharosAndGrpc(PharosClient client, int grpcPort, int rate) {
        Producer producer =
                client.producer().sendTimeout(Duration.ofSeconds(30)).start();
        pace("own", KEYS, rate - GRPC_RATE, (key, body) -> {
            var unused = producer.sendAsync(Message.of(topic, body).withOrderingKey(key))
                    .exceptionally(cause -> {
                        failure = cause;
                        return null;
                    });
        });
        ManagedChannel channel = NettyChannelBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), grpcPort))
                .usePlaintext()
                .intercept(new GrpcHeaders("move", null))
                .build();
        opened.register(channel::shutdownNow);
        pace("grpc", KEYS / SENDERS, GRPC_RATE, (key, body) -> sendByGrpc(channel, key, body));
    }

    private void sendByGrpc(ManagedChannel channel, String key, String body) throws IOException {
        SendMessageRequest.Builder request = SendMessageRequest.newBuilder();
        var message = request.addMessagesBuilder().setBody(ByteString.copyFromUtf8(body));
        message.getTopicBuilder().setName(topic);
        message.getSystemPropertiesBuilder()
                .setMessageId(body.replace(' ', '-'))
                .setMessageGroup(key);
        Status status = MessagingServiceGrpc.newBlockingStub(channel)
                .sendMessage(request.build())
                .getStatus();
        if (status.getCode() != Code.OK) {
            throw new IOException(status.getMessage());
        }
    }

    /** Apache's producer keeps order only in synchronous sends. */
    void sendByApache(String nameServer, int rate) throws IOException {
        DefaultMQProducer producer = new DefaultMQProducer("move");
        producer.setNamesrvAddr(nameServer);
        producer.setSendMsgTimeout(30_000);
        try {
            producer.start();
        } catch (MQClientException cause) {
            throw new IOException(cause);
        }
        opened.register(producer::shutdown);
        for (int thread = 0; thread < SENDERS; thread++) {
            pace(
                    "apache" + thread,
                    KEYS / SENDERS,
                    (double) rate / SENDERS,
                    (key, body) -> producer.send(
                            new org.apache.rocketmq.common.message.Message(topic, body.getBytes(UTF_8)),
                            new SelectMessageQueueByHash(),
                            key));
        }
    }

    private void pace(String name, int keys, double rate, Sender sender) {
        Thread thread = new Thread(
                () -> {
                    long start = System.nanoTime();
                    try {
                        for (long number = 0; !isClosed; number++) {
                            long dueNanos = start + (long) (number * 1e9 / rate);
                            LockSupport.parkNanos(dueNanos - System.nanoTime());
                            String key = name + "-" + number % keys;
                            peakLag.accumulateAndGet(sent.incrementAndGet() - received.get(), Math::max);
                            sender.send(key, key + " " + System.nanoTime());
                        }
                    } catch (Exception cause) {
                        failure = cause;
                    }
                },
                name);
        thread.setDaemon(true);
        thread.start();
    }

    /** Waits for a second in which no message has waited for more than half of it. */
    void awaitCalm() throws IOException {
        long start = System.nanoTime();
        Period last;
        do {
            Machine.requireInTime(start, "the machine cannot keep up with the rate");
            last = observe(() -> Machine.pause(Duration.ofSeconds(1)));
        } while (last.messages() == 0 || last.longestWaitMillis() > 500);
    }

    interface Action {
        void run() throws IOException;
    }

    /** Observes an action, and then until the messages that were sent meanwhile have arrived. */
    Period observe(Action action) throws IOException {
        long before = received.get();
        longestWaitNanos.set(0);
        peakLag.set(0);
        action.run();
        long end = sent.get();
        long start = System.nanoTime();
        while (failure == null && received.get() < end) {
            Machine.requireInTime(start, "the listener does not catch up");
            Machine.pause(Duration.ofMillis(20));
        }
        if (failure != null) {
            throw new IOException("the load has failed", failure);
        }
        return new Period(received.get() - before, longestWaitNanos.get() / 1e6, peakLag.get());
    }

    @Override
    public void close() throws IOException {
        isClosed = true;
        opened.close();
    }
}

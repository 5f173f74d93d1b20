package io.pharos.app.admin.order;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.SendMessageRequest;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.client.PharosClient;
import io.pharos.client.consumer.ConsumerBuilder;
import io.pharos.client.consumer.MessageListener;
import io.pharos.client.consumer.StartPosition;
import io.pharos.client.internal.Route;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.internal.network.Networks;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.protocol.route.RouteCodec;
import io.pharos.protocol.route.TopicRoute;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/**
 * Numbered messages of some keys, and consumers that stay a few messages behind. A gRPC producer and Pharos's client take turns
 * with each key. A third producer selects queues from a cached route, as Apache RocketMQ's remoting client does.
 */
final class OrderedLoad implements AutoCloseable {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final int KEYS = 12;
    private static final int LAG = 3;

    private final String topic;
    private final AdminClient admin;
    private final PharosClient client;
    private final Producer producer;
    private ManagedChannel channel;
    private final Map<String, List<Integer>> received = new ConcurrentHashMap<>();
    private final AtomicInteger rounds = new AtomicInteger();
    private final CompletableFuture<Void> sending;
    private final int keys;
    private int groups;
    private volatile boolean isStopping;

    OrderedLoad(OperatedCluster cluster, String topic, int grpcPort, boolean withCachedRoute) {
        this.topic = topic;
        keys = withCachedRoute ? 2 * KEYS : KEYS;
        admin = cluster.newClient();
        client = PharosClient.builder(cluster.addresses()).requestTimeout(LONG).connect();
        producer = client.producer().sendTimeout(LONG).start();
        useGrpcPort(grpcPort);
        sending = CompletableFuture.runAsync(this::send, task -> new Thread(task).start());
    }

    /** Moves the gRPC producer between two sends, as a load balancer does. */
    synchronized void useGrpcPort(int grpcPort) {
        if (channel != null) {
            channel.shutdownNow();
        }
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("x-mq-client-id", Metadata.ASCII_STRING_MARSHALLER), "load");
        channel = NettyChannelBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), grpcPort))
                .usePlaintext()
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .build();
    }

    private void send() {
        Route route = Route.MISSING;
        long routeNanos = 0;
        for (int number = 0; !isStopping; number = rounds.incrementAndGet()) {
            for (int index = 0; index < keys; index++) {
                String key = "key-" + 7 * index;
                String body = key + " " + number;
                if (index < KEYS && (index + number) % 2 == 0) {
                    producer.send(Message.of(topic, body).withOrderingKey(key));
                } else if (index < KEYS) {
                    sendByGrpc(key, body);
                } else {
                    if (!route.exists() || System.nanoTime() - routeNanos > TimeUnit.MILLISECONDS.toNanos(700)) {
                        routeNanos = System.nanoTime();
                        route = Route.of(topic, routeForApache(admin, topic));
                    }
                    sendByRoute(route, key, body);
                }
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
        }
    }

    /** The client would mark a bare query as that of a tool. */
    static TopicRoute routeForApache(AdminClient admin, String topic) {
        return admin.read(
                admin.nameServers().get(0),
                Networks.withField(new GetRouteInfo(topic, true, false, null), "sdk", "other"),
                RouteCodec::decode);
    }

    private synchronized void sendByGrpc(String key, String body) {
        SendMessageRequest.Builder request = SendMessageRequest.newBuilder();
        var message = request.addMessagesBuilder().setBody(ByteString.copyFromUtf8(body));
        message.getTopicBuilder().setName(topic);
        message.getSystemPropertiesBuilder()
                .setMessageId(UUID.randomUUID().toString().replace("-", ""))
                .setMessageGroup(key);
        var status = MessagingServiceGrpc.newBlockingStub(channel)
                .sendMessage(request.build())
                .getStatus();
        assertThat(status.getCode()).as(status.getMessage()).isEqualTo(Code.OK);
    }

    private void sendByRoute(Route route, String key, String body) {
        var queues = route.fixedOrder().isEmpty() ? route.writable() : route.fixedOrder();
        var queue = queues.get(Math.abs(key.hashCode() % queues.size()));
        admin.call(
                route.master(queue.brokerName()),
                new SendMessage(
                        SendMessage.Form.SHORT,
                        "producers",
                        topic,
                        "TBW102",
                        1,
                        queue.queueId(),
                        0,
                        1,
                        0,
                        "",
                        0,
                        false,
                        null,
                        false,
                        UTF_8.encode(body)));
    }

    /** Starts a consumer of a further group. */
    void consume(String group, BiConsumer<ConsumerBuilder, MessageListener> start) {
        groups++;
        start.accept(
                client.consumer(group)
                        .subscribe(topic)
                        .startFrom(StartPosition.EARLIEST)
                        .threads(32),
                message -> {
                    String[] words = message.text().split(" ", 2);
                    int number = Integer.parseInt(words[1]);
                    List<Integer> own =
                            received.computeIfAbsent(group + " " + words[0], first -> new CopyOnWriteArrayList<>());
                    own.add(number);
                    while (rounds.get() < number + LAG && !sending.isDone()) {
                        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
                    }
                });
    }

    /** Waits until all groups have got a message of each key that is sent from now on. */
    void awaitProgress() {
        awaitNumber(rounds.get() + 1);
    }

    private void awaitNumber(int number) {
        await().atMost(LONG.multipliedBy(2)).untilAsserted(() -> {
            sending.getNow(null);
            assertThat(received)
                    .hasSize(groups * keys)
                    .allSatisfy((key, numbers) -> assertThat(numbers.contains(number))
                            .as("%s has %d", key, number)
                            .isTrue());
        });
    }

    /** Ends the sends, and checks that each key's messages have arrived in order. A restart may repeat some. */
    void verify() {
        isStopping = true;
        sending.join();
        awaitNumber(rounds.get() - 1);
        List<Integer> all = IntStream.range(0, rounds.get()).boxed().toList();
        assertThat(received.keySet())
                .as("groups and keys with missing or late messages")
                .filteredOn(
                        key -> !received.get(key).stream().distinct().toList().equals(all))
                .isEmpty();
    }

    @Override
    public void close() {
        isStopping = true;
        client.close();
        channel.shutdownNow();
    }
}

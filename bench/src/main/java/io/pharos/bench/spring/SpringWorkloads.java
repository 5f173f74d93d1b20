package io.pharos.bench.spring;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import io.pharos.client.PharosClient;
import io.pharos.client.consumer.ConsumerBuilder;
import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.client.message.SendReceipt;
import io.pharos.client.producer.Producer;
import io.pharos.spring.PharosListener;
import io.pharos.spring.PharosListenerRegistry;
import io.pharos.spring.PharosTemplate;
import io.pharos.spring.autoconfigure.PharosAutoConfiguration;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;

/** The same work through the starter and through the plain client. */
final class SpringWorkloads {
    private static final int BATCH = 32;

    private final String nameServer;
    private final String topic;
    private final int messages;

    enum Workload {
        SEND,
        LISTEN,
        BATCHES
    }

    /** About 120 bytes of JSON. */
    record Order(long id, String customer, String item, int count, long cents, String address) {}

    /** The CPU time is that of the application's process. */
    record Result(double perSecond, double cpuMicros) {}

    private record Times(long wallNanos, long cpuNanos) {
        static Times now() {
            return new Times(
                    System.nanoTime(),
                    ProcessHandle.current()
                            .info()
                            .totalCpuDuration()
                            .orElseThrow()
                            .toNanos());
        }
    }

    private interface Send {
        CompletableFuture<SendReceipt> send(Order order) throws IOException;
    }

    /** Does nothing but count, so that the cost of the layer shows fully. */
    record Listeners(CountDownLatch remaining) {
        @PharosListener(topics = "${topic}", group = "${topic}-LISTEN", autoStartup = "false")
        void single(Order order) {
            remaining.countDown();
        }

        @PharosListener(topics = "${topic}", group = "${topic}-BATCHES", autoStartup = "false", batch = true)
        void batch(List<Order> orders) {
            orders.forEach(this::single);
        }
    }

    SpringWorkloads(String nameServer, String topic, int messages) {
        this.nameServer = nameServer;
        this.topic = topic;
        this.messages = messages;
    }

    Result withStarter(Workload workload) throws IOException, InterruptedException {
        Listeners listeners = new Listeners(new CountDownLatch(messages));
        try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
            context.getEnvironment()
                    .getPropertySources()
                    .addFirst(new MapPropertySource("bench", Map.of("pharos.name-server", nameServer, "topic", topic)));
            context.register(PharosAutoConfiguration.class);
            context.registerBean(Listeners.class, () -> listeners);
            context.refresh();
            if (workload == Workload.SEND) {
                PharosTemplate template = context.getBean(PharosTemplate.class);
                return send(order -> template.sendAsync(topic, order));
            }
            return receive(
                    listeners,
                    () -> context.getBean(PharosListenerRegistry.class).start(topic + "-" + workload));
        }
    }

    Result withClient(Workload workload) throws IOException, InterruptedException {
        Listeners listeners = new Listeners(new CountDownLatch(messages));
        ObjectMapper json = new ObjectMapper();
        ObjectReader reader = json.readerFor(Order.class);
        try (PharosClient client = PharosClient.connect(nameServer)) {
            ConsumerBuilder consumer = client.consumer(topic + "-" + workload).subscribe(topic);
            return switch (workload) {
                case SEND -> {
                    Producer producer = client.producer().start();
                    yield send(order -> producer.sendAsync(Message.of(topic, json.writeValueAsBytes(order))));
                }
                case LISTEN ->
                    receive(
                            listeners,
                            () -> consumer.listen(message -> listeners.single(reader.readValue(message.body()))));
                case BATCHES ->
                    receive(
                            listeners,
                            () -> consumer.listenToBatches(BATCH, batch -> {
                                List<Order> orders = new ArrayList<>(batch.size());
                                for (ReceivedMessage message : batch) {
                                    orders.add(reader.readValue(message.body()));
                                }
                                listeners.batch(orders);
                            }));
            };
        }
    }

    private Result send(Send sender) throws IOException, InterruptedException {
        CountDownLatch remaining = new CountDownLatch(messages);
        Times start = Times.now();
        for (int i = 0; i < messages; i++) {
            Order order = new Order(i, "customer-4711", "desk lamp", 2, 3990, "12 Harbour Street, Alexandria");
            CompletableFuture<Void> unused = sender.send(order).thenRun(remaining::countDown);
        }
        return rate(remaining, start);
    }

    /** The time includes joining the group. */
    private Result receive(Listeners listeners, Runnable startConsumer) throws InterruptedException {
        Times start = Times.now();
        startConsumer.run();
        return rate(listeners.remaining(), start);
    }

    private Result rate(CountDownLatch remaining, Times start) throws InterruptedException {
        if (!remaining.await(5, TimeUnit.MINUTES)) {
            throw new IllegalStateException(remaining.getCount() + " messages of " + topic + " are missing");
        }
        Times end = Times.now();
        return new Result(
                messages * 1e9 / (end.wallNanos() - start.wallNanos()),
                (end.cpuNanos() - start.cpuNanos()) / 1e3 / messages);
    }
}

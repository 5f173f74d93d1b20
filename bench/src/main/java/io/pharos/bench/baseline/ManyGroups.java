package io.pharos.bench.baseline;

import com.google.common.collect.Lists;
import io.pharos.bench.client.CostMeter;
import io.pharos.bench.process.Machine;
import io.pharos.bench.subject.PharosSystem;
import io.pharos.client.consumer.ConsumerBuilder;
import io.pharos.client.consumer.PushConsumer;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/** Groups with one listener each, five for each topic, which keep up with 200 sends per second. */
final class ManyGroups implements Closeable {
    private static final int GROUPS_PER_TOPIC = 5;
    private static final int JOINING_AT_ONCE = 25;
    private static final Duration PERIOD = Duration.ofMillis(5);

    private final PharosSystem system;
    private final List<String> topics;
    private final Producer producer;
    private final List<PushConsumer> consumers = new ArrayList<>();
    private final AtomicLong received = new AtomicLong();
    private long sent;

    ManyGroups(PharosSystem system, int groups, boolean pops) throws IOException {
        this.system = system;
        topics = IntStream.range(0, (groups - 1) / GROUPS_PER_TOPIC + 1)
                .mapToObj(number -> "topic-" + number)
                .toList();
        system.createTopics(topics);
        producer = system.client().producer().start();
        for (List<Integer> numbers : Lists.partition(
                IntStream.range(0, topics.size() * GROUPS_PER_TOPIC).boxed().toList(), JOINING_AT_ONCE)) {
            numbers.stream()
                    .map(number ->
                            CompletableFuture.supplyAsync(() -> listen(number, pops), task -> new Thread(task).start()))
                    .toList()
                    .forEach(joining -> consumers.add(joining.join()));
        }
    }

    private PushConsumer listen(int number, boolean pops) {
        ConsumerBuilder builder = system.client()
                .consumer("group-" + number)
                .subscribe(topics.get(number % topics.size()))
                .threads(1);
        return (pops ? builder.usePop(Duration.ofSeconds(10)) : builder).listen(message -> received.incrementAndGet());
    }

    /** The figures count deliveries. Fails unless every group gets every message. */
    Map<String, Double> run(Duration time) throws IOException {
        CostMeter meter = new CostMeter(system);
        long start = System.nanoTime();
        int messages = Math.toIntExact(time.dividedBy(PERIOD));
        CompletableFuture<?>[] sends = new CompletableFuture<?>[messages];
        for (int i = 0; i < messages; i++) {
            Machine.pause(Duration.ofNanos(Math.max(0, start + i * PERIOD.toNanos() - System.nanoTime())));
            sends[i] = producer.sendAsync(Message.of(topics.get((int) (sent++ % topics.size())), new byte[1024]));
        }
        CompletableFuture.allOf(sends).join();
        while (received.get() < sent * GROUPS_PER_TOPIC) {
            Machine.requireInTime(start, "the groups have received " + received + " of " + sent * GROUPS_PER_TOPIC);
            Machine.pause(Duration.ofMillis(10));
        }
        return meter.stop("deliver", messages * GROUPS_PER_TOPIC);
    }

    /** A pop listener takes up to half a second to close, so all close at once. */
    @Override
    public void close() {
        consumers.stream()
                .map(consumer -> CompletableFuture.runAsync(consumer::close, task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
    }
}

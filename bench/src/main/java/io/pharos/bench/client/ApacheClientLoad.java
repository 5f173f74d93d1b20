package io.pharos.bench.client;

import io.pharos.bench.load.JsonOrders;
import io.pharos.bench.process.LoadProcess;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;

/** Produces and consumes JSON events with Apache RocketMQ's client. It has its own JVM, because its libraries clash with ours. */
public final class ApacheClientLoad {

    private static final int THREADS = 4;
    private static final int BATCH = 100;

    /** The most that a broker returns by default. */
    private static final int PULLED = 32;

    private static final int TIMEOUT_MILLIS = 60_000;

    private ApacheClientLoad() {}

    /** Takes a number of messages, and reads a line with a name server and a topic for each turn. Prints the two rates of each turn. */
    public static void main(String[] arguments) throws Exception {
        int batches = Integer.parseInt(arguments[0]) / BATCH / THREADS;
        BufferedReader turns = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String turn = turns.readLine(); turn != null; turn = turns.readLine()) {
            String[] words = turn.split(" ", -1);
            double produced = produce(words[0], words[1], batches);
            System.out.println(
                    LoadProcess.DONE + produced + " " + consume(words[0], words[1], batches * BATCH * THREADS));
        }
    }

    private static double produce(String nameServer, String topic, int batches) throws Exception {
        List<byte[]> events = Stream.generate(new JsonOrders(EventStream.BODY_BYTES)::next)
                .limit(BATCH)
                .toList();
        DefaultMQProducer producer = new DefaultMQProducer(topic);
        producer.setNamesrvAddr(nameServer);
        producer.start();
        Callable<Integer> sending = () -> {
            for (int i = 0; i < batches; i++) {
                producer.send(
                        events.stream().map(event -> new Message(topic, event)).toList());
            }
            return batches * BATCH;
        };
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try {
            long start = System.nanoTime();
            int sent = 0;
            for (Future<Integer> thread : threads.invokeAll(Collections.nCopies(THREADS, sending))) {
                sent += thread.get();
            }
            return sent * 1e9 / (System.nanoTime() - start);
        } finally {
            threads.shutdown();
            producer.shutdown();
        }
    }

    private static double consume(String nameServer, String topic, int messages) throws MQClientException {
        DefaultLitePullConsumer consumer = new DefaultLitePullConsumer(topic);
        consumer.setNamesrvAddr(nameServer);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.setPullBatchSize(PULLED);
        consumer.start();
        try {
            consumer.assign(consumer.fetchMessageQueues(topic));
            long start = System.nanoTime();
            int received = 0;
            while (received < messages) {
                int polled = consumer.poll(TIMEOUT_MILLIS).size();
                if (polled == 0) {
                    throw new IllegalStateException("received only " + received + " of " + messages + " messages");
                }
                received += polled;
            }
            return received * 1e9 / (System.nanoTime() - start);
        } finally {
            consumer.shutdown();
        }
    }
}

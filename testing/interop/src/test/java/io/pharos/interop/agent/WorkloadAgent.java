package io.pharos.interop.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;

/**
 * Sends 500 messages per second or {@code -Dworkload.perSecond}, some of them delayed, and consumes them in a slow
 * group and in a group that fails some messages twice. Arguments: name servers, topic, route refresh in milliseconds.
 *
 * <p>The command {@code halt} stops sending. Every command returns the counts of acknowledged, failed, missing, early
 * and duplicate messages, and some missing ones. Messages are matched by their unique keys.
 */
public final class WorkloadAgent {
    /** The {@code messageDelayLevel} that the brokers must have. */
    public static final String DELAY_LEVELS = "1s 2s 5s 10s 15s 20s 25s 2h";

    private static final int PER_SECOND = Integer.getInteger("workload.perSecond", 500);
    private static final int THREADS = 4;

    /** Only the first messages get the long delay, so that a test need not wait for it at its end. */
    private static final int LONG_DELAYS_UNTIL = 3_000;

    private final String topic;
    private final LongTimeoutProducer producer;
    private final List<Thread> senders = new ArrayList<>();
    private final Map<String, String> acknowledged = new ConcurrentHashMap<>();
    private final List<Set<String>> consumedByGroup = new ArrayList<>();
    private final AtomicInteger sequence = new AtomicInteger();
    private final AtomicInteger failed = new AtomicInteger();
    private final AtomicInteger early = new AtomicInteger();
    private final AtomicInteger duplicates = new AtomicInteger();
    private volatile boolean halted;

    private WorkloadAgent(String topic, LongTimeoutProducer producer) {
        this.topic = topic;
        this.producer = producer;
    }

    /** Starts the workload and serves until standard input ends. */
    public static void main(String[] arguments) throws Exception {
        LongTimeoutProducer producer = new LongTimeoutProducer(arguments[0], "workload", null);
        producer.setPollNameServerInterval(Integer.parseInt(arguments[2]));
        // No retry may hide a send that a broker has rejected.
        producer.setRetryTimesWhenSendFailed(0);
        producer.start();
        WorkloadAgent agent = new WorkloadAgent(arguments[1], producer);
        agent.consume(
                "retrying",
                message -> Integer.parseInt(message.getKeys()) % 25 != 0 || message.getReconsumeTimes() >= 2);
        agent.consume("slow", message -> {
            LockSupport.parkNanos(agent.halted ? 0 : TimeUnit.MILLISECONDS.toNanos(3));
            return true;
        });
        long start = System.nanoTime();
        for (int i = 0; i < THREADS; i++) {
            agent.senders.add(new Thread(() -> agent.produce(start)));
        }
        agent.senders.forEach(Thread::start);
        Agent.serve(agent::carryOut);
    }

    private List<String> carryOut(List<String> words) throws InterruptedException {
        if (words.get(0).equals("halt")) {
            halted = true;
            for (Thread sender : senders) {
                sender.join();
            }
        }
        List<String> missing = acknowledged.keySet().stream()
                .filter(id -> !consumedByGroup.stream().allMatch(consumed -> consumed.contains(id)))
                .map(acknowledged::get)
                .toList();
        return Stream.of(
                        acknowledged.size(),
                        failed,
                        missing.size(),
                        early,
                        duplicates,
                        missing.stream().limit(5).toList())
                .map(String::valueOf)
                .toList();
    }

    private void produce(long startNanos) {
        while (!halted) {
            int number = sequence.getAndIncrement();
            int level = number % 10 == 0 ? 2 : number % 10 == 5 && number < LONG_DELAYS_UNTIL ? 7 : 0;
            try {
                TimeUnit.NANOSECONDS.sleep(
                        startNanos + TimeUnit.SECONDS.toNanos(number) / PER_SECOND - System.nanoTime());
                long due = System.currentTimeMillis()
                        + (level == 0
                                ? 0
                                : Duration.parse("PT" + DELAY_LEVELS.split(" ", -1)[level - 1])
                                        .toMillis());
                Message message = new Message(
                        topic, "", Integer.toString(number), Long.toString(due).getBytes(UTF_8));
                if (level > 0) {
                    message.setDelayTimeLevel(level);
                }
                SendResult result = producer.send(message);
                if (result.getSendStatus() != SendStatus.SEND_OK) {
                    throw new IllegalStateException(result.toString());
                }
                acknowledged.put(
                        result.getMsgId(),
                        "message " + number + " in " + result.getMessageQueue() + " at " + result.getQueueOffset());
            } catch (Exception failure) {
                System.err.println("send failed: " + failure);
                failed.incrementAndGet();
            }
        }
    }

    private void consume(String group, Predicate<MessageExt> succeeds) throws Exception {
        Set<String> consumed = ConcurrentHashMap.newKeySet();
        consumedByGroup.add(consumed);
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(group);
        consumer.setNamesrvAddr(producer.getNamesrvAddr());
        consumer.setPollNameServerInterval(producer.getPollNameServerInterval());
        consumer.setPersistConsumerOffsetInterval(1_000);

        consumer.setConsumeThreadMin(1);
        consumer.setConsumeThreadMax(1);
        consumer.subscribe(topic, "*");
        MessageListenerConcurrently listener = (messages, context) -> {
            MessageExt message = messages.get(0);
            if (System.currentTimeMillis() < Long.parseLong(new String(message.getBody(), UTF_8))) {
                early.incrementAndGet();
            }
            if (!succeeds.test(message)) {
                context.setDelayLevelWhenNextConsume(1);
                return ConsumeConcurrentlyStatus.RECONSUME_LATER;
            }
            if (!consumed.add(message.getMsgId())) {
                duplicates.incrementAndGet();
            }
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        };
        consumer.setMessageListener(listener);
        consumer.setMqClientApiTimeout(Agent.REQUEST_TIMEOUT_MILLIS);
        consumer.start();
    }
}

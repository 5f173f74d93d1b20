package io.pharos.interop.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.consumer.rebalance.AllocateMessageQueueAveragely;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.client.utils.MessageUtil;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.MessageExt;

/**
 * Runs several consumers of any mode in one process. Each writes its messages to the ledger {@code NAME.txt}: topic,
 * broker name, queue, offset, reconsume times, body, and the listener's result. Arguments: name servers.
 *
 * <p>The command {@code start NAME MODE GROUP TOPIC... KEY=VALUE...} starts a consumer. The modes are
 * {@code concurrently}, {@code orderly}, {@code broadcasting}, {@code pull} and {@code answering}. The last one replies
 * to each message after the command {@code reply NAME}, and records the outcome. Keys: {@code failures} (how often a
 * message fails before it succeeds), {@code workMillis} for each ordered message, {@code delayLevel} of failures,
 * {@code maxReconsumeTimes}, {@code tags}, {@code from} ({@code FIRST} or {@code LAST}), {@code shortHeartbeatMillis}
 * (the interval of version 2 heartbeats, which only 5.x supports). The command {@code stop NAME} shuts a consumer down.
 * The command {@code nameServers NAME LIST} replaces the name servers of a push consumer.
 *
 * <p>With the key {@code failing}, a regular expression, only messages with a matching body fail.
 */
public final class ReceiverAgent {
    private static final long POLL_MILLIS = 200;
    private static final long STOP_MILLIS = 30_000;
    private static final int ROUTE_POLL_MILLIS = 500;

    private final String nameServers;
    private final Map<String, Runnable> endings = new HashMap<>();
    private final Map<String, DefaultMQPushConsumer> pushConsumers = new HashMap<>();
    private final Map<String, CountDownLatch> replies = new HashMap<>();

    private ReceiverAgent(String nameServers) {
        this.nameServers = nameServers;
    }

    /** Serves until standard input ends. */
    public static void main(String[] arguments) throws Exception {
        Agent.serve(new ReceiverAgent(arguments[0])::carryOut);
    }

    private List<String> carryOut(List<String> words) throws Exception {
        String name = words.get(1);
        switch (words.get(0)) {
            case "start" ->
                start(new ConsumerSpec(
                        name,
                        words.get(2),
                        words.get(3),
                        words.subList(4, words.size()).stream()
                                .filter(word -> !word.contains("="))
                                .toList(),
                        options(words)));
            case "reply" -> Objects.requireNonNull(replies.get(name), name).countDown();
            case "nameServers" ->
                Agent.setNameServers(Objects.requireNonNull(pushConsumers.get(name), name), words.get(2));
            case "stop" -> {
                Runnable ending = endings.remove(name);
                if (ending == null) {
                    throw new IllegalArgumentException("no consumer " + name);
                }
                Thread thread = new Thread(ending, "ending");
                thread.start();
                if (!FastShutdown.await(thread, STOP_MILLIS)) {
                    throw new IllegalStateException(name + " does not stop");
                }
            }
            default -> throw new IllegalArgumentException("no such order: " + words);
        }
        return List.of();
    }

    private static Map<String, String> options(List<String> words) {
        Map<String, String> options = new HashMap<>();
        for (String word : words) {
            int equals = word.indexOf('=');
            if (equals > 0) {
                options.put(word.substring(0, equals), word.substring(equals + 1));
            }
        }
        return options;
    }

    private record ConsumerSpec(
            String name, String way, String group, List<String> topics, Map<String, String> options) {
        int number(String key, int otherwise) {
            String value = options.get(key);
            return value == null ? otherwise : Integer.parseInt(value);
        }

        ConsumeFromWhere from() {
            return ConsumeFromWhere.valueOf("CONSUME_FROM_" + options.getOrDefault("from", "FIRST") + "_OFFSET");
        }

        boolean fails(MessageExt message) {
            return message.getReconsumeTimes() < number("failures", 0)
                    && new String(message.getBody(), UTF_8).matches(options.getOrDefault("failing", "(?s).*"));
        }

        String tags() {
            return options.getOrDefault("tags", "*");
        }
    }

    private void start(ConsumerSpec wish) throws Exception {
        Ledger ledger = new Ledger(wish.name() + ".txt");
        if (wish.way().equals("pull")) {
            pull(wish, ledger);
        } else {
            push(wish, ledger);
        }
    }

    private void push(ConsumerSpec wish, Ledger ledger) throws Exception {
        DefaultMQPushConsumer consumer =
                new DefaultMQPushConsumer(wish.group(), Signing.hook(), new AllocateMessageQueueAveragely());
        consumer.setNamesrvAddr(nameServers);
        consumer.setPollNameServerInterval(wish.number("routePollMillis", ROUTE_POLL_MILLIS));
        consumer.setConsumeFromWhere(wish.from());
        consumer.setMaxReconsumeTimes(wish.number("maxReconsumeTimes", -1));
        int shortHeartbeatMillis = wish.number("shortHeartbeatMillis", 0);
        if (shortHeartbeatMillis > 0) {
            consumer.setUseHeartbeatV2(true);
            consumer.setHeartbeatBrokerInterval(shortHeartbeatMillis);
        }
        if (wish.way().equals("broadcasting")) {
            consumer.setInstanceName(wish.name());
            beBroadcasting(consumer);
        }
        for (String topic : wish.topics()) {
            consumer.subscribe(topic, wish.tags());
        }
        Predicate<MessageExt> fails = wish::fails;
        int delayLevel = wish.number("delayLevel", 0);
        if (wish.way().equals("answering")) {
            consumer.setMessageListener(answering(wish, ledger));
        } else if (wish.way().equals("orderly")) {
            MessageListenerOrderly listener = (messages, context) -> {
                context.setSuspendCurrentQueueTimeMillis(100);
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(wish.number("workMillis", 0)));
                return note(ledger, messages, fails)
                        ? ConsumeOrderlyStatus.SUCCESS
                        : ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT;
            };
            consumer.setMessageListener(listener);
        } else {
            MessageListenerConcurrently listener = (messages, context) -> {
                context.setDelayLevelWhenNextConsume(delayLevel);
                return note(ledger, messages, fails)
                        ? ConsumeConcurrentlyStatus.CONSUME_SUCCESS
                        : ConsumeConcurrentlyStatus.RECONSUME_LATER;
            };
            consumer.setMessageListener(listener);
        }
        consumer.setMqClientApiTimeout(Agent.REQUEST_TIMEOUT_MILLIS);
        consumer.start();
        pushConsumers.put(wish.name(), consumer);
        endings.put(wish.name(), consumer::shutdown);
    }

    private MessageListenerConcurrently answering(ConsumerSpec wish, Ledger ledger) throws Exception {
        DefaultMQProducer producer = new LongTimeoutProducer(nameServers, wish.group() + "-replies", null);
        producer.start();
        CountDownLatch ordered = new CountDownLatch(1);
        replies.put(wish.name(), ordered);
        return (messages, context) -> {
            for (MessageExt message : messages) {
                note(ledger, message, reply(producer, message, ordered));
            }
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        };
    }

    private static String reply(DefaultMQProducer producer, MessageExt message, CountDownLatch ordered) {
        try {
            ordered.await();
            byte[] body = ("re: " + new String(message.getBody(), UTF_8)).getBytes(UTF_8);
            return producer.send(MessageUtil.createReplyMessage(message, body)).getSendStatus() == SendStatus.SEND_OK
                    ? "ok"
                    : "failed";
        } catch (Exception e) {
            return e + " by " + e.getCause();
        }
    }

    /** The type of the parameter has moved between the releases. */
    static void beBroadcasting(DefaultMQPushConsumer consumer) throws Exception {
        Method setter = Arrays.stream(DefaultMQPushConsumer.class.getMethods())
                .filter(method -> method.getName().equals("setMessageModel"))
                .findFirst()
                .orElseThrow();
        Class<?> model = setter.getParameterTypes()[0];
        setter.invoke(consumer, model.getMethod("valueOf", String.class).invoke(null, "BROADCASTING"));
    }

    private void pull(ConsumerSpec wish, Ledger ledger) throws Exception {
        DefaultLitePullConsumer consumer = new DefaultLitePullConsumer(wish.group());
        consumer.setNamesrvAddr(nameServers);
        consumer.setPollNameServerInterval(ROUTE_POLL_MILLIS);
        consumer.setConsumeFromWhere(wish.from());
        for (String topic : wish.topics()) {
            consumer.subscribe(topic, wish.tags());
        }
        consumer.setMqClientApiTimeout(Agent.REQUEST_TIMEOUT_MILLIS);
        consumer.start();
        Thread poller = new Thread(() -> {
            while (consumer.isRunning()) {
                note(ledger, consumer.poll(POLL_MILLIS), message -> false);
            }
        });
        poller.start();
        endings.put(wish.name(), consumer::shutdown);
    }

    private static boolean note(Ledger ledger, List<MessageExt> messages, Predicate<MessageExt> fails) {
        boolean success = true;
        for (MessageExt message : messages) {
            boolean good = !fails.test(message);
            note(ledger, message, good ? "ok" : "failed");
            success &= good;
        }
        return success;
    }

    private static void note(Ledger ledger, MessageExt message, String response) {
        ledger.add(
                message.getTopic(),
                message.getBrokerName(),
                message.getQueueId(),
                message.getQueueOffset(),
                message.getReconsumeTimes(),
                new String(message.getBody(), UTF_8),
                response);
    }
}

package io.pharos.interop.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.selector.SelectMessageQueueByHash;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.logging.ch.qos.logback.classic.Level;
import org.apache.rocketmq.logging.ch.qos.logback.classic.Logger;
import org.apache.rocketmq.logging.org.slf4j.LoggerFactory;

/**
 * Instances of Apache RocketMQ's remoting client. Each has its own connections and routes, as a process has. Argument:
 * the consumers' name servers. The bodies are those of {@link LaggingBodies}.
 *
 * <ul>
 *   <li>{@code producer NAME NAME_SERVERS ROUTE_MILLIS} starts a producer.
 *   <li>{@code send NAME TOPIC BODY...} sends by the hash selector, and returns the bodies that have failed.
 *   <li>{@code consume GROUP LAGS TOPIC...} starts an orderly consumer. Each call of its listener goes to the ledger as
 *       {@code delivered GROUP TOPIC BROKER QUEUE_ID BODY MILLIS}.
 *   <li>{@code queues GROUP TOPIC} returns the number of queues that the consumer has locked.
 * </ul>
 */
public final class RemotingInstancesAgent {
    private static final int CONSUMER_POLL_MILLIS = 1_000;
    private static final int CONSUMER_HEARTBEAT_MILLIS = 3_000;

    /** Each queue that lags occupies one. */
    private static final int LAGGING_THREADS = 400;

    private final Map<String, DefaultMQProducer> producers = new ConcurrentHashMap<>();
    private final Map<String, DefaultMQPushConsumer> consumers = new ConcurrentHashMap<>();
    private final String nameServers;
    private final Ledger ledger;

    private RemotingInstancesAgent(String nameServers, Ledger ledger) {
        this.nameServers = nameServers;
        this.ledger = ledger;
    }

    public static void main(String[] arguments) throws Exception {
        System.setProperty("rocketmq.client.rebalance.waitInterval", Integer.toString(CONSUMER_POLL_MILLIS));
        System.setProperty("rocketmq.client.rebalance.lockInterval", Integer.toString(CONSUMER_HEARTBEAT_MILLIS));
        // The client abandons a queue that it could not release during a listener's call, by default for two minutes.
        System.setProperty("rocketmq.client.pull.pullMaxIdleTime", "30000");
        // Otherwise each commit of each queue is logged.
        ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).setLevel(Level.WARN);
        Ledger ledger = new Ledger(BackgroundCommands.LEDGER);
        BackgroundCommands.serve(ledger, new RemotingInstancesAgent(arguments[0], ledger)::run);
    }

    private List<String> run(List<String> words) throws MQClientException {
        String name = words.get(1);
        List<String> rest = words.subList(3, words.size());
        switch (words.get(0)) {
            case "producer" -> startProducer(name, words.get(2), Integer.parseInt(rest.get(0)));
            case "consume" -> startConsumer(name, Boolean.parseBoolean(words.get(2)), rest);
            case "send" -> {
                return rest.stream()
                        .filter(body -> !trySend(producers.get(name), words.get(2), body))
                        .toList();
            }
            case "queues" -> {
                return List.of(Long.toString(countQueues(consumers.get(name), words.get(2))));
            }
            default -> throw new IllegalArgumentException("unknown command " + words);
        }
        return List.of();
    }

    private void startProducer(String name, String addresses, int routeMillis) throws MQClientException {
        DefaultMQProducer producer = new DefaultMQProducer("service");
        producer.setInstanceName(name);
        producer.setNamesrvAddr(addresses);
        producer.setPollNameServerInterval(routeMillis);
        producer.setSendMsgTimeout(Agent.REQUEST_TIMEOUT_MILLIS);
        producer.setMqClientApiTimeout(Agent.REQUEST_TIMEOUT_MILLIS);
        producer.start();
        producers.put(name, producer);
    }

    private static boolean trySend(DefaultMQProducer producer, String topic, String body) {
        try {
            producer.send(
                    new Message(topic, body.getBytes(UTF_8)),
                    new SelectMessageQueueByHash(),
                    LaggingBodies.keyOf(body));
            return true;
        } catch (Exception failure) {
            System.err.printf("send failed topic=[%s] body=[%s] reason=[%s]%n", topic, body, failure);
            return false;
        }
    }

    private void startConsumer(String group, boolean lags, List<String> topics) throws MQClientException {
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(group);
        consumer.setInstanceName(group);
        consumer.setNamesrvAddr(nameServers);
        consumer.setPollNameServerInterval(CONSUMER_POLL_MILLIS);
        consumer.setPersistConsumerOffsetInterval(CONSUMER_POLL_MILLIS);
        consumer.setHeartbeatBrokerInterval(CONSUMER_HEARTBEAT_MILLIS);
        consumer.setMqClientApiTimeout(Agent.REQUEST_TIMEOUT_MILLIS);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        if (lags) {
            consumer.setConsumeThreadMax(LAGGING_THREADS);
            consumer.setConsumeThreadMin(LAGGING_THREADS);
        }
        for (String topic : topics) {
            consumer.subscribe(topic, "*");
        }
        consumer.registerMessageListener((MessageListenerOrderly) (messages, context) -> {
            MessageQueue queue = context.getMessageQueue();
            String body = new String(messages.get(0).getBody(), UTF_8);
            ledger.add(
                    "delivered",
                    group,
                    queue.getTopic(),
                    queue.getBrokerName(),
                    queue.getQueueId(),
                    body,
                    System.currentTimeMillis());
            if (lags && isSlow(queue)) {
                LaggingBodies.process(body);
            }
            return ConsumeOrderlyStatus.SUCCESS;
        });
        consumer.start();
        consumers.put(group, consumer);
    }

    /** Half of the queues, so that each change moves keys from a slow queue to a fast one, where they can overtake. */
    private static boolean isSlow(MessageQueue queue) {
        return (queue.getBrokerName().hashCode() + queue.getQueueId() + queue.getQueueId() / 4) % 2 == 0;
    }

    @SuppressWarnings("deprecation") // The client has no other way to its assigned queues.
    private static long countQueues(DefaultMQPushConsumer consumer, String topic) {
        return consumer.getDefaultMQPushConsumerImpl().getRebalanceImpl().getProcessQueueTable().keySet().stream()
                .filter(queue -> queue.getTopic().equals(topic))
                .count();
    }
}

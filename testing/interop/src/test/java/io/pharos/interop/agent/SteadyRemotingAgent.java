package io.pharos.interop.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.consumer.rebalance.AllocateMessageQueueAveragely;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;

/**
 * A {@link SteadyLoad} on the topics and groups {@code jobs} and {@code orders}. A retry waits for the first delay level. The commands
 * {@code canary} and {@code stop-canary} control a second group of jobs, and {@code timers SECONDS} adds timed messages with an SQL
 * filter. {@code recall} sends and recalls one, {@code batches} sends some with mixed tags, and {@code filter GROUP TOPIC EXPRESSION}
 * starts a consumer. The argument is the name server.
 */
public final class SteadyRemotingAgent {
    private final SteadyLoad load = new SteadyLoad();
    private final String nameServer;
    private DefaultMQPushConsumer canary;
    private DefaultMQProducer producer;

    private SteadyRemotingAgent(String nameServer) {
        this.nameServer = nameServer;
    }

    /** Serves until standard input ends. */
    public static void main(String[] arguments) throws Exception {
        SteadyRemotingAgent agent = new SteadyRemotingAgent(arguments[0]);
        agent.start();
        Agent.serve(agent::carryOut);
    }

    private void start() throws MQClientException {
        work(consumer("jobs", "jobs"));
        DefaultMQPushConsumer orders = consumer("orders", "orders");
        orders.registerMessageListener((MessageListenerOrderly) (messages, context) -> {
            load.workInOrder("orders", new String(messages.get(0).getBody(), UTF_8));
            return ConsumeOrderlyStatus.SUCCESS;
        });
        orders.start();
        producer = connect(new DefaultMQProducer("steady", Signing.hook()));
        producer.start();
        load.send("jobs", (body, key) -> producer.send(new Message("jobs", body.getBytes(UTF_8))));
        load.send(
                "orders",
                (body, key) -> producer.send(
                        new Message("orders", body.getBytes(UTF_8)),
                        (queues, message, same) -> queues.get(key % queues.size()),
                        key));
    }

    private DefaultMQPushConsumer work(DefaultMQPushConsumer consumer) throws MQClientException {
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            context.setDelayLevelWhenNextConsume(1);
            return load.work(new String(messages.get(0).getBody(), UTF_8))
                    ? ConsumeConcurrentlyStatus.CONSUME_SUCCESS
                    : ConsumeConcurrentlyStatus.RECONSUME_LATER;
        });
        consumer.start();
        return consumer;
    }

    private DefaultMQPushConsumer consumer(String group, String topic) throws MQClientException {
        DefaultMQPushConsumer consumer =
                connect(new DefaultMQPushConsumer(group, Signing.hook(), new AllocateMessageQueueAveragely()));
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.setPersistConsumerOffsetInterval(1_000);
        consumer.subscribe(topic, "*");
        return consumer;
    }

    private static Message timer(String body, long seconds) {
        Message message = new Message("timers", body.getBytes(UTF_8));
        message.putUserProperty("kind", "timer");
        message.setDelayTimeSec(seconds);
        return message;
    }

    /** An expression with an equals sign is SQL. */
    private void filter(String group, String topic, String expression) throws MQClientException {
        DefaultMQPushConsumer consumer = consumer(group, topic);
        consumer.subscribe(
                topic,
                expression.contains("=") ? MessageSelector.bySql(expression) : MessageSelector.byTag(expression));
        work(consumer);
    }

    private <T extends ClientConfig> T connect(T client) {
        client.setNamesrvAddr(nameServer);
        client.setMqClientApiTimeout(Agent.REQUEST_TIMEOUT_MILLIS);
        client.setHeartbeatBrokerInterval(1_000);
        client.setPollNameServerInterval(500);
        return client;
    }

    private List<String> carryOut(List<String> words) throws Exception {
        switch (words.get(0)) {
            case "canary" -> canary = work(consumer("canary", "jobs"));
            case "stop-canary" -> canary.shutdown();
            case "timers" ->
                load.send("timers", (body, key) -> producer.send(timer(body, Long.parseLong(words.get(1)))));
            case "recall" ->
                producer.recallMessage(
                        "timers", producer.send(timer("timers -1", 10)).getRecallHandle());
            case "batches" -> {
                for (int number = 0; number < 20; number++) {
                    producer.send(List.of(
                            new Message("batches", "other", ("batches " + (100 + number)).getBytes(UTF_8)),
                            new Message("batches", "wanted", ("batches " + number).getBytes(UTF_8))));
                }
            }
            case "filter" -> filter(words.get(1), words.get(2), words.get(3));
            default -> {
                return load.carryOut(words.get(0));
            }
        }
        return List.of();
    }
}

package io.pharos.interop.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.selector.SelectMessageQueueByHash;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;

/**
 * Apache RocketMQ's producer with its hash selector, and its orderly consumer. Argument: the name server. Commands:
 * {@code send TOPIC BODY...} and {@code start GROUP TOPIC}. The bodies are those of {@link LaggingBodies}.
 */
public final class OrderedAgent {
    private static final int ROUTE_MILLIS = 1_000;

    private OrderedAgent() {}

    public static void main(String[] arguments) throws Exception {
        Ledger ledger = new Ledger(BackgroundCommands.LEDGER);
        DefaultMQProducer producer = new DefaultMQProducer("ordered");
        producer.setNamesrvAddr(arguments[0]);
        producer.setPollNameServerInterval(ROUTE_MILLIS);
        producer.setSendMsgTimeout(Agent.REQUEST_TIMEOUT_MILLIS);
        producer.start();
        BackgroundCommands.serve(ledger, words -> {
            if (words.get(0).equals("start")) {
                consume(arguments[0], words.get(1), words.get(2), ledger);
            } else {
                for (String body : words.subList(2, words.size())) {
                    producer.send(
                            new Message(words.get(1), body.getBytes(UTF_8)),
                            new SelectMessageQueueByHash(),
                            LaggingBodies.keyOf(body));
                }
            }
            return List.of();
        });
    }

    private static void consume(String nameServer, String group, String topic, Ledger ledger) throws MQClientException {
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(group);
        consumer.setNamesrvAddr(nameServer);
        consumer.setPollNameServerInterval(ROUTE_MILLIS);
        consumer.setPersistConsumerOffsetInterval(ROUTE_MILLIS);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(topic, "*");
        consumer.registerMessageListener((MessageListenerOrderly) (messages, context) -> {
            String body = new String(messages.get(0).getBody(), UTF_8);
            ledger.add("delivered", group, body);
            // If all queues lagged alike, the order of time would hide a broken one.
            if (context.getMessageQueue().getBrokerName().equals("a")) {
                LaggingBodies.process(body);
            }
            return ConsumeOrderlyStatus.SUCCESS;
        });
        consumer.start();
    }
}

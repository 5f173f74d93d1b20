package io.pharos.simulation.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pharos.client.producer.TransactionChecker.Outcome;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.simulation.cluster.ApacheInstances;
import io.pharos.simulation.history.Send;
import io.pharos.simulation.history.Subscription;
import io.pharos.simulation.scenario.Names;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.consumer.rebalance.AllocateMessageQueueAveragely;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.MessageQueueSelector;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.client.producer.selector.SelectMessageQueueByHash;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;

/** Applications with Apache RocketMQ's released Java client, which runs unchanged in the simulation. */
final class ApacheApplications {
    private ApacheApplications() {}

    static void sendSynchronously(Client client, String topic) throws MQClientException {
        DefaultMQProducer producer = producer(client);
        client.sendWithoutKeys(topic, 1, send -> record(client, send, producer.send(message(send))));
    }

    static void sendAsynchronously(Client client) throws MQClientException {
        DefaultMQProducer producer = producer(client);
        client.sendWithoutKeys(
                Names.ORDERS,
                1,
                send -> producer.send(message(send), new SendCallback() {
                    @Override
                    public void onSuccess(SendResult result) {
                        record(client, send, result);
                    }

                    @Override
                    public void onException(Throwable failure) {
                        client.history.failed(send, failure);
                    }
                }));
    }

    static void sendOneWay(Client client) throws MQClientException {
        DefaultMQProducer producer = producer(client);
        client.sendWithoutKeys(Names.ORDERS, 1, send -> {
            producer.sendOneway(message(send));
            client.history.sent(send, null);
        });
    }

    static void sendWithKeys(Client client) throws MQClientException {
        DefaultMQProducer producer = producer(client);
        client.sendWithKeys(
                send -> record(client, send, producer.send(message(send), selectorFor(send.key), send.key)));
    }

    static void sendTransactions(Client client) throws MQClientException {
        TransactionMQProducer producer = new TransactionMQProducer(Names.TRANSACTION_GROUP, signature());
        producer.setTransactionListener(new TransactionListener() {
            @Override
            public LocalTransactionState executeLocalTransaction(Message message, Object send) {
                return stateOf(client.runTransaction((Send) send, Send.UNKNOWN_QUEUE));
            }

            @Override
            public LocalTransactionState checkLocalTransaction(MessageExt message) {
                return stateOf(client.check(new String(message.getBody(), UTF_8)));
            }
        });
        start(client, producer);
        client.sendTransactions(send -> {
            SendResult result = producer.sendMessageInTransaction(message(send), send);
            // With another status, the client rolls back and never calls the listener.
            if (result.getSendStatus() != SendStatus.SEND_OK) {
                record(client, send, result);
            }
        });
    }

    private static LocalTransactionState stateOf(Outcome outcome) {
        return switch (outcome) {
            case COMMIT -> LocalTransactionState.COMMIT_MESSAGE;
            case ROLLBACK -> LocalTransactionState.ROLLBACK_MESSAGE;
            case UNKNOWN -> LocalTransactionState.UNKNOW;
        };
    }

    /** Applications bring their own formulas: a remainder, any other index, or a consistent hash of the queues' names. */
    private static MessageQueueSelector selectorFor(String key) {
        return switch (Math.floorMod(key.hashCode(), 5)) {
            case 0 -> (queues, message, same) -> queues.get(scramble(key + "/" + queues.size()) % queues.size());
            case 1 ->
                (queues, message, same) ->
                        Collections.max(queues, Comparator.comparingInt(queue -> scramble(key + queue)));
            default -> new SelectMessageQueueByHash();
        };
    }

    private static int scramble(String text) {
        return new SplittableRandom(text.hashCode()).nextInt(Integer.MAX_VALUE);
    }

    static void listen(Client client) throws MQClientException {
        DefaultMQPushConsumer consumer = consumer(client);
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> process(client, messages)
                ? ConsumeConcurrentlyStatus.CONSUME_SUCCESS
                : ConsumeConcurrentlyStatus.RECONSUME_LATER);
        consumer.start();
        client.keep(consumer::shutdown);
    }

    static void listenInOrder(Client client) throws MQClientException {
        DefaultMQPushConsumer consumer = consumer(client);
        consumer.registerMessageListener((MessageListenerOrderly) (messages, context) -> process(client, messages)
                ? ConsumeOrderlyStatus.SUCCESS
                : ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT);
        consumer.start();
        client.keep(consumer::shutdown);
    }

    /** A call has one message by default. */
    private static boolean process(Client client, List<MessageExt> messages) {
        return client.process(new String(messages.get(0).getBody(), UTF_8));
    }

    private static DefaultMQPushConsumer consumer(Client client) throws MQClientException {
        DefaultMQPushConsumer consumer =
                new DefaultMQPushConsumer(client.reading.group, signature(), new AllocateMessageQueueAveragely());
        configure(client, consumer);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        // An orderly consumer retries by itself, so the group's limit cannot reach it.
        if (client.reading.fails && client.reading.isOrdered) {
            consumer.setMaxReconsumeTimes(Subscription.MAX_RETRIES);
        }
        consumer.subscribe(client.reading.topic, "*");
        return consumer;
    }

    private static DefaultMQProducer producer(Client client) throws MQClientException {
        return start(client, new DefaultMQProducer(client.name, signature()));
    }

    private static DefaultMQProducer start(Client client, DefaultMQProducer producer) throws MQClientException {
        configure(client, producer);
        producer.start();
        client.keep(producer::shutdown);
        return producer;
    }

    private static void configure(Client client, ClientConfig config) {
        config.setNamesrvAddr(client.site.cluster.namesrvAddr());
        config.setClientIP(client.site.applications.address().getHostAddress());
        ApacheInstances.nameAnew(config, client.name);
    }

    private static AclClientRPCHook signature() {
        return new AclClientRPCHook(new SessionCredentials(Names.APPLICATION_USER, Names.APPLICATION_USER + "-secret"));
    }

    private static Message message(Send send) {
        return new Message(send.topic, send.body().getBytes(UTF_8));
    }

    private static void record(Client client, Send send, SendResult result) {
        if (result.getSendStatus() == SendStatus.SEND_OK) {
            var queue = result.getMessageQueue();
            client.history.sent(send, new MessageQueue(send.topic, queue.getBrokerName(), queue.getQueueId()));
        } else {
            client.history.failed(
                    send, new IllegalStateException(result.getSendStatus().name()));
        }
    }
}

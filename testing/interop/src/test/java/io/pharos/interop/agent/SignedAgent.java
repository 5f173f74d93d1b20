package io.pharos.interop.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.rebalance.AllocateMessageQueueAveragely;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.remoting.RPCHook;

/**
 * An application that signs as a user, and uses the topic and the group of that name. It fails the first delivery of each
 * message, and commits a transaction only when it is checked. The arguments are the name server, the user and its secret.
 */
public final class SignedAgent implements TransactionListener {
    private SignedAgent() {}

    /** Serves until standard input ends. */
    public static void main(String[] arguments) throws Exception {
        String name = arguments[1];
        RPCHook signing = new AclClientRPCHook(new SessionCredentials(name, arguments[2]));
        TransactionMQProducer producer = new TransactionMQProducer(name + "-producers", signing);
        producer.setTransactionListener(new SignedAgent());
        producer.setSendMsgTimeout(Agent.REQUEST_TIMEOUT_MILLIS);
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(name, signing, new AllocateMessageQueueAveragely());
        for (ClientConfig client : List.of(producer, consumer)) {
            client.setNamesrvAddr(arguments[0]);
            client.setMqClientApiTimeout(Agent.REQUEST_TIMEOUT_MILLIS);
            client.setHeartbeatBrokerInterval(500);
            client.setPollNameServerInterval(500);
        }
        List<String> retried = new CopyOnWriteArrayList<>();
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(name, "*");
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            context.setDelayLevelWhenNextConsume(1);
            if (messages.get(0).getReconsumeTimes() == 0) {
                return ConsumeConcurrentlyStatus.RECONSUME_LATER;
            }
            retried.add(new String(messages.get(0).getBody(), UTF_8));
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        producer.start();
        consumer.start();
        Agent.serve(words -> {
            if (words.get(0).equals("send")) {
                producer.send(new Message(words.get(1), words.get(2).getBytes(UTF_8)));
            } else if (words.get(0).equals("half")) {
                producer.sendMessageInTransaction(
                        new Message(words.get(1), words.get(2).getBytes(UTF_8)), null);
            }
            return retried;
        });
    }

    @Override
    public LocalTransactionState executeLocalTransaction(Message message, Object state) {
        return LocalTransactionState.UNKNOW;
    }

    @Override
    public LocalTransactionState checkLocalTransaction(MessageExt message) {
        return LocalTransactionState.COMMIT_MESSAGE;
    }
}

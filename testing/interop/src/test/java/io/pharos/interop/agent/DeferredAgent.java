package io.pharos.interop.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;

/**
 * A transactional producer and a filtering consumer of either release. Arguments: name servers, group.
 *
 * <p>Commands: {@code half TOPIC BODY STATE CHECKED}, where both states are names of {@link LocalTransactionState};
 * {@code send TOPIC BODY NAME=VALUE...}, which responds with the recall handle; {@code recall TOPIC HANDLE} (5.x);
 * {@code subscribe TOPIC SQL}; {@code consumed}. {@code CHECKED} may also be {@link #COMMIT_ONCE}.
 */
public final class DeferredAgent implements TransactionListener {
    /**
     * Commits at the first check, and rolls back at later ones. Apache RocketMQ copies a half message for each check,
     * and delivers every copy that is committed.
     */
    public static final String COMMIT_ONCE = "COMMIT_ONCE";

    private static final String CHECKED = "checked";

    private final List<String> consumed = new CopyOnWriteArrayList<>();
    private final Set<String> committedBodies = ConcurrentHashMap.newKeySet();
    private final TransactionMQProducer producer;

    private DeferredAgent(String group) {
        producer = new TransactionMQProducer(group);
    }

    /** Serves until standard input ends. */
    public static void main(String[] arguments) throws Exception {
        DeferredAgent agent = new DeferredAgent(arguments[1]);
        agent.producer.setNamesrvAddr(arguments[0]);
        agent.producer.setTransactionListener(agent);
        agent.producer.setSendMsgTimeout(Agent.REQUEST_TIMEOUT_MILLIS);
        agent.producer.setMqClientApiTimeout(Agent.REQUEST_TIMEOUT_MILLIS);
        agent.producer.setHeartbeatBrokerInterval(500);
        agent.producer.setPollNameServerInterval(500);
        agent.producer.start();
        Agent.serve(agent::carryOut);
    }

    private List<String> carryOut(List<String> words) throws Exception {
        switch (words.get(0)) {
            case "half" -> {
                Message message = new Message(words.get(1), words.get(2).getBytes(UTF_8));
                message.putUserProperty(CHECKED, words.get(4));
                return List.of(
                        producer.sendMessageInTransaction(message, words.get(3)).getMsgId());
            }
            case "send" -> {
                Message message = new Message(words.get(1), words.get(2).getBytes(UTF_8));
                words.stream()
                        .skip(3)
                        .map(pair -> pair.split("=", 2))
                        .forEach(pair -> message.getProperties().put(pair[0], pair[1]));
                SendResult result = producer.send(message);
                return List.of(
                        String.join(" ", words).contains("TIMER_") ? result.getRecallHandle() : result.getMsgId());
            }
            case "recall" -> {
                return List.of(producer.recallMessage(words.get(1), words.get(2)));
            }
            case "subscribe" -> subscribe(words.get(1), words.get(2));
            case "consumed" -> {}
            default -> throw new IllegalArgumentException("no such order: " + words);
        }
        return consumed;
    }

    private void subscribe(String topic, String sql) throws Exception {
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(producer.getProducerGroup() + "-" + topic);
        consumer.setNamesrvAddr(producer.getNamesrvAddr());
        consumer.setMqClientApiTimeout(Agent.REQUEST_TIMEOUT_MILLIS);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(topic, MessageSelector.bySql(sql));
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            messages.forEach(message -> consumed.add(new String(message.getBody(), UTF_8)));
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
    }

    @Override
    public LocalTransactionState executeLocalTransaction(Message message, Object state) {
        return LocalTransactionState.valueOf((String) state);
    }

    @Override
    public LocalTransactionState checkLocalTransaction(MessageExt message) {
        String state = message.getUserProperty(CHECKED);
        if (state.equals(COMMIT_ONCE)) {
            return committedBodies.add(new String(message.getBody(), UTF_8))
                    ? LocalTransactionState.COMMIT_MESSAGE
                    : LocalTransactionState.ROLLBACK_MESSAGE;
        }
        return LocalTransactionState.valueOf(state);
    }
}

package io.pharos.interop.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.rocketmq.client.impl.MQClientManager;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.selector.SelectMessageQueueByHash;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.common.message.MessageRequestMode;
import org.apache.rocketmq.remoting.protocol.route.BrokerData;
import org.apache.rocketmq.remoting.protocol.subscription.SubscriptionGroupConfig;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;

/**
 * Apache RocketMQ's producer, and the library behind {@code mqadmin}, for generated programs. A program's topic and group
 * have its name, which is the first argument of each command. The process's argument is the name server.
 */
public final class OperatorAgent {
    private final DefaultMQAdminExt admin = new DefaultMQAdminExt(Agent.REQUEST_TIMEOUT_MILLIS);
    private final DefaultMQProducer producer;

    private OperatorAgent(String nameServer) throws Exception {
        admin.setNamesrvAddr(nameServer);
        admin.start();
        producer = new LongTimeoutProducer(nameServer, "programs", null);
        producer.start();
    }

    public static void main(String[] arguments) throws Exception {
        BackgroundCommands.serve(new Ledger(BackgroundCommands.LEDGER), new OperatorAgent(arguments[0])::run);
    }

    private List<String> run(List<String> words) throws Exception {
        String name = words.get(1);
        switch (words.get(0)) {
            case "createGroup" -> createGroup(name, name, words.subList(2, words.size()));
            case "createLane" -> createGroup(name + "-lane", name, words.subList(2, words.size()));
            case "updateTopic" -> updateTopic(name, Integer.parseInt(words.get(2)));
            case "deleteTopic" -> {
                admin.deleteTopicInBroker(masters(), name);
                admin.deleteTopicInNameServer(Set.of(admin.getNamesrvAddr()), name);
            }
            case "deleteLists" -> deleteLists(words.subList(1, words.size()));
            case "reset" -> admin.resetOffsetByTimestamp(name, name, Long.parseLong(words.get(2)), true);
            case "route" -> {
                return admin.examineTopicRouteInfo(name).getQueueDatas().stream()
                        .map(queues -> queues.getBrokerName() + "/" + queues.getReadQueueNums())
                        .sorted()
                        .toList();
            }
            case "offsets" -> {
                return offsets(name);
            }
            case "send" -> {
                return List.of(
                        send(new MessageQueue(name, words.get(2), Integer.parseInt(words.get(3))), words.get(4)));
            }
            case "sendKey" -> {
                return List.of(sendKey(name, words.get(2), words.get(3)));
            }
            default -> throw new IllegalArgumentException("unknown command " + words);
        }
        return List.of();
    }

    private Set<String> masters() throws Exception {
        Set<String> masters = new HashSet<>();
        for (BrokerData group :
                admin.examineBrokerClusterInfo().getBrokerAddrTable().values()) {
            masters.add(group.getBrokerAddrs().get(0L));
        }
        return masters;
    }

    /** The settings are {@code WAY [RETRIES SHARED]}: -1 for the default retries, and the {@code -q} of {@code setConsumeMode}. */
    private void createGroup(String name, String topic, List<String> settings) throws Exception {
        String way = settings.get(0);
        int retries = settings.size() > 1 ? Integer.parseInt(settings.get(1)) : -1;
        int shared = settings.size() > 2 ? Integer.parseInt(settings.get(2)) : 0;
        SubscriptionGroupConfig group = new SubscriptionGroupConfig();
        group.setGroupName(name);
        if (retries >= 0) {
            group.setRetryMaxTimes(retries);
        }
        group.setConsumeMessageOrderly(way.equals("GRPC_FIFO"));
        if (way.endsWith("_KEYS")) {
            group.getAttributes().put("+key.max.inflight", "1");
        } else if (way.endsWith("_BROADCAST")) {
            group.getAttributes().put("+pop.broadcast", "true");
        }
        for (String master : masters()) {
            admin.createAndUpdateSubscriptionGroupConfig(master, group);
            if (way.startsWith("POP")) {
                admin.setMessageRequestMode(
                        master, topic, name, MessageRequestMode.POP, shared, Agent.REQUEST_TIMEOUT_MILLIS);
            }
        }
    }

    private void updateTopic(String name, int queues) throws Exception {
        for (String master : masters()) {
            admin.createAndUpdateTopicConfig(master, new TopicConfig(name, queues, queues, 6));
        }
    }

    /** Deletes the topics and groups of several programs with the requests of 5.5.1, whose jars the agents are not compiled with. */
    private void deleteLists(List<String> names) throws Exception {
        Object api = MQClientManager.getInstance()
                .getOrCreateMQClientInstance(producer)
                .getMQClientAPIImpl();
        for (String master : masters()) {
            api.getClass()
                    .getMethod("deleteTopicInBrokerList", String.class, List.class, long.class)
                    .invoke(api, master, names, Agent.REQUEST_TIMEOUT_MILLIS);
            api.getClass()
                    .getMethod("deleteSubscriptionGroupList", String.class, List.class, boolean.class, long.class)
                    .invoke(api, master, names, true, Agent.REQUEST_TIMEOUT_MILLIS);
        }
    }

    /** Lists {@code BROKER/QUEUE/LAG} for the queues of the topic. */
    private List<String> offsets(String name) throws Exception {
        return admin.examineConsumeStats(name, name).getOffsetTable().entrySet().stream()
                .filter(queue -> queue.getKey().getTopic().equals(name))
                .map(queue -> queue.getKey().getBrokerName() + "/"
                        + queue.getKey().getQueueId() + "/"
                        + (queue.getValue().getBrokerOffset() - queue.getValue().getConsumerOffset()))
                .toList();
    }

    /** Returns the queue offset. */
    private String send(MessageQueue queue, String body) throws Exception {
        Message message = new Message(queue.getTopic(), body.getBytes(UTF_8));
        message.getProperties().put("__SHARDINGKEY", queue.getBrokerName() + queue.getQueueId());
        try {
            return Long.toString(producer.send(message, queue).getQueueOffset());
        } catch (Exception failure) {
            MQClientManager.getInstance()
                    .getOrCreateMQClientInstance(producer)
                    .updateTopicRouteInfoFromNameServer(queue.getTopic());
            throw failure;
        }
    }

    /** Returns {@code BROKER/QUEUE/OFFSET}. The brokers of a program wait only briefly for old routes, so it uses a new one. */
    private String sendKey(String topic, String key, String body) throws Exception {
        MQClientManager.getInstance().getOrCreateMQClientInstance(producer).updateTopicRouteInfoFromNameServer(topic);
        Message message = new Message(topic, body.getBytes(UTF_8));
        message.getProperties().put("__SHARDINGKEY", key);
        SendResult result = producer.send(message, new SelectMessageQueueByHash(), key);
        return result.getMessageQueue().getBrokerName() + "/"
                + result.getMessageQueue().getQueueId() + "/" + result.getQueueOffset();
    }
}

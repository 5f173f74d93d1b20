package io.pharos.interop.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.remoting.RPCHook;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;

/**
 * Runs the consumers of generated programs with Apache RocketMQ's remoting client. Each has its own connections, as if it
 * had its own process. A program's topic and group have its name. Arguments: the name server, and a directory for offsets.
 *
 * <p>The commands are {@code start PROGRAM MEMBER WAY FIRST|LAST QUEUES [RETRIES]}, which returns once the consumer reads that many
 * queues, {@code stop PROGRAM MEMBER}, {@code stopPolling PROGRAM MEMBER}, and {@code seek PROGRAM MEMBER}, which goes to the oldest messages.
 */
public final class RemotingApplicationAgent {
    static final int INTERVAL_MILLIS = 4_000;

    private static final int COMMIT_MILLIS = 1_500;
    private static final int START_SECONDS = 90;

    private final String nameServer;
    private final Ledger ledger;
    private final Map<List<String>, Running> running = new ConcurrentHashMap<>();
    private final AtomicInteger starts = new AtomicInteger();

    /** A consumer that was started. */
    interface Running {
        void stop() throws Exception;

        default void stopPolling() throws Exception {
            throw new UnsupportedOperationException("this consumer does not poll");
        }

        default void seekToOldest() throws Exception {
            throw new UnsupportedOperationException("this consumer cannot seek");
        }
    }

    /** What a consumer is started with. */
    record Setup(
            String nameServer,
            String program,
            String member,
            String instance,
            ConsumeFromWhere from,
            MessageHandler handler,
            RPCHook hook) {
        /** Shortens the client's intervals by its own settings. */
        void configure(ClientConfig client) {
            client.setNamesrvAddr(nameServer);
            // The client id names the file of a broadcast's offsets, and other tests change this machine's addresses.
            client.setClientIP("127.0.0.1");
            client.setInstanceName(instance);
            client.setPollNameServerInterval(INTERVAL_MILLIS);
            client.setHeartbeatBrokerInterval(INTERVAL_MILLIS);
            client.setPersistConsumerOffsetInterval(COMMIT_MILLIS);
            client.setPullTimeDelayMillsWhenException(COMMIT_MILLIS);
            client.setClientCallbackExecutorThreads(1);
            client.setMqClientApiTimeout(Agent.REQUEST_TIMEOUT_MILLIS);
        }

        boolean handle(List<MessageExt> messages) {
            return messages.stream().allMatch(message -> handler.handle(new String(message.getBody(), UTF_8)));
        }
    }

    /** Notes the queues that a consumer pulls or pops, because {@code start()} returns before it has chosen its offsets. */
    private static final class ReadQueues implements RPCHook {
        private static final Set<Integer> READS = Set.of(11, 361, 200_050);

        private final Set<String> queues = ConcurrentHashMap.newKeySet();

        @Override
        public void doBeforeRequest(String address, RemotingCommand request) {
            if (READS.contains(request.getCode())) {
                request.makeCustomHeaderToNet();
                if (!request.getExtFields().get("topic").startsWith("%")) {
                    queues.add(address + "/" + request.getExtFields().get("queueId"));
                }
            }
        }

        @Override
        public void doAfterResponse(String address, RemotingCommand request, RemotingCommand response) {}

        void await(int count) throws InterruptedException {
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_SECONDS);
            while (queues.size() < count) {
                if (System.nanoTime() - deadline > 0) {
                    throw new IllegalStateException("it reads only " + queues + " of " + count + " queues");
                }
                Thread.sleep(50);
            }
        }
    }

    private RemotingApplicationAgent(String nameServer, Ledger ledger) {
        this.nameServer = nameServer;
        this.ledger = ledger;
    }

    public static void main(String[] arguments) throws Exception {
        System.setProperty("rocketmq.client.rebalance.waitInterval", Integer.toString(INTERVAL_MILLIS));
        System.setProperty("rocketmq.client.rebalance.lockInterval", Integer.toString(INTERVAL_MILLIS));
        System.setProperty("rocketmq.client.logLevel", "WARN");
        System.setProperty("rocketmq.log.level", "WARN");
        // Offset files outlive the process, and its home directory.
        System.setProperty("rocketmq.client.localOffsetStoreDir", arguments[1]);
        // The first route query of a process loads many classes, and a consumer's has a short timeout.
        new LongTimeoutProducer(arguments[0], "warm-up", null).start();
        Ledger ledger = new Ledger(BackgroundCommands.LEDGER);
        BackgroundCommands.serve(ledger, new RemotingApplicationAgent(arguments[0], ledger)::run);
    }

    private List<String> run(List<String> words) throws Exception {
        List<String> key = List.copyOf(words.subList(1, 3));
        switch (words.get(0)) {
            case "start" ->
                start(
                        key,
                        words.get(3),
                        words.get(4),
                        Integer.parseInt(words.get(5)),
                        words.size() > 6 ? Integer.parseInt(words.get(6)) : -1);
            case "stop" -> running.remove(key).stop();
            case "stopPolling" -> running.get(key).stopPolling();
            case "seek" -> running.get(key).seekToOldest();
            default -> throw new IllegalArgumentException("unknown command " + words);
        }
        return List.of();
    }

    private void start(List<String> key, String way, String from, int queues, int retries) throws Exception {
        // A broadcasting consumer finds its offsets by its instance name. Other applications get a new one at each
        // start.
        String run =
                way.equals("BROADCAST") ? "" : "-" + ProcessHandle.current().pid() + "-" + starts.incrementAndGet();
        ReadQueues read = new ReadQueues();
        Setup setup = new Setup(
                nameServer,
                key.get(0),
                key.get(1),
                String.join("-", key) + run,
                ConsumeFromWhere.valueOf("CONSUME_FROM_" + from + "_OFFSET"),
                new MessageHandler(ledger, key.get(0), key.get(1)),
                read);
        running.put(key, create(setup, way, retries));
        read.await(queues);
    }

    /** One at a time, because a start is costly, and its requests have short timeouts. */
    private synchronized Running create(Setup setup, String way, int retries) throws Exception {
        return switch (way) {
            case "LITE_PULL", "LITE_ASSIGNED" -> new LitePullApplication(setup, way.equals("LITE_ASSIGNED"));
            case "PULL", "PULL_RANGES" -> new PullApplication(setup, way.equals("PULL"));
            default -> push(setup, way, retries);
        };
    }

    private static Running push(Setup setup, String way, int retries) throws Exception {
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(setup.hook());
        consumer.setConsumerGroup(setup.handler().group());
        setup.configure(consumer);
        consumer.setConsumeFromWhere(setup.from());
        consumer.setConsumeThreadMin(2);
        consumer.setConsumeThreadMax(2);
        consumer.setAwaitTerminationMillisWhenShutdown(Agent.REQUEST_TIMEOUT_MILLIS);
        consumer.subscribe(setup.program(), "*");
        if (way.equals("BROADCAST")) {
            ReceiverAgent.beBroadcasting(consumer);
        } else if (way.startsWith("POP")) {
            consumer.setClientRebalance(false);
            consumer.setPopInvisibleTime(15_000);
        } else {
            consumer.setMaxReconsumeTimes(retries);
        }
        if (way.equals("ORDERLY")) {
            consumer.registerMessageListener((MessageListenerOrderly) (messages, context) -> setup.handle(messages)
                    ? ConsumeOrderlyStatus.SUCCESS
                    : ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT);
        } else {
            consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> setup.handle(messages)
                    ? ConsumeConcurrentlyStatus.CONSUME_SUCCESS
                    : ConsumeConcurrentlyStatus.RECONSUME_LATER);
        }
        consumer.start();
        return consumer::shutdown;
    }
}

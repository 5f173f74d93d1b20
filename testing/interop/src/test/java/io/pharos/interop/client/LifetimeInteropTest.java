package io.pharos.interop.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.app.InProcessCommand;
import io.pharos.base.Clock;
import io.pharos.broker.Broker;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.NameServer;
import io.pharos.protocol.broker.GetMinOffset;
import io.pharos.protocol.broker.SetRequestMode;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two instances of each of Apache's clients on two broker groups. The messages are two hours old, and outlast a retention of one hour. */
@Tag(Tags.INTEGRATION)
class LifetimeInteropTest {
    private static final String TOPIC = "prices";
    private static final String CONTROL_TOPIC = "unheld";
    private static final List<String> GROUPS = List.of("push", "orderly", "pop", "lite");
    private static final int INSTANCES = 2;
    private static final int MESSAGES = 200;
    private static final int TIMEOUT_MILLIS = 60_000;

    private final Lab lab = new Lab(getClass());
    private final AtomicLong behindMillis = new AtomicLong(Duration.ofHours(2).toMillis());
    private final Deque<AutoCloseable> started = new ArrayDeque<>();
    private final Map<String, Set<String>> received = new ConcurrentHashMap<>();
    private final List<DefaultLitePullConsumer> polled = new ArrayList<>();
    private String nameServer;

    @TempDir
    Path directory;

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable resource : started) {
            resource.close();
        }
        lab.close();
    }

    @Test
    void eachGroupGetsTheHeldMessagesAndALetterForEachExpiredOne() throws Exception {
        System.setProperty("rocketmq.log.root", "target/lab/LifetimeInteropTest");
        nameServer = lab.nameServer(NameServer.Kind.PHAROS).awaitReady().address();
        AdminClient admin = new AdminClient(
                new AdminConfig(List.of(nameServer), Duration.ofMinutes(1), null, null), Clock.system());
        started.push(admin);
        List<String> brokers = List.of(startBroker("a"), startBroker("b"));
        await().ignoreExceptions().until(() -> Roster.read(admin).brokers().size() == 2);
        GROUPS.forEach(group -> run("group create " + group + " --attribute ttl.dead.letter=true"));
        run("topic create " + TOPIC + " -q 4 --retention 1h --ttl 1d --keep-max-age 7d --keep-for "
                + String.join(",", GROUPS));
        run("topic create " + CONTROL_TOPIC + " -q 1 --retention 1h");
        brokers.forEach(broker -> admin.call(broker, new SetRequestMode(TOPIC, "pop", true, 0)));
        for (int instance = 0; instance < INSTANCES; instance++) {
            send(instance);
        }

        behindMillis.set(0);
        await().until(() -> brokers.stream()
                .allMatch(broker -> GetMinOffset.Answer.from(admin.call(broker, new GetMinOffset(CONTROL_TOPIC, 0))
                                        .ext())
                                .offset()
                        > 0));
        for (int instance = 0; instance < INSTANCES; instance++) {
            for (String group : GROUPS) {
                startConsumer(group, instance);
            }
        }

        Set<String> alive = IntStream.range(0, INSTANCES * MESSAGES)
                .filter(number -> number % 2 == 0)
                .mapToObj(Integer::toString)
                .collect(Collectors.toSet());
        await().atMost(Duration.ofMinutes(2)).untilAsserted(() -> {
            polled.forEach(consumer -> note("lite", consumer.poll(10)));
            for (String group : GROUPS) {
                assertThat(received.get(group)).as(group).containsAll(alive);
                assertThat(lettersOf(admin, group)).as("letters of " + group).isGreaterThanOrEqualTo(alive.size());
            }
        });
        GROUPS.forEach(group -> assertThat(received.get(group)).as(group).isEqualTo(alive));
    }

    private static long lettersOf(AdminClient admin, String group) {
        return Roster.read(admin).brokers().stream()
                .flatMap(broker -> Stream.ofNullable(broker.topics().get("%DLQ%" + group))
                        .flatMap(topic -> broker.ranges(topic).stream()))
                .mapToLong(range -> range.countFrom(0))
                .sum();
    }

    private String startBroker(String name) throws Exception {
        Clock clock = new Clock() {
            @Override
            public long wallMillis() {
                return Clock.system().wallMillis() - behindMillis.get();
            }

            @Override
            public long monotonicNanos() {
                return Clock.system().monotonicNanos();
            }
        };
        Map<String, String> flags = Map.of(
                "brokerName", name,
                "namesrvAddr", nameServer,
                "brokerIP1", "127.0.0.1",
                "bindAddress", "127.0.0.1",
                "listenPort", Integer.toString(TestPorts.reserve()),
                "metricsPort", "-1",
                "storePathRootDir", directory.resolve(name).toString(),
                "mappedFileSizeCommitLog", "8388608",
                "osPageCacheBusyTimeOutMills", "60000",
                "clockJumpHoldSeconds", "0");
        Broker broker = Broker.start(BrokerConfig.reader().flags(flags).build(), clock);
        started.push(broker);
        return broker.address();
    }

    private void run(String line) {
        InProcessCommand result = InProcessCommand.run((line + " --timeout 60s -n " + nameServer).split(" ", -1));
        assertThat(result.exitCode()).as(result.output()).isZero();
    }

    private void configure(ClientConfig client, String name) {
        client.setNamesrvAddr(nameServer);
        client.setInstanceName(name);
        client.setMqClientApiTimeout(TIMEOUT_MILLIS);
        client.setHeartbeatBrokerInterval(1_000);
    }

    /** Odd messages live for a minute. The second instance sends batches. */
    private void send(int instance) throws Exception {
        DefaultMQProducer producer = new DefaultMQProducer("shop");
        configure(producer, "producer-" + instance);
        producer.setSendMsgTimeout(TIMEOUT_MILLIS);
        producer.start();
        started.push(producer::shutdown);
        List<Message> batch = new ArrayList<>();
        for (int number = instance * MESSAGES; number < (instance + 1) * MESSAGES; number++) {
            Message message = new Message(TOPIC, Integer.toString(number).getBytes(StandardCharsets.UTF_8));
            if (number % 2 == 1) {
                message.putUserProperty("PHAROS_TTL_MS", "60000");
            }
            batch.add(message);
            if (instance == 0 || batch.size() == 10) {
                SendResult result = instance == 0 ? producer.send(message) : producer.send(batch);
                assertThat(result.getSendStatus()).isEqualTo(SendStatus.SEND_OK);
                batch.clear();
            }
        }
        for (MessageQueue queue : producer.fetchPublishMessageQueues(CONTROL_TOPIC)) {
            producer.send(new Message(CONTROL_TOPIC, new byte[1]), queue);
        }
    }

    private void startConsumer(String group, int instance) throws Exception {
        received.putIfAbsent(group, ConcurrentHashMap.newKeySet());
        if (group.equals("lite")) {
            DefaultLitePullConsumer consumer = new DefaultLitePullConsumer(group);
            configure(consumer, group + instance);
            consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
            consumer.subscribe(TOPIC, "*");
            consumer.start();
            started.push(consumer::shutdown);
            polled.add(consumer);
            return;
        }
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(group);
        configure(consumer, group + instance);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.setClientRebalance(!group.equals("pop"));
        consumer.subscribe(TOPIC, "*");
        if (group.equals("orderly")) {
            consumer.registerMessageListener((MessageListenerOrderly) (messages, context) -> {
                note(group, messages);
                return ConsumeOrderlyStatus.SUCCESS;
            });
        } else {
            consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
                note(group, messages);
                return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
            });
        }
        consumer.start();
        started.push(consumer::shutdown);
    }

    private void note(String group, List<MessageExt> messages) {
        messages.forEach(message -> received.get(group).add(new String(message.getBody(), StandardCharsets.UTF_8)));
    }
}

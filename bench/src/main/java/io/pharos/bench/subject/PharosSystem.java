package io.pharos.bench.subject;

import io.pharos.bench.load.BlockingConnection;
import io.pharos.bench.load.Rotation;
import io.pharos.bench.process.Machine;
import io.pharos.client.PharosClient;
import io.pharos.client.consumer.PollConsumer;
import io.pharos.client.message.Compression;
import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.client.message.SendReceipt;
import io.pharos.client.producer.Producer;
import io.pharos.protocol.broker.CreateTopics;
import io.pharos.protocol.broker.MessageQueue;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A Pharos name server and broker as the launcher starts them. */
public final class PharosSystem implements MessagingSystem {
    public static final Map<String, String> BATCH_TOPICS = Map.of("defaultTopicQueueType", "BatchCQ");
    static final String BATCHED_NAME = "Pharos, batch topics";

    private final Server nameServer;
    private final Server.Plan plan;
    private final List<Server> slaves = new ArrayList<>();
    private Server broker;
    private final PharosClient client;
    private final Server.Launcher launcher;

    public PharosSystem(Path launcher) throws IOException {
        this(launcher, Map.of());
    }

    public PharosSystem(Path launcher, Map<String, String> brokerSettings) throws IOException {
        this(launcher, brokerSettings, List.of());
    }

    public PharosSystem(Path launcher, Map<String, String> brokerSettings, List<String> brokerJvmOptions)
            throws IOException {
        this.launcher = new Server.Launcher(brokerJvmOptions, Path.of(""), launcher);
        nameServer = Server.start(Server.Kind.PHAROS, new Server.Launcher(List.of(), Path.of(""), launcher));
        Map<String, String> settings =
                new HashMap<>(Map.of("bindAddress", "127.0.0.1", "metricsPort", "0", "namesrvAddr", address()));
        settings.putAll(brokerSettings);
        plan = Server.Plan.fresh(Server.Role.BROKER, settings);
        broker = Server.start(Server.Kind.PHAROS, this.launcher, plan, Server.StartupProbe.ANY);
        client = PharosClient.connect(address());
        client.queues("TBW102");
    }

    /** A master that waits for all of its slaves. */
    public static PharosSystem withCopies(Path launcher, int copies, Map<String, String> settings) throws IOException {
        String count = Integer.toString(copies);
        Map<String, String> group = Map.of("brokerName", "broker-a", "totalReplicas", count, "inSyncReplicas", count);
        Map<String, String> master = new HashMap<>(group);
        master.putAll(settings);
        master.put("brokerRole", "SYNC_MASTER");
        PharosSystem system = new PharosSystem(launcher, master);
        for (int id = 1; id < copies; id++) {
            Map<String, String> slave = new HashMap<>(group);
            slave.put("flushDiskType", settings.getOrDefault("flushDiskType", "ASYNC_FLUSH"));
            slave.putAll(Map.of("brokerRole", "SLAVE", "brokerId", Integer.toString(id)));
            slave.putAll(Map.of("bindAddress", "127.0.0.1", "metricsPort", "0", "namesrvAddr", system.address()));
            system.slaves.add(Server.start(
                    Server.Kind.PHAROS,
                    new Server.Launcher(List.of(), Path.of(""), launcher),
                    Server.Plan.fresh(Server.Role.BROKER, slave),
                    Server.StartupProbe.ANY));
        }
        // The slaves register, and then connect to their master.
        Machine.pause(Duration.ofSeconds(5));
        return system;
    }

    public PharosClient client() {
        return client;
    }

    public Server broker() {
        return broker;
    }

    @Override
    public Path store() {
        return plan.home().resolve("store");
    }

    /** Kills the broker, unless it is dead, and starts it on the same files with further settings. */
    public void restartBroker(Map<String, String> settings) throws IOException {
        plan.settings().putAll(settings);
        broker.kill();
        broker = Server.start(Server.Kind.PHAROS, launcher, plan, Server.StartupProbe.ANY);
    }

    @Override
    public String address() {
        return "127.0.0.1:" + nameServer.port();
    }

    @Override
    public String label() {
        return plan.settings().entrySet().containsAll(BATCH_TOPICS.entrySet()) ? BATCHED_NAME : "Pharos";
    }

    @Override
    public List<Long> serverPids() {
        return Stream.concat(Stream.of(broker, nameServer), slaves.stream())
                .map(Server::pid)
                .toList();
    }

    @Override
    public void createTopics(List<String> topics) throws IOException {
        createTopics(topics, QUEUES);
    }

    public void createTopics(List<String> topics, int queues) throws IOException {
        try (BlockingConnection admin = new BlockingConnection(broker.port())) {
            admin.callChecked(new CreateTopics(topics.stream()
                    .map(topic -> BrokerGroup.topic(topic, queues))
                    .toList()));
        }
        topics.forEach(client::queues);
    }

    @Override
    public long restartCold() throws IOException {
        ProcessHandle.of(broker.pid()).ifPresent(process -> {
            process.destroy();
            process.onExit().join();
        });
        Machine.evict(store());
        long startNanos = System.nanoTime();
        restartBroker(Map.of());
        return startNanos;
    }

    @Override
    public Sender sender(List<String> topics, List<String> keys) {
        return sender(client.producer().compression(Compression.NONE).start(), topics, keys);
    }

    @Override
    public Sender compressingSender(String topic) {
        return sender(client.producer().start(), List.of(topic), List.of());
    }

    public static Sender sender(Producer producer, List<String> topics, List<String> keys) {
        Rotation<String> nextTopic = new Rotation<>(topics);
        Rotation<String> nextKey = new Rotation<>(keys);
        return new Sender() {
            @Override
            public void send(byte[] body, Consumer<@Nullable Throwable> callback) {
                Message message = Message.of(nextTopic.next(), body);
                CompletableFuture<SendReceipt> unused = producer.sendAsync(
                                keys.isEmpty() ? message : message.withOrderingKey(nextKey.next()))
                        .whenComplete((receipt, failure) -> callback.accept(failure));
            }

            @Override
            public void close() {
                producer.close();
            }
        };
    }

    @Override
    public Receiver receiver(String topic, String group) {
        return receiver(client.consumer(group).subscribe(topic).startPolling(), List.of());
    }

    @Override
    public Receiver assigningReceiver(String topic) {
        return assigningReceiver(client, topic);
    }

    public static Receiver assigningReceiver(PharosClient client, String topic) {
        return receiver(client.consumer(topic).manualCommit().startPolling(), client.queues(topic));
    }

    private static Receiver receiver(PollConsumer consumer, List<MessageQueue> toAssign) {
        return new Receiver() {
            private boolean isAssigned = toAssign.isEmpty();

            @Override
            public int poll(Duration timeout, Consumer<byte[]> bodies) {
                if (!isAssigned) {
                    consumer.assign(toAssign);
                    isAssigned = true;
                }
                List<ReceivedMessage> messages = consumer.poll(timeout);
                messages.forEach(message -> bodies.accept(message.body()));
                return messages.size();
            }

            @Override
            public void close() {
                consumer.close();
            }
        };
    }

    @Override
    public void close() throws IOException {
        client.close();
        for (Server slave : slaves) {
            slave.close();
        }
        broker.close();
        nameServer.close();
    }
}

package io.pharos.bench;

import io.pharos.client.PharosClient;
import io.pharos.client.consumer.PollConsumer;
import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.client.message.SendReceipt;
import io.pharos.client.producer.Producer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A Pharos name server and broker as the launcher starts them. */
final class PharosSystem implements MessagingSystem {
    private final Server nameServer;
    private final Server.Plan plan;
    private Server broker;
    private final PharosClient client;
    private final Path launcher;

    PharosSystem(Path launcher) throws IOException {
        this(launcher, Map.of());
    }

    PharosSystem(Path launcher, Map<String, String> brokerSettings) throws IOException {
        this.launcher = launcher;
        Server.Launcher start = new Server.Launcher(List.of(), Path.of(""), launcher);
        nameServer = Server.start(Server.Kind.PHAROS, start);
        Map<String, String> settings = new HashMap<>(brokerSettings);
        settings.putAll(Map.of("bindAddress", "127.0.0.1", "metricsPort", "0", "namesrvAddr", address()));
        plan = Server.Plan.fresh(Server.Role.BROKER, settings);
        broker = Server.start(Server.Kind.PHAROS, start, plan, Server.Question.ANY);
        client = PharosClient.connect(address());
        client.queues("TBW102");
    }

    PharosClient client() {
        return client;
    }

    Server broker() {
        return broker;
    }

    Path store() {
        return plan.home().resolve("store");
    }

    /** Kills the broker, unless it is dead, and starts it on the same files with further settings. */
    void restartBroker(Map<String, String> settings) throws IOException {
        plan.settings().putAll(settings);
        broker.kill();
        broker = Server.start(
                Server.Kind.PHAROS, new Server.Launcher(List.of(), Path.of(""), launcher), plan, Server.Question.ANY);
    }

    String address() {
        return "127.0.0.1:" + nameServer.port();
    }

    @Override
    public String name() {
        return "Pharos";
    }

    @Override
    public List<Long> serverPids() {
        return List.of(broker.pid(), nameServer.pid());
    }

    @Override
    public void createTopic(String topic) throws IOException {
        Server.command(
                launcher.toString(), "topic", "create", topic, "--queues", Integer.toString(QUEUES), "-n", address());
        client.queues(topic);
    }

    @Override
    public Sender sender(String topic) {
        Producer producer = client.producer().start();
        return new Sender() {
            @Override
            public void send(byte[] body, Consumer<@Nullable Throwable> callback) {
                CompletableFuture<SendReceipt> unused = producer.sendAsync(Message.of(topic, body))
                        .whenComplete((receipt, failure) -> callback.accept(failure));
            }

            @Override
            public void close() {
                producer.close();
            }
        };
    }

    @Override
    public Receiver receiver(String topic) {
        PollConsumer consumer = client.consumer(topic).subscribe(topic).startPolling();
        return new Receiver() {
            @Override
            public int poll(Duration timeout, Consumer<byte[]> bodies) {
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
        broker.close();
        nameServer.close();
    }
}

package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.base.FileOps;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.protocol.broker.CheckTransactionState;
import io.pharos.protocol.broker.GetBrokerRuntimeInfo;
import io.pharos.protocol.broker.HeartBeat;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.route.KvTable;
import io.pharos.remoting.Handler;
import io.pharos.remoting.RemotingClient;
import io.pharos.remoting.RemotingClientConfig;
import io.pharos.remoting.RequestTable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A broker whose wall clock a test can set forward, and a producer that receives transaction checks. */
final class DeferredRig implements AutoCloseable {
    static final String TOPIC = "Orders";
    static final String GROUP = "producers";

    final BlockingQueue<MessageRecord> checks = new LinkedBlockingQueue<>();

    private final BrokerRig rig = new BrokerRig();
    private final EventLoop timer = new EventLoop("test-producer-timer");
    private final AtomicLong ahead = new AtomicLong();
    private final RemotingClient producer;
    private final Path folder;
    private final List<String> settings;
    private Broker broker;

    private final Clock clock = new Clock() {
        @Override
        public long wallMillis() {
            return Clock.system().wallMillis() + ahead.get();
        }

        @Override
        public long monotonicNanos() {
            return Clock.system().monotonicNanos();
        }
    };

    DeferredRig(Path folder, String... keysAndValues) throws Exception {
        this.folder = folder;
        settings = List.of(keysAndValues);
        RequestTable handlers = RequestTable.builder()
                .onEventLoop(CheckTransactionState.SPEC, Handler.answering((request, exchange) -> {
                    checks.addAll(MessagingFixture.records(request.body()));
                    return Reply.OK;
                }))
                .build();
        producer = new RemotingClient(
                "test-producer", RemotingClientConfig.DEFAULT, handlers, List.of(), Clock.system(), timer);
        broker = start();
    }

    private Broker start() throws Exception {
        BrokerConfig config = BrokerRig.config(folder, settings.toArray(String[]::new));
        return rig.broker(config, BrokerThreads.start(config, clock));
    }

    /** Stops the broker, runs an action on its files, and starts it again. */
    Broker.LeftBehind restart(Callable<?> whileStopped) throws Exception {
        Broker.LeftBehind left = broker.stop();
        whileStopped.call();
        broker = start();
        return left;
    }

    Broker broker() {
        return broker;
    }

    long now() {
        return clock.wallMillis();
    }

    void advance(Duration time) {
        ahead.addAndGet(time.toMillis());
    }

    void connectProducer() throws Exception {
        HeartBeat beat =
                HeartBeat.of(new HeartBeatBody("client", new TreeSet<>(Set.of(GROUP)), new TreeMap<>(), 0, false));
        assertThat(producer.call("127.0.0.1:" + broker.port(), beat, BrokerRig.TIMEOUT)
                        .get()
                        .code())
                .isZero();
    }

    Command ask(Request request) throws Exception {
        return rig.ask(broker, request);
    }

    CompletableFuture<Command> asking(Request request) {
        return rig.asking(broker, request);
    }

    /** Sends a message whose unique key is its body. Properties are {@code name=value}. */
    Command trySend(String topic, String body, String... properties) throws Exception {
        String text = Stream.concat(Stream.of("UNIQ_KEY=" + body), Stream.of(properties))
                .map(property -> property.replace('=', MessageProperties.BETWEEN) + MessageProperties.END)
                .collect(Collectors.joining());
        return rig.send(broker, topic, body, text);
    }

    SendMessage.Answer send(String body, String... properties) throws Exception {
        Command response = trySend(TOPIC, body, properties);
        assertThat(response.code()).as(String.valueOf(response.remark())).isZero();
        return SendMessage.Answer.from(response.ext());
    }

    List<MessageRecord> records(String topic) throws Exception {
        List<MessageRecord> all = new ArrayList<>();
        for (Command page = ask(BrokerRig.pull(topic, 0, 0));
                page.code() == 0;
                page = ask(BrokerRig.pull(topic, all.size(), 0))) {
            all.addAll(MessagingFixture.records(page.body()));
        }
        return all;
    }

    List<String> bodies(String topic) throws Exception {
        return records(topic).stream().map(MessagingFixture::body).toList();
    }

    void awaitBodies(String topic, String... bodies) {
        await().untilAsserted(() -> assertThat(bodies(topic)).containsExactly(bodies));
    }

    long stat(String key) throws Exception {
        return Long.parseLong(Objects.requireNonNull(
                KvTable.decode(ask(new GetBrokerRuntimeInfo()).body()).table().get(key)));
    }

    /** Flips a bit where a file of a directory first has a text. */
    static Path corrupt(Path directory, String text) throws IOException {
        for (Path file : FileOps.system().list(directory)) {
            byte[] bytes = Files.readAllBytes(file);
            int at = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(text);
            if (at >= 0) {
                bytes[at] ^= 1;
                return Files.write(file, bytes);
            }
        }
        throw new AssertionError("no file has " + text);
    }

    @Override
    public void close() {
        producer.close();
        timer.close();
        rig.close();
    }
}

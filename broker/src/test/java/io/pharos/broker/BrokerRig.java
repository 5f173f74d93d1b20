package io.pharos.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.Clock;
import io.pharos.broker.config.BrokerConfig;
import io.pharos.broker.core.feature.Feature;
import io.pharos.broker.core.feature.FeatureContext;
import io.pharos.broker.storage.store.StorageFeature;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.testcluster.RawClient;
import io.pharos.testcluster.Settings;
import io.pharos.testcluster.TestCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/** Brokers of a test on loopback, and a client that speaks the protocol itself. */
final class BrokerRig implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** Tests move the wall clock, and expect the broker to follow at once. */
    static final String NO_CLOCK_HOLD = "clockJumpHoldSeconds=0";

    /** Further features of the brokers that are started. */
    final List<BiFunction<FeatureContext, StorageFeature, Feature>> features = new ArrayList<>();

    private final RawClient client = new RawClient();
    private final List<Broker> brokers = new ArrayList<>();

    BrokerRig() throws IOException {}

    /** Starts a broker in a directory; settings are keys and values in turn. */
    Broker broker(Path folder, String... settings) throws Exception {
        return broker(config(folder, settings), Clock.system());
    }

    Broker broker(BrokerConfig config, Clock clock) throws IOException {
        return broker(config, BrokerThreads.start(config, clock));
    }

    Broker broker(BrokerConfig config, BrokerThreads threads) throws IOException {
        Broker broker = Broker.start(config, threads, features);
        brokers.add(broker);
        return broker;
    }

    static BrokerConfig config(Path folder, String... settings) throws Exception {
        return TestCluster.loneBroker(folder, NO_CLOCK_HOLD).config(Settings.ofPairs(settings));
    }

    /**
     * Fails all writes of a table until the returned directory is moved away. It looks like a temporary file that cannot be
     * deleted. It appears atomically and under an unused name, because a snapshot may be in progress.
     */
    static Path blockTable(Path folder, String fileName) throws IOException {
        Path obstacle = Files.createDirectory(folder.resolve("obstacle"));
        Files.createFile(obstacle.resolve("content"));
        return Files.move(obstacle, folder.resolve("config/" + fileName + ".gen-0.tmp"));
    }

    Command ask(Broker broker, Request request) throws Exception {
        return asking(broker, request).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    CompletableFuture<Command> asking(Broker broker, Request request) {
        return asking("127.0.0.1:" + broker.port(), request);
    }

    void oneWay(Broker broker, Request request) {
        client.oneWay("127.0.0.1:" + broker.port(), request);
    }

    /** Sends a request to any server. */
    CompletableFuture<Command> asking(String address, Request request) {
        return client.call(address, request);
    }

    /** Sends a message to the first queue of a topic, which is created for it. */
    Command send(Broker broker, String topic, String body, String properties) throws Exception {
        return ask(
                broker,
                new SendMessage(
                        SendMessage.Form.SHORT,
                        "producers",
                        topic,
                        "TBW102",
                        4,
                        0,
                        0,
                        1,
                        0,
                        properties,
                        0,
                        false,
                        null,
                        false,
                        ByteBuffer.wrap(body.getBytes(StandardCharsets.UTF_8))));
    }

    static PullMessage pull(String topic, long offset, long holdMillis) {
        int flags = PullMessage.SUBSCRIPTION | (holdMillis > 0 ? PullMessage.SUSPEND : 0);
        return new PullMessage(false, "consumers", topic, 0, offset, 32, flags, 0, holdMillis, "*", 0, "TAG", null);
    }

    /** The bodies of the messages that a pull gave. */
    static List<String> bodies(Command answer) {
        assertThat(answer.code()).as(String.valueOf(answer.remark())).isZero();
        List<String> bodies = new ArrayList<>();
        ByteBuffer records = answer.body();
        int at = records.position();
        while (at < records.limit()) {
            MessageRecord record = MessageRecord.at(records, at, records.limit());
            if (record == null) {
                throw new AssertionError("no record at " + at);
            }
            bodies.add(StandardCharsets.UTF_8.decode(record.body()).toString());
            at += record.size();
        }
        return bodies;
    }

    @Override
    public void close() {
        brokers.forEach(Broker::close);
        client.close();
    }
}

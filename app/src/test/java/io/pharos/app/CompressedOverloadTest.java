package io.pharos.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.app.fixture.ServerProcess;
import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.GetBrokerRuntimeInfo;
import io.pharos.protocol.broker.GetMaxOffset;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.FrameCodec;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.frame.SerializeType;
import io.pharos.protocol.message.Records;
import io.pharos.protocol.route.KvTable;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.RemotingClient;
import io.pharos.remoting.RemotingClientConfig;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A broker on the default heap under batches that compress more than 100 to 1. Its temporary directory is unusable, so it
 * must load the Zstandard library from elsewhere.
 */
@Tag(Tags.INTEGRATION)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CompressedOverloadTest {
    private static final int MIB = 1 << 20;
    private static final int QUEUES = 16;

    private final int port = TestPorts.reserve();
    private final int haPort = TestPorts.reserve();
    private final int metricsPort = TestPorts.reserve();
    private final EventLoop timer = new EventLoop("test-timer");
    private final List<Socket> sockets = new ArrayList<>();
    private RemotingClient client;
    private ServerProcess broker;
    private final CompressedBatches batches = new CompressedBatches();

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(
                "broker",
                "--listen",
                "127.0.0.1:" + port,
                "--data",
                directory.resolve("store").toString()));
        Stream.of(
                        "metricsPort=" + metricsPort,
                        "mappedFileSizeCommitLog=" + 128 * MIB,
                        "maxMessageSize=" + 100 * MIB,
                        "brokerRole=SYNC_MASTER",
                        "slaveTimeout=45000",
                        "haHousekeepingInterval=120000",
                        "osPageCacheBusyTimeOutMills=45000",
                        "haMaxGapNotInSync=" + Long.MAX_VALUE,
                        "haAllow=127.0.0.1",
                        "haListenPort=" + haPort)
                .forEach(setting -> arguments.addAll(List.of("--set", setting)));
        Path notADirectory = Files.createFile(directory.resolve("tmp"));
        broker = new ServerProcess(List.of("-Djava.io.tmpdir=" + notADirectory), Main.class, arguments);
        broker.untilReady();
        broker.discardOutput();
        client = new RemotingClient("test", RemotingClientConfig.DEFAULT, Clock.system(), timer);
    }

    @AfterEach
    void closeSockets() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    @AfterAll
    void stop() throws InterruptedException {
        client.close();
        timer.close();
        broker.kill();
    }

    @ParameterizedTest
    @ValueSource(strings = {"SimpleCQ", "BatchCQ"})
    void whatIsAcceptedCanBeRead(String type) {
        String topic = create("large", type, "off");

        ok(batches.next(topic, 0, 400, 100_000));

        assertThat(readAll(topic, 0)).isEqualTo(400);
    }

    @Test
    void whatCouldNotBeReadIsRefused() {
        String topic = create("unreadable", "BatchCQ", "off");

        assertThat(call(batches.next(topic, 0, 2, 16 * MIB)).join().remark()).contains("frameMaxLength");
        assertThat(call(batches.next(topic, 0, 70, MIB)).join().remark()).contains("PHAROS_HEAP");
        assertThat(readAll(topic, 0)).isZero();
    }

    /** The batches would fill the heap. Only deduplication keeps them, and so refuses some. */
    @ParameterizedTest
    @CsvSource({"SimpleCQ, off", "BatchCQ, off", "BatchCQ, 10m"})
    void sendsWaitOrFailWhileTheSlaveIsFrozen(String type, String window) throws IOException {
        String topic = create("frozen", type, window);
        String logEnd = KvTable.decode(call(new GetBrokerRuntimeInfo()).join().body())
                .table()
                .get("commitLogMaxOffset");
        Socket slave = connect(haPort);
        // It starts at the end of the log, acknowledges that, and says no more.
        DataOutputStream reports = new DataOutputStream(slave.getOutputStream());
        reports.writeLong(Long.parseLong(logEnd));
        reports.writeLong(Long.parseLong(logEnd));
        await().until(() -> metric("pharos_replica_in_sync_slaves") == 1);

        List<CompletableFuture<Command>> sends = IntStream.range(0, 280)
                .mapToObj(i -> call(batches.next(topic, 0, 100, 10_000)))
                .toList();
        // The requests of a connection are served in order.
        ok(new GetMaxOffset(topic, 0, true));

        assertThat(sends.get(0)).isNotDone();
        assertThat(sends.stream()
                        .filter(CompletableFuture::isDone)
                        .map(send -> send.join().code()))
                .isSubsetOf(window.equals("off") ? List.of() : List.of(ResponseCode.SERVICE_NOT_AVAILABLE));
        assertThat(metric("pharos_memory_used_bytes", "inflated_sends")).isLessThanOrEqualTo(32.0 * MIB);
        slave.close();
        sends.forEach(CompletableFuture::join);
        await().until(() -> metric("pharos_memory_used_bytes", "inflated_sends") == 0);
    }

    @ParameterizedTest
    @CsvSource({"SimpleCQ, pulls", "BatchCQ, pulls", "BatchCQ, pops"})
    void consumersThatStopReadingHarmNoOtherClient(String type, String kind) throws IOException {
        String topic = create(kind, type, "off");
        for (int consumer = 0; consumer < 24; consumer++) {
            Socket socket = connect(port);
            for (int queueId = 0; queueId < QUEUES; queueId++) {
                Request pull = kind.equals("pulls")
                        ? pull(topic, queueId, 0, PullMessage.SUSPEND)
                        : new PopMessage(
                                "g" + consumer,
                                topic,
                                queueId,
                                32,
                                600_000,
                                60_000,
                                Clock.system().wallMillis(),
                                true,
                                null,
                                null,
                                false,
                                null);
                socket.getOutputStream()
                        .write(FrameCodec.encode(
                                Command.request(pull.spec().code(), queueId, pull.toExt(), Command.NO_BODY),
                                SerializeType.JSON));
            }
        }
        await().until(() -> metric("pharos_memory_used_bytes", "waiting_" + kind) >= 24 * QUEUES * 500);

        for (int queueId = 0; queueId < QUEUES; queueId++) {
            ok(batches.next(topic, queueId, 3, MIB));
        }

        for (int queueId = 0; queueId < QUEUES; queueId++) {
            assertThat(readAll(topic, queueId)).isEqualTo(3);
        }
        assertThat(metric("pharos_memory_used_bytes", "unpacked_batches")).isLessThanOrEqualTo(16.0 * MIB);
    }

    private Socket connect(int to) throws IOException {
        Socket socket = new Socket();
        sockets.add(socket);
        socket.setReceiveBufferSize(4_096);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), to));
        return socket;
    }

    private double metric(String name, String... labels) throws IOException {
        try (var page = URI.create("http://127.0.0.1:" + metricsPort + "/metrics")
                .toURL()
                .openStream()) {
            return new String(page.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(name) && Stream.of(labels).allMatch(line::contains))
                    .map(line -> Double.valueOf(line.substring(line.lastIndexOf(' '))))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private String create(String prefix, String type, String window) {
        String name = prefix + type + window;
        Map<String, String> attributes = Map.of("+queue.type", type, "+dedup.window", window);
        ok(new CreateTopic(new TopicConfig(name, QUEUES, QUEUES, 6, 0, false, "SINGLE_TAG", attributes), "", null));
        return name;
    }

    private static PullMessage pull(String topic, int queueId, long offset, int flag) {
        return new PullMessage(
                false,
                "g",
                topic,
                queueId,
                offset,
                32,
                PullMessage.SUBSCRIPTION | flag,
                0,
                60_000,
                "*",
                0,
                "TAG",
                null);
    }

    /** Returns the number of messages. */
    private int readAll(String topic, int queueId) {
        int count = 0;
        for (Command response = call(pull(topic, queueId, 0, 0)).join();
                response.code() != ResponseCode.PULL_NOT_FOUND;
                response = call(pull(topic, queueId, count, 0)).join()) {
            assertThat(response.code()).as(response.remark()).isZero();
            count += Records.of(response.body()).size();
        }
        return count;
    }

    private void ok(Request request) {
        Command response = call(request).join();
        assertThat(response.code()).as(response.remark()).isZero();
    }

    private CompletableFuture<Command> call(Request request) {
        return client.call("127.0.0.1:" + port, request, Duration.ofMinutes(1));
    }
}

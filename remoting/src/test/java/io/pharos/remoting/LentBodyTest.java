package io.pharos.remoting;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FrameCodec;
import io.pharos.protocol.frame.LentBody;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.SerializeType;
import io.pharos.testkit.TestCertificate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Zero-copy bodies arrive intact and are released exactly once, whatever happens to the response. */
class LentBodyTest {
    private static final int ONE_WAY = 2;

    @TempDir
    private Path directory;

    private final EventLoop scheduler = new EventLoop("test-scheduler");
    private final WorkerPool workers = new WorkerPool("test-worker", 2, 1_000);
    private final AtomicInteger unreleased = new AtomicInteger();
    private final AtomicInteger lent = new AtomicInteger();
    private final CompletableFuture<Reply> later = new CompletableFuture<>();

    private RemotingServer start(@Nullable TlsConfig tls) throws IOException {
        RequestTable table = RequestTable.builder()
                .onEventLoop(Ping.specOf(1), Handler.answering((ping, exchange) -> reply(ping)))
                .on(workers, Ping.specOf(2), Handler.answering((ping, exchange) -> reply(ping)))
                .onEventLoop(Ping.specOf(3), (ping, exchange) -> later)
                .build();
        RemotingServerConfig config = RemotingServerConfig.builder()
                .bindAddress("127.0.0.1")
                .eventLoopThreads(1)
                .tls(tls)
                .build();
        return RemotingServer.builder(config, table, Clock.system(), scheduler)
                .name("test-server")
                .start();
    }

    @AfterEach
    void stop() {
        workers.close();
        scheduler.close();
    }

    /** Builds parts of the requested lengths, each filled with the letter for its index. */
    private Reply reply(Ping ping) {
        return lend(
                Stream.of(ping.content().split(",", -1)).map(Integer::valueOf).toList());
    }

    private Reply lend(List<Integer> lengths) {
        List<ByteBuffer> parts = new ArrayList<>();
        for (int length : lengths) {
            ByteBuffer part = ByteBuffer.allocateDirect(length + 2);
            for (int i = 0; i < length + 2; i++) {
                part.put(i, (byte) ('a' + parts.size()));
            }
            parts.add(part.slice(1, length));
        }
        unreleased.incrementAndGet();
        lent.incrementAndGet();
        return Reply.ok(ExtFields.EMPTY, new LentBody(parts, unreleased::decrementAndGet));
    }

    private static String expected(List<Integer> lengths) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < lengths.size(); i++) {
            text.append(String.valueOf((char) ('a' + i)).repeat(lengths.get(i)));
        }
        return text.toString();
    }

    private static byte[] request(int code, int opaque, List<Integer> lengths) {
        String content = String.join(",", lengths.stream().map(String::valueOf).toList());
        ByteBuffer body = ByteBuffer.wrap(content.getBytes(StandardCharsets.US_ASCII));
        return FrameCodec.encode(Command.request(code, opaque, ExtFields.EMPTY, body), SerializeType.JSON);
    }

    private void exchange(Raw peer) throws Exception {
        Random random = new Random(1);
        for (int round = 0; round < 40; round++) {
            List<List<Integer>> requested = new ArrayList<>();
            List<byte[]> frames = new ArrayList<>();
            for (int i = 0; i < 5; i++) {
                int maxLength = random.nextBoolean() ? 100_000 : 2_000;
                List<Integer> lengths = Stream.generate(() -> 1 + random.nextInt(maxLength))
                        .limit(1 + random.nextInt(5))
                        .toList();
                requested.add(lengths);
                frames.add(request(1 + round % 2, i, lengths));
            }
            peer.send(Raw.join(frames.toArray(new byte[0][])));
            for (int i = 0; i < 5; i++) {
                Command response = peer.read();
                assertThat(Ping.textOf(response)).isEqualTo(expected(requested.get(response.opaque())));
            }
        }
        Awaitility.await().untilAsserted(() -> assertThat(unreleased).hasValue(0));
        assertThat(lent).hasValue(200);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void bodiesArriveIntactAndAreReleased(boolean secure) throws Exception {
        TestCertificate certificate = secure ? TestCertificate.create(directory, "a") : null;
        TlsConfig tls = certificate == null
                ? null
                : TlsConfig.of(TlsMode.ENFORCING, certificate.certificate(), certificate.key());
        try (RemotingServer server = start(tls)) {
            Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
            try (Raw peer = new Raw(
                    certificate == null
                            ? socket
                            : TestCertificate.trustingFactory(certificate)
                                    .createSocket(socket, "localhost", socket.getPort(), true))) {
                exchange(peer);
            }
        }
    }

    @Test
    void bodyIsReleasedWhenTheConnectionHasClosed() throws Exception {
        try (RemotingServer server = start(null)) {
            try (Raw peer = new Raw(server.port())) {
                peer.send(Raw.request(3, 1, 513, 0, SerializeType.JSON));
                peer.send(request(1, 2, List.of(5)));
                assertThat(peer.read().opaque()).isEqualTo(2);
            }
            Awaitility.await().until(() -> server.connections() == 0);
            later.complete(lend(List.of(100_000)));
            Awaitility.await().untilAsserted(() -> assertThat(unreleased).hasValue(0));
            assertThat(lent).hasValue(2);
        }
    }

    @Test
    void bodiesAreReleasedWhenThePeerStopsReading() throws Exception {
        try (RemotingServer server = start(null);
                Raw peer = new Raw(server.port())) {
            for (int i = 0; i < 100; i++) {
                peer.send(request(1, i, List.of(300_000)));
            }
            assertThat(peer.read().opaque()).isZero();
            peer.hangUp();
            Awaitility.await().until(() -> server.connections() == 0);
            Awaitility.await().untilAsserted(() -> assertThat(unreleased).hasValue(0));
            assertThat(lent.get()).isPositive();
        }
    }

    @Test
    void oneWayRequestReleasesItsBody() throws Exception {
        later.complete(lend(List.of(10)));
        try (RemotingServer server = start(null);
                Raw peer = new Raw(server.port())) {
            peer.send(Raw.request(3, 1, 513, ONE_WAY, SerializeType.JSON));
            Awaitility.await().untilAsserted(() -> assertThat(unreleased).hasValue(0));
        }
    }
}

package io.pharos.remoting;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.internal.PlatformDependent;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.LentBody;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.SerializeType;
import io.pharos.testkit.ManualClock;
import io.pharos.testkit.ManualScheduler;
import io.pharos.testkit.TestCertificate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Peers that do not read their responses, and peers that do not finish their requests. */
class SlowReaderTest {
    private static final int REQUESTS = 400;
    private static final byte[] RESPONSE = new byte[64 * 1024];

    @TempDir
    Path directory;

    private Raw peer(Rig rig, @Nullable TestCertificate certificate) throws Exception {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), rig.server.port());
        socket.setReceiveBufferSize(16 * 1024);
        return new Raw(
                certificate == null
                        ? socket
                        : TestCertificate.trustingFactory(certificate)
                                .createSocket(socket, "localhost", socket.getPort(), true));
    }

    private static UnaryOperator<RemotingServerConfig.Builder> bounded(@Nullable TestCertificate certificate) {
        TlsConfig tls = certificate == null
                ? null
                : TlsConfig.of(TlsMode.ENFORCING, certificate.certificate(), certificate.key());
        return config -> config.writeBuffer(32 * 1024, 128 * 1024)
                .maxQueuedBytes(1 << 20)
                .sendBuffer(16 * 1024)
                .tls(tls);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyThePeerWithTooMuchQueuedOutputIsClosed(boolean secure) throws Exception {
        TestCertificate certificate = secure ? TestCertificate.create(directory, "a") : null;
        try (Rig rig = new Rig(bounded(certificate));
                Raw slow = peer(rig, certificate);
                Raw other = peer(rig, certificate)) {
            for (int i = 0; i < REQUESTS; i++) {
                slow.send(Raw.request(Ping.SLOW, i, 513, 0, SerializeType.ROCKETMQ));
            }
            slow.send(Raw.echo(REQUESTS));
            assertThat(slow.read().opaque()).isEqualTo(REQUESTS);
            rig.slow.complete(Reply.ok(RESPONSE));
            Awaitility.await().untilAsserted(() -> assertThat(rig.events.closed).containsExactly(CloseCause.SLOW));
            other.send(Raw.echo(7));
            assertThat(other.read().opaque()).isEqualTo(7);
            assertThat(rig.server.connections()).isEqualTo(1);
        }
    }

    @Test
    void totalQueuedOutputIsBounded() throws Exception {
        try (Rig rig = new Rig(config ->
                        bounded(null).apply(config).maxQueuedBytes(64 << 20).maxQueuedBytesInAll(4 << 20));
                Raw first = peer(rig, null);
                Raw second = peer(rig, null);
                Raw third = peer(rig, null);
                Raw other = peer(rig, null)) {
            int each = 30;
            for (Raw slow : List.of(first, second, third)) {
                for (int i = 0; i < each; i++) {
                    slow.send(Raw.request(Ping.SLOW, i, 513, 0, SerializeType.ROCKETMQ));
                }
                slow.send(Raw.echo(each));
                assertThat(slow.read().opaque()).isEqualTo(each);
            }
            rig.slow.complete(Reply.ok(RESPONSE));
            Awaitility.await()
                    .untilAsserted(
                            () -> assertThat(rig.events.closed).isNotEmpty().containsOnly(CloseCause.SLOW));
            for (int i = 0; i < each; i++) {
                other.send(Raw.echo(i));
                assertThat(other.read().opaque()).isEqualTo(i);
            }
        }
    }

    @Test
    void pushedRequestsCountAsQueuedOutput() throws Exception {
        try (Rig rig = new Rig(bounded(null));
                Raw slow = peer(rig, null)) {
            slow.send(Raw.echo(1));
            slow.read();
            Connection connection = rig.events.opened.get(0);
            String content = "x".repeat(RESPONSE.length);
            CompletableFuture<Void> last = new CompletableFuture<>();
            for (int i = 0; i < REQUESTS; i++) {
                last = connection.notify(new Ping(Ping.ECHO, "news", content));
            }
            CompletableFuture<Void> lost = last;
            Awaitility.await().untilAsserted(() -> assertThat(lost).isCompletedExceptionally());
            assertThat(connection.isOpen()).isFalse();
            Awaitility.await().untilAsserted(() -> assertThat(rig.events.closed).containsExactly(CloseCause.SLOW));
        }
    }

    @Test
    void aPausedPeerThatReadsAgainGetsEverythingInOrder() throws Exception {
        try (Rig rig = new Rig(config -> bounded(null).apply(config).maxQueuedBytes(4 << 20));
                Raw slow = peer(rig, null)) {
            for (int i = 0; i < 30; i++) {
                slow.send(Raw.request(Ping.BIG, i, 513, 0, SerializeType.ROCKETMQ));
            }
            Awaitility.await().until(() -> !rig.events.results.isEmpty());
            for (int i = 0; i < 30; i++) {
                assertThat(slow.read().opaque()).isEqualTo(i);
            }
            assertThat(rig.events.closed).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {600, 8_000, 200_000})
    void unfinishedFramesOfManyPeersAreBounded(int step) throws Exception {
        int limit = 1 << 20;
        int each = 1_200_000;
        byte[] start = {0, (byte) 0xF0, 0, 0};
        try (Rig rig = new Rig(config -> config.maxPartialBytes(limit))) {
            try (Raw first = new Raw(rig.server.port());
                    Raw second = new Raw(rig.server.port());
                    Raw third = new Raw(rig.server.port());
                    Raw good = new Raw(rig.server.port())) {
                for (Raw peer : new Raw[] {first, second, third}) {
                    sendUntilClosed(peer, start, each, step);
                }
                Awaitility.await().until(() -> rig.events.malformed.get() >= 2);
                good.send(Raw.echo(1));
                assertThat(good.read().opaque()).isEqualTo(1);
            }
            Awaitility.await().until(() -> rig.server.connections() == 0);
            try (Raw later = new Raw(rig.server.port())) {
                byte[] request = Raw.echo(2);
                byte[] padded = Raw.join(Raw.withBody(request, 200_000), Raw.echo(3));
                later.send(padded);
                assertThat(later.read().opaque()).isEqualTo(2);
                assertThat(later.read().opaque()).isEqualTo(3);
            }
        }
    }

    @Test
    void defaultPartialFrameBudgetStaysBelowDirectMemory() {
        int frame = 16 << 20;
        assertThat(RemotingServerConfig.partialBytes(247L << 20, frame))
                .as("of the script's usual heap")
                .isBetween(80L << 20, 83L << 20);
        assertThat(RemotingServerConfig.partialBytes(64L << 20, frame)).isEqualTo(32L << 20);
        assertThat(RemotingServerConfig.partialBytes(8L << 30, frame)).isEqualTo(256L << 20);
        assertThat(RemotingServerConfig.builder().build().maxPartialBytes())
                .isEqualTo(RemotingServerConfig.partialBytes(PlatformDependent.maxDirectMemory(), frame));
    }

    @Test
    void readProgressCountsAsActivity() throws Exception {
        ManualClock clock = new ManualClock();
        ManualScheduler scheduler = new ManualScheduler(clock);
        Rig rig = new Rig(
                config -> bounded(null).apply(config).maxQueuedBytes(4 << 20).drainTime(Duration.ZERO),
                clock,
                scheduler);
        try (rig;
                Raw slow = peer(rig, null)) {
            slow.send(Raw.request(Ping.BIG, 1, 513, 0, SerializeType.ROCKETMQ));
            Awaitility.await().until(() -> !rig.events.results.isEmpty());
            // The kernel's send buffer accepts the first bytes, which looks like activity of the peer.
            Awaitility.await().pollDelay(Duration.ofMillis(100)).until(() -> !isActiveAfterSweep(rig, scheduler));

            for (int i = 0; i < 5; i++) {
                slow.socket.getInputStream().readNBytes(150_000);
                Awaitility.await().until(() -> isActiveAfterSweep(rig, scheduler));
            }

            Awaitility.await().until(() -> !isActiveAfterSweep(rig, scheduler));
            assertThat(isActiveAfterSweep(rig, scheduler)).isFalse();
        }
    }

    /** A queued zero-copy body is not released, so the commit log cannot free the space of old messages. */
    @Test
    void peerThatKeepsReadingTooSlowlyIsClosed() throws Exception {
        ManualClock clock = new ManualClock();
        ManualScheduler scheduler = new ManualScheduler(clock);
        CompletableFuture<Void> released = new CompletableFuture<>();
        ByteBuffer part = ByteBuffer.allocateDirect(8 << 20);
        Rig rig = new Rig(
                config -> bounded(null)
                        .apply(config)
                        .maxQueuedBytes(16 << 20)
                        .maxQueuedBytesInAll(1 << 20)
                        .drainTime(Duration.ZERO),
                clock,
                scheduler);
        try (rig;
                Raw slow = peer(rig, null)) {
            rig.slow.complete(Reply.ok(ExtFields.EMPTY, new LentBody(List.of(part), () -> released.complete(null))));
            slow.send(Raw.request(Ping.SLOW, 1, 513, 0, SerializeType.ROCKETMQ));

            // It may take 120 seconds, and 128 more for 8 MiB.
            for (int i = 0; i < 23; i++) {
                slow.socket.getInputStream().readNBytes(150_000);
                scheduler.advance(Duration.ofSeconds(10));
                rig.server.turn().join();
                assertThat(rig.events.closed).as("after %d steps", i).isEmpty();
            }
            scheduler.advance(Duration.ofSeconds(30));

            Awaitility.await().untilAsserted(() -> assertThat(rig.events.closed).containsExactly(CloseCause.SLOW));
            Awaitility.await().until(released::isDone);
        }
    }

    /** Advances one second, waits until all event loops have checked their connections, and reports new activity. */
    private static boolean isActiveAfterSweep(Rig rig, ManualScheduler scheduler) {
        Connection connection = rig.events.opened.get(0);
        long before = connection.heardNanos();
        scheduler.advance(Duration.ofSeconds(1));
        rig.server.turn().join();
        return connection.heardNanos() > before;
    }

    private static void sendUntilClosed(Raw peer, byte[] start, int bytes, int step) {
        try {
            peer.send(start);
            for (int sent = 0; sent < bytes; sent += step) {
                peer.send(new byte[step]);
            }
        } catch (IOException closed) {
            assertThat(closed).isNotNull();
        }
    }
}

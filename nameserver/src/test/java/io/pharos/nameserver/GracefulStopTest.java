package io.pharos.nameserver;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.FrameCodec;
import io.pharos.protocol.frame.Language;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.frame.SerializeType;
import io.pharos.protocol.namesrv.GetKvConfig;
import io.pharos.protocol.namesrv.GetRouteInfo;
import io.pharos.protocol.namesrv.PutKvConfig;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.LogLines;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the shutdown of a name server while peers send requests. */
@Timeout(180)
@Tag(Tags.INTEGRATION)
class GracefulStopTest {
    private static final int SUCCESS = 0;
    private static final int TOPIC_NOT_EXIST = 17;
    private static final int GO_AWAY = 1500;
    private static final int LAST_VERSION_WITHOUT_GO_AWAY = 475;
    /** The test ends this grace period itself, so that it races against no deadline. */
    private static final int UNTIL_ENDED = 170;

    private static final GetRouteInfo ROUTE = new GetRouteInfo("nobody", true, false, null);

    @TempDir
    private Path directory;

    @Test
    void gracePeriodRejectsNewRequestsButServesOlderPeers() throws Exception {
        try (NameServerRig rig = graceful(UNTIL_ENDED);
                Peer newer = new Peer(rig.server().port());
                Peer older = new Peer(rig.server().port())) {
            assertThat(newer.call(Command.VERSION, ROUTE).code()).isEqualTo(TOPIC_NOT_EXIST);
            assertThat(older.call(LAST_VERSION_WITHOUT_GO_AWAY, ROUTE).code()).isEqualTo(TOPIC_NOT_EXIST);
            CompletableFuture<Void> stop = CompletableFuture.runAsync(rig.server()::close);
            awaitGoAway(newer);

            Command turnedAway = newer.call(Command.VERSION, new PutKvConfig("ns", "k", "v"));
            assertThat(turnedAway.code()).isEqualTo(GO_AWAY);
            assertThat(turnedAway.remark()).isEqualTo("please go away");
            assertThat(older.call(LAST_VERSION_WITHOUT_GO_AWAY, new PutKvConfig("ns", "old", "v"))
                            .code())
                    .isEqualTo(SUCCESS);
            assertThat(rig.metric("rocketmq_rpc_latency_milliseconds_count")).isGreaterThanOrEqualTo(5);
            newer.hangUp();
            older.hangUp();
            rig.server().endGracePeriod();
            stop.get(60, TimeUnit.SECONDS);
        }
        try (NameServerRig rig = new NameServerRig(directory)) {
            rig.start();
            assertThat(rig.call(new GetKvConfig("ns", "old")).ext().get("value"))
                    .isEqualTo("v");
            assertThat(rig.call(new GetKvConfig("ns", "k")).code()).isEqualTo(22);
        }
    }

    @Test
    void pharosClientGetsGoAwayAndNewConnectionsAreRefused() throws Exception {
        try (NameServerRig rig = graceful(UNTIL_ENDED)) {
            int port = rig.server().port();
            assertThat(rig.call(ROUTE).code()).isEqualTo(TOPIC_NOT_EXIST);
            CompletableFuture<Void> stop = CompletableFuture.runAsync(rig.server()::close);

            Awaitility.await().until(() -> rig.call(ROUTE).code() == GO_AWAY);
            Awaitility.await().until(() -> isRefused(port));
            rig.server().endGracePeriod();
            stop.get(60, TimeUnit.SECONDS);
        }
    }

    @Test
    void noScanIsSubmittedWhileTheWriterCloses() throws Exception {
        BlockingWriterClock clock = new BlockingWriterClock();
        try (NameServerRig rig = new NameServerRig(directory, "routeCopyEnable", "false");
                LogLines log = new LogLines(EventLoop.class.getName())) {
            NameServer server = rig.start(clock);
            clock.isArmed = true;
            try {
                clock.blocked.get(60, TimeUnit.SECONDS);
                CompletableFuture<Void> stop = CompletableFuture.runAsync(server::close);

                Awaitility.await()
                        .during(Duration.ofSeconds(2))
                        .until(() -> log.of("event loop task failed").isEmpty());
                clock.released.complete(true);
                stop.get(60, TimeUnit.SECONDS);
            } finally {
                clock.released.complete(true);
            }
            assertThat(log.of("event loop task failed")).isEmpty();
        }
    }

    /** Blocks the route writer in its next task, so that closing it takes several scan periods. */
    private static final class BlockingWriterClock implements Clock {
        final CompletableFuture<Boolean> blocked = new CompletableFuture<>();
        final CompletableFuture<Boolean> released = new CompletableFuture<>();
        volatile boolean isArmed;

        @Override
        public long wallMillis() {
            return Clock.system().wallMillis();
        }

        @Override
        public long monotonicNanos() {
            if (isArmed && Thread.currentThread().getName().equals("routes")) {
                blocked.complete(true);
                released.join();
            }
            return Clock.system().monotonicNanos();
        }
    }

    @Test
    void requestsAcceptedBeforeShutdownAreCompleted() throws Exception {
        int puts = 40;
        try (NameServerRig rig = graceful(1);
                Peer peer = new Peer(rig.server().port())) {
            List<Integer> accepted = new ArrayList<>();
            for (int i = 0; i < puts; i++) {
                accepted.add(peer.send(Command.VERSION, new PutKvConfig("ns", "k" + i, "v")));
            }
            // A connection's frames are accepted in order, and a route query is served immediately. Its response
            // therefore shows that all puts were accepted, although most still wait for the disk.
            int last = peer.send(Command.VERSION, ROUTE);
            assertThat(peer.await(last).code()).isEqualTo(TOPIC_NOT_EXIST);
            CompletableFuture<Void> stop = CompletableFuture.runAsync(rig.server()::close);

            for (int opaque : accepted) {
                assertThat(peer.await(opaque).code()).isEqualTo(SUCCESS);
            }
            peer.awaitEnd();
            peer.hangUp();
            stop.get(60, TimeUnit.SECONDS);

            rig.start();
            assertThat(rig.metric("pharos_kv_entries")).isEqualTo(puts);
        }
    }

    @Test
    void acceptedRequestsAreCompletedWithoutAGracePeriod() throws Exception {
        try (NameServerRig rig = new NameServerRig(directory)) {
            rig.start();
            try (Peer peer = new Peer(rig.server().port())) {
                int put = peer.send(Command.VERSION, new PutKvConfig("ns", "k", "v"));
                int last = peer.send(Command.VERSION, ROUTE);
                peer.await(last);
                CompletableFuture<Void> stop = CompletableFuture.runAsync(rig.server()::close);

                assertThat(peer.await(put).code()).isEqualTo(SUCCESS);
                peer.awaitEnd();
                peer.hangUp();
                stop.get(60, TimeUnit.SECONDS);
            }
        }
    }

    private NameServerRig graceful(int seconds) throws Exception {
        NameServerRig rig = new NameServerRig(
                directory, "enableShutdownGracefully", "true", "shutdownWaitTimeSeconds", Integer.toString(seconds));
        rig.start();
        return rig;
    }

    private static void awaitGoAway(Peer peer) {
        Awaitility.await()
                .pollInterval(Duration.ofMillis(10))
                .until(() -> peer.call(Command.VERSION, ROUTE).code() == GO_AWAY);
    }

    private static boolean isRefused(int port) throws IOException {
        try {
            new Socket(InetAddress.getLoopbackAddress(), port).close();
            return false;
        } catch (ConnectException refused) {
            return true;
        }
    }

    /** A peer of any version on a blocking socket. */
    private static final class Peer implements AutoCloseable {
        private final Socket socket;
        private final DataInputStream in;
        private final Map<Integer, Command> responses = new HashMap<>();
        private int opaque;

        Peer(int port) throws IOException {
            socket = new Socket(InetAddress.getLoopbackAddress(), port);
            socket.setSoTimeout(60_000);
            socket.setTcpNoDelay(true);
            in = new DataInputStream(socket.getInputStream());
        }

        Command call(int version, Request request) throws Exception {
            return await(send(version, request));
        }

        int send(int version, Request request) throws IOException {
            ExtFields fields = request.toExt();
            Command command = new Command(
                    request.spec().code(), Language.JAVA, version, ++opaque, 0, null, fields, request.body());
            socket.getOutputStream().write(FrameCodec.encode(command, SerializeType.JSON));
            return opaque;
        }

        Command await(int wanted) throws Exception {
            Command response = responses.remove(wanted);
            while (response == null) {
                byte[] frame = new byte[in.readInt()];
                in.readFully(frame);
                Command next = FrameCodec.decode(ByteBuffer.wrap(frame));
                if (next.opaque() == wanted) {
                    response = next;
                } else {
                    responses.put(next.opaque(), next);
                }
            }
            return response;
        }

        /** Expects only the frame that makes Apache RocketMQ clients close the connection. */
        void awaitEnd() throws IOException {
            assertThat(in.readAllBytes()).containsExactly(0, 0, 0, 4, 0, 0, 5, 0xdc);
        }

        /** The server waits for its peers to close, so that no response is lost in transit. */
        void hangUp() throws IOException {
            socket.close();
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}

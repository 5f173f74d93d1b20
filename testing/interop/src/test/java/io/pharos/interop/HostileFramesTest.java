package io.pharos.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.RawBroker;
import io.pharos.interop.peer.RawConnection;
import io.pharos.interop.peer.RouteWatch;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sends ten thousand hostile frames from two hundred connections while a normal client keeps querying. */
@Tag(Tags.INTEGRATION)
class HostileFramesTest {
    private static final int CONNECTIONS = 200;
    private static final int FRAMES_EACH = 50;
    private static final int FLOOD = 1000;
    private static final int QUERIES = 100;
    private static final int MAX_OFFSET = 30;
    private static final int SEND = 310;

    /**
     * Each attack opens thousands of connections, and the system has only 28,000 ports for those of the last minute.
     */
    private static final int MAX_ATTACKS = 2;

    private static final int REPLY_MILLIS = 20;
    private static final long SLACK_BYTES = 8L << 20;

    /** A send header in the short form: group, topic, default topic, queue count and the other mandatory fields. */
    private static final Map<String, String> MESSAGE = Map.of(
            "a",
            "normal",
            "b",
            "attacked",
            "c",
            "TBW102",
            "d",
            "4",
            "e",
            "0",
            "f",
            "0",
            "g",
            "1",
            "h",
            "0",
            "i",
            "",
            "j",
            "0");

    private static final byte[] BODY = {'a'};

    private static final Lab LAB = new Lab(HostileFramesTest.class);
    private static final NameServer SERVER = LAB.subject(Map.of());

    @AfterAll
    static void close() {
        LAB.close();
    }

    @Test
    void normalQueriesContinueAndMemoryIsReleased() throws Exception {
        HostileFrames frames = new HostileFrames(List.of());
        RawBroker normal = new RawBroker("normal", "127.0.0.1:19201", List.of("Normal", "Other"));
        try (RawConnection broker = registered(normal);
                RouteWatch watch = new RouteWatch(SERVER.port(), Map.of("Normal", "normal"))) {
            attack(SERVER.port(), frames, 1);
            flood();
            long heapBefore = SERVER.child().heapAfterCollection();
            int threadsBefore = SERVER.child().threads();
            int descriptorsBefore = SERVER.child().descriptors();
            long responsesBefore = watch.responses();

            int attacks = 0;
            int sent = 0;
            while (attacks == 0 || (attacks < MAX_ATTACKS && watch.responses() < responsesBefore + QUERIES)) {
                sent += attack(SERVER.port(), frames, FRAMES_EACH);
                attacks++;
            }
            flood();

            assertThat(sent).isEqualTo(attacks * CONNECTIONS * FRAMES_EACH);
            assertThat(watch.responses()).as("answers under attack").isGreaterThan(responsesBefore);
            await("enough queries")
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> watch.responses() >= responsesBefore + QUERIES);
            assertThat(watch.interruptions()).as("queries not answered").isZero();
            assertThat(watch.wrong()).isEmpty();
            assertThat(SERVER.child().isAlive()).isTrue();
            await("connections are given back")
                    .atMost(Duration.ofSeconds(30))
                    .untilAsserted(
                            () -> assertThat(SERVER.child().descriptors()).isLessThanOrEqualTo(descriptorsBefore + 5));
            await("memory is given back")
                    .atMost(Duration.ofSeconds(30))
                    .untilAsserted(() ->
                            assertThat(SERVER.child().heapAfterCollection()).isLessThan(heapBefore + SLACK_BYTES));
            assertThat(SERVER.child().threads()).isLessThanOrEqualTo(threadsBefore + 5);
            assertThat(normal.register(broker).code()).isZero();
        }
    }

    @Test
    void brokerSurvivesEveryKindOfHostileFrame() throws Exception {
        Broker broker = LAB.broker(
                        BrokerSpec.master("attacked", SERVER.address()).as(Broker.Kind.PHAROS))
                .awaitRegistered(SERVER);

        try (RawConnection normal = new RawConnection(broker.port())) {
            assertThat(normal.call(SEND, MESSAGE, BODY).code()).isZero();

            attack(broker.port(), new HostileFrames(HostileRequests.KINDS), 10);

            assertThat(broker.child().isAlive()).isTrue();
            assertThat(normal.call(SEND, MESSAGE, BODY).code()).isZero();
            Map<String, String> queue = Map.of("topic", "attacked", "queueId", "0");
            assertThat(normal.call(MAX_OFFSET, queue).fields()).containsEntry("offset", "2");
        }
    }

    private static RawConnection registered(RawBroker broker) throws IOException {
        RawConnection connection = new RawConnection(SERVER.port());
        assertThat(broker.register(connection).code()).isZero();
        return connection;
    }

    private static int attack(int port, HostileFrames frames, int each) throws Exception {
        ExecutorService attackers = Executors.newFixedThreadPool(CONNECTIONS);
        List<Future<Integer>> runs = new ArrayList<>();
        for (int attacker = 0; attacker < CONNECTIONS; attacker++) {
            int seed = attacker;
            runs.add(attackers.submit(() -> new Attacker(port, seed).run(frames, each)));
        }
        int sent = 0;
        for (Future<Integer> run : runs) {
            sent += run.get(4, TimeUnit.MINUTES);
        }
        attackers.shutdown();
        return sent;
    }

    private static void flood() throws IOException {
        for (int i = 0; i < FLOOD; i++) {
            new Socket(InetAddress.getLoopbackAddress(), SERVER.port()).close();
        }
    }

    /** Uses one connection after another, each until the server closes it or a random choice replaces it. */
    private static final class Attacker {
        private final int port;
        private final int seed;
        private final Random random;

        Attacker(int port, int seed) {
            this.port = port;
            this.seed = seed;
            this.random = new Random(seed);
        }

        int run(HostileFrames frames, int count) throws IOException {
            Socket socket = connect();
            try {
                for (int i = 0; i < count; i++) {
                    if (!throwAt(socket, frames.bytes(seed * 31 + i, random)) || random.nextInt(4) == 0) {
                        socket.close();
                        socket = connect();
                    }
                }
                return count;
            } finally {
                socket.close();
            }
        }

        private Socket connect() throws IOException {
            Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
            socket.setSoTimeout(REPLY_MILLIS);
            return socket;
        }

        /** Sends the bytes, briefly reads any response, and returns whether the connection is still open. */
        private static boolean throwAt(Socket socket, byte[] bytes) {
            try {
                socket.getOutputStream().write(bytes);
                return socket.getInputStream().read(new byte[4096]) >= 0;
            } catch (SocketTimeoutException silent) {
                return true;
            } catch (IOException ended) {
                return false;
            }
        }
    }
}

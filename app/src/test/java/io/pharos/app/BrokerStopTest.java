package io.pharos.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.app.fixture.ServerProcess;
import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.broker.Broker;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.remoting.RemotingClient;
import io.pharos.remoting.RemotingClientConfig;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the shutdown of a broker process. */
@Timeout(180)
@Tag(Tags.INTEGRATION)
class BrokerStopTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir
    private Path directory;

    @Test
    void exitCodeAndMessageReportPendingWork() throws Exception {
        String address = "127.0.0.1:" + TestPorts.reserve();
        try (ServerProcess broker = ServerProcess.broker(address, directory)) {
            broker.untilReady();
            assertThat(broker.stop()).isEqualTo(ServerProcess.ENDED_BY_SIGTERM);
            assertThat(broker.errors()).isEmpty();
        }
        try (ServerProcess broker = ServerProcess.broker(address, directory)) {
            broker.untilReady();
            sendDelayed(address);
            assertThat(broker.stop()).isEqualTo(Broker.LeftBehind.EXIT_CODE);
            assertThat(broker.errors())
                    .containsExactly("pharos: broker stopped, but 1 delayed messages wait for its next start");
        }
    }

    /**
     * A supervisor may treat the code for pending messages as success, but must restart a broker that ran out of
     * memory.
     */
    @Test
    void aProcessThatRunsOutOfMemoryEndsWithAnotherCode() throws Exception {
        try (ServerProcess greedy = new ServerProcess(Greedy.class, List.of())) {
            assertThat(greedy.end()).isNotZero().isNotEqualTo(Broker.LeftBehind.EXIT_CODE);
        }
    }

    /** Allocates more memory than the heap has. */
    static final class Greedy {
        private Greedy() {}

        public static void main(String[] arguments) {
            System.out.println(new long[Integer.MAX_VALUE / 2].length);
        }
    }

    private static void sendDelayed(String address) throws Exception {
        SendMessage message = new SendMessage(
                SendMessage.Form.SHORT,
                "producers",
                "T",
                "TBW102",
                4,
                0,
                0,
                1,
                0,
                "DELAY\u000118\u0002",
                0,
                false,
                null,
                false,
                ByteBuffer.allocate(1));
        try (EventLoop timer = new EventLoop("test-timer");
                RemotingClient client =
                        new RemotingClient("test", RemotingClientConfig.DEFAULT, Clock.system(), timer)) {
            assertThat(client.call(address, message, TIMEOUT)
                            .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                            .code())
                    .isZero();
        }
    }
}

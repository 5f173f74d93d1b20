package io.pharos.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.app.fixture.ServerProcess;
import io.pharos.base.Clock;
import io.pharos.base.EventLoop;
import io.pharos.protocol.broker.CreateTopic;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.Request;
import io.pharos.protocol.internal.access.AclAction;
import io.pharos.protocol.internal.access.AclEntry;
import io.pharos.protocol.internal.access.AddUser;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.access.UserInfo;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.RemotingClient;
import io.pharos.remoting.RemotingClientConfig;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker on the default heap reaches its limits with the longest names, refuses more, and restarts. */
@Tag(Tags.INTEGRATION)
class LongNameLimitsTest {
    private static final String TOPIC = "t".repeat(127);
    private static final String GROUP = "g".repeat(255);
    private static final int MAX_CONSUMER_GROUP = 120;
    private static final int QUEUES = 1_000;

    private final String address = "127.0.0.1:" + TestPorts.reserve();
    private final EventLoop timer = new EventLoop("test-timer");
    private final RemotingClient client =
            new RemotingClient("test", RemotingClientConfig.DEFAULT, Clock.system(), timer);

    @TempDir
    Path directory;

    LongNameLimitsTest() throws Exception {}

    @AfterEach
    void close() {
        client.close();
        timer.close();
    }

    @Test
    void longIdsAndGroupsAreLimitedInBytes() throws Exception {
        assertThat(fillAndRestart(n -> half(name('群', n), name('单', n)), 100, "ids and names"))
                .isBetween(10_000, 20_000);
    }

    @Test
    @Tag(Tags.SOAK)
    void openTransactionsReachTheirLimit() throws Exception {
        assertThat(fillAndRestart(n -> half(GROUP, "%032d".formatted(n)), 100, "open transactions"))
                .isGreaterThan(125_000);
    }

    @Test
    @Tag(Tags.SOAK)
    void popQueuesReachTheirLimit() throws Exception {
        IntFunction<Request> pop = n -> new PopMessage(
                name('g', n).substring(255 - MAX_CONSUMER_GROUP),
                TOPIC,
                -1,
                1,
                60_000,
                0,
                0,
                true,
                null,
                null,
                false,
                null);
        assertThat(fillAndRestart(pop, 1, "queues with pop state") * QUEUES).isGreaterThan(125_000);
    }

    @Test
    @Tag(Tags.SOAK)
    void usersAreLimitedByTheMemoryBudget() throws Exception {
        IntFunction<Request> user = n -> new AddUser(new UserDetails(
                new UserInfo("user" + n, "secret", false, true),
                IntStream.range(0, 1_000)
                        .mapToObj(entry -> AclEntry.allow("Topic:" + name('t', entry), AclAction.PUB))
                        .toList()));
        assertThat(fillAndRestart(user, 1, "memory budget is used up") * 1_000).isGreaterThan(100_000);
    }

    private static String name(char filler, int number) {
        return String.valueOf(filler).repeat(247) + "%08d".formatted(number);
    }

    /** Returns how many requests were accepted. */
    private int fillAndRestart(IntFunction<Request> requests, int atOnce, String refusal) throws Exception {
        int accepted = 0;
        try (ServerProcess broker = ServerProcess.broker(address, directory)) {
            broker.untilReady();
            broker.discardOutput();
            TopicConfig topic = new TopicConfig(TOPIC, QUEUES, QUEUES, 6, 0, false, "SINGLE_TAG", Map.of());
            assertThat(call(new CreateTopic(topic, "", null)).join().code()).isZero();
            while (IntStream.range(accepted, accepted + atOnce).mapToObj(requests).map(this::call).toList().stream()
                    .map(CompletableFuture::join)
                    .allMatch(response -> isAccepted(response, refusal))) {
                accepted += atOnce;
                assertThat(accepted).isLessThan(200_000);
            }
            broker.kill();
        }
        // The first start replays the log, and the second reads a full snapshot.
        for (int number : List.of(1_000_000, 1_000_001)) {
            try (ServerProcess broker = ServerProcess.broker(address, directory)) {
                broker.untilReady();
                broker.discardOutput();
                assertThat(call(requests.apply(number)).join().remark()).contains(refusal);
                assertThat(call(send(Map.of())).join().code()).isZero();
                assertThat(broker.stop()).isEqualTo(143);
            }
        }
        return accepted;
    }

    private static boolean isAccepted(Command response, String refusal) {
        if (response.code() == 0 || response.code() == PopCodes.POLLING_TIMEOUT) {
            return true;
        }
        assertThat(response.remark()).contains(refusal);
        return false;
    }

    private CompletableFuture<Command> call(Request request) {
        return client.call(address, request, Duration.ofMinutes(1));
    }

    private static SendMessage half(String group, String id) {
        return send(Map.of("TRAN_MSG", "true", "PGROUP", group, "UNIQ_KEY", id));
    }

    private static SendMessage send(Map<String, String> properties) {
        return new SendMessage(
                SendMessage.Form.SHORT,
                "p",
                TOPIC,
                "TBW102",
                1,
                0,
                0,
                1,
                0,
                MessageProperties.format(properties),
                0,
                false,
                null,
                false,
                ByteBuffer.allocate(1));
    }
}

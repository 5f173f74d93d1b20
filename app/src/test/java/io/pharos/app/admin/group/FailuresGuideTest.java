package io.pharos.app.admin.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.group.GroupRetries;
import io.pharos.admin.internal.group.QueueAges;
import io.pharos.app.fixture.ManualPage;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.app.fixture.ServerProcess;
import io.pharos.protocol.internal.retry.RetryPolicy;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows failures.md as typed, with a message that fails until it is a dead letter. */
@Tag(Tags.INTEGRATION)
class FailuresGuideTest {
    private static final ManualPage GUIDE = new ManualPage("applications/failures.md");
    private static final Duration REQUESTED_DELAY = Duration.ofMinutes(5);
    private static final int ATTEMPTS = 6;

    private static final String PROGRAM = """
        import io.pharos.client.PharosClient;
        import io.pharos.client.consumer.RetryAfterException;
        import io.pharos.client.message.ReceivedMessage;
        import java.time.Duration;

        public class Billing {
            public static void main(String[] arguments) throws Exception {
                PharosClient client = PharosClient.builder(arguments[0]).requestTimeout(Duration.ofMinutes(1)).connect();
                %s
                Thread.currentThread().join();
            }

            static boolean tryProcess(ReceivedMessage message) {
                return false;
            }
        }
        """;

    @TempDir
    private Path directory;

    @Test
    void failingMessageIsRetriedByThePolicyAndBecomesADeadLetter() throws Exception {
        try (OperatedCluster cluster = new OperatedCluster(directory, 1)) {
            BrokerClient broker = cluster.startBroker("a");
            cluster.ok("topic create Orders -q 1");
            Messages.send(broker, "Orders", "order-7", "UNIQ_KEY=order-7");

            cluster.ok(arguments(GUIDE.blocks("Set the policy", "sh").get(0)));
            String alert = GUIDE.blocks("Alert on dead letters", "sh").get(0);
            cluster.ok(arguments(alert.lines().findFirst().orElseThrow()));
            Process application = startListener(cluster);
            try {
                for (int attempt = 1; attempt < ATTEMPTS; attempt++) {
                    GroupRetries.Failing failure = awaitStoredRetry(broker, attempt);
                    assertThat(Duration.between(failure.failed(), failure.next()))
                            .isEqualTo(REQUESTED_DELAY);
                    assertThat(cluster.ok(arguments(GUIDE.span("pharos group describe"))))
                            .contains("backoff: 1s..10m", "order-7");
                    cluster.advanceWallClock(REQUESTED_DELAY);
                }
                await().untilAsserted(() -> assertThat(cluster.ok(arguments(GUIDE.span("pharos dlq list"))))
                        .containsPattern("(?m)^ *1 "));
            } finally {
                application.destroyForcibly().onExit().join();
            }

            assertThat(cluster.ok("consume %DLQ%billing --group pager --count 1"))
                    .contains("order-7");
            assertThat(cluster.ok("dlq list billing")).contains("order-7");
            cluster.ok("dlq delete billing --topic Orders --yes");
            assertThat(cluster.ok("dlq list billing")).doesNotContain("order-7");

            cluster.ok("group update billing " + GUIDE.span("--max-retries"));
            assertThat(RetryPolicy.of(broker.groups().get("billing"))).isEqualTo(RetryPolicy.DEFAULT);
        }
    }

    private Process startListener(OperatedCluster cluster) throws IOException {
        String listener = GUIDE.blocks("Set the policy", "java").get(0);
        Path source = Files.writeString(directory.resolve("Billing.java"), PROGRAM.formatted(listener));
        return ServerProcess.startLogged(directory.resolve("Billing.log"), source.toString(), cluster.addresses());
    }

    /** The listener commits its offset once the broker has stored the retry. */
    private static GroupRetries.Failing awaitStoredRetry(BrokerClient broker, int attempt) {
        return await().until(
                        () -> QueueAges.describe(broker.client(), Scope.ALL, "billing")
                                .value(),
                        group -> group.queues().stream().allMatch(queue -> queue.lag() == 0)
                                && group.failing().stream()
                                        .map(GroupRetries.Failing::attempt)
                                        .toList()
                                        .equals(List.of(attempt)))
                .failing()
                .get(0);
    }

    private static String arguments(String command) {
        return command.substring("pharos ".length());
    }
}

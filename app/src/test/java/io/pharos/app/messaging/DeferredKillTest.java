package io.pharos.app.messaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerRef;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.ServerProcess;
import io.pharos.base.Clock;
import io.pharos.protocol.broker.EndTransaction;
import io.pharos.protocol.broker.RecallMessage;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.SysFlag;
import io.pharos.suite.internal.Soak;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills a broker process while it stores, delivers and recalls timers and ends transactions. */
@Tag(Tags.INTEGRATION)
@Tag(Tags.SCALED)
class DeferredKillTest {
    private static final String TOPIC = "orders";
    private static final int ROUNDS = Soak.count(1, 20);

    private final String address = "127.0.0.1:" + TestPorts.reserve();
    private final AdminClient admin =
            new AdminClient(new AdminConfig(List.of(address), Duration.ofMinutes(1), null, null), Clock.system());
    private final BrokerClient broker = new BrokerClient(admin, new BrokerRef("c", "b", address, List.of()));
    private final Set<String> expected = ConcurrentHashMap.newKeySet();
    private final Set<String> forbidden = ConcurrentHashMap.newKeySet();
    private final Map<String, EndTransaction> commits = new ConcurrentHashMap<>();
    private final AtomicInteger numbers = new AtomicInteger();

    DeferredKillTest() throws IOException {}

    @AfterEach
    void close() {
        admin.close();
    }

    @Test
    void nothingIsLostRepeatedOrEarly(@TempDir Path directory) throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            try (ServerProcess process = ServerProcess.broker(address, directory)) {
                process.untilReady();
                int target = numbers.get() + 1_200;
                CompletableFuture<?> load = CompletableFuture.runAsync(this::sendUntilKilled);
                await().until(() -> numbers.get() > target || load.isDone());
                process.kill();
                load.join();
                assertThat(numbers.get()).isGreaterThan(target);
            }
        }
        try (ServerProcess process = ServerProcess.broker(address, directory)) {
            process.untilReady();
            // Producers repeat every commit: those that were applied before a kill must not deliver again.
            commits.values().forEach(commit -> broker.call(commit, ResponseCode.SYSTEM_ERROR));
            await().until(() -> broker.runtime().stats().number("timerCongestNum"), waiting -> waiting <= ROUNDS);
            await().until(this::undelivered, Set::isEmpty);

            Set<String> seen = new HashSet<>();
            assertThat(keys().stream().filter(key -> !seen.add(key)))
                    .as("duplicates")
                    .isEmpty();
            assertThat(seen).noneMatch(forbidden::contains);
            assertThat(Messages.read(broker, TOPIC, 0))
                    .allMatch(record -> record.storeMillis()
                            >= Long.parseLong(MessageProperties.parse(record.properties())
                                    .getOrDefault("TIMER_DELIVER_MS", "0")));
        }
    }

    private Set<String> undelivered() {
        Set<String> missing = new HashSet<>(expected);
        keys().forEach(missing::remove);
        return missing;
    }

    private List<String> keys() {
        return Messages.read(broker, TOPIC, 0).stream()
                .map(record -> MessageProperties.get(record.properties(), "UNIQ_KEY"))
                .toList();
    }

    private void sendUntilKilled() {
        try {
            while (true) {
                sendOne(numbers.getAndIncrement());
            }
        } catch (AdminException killed) {
            assertThat(killed.kind()).as(killed.getMessage()).isEqualTo(AdminException.Kind.UNREACHABLE);
        }
    }

    private void sendOne(int number) {
        String key = "K" + number;
        if (number % 8 == 0) {
            String handle = send(key, "TIMER_DELAY_SEC", "3600").recallHandle();
            broker.call(new RecallMessage("", TOPIC, Objects.requireNonNull(handle)));
            forbidden.add(key);
        } else if (number % 2 == 0) {
            send(key, "TIMER_DELIVER_MS", Long.toString(Clock.system().wallMillis() + number * 37L % 4_000));
            expected.add(key);
        } else {
            SendMessage.Answer half = send(key, "TRAN_MSG", "true");
            boolean commit = number % 8 != 1;
            EndTransaction end = new EndTransaction(
                    TOPIC,
                    "p",
                    half.queueOffset(),
                    MessageId.parse(half.msgId()).physicalOffset(),
                    commit ? SysFlag.COMMIT : SysFlag.ROLLBACK,
                    false,
                    key);
            (commit ? expected : forbidden).add(key);
            if (commit) {
                commits.put(key, end);
            }
            // Some stay open over the kill.
            if (number % 8 != 3) {
                broker.call(end);
            }
        }
    }

    private SendMessage.Answer send(String key, String name, String value) {
        String properties = MessageProperties.format(Map.of("UNIQ_KEY", key, name, value));
        return SendMessage.Answer.from(broker.call(new SendMessage(
                        SendMessage.Form.SHORT,
                        "p",
                        TOPIC,
                        "TBW102",
                        1,
                        0,
                        0,
                        1,
                        0,
                        properties,
                        0,
                        false,
                        null,
                        false,
                        ByteBuffer.allocate(200)))
                .ext());
    }
}

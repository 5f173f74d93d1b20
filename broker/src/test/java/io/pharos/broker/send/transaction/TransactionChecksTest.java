package io.pharos.broker.send.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.base.EventLoop;
import io.pharos.base.FileOps;
import io.pharos.broker.FullDisk;
import io.pharos.broker.MessagingFixture;
import io.pharos.broker.consume.pull.PullSettings;
import io.pharos.broker.core.statelog.StateLog;
import io.pharos.broker.state.topic.Parking;
import io.pharos.protocol.message.Message;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.remoting.LogLimiter;
import io.pharos.store.MessageStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TransactionChecksTest {
    private static final TransactionSettings SETTINGS =
            new TransactionSettings(true, 1_000, 1_000, 15, Long.MAX_VALUE, 10);

    private static final CompletableFuture<?> DELIVERED = CompletableFuture.completedFuture(null);

    @TempDir
    Path folder;

    @Test
    void aFullDiskUsesUpNoChecks() throws Exception {
        assertThat(checksSent(folder.resolve("free"), DELIVERED, 1)).containsExactly("open");
        assertThat(checksSent(new FullDisk().wrapPath(folder).resolve("full"), DELIVERED, 0))
                .isEmpty();
    }

    @Test
    void undeliveredCheckIsNotCounted() throws Exception {
        assertThat(checksSent(folder.resolve("failed"), CompletableFuture.failedFuture(new IOException("closed")), 0))
                .containsExactly("open");
    }

    /** The ids that one step checks when a transaction is overdue. */
    private List<String> checksSent(Path root, CompletableFuture<?> delivery, int expectedCount) throws Exception {
        List<String> checked = new ArrayList<>();
        try (MessagingFixture broker = new MessagingFixture(root, new PullSettings(true, 1_000, true, 100), false);
                StateLog state = new StateLog(
                        broker.store,
                        Files.createTempDirectory(folder, "state"),
                        FileOps.system(),
                        new EventLoop("state"),
                        broker.clock)) {
            MessageStore store = broker.store;
            TransactionTable table = new TransactionTable(store, visitor -> {});
            state.register(table);
            state.start();
            String properties = MessageProperties.format(Map.of(MessageProperties.UNIQUE_KEY, "open"));
            Message message = new Message(
                    "T", 0, 0, 0, 0, store.settings().storeHost(), 0, 0, properties, ByteBuffer.allocate(1));
            // A full disk accepts only this kind of append.
            store.appendState(HalfMessages.half(message, "producers")).get();
            state.catchUp();
            Transactions transactions = new Transactions(
                    table,
                    new DiscardedTransactions(() -> 0),
                    new Parking(store, broker.topics),
                    state,
                    new Transactions.Context(
                            () -> SETTINGS,
                            UnaryOperator.identity(),
                            Runnable::run,
                            (topic, decision, age) -> {},
                            broker.clock));
            TransactionChecks checks = new TransactionChecks(
                    table,
                    transactions,
                    (group, topic) -> (id, half) -> {
                        checked.add(id);
                        return delivery;
                    },
                    state,
                    broker.topics,
                    (topic, offset) -> {},
                    new LogLimiter(broker.clock, "checks", Duration.ofSeconds(10), 20));

            long unused = checks.step(broker.clock.wallMillis() + SETTINGS.timeoutMillis());
            state.applied().get();
            assertThat(table.find("open").checks.count()).isEqualTo(expectedCount);
        }
        return checked;
    }
}

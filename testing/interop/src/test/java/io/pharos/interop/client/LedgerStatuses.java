package io.pharos.interop.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.client.consumer.PollConsumer;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.suite.internal.Soak;
import java.sql.SQLException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Has several threads change the same rows of a {@link LedgerRun}. A trigger records the order of their commits. */
final class LedgerStatuses {
    static final String WAY = "STATUS";
    static final int PARCELS = 12;
    private static final int THREADS = 4;

    private final LedgerProject project;
    private final LedgerRun run;
    private final Random random = new Random(Soak.seed());

    LedgerStatuses(LedgerProject project, LedgerRun run) throws SQLException {
        this.project = project;
        this.run = run;
        run.pharos.withTopic("statuses");
        sql(
                "CREATE TABLE parcels (id VARCHAR(20) PRIMARY KEY, status VARCHAR(20), history TEXT)",
                IntStream.range(0, PARCELS)
                        .mapToObj("('p%d', '', '')"::formatted)
                        .collect(Collectors.joining(", ", "INSERT INTO parcels VALUES ", "")));
        String append = "NEW.history = CONCAT(OLD.history, ' ', NEW.status)";
        String trigger = "CREATE TRIGGER history BEFORE UPDATE ON parcels FOR EACH ROW ";
        if (run.url("main").startsWith("jdbc:mysql")) {
            sql(trigger + "SET " + append);
        } else {
            sql(
                    "CREATE FUNCTION append() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN " + append
                            + "; RETURN NEW; END $$",
                    trigger + "EXECUTE FUNCTION append()");
        }
    }

    List<String> sql(String... statements) throws SQLException {
        return project.sql(run.url("main"), statements);
    }

    /** All threads change one parcel at once, and then the next. */
    void changeAll(LedgerRun.Instance instance) throws InterruptedException {
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try {
            for (int i = 0; i < PARCELS; i++) {
                String parcel = "p" + i;
                Callable<String> change = () -> run.place(instance, "main", WAY, parcel);
                threads.invokeAll(Collections.nCopies(THREADS + random.nextInt(THREADS), change));
            }
        } finally {
            threads.shutdown();
        }
    }

    /** For each parcel, its id and its statuses in the order of their commits. The last one is its stored status. */
    List<String> histories() throws SQLException {
        return sql("SELECT CONCAT(id, history) FROM parcels WHERE history <> ''");
    }

    void assertMessagesFollowTheCommits() throws SQLException {
        List<String> histories = histories();
        long missing = histories.stream()
                .flatMapToInt(String::chars)
                .filter(c -> c == ' ')
                .count();
        assertThat(missing).isGreaterThan(2 * PARCELS);
        Map<String, String> arrived = new HashMap<>();
        try (PollConsumer consumer =
                run.pharos.client().consumer("history").subscribe("statuses").startPolling()) {
            while (missing > 0) {
                List<ReceivedMessage> messages = consumer.poll(LedgerRun.PATIENCE);
                assertThat(messages).isNotEmpty();
                missing -= messages.size();
                for (ReceivedMessage message : messages) {
                    String parcel = message.orderingKey().orElseThrow();
                    arrived.put(parcel, arrived.getOrDefault(parcel, parcel) + " " + message.text());
                }
            }
        }
        assertThat(arrived.values()).containsExactlyInAnyOrderElementsOf(histories);
    }
}

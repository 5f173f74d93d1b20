package io.pharos.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.client.message.ReceivedMessage;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.CannotGetJdbcConnectionException;
import org.springframework.transaction.CannotCreateTransactionException;

class DatabaseOutageTest extends StarterFixture {
    /** A message names the failure of its first 20 calls. The next call has a deadlock, and the one after it succeeds. */
    static class Orders {
        private static final Map<String, Exception> FAILURES = Map.of(
                "transaction", new CannotCreateTransactionException("down", new SQLException("refused")),
                "connection", new CannotGetJdbcConnectionException("down", new SQLException("refused")),
                "pool", new SQLTransientConnectionException("pool - Connection is not available, request timed out"),
                "failover",
                        new IllegalStateException(
                                new SQLException("running with the --read-only option", "HY000", 1290)),
                "tenant", new CannotCreateTransactionException("no target", new IllegalStateException()),
                "constraint", new SQLException("duplicate", "23000"));

        final List<String> stored = new CopyOnWriteArrayList<>();

        @PharosListener(topics = "${topic}", group = "${group}", ordered = true, maxRetries = "${limit:}")
        void on(ReceivedMessage message) throws Exception {
            Exception failure = FAILURES.get(message.text());
            if (failure != null && message.retries() <= 20) {
                throw message.retries() < 20 ? failure : new SQLException("deadlock", "40001");
            }
            stored.add(message.text());
        }
    }

    @Test
    void orderedListenerWaitsForItsDatabaseButNotForABadMessage() {
        send("transaction", "tenant", "connection", "constraint", "pool", "failover");
        application.withBean(Orders.class).run(context -> {
            await().untilAsserted(() -> assertThat(context.getBean(Orders.class).stored)
                    .containsExactly("transaction", "connection", "pool", "failover"));
            assertThat(read("%DLQ%" + group, 2)).map(ReceivedMessage::text).containsExactly("tenant", "constraint");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"limit=16", "pharos.listener.max-retries=16"})
    void explicitLimitHoldsDuringAnOutage(String property) {
        send("transaction", "last");
        application
                .withBean(Orders.class)
                .withPropertyValues(property)
                .run(context -> await().untilAsserted(() ->
                        assertThat(context.getBean(Orders.class).stored).containsExactly("last")));
    }
}

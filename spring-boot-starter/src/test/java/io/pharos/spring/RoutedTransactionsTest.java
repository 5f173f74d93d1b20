package io.pharos.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.client.producer.JdbcTransactionChecker;
import io.pharos.client.producer.Producer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.transaction.support.TransactionTemplate;

/** The transaction table, when the database depends on the thread. */
class RoutedTransactionsTest extends StarterFixture {
    private static final ThreadLocal<@Nullable String> TENANT = new InheritableThreadLocal<>();

    private final DataSource first = database("first");
    private final DataSource second = database("second");

    private DataSource database(String name) {
        return new DriverManagerDataSource("jdbc:h2:mem:" + group + name + ";DB_CLOSE_DELAY=-1");
    }

    @BeforeEach
    void createTables() throws SQLException {
        new JdbcTransactionChecker(first, "outcomes").createTableIfMissing();
        new JdbcTransactionChecker(second, "outcomes").createTableIfMissing();
    }

    @AfterEach
    void dropDatabases() throws SQLException {
        TENANT.remove();
        for (DataSource database : List.of(first, second)) {
            try (Connection connection = database.getConnection()) {
                connection.createStatement().execute("SHUTDOWN");
            }
        }
    }

    private AbstractRoutingDataSource router(Map<Object, Object> targets, boolean hasDefault) {
        AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
            @Override
            protected @Nullable Object determineCurrentLookupKey() {
                return TENANT.get();
            }
        };
        router.setTargetDataSources(targets);
        if (hasDefault) {
            router.setDefaultTargetDataSource(first);
        }
        router.afterPropertiesSet();
        return router;
    }

    private ApplicationContextRunner checkout(DataSource database) {
        return application
                .withBean(DataSource.class, () -> database)
                .withPropertyValues(
                        "pharos.producer.group=" + group,
                        "pharos.producer.transaction-topics=" + topic,
                        "pharos.producer.transaction-table=outcomes");
    }

    private static void asTenant(String tenant, DataSource database, Runnable work) {
        TENANT.set(tenant);
        try {
            new TransactionTemplate(new DataSourceTransactionManager(database))
                    .executeWithoutResult(status -> work.run());
        } finally {
            TENANT.remove();
        }
    }

    private static List<String> outcomes(DataSource database) {
        return new JdbcTemplate(database).queryForList("SELECT outcome FROM outcomes ORDER BY 1", String.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anotherInstanceChecksTheDatabaseOfTheTenant(boolean hasDefault) {
        DataSource database = new LazyConnectionDataSourceProxy(router(Map.of("a", first, "b", second), hasDefault));
        checkout(database).run(context -> {
            Producer producer = context.getBean(Producer.class);
            asTenant("a", database, () -> producer.begin(Message.of(topic, "a")).close());
            asTenant("b", database, () -> producer.begin(Message.of(topic, "b")).close());
            assertThatThrownBy(() -> asTenant("b", database, () -> {
                        producer.begin(Message.of(topic, "declined")).close();
                        throw new IllegalStateException("declined");
                    }))
                    .hasMessage("declined");
        });

        checkout(database).run(context -> {
            await().until(() -> {
                PHAROS.advance(Duration.ofSeconds(10));
                return outcomes(second).equals(List.of("C", "R"));
            });
            List<ReceivedMessage> arrived = read(topic, 2);
            assertThat(arrived).map(ReceivedMessage::text).containsExactlyInAnyOrder("a", "b");
            assertThat(arrived.get(1).properties()).doesNotContainKey("PHAROS_TRANSACTION_DATABASE");
            assertThat(outcomes(first)).containsExactly("C");
        });
    }

    @Test
    void tenantThatIsAddedLaterCanSend() {
        AbstractRoutingDataSource router = router(Map.of("a", first), true);
        checkout(router).run(context -> {
            router.setTargetDataSources(Map.of("a", first, "b", second));
            router.afterPropertiesSet();

            asTenant(
                    "b", router, () -> context.getBean(PharosTemplate.class).sendInTransaction(Message.of(topic, "b")));

            assertThat(read(topic, 1).get(0).property("PHAROS_TRANSACTION_DATABASE"))
                    .hasValue("b");
        });
    }

    @Test
    void targetThatNeverSendsIsNotChanged() {
        new JdbcTemplate(second).update("INSERT INTO outcomes VALUES ('replicated long ago', 'C', 1)");
        DataSource router = router(
                Map.of("primary", first, "replica", second, "down", new DriverManagerDataSource("jdbc:none")), true);
        checkout(router).run(context -> {
            asTenant(
                    "primary",
                    router,
                    () -> context.getBean(PharosTemplate.class).sendInTransaction(Message.of(topic, "a")));

            assertThat(read(topic, 1).get(0).property("PHAROS_TRANSACTION_DATABASE"))
                    .isEmpty();
        });
        assertThat(outcomes(second)).containsExactly("C");
    }

    @Test
    void databaseThatNoCheckCanReachIsRefused() {
        DataSource ownRouter = new AbstractDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                return ("b".equals(TENANT.get()) ? second : first).getConnection();
            }

            @Override
            public Connection getConnection(String user, String password) throws SQLException {
                return getConnection();
            }
        };
        checkout(ownRouter).run(context -> {
            PharosTemplate template = context.getBean(PharosTemplate.class);

            assertThatThrownBy(() -> asTenant("b", ownRouter, () -> template.sendInTransaction(Message.of(topic, "b"))))
                    .hasMessageContaining("checks cannot reach the table");
            asTenant("a", ownRouter, () -> template.sendInTransaction(Message.of(topic, "a")));

            assertThat(read(topic, 1)).map(ReceivedMessage::text).containsExactly("a");
        });
    }
}

package io.pharos.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.base.Clock;
import io.pharos.client.message.Message;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.client.producer.JdbcTransactionChecker;
import io.pharos.client.producer.Producer;
import io.pharos.client.producer.Transaction;
import io.pharos.client.producer.TransactionChecker;
import io.pharos.client.producer.TransactionChecker.Outcome;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** TransactionTableDatabasesTest in the module interop has lost connections and kills, on MySQL and PostgreSQL. */
class TransactionTableTest extends StarterFixture {
    private final DataSource database = new DriverManagerDataSource("jdbc:h2:mem:" + group + ";DB_CLOSE_DELAY=-1");
    private final JdbcTemplate sql = new JdbcTemplate(database);
    private final TransactionTemplate transactions =
            new TransactionTemplate(new DataSourceTransactionManager(database));
    private final ApplicationContextRunner withoutDatabase = application.withPropertyValues(
            "pharos.producer.group=" + group,
            "pharos.producer.transaction-topics=" + topic,
            "pharos.producer.transaction-table=outcomes");
    private final ApplicationContextRunner checkout = withoutDatabase.withBean(DataSource.class, () -> database);

    @AfterEach
    void dropDatabase() throws SQLException {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("SHUTDOWN");
        }
    }

    @Test
    void anotherInstanceDecidesWhatTheFirstHasLeftOpen() {
        checkout.run(context -> {
            Producer producer = context.getBean(Producer.class);
            transactions.executeWithoutResult(status -> {
                producer.begin(Message.of(topic, "rolled back")).close();
                status.setRollbackOnly();
            });
            transactions.executeWithoutResult(
                    status -> producer.begin(Message.of(topic, "committed")).close());
        });

        checkout.run(context -> {
            await().until(() -> {
                PHAROS.advance(Duration.ofSeconds(10));
                return sql.queryForList("SELECT outcome FROM outcomes ORDER BY 1", String.class)
                        .equals(List.of("C", "R"));
            });
            assertThat(read(topic, 1)).map(ReceivedMessage::text).containsExactly("committed");
        });
    }

    @Test
    void rolledBackTransactionRunsAgainWithItsIdempotencyKey() {
        String deduplicated = topic + "-once";
        PHAROS.withTopic(deduplicated, 1, Map.of("dedup.window", "24h"));
        checkout.run(context -> {
            for (String attempt : List.of("first", "second")) {
                transactions.executeWithoutResult(status -> {
                    context.getBean(PharosTemplate.class)
                            .sendInTransaction(Message.of(deduplicated, attempt).withIdempotencyKey("order-1"));
                    if (attempt.equals("first")) {
                        status.setRollbackOnly();
                    }
                });
            }

            assertThat(read(deduplicated, 1)).map(ReceivedMessage::text).containsExactly("second");
        });
    }

    @Test
    void messageThatCannotBeRecordedIsRolledBackAlthoughTheTransactionCommits() {
        checkout.run(context -> {
            PharosTemplate template = context.getBean(PharosTemplate.class);
            new TransactionTemplate(new TransactionTest.Database())
                    .executeWithoutResult(
                            status -> assertThatThrownBy(() -> template.sendInTransaction(Message.of(topic, "lost")))
                                    .hasMessageContaining("does not use the database"));
            sql.execute("DROP TABLE outcomes");
            transactions.executeWithoutResult(
                    status -> assertThatThrownBy(() -> template.sendInTransaction(Message.of(topic, "lost")))
                            .isInstanceOf(DataAccessException.class));
            template.send(topic, "last");

            assertThat(read(topic, 1)).map(ReceivedMessage::text).containsExactly("last");
        });
    }

    @Test
    void transactionOfAnotherDatabaseIsRefusedAlthoughThePoolHasNoAutoCommit() {
        DataSource pool = new DriverManagerDataSource("jdbc:h2:mem:" + group + ";DB_CLOSE_DELAY=-1;AUTOCOMMIT=OFF");
        withoutDatabase.withBean(DataSource.class, () -> pool).run(context -> {
            PharosTemplate template = context.getBean(PharosTemplate.class);
            transactions.executeWithoutResult(
                    status -> assertThatThrownBy(() -> template.sendInTransaction(Message.of(topic, "unrecorded")))
                            .hasMessageContaining("does not use the database"));
            template.send(topic, "last");

            assertThat(read(topic, 1)).map(ReceivedMessage::text).containsExactly("last");
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void transactionOfAnotherDatabaseIsRefusedAlthoughItHasUsedThePool(boolean proxied) {
        DataSource pool = new DriverManagerDataSource("jdbc:h2:mem:" + group + ";DB_CLOSE_DELAY=-1;AUTOCOMMIT=OFF");
        DataSource bean = proxied ? new TransactionAwareDataSourceProxy(pool) : pool;
        withoutDatabase
                .withBean(DataSource.class, () -> bean)
                .run(context -> transactions.executeWithoutResult(status -> {
                    new JdbcTemplate(bean).execute("SELECT 1");
                    assertThatThrownBy(() -> context.getBean(PharosTemplate.class)
                                    .sendInTransaction(Message.of(topic, "unrecorded")))
                            .hasMessageContaining("does not use the database");
                }));
    }

    @Test
    void innermostTransactionMustBeThatOfTheTable() {
        DataSourceTransactionManager otherManager =
                new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
        otherManager.setTransactionExecutionListeners(List.of());
        TransactionTemplate other = new TransactionTemplate(otherManager);
        checkout.withBean("own", PlatformTransactionManager.class, transactions::getTransactionManager)
                .withBean("other", PlatformTransactionManager.class, () -> otherManager)
                .run(context -> {
                    PharosTemplate template = context.getBean(PharosTemplate.class);
                    transactions.executeWithoutResult(outer -> {
                        other.executeWithoutResult(inner -> transactions.executeWithoutResult(joined ->
                                assertThatThrownBy(() -> template.sendInTransaction(Message.of(topic, "early")))
                                        .hasMessageContaining("does not use the database")));
                        template.sendInTransaction(Message.of(topic, "after"));
                    });
                    other.executeWithoutResult(outer -> transactions.executeWithoutResult(
                            inner -> template.sendInTransaction(Message.of(topic, "inside"))));

                    assertThat(read(topic, 2)).map(ReceivedMessage::text).containsExactly("after", "inside");
                });
    }

    @Test
    void transactionAwareProxyRecordsInTheTransactionOfItsTarget() {
        withoutDatabase
                .withBean(DataSource.class, () -> new TransactionAwareDataSourceProxy(database))
                .run(context -> transactions.executeWithoutResult(
                        status -> context.getBean(PharosTemplate.class).sendInTransaction(Message.of(topic, "a"))));

        assertThat(sql.queryForList("SELECT outcome FROM outcomes", String.class))
                .containsExactly("C");
    }

    @Test
    void connectionInAutoCommitModeCannotRecord() throws SQLException {
        JdbcTransactionChecker checker = checker();
        try (Connection connection = database.getConnection()) {
            assertThatThrownBy(() -> checker.record(connection, "id")).hasMessageContaining("auto-commit mode");
        }
    }

    @Test
    void messageFollowsARollbackThatSpringDoesNotSee() {
        checkout.run(context -> {
            PharosTemplate template = context.getBean(PharosTemplate.class);
            transactions.executeWithoutResult(status -> {
                template.sendInTransaction(Message.of(topic, "kept"));
                sql.execute("SAVEPOINT own");
                template.sendInTransaction(Message.of(topic, "undone"));
                sql.execute("ROLLBACK TO SAVEPOINT own");
            });
            template.send(topic, "last");

            assertThat(read(topic, 2)).map(ReceivedMessage::text).containsExactly("kept", "last");
            assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
        });
    }

    /** As PostgreSQL after an error: statements fail until the transaction ends, and its commit silently rolls back. */
    private DataSource aborting(AtomicBoolean aborted) {
        return new DelegatingDataSource(database) {
            @Override
            public Connection getConnection() throws SQLException {
                Connection real = super.getConnection();
                return (Connection) Proxy.newProxyInstance(
                        getClass().getClassLoader(), new Class<?>[] {Connection.class}, (proxy, method, arguments) -> {
                            boolean ends = List.of("commit", "rollback").contains(method.getName());
                            if (ends && aborted.getAndSet(false)) {
                                real.rollback();
                            } else if (method.getName().endsWith("Statement") && aborted.get()) {
                                throw new SQLException("current transaction is aborted", "25P02");
                            }
                            return method.invoke(real, arguments);
                        });
            }
        };
    }

    @ParameterizedTest
    @ValueSource(ints = {Connection.TRANSACTION_READ_COMMITTED, Connection.TRANSACTION_SERIALIZABLE})
    void commitOfAnAbortedTransactionFailsAndDeliversNothing(int isolation) {
        AtomicBoolean aborted = new AtomicBoolean();
        DataSource postgres = aborting(aborted);
        TransactionTemplate local = new TransactionTemplate(new DataSourceTransactionManager(postgres));
        local.setIsolationLevel(isolation);
        withoutDatabase.withBean(DataSource.class, () -> postgres).run(context -> {
            PharosTemplate template = context.getBean(PharosTemplate.class);
            assertThatThrownBy(() -> local.executeWithoutResult(status -> {
                        template.sendInTransaction(Message.of(topic, "aborted"));
                        aborted.set(true);
                    }))
                    .isInstanceOf(DataAccessException.class)
                    .hasMessageContaining("current transaction is aborted");
            local.executeWithoutResult(status -> template.sendInTransaction(Message.of(topic, "committed")));

            assertThat(read(topic, 1)).map(ReceivedMessage::text).containsExactly("committed");
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void errorThatIsCaughtDuringTheCommitDeliversNothing(boolean sendsDuringCommit) {
        AtomicBoolean aborted = new AtomicBoolean();
        DataSource postgres = aborting(aborted);
        TransactionTemplate local = new TransactionTemplate(new DataSourceTransactionManager(postgres));
        withoutDatabase.withBean(DataSource.class, () -> postgres).run(context -> {
            PharosTemplate template = context.getBean(PharosTemplate.class);
            assertThatThrownBy(() -> local.executeWithoutResult(status -> {
                        if (!sendsDuringCommit) {
                            template.sendInTransaction(Message.of(topic, "aborted"));
                        }
                        beforeCommit(() -> {
                            if (sendsDuringCommit) {
                                template.sendInTransaction(Message.of(topic, "aborted"));
                            }
                            aborted.set(true);
                        });
                    }))
                    .hasMessageContaining("is not sent");
            template.send(topic, "last");

            assertThat(read(topic, 1)).map(ReceivedMessage::text).containsExactly("last");
            assertThat(sql.queryForList("SELECT outcome FROM outcomes", String.class))
                    .containsExactly("R");
        });
    }

    static void beforeCommit(Runnable action) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void beforeCommit(boolean readOnly) {
                action.run();
            }
        });
    }

    /** The broker's clock stands still, so no check of its own helps. */
    @ParameterizedTest
    @CsvSource({
        "true, false, false",
        "true, true, false",
        "false, false, false",
        "true, false, true",
        "false, true, true"
    })
    void tableDecidesAfterACommitThatThrows(boolean commits, boolean sendsDuringCommit, boolean losesConnection) {
        TransactionTemplate failing = new TransactionTemplate(new DataSourceTransactionManager(database) {
            private static final long serialVersionUID = 1L;

            @Override
            protected void doCommit(DefaultTransactionStatus status) {
                if (commits) {
                    super.doCommit(status);
                }
                throw new DataAccessResourceFailureException("connection lost");
            }

            @Override
            protected void doRollback(DefaultTransactionStatus status) {
                super.doRollback(status);
                if (losesConnection) {
                    JdbcUtils.closeConnection(DataSourceUtils.getConnection(database));
                }
            }
        });
        checkout.run(context -> {
            PharosTemplate template = context.getBean(PharosTemplate.class);
            Runnable send =
                    () -> template.sendInTransaction(Message.of(topic, "order").withOrderingKey("key"));

            assertThatThrownBy(() -> failing.executeWithoutResult(status -> {
                        if (sendsDuringCommit) {
                            beforeCommit(send);
                        } else {
                            send.run();
                        }
                    }))
                    .hasMessage("connection lost");
            template.send(Message.of(topic, "last").withOrderingKey("key"));

            List<String> expected = commits ? List.of("order", "last") : List.of("last");
            assertThat(read(topic, expected.size())).map(ReceivedMessage::text).isEqualTo(expected);
        });
    }

    @Test
    void orderThatAStatementHasCommittedGetsItsMessageAlthoughSpringRollsBack() {
        checkout.run(context -> {
            transactions.executeWithoutResult(status -> {
                context.getBean(PharosTemplate.class).sendInTransaction(Message.of(topic, "order"));
                sql.execute("CREATE TABLE commits_implicitly (id INT)");
                status.setRollbackOnly();
            });

            assertThat(read(topic, 1)).map(ReceivedMessage::text).containsExactly("order");
        });
    }

    /** As MySQL after a deadlock. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void commitFailsAfterTheDatabaseHasSilentlyStartedANewTransaction(boolean duringCommit) {
        sql.execute("CREATE TABLE orders (id INT)");
        checkout.withBean(PlatformTransactionManager.class, transactions::getTransactionManager)
                .run(context -> {
                    PharosTemplate template = context.getBean(PharosTemplate.class);
                    Runnable rest = () -> {
                        sql.execute("ROLLBACK");
                        sql.update("INSERT INTO orders VALUES (1)");
                        template.sendInTransaction(Message.of(topic, "second"));
                    };

                    assertThatThrownBy(() -> transactions.executeWithoutResult(status -> {
                                template.sendInTransaction(Message.of(topic, "first"));
                                if (duringCommit) {
                                    beforeCommit(rest);
                                } else {
                                    rest.run();
                                }
                            }))
                            .isInstanceOf(UnexpectedRollbackException.class);
                    template.send(topic, "last");

                    assertThat(sql.queryForList("SELECT id FROM orders")).isEmpty();
                    assertThat(read(topic, 1)).map(ReceivedMessage::text).containsExactly("last");
                });
    }

    @Test
    void nestedTransactionThatRollsBackDropsOnlyItsMessage() {
        TransactionTemplate nested = new TransactionTemplate(new DataSourceTransactionManager(database));
        nested.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);
        checkout.run(context -> {
            PharosTemplate template = context.getBean(PharosTemplate.class);
            transactions.executeWithoutResult(outer -> {
                nested.executeWithoutResult(inner -> {
                    template.sendInTransaction(Message.of(topic, "undone").withOrderingKey("key"));
                    inner.setRollbackOnly();
                });
                template.sendInTransaction(Message.of(topic, "kept").withOrderingKey("key"));
            });

            assertThat(read(topic, 1)).map(ReceivedMessage::text).containsExactly("kept");
        });
    }

    @Test
    void checkThatComesFirstMakesTheLocalTransactionFail() throws SQLException {
        JdbcTransactionChecker checker = checker();
        ReceivedMessage message = bornAgo(Duration.ZERO);

        assertThat(checker.check(message)).isEqualTo(Outcome.ROLLBACK);
        try (Connection connection = database.getConnection()) {
            connection.setAutoCommit(false);
            assertThatThrownBy(() -> checker.record(connection, message.messageId()))
                    .hasMessageContaining("run it again");
        }
        assertThat(checker.check(message)).isEqualTo(Outcome.ROLLBACK);
    }

    @Test
    void expiredRowsAreDeletedAndTheirMessagesAreNotRolledBack() throws SQLException {
        JdbcTransactionChecker checker = checker();
        ReceivedMessage old = bornAgo(Duration.ofDays(8));
        sql.update(
                "INSERT INTO outcomes VALUES (?, 'C', ?)",
                old.messageId(),
                old.bornTime().toEpochMilli());
        assertThat(checker.check(old)).isEqualTo(Outcome.COMMIT);
        assertThat(checker.check(bornAgo(Duration.ofDays(3)))).isEqualTo(Outcome.ROLLBACK);

        assertThat(checker.deleteExpired()).isEqualTo(1);

        assertThatThrownBy(() -> checker.check(old)).hasMessageContaining("pharos transaction commit");
    }

    @Test
    void commitWithoutTheStarterDeliversExactlyTheCommittedOrders() throws SQLException {
        JdbcTransactionChecker checker = checker();
        sql.execute("CREATE TABLE orders (id VARCHAR(20))");
        sql.update("INSERT INTO outcomes VALUES ('expired', 'C', 0)");
        try (Producer producer = PHAROS.client()
                .producer()
                .group(group)
                .transactionChecker(checker, topic)
                .start()) {
            for (String order : List.of("deadlock", "lost response", "normal")) {
                try (Connection connection = database.getConnection();
                        Transaction message = producer.begin(Message.of(topic, order))) {
                    connection.setAutoCommit(false);
                    checker.record(connection, message.id());
                    if (order.equals("deadlock")) {
                        connection.rollback();
                    }
                    connection.createStatement().execute("INSERT INTO orders VALUES ('" + order + "')");
                    if (order.equals("normal")) {
                        checker.commit(connection, message);
                    } else {
                        assertThatThrownBy(() -> checker.commit(losingCommitResponse(connection), message))
                                .isInstanceOf(SQLException.class)
                                .hasMessageContaining(order);
                    }
                }
            }

            assertThat(read(topic, 2)).map(ReceivedMessage::text).containsExactlyInAnyOrder("lost response", "normal");
            assertThat(sql.queryForList("SELECT id FROM orders", String.class))
                    .containsExactlyInAnyOrder("lost response", "normal");
            await().until(() -> sql.queryForList("SELECT 1 FROM outcomes WHERE message_id = 'expired'")
                    .isEmpty());
        }
    }

    private Connection losingCommitResponse(Connection real) {
        return (Connection) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Connection.class}, (proxy, method, arguments) -> {
                    Object result = method.invoke(real, arguments);
                    if (method.getName().equals("commit")) {
                        throw new SQLException("lost response", "08007");
                    }
                    return result;
                });
    }

    @ParameterizedTest
    @CsvSource({"0, 10000", "60000, 10000", "500, 500"})
    void checkLimitsTheWaitForAVanishedDatabase(int configuredMillis, int expectedMillis) throws SQLException {
        JdbcTransactionChecker unused = checker();
        AtomicInteger timeout = new AtomicInteger(configuredMillis);
        DataSource pool = new DelegatingDataSource(database) {
            @Override
            public Connection getConnection() throws SQLException {
                Connection real = super.getConnection();
                return (Connection) Proxy.newProxyInstance(
                        getClass().getClassLoader(), new Class<?>[] {Connection.class}, (proxy, method, arguments) -> {
                            if (method.getName().equals("setNetworkTimeout")) {
                                timeout.set((Integer) arguments[1]);
                            } else if (method.getName().equals("prepareStatement")) {
                                assertThat(timeout).hasValue(expectedMillis);
                            }
                            return method.getName().equals("getNetworkTimeout")
                                    ? timeout.get()
                                    : method.invoke(real, arguments);
                        });
            }
        };

        assertThat(new JdbcTransactionChecker(pool, "outcomes").check(bornAgo(Duration.ZERO)))
                .isEqualTo(Outcome.ROLLBACK);
        assertThat(timeout).hasValue(configuredMillis);
    }

    private JdbcTransactionChecker checker() throws SQLException {
        JdbcTransactionChecker checker = new JdbcTransactionChecker(database, "outcomes");
        checker.createTableIfMissing();
        return checker;
    }

    private static ReceivedMessage bornAgo(Duration age) {
        Map<String, Object> values = Map.of(
                "messageId", UUID.randomUUID().toString(),
                "bornTime", Instant.ofEpochMilli(Clock.system().wallMillis()).minus(age));
        return (ReceivedMessage) Proxy.newProxyInstance(
                ReceivedMessage.class.getClassLoader(),
                new Class<?>[] {ReceivedMessage.class},
                (proxy, method, arguments) -> values.get(method.getName()));
    }

    @Test
    void wrongSetUpFailsTheStartupWithItsRemedy() {
        assertFails(withoutDatabase, "needs one DataSource bean");
        assertFails(
                checkout.withClassLoader(new FilteredClassLoader("org.springframework.jdbc")),
                "add spring-boot-starter-jdbc");
        assertFails(
                checkout.withBean(TransactionChecker.class, () -> message -> Outcome.COMMIT), "remove your own bean");
        assertFails(checkout.withPropertyValues("pharos.producer.transaction-table=a;b"), "use letters, digits");
        assertFails(checkout.withPropertyValues("pharos.producer.transaction-retention=1m"), "at least 1 hour");
        assertFails(
                checkout.withPropertyValues("pharos.producer.transaction-table=absent.t"),
                "CREATE INDEX t_age ON absent.t");
    }

    private static void assertFails(ApplicationContextRunner runner, String remedy) {
        runner.run(context -> assertThat(context).getFailure().hasStackTraceContaining(remedy));
    }
}

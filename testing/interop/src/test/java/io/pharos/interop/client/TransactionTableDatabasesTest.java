package io.pharos.interop.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.PharosAdmin;
import io.pharos.client.producer.JdbcTransactionChecker;
import io.pharos.interop.client.LedgerRun.Access;
import io.pharos.interop.client.LedgerRun.Instance;
import io.pharos.interop.client.LedgerRun.Pool;
import io.pharos.interop.client.LedgerRun.Stack;
import io.pharos.interop.peer.DatabaseServer;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.MySql;
import io.pharos.interop.peer.Postgres;
import io.pharos.interop.peer.Shop;
import io.pharos.suite.internal.Soak;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.LogLines;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The transaction table on real databases, under the libraries and pools that applications use. */
@Tag(Tags.INTEGRATION)
class TransactionTableDatabasesTest {
    private static final Map<Product, DatabaseServer> SERVERS = new EnumMap<>(Product.class);
    private static final Map<String, LedgerProject> PROJECTS = new HashMap<>();
    private static final AtomicInteger DATABASES = new AtomicInteger();

    @TempDir
    private static Path directory;

    enum Product {
        MYSQL,
        POSTGRESQL
    }

    private static DatabaseServer server(Product product) throws IOException, InterruptedException {
        if (!SERVERS.containsKey(product)) {
            String subject = "transactions on " + product;
            SERVERS.put(product, product == Product.MYSQL ? MySql.start(subject) : Postgres.start(subject));
        }
        return SERVERS.get(product);
    }

    private static LedgerProject project(String release) throws IOException, InterruptedException {
        if (!PROJECTS.containsKey(release)) {
            PROJECTS.put(release, new LedgerProject(directory.resolve(release), release));
        }
        return PROJECTS.get(release);
    }

    @AfterAll
    static void stopServers() throws IOException {
        for (DatabaseServer server : SERVERS.values()) {
            server.close();
        }
        SERVERS.clear();
        PROJECTS.clear();
    }

    @ParameterizedTest
    @CsvSource({"MYSQL, JPA, HIKARI, false", "POSTGRESQL, MYBATIS, DRUID, true"})
    void exactlyTheCommittedOrdersArrive(Product product, Access access, Pool pool, boolean routed) throws Exception {
        placeOrders(product, new Stack(access, pool, routed), Shop.BOOT_3, 1);
    }

    @Tag(Tags.SOAK)
    @ParameterizedTest
    @CsvSource({
        "MYSQL, MYBATIS, DRUID, true, 3, 1", "POSTGRESQL, JPA, HIKARI, false, 3, 1",
        "MYSQL, JPA, HIKARI, true, 4, 1", "POSTGRESQL, JDBC, HIKARI, false, 4, 1",
        "MYSQL, JPA, DRUID, false, 3, 1", "POSTGRESQL, JPA, DRUID, true, 4, 1",
        "MYSQL, MYBATIS, HIKARI, false, 4, 1", "POSTGRESQL, JDBC, DRUID, true, 3, 1",
        "POSTGRESQL, MYBATIS, HIKARI, true, 3, 1", "POSTGRESQL, MYBATIS, DRUID, false, 4, 1",
        "MYSQL, JDBC, HIKARI, true, 3, 2", "MYSQL, JDBC, DRUID, false, 4, 2"
    })
    void exactlyTheCommittedOrdersArriveInEveryCombination(
            Product product, Access access, Pool pool, boolean routed, int boot, int rounds) throws Exception {
        placeOrders(product, new Stack(access, pool, routed), boot == 3 ? Shop.BOOT_3 : Shop.BOOT_4, rounds);
    }

    private static void placeOrders(Product product, Stack stack, String release, int rounds) throws Exception {
        DatabaseServer server = server(product);
        LedgerProject project = project(release);
        Lab lab = new Lab(TransactionTableDatabasesTest.class);
        try (LedgerRun run = new LedgerRun(lab, project, server, stack, "ledger" + DATABASES.incrementAndGet())) {
            Instance first = run.start();
            LedgerStatuses statuses = new LedgerStatuses(project, run);
            statuses.changeAll(first.awaitReady());
            statuses.assertMessagesFollowTheCommits();
            Instance second = run.start().awaitReady();
            LedgerFaults faults = new LedgerFaults(run, Soak.seed());

            int unconfirmed = faults.loseCommitResponses(first);
            assertThat(run.assertExactlyTheCommittedOrdersArrived()).isEqualTo(unconfirmed);

            if (product == Product.MYSQL) {
                assertThat(placeInADeadlock(project, run, first)).contains("run the whole transaction again");
            } else {
                assertThat(run.place(first, "main", "CAUGHT_ERROR", "none")).isNotEqualTo(LedgerRun.PLACED);
                // On a loaded machine, a check can be faster than the order's own row.
                await().until(() ->
                        run.place(first, "main", "OWN_SAVEPOINT", "none").equals(LedgerRun.PLACED));
            }
            assertThat(run.assertExactlyTheCommittedOrdersArrived()).isEqualTo(unconfirmed);

            faults.cutAtEveryStatement(second);
            faults.killUnderLoad(first, second, server, rounds);
            assertThat(run.assertExactlyTheCommittedOrdersArrived()).isGreaterThan(unconfirmed);
        }
    }

    /** In every run, {@code DatabaseOutageTest} and {@code DatabaseStatesTest} have these errors of a database. */
    @Test
    @Tag(Tags.SOAK)
    void stagesWithKeysAndACanaryOutlastAFailoverAndALock() throws Exception {
        Postgres server = (Postgres) server(Product.POSTGRESQL);
        LedgerProject project = project(Shop.BOOT_3);
        Stack stack = new Stack(Access.JPA, Pool.HIKARI, false);
        try (LedgerRun run = new LedgerRun(new Lab(getClass()), project, server, stack, "stages");
                PharosAdmin admin = PharosAdmin.builder(run.pharos.nameServer())
                        .requestTimeout(LedgerRun.PATIENCE)
                        .connect()) {
            LedgerStatuses statuses = new LedgerStatuses(project, run);
            statuses.sql(
                    "CREATE TABLE handled (n SERIAL, stage TEXT, parcel TEXT, status TEXT, PRIMARY KEY (stage, status))",
                    "ALTER DATABASE stagesmain SET lock_timeout = '200ms'");
            run.pharos.withTopic("checked").withTopic("billed");
            List<String> groups = List.of("first", "second", "stable", "canary");
            groups.forEach(group -> admin.groups().create(group, 16, Map.of()));
            Instance instance = run.start("--stages=true", "--pharos.listener.retry-delay=50ms")
                    .awaitReady();
            await().until(() -> admin.groups().lanes("stable").get(1).state().equals("open"));

            admin.groups().pause("first");
            statuses.changeAll(instance);
            try (Connection rival = project.connect(run.url("main"))) {
                rival.setAutoCommit(false);
                LedgerProject.sql(rival, "LOCK TABLE handled");
                admin.groups().resume("first");
                awaitMoreFailuresThanRetries(server, "due to lock timeout");
                server.restartAsStandby();
            }
            awaitMoreFailuresThanRetries(server, "in a read-only transaction");
            server.promote();
            statuses.changeAll(instance);

            statuses.assertMessagesFollowTheCommits();
            await().atMost(LedgerRun.PATIENCE)
                    .pollInterval(Duration.ofMillis(500))
                    .untilAsserted(() -> assertHandled(statuses));
            for (String group : groups) {
                assertThatThrownBy(() -> admin.topics().describe("%DLQ%" + group))
                        .hasMessageContaining("does not exist");
            }
        }
    }

    private static void awaitMoreFailuresThanRetries(Postgres server, String error) {
        await(error).atMost(LedgerRun.PATIENCE).until(() -> server.logged(error) > 6 * LedgerStatuses.PARCELS);
    }

    /** A dead letter would be missing from a stage. */
    private static void assertHandled(LedgerStatuses statuses) throws SQLException {
        for (String stage : List.of("first", "second")) {
            assertThat(statuses.sql(
                            "SELECT parcel || ' ' || string_agg(status, ' ' ORDER BY n) FROM handled WHERE stage = '"
                                    + stage + "' GROUP BY parcel"))
                    .containsExactlyInAnyOrderElementsOf(statuses.histories());
        }
        assertThat(statuses.sql("SELECT status FROM handled WHERE stage IN ('stable', 'canary')"))
                .containsExactlyInAnyOrderElementsOf(statuses.sql("SELECT status FROM handled WHERE stage = 'first'"));
        assertThat(statuses.sql("SELECT DISTINCT stage FROM handled")).hasSize(4);
    }

    /** MySQL rolls back the application's transaction, because the rival has changed more rows. */
    private static String placeInADeadlock(LedgerProject project, LedgerRun run, Instance instance) throws Exception {
        String url = run.url("main");
        project.sql(
                url, "CREATE TABLE stock (id INT PRIMARY KEY, amount INT)", "INSERT INTO stock VALUES (1, 9), (2, 9)");
        FutureTask<String> order = new FutureTask<>(() -> {
            String result;
            do {
                result = run.place(instance, "main", "CAUGHT_DEADLOCK", "none");
                // On a loaded machine, a check can be faster than the order's own row.
            } while (result.contains("a transaction check has already"));
            return result;
        });
        try (Connection rival = project.connect(url)) {
            rival.setAutoCommit(false);
            LedgerProject.sql(
                    rival, "INSERT INTO stock VALUES " + rows("(%d, 0)"), "UPDATE stock SET amount = 8 WHERE id = 2");
            new Thread(order).start();
            await().until(() -> project.sql(url, "SELECT id FROM stock WHERE id = 1 FOR UPDATE SKIP LOCKED")
                    .isEmpty());
            LedgerProject.sql(rival, "UPDATE stock SET amount = 8 WHERE id = 1");
            rival.commit();
        }
        return order.get();
    }

    private static String rows(String format) {
        return IntStream.range(100, 600).mapToObj(format::formatted).collect(Collectors.joining(", "));
    }

    private static String newDatabase(DatabaseServer server) throws Exception {
        String name = "plain" + DATABASES.incrementAndGet();
        project(Shop.BOOT_3).sql(server.url(server.port(), server.systemDatabase()), "CREATE DATABASE " + name);
        return server.url(server.port(), name);
    }

    @ParameterizedTest
    @EnumSource
    void printedStatementsMakeACompleteTableAndAMissingIndexIsReported(Product product) throws Exception {
        LedgerProject project = project(Shop.BOOT_3);
        String url = newDatabase(server(product));
        project.sql(url, "CREATE USER clerk");
        if (product == Product.MYSQL) {
            project.sql(url, "GRANT SELECT, INSERT, DELETE ON * TO clerk");
        } else {
            project.sql(
                    url,
                    "REVOKE CREATE ON SCHEMA public FROM PUBLIC",
                    "GRANT pg_read_all_data, pg_write_all_data TO clerk");
        }
        JdbcTransactionChecker checker =
                new JdbcTransactionChecker(project.dataSource(url.replaceFirst("user=\\w+", "user=clerk")), "Outcomes");

        String error = catchThrowable(checker::createTableIfMissing).getMessage();
        String[] statements =
                error.substring(error.indexOf("; run ") + "; run ".length()).split("; ", -1);
        assertThat(statements).hasSize(2);
        try (LogLines log = new LogLines("io.pharos.client")) {
            project.sql(url, statements[0]);
            checker.createTableIfMissing();
            assertThat(log.of("transaction table lacks its index"))
                    .singleElement()
                    .asString()
                    .contains(statements[1]);

            project.sql(url, statements[1]);
            checker.createTableIfMissing();
            assertThat(log.of("transaction table lacks its index")).hasSize(1);
        }
    }

    /** A search by age would wait for the running order's row, and meanwhile keep all other orders from inserting theirs. */
    @Test
    void cleanupWithoutTheIndexNeitherWaitsForAnOrderNorLocksIt() throws Exception {
        LedgerProject project = project(Shop.BOOT_3);
        String url = newDatabase(server(Product.MYSQL));
        JdbcTransactionChecker checker = new JdbcTransactionChecker(project.dataSource(url), "outcomes");
        checker.createTableIfMissing();
        project.sql(
                url, "DROP INDEX outcomes_age ON outcomes", "INSERT INTO outcomes VALUES " + rows("('%d', 'C', 1)"));
        try (Connection order = project.connect(url)) {
            order.setAutoCommit(false);
            checker.record(order, "300a");

            assertThat(checker.deleteExpired()).isEqualTo(500);

            order.commit();
        }
        assertThat(project.sql(url, "SELECT message_id FROM outcomes")).containsExactly("300a");
    }

    @ParameterizedTest
    @EnumSource
    void serializableTransactionsDoNotConflictAndNoticeALostRow(Product product) throws Exception {
        LedgerProject project = project(Shop.BOOT_3);
        String url = newDatabase(server(product));
        JdbcTransactionChecker checker = new JdbcTransactionChecker(project.dataSource(url), "outcomes");
        checker.createTableIfMissing();
        try (Connection one = serializable(project, url);
                Connection other = serializable(project, url)) {
            for (String id : List.of("a", "b")) {
                checker.record(one, id + 1);
                checker.record(other, id + 2);
                assertThat(checker.isRecorded(one, id + 1)).isTrue();
                assertThat(checker.isRecorded(other, id + 2)).isTrue();
            }
            one.commit();
            other.commit();

            checker.record(one, "lost");
            one.rollback();
            assertThat(checker.isRecorded(one, "lost")).isFalse();
            assertThat(checker.isRecorded(one, "lost")).isFalse();
            one.commit();
        }
        assertThat(project.sql(url, "SELECT message_id FROM outcomes"))
                .containsExactlyInAnyOrder("a1", "a2", "b1", "b2");
    }

    private static Connection serializable(LedgerProject project, String url) throws SQLException {
        Connection connection = project.connect(url);
        connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
        connection.setAutoCommit(false);
        return connection;
    }
}

package io.pharos.interop.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.PharosAdmin;
import io.pharos.admin.TopicDescription;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.base.Clock;
import io.pharos.interop.peer.ChildJvm;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.OutsideProject;
import io.pharos.interop.peer.Postgres;
import io.pharos.interop.peer.Shop;
import io.pharos.junit.PharosExtension;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The Spring Boot example on Boot 3. ReleaseTest runs its tests on its own Boot release. */
@Tag(Tags.INTEGRATION)
class SpringExampleTest {
    private static final Duration STARTUP = Duration.ofMinutes(5);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @RegisterExtension
    static final PharosExtension PHAROS = new PharosExtension()
            .withSetting("transactionTimeOut", "1000")
            .withSetting("transactionCheckInterval", "2000")
            .withSetting("transactionCheckMax", "10000");

    @TempDir
    private static Path directory;

    private static String buildOutput;

    private final HttpClient http = HttpClient.newHttpClient();
    private final int first = TestPorts.reserve();
    private final int second = TestPorts.reserve();
    private Postgres database;

    @BeforeAll
    static void build() throws Exception {
        try (OutsideProject project = new OutsideProject("spring-boot", directory)) {
            buildOutput = project.edit(Shop.BOOT_4, Shop.BOOT_3)
                    .edit("<!-- Leave this out on Boot 3. -->", "<!--")
                    .edit("-tracing-brave</artifactId>\n    </dependency>", "-->")
                    .build("package");
        }
    }

    @Test
    void passesItsTestsBesideApachesClient() {
        assertThat(buildOutput).contains("Tests run: 5, Failures: 0, Errors: 0, Skipped: 0");
    }

    /** {@code TransactionTableDatabasesTest} checks the rule in every run. */
    @Test
    @Tag(Tags.SOAK)
    void exactlyTheCommittedOrdersArriveWithTwoInstancesSlowCommitsAndAKill() throws Exception {
        try (Postgres started = Postgres.start("transactions on PostgreSQL");
                Lab lab = new Lab(SpringExampleTest.class)) {
            database = started;
            database.sql(Files.readString(directory.resolve("src/main/resources/schema.sql")));
            ChildJvm victim = start(lab, first);
            ChildJvm survivor = start(lab, second);
            awaitHealth(victim, first);
            awaitHealth(survivor, second);
            database.sql(Files.readString(Path.of("src/test/resources/projects/gates.sql")));

            checkOvertakesATransaction();
            commitOutlastsAChecksTimeout();

            database.sql("INSERT INTO declined VALUES ('killed-declined')");
            List<CompletableFuture<Integer>> interrupted = List.of(
                    placeAndHold("killed-running", "recorded"),
                    placeAndHold("killed-committing", "commit"),
                    placeAndHold("killed-declined", "commit"));
            victim.kill();
            interrupted.forEach(response -> assertThat(response).failsWithin(TIMEOUT));
            awaitBlockedCheck();
            database.sql("DELETE FROM gates");

            awaitDecisions();
            assertThat(place(second, "killed-running")).succeedsWithin(TIMEOUT).isEqualTo(200);
            assertThat(database.sql("SELECT id FROM orders"))
                    .containsExactlyInAnyOrder("overtaken", "slow", "killed-committing", "killed-running");
            assertThat(database.sql("SELECT outcome FROM pharos_transactions ORDER BY 1"))
                    .containsExactly("C", "C", "C", "C", "R", "R", "R");
            assertDelivered(database.sql("SELECT message_id FROM pharos_transactions WHERE outcome = 'C'"));
        }
    }

    /** The other instance rolls the message back before it is recorded, so the transaction fails, and can run again. */
    private void checkOvertakesATransaction() throws Exception {
        CompletableFuture<Integer> response = placeAndHold("overtaken", "sent");
        awaitDecisions();
        database.sql("DELETE FROM gates");

        assertThat(response).succeedsWithin(TIMEOUT).isEqualTo(500);
        assertThat(place(first, "overtaken")).succeedsWithin(TIMEOUT).isEqualTo(200);
    }

    private void commitOutlastsAChecksTimeout() throws Exception {
        CompletableFuture<Integer> response = placeAndHold("slow", "commit");
        awaitBlockedCheck();
        database.sql("DELETE FROM gates");

        assertThat(response).succeedsWithin(TIMEOUT).isEqualTo(200);
    }

    private ChildJvm start(Lab lab, int port) {
        return lab.springBoot(
                directory.resolve("target/orders.jar"),
                List.of(
                        "--server.port=" + port,
                        "--pharos.name-server=" + PHAROS.nameServer(),
                        "--pharos.request-timeout=1m",
                        "--pharos.producer.send-timeout=1m",
                        "--spring.datasource.url=" + database.jdbcUrl(),
                        "--spring.datasource.username=" + Postgres.USER));
    }

    private void awaitHealth(ChildJvm instance, int port) {
        await("the application in " + instance.directory())
                .atMost(STARTUP)
                .pollInterval(Duration.ofMillis(250))
                .failFast(() -> !instance.isAlive())
                .ignoreExceptions()
                .until(() -> call("GET", port, "/actuator/health").join() == 200);
    }

    private CompletableFuture<Integer> place(int port, String order) {
        return call("POST", port, "/orders/" + order);
    }

    private CompletableFuture<Integer> call(String method, int port, String path) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.discarding()).thenApply(HttpResponse::statusCode);
    }

    /** Returns once the first instance's transaction waits at a stage of {@code gates.sql}. */
    private CompletableFuture<Integer> placeAndHold(String order, String stage) throws Exception {
        database.sql("INSERT INTO gates VALUES ('%s', '%s')".formatted(order, stage));
        CompletableFuture<Integer> response = place(first, order);
        awaitRow("SELECT 1 FROM pg_stat_activity WHERE application_name = 'held " + order + "'");
        return response;
    }

    /** Waits until a check has waited for a running transaction, and has given up. */
    private void awaitBlockedCheck() throws IOException {
        long before = database.logged("canceling statement");
        await("a blocked check").until(() -> database.logged("canceling statement") > before);
    }

    private void awaitRow(String query) {
        await(query)
                .pollInterval(Duration.ofMillis(100))
                .until(() -> !database.sql(query).isEmpty());
    }

    private static void awaitDecisions() {
        try (AdminClient admin =
                new AdminClient(new AdminConfig(List.of(PHAROS.nameServer()), TIMEOUT, null, null), Clock.system())) {
            BrokerClient broker = Roster.read(admin).broker("broker-a");
            await("a decision on every transaction")
                    .until(() -> broker.runtime().stats().number("pharosOpenTransactions") == 0);
        }
    }

    private static void assertDelivered(List<String> ids) {
        List<String> delivered = new CopyOnWriteArrayList<>();
        try (PharosAdmin admin = PharosAdmin.connect(PHAROS.nameServer())) {
            PHAROS.client().consumer("audit").subscribe("orders").listen(message -> delivered.add(message.messageId()));
            await().untilAsserted(() -> assertThat(delivered).containsExactlyInAnyOrderElementsOf(ids));
            assertThat(admin.topics().describe("orders").queues().stream()
                            .mapToLong(TopicDescription.Queue::maxOffset)
                            .sum())
                    .isEqualTo(ids.size());
        }
    }
}

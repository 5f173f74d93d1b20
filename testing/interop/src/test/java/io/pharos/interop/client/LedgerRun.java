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
import io.pharos.client.consumer.PollConsumer;
import io.pharos.client.message.ReceivedMessage;
import io.pharos.client.producer.JdbcTransactionChecker;
import io.pharos.interop.peer.ChildJvm;
import io.pharos.interop.peer.DatabaseServer;
import io.pharos.interop.peer.Lab;
import io.pharos.junit.PharosExtension;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/** Instances of the {@link LedgerProject} with new databases and a broker of their own. They connect through a relay. */
final class LedgerRun implements AutoCloseable {
    static final String PLACED = "placed";
    static final Duration PATIENCE = Duration.ofMinutes(3);

    private static final String TOPIC = "orders";
    private static final String WITHOUT_JPA = "--spring.autoconfigure.exclude="
            + "org.springframework.boot.autoconfigure.orm.jpa.HibernateJpaAutoConfiguration,"
            + "org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration";

    final CuttingRelay relay;
    final List<String> tenants;

    final PharosExtension pharos = new PharosExtension()
            .withSetting("transactionTimeOut", "1000")
            .withSetting("transactionCheckInterval", "1000")
            .withSetting("transactionCheckMax", "10000")
            .withTopic(TOPIC);
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Lab lab;
    private final LedgerProject project;
    private final DatabaseServer server;
    private final Stack stack;
    private final String name;
    private final AtomicInteger lastId = new AtomicInteger();
    private final Set<String> confirmed = ConcurrentHashMap.newKeySet();

    enum Access {
        JDBC,
        JPA,
        MYBATIS
    }

    enum Pool {
        HIKARI,
        DRUID
    }

    /** {@code routed} gives a second tenant a database of its own. */
    record Stack(Access access, Pool pool, boolean routed) {}

    record Instance(ChildJvm process, int port) {
        Instance awaitReady() {
            await("the application in " + process.directory())
                    .atMost(PATIENCE)
                    .pollInterval(Duration.ofMillis(200))
                    .failFast(() -> !process.isAlive())
                    .until(() -> process.logged("^ledger ready") > 0);
            return this;
        }
    }

    /** {@code name} must be new on the server. */
    LedgerRun(Lab lab, LedgerProject project, DatabaseServer server, Stack stack, String name)
            throws IOException, SQLException {
        this.lab = lab;
        this.project = project;
        this.server = server;
        this.stack = stack;
        this.name = name;
        tenants = stack.routed ? List.of("main", "tenant") : List.of("main");
        for (String tenant : tenants) {
            project.sql(server.url(server.port(), server.systemDatabase()), "CREATE DATABASE " + name + tenant);
            project.sql(url(tenant), "CREATE TABLE orders (id VARCHAR(20) PRIMARY KEY)");
        }
        if (stack.routed) {
            // The starter creates the table only in the default database.
            new JdbcTransactionChecker(project.dataSource(url("tenant")), "pharos_transactions").createTableIfMissing();
        }
        relay = new CuttingRelay(server.port());
    }

    /** Bypasses the relay. */
    String url(String tenant) {
        return server.url(server.port(), name + tenant);
    }

    Instance start(String... more) {
        int port = TestPorts.reserve();
        List<String> options = new ArrayList<>(List.of(
                "--port=" + port,
                "--spring.profiles.active=" + stack.access,
                "--pool=" + stack.pool,
                "--url=" + server.url(relay.port(), name + "main"),
                "--tenant-url=" + (stack.routed ? server.url(relay.port(), name + "tenant") : ""),
                "--pharos.name-server=" + pharos.nameServer(),
                "--pharos.producer.group=ledger",
                "--pharos.producer.transaction-topics=" + TOPIC));
        options.addAll(List.of(more));
        if (stack.access != Access.JPA) {
            options.add(WITHOUT_JPA);
        }
        return new Instance(lab.springBoot(project.jar, options), port);
    }

    /** Returns {@link #PLACED}, or else the exception of the application or the connection. */
    String place(Instance instance, String tenant, String way, String orderingKey) throws InterruptedException {
        String id = Integer.toString(lastId.incrementAndGet());
        URI uri = URI.create("http://127.0.0.1:%d/%s/%s/%s/%s".formatted(instance.port, tenant, way, orderingKey, id));
        try {
            String result = http.send(
                            HttpRequest.newBuilder(uri)
                                    .timeout(PATIENCE)
                                    .POST(HttpRequest.BodyPublishers.noBody())
                                    .build(),
                            HttpResponse.BodyHandlers.ofString())
                    .body();
            if (result.equals(PLACED) && !way.equals(LedgerStatuses.WAY)) {
                confirmed.add(id);
            }
            return result;
        } catch (IOException killed) {
            return killed.toString();
        }
    }

    int confirmed() {
        return confirmed.size();
    }

    /** Waits until no transaction is open. Returns how many orders have committed although their caller was not told so. */
    int assertExactlyTheCommittedOrdersArrived() throws SQLException {
        try (AdminClient admin =
                new AdminClient(new AdminConfig(List.of(pharos.nameServer()), PATIENCE, null, null), Clock.system())) {
            BrokerClient broker = Roster.read(admin).broker("broker-a");
            await("a decision on every transaction")
                    .atMost(PATIENCE)
                    .until(() -> broker.runtime().stats().number("pharosOpenTransactions") == 0);
        }
        List<String> committed = new ArrayList<>();
        for (String tenant : tenants) {
            committed.addAll(project.sql(url(tenant), "SELECT id FROM orders"));
        }
        List<ReceivedMessage> arrived = readTopic(committed.size());
        assertThat(arrived).map(ReceivedMessage::text).containsExactlyInAnyOrderElementsOf(committed);
        assertThat(committed).containsAll(confirmed);
        arrived.stream()
                .filter(message -> message.orderingKey().isPresent())
                .collect(Collectors.groupingBy(message -> message.orderingKey().orElseThrow()))
                .forEach((key, messages) -> assertThat(messages.stream()
                                .map(message -> Integer.parseInt(message.text()))
                                .toList())
                        .as("the orders of the key " + key)
                        .isSorted());
        System.out.printf(
                "%s %s orders=[%d] committed=[%d] confirmed=[%d] cuts=[%d]%n",
                server.getClass().getSimpleName(),
                stack,
                lastId.get(),
                committed.size(),
                confirmed.size(),
                relay.cuts());
        return committed.size() - confirmed.size();
    }

    private List<ReceivedMessage> readTopic(int expected) {
        try (PharosAdmin admin = PharosAdmin.builder(pharos.nameServer())
                        .requestTimeout(PATIENCE)
                        .connect();
                PollConsumer consumer = pharos.client()
                        .consumer("audit" + lastId.get())
                        .subscribe(TOPIC)
                        .startPolling()) {
            // The queues may lag behind the decisions for a moment.
            long stored = await("as many messages as the " + expected + " committed orders")
                    .until(
                            () -> admin.topics().describe(TOPIC).queues().stream()
                                    .mapToLong(TopicDescription.Queue::maxOffset)
                                    .sum(),
                            count -> count >= expected);
            List<ReceivedMessage> all = new ArrayList<>();
            while (all.size() < stored) {
                assertThat(all.addAll(consumer.poll(PATIENCE))).isTrue();
            }
            return all;
        }
    }

    @Override
    public void close() throws IOException {
        lab.close();
        relay.close();
        pharos.stop();
    }
}

package io.pharos.interop.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.app.InProcessCommand;
import io.pharos.client.PharosClient;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.interop.peer.ChildJvm;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.PreviousBuild;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The catalog of two secured broker groups, beside servers that have none. */
@Tag(Tags.SOAK)
class CatalogUpgradeTest {
    private final Lab lab = new Lab(getClass());
    private final Path home = lab.home("cluster");
    private String nameServer;
    private String credentials;

    @BeforeEach
    void writeCredentials() throws IOException {
        Path file = Files.writeString(
                Files.createDirectories(home).resolve("admin.json"),
                "{\"credentials\": [{\"accessKey\": \"admin\", \"secretKey\": \"admin-secret\"}]}");
        credentials = Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"))
                .toString();
    }

    @AfterEach
    void close() {
        lab.close();
    }

    private Server broker(String name, String build) {
        return new Server(
                lab,
                List.of(),
                build,
                "broker",
                "127.0.0.1:" + TestPorts.reserve(),
                home.resolve(name),
                List.of(
                        "brokerName=" + name,
                        "namesrvAddr=" + nameServer,
                        "brokerIP1=127.0.0.1",
                        "mappedFileSizeCommitLog=16777216",
                        "authenticationEnabled=true",
                        "authorizationEnabled=true",
                        "initAuthenticationUser={\"username\":\"admin\",\"password\":\"admin-secret\"}",
                        "innerClientAuthenticationCredentials={\"accessKey\":\"servers\",\"secretKey\":\"servers-secret\"}"));
    }

    private String[] words(String line) {
        return (line + " --timeout 60s -n " + nameServer + " --credentials " + credentials).split(" ", -1);
    }

    private String ok(String line) {
        InProcessCommand result = InProcessCommand.run(words(line));
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }

    private void awaitBoth() {
        await().untilAsserted(() -> ok("user list -b a -b b"));
    }

    @Test
    void upgradeUnderLoadRepairsAMissedChangeAndKeepsTheWayBack() throws Exception {
        String old = PreviousBuild.WITHOUT_CATALOG.classpath();
        nameServer = "127.0.0.1:" + TestPorts.reserve();
        Server routes = new Server(lab, List.of(), old, "nameserver", nameServer, home.resolve("routes"), List.of());
        Server a = broker("a", old);
        Server b = broker("b", old);
        awaitBoth();
        Stream.of("topic create orders", "user create former", "user create later")
                .forEach(this::ok);
        b.process().terminate();
        ChildJvm deletion = lab.pharos(List.of(), old, List.of(words("user delete former -y")));
        await().until(() -> !deletion.isAlive());
        b.restart();
        awaitBoth();
        assertThat(ok("user list -b b")).contains("former");

        AtomicBoolean isDone = new AtomicBoolean();
        try (PharosClient client = PharosClient.builder(nameServer)
                .credentials("admin", "admin-secret")
                .connect()) {
            Producer producer =
                    client.producer().sendTimeout(Duration.ofMinutes(1)).start();
            // The only name server stops next, so the producer needs its route first.
            producer.send(Message.of("orders", "first"));
            CompletableFuture<Void> load = CompletableFuture.runAsync(
                    () -> {
                        while (!isDone.get()) {
                            producer.send(Message.of("orders", "load"));
                            LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
                        }
                    },
                    task -> new Thread(task, "load").start());
            for (Server server : List.of(routes, b, a)) {
                server.switchTo(Lab.ownClasspath());
                awaitBoth();
            }
            await().untilAsserted(() -> assertThat(ok("user list")).doesNotContain("former"));
            isDone.set(true);
            load.get();
        }

        ok("group create billing");
        b.process().terminate();
        assertThat(ok("user delete later -y")).contains("catches up");
        b.restart();
        await().untilAsserted(() -> assertThat(ok("user list")).doesNotContain("later"));

        // After a kill, the old build replays the catalog's latest records.
        ok("group create audit");
        b.process().kill();
        b.switchTo(old);
        await().untilAsserted(() -> assertThat(ok("group list -b b")).contains("audit"));
    }

    @Test
    void groupsOfTwoReleasesBringEachOtherUpToDateAndKeepTheWayBack() throws Exception {
        String old = PreviousBuild.RELEASE_1_3_0.classpath();
        nameServer = "127.0.0.1:" + TestPorts.reserve();
        new Server(lab, List.of(), old, "nameserver", nameServer, home.resolve("routes"), List.of());
        Server a = broker("a", old);
        Server b = broker("b", Lab.ownClasspath());
        awaitBoth();
        await().untilAsserted(() ->
                assertThat(InProcessCommand.run(words("doctor")).output()).doesNotContain("is not active"));
        Stream.of("topic create orders", "user create shop", "acl grant shop Pub Topic:orders")
                .forEach(this::ok);

        for (Server away : List.of(b, a)) {
            String name = away == a ? "a" : "b";
            Stream.of("topic create gone", "user create former").forEach(this::ok);
            away.process().terminate();
            Stream.of(
                            "topic delete gone -y",
                            "user delete former -y",
                            "acl grant shop " + (away == a ? "Sub" : "Get") + " Topic:orders",
                            "topic update orders -q " + (away == a ? 12 : 10))
                    .forEach(this::ok);
            away.restart();
            await().untilAsserted(() -> assertThat(ok("user list -b " + name) + ok("topic list -b " + name))
                    .contains(away == a ? "12" : "10")
                    .doesNotContain("former", "gone"));
        }
        b.process().kill();
        b.switchTo(old);

        await().untilAsserted(() -> Stream.of("Pub", "Sub", "Get")
                .forEach(action -> ok("acl check shop " + action + " Topic:orders -b a -b b")));
        assertThat(InProcessCommand.run(words("doctor")).output()).doesNotContain("[drift]", "differ");
    }

    @Test
    void groupCatchesUpUnderApachesNameServer() {
        NameServer apache = lab.nameServer(NameServer.Kind.STOCK).awaitReady();
        nameServer = apache.address();
        broker("a", Lab.ownClasspath());
        Server b = broker("b", Lab.ownClasspath());
        awaitBoth();
        Stream.of("topic create gone", "user create former").forEach(this::ok);
        b.process().terminate();
        Stream.of("topic delete gone -y", "user delete former -y", "topic create late")
                .forEach(this::ok);
        b.restart();

        await().untilAsserted(() -> {
            assertThat(ok("user list -b b") + ok("topic list -b b"))
                    .contains("late")
                    .doesNotContain("former", "gone");
            assertThat(apache.route("gone").code()).isEqualTo(ResponseCode.TOPIC_NOT_EXIST);
        });
    }
}

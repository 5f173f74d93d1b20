package io.pharos.interop.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.app.InProcessCommand;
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
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The catalog of two secured broker groups, beside the last release and under Apache RocketMQ's name server. */
@Tag(Tags.SOAK)
class CatalogInteropTest {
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
    void groupsOfTwoReleasesBringEachOtherUpToDateAndKeepTheWayBack() throws Exception {
        String old = PreviousBuild.LAST_RELEASE.classpath();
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

package io.pharos.interop.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.client.PharosClient;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.CommandRunner;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.MqAdmin;
import io.pharos.interop.peer.NameServer;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Changes of a store's server that {@link ThereAndBackTest} does not have. */
@Tag(Tags.INTEGRATION)
class ReplacedInPlaceTest {
    private static final String SERVERS = "{\"accessKey\":\"servers\",\"secretKey\":\"servers-secret\"}";

    private final Lab lab = new Lab(getClass());
    private final NameServer nameServer = lab.nameServer(NameServer.Kind.PHAROS);
    private final CommandRunner commands = new CommandRunner(lab, Lab.ownClasspath(), nameServer.address());

    @AfterEach
    void close() {
        lab.close();
    }

    @Test
    void onlyGroupOfASecuredClusterIsTakenOverWithItsUsers() throws IOException {
        Broker broker = lab.broker(securedApache());
        broker.awaitRegistered(nameServer);
        String servers = signedBy("servers");
        String shop = signedBy("shop");
        Path secret = Files.writeString(commands.directory().resolve("secret"), "shop-secret");
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> run("topic create orders --queues 1" + servers));
        run("user create shop --secret-file " + secret + servers);
        run("acl grant shop Pub Topic:orders" + servers);
        run("produce orders before" + shop);
        List<String> guide = MigrationGuide.commands("Take over a store").stream()
                .map(line -> line.substring("pharos ".length()) + servers)
                .toList();

        guide.subList(0, 2).forEach(this::run);
        replace(broker, Broker.Kind.PHAROS);
        guide.subList(2, guide.size()).forEach(this::run);

        run("produce orders after" + shop);
        assertThat(run("message find orders --from 1h" + servers)).containsSubsequence("before", "after");
        assertThat(attempt("topic delete orders --yes" + shop).exitCode()).isEqualTo(1);
    }

    @Test
    void importReplacesTheUsersOfApachesSlavesToo() throws IOException {
        Broker master = lab.broker(securedApache());
        Broker slave = lab.broker(securedApache().slave(1));
        List.of(master, slave).forEach(broker -> broker.awaitRegistered(nameServer));
        String servers = signedBy("servers");
        Path secret = Files.writeString(commands.directory().resolve("secret"), "shop-secret");
        MqAdmin tools = lab.mqAdmin("servers", "servers-secret");
        tools.mustSucceed(nameServer.address(), "createUser", "-u", "former", "-p", "secret", "-b", slave.address());
        run("user create shop --secret-file " + secret + servers);
        run("acl export users.json --broker broker-a" + servers);

        assertThat(run("acl import users.json --replace --broker broker-a" + servers))
                .containsSubsequence("slave " + slave.address(), "removed former");

        assertThat(tools.run(nameServer.address(), "listUser", "-b", slave.address())
                        .out())
                .contains("shop")
                .doesNotContain("former");
    }

    @Test
    void drainEndsTheSlotsOfAGroupThatHasGoneBackUnprepared() {
        Broker a = lab.broker(spec("broker-a").as(Broker.Kind.PHAROS));
        Broker b = lab.broker(spec("broker-b").as(Broker.Kind.PHAROS));
        List.of(a, b).forEach(broker -> broker.awaitRegistered(nameServer));
        run("topic create orders --queues 2 --attribute message.type=FIFO");
        run("topic rebalance orders");
        assertThat(run("go-back broker-a --dry-run")).contains("end the slots of the topics orders");
        replace(a, Broker.Kind.STOCK);

        try (PharosClient client = PharosClient.connect(nameServer.address());
                Producer producer =
                        client.producer().sendTimeout(Duration.ofMinutes(1)).start()) {
            assertThat(groupsOfKeys(producer)).contains("broker-a");

            assertThat(run("drain broker-a --yes --ignore-topic orders --quiet-period 1s --deadline 2m"))
                    .contains("safe to stop");

            assertThat(groupsOfKeys(producer)).containsOnly("broker-b");
        }
    }

    private static List<String> groupsOfKeys(Producer producer) {
        return IntStream.range(0, 16)
                .mapToObj(key -> producer.send(Message.of("orders", "m").withOrderingKey("key-" + key)))
                .map(receipt -> receipt.queue().brokerName())
                .toList();
    }

    private BrokerSpec securedApache() {
        String auth = "org.apache.rocketmq.auth.";
        return spec("broker-a")
                .as(Broker.Kind.STOCK)
                .with("authenticationEnabled", "true")
                .with(
                        "authenticationMetadataProvider",
                        auth + "authentication.provider.LocalAuthenticationMetadataProvider")
                .with("authorizationEnabled", "true")
                .with(
                        "authorizationMetadataProvider",
                        auth + "authorization.provider.LocalAuthorizationMetadataProvider")
                .with("innerClientAuthenticationCredentials", SERVERS);
    }

    /** Each revive queue adds seconds to a stop of Apache RocketMQ. */
    private BrokerSpec spec(String name) {
        return BrokerSpec.master(name, nameServer.address())
                .with("reviveQueueNum", "1")
                .with("permissionGraceSeconds", "1")
                .with("metricsPort", "0");
    }

    private void replace(Broker broker, Broker.Kind next) {
        broker.child().terminate();
        broker.install(next);
        broker.restart();
        broker.awaitRegistered(nameServer);
        if (next == Broker.Kind.STOCK) {
            // Apache RocketMQ fails requests for its statistics until it has a first sample.
            await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> run("drain " + broker.name() + " --dry-run"));
        }
    }

    private String signedBy(String user) throws IOException {
        Path file = Files.writeString(
                commands.directory().resolve(user + ".json"),
                "{\"credentials\":[" + SERVERS.replace("servers", user) + "]}");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        return " --credentials " + file;
    }

    private CommandRunner.Result attempt(String line) {
        return commands.run(List.of(line.split(" ", -1)));
    }

    private String run(String line) {
        CommandRunner.Result result = attempt(line);
        assertThat(result.exitCode()).as("%s: %s", line, result).isZero();
        return result.err() + result.out();
    }
}

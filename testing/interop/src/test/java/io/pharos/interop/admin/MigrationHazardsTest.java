package io.pharos.interop.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.cluster.TopicRoutes;
import io.pharos.admin.internal.migration.Migration;
import io.pharos.admin.internal.migration.MigrationPlan;
import io.pharos.admin.internal.topic.TopicAdmin;
import io.pharos.admin.internal.topic.TopicChange;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.MqAdmin;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.PopPeers;
import io.pharos.interop.peer.Release;
import io.pharos.interop.peer.Sender;
import io.pharos.protocol.broker.AckMessage;
import io.pharos.protocol.broker.ChangeInvisibleTime;
import io.pharos.protocol.broker.GetAllRequestModes;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.PopReceipt;
import io.pharos.protocol.broker.SetRequestMode;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.migration.MigrationStatus.Stage;
import io.pharos.protocol.internal.migration.TakeOverGroup;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code pharos migrate} must notice or survive, each with a real Apache RocketMQ 5.5.0 master. */
@Tag(Tags.SOAK)
class MigrationHazardsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String MIGRATE = "pharos migrate broker-a --yes";
    private static final String CHECK = "pharos migrate broker-a --dry-run";

    private MigratingGroup group;
    private BrokerClient apache;

    private void start(NameServer.Kind names, String... keysAndValues) {
        group = new MigratingGroup(MigrationHazardsTest.class, names, Broker.Kind.STOCK, keysAndValues);
        apache = group.at(group.apache);
    }

    @AfterEach
    void stop() {
        group.close();
    }

    private void createTopic(String topic) {
        Fixtures.createTopic(apache, topic, 1);
        await().until(() -> group.nameServer.route(topic).body().contains(MigratingGroup.NAME));
    }

    private static Command pop(BrokerClient broker) {
        PopMessage request = new PopMessage(
                "stuck", "jobs", -1, 32, 3_600_000, 0, System.currentTimeMillis(), true, null, null, false, null);
        return broker.call(request, ResponseCode.PULL_NOT_FOUND, PopCodes.POLLING_TIMEOUT);
    }

    private static String text(Command response) {
        return StandardCharsets.UTF_8.decode(response.body()).toString();
    }

    @Test
    void popMessagesAreNeverLeftBehind() throws IOException {
        start(NameServer.Kind.PHAROS);
        Broker pharos = group.startPharosSlave();
        Stream.of("jobs", "flow").forEach(this::createTopic);
        Stream.of("stuck", "workers").forEach(name -> apache.putGroup(GroupConfig.of(name)));
        SetRequestMode mode = new SetRequestMode("flow", "workers", true, -1);
        apache.call(mode);
        apache.commit("workers", "flow", 0, 0);
        Supplier<List<String>> seen =
                new PopPeers(group.lab).remotingConsumer(group.nameServer.address(), "workers", "flow");
        Sender sender = group.lab.sender(Release.V5_5_0, group.nameServer.address(), "flow");
        sender.stream("flow", 50, 1, 0);
        await().atMost(TIMEOUT).until(() -> seen.get().size() > 100);
        Fixtures.send(apache, "jobs", "unacknowledged", Map.of());

        // The pop follows the check, so only the switch can notice it.
        Migration migration = new Migration(group.client, MigratingGroup.NAME, Duration.ofSeconds(10), false);
        MigrationPlan plan = migration.plan();
        Command popped = pop(apache);
        assertThat(text(popped)).contains("unacknowledged");
        assertThatThrownBy(() -> migration.run(plan, progress -> {}))
                .hasMessageContainingAll("not acknowledged in time", "1 of jobs@stuck", "The migration was undone");
        assertThat(group.fence().isSet()).isFalse();
        assertThat(group.run(MIGRATE).failed())
                .contains("nothing was changed", "never be redelivered", "1 of jobs@stuck", "--force");

        PopMessage.Answer answer = PopMessage.Answer.from(popped.ext());
        PopReceipt receipt = new PopReceipt(
                0, answer.popTime(), answer.invisibleMillis(), answer.reviveQueueId(), 0, MigratingGroup.NAME, 0, 0);
        apache.call(new ChangeInvisibleTime(AckMessage.of("stuck", "jobs", receipt), 3_000, false));
        await("the retry")
                .atMost(TIMEOUT)
                .until(() -> group.status(pharos).pops().stream()
                        .noneMatch(pops -> pops.subscription().equals("jobs@stuck")));
        group.run(MIGRATE).succeeded();

        await().until(() -> text(pop(group.at(pharos))).contains("unacknowledged"));
        assertThat(group.at(pharos).read(new GetAllRequestModes(), GetAllRequestModes::decodeTable))
                .containsExactly(mode);
        int atSwitch = seen.get().size();
        await().atMost(TIMEOUT).until(() -> seen.get().size() > atSwitch + 100);
        sender.halt();
        List<String> expected = sender.sent().stream()
                .filter(Sender.Sent::ok)
                .map(sent -> sent.body() + "|0|pop")
                .toList();
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(seen.get()).containsAll(expected));
    }

    @Test
    void checkListsWhatWouldNotCarryOver() throws IOException {
        start(NameServer.Kind.PHAROS, "mappedFileSizeCommitLog", "65536", "maxMessageSize", "16384");
        Stream.of("orders", "idle").forEach(this::createTopic);
        apache.putGroup(GroupConfig.of("offline"));
        apache.commit("offline", "orders", 0, 0);
        Fixtures.send(apache, "idle", "only in the first segment", Map.of());
        Fixtures.send(apache, "orders", "timed", Map.of("TIMER_DELAY_SEC", "7200"));
        Fixtures.send(apache, "orders", "delayed", Map.of("DELAY", "8"));
        IntStream.range(0, 1_000).forEach(i -> Fixtures.send(apache, "orders", "m" + i, Map.of()));
        // An Apache RocketMQ slave copies only the last segment.
        Broker apacheSlave = group.lab.broker(group.slave(Broker.Kind.OLD_STOCK, 1));
        long end = apache.runtime().stats().number("commitLogMaxOffset");
        apacheSlave
                .awaiting("the log")
                .until(() -> group.at(apacheSlave).runtime().stats().number("commitLogMaxOffset") >= end);
        assertThat(group.run(CHECK).failed()).contains("problem: other slaves", apacheSlave.address());

        apacheSlave.child().terminate();
        Broker pharos = group.awaitReady(group.lab.broker(group.slave(Broker.Kind.PHAROS, 1)
                .with(
                        "storePathRootDir",
                        apacheSlave.child().directory().resolve("store").toString())
                .with("fileReservedTime", "24")
                .with("messageDelayLevel", "1s 2s 3s 4s 5s 6s 7s 8s")
                .with("autoCreateTopicEnable", "true")));
        TopicAdmin topics = new TopicAdmin(group.client);
        Fixtures.succeeds(topics.create(
                Scope.ALL, "prices", new TopicChange(1, 1, null, null, Map.of("cleanup.policy", "COMPACTION"))));
        MqAdmin tools = group.lab.mqAdmin();
        tools.run(group.nameServer.address(), "updateStaticTopic", "-c", "lab", "-t", "mapped", "-qn", "2");
        group.awaitReady(pharos);

        assertThat(group.run(CHECK).failed())
                .containsPattern(
                        "loss: pending messages that are older .*: 1 delayed, \\d+ for offline in orders, 1 timed")
                .containsPattern("loss: compacted topics.*: prices;")
                .containsPattern("loss: static topics.*: mapped;")
                .containsPattern("loss: topics whose queue offsets differ.*: .*idle")
                .containsPattern("loss: .*messageDelayLevel is")
                .containsPattern("loss: .*fileReservedTime is 72 on Apache RocketMQ and 24 on Pharos")
                .containsPattern("warning: .*autoCreateTopicEnable is false");
        assertThat(group.run(CHECK + " -o json").failed()).contains("\"losses\"");
        assertThat(group.run(MIGRATE).failed()).contains("nothing was changed", "--force accepts these losses");
        assertThat(group.fence().isSet()).isFalse();
        assertThat(group.run(MIGRATE + " --force").succeeded()).contains("warning: compacted topics");
        assertThat(group.master()).isEqualTo(pharos.address());
    }

    @Test
    void everyInterruptionCanBeResumedAndTheOldMasterStaysOut() throws IOException {
        start(NameServer.Kind.STOCK);
        createTopic("orders");
        Broker pharos = group.startPharosSlave();
        pharos.child().kill();
        IntStream.range(0, 100).forEach(i -> Fixtures.send(apache, "orders", "m" + i, Map.of()));
        apache.updateConfig(group.fence().retire());
        await().until(() -> group.master() == null);
        assertThat(group.run(MIGRATE + " --abort").failed()).contains("may have taken over");
        pharos.restart();
        pharos.awaitRegistered(group.nameServer);
        assertThat(group.run(MIGRATE + " --abort").succeeded()).contains("serves broker-a again");
        assertThat(Fixtures.send(apache, "orders", "m100", Map.of()).queueOffset())
                .isEqualTo(100);

        // The command and the Pharos broker die after the promotion.
        group.awaitReady(pharos);
        apache.updateConfig(group.fence().retire());
        group.at(pharos).call(new TakeOverGroup(false));
        pharos.child().kill();
        pharos.restart();
        pharos.awaitRegistered(group.nameServer);
        assertThat(group.stage(pharos)).isEqualTo(Stage.PROMOTED);
        assertThat(group.master()).isNull();
        assertThat(group.run("pharos doctor").output()).contains("a migration is unfinished");
        assertThat(group.run(MIGRATE + " --abort").failed()).contains("cannot be aborted");
        group.run(MIGRATE).succeeded();
        assertThat(Fixtures.send(group.at(pharos), "orders", "m101", Map.of()).queueOffset())
                .isEqualTo(101);

        group.apache.child().kill();
        group.apache.restart();
        group.apache
                .awaiting("its registration")
                .until(() -> group.nameServer.child().logged("Broker conflicts") > 0);
        assertThat(group.master()).isEqualTo(pharos.address());
        assertThat(new TopicRoutes(group.client).writableBrokers(group.nameServer.address(), "orders"))
                .hasSize(1);
        assertThatThrownBy(() -> Fixtures.send(apache, "orders", "refused", Map.of()))
                .hasMessageContaining("broker unable to service");
        group.apache.child().terminate();
        assertThat(group.master()).isEqualTo(pharos.address());

        Broker slave = group.lab.broker(group.slave(Broker.Kind.PHAROS, 2));
        slave.awaiting("a copy")
                .until(() -> group.at(slave).ranges("orders", 1).get(0).max() == 102);
        // Once the file has had another role, the migration no longer counts.
        restartWith(pharos, "brokerRole=ASYNC_MASTER\nbrokerId=0\n");
        assertThat(group.stage(pharos)).isEqualTo(Stage.MASTER);
        restartWith(pharos, "brokerRole=SLAVE\nbrokerId=1\n");
        assertThat(group.stage(pharos)).isEqualTo(Stage.NOT_FOLLOWING);
    }

    private void restartWith(Broker broker, String lines) throws IOException {
        broker.child().terminate();
        Files.writeString(broker.child().directory().resolve("broker.conf"), lines, StandardOpenOption.APPEND);
        broker.restart();
        broker.awaitRegistered(group.nameServer);
    }

    @Test
    void slaveThatLostItsRetiredMasterTakesOverWithTheUsers(@TempDir Path directory) throws IOException {
        String providers = "org.apache.rocketmq.auth.";
        start(
                NameServer.Kind.PHAROS,
                "authenticationEnabled",
                "true",
                "authorizationEnabled",
                "true",
                "authenticationMetadataProvider",
                providers + "authentication.provider.LocalAuthenticationMetadataProvider",
                "authorizationMetadataProvider",
                providers + "authorization.provider.LocalAuthorizationMetadataProvider",
                "initAuthenticationUser",
                "{\"username\":\"admin\",\"password\":\"admin-secret\"}",
                "innerClientAuthenticationCredentials",
                "{\"accessKey\":\"admin\",\"secretKey\":\"admin-secret\"}");
        MqAdmin tools = group.lab.mqAdmin("admin", "admin-secret");
        for (String line : List.of(
                "updateTopic -t orders",
                "updateTopic -t other",
                "createUser -u shop -p shop-secret",
                "createAcl -s User:shop -r Topic:orders -a Pub -d Allow",
                "updateBrokerConfig -k startAcceptSendRequestTimeStamp -v 253402300800006",
                "updateBrokerConfig -k brokerId -v 9999",
                "updateBrokerConfig -k brokerPermission -v 0")) {
            tools.mustSucceed(group.nameServer.address(), (line + " -b " + group.apache.address()).split(" ", -1));
        }
        await().until(() -> group.master() == null);
        Broker pharos = group.lab.broker(group.slave(Broker.Kind.PHAROS, 1)).awaitRegistered(group.nameServer);
        Path admin = Files.writeString(
                directory.resolve("admin.json"),
                "{\"credentials\": [{\"accessKey\": \"admin\", \"secretKey\": \"admin-secret\"}]}");
        Files.setPosixFilePermissions(admin, PosixFilePermissions.fromString("rw-------"));

        assertThat(group.run(MIGRATE).failed()).contains("nothing was changed");
        assertThat(group.run(MIGRATE + " --credentials " + admin).succeeded())
                .contains("Copied users with their rights");

        assertThat(group.master()).isEqualTo(pharos.address());
        var shop = group.lab.producer(group.nameServer.address(), "shop", "shop", "shop-secret");
        assertThat(shop.send("orders", 0, 3).stored()).isEqualTo(3);
        assertThat(shop.send("other", 0, 1).stored()).isZero();
    }
}

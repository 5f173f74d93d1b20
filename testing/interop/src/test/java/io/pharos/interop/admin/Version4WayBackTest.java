package io.pharos.interop.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.CommandRunner;
import io.pharos.interop.peer.DeferredClient;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.PopPeers;
import io.pharos.interop.peer.Release;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Pharos brokers under the name server of Apache RocketMQ 4.9.7, which does not respond to requests that it does not know. */
@Tag(Tags.INTEGRATION)
class Version4WayBackTest {
    private final Lab lab = new Lab(
            getClass(),
            "-Drocketmq.client.rebalance.waitInterval=1000",
            "-Drocketmq.client.rebalance.lockInterval=2000");
    private final NameServer nameServer = lab.nameServer(Release.V4_9_7);
    private final List<Broker> brokers = List.of(start("broker-a"), start("broker-b"));
    private final CommandRunner commands = new CommandRunner(lab, Lab.ownClasspath(), nameServer.address());

    private Broker start(String name) {
        Map<String, String> keys = new LinkedHashMap<>(Fixtures.FOR_APACHE);
        keys.put("messageDelayLevel", "20s ".repeat(18).strip());
        keys.put("permissionGraceSeconds", "1");
        return lab.broker(new BrokerSpec(Broker.Kind.PHAROS, name, 0, nameServer.address(), keys, null));
    }

    @AfterEach
    void close() {
        lab.close();
    }

    @Test
    void commandsWork() {
        brokers.forEach(broker -> broker.awaitRegistered(nameServer));
        run("pharos topic create jobs --queues 1");

        run("pharos doctor");
        assertThat(run("pharos go-back broker-a --yes")).contains("broker-a is ready");
        run("pharos go-back broker-a --abort");
        await().untilAsserted(() -> assertThat(nameServer.route("jobs").body()).doesNotContain("\"perm\":4"));
        run("pharos fence lift broker-a");
        assertThat(run("pharos drain broker-b --yes --quiet-period 1s --ignore-topic jobs"))
                .contains("safe to stop");
        run("pharos undrain broker-b --yes");
    }

    /** Repeats {@link ThereAndBackTest} without what version 4 lacks: users, timers, pops and types of topics. */
    @Test
    @Tag(Tags.SOAK)
    void nothingIsLost() throws IOException {
        brokers.forEach(broker -> broker.awaitRegistered(nameServer));
        Stream.of("jobs", "orders", "batches").forEach(topic -> run("pharos topic create " + topic + " --queues 2"));
        DeferredClient application = new PopPeers(lab).steadyRemotingClient(nameServer.address());

        for (Broker broker : brokers) {
            awaitNewRetries(application);
            List<String> guide = guide("Go back", broker);
            guide.subList(0, 2).forEach(line -> run(line.replace("--apache-version 5", "--apache-version 4")));
            replace(broker, Broker.Kind.OLD_STOCK);
            run(guide.get(2));
        }
        application.order("filter", "late", "batches", "kind = 'none'");
        for (Broker broker : brokers) {
            awaitNewRetries(application);
            List<String> guide = guide("Take over a store", broker);
            run(guide.get(0));
            replace(broker, Broker.Kind.PHAROS);
            run(guide.get(1));
        }

        awaitNewRetries(application);
        application.order("halt");
        List<String> acknowledged = application.order("acknowledged");
        await().atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(application.order("finished")).containsAll(acknowledged));
    }

    private static void awaitNewRetries(DeferredClient application) {
        List<String> sent = application.order("acknowledged");
        await().atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> application.order("retrying").stream()
                                .filter(body -> !sent.contains(body))
                                .count()
                        >= 6);
    }

    private static List<String> guide(String heading, Broker broker) throws IOException {
        return MigrationGuide.commands(heading).stream()
                .filter(line -> !line.startsWith("pharos acl "))
                .map(line -> line.replace("broker-a", broker.name()))
                .toList();
    }

    private void replace(Broker broker, Broker.Kind next) {
        broker.child().terminate();
        assertThat(broker.child().exitCode()).isIn(0, 143);
        broker.install(next);
        broker.restart();
        broker.awaitRegistered(nameServer)
                .awaiting("its statistics")
                .untilAsserted(() -> run("pharos drain " + broker.name() + " --dry-run"));
    }

    private String run(String line) {
        CommandRunner.Result result =
                commands.run(List.of(line.substring("pharos ".length()).split(" ", -1)));
        assertThat(result.exitCode()).as("%s: %s", line, result).isZero();
        return result.err() + result.out();
    }
}

package io.pharos.interop.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.catchup.CatchUp;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.interop.agent.WorkloadAgent;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.ChildJvm;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.Release;
import io.pharos.interop.peer.Workload;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.extension.ListTimers;
import io.pharos.protocol.extension.TimerKey;
import io.pharos.suite.internal.Tags;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a broker under load with {@code pharos drain}, and kills it as soon as the drain says that it is safe. In every run,
 * {@code MovedKeysInteropTest} drains a broker under Apache's clients, and {@code DrainTest} hands over delayed messages.
 */
@Tag(Tags.INTEGRATION)
@Tag(Tags.SOAK)
class BrokerReplacementTest {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerReplacementTest.class);
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final String TOPIC = "orders";
    private static final int TWO_HOURS = 8;

    /** If {@code disturbed}, the first drain is killed and the name server is restarted during the second. */
    record Scenario(
            Broker.Kind broker,
            NameServer.Kind nameServer,
            Release clients,
            int routeRefreshSeconds,
            boolean disturbed) {
        int graceSeconds() {
            return routeRefreshSeconds + 5;
        }
    }

    static Stream<Scenario> scenarios() {
        return Stream.of(
                new Scenario(Broker.Kind.PHAROS, NameServer.Kind.PHAROS, Release.V5_5_0, 1, true),
                new Scenario(Broker.Kind.STOCK, NameServer.Kind.PHAROS, Release.V4_9_7, 1, true),
                new Scenario(Broker.Kind.OLD_STOCK, NameServer.Kind.STOCK, Release.V4_9_7, 1, true),
                new Scenario(Broker.Kind.STOCK, NameServer.Kind.STOCK, Release.V5_5_0, 30, false),
                new Scenario(Broker.Kind.PHAROS, NameServer.Kind.STOCK, Release.V4_9_7, 30, false));
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void noSendFailsAndNoMessageIsLostOrStranded(Scenario scenario) {
        try (Lab lab = new Lab(BrokerReplacementTest.class, "-Drocketmq.client.rebalance.waitInterval=2000")) {
            NameServer nameServer = lab.nameServer(scenario.nameServer());
            try (AdminClient client = Fixtures.client(nameServer)) {
                replace(scenario, lab, nameServer, client);
            }
        }
    }

    private static void replace(Scenario scenario, Lab lab, NameServer nameServer, AdminClient client) {
        Broker oldProcess = lab.broker(spec("old", nameServer)
                .as(scenario.broker())
                .with("permissionGraceSeconds", Integer.toString(scenario.graceSeconds())));
        lab.broker(spec("fresh", nameServer).as(Broker.Kind.PHAROS)).awaitRegistered(nameServer);
        oldProcess.awaitRegistered(nameServer);
        BrokerClient old = Roster.read(client).broker("old");
        BrokerClient fresh = Roster.read(client).broker("fresh");
        Fixtures.createTopic(old, TOPIC, 4);
        Fixtures.awaitWritable(old, TOPIC);
        // The groups start at the last offset by default. Without offsets they could skip their first message on Apache
        // RocketMQ.
        for (String group : List.of("retrying", "slow")) {
            old.putGroup(GroupConfig.of(group));
            IntStream.range(0, 4).forEach(queue -> old.commit(group, TOPIC, queue, 0));
        }
        Fixtures.send(old, TOPIC, "in-two-hours", Map.of("DELAY", Integer.toString(TWO_HOURS)));
        Workload workload =
                lab.workload(scenario.clients(), nameServer.address(), TOPIC, scenario.routeRefreshSeconds() * 1000);
        await().until(() -> workload.counts().acknowledged() > 1_000);
        CatchUp.from(Roster.read(client), old, fresh).run().requireComplete();
        Fixtures.awaitWritable(fresh, TOPIC);

        String[] command = {
            "drain",
            "old",
            "-n",
            nameServer.address(),
            "--handover",
            "--yes",
            "--timeout=30s",
            "--deadline=4m",
            "--quiet-period=" + scenario.graceSeconds() + "s"
        };
        if (scenario.disturbed()) {
            ChildJvm first = lab.pharos(command);
            await().until(() -> fresh.runtime().stats().number("timerCongestNum") > 0);
            first.kill();
        }
        ChildJvm drain = lab.pharos(command);
        if (scenario.disturbed()) {
            await().until(() -> drain.logged("^\\[\\w+] ") > 0);
            nameServer.child().terminate();
            nameServer.restart();
        }
        await().atMost(TIMEOUT).until(() -> !drain.isAlive());
        oldProcess.child().kill();

        assertThat(drain.directory().resolve("output.log")).content().endsWith("old is safe to stop.\n");
        int atKill = workload.counts().acknowledged();
        await().until(() -> workload.counts().acknowledged() > atKill + 500);
        workload.halt();
        await().atMost(Duration.ofMinutes(2))
                .untilAsserted(
                        () -> assertThat(workload.counts()).matches(counts -> counts.missing() == 0, "none missing"));
        LOG.info("broker replaced scenario=[{}] counts=[{}]", scenario, workload.counts());
        assertThat(workload.counts().failed()).isZero();
        assertThat(workload.counts().early()).isZero();
        assertThat(fresh.read(new ListTimers(TimerKey.FIRST), ListTimers::decodePage))
                .anyMatch(timer -> timer.record().properties().contains("in-two-hours"));
    }

    private static BrokerSpec spec(String name, NameServer nameServer) {
        return BrokerSpec.master(name, nameServer.address()).with("messageDelayLevel", WorkloadAgent.DELAY_LEVELS);
    }
}

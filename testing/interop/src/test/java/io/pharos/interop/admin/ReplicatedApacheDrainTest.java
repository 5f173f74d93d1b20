package io.pharos.interop.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.BrokerRef;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.cluster.TopicRoutes;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.interop.agent.WorkloadAgent;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.Release;
import io.pharos.interop.peer.Workload;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drains Apache RocketMQ 5.5.0 groups that elect their master, under load. Apache's name server has no fences, so only
 * the replicas' own permission keeps producers away while they are stopped one by one.
 */
@Tag(Tags.SOAK)
class ReplicatedApacheDrainTest {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicatedApacheDrainTest.class);
    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final String TOPIC = "orders";

    private final Lab lab = new Lab(
            ReplicatedApacheDrainTest.class,
            "-Drocketmq.client.rebalance.waitInterval=2000",
            "-Dworkload.perSecond=100");

    @AfterEach
    void stop() {
        lab.close();
    }

    @Test
    void dledgerGroup() throws IOException {
        NameServer names = lab.nameServer(NameServer.Kind.STOCK);
        String peers = IntStream.range(0, 3)
                .mapToObj(id -> "n" + id + "-127.0.0.1:" + TestPorts.reserve())
                .collect(Collectors.joining(";"));
        BrokerSpec group = spec("broker-a", names)
                .with("enableDLegerCommitLog", "true")
                .with("dLegerGroup", "broker-a")
                .with("dLegerPeers", peers);
        drain(
                names,
                IntStream.range(0, 3)
                        .mapToObj(id -> lab.broker(group.with("dLegerSelfId", "n" + id)))
                        .toList());
    }

    @Test
    void controllerGroup(@TempDir Path raft) throws IOException {
        String controller = "127.0.0.1:" + TestPorts.reserve();
        NameServer names = lab.nameServer(
                NameServer.Kind.STOCK,
                Map.of(
                        "enableControllerInNamesrv", "true",
                        "controllerDLegerGroup", "controllers",
                        "controllerDLegerPeers", "n0-" + controller,
                        "controllerDLegerSelfId", "n0",
                        "mappedFileSize", "16777216",
                        "controllerStorePath", raft.toString()));
        BrokerSpec group = spec("broker-a", names)
                .with("enableControllerMode", "true")
                .with("controllerAddr", controller)
                .with("brokerId", "-1")
                .with("brokerRole", "SLAVE");
        drain(names, List.of(lab.broker(group), lab.broker(group)));
    }

    private static BrokerSpec spec(String name, NameServer names) {
        return BrokerSpec.master(name, names.address()).with("messageDelayLevel", WorkloadAgent.DELAY_LEVELS);
    }

    private void drain(NameServer names, List<Broker> replicas) throws IOException {
        lab.broker(spec("broker-b", names).as(Broker.Kind.PHAROS)).awaitRegistered(names);
        try (AdminClient client = Fixtures.client(names)) {
            replicas.get(0).awaiting("all replicas").until(() -> {
                BrokerRef ref = Roster.read(client).broker("broker-a").ref();
                return ref.master() != null && ref.slaves().size() == replicas.size() - 1;
            });
            Workload workload = startLoad(names, Roster.read(client).broker("broker-a"));
            PharosCommand pharos = new PharosCommand(lab, names);

            assertThat(pharos.run("pharos migrate broker-a --yes").failed())
                    .contains("uses DLedger or a controller", "pharos drain broker-a");
            for (String line : MigrationGuide.commands("Drain to new brokers")) {
                LOG.info("command=[{}] output=[{}]", line, pharos.run(line).succeeded());
            }
            assertThat(workload.counts().failed()).isZero();

            String master = Roster.read(client).broker("broker-a").ref().address();
            replicas.stream()
                    .filter(replica -> replica.address().equals(master))
                    .forEach(replica -> replica.child().terminate());
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> !Roster.read(client)
                            .broker("broker-a")
                            .ref()
                            .address()
                            .equals(master));
            awaitSends(workload, 500);
            assertThat(new TopicRoutes(client).writableBrokers(names.address(), TOPIC))
                    .extracting(BrokerRef::name)
                    .containsExactly("broker-b");
            replicas.forEach(replica -> replica.child().kill());
            awaitSends(workload, 200);
            workload.halt();
            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(workload.counts()).matches(counts -> counts.missing() == 0, "none missing"));
            LOG.info("group drained replicas=[{}] counts=[{}]", replicas.size(), workload.counts());
            assertThat(workload.counts().failed()).isZero();
            assertThat(workload.counts().early()).isZero();
            assertThat(Roster.read(client).broker("broker-b").runtime().stats().number("timerCongestNum"))
                    .isEqualTo(2);
        }
    }

    private Workload startLoad(NameServer names, BrokerClient old) {
        Fixtures.createTopic(old, TOPIC, 4);
        Fixtures.awaitWritable(old, TOPIC);
        for (String group : List.of("retrying", "slow")) {
            old.putGroup(GroupConfig.of(group));
            IntStream.range(0, 4).forEach(queue -> old.commit(group, TOPIC, queue, 0));
        }
        Fixtures.send(old, TOPIC, "delayed", Map.of("DELAY", "8"));
        Fixtures.send(old, TOPIC, "timed", Map.of("TIMER_DELAY_SEC", "7200"));
        Workload workload = lab.workload(Release.V5_5_0, names.address(), TOPIC, 1_000);
        awaitSends(workload, 500);
        return workload;
    }

    private static void awaitSends(Workload workload, int count) {
        int before = workload.counts().acknowledged();
        await().atMost(TIMEOUT).until(() -> workload.counts().acknowledged() > before + count);
    }
}

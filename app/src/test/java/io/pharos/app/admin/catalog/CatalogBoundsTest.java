package io.pharos.app.admin.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.app.fixture.RegionRig;
import io.pharos.app.fixture.ReplicaRig;
import io.pharos.app.fixture.ServerProcess;
import io.pharos.base.FileOps;
import io.pharos.base.GenerationalFile;
import io.pharos.broker.admin.catalog.CatalogService;
import io.pharos.broker.core.statelog.Encoder;
import io.pharos.protocol.broker.DeleteTopicInBroker;
import io.pharos.protocol.internal.catalog.ChangeTag;
import io.pharos.protocol.internal.catalog.FetchCatalog;
import io.pharos.protocol.internal.catalog.GetCatalogStatus;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.BusyMachine;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How soon, how far and how much the catalog carries. */
@Tag(Tags.INTEGRATION)
class CatalogBoundsTest {
    private static final String SERVERS =
            "innerClientAuthenticationCredentials={\"accessKey\":\"servers\",\"secretKey\":\"s\"}";

    /** With the reserve. */
    private static final int MAX_ENTRIES = 106_250;

    @TempDir
    private Path directory;

    private final AtomicInteger rounds = new AtomicInteger();

    private static GetCatalogStatus.Status status(BrokerClient broker, boolean sync) {
        return broker.read(new GetCatalogStatus(sync, false), GetCatalogStatus.Status::decode);
    }

    private static void awaitExchange(BrokerClient... brokers) {
        await().ignoreExceptions()
                .until(() -> Stream.of(brokers)
                        .allMatch(broker -> status(broker, true).followers().size() == 2));
    }

    private static void stop(OperatedCluster cluster, BrokerClient broker) {
        cluster.stopBroker(broker.name());
        await().until(() -> !Roster.read(broker.client()).registered().contains(broker.name()));
    }

    /** Each round begins with one poll, after the round before has ended. So the polls count the periods, however slow the machine is. */
    @Test
    void groupCatchesUpWithinTheRoundsOfFifteenSeconds() throws Exception {
        try (OperatedCluster cluster = new OperatedCluster(directory, 1)) {
            BrokerClient a = cluster.startExtendedBroker(
                    "a",
                    broker -> broker.requests().intercept(FetchCatalog.SPEC.code(), (request, exchange, handler) -> {
                        if (request instanceof FetchCatalog fetch
                                && fetch.digests() == null
                                && fetch.records() == null) {
                            rounds.incrementAndGet();
                        }
                        return handler.get();
                    }),
                    SERVERS);
            BrokerClient earlier = cluster.startBroker("b", SERVERS);
            awaitExchange(a, earlier);
            cluster.ok("topic create gone");
            stop(cluster, earlier);
            cluster.ok("group create billing");

            BrokerClient b = cluster.startBroker("b", SERVERS);
            assertSoon(() -> b.groups().containsKey("billing"));

            // The command is killed after its first request.
            GetCatalogStatus.Status status = status(a, false);
            long stamp = ChangeTag.stampAt(status.nextMillis(), 0);
            a.call(new ChangeTag(stamp, status.ids().get(0), ChangeTag.Mode.UPDATE, List.of(), List.of("a", "b"), false)
                    .addTo(new DeleteTopicInBroker("gone")));
            assertSoon(() -> !b.topics().containsKey("gone"));
        }
    }

    private void assertSoon(BooleanSupplier hasCaughtUp) {
        rounds.set(0);
        AtomicInteger late = new AtomicInteger();
        await().until(() -> {
            int begun = rounds.get();
            boolean isDone = hasCaughtUp.getAsBoolean();
            late.set(isDone ? late.get() : begun);
            return isDone;
        });
        assertThat(CatalogService.PERIOD.multipliedBy(late.get())).isLessThan(Duration.ofSeconds(15));
    }

    @Test
    void promotedStandbyGetsAChangeThatItsGroupHasMissed() throws Exception {
        try (RegionRig rig = new RegionRig(directory, "minInSyncReplicas=1", SERVERS)) {
            for (ReplicaRig region : List.of(rig.east, rig.west)) {
                region.start(1);
                region.start(2, "brokerName=broker-b");
            }
            rig.awaitReady("west");
            awaitExchange(rig.east.broker(1), rig.east.broker(2));
            rig.ok("user create shop");
            awaitCopied(rig, 2);
            rig.west.stop(1);
            assertThat(rig.eventually("recover --dry-run")).contains("Nothing needs to be recovered");
            rig.west.start(1);
            rig.east.stop(2);
            await().untilAsserted(() -> assertThat(rig.ok("recover --dry-run"))
                    .contains("'pharos mirror promote west --broker broker-b'")
                    .doesNotContain("restore"));

            assertThat(rig.eventually("group create billing")).contains("broker-b ok is down");
            rig.ok("user delete shop -y");
            awaitCopied(rig, 1);
            rig.east.stopNameServers();
            rig.east.stop(1);
            rig.eventually("mirror promote west --yes");

            await().ignoreExceptions().untilAsserted(() -> {
                assertThat(rig.west.broker(2).groups()).containsKey("billing");
                assertThat(rig.ok("user list --broker broker-b")).doesNotContain("shop");
            });
        }
    }

    private static void awaitCopied(RegionRig rig, int machine) {
        await().until(() -> status(rig.west.broker(machine), false).digest()
                == status(rig.east.broker(machine), false).digest());
    }

    @Test
    @Tag(Tags.SOAK)
    void fullCatalogFitsTheDefaultHeap() throws Exception {
        try (OperatedCluster cluster = new OperatedCluster(directory, 1)) {
            BrokerClient first = cluster.startBroker("a", SERVERS);
            BrokerClient second = cluster.startBroker("b", SERVERS);
            awaitExchange(first, second);
            cluster.ok("topic create orders -q 1");
            stop(cluster, first);
            stop(cluster, second);
            fill("a", MAX_ENTRIES - 1);
            fill("b", MAX_ENTRIES - 1);

            try (ServerProcess a = startProcess(cluster, "a")) {
                assertThat(cluster.ok("topic create last")).contains("b ok is down");
                assertThat(cluster.fails("topic create further")).contains("the catalog is full with 106250 entries");
                try (ServerProcess b = startProcess(cluster, "b")) {
                    BrokerClient returned = Roster.read(first.client()).broker("b");
                    await().until(() -> returned.topics().containsKey("last"));
                    Messages.send(returned, "orders", "served");
                    assertThat(List.of(a.stop(), b.stop())).containsOnly(ServerProcess.ENDED_BY_SIGTERM);
                }
            }
        }
    }

    private ServerProcess startProcess(OperatedCluster cluster, String name) throws IOException {
        Stream<String> settings = Stream.of(
                SERVERS,
                BusyMachine.SETTING,
                "brokerName=" + name,
                "namesrvAddr=" + cluster.addresses(),
                "metricsPort=-1",
                "grpcServerPort=-1",
                "mappedFileSizeCommitLog=1048576",
                "mappedFileSizeConsumeQueue=20000",
                "maxHashSlotNum=1000",
                "maxIndexNum=4000",
                "diskMaxUsedSpaceRatio=95");
        ServerProcess broker = new ServerProcess(Stream.concat(
                        Stream.of(
                                "broker",
                                "--listen",
                                "127.0.0.1:" + TestPorts.reserve(),
                                "--data",
                                directory.resolve(name).toString()),
                        settings.flatMap(setting -> Stream.of("--set", setting)))
                .toList());
        broker.untilReady();
        broker.discardOutput();
        return broker;
    }

    /** Adds the tombstones of topics to a stopped broker's snapshot. */
    private void fill(String name, int entries) throws IOException {
        GenerationalFile file =
                GenerationalFile.sealed(directory.resolve(name + "/config/state/catalog"), 2, FileOps.system());
        byte[] snapshot = file.load().content().orElseThrow();
        int countAt = Long.BYTES + 1;
        int stored = ByteBuffer.wrap(snapshot).getInt(countAt);
        ByteBuffer.wrap(snapshot).putInt(countAt, entries);
        Encoder full = new Encoder().raw(snapshot);
        for (int i = stored; i < entries; i++) {
            full.bytes(new Encoder()
                    .text("TOPIC")
                    .text("orders-of-a-former-tenant-" + i)
                    .number(1)
                    .text("~deleted")
                    .number(ChangeTag.stampAt(1_700_000_000_000L, i))
                    .bool(true)
                    .text("broker-a\nbroker-b")
                    .toBytes());
        }
        file.write(full.toBytes());
    }
}

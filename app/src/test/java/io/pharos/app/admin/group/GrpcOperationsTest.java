package io.pharos.app.admin.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import apache.rocketmq.v2.Message;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.drain.Blocker;
import io.pharos.admin.internal.drain.Drain;
import io.pharos.admin.internal.drain.DrainOptions;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.broker.consume.pop.UnorderedReads;
import io.pharos.client.PharosClient;
import io.pharos.client.consumer.PopConsumer;
import io.pharos.client.consumer.PoppedMessage;
import io.pharos.protocol.extension.ListTimers;
import io.pharos.protocol.extension.TimerKey;
import io.pharos.protocol.internal.grpc.ListGrpcClients;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.LogLines;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The operator's commands, with gRPC clients on two broker groups. */
@Tag(Tags.INTEGRATION)
@Timeout(300)
class GrpcOperationsTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    @TempDir
    Path directory;

    private final List<GrpcConsumer> consumers = new ArrayList<>();
    private OperatedCluster cluster;
    private BrokerClient old;
    private BrokerClient fresh;
    private int oldPort;
    private int freshPort;

    private void start(String mode, String topicOptions, String... oldSettings) throws Exception {
        cluster = new OperatedCluster(directory, 1);
        old = cluster.startBroker(
                "old",
                Stream.concat(Stream.of("grpcRouteMode=" + mode), Stream.of(oldSettings))
                        .toArray(String[]::new));
        fresh = cluster.startBroker("fresh", "grpcRouteMode=" + mode, "clockJumpHoldSeconds=0");
        oldPort = cluster.serveGrpc("old");
        freshPort = cluster.serveGrpc("fresh");
        cluster.ok("topic create orders -q 1" + topicOptions);
        cluster.ok("group create billing");
    }

    @AfterEach
    void stop() {
        consumers.forEach(GrpcConsumer::close);
        cluster.close();
    }

    private GrpcConsumer connect(String clientId, int port) {
        GrpcConsumer consumer = new GrpcConsumer(clientId, port);
        consumers.add(consumer);
        return consumer;
    }

    private Drain drain(boolean handover) {
        return new Drain(old, new DrainOptions(handover, false, Set.of(), Set.of(), DrainOptions.DEFAULT_QUIET_PERIOD));
    }

    private static List<Blocker> awaitOnly(Drain drain, Blocker.Kind kind) {
        return await().until(
                        () -> drain.step().blockers(),
                        all -> !all.isEmpty() && all.stream().allMatch(blocker -> blocker.kind() == kind));
    }

    private List<ListGrpcClients.Client> entering() {
        return old.read(new ListGrpcClients(), ListGrpcClients.Answer::decode).clients();
    }

    @Test
    void popConsumersAreMembersWithWhatTheyHold() throws Exception {
        start("PROXY", "");
        cluster.startBroker("slave", "brokerName=old", "brokerId=1", "brokerRole=SLAVE", "grpcRouteMode=PROXY");
        GrpcConsumer grpc = connect("go-worker", cluster.serveGrpc("slave"));
        List.of(old, old, fresh).forEach(broker -> Messages.send(broker, "orders", "m"));
        grpc.heartbeat();
        List.of(1, 2, 3).forEach(number -> grpc.receive());
        Messages.send(fresh, "orders", "ours");

        try (PharosClient client = PharosClient.builder(cluster.addresses())
                .name("shop")
                .requestTimeout(LONG)
                .connect()) {
            PopConsumer own = client.consumer("billing").subscribe("orders").startPopping();
            PoppedMessage held = own.receive(1, LONG.multipliedBy(5), LONG).get(0);

            await().untilAsserted(() -> assertThat(cluster.ok("group describe billing"))
                    .contains("2 online", "Subscription: orders")
                    .containsPattern("go-worker \\S+ GO 3\\s")
                    .containsPattern("shop@\\S+ \\S+ JAVA 1\\s"));
            assertThat(cluster.ok("group list")).contains("billing 2 4 ");
            own.ack(held);
            assertThat(cluster.ok("group describe billing")).containsPattern("shop@\\S+ \\S+ JAVA 0\\s");
        }

        await().untilAsserted(
                        () -> assertThat(cluster.ok("group describe billing")).contains("1 online"));
        assertThat(cluster.fails("group delete billing -y")).contains("has online members");
        grpc.terminate();
        assertThat(cluster.ok("group describe billing")).contains("offline");
    }

    @Test
    void aGroupThatReadsAFifoTopicWithoutOrderIsReportedUntilTheRemedyIsFollowed() throws Exception {
        start("DIRECT", " --attribute message.type=FIFO");
        List.of("1", "2").forEach(body -> Messages.send(old, "orders", body, "__SHARDINGKEY=key"));
        GrpcConsumer consumer = connect("worker", oldPort);
        cluster.ok("doctor");

        try (LogLines log = new LogLines(UnorderedReads.class.getName())) {
            consumer.receive();
            assertThat(log.of("group reads an ordered topic without order group=[billing] topic=[orders]"))
                    .isNotEmpty();
        }

        String remedy = "pharos group update billing --ordered";
        assertThat(cluster.fails("doctor"))
                .containsOnlyOnce("reads the ordered topic orders without order")
                .contains(remedy);
        assertThat(cluster.ok("group describe billing")).containsOnlyOnce(remedy);
        assertThat(cluster.fails("group create billing --ordered")).contains("already exists without order", remedy);

        cluster.ok("group update billing --ordered");
        cluster.ok("group update billing --max-retries 3");
        cluster.ok("doctor");
        assertThat(cluster.ok("group describe billing")).contains(", ordered").doesNotContain("Finding");

        cluster.ok("group update billing --no-ordered");
        consumer.receive();
        cluster.fails("doctor");
        cluster.ok("group update billing --attribute order.check=false");
        cluster.ok("doctor");
    }

    @Test
    void doctorSeesABlockedConsumerThatEntersThroughAnotherGroup() throws Exception {
        start("PROXY", "", "stuckQueueSeconds=30");
        cluster.ok("group update billing --ordered");
        List.of("poison", "next").forEach(body -> Messages.send(old, "orders", body));
        GrpcConsumer consumer = connect("worker", freshPort);
        Message poison = consumer.receive();

        await().atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofSeconds(3))
                .untilAsserted(() -> {
                    consumer.retryAfter(poison, 600);
                    assertThat(cluster.fails("doctor")).contains("no_progress", "by the message at offset[0]");
                    assertThat(cluster.ok("group describe billing")).contains("by the message at offset[0]");
                });
    }

    @Test
    void aDrainNamesTheClientsThatKnowOnlyItsBrokerAndWaits() throws Exception {
        start("PROXY", "");
        GrpcConsumer direct = connect("direct", oldPort);
        direct.queryRoute("127.0.0.1", oldPort);
        String firstConnection = entering().get(0).address();
        Drain drain = drain(false);

        assertThat(awaitOnly(drain, Blocker.Kind.GRPC_CLIENT)).singleElement().satisfies(blocker -> {
            assertThat(blocker.subject()).isEqualTo("gRPC endpoint 127.0.0.1:" + oldPort);
            assertThat(blocker.detail()).contains("direct at 127.0.0.1");
        });
        await("it reconnects, and no call fails").until(() -> {
            direct.heartbeat();
            return !entering().get(0).address().equals(firstConnection);
        });
        assertThat(cluster.fails("drain status old")).contains("--ignore-endpoint 127.0.0.1:" + oldPort);
        assertThat(cluster.ok("drain status old --ignore-endpoint 127.0.0.1:" + oldPort))
                .contains("safe to stop");

        direct.terminate();
        await().until(() -> drain.step().safeToStop());
    }

    @Test
    void aDrainDoesNotWaitForAnEndpointThatLeadsToAnotherGroupToo() throws Exception {
        start("DIRECT", "");
        connect("first", oldPort).queryRoute("balancer.example", 443);
        connect("only-receives-here", oldPort).heartbeat();
        Drain drain = drain(false);
        assertThat(awaitOnly(drain, Blocker.Kind.GRPC_CLIENT))
                .extracting(Blocker::count)
                .containsExactly(1L);

        connect("second", freshPort).queryRoute("balancer.example", 443);

        await().until(() -> drain.step().safeToStop());
    }

    @Test
    void aHandoverMovesARetryAndLeavesAMessageThatIsBeingProcessed() throws Exception {
        start("DIRECT", "");
        List.of("fails", "slow").forEach(body -> Messages.send(old, "orders", body));
        GrpcConsumer consumer = connect("worker", freshPort);
        Message failed = consumer.receive();
        Message slow = consumer.receive();
        consumer.retryAfter(failed, 3_600);
        assertThat(awaitOnly(drain(false), Blocker.Kind.LAG).get(0).detail())
                .isEqualTo("2 unconsumed; 1 wait for a retry, which --handover moves");

        Drain drain = drain(true);
        await().until(() -> drain.step().handedOver() == 1);

        assertThat(awaitOnly(drain, Blocker.Kind.LAG))
                .extracting(Blocker::count)
                .containsExactly(1L);
        ListTimers.Timer timer = fresh.read(new ListTimers(TimerKey.FIRST), ListTimers::decodePage)
                .get(0);
        assertThat(timer.key().dueMillis()
                        - failed.getSystemProperties().getStoreTimestamp().getSeconds() * 1_000)
                .isBetween(3_600_000L, 3_900_000L);
        assertThat(slow.getBody().toStringUtf8()).isEqualTo("slow");
        cluster.stopBroker("old");
        cluster.advanceWallClock(Duration.ofMinutes(61));
        Message again = consumer.receive();
        assertThat(again.getBody().toStringUtf8()).isEqualTo("fails");
        assertThat(again.getSystemProperties().getDeliveryAttempt()).isEqualTo(2);
    }

    @Test
    void theRetryOfAnOrderedGroupStaysAndTheDrainSaysWhy() throws Exception {
        start("DIRECT", "");
        cluster.ok("group update billing --ordered");
        Messages.send(old, "orders", "fails");
        GrpcConsumer consumer = connect("worker", freshPort);
        consumer.retryAfter(consumer.receive(), 3_600);

        assertThat(awaitOnly(drain(true), Blocker.Kind.LAG).get(0).detail())
                .contains("stay to keep their order", "pharos group skip");
    }
}

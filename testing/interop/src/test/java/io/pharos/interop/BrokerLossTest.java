package io.pharos.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.Requests;
import io.pharos.interop.peer.RouteWatch;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Kills and freezes brokers, and restarts name servers, while routes are queried. */
@Tag(Tags.INTEGRATION)
class BrokerLossTest {
    /** The only member of a route that Apache RocketMQ lacks. */
    private static final String RESERVATION = "\n reservedQueues:{group:1}";

    private static final Duration REGISTERED = Duration.ofMinutes(3);
    private static final int DEADLINE_SECONDS = 5;

    private static final Lab LAB = new Lab(BrokerLossTest.class);
    private static final NameServer OURS = LAB.subject(Map.of("supportActingMaster", "true"));
    private static final NameServer THEIRS =
            LAB.nameServer(NameServer.Kind.STOCK, Map.of("supportActingMaster", "true"));
    private static final String BOTH = OURS.address() + ";" + THEIRS.address();

    private static final BrokerSpec GROUP = BrokerSpec.master("group", BOTH)
            .with("enableSlaveActingMaster", "true")
            .with("brokerNotActiveTimeoutMillis", Integer.toString(DEADLINE_SECONDS * 1000));
    private static final Broker MASTER = LAB.broker(GROUP);
    private static final Broker SLAVE = LAB.broker(GROUP.slave(1));
    private static final Broker SINGLE = LAB.broker(BrokerSpec.master("single", BOTH));

    @AfterAll
    static void close() {
        LAB.close();
    }

    @BeforeEach
    void awaitAllBrokers() {
        for (Broker broker : new Broker[] {MASTER, SLAVE, SINGLE}) {
            broker.awaitRegistered(OURS, THEIRS);
        }
    }

    @Test
    void aKilledBrokerLeavesTheRouteWhenItsConnectionCloses() {
        long before = removals("single", "connection closed");
        SINGLE.child().kill();
        await("route of the killed broker")
                .pollInterval(Duration.ofMillis(20))
                .until(() -> OURS.route("single").code() == Requests.TOPIC_NOT_EXIST);
        await("the cause").until(() -> removals("single", "connection closed") > before);
        assertThat(OURS.call(Requests.CLUSTER_INFO, Map.of()).body()).doesNotContain("single");
        SINGLE.restart();
    }

    /** {@code LivenessTest} checks the deadline in every run. */
    @Test
    @Tag(Tags.SOAK)
    void frozenMasterIsEvictedAtItsDeadlineItsSlaveActsAndItReturns() {
        long before = removals("group", "silent");
        MASTER.child().freeze();
        try {
            await("the frozen master's end")
                    .until(() -> !OURS.route("group").body().contains(MASTER.address()));
            await("the cause").until(() -> removals("group", "silent") > before);
            await("the acting slave")
                    .untilAsserted(
                            () -> assertThat(OURS.route("group").body()).contains("\"0\":\"" + SLAVE.address() + "\""));
            await("the same at the original")
                    .untilAsserted(
                            () -> assertThat(OURS.route("group").canonicalBody().replace(RESERVATION, ""))
                                    .isEqualTo(THEIRS.route("group").canonicalBody()));
            assertThat(OURS.route("group").canonicalBody()).contains(RESERVATION);
            await("the same members")
                    .untilAsserted(() -> assertThat(
                                    OURS.call(Requests.CLUSTER_INFO, Map.of()).canonicalBody())
                            .isEqualTo(
                                    THEIRS.call(Requests.CLUSTER_INFO, Map.of()).canonicalBody()));
        } finally {
            MASTER.child().thaw();
        }
        await("the thawed master")
                .untilAsserted(
                        () -> assertThat(OURS.route("group").body()).contains("\"0\":\"" + MASTER.address() + "\""));
        await("the same at the original")
                .untilAsserted(() -> assertThat(OURS.route("group").canonicalBody())
                        .isEqualTo(THEIRS.route("group").canonicalBody()));
    }

    @Test
    void restartedNameServerNeverReportsAnExistingTopicAsMissing() {
        awaitSnapshot();
        try (RouteWatch watch = new RouteWatch(OURS.port(), Map.of("group", "group", "single", "single"))) {
            await("answers").atMost(REGISTERED).until(() -> watch.responses() > 10);
            OURS.child().kill();
            OURS.restart();
            long responses = watch.responses();
            await("answers after the restart").atMost(REGISTERED).until(() -> watch.responses() > responses + 100);
            awaitAllBrokers();
            assertThat(watch.wrong()).isEmpty();
        }
    }

    @Test
    void aRestoredBrokerThatStaysAwayIsDroppedAtItsDeadline() throws IOException {
        awaitSnapshot();
        OURS.child().kill();
        SINGLE.child().kill();
        Path configuration = OURS.child().directory().resolve("namesrv.conf");
        String settings = Files.readString(configuration);
        Files.writeString(configuration, settings + "restoredRouteDeadlineSeconds=1\n");
        OURS.restart();
        Files.writeString(configuration, settings);

        await("the cause").until(() -> removals("single", "did not come back") == 1);
        await("the route").until(() -> OURS.route("single").code() == Requests.TOPIC_NOT_EXIST);
        SINGLE.restart();
    }

    /**
     * The snapshot is written in the background. One taken during a registration may lack some of the broker's topics.
     */
    private static void awaitSnapshot() {
        await("the copy of the routes on disk").ignoreExceptions().untilAsserted(() -> {
            String newest = Files.readString(newestSnapshot());
            assertThat(newest).contains(MASTER.address(), SLAVE.address(), SINGLE.address());
            assertThat(newest).contains("\"group\":[[", "\"single\":[[");
        });
    }

    private static Path newestSnapshot() {
        return OURS.child()
                .files()
                .filter(file -> file.toString().matches(".*/routes\\.gen-\\d+"))
                .max(Comparator.comparingLong(file -> file.toFile().lastModified()))
                .orElseThrow();
    }

    private static long removals(String broker, String reason) {
        return OURS.child().logged("broker removed .* broker=\\[" + broker + "] id=\\[0] .* reason=\\[" + reason);
    }
}

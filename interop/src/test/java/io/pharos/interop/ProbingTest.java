package io.pharos.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.alibaba.fastjson2.JSONArray;
import com.alibaba.fastjson2.JSONObject;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Island;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.RawAnswer;
import io.pharos.interop.peer.Requests;
import io.pharos.suite.internal.Tags;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Stock brokers that are frozen or cut off, registering as they are delivered: each 30 seconds. */
@Tag(Tags.SOAK)
class ProbingTest {
    private static final Duration REGISTERED = Duration.ofMinutes(3);
    /** Ten seconds, and what a loaded machine adds; {@link NoticeMeasurement} measures. */
    private static final Duration SUSPECT = Duration.ofSeconds(45);

    /** A broker that registers each thirty seconds has to be believed before. */
    private static final Duration NEXT_REGISTRATION = Duration.ofSeconds(25);

    private static final int ALL = 7;
    private static final int NO_WRITES = 5;
    private static final String PERIOD = "registerNameServerPeriod";

    private static final Lab LAB = new Lab(ProbingTest.class);
    private static final NameServer SERVER = LAB.nameServer(NameServer.Kind.PHAROS);

    @AfterAll
    static void close() {
        LAB.close();
    }

    @Test
    void aFrozenBrokerIsSoonNotWrittenToAndIsAgainAsSoonAsItGoesOn() {
        Broker newer = LAB.broker(BrokerSpec.master("newer", SERVER.address()).with(PERIOD, "30000"));
        Broker older = LAB.broker(BrokerSpec.master("older", SERVER.address())
                .as(Broker.Kind.OLD_STOCK)
                .with(PERIOD, "30000"));
        for (Broker broker : new Broker[] {newer, older}) {
            awaitPermission(broker, ALL, REGISTERED);
            broker.awaiting("a probe that is answered").until(() -> linesOfProbes(broker) >= 1);

            broker.child().freeze();
            try {
                awaitPermission(broker, NO_WRITES, SUSPECT);
                assertThat(SERVER.route(broker.name()).body()).contains(broker.address());
            } finally {
                broker.child().thaw();
            }
            awaitPermission(broker, ALL, NEXT_REGISTRATION);
        }
        // It asks for the cluster each five seconds, so that it is asked for a sign of life hardly ever.
        assertThat(linesOfProbes(newer)).isLessThan(10);
    }

    @Test
    void aBrokerThatIsCutOffIsSoonNotWrittenToThenGoneAndComesBack() {
        Optional<Island> risen = Island.rise();
        assumeTrue(risen.isPresent(), "no network namespaces here");
        try (Island island = risen.orElseThrow();
                Broker castaway = LAB.broker(BrokerSpec.master("castaway", island.ourAddress() + ":" + SERVER.port())
                        .with(PERIOD, "10000")
                        .on(island))) {
            awaitPermission(castaway, ALL, REGISTERED);
            castaway.awaiting("a probe that is answered").until(() -> linesOfProbes(castaway) >= 1);

            island.cut();
            awaitPermission(castaway, NO_WRITES, SUSPECT);
            await("the end of its connection")
                    .until(() -> SERVER.route("castaway").code() == Requests.TOPIC_NOT_EXIST);
            island.mend();
            awaitPermission(castaway, ALL, REGISTERED);
        }
    }

    private static void awaitPermission(Broker broker, int permission, Duration within) {
        broker.awaiting(broker.name() + " with permission " + permission)
                .atMost(within)
                .pollInterval(Duration.ofMillis(100))
                .until(() -> permission(broker) == permission);
    }

    private static int permission(Broker broker) {
        RawAnswer route = SERVER.route(broker.name());
        JSONArray queues = route.code() == 0 ? route.json().getJSONArray("queueDatas") : new JSONArray();
        for (int i = 0; i < queues.size(); i++) {
            JSONObject queue = queues.getJSONObject(i);
            if (queue.getString("brokerName").equals(broker.name())) {
                return queue.getIntValue("perm");
            }
        }
        return -1;
    }

    /** What the probes cost a broker in its log. */
    private static long linesOfProbes(Broker broker) {
        return broker.child().logged("31030");
    }
}

package io.pharos.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.alibaba.fastjson2.JSONArray;
import com.alibaba.fastjson2.JSONObject;
import io.pharos.interop.peer.Broker;
import io.pharos.interop.peer.BrokerSpec;
import io.pharos.interop.peer.Lab;
import io.pharos.interop.peer.NameServer;
import io.pharos.interop.peer.NetworkNamespace;
import io.pharos.interop.peer.RawResponse;
import io.pharos.interop.peer.Requests;
import io.pharos.suite.internal.Tags;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Freezes or partitions Apache RocketMQ brokers that register at the default interval of 30 seconds. */
@Tag(Tags.SOAK)
class ProbingTest {
    private static final Duration REGISTERED = Duration.ofMinutes(3);
    /** Ten seconds plus an allowance for a loaded machine. {@link NoticeMeasurement} measures the real time. */
    private static final Duration SUSPECT = Duration.ofSeconds(45);

    /** The broker must be writable again before its next registration, which comes every thirty seconds. */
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
    void frozenBrokerBecomesReadOnlyAndIsWritableWhenItResumes() {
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
        // It requests the cluster info every five seconds, so it is rarely probed.
        assertThat(linesOfProbes(newer)).isLessThan(10);
    }

    @Test
    void partitionedBrokerBecomesReadOnlyIsRemovedAndReturns() {
        Optional<NetworkNamespace> created = NetworkNamespace.create();
        assumeTrue(created.isPresent(), "no network namespaces here");
        try (NetworkNamespace namespace = created.orElseThrow();
                Broker partitioned =
                        LAB.broker(BrokerSpec.master("castaway", namespace.ourAddress() + ":" + SERVER.port())
                                .with(PERIOD, "10000")
                                .on(namespace))) {
            awaitPermission(partitioned, ALL, REGISTERED);
            partitioned.awaiting("a probe that is answered").until(() -> linesOfProbes(partitioned) >= 1);

            namespace.cut();
            awaitPermission(partitioned, NO_WRITES, SUSPECT);
            await("the end of its connection")
                    .until(() -> SERVER.route("castaway").code() == Requests.TOPIC_NOT_EXIST);
            namespace.reconnect();
            awaitPermission(partitioned, ALL, REGISTERED);
        }
    }

    private static void awaitPermission(Broker broker, int permission, Duration within) {
        broker.awaiting(broker.name() + " with permission " + permission)
                .atMost(within)
                .pollInterval(Duration.ofMillis(100))
                .until(() -> permission(broker) == permission);
    }

    private static int permission(Broker broker) {
        RawResponse route = SERVER.route(broker.name());
        JSONArray queues = route.code() == 0 ? route.json().getJSONArray("queueDatas") : new JSONArray();
        for (int i = 0; i < queues.size(); i++) {
            JSONObject queue = queues.getJSONObject(i);
            if (queue.getString("brokerName").equals(broker.name())) {
                return queue.getIntValue("perm");
            }
        }
        return -1;
    }

    /** Counts the lines that probes cause in a broker's log. */
    private static long linesOfProbes(Broker broker) {
        return broker.child().logged("31030");
    }
}

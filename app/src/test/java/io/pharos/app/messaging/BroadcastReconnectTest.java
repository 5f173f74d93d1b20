package io.pharos.app.messaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.rpc.AdminClient;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.protocol.broker.GetConsumerListByGroup;
import io.pharos.protocol.broker.HeartBeat;
import io.pharos.protocol.broker.HeartBeatBody;
import io.pharos.protocol.broker.Membership;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.Subscription;
import io.pharos.protocol.broker.UnregisterClient;
import io.pharos.protocol.frame.ResponseCode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The requests of Apache RocketMQ's push consumer in pop mode, which gets a new connection before its first pop. */
@Timeout(180)
class BroadcastReconnectTest {
    private static final String GROUP = "caches";
    private static final String CLIENT_ID = "app";

    /** What becomes of the first connection. */
    enum First {
        CLOSES,
        STAYS_OPEN,
        UNREGISTERS
    }

    @ParameterizedTest
    @EnumSource
    void clientKeepsItsSubscriptionUnlessItHasUnregistered(First fate, @TempDir Path directory) throws Exception {
        try (OperatedCluster cluster = new OperatedCluster(directory, 1)) {
            BrokerClient broker = cluster.startBroker("a");
            createBroadcast(cluster);
            AdminClient first = cluster.newClient();
            BrokerClient old = subscribe(first, broker);
            Messages.send(broker, "prices", "one");
            cluster.advanceWallClock(Duration.ofSeconds(10));
            if (fate == First.UNREGISTERS) {
                old.call(new UnregisterClient(CLIENT_ID, null, GROUP));
            }
            if (fate != First.STAYS_OPEN) {
                first.close();
                await().until(() -> broker.call(new GetConsumerListByGroup(GROUP), ResponseCode.SYSTEM_ERROR)
                                .code()
                        != ResponseCode.SUCCESS);
            }

            assertThat(receives(subscribe(cluster.newClient(), broker))).isEqualTo(fate != First.UNREGISTERS);
        }
    }

    /** The client has subscribed during the restart, or just before it. The broker learns that from its next heartbeat. */
    @ParameterizedTest
    @CsvSource({"10, true", "100, true", "130, false"})
    void clientThatAppearsSoonAfterARestartReceivesEverythingSinceThen(
            int seconds, boolean isReceived, @TempDir Path directory) throws Exception {
        try (OperatedCluster cluster = new OperatedCluster(directory, 1)) {
            cluster.startBroker("a");
            createBroadcast(cluster);
            cluster.stopBroker("a");
            BrokerClient broker = cluster.startBroker("a");
            Messages.send(broker, "prices", "one");
            cluster.advanceWallClock(Duration.ofSeconds(seconds));

            assertThat(receives(subscribe(cluster.newClient(), broker))).isEqualTo(isReceived);
        }
    }

    @Test
    void newClientReceivesNothingFromBeforeARestart(@TempDir Path directory) throws Exception {
        try (OperatedCluster cluster = new OperatedCluster(directory, 1)) {
            BrokerClient before = cluster.startBroker("a");
            createBroadcast(cluster);
            Messages.send(before, "prices", "one");
            cluster.advanceWallClock(Duration.ofSeconds(10));
            cluster.stopBroker("a");
            BrokerClient broker = cluster.startBroker("a");

            assertThat(receives(subscribe(cluster.newClient(), broker))).isFalse();
        }
    }

    private static void createBroadcast(OperatedCluster cluster) {
        cluster.ok("topic create prices -q 1");
        cluster.ok("group create " + GROUP + " --attribute pop.broadcast=true");
    }

    private static boolean receives(BrokerClient consumer) {
        PopMessage pop =
                new PopMessage(GROUP, "prices", -1, 32, 60_000, 0, 0, false, Subscription.TAG, "*", false, null);
        return consumer.call(pop, PopCodes.POLLING_TIMEOUT).code() == ResponseCode.SUCCESS;
    }

    private static BrokerClient subscribe(AdminClient client, BrokerClient broker) {
        Membership membership = new Membership(
                GROUP,
                "CONSUME_PASSIVELY",
                "CLUSTERING",
                "CONSUME_FROM_LAST_OFFSET",
                false,
                new TreeMap<>(Map.of("prices", Subscription.toTags("prices", "*", 1))));
        BrokerClient own = new BrokerClient(client, broker.ref());
        own.call(HeartBeat.of(
                new HeartBeatBody(CLIENT_ID, new TreeSet<>(), new TreeMap<>(Map.of(GROUP, membership)), 0, false)));
        return own;
    }
}

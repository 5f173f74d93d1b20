package io.pharos.app.admin.drain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.drain.Blocker;
import io.pharos.admin.internal.drain.Drain;
import io.pharos.admin.internal.drain.DrainOptions;
import io.pharos.admin.internal.drain.DrainStatus;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.client.PharosClient;
import io.pharos.client.consumer.PopConsumer;
import io.pharos.client.consumer.PoppedMessage;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.internal.group.CheckGroupDeletion;
import io.pharos.protocol.message.MessageId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A drain reads the places in which messages wait, because it also serves Apache RocketMQ's brokers. It must agree with the
 * broker's account of what a group is owed.
 */
@Timeout(180)
class DrainAccountTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final Duration HOUR = Duration.ofHours(1);
    private static final int TWO_HOURS = 18;

    private OperatedCluster cluster;
    private BrokerClient old;

    /** Where the group's only message is. */
    enum Place {
        CONSUMED,
        QUEUED,
        LEASED,
        POP_RETRY,
        DELAYED_RETRY,
        TIMED_RETRY,
        DUE_RETRY,
        DEAD
    }

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        cluster = new OperatedCluster(directory, 1);
        old = cluster.startBroker("old");
        cluster.ok("topic create orders -q 1");
        cluster.ok("group create billing");
        cluster.ok("group create canary --attribute lane.of=billing --attribute lane.percent=0");
        old.commit("billing", "orders", 0, 0);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"POP_RETRY", "DELAYED_RETRY", "TIMED_RETRY", "DEAD"})
    void handoverMovesTheDebtToAnotherBroker(Place place) throws Exception {
        BrokerClient fresh = leaveAndReplace(place);
        Drain drain = drain();

        await().atMost(LONG).until(drain::step, DrainStatus::safeToStop);

        assertThat(owes(old)).isFalse();
        assertThat(owes(fresh)).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"CONSUMED", "QUEUED", "LEASED", "DUE_RETRY"})
    void drainWaitsExactlyIfTheRestIsOwed(Place place) throws Exception {
        BrokerClient fresh = leaveAndReplace(place);
        Drain drain = drain();

        DrainStatus status = await().atMost(LONG)
                .until(drain::step, last -> last.blockers().stream().allMatch(each -> each.kind() == Blocker.Kind.LAG));

        assertThat(status.safeToStop()).isEqualTo(place == Place.CONSUMED).isNotEqualTo(owes(old));
        assertThat(owes(fresh)).isFalse();
    }

    private Drain drain() {
        return new Drain(old, new DrainOptions(true, false, Set.of(), Set.of(), DrainOptions.DEFAULT_QUIET_PERIOD));
    }

    /** A broker refuses to delete a group that has a lane exactly if its account has a message for them. */
    private static boolean owes(BrokerClient broker) {
        return broker.call(new CheckGroupDeletion("billing"), ResponseCode.INVALID_PARAMETER)
                        .code()
                != ResponseCode.SUCCESS;
    }

    private BrokerClient leaveAndReplace(Place place) throws Exception {
        leave(place);
        BrokerClient fresh = cluster.startBroker("fresh");
        cluster.ok("broker copy-metadata old fresh");
        assertThat(owes(old)).isEqualTo(place != Place.CONSUMED);
        assertThat(owes(fresh)).isFalse();
        return fresh;
    }

    private void leave(Place place) {
        MessageId id = Messages.send(old, "orders", "one");
        switch (place) {
            case CONSUMED, QUEUED -> {}
            case LEASED, POP_RETRY -> pop(place == Place.POP_RETRY);
            case DELAYED_RETRY -> Messages.sendBack(old, "billing", id, TWO_HOURS);
            case TIMED_RETRY ->
                Messages.send(old, "%RETRY%billing", "one", "RETRY_TOPIC=orders", "TIMER_DELAY_SEC=3600");
            case DUE_RETRY -> Messages.send(old, "%RETRY%billing", "one", "RETRY_TOPIC=orders");
            case DEAD -> Messages.sendBack(old, "billing", id, -1);
        }
        if (!Set.of(Place.QUEUED, Place.LEASED, Place.POP_RETRY).contains(place)) {
            old.commit("billing", "orders", 0, 1);
        }
    }

    private void pop(boolean fails) {
        try (PharosClient client = PharosClient.builder(cluster.addresses())
                        .requestTimeout(LONG)
                        .connect();
                PopConsumer consumer =
                        client.consumer("billing").subscribe("orders").startPopping()) {
            PoppedMessage held = consumer.receive(1, HOUR, LONG).get(0);
            if (fails) {
                consumer.changeInvisibleTime(held, Duration.ZERO);
                consumer.changeInvisibleTime(consumer.receive(1, HOUR, LONG).get(0), HOUR);
            }
        }
    }
}

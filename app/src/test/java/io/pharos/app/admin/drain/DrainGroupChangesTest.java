package io.pharos.app.admin.drain;

import static io.pharos.app.fixture.Messages.send;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.drain.Blocker;
import io.pharos.admin.internal.drain.Drain;
import io.pharos.admin.internal.drain.DrainOptions;
import io.pharos.admin.internal.drain.DrainStatus;
import io.pharos.app.fixture.Groups;
import io.pharos.app.fixture.Messages;
import io.pharos.app.fixture.OperatedCluster;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.suite.internal.Tags;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The verdict of a drain when groups are added, deleted or changed. */
@Timeout(180)
@Tag(Tags.INTEGRATION)
class DrainGroupChangesTest {
    private OperatedCluster cluster;
    private BrokerClient old;
    private BrokerClient fresh;
    private Drain drain;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        cluster = new OperatedCluster(directory, 1);
        old = cluster.startBroker("old");
        fresh = cluster.startBroker("fresh");
        cluster.ok("topic create orders -q 2");
        cluster.ok("group create billing");
        cluster.ok("group create audit");
        drain = new Drain(old, new DrainOptions(true, true, Set.of(), Set.of(), DrainOptions.DEFAULT_QUIET_PERIOD));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void handoverKeepsARetryThatTheTargetTurnsIntoADeadLetter() {
        Messages.sendBack(old, "billing", send(old, "orders", "one"), 18);
        old.commit("billing", "orders", 0, 1);
        cluster.ok("broker copy-metadata old fresh");
        fresh.putGroup(Groups.withoutRetryQueue("billing"));

        DrainStatus status = settle();

        assertThat(status.handedOver()).isZero();
        assertThat(status.blockers()).extracting(Blocker::kind).containsExactly(Blocker.Kind.DELAYED);
        assertThat(status.warnings()).anyMatch(warning -> warning.contains("as a dead letter"));
        assertThat(Messages.read(fresh, "%DLQ%billing", 0)).hasSize(1);
    }

    @Test
    void followsGroupsThatAreAddedOrDeletedOnOtherBrokers() {
        send(old, "orders", "one");
        old.commit("billing", "orders", 0, 0);
        assertThat(settle().safeToStop()).isFalse();
        fresh.commit("audit", "orders", 0, 0);
        old.commit("billing", "orders", 0, 1);
        assertThat(settle().blockers()).extracting(Blocker::subject).containsExactly("group audit on orders");
        cluster.ok("group delete audit -y");
        assertThat(settle().blockers()).isEmpty();
    }

    @Test
    void removedQueuesCountOnlyForGroupsWithAnOffsetInThem() {
        int queueId = 1;
        old.call(new SendMessage(
                SendMessage.Form.SHORT,
                "producers",
                "orders",
                "TBW102",
                1,
                queueId,
                0,
                1,
                0,
                "",
                0,
                false,
                null,
                false,
                ByteBuffer.allocate(1)));
        old.commit("billing", "orders", queueId, 0);
        cluster.ok("topic update orders -q 1 -y");
        old.commit("audit", "orders", 0, 0);
        assertThat(settle().blockers()).singleElement().satisfies(blocker -> {
            assertThat(blocker.subject()).isEqualTo("group billing on orders");
            assertThat(blocker.detail()).contains("topic update orders --broker old --read-queues 2");
        });
        cluster.ok("topic update orders --broker old --read-queues 2");
        old.commit("billing", "orders", queueId, 1);
        cluster.ok("topic update orders -q 1 -y");
        assertThat(settle().blockers()).isEmpty();
    }

    private DrainStatus settle() {
        drain.step();
        drain.step();
        return drain.step();
    }
}

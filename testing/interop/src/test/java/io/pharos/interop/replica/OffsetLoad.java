package io.pharos.interop.replica;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.interop.replica.Cluster.Machine;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;

/** Commits consumer offsets: continually in one queue, and once before each fault in another. */
final class OffsetLoad extends SteppedLoad {
    private static final String GROUP = "offsets";
    private static final int BUSY_QUEUE = 0;
    private static final int QUIET_QUEUE = 1;

    private final Cluster cluster;
    private volatile long replicated = -1;

    OffsetLoad(Clients clients) {
        super(Duration.ofMillis(200));
        cluster = clients.cluster;
        clients.create(GROUP);
    }

    @Override
    void step(long number) {
        commit(cluster.inspector.broker(cluster.inspector.routedMaster()), BUSY_QUEUE);
    }

    private static long commit(BrokerClient master, int queue) {
        long offset =
                master.ranges(Inspector.TOPIC, Inspector.QUEUES).get(queue).max();
        master.commit(GROUP, Inspector.TOPIC, queue, offset);
        return offset;
    }

    @Override
    public void betweenFaults(Machine master) {
        Inspector.eventually("the offset from before the fault").untilAsserted(() -> assertStored(master));
        // A failover may lose the commits of the last 0.1 s, and a stall can cause one now. Each new master gets a
        // commit.
        AtomicReference<Long> committedInEpoch = new AtomicReference<>();
        Inspector.nowOrEventually("the offset on all replicas").untilAsserted(() -> {
            Long epoch =
                    requireNonNull(cluster.inspector.state().groups().get(0).epoch());
            if (!epoch.equals(committedInEpoch.get())) {
                replicated = commit(cluster.client(cluster.awaitRepaired()), QUIET_QUEUE);
                committedInEpoch.set(epoch);
            }
            cluster.machines.forEach(this::assertStored);
        });
    }

    @Override
    public void assertStored(Machine replica) {
        assertThat(cluster.client(replica).offsets().get(GROUP, Inspector.TOPIC, QUIET_QUEUE))
                .as("the consumer offset on %s", replica)
                .isEqualTo(replicated);
    }
}

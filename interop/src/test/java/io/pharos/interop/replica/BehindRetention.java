package io.pharos.interop.replica;

import io.pharos.admin.internal.cluster.QueueRange;
import io.pharos.interop.peer.Tmpfs;
import io.pharos.interop.replica.Cluster.Machine;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;

/** A slave is down until the other replicas have deleted the log after its end. Small disks make them delete it. */
record BehindRetention() implements Fault {
    private static final String FORCE_RATIO = "diskSpaceCleanForciblyRatio";

    @Override
    public boolean isPossible(Cluster cluster) {
        return cluster.hasOwnDisks();
    }

    @Override
    public void run(Scene scene) throws InterruptedException {
        Cluster cluster = scene.cluster();
        Traffic traffic = scene.traffic();
        Machine slave = scene.slave();
        slave.broker().process().kill();
        traffic.awaitService();
        traffic.pause();
        Machine master = cluster.at(cluster.inspector.awaitHealthy(2));
        // Messages whose sends had unknown outcomes may still become due.
        AtomicReference<List<QueueRange>> last = new AtomicReference<>();
        Inspector.eventually("the last deliveries")
                .during(Duration.ofSeconds(5))
                .until(
                        () -> cluster.client(master).ranges(Inspector.TOPIC, Inspector.QUEUES),
                        now -> now.equals(last.getAndSet(now)));
        traffic.beforeRetention(master);

        long end = cluster.logEnd(master);
        traffic.sendBallast(120);
        setForceRatio(cluster, 30);
        for (Machine machine : cluster.without(slave)) {
            Tmpfs disk = machine.disk().orElseThrow();
            Inspector.eventually("retention on " + machine).until(() -> {
                disk.resize(disk.usedBytes() * 100 / 70);
                return cluster.logStart(machine) > end;
            });
        }
        setForceRatio(cluster, 85);
        cluster.machines.forEach(machine -> machine.disk().orElseThrow().restoreSize());
        traffic.afterRetention();
        cluster.expireBefore(cluster.logEnd(master));
        traffic.resume();
        slave.broker().restart();
    }

    private static void setForceRatio(Cluster cluster, int percent) {
        Inspector inspector = cluster.inspector;
        Inspector.eventually("a change of " + FORCE_RATIO)
                .untilAsserted(() -> inspector
                        .broker(inspector.routedMaster())
                        .updateConfig(Map.of(FORCE_RATIO, Integer.toString(percent))));
    }

    @Override
    public String toString() {
        return "BEHIND_RETENTION";
    }
}

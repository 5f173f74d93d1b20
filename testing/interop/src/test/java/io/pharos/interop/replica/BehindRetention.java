package io.pharos.interop.replica;

import io.pharos.admin.internal.cluster.QueueRange;
import io.pharos.interop.peer.Tmpfs;
import io.pharos.interop.replica.Cluster.Machine;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A slave is down until the other replicas have deleted the log after its end. Small disks make them delete it. */
record BehindRetention() implements Fault {
    private static final Logger LOG = LoggerFactory.getLogger(BehindRetention.class);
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
        traffic.sendBallast(ballastToFill(cluster.without(slave)));
        // The disk reserve keeps the size that it had on the large disk, so the log is a small part of the usage.
        setForceRatio(cluster, 67);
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

    /** A broker deletes unexpired segments only while its log is what fills the disk, and its other files grow during a run. */
    private static int ballastToFill(List<Machine> machines) {
        long otherBytes = Inspector.nowOrEventually("the disk usage")
                .ignoreException(IllegalStateException.class)
                .until(
                        () -> machines.stream()
                                .mapToLong(
                                        machine -> machine.disk().orElseThrow().usedBytesWithout("commitlog*"))
                                .max()
                                .orElseThrow(),
                        bytes -> bytes > 0);
        LOG.info("disk usage beside the log bytes=[{}]", otherBytes);
        return Math.max(120, Math.toIntExact(2 * otherBytes / Traffic.BALLAST_BYTES));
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

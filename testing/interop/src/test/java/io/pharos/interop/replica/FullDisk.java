package io.pharos.interop.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.doctor.Doctor;
import io.pharos.interop.peer.Tmpfs;
import io.pharos.interop.replica.Cluster.Machine;
import java.io.IOException;

/** A foreign file fills a replica's disk. */
enum FullDisk implements Fault {
    /** The slave deletes unexpired segments, and must not be elected when the master dies. */
    CROWD_SLAVE_DISK {
        @Override
        public void run(Scene scene) throws IOException {
            Cluster cluster = scene.cluster();
            Machine slave = scene.slave();
            Tmpfs crowded = slave.disk().orElseThrow();
            long start =
                    Inspector.nowOrEventually("the log's start").until(() -> cluster.logStart(slave), read -> true);
            scene.traffic().sendBallast(240);
            // Deletion begins above 85 %. The rest leaves room for the loads and the snapshots meanwhile.
            long size = crowded.usedBytes() + 256 * MIB;
            crowded.resize(size);
            crowded.fill(size * 88 / 100 - crowded.usedBytes());
            // The slave first deletes the logs that earlier faults made it move aside, so the disk shrinks with them.
            Inspector.eventually("retention on " + slave).until(() -> {
                crowded.resize(crowded.usedBytes() * 100 / 88);
                return cluster.logStart(slave) > start;
            });
            Inspector.eventually("doctor's finding of the short log")
                    .untilAsserted(() -> assertThat(new Doctor(cluster.inspector.client).examine())
                            .anyMatch(finding -> finding.subject().endsWith(slave.address())
                                    && finding.problem().contains("lacks unexpired messages")));

            crowded.removeForeignFile();
            scene.master().broker().process().kill();

            scene.traffic().awaitService();
            Inspector.eventually("a master with the whole log")
                    .until(() -> cluster.logStart(cluster.at(cluster.inspector.routedMaster())) == start);
            crowded.restoreSize();
            scene.master().broker().restart();
        }
    },

    /** No byte is left, so writes fail before the broker sees how full the disk is. */
    FILL_DISK {
        @Override
        public void run(Scene scene) throws IOException {
            Machine victim = scene.victim();
            Tmpfs disk = victim.disk().orElseThrow();
            disk.resize(disk.usedBytes() + 64 * MIB);
            disk.fill(Long.MAX_VALUE);
            scene.traffic().sendBallast(20);
            scene.traffic().awaitService();
            disk.removeForeignFile();
            disk.restoreSize();
        }
    };

    private static final long MIB = 1 << 20;

    @Override
    public boolean isPossible(Cluster cluster) {
        return cluster.hasOwnDisks();
    }
}

package io.pharos.interop.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.interop.peer.Lab;
import io.pharos.interop.replica.Cluster.Machine;
import io.pharos.suite.internal.Soak;
import io.pharos.suite.internal.Tags;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs every feature on three machines that fail again and again. A new feature adds a {@link Load} to {@link Traffic}, a
 * {@link ReplicaState}, and a {@link Fault} to {@link #FAULTS}.
 *
 * <p>{@code -Dseed=N} repeats the faults of a run, {@code -Dfaults=N} sets their number, and {@code -Donly=REGEX} selects
 * them by name. The servers' logs stay in {@code target/lab/ClusterFaultTest}.
 */
@Tag(Tags.SCALED)
@Tag(Tags.CLUSTER)
class ClusterFaultTest {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterFaultTest.class);
    private static final long SEED = Soak.seed();

    /** A later fault can hide a difference, because a replica then copies its master's state. */
    private static final int ROUNDS_PER_CHECK = Integer.getInteger("faultsPerCheck", 4);

    private static final List<Fault> FAULTS = Stream.<Fault[]>of(
                    Outage.values(), LostFiles.values(), FullDisk.values(), CorruptByte.values(), new Fault[] {
                        new BehindRetention(), new ElectByForce(), new RemovedNameServer()
                    })
            .flatMap(Stream::of)
            .toList();

    /** The other faults rely on a log that keeps its start. */
    private static final List<Fault> TIER_FAULTS = Stream.<Fault[]>of(Outage.values(), new Fault[] {
                new TierOutage(),
                new RegionRoundTrip(),
                LostFiles.LOSE_MASTER_DISK,
                LostFiles.LOSE_SLAVE_DISK,
                LostFiles.LOSE_COMMIT_LOG,
                LostFiles.LOSE_CONFIG,
                FullDisk.FILL_DISK,
                new ElectByForce()
            })
            .flatMap(Stream::of)
            .toList();

    /** Only a soak run has these. Each is a further case of another fault's kind, or one that the simulation has. */
    private static final List<Fault> VARIATIONS = List.of(
            Outage.KILL_BROKER,
            Outage.ISOLATE,
            LostFiles.LOSE_SLAVE_DISK,
            LostFiles.LOSE_COMMIT_LOG,
            LostFiles.LOSE_CONFIG,
            FullDisk.FILL_DISK);

    @TempDir
    private Path directory;

    @Test
    void withTieredStorage() throws Exception {
        runFaults(true, TIER_FAULTS);
    }

    /**
     * In every run, {@code DiskFaultsTest} has the short, expired and corrupt logs, {@code RestartTest} the removed name server,
     * and {@code ReplicationTest} the migrated store.
     */
    @Test
    @Tag(Tags.SOAK)
    void withLocalDisksOnly() throws Exception {
        runFaults(false, FAULTS);
    }

    private void runFaults(boolean tiered, List<Fault> all) throws Exception {
        List<Fault> faults = all.stream()
                .filter(fault -> Soak.isRunning() || System.getProperty("only") != null || !VARIATIONS.contains(fault))
                .toList();
        int rounds = Integer.getInteger("faults", Soak.count(1, 3) * faults.size());
        LOG.info("starting seed=[{}] faults=[{}] tiered=[{}]", SEED, rounds, tiered);
        Random random = new Random(SEED);
        List<Fault> done = new ArrayList<>();
        try (Cluster cluster = new Cluster(new Lab(ClusterFaultTest.class))) {
            if (tiered) {
                cluster.startWithTier(directory);
            } else {
                cluster.startMigrated(directory);
            }
            try (Traffic traffic = new Traffic(cluster)) {
                traffic.betweenFaults(cluster.awaitRepaired());
                for (Fault fault : schedule(faults, rounds, cluster, random)) {
                    done.add(fault);
                    run(
                            fault,
                            new Fault.Scene(cluster, traffic, cluster.awaitRepaired(), new Random(random.nextLong())));
                    if (done.size() % ROUNDS_PER_CHECK == 0 || done.size() == rounds) {
                        check(cluster, traffic);
                        LOG.info("checked faults=[{}] acknowledged=[{}]", done.size(), traffic);
                    }
                }
            }
        } catch (Exception | AssertionError failure) {
            throw new AssertionError(
                    "failed with -Dseed=" + SEED + " after " + done + ": " + describe(failure), failure);
        }
    }

    /** The failure and its root cause in one line, because a build's summary shows no more. */
    private static String describe(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        String place = Stream.of(failure.getStackTrace())
                .filter(frame -> frame.getClassName().startsWith(ClusterFaultTest.class.getPackageName()))
                .findFirst()
                .map(frame -> " at " + frame.getFileName() + ":" + frame.getLineNumber())
                .orElse("");
        String text = failure + place + (root.equals(failure) ? "" : " caused by " + root);
        return text.replaceAll("\\s+", " ");
    }

    /** Every possible fault occurs once before any occurs again. */
    private static List<Fault> schedule(List<Fault> faults, int rounds, Cluster cluster, Random random) {
        List<Fault> possible = faults.stream()
                .filter(fault ->
                        fault.isPossible(cluster) && fault.toString().matches(System.getProperty("only", ".*")))
                .toList();
        assertThat(possible).as("selected faults").isNotEmpty();
        List<Fault> schedule = new ArrayList<>();
        while (schedule.size() < rounds) {
            List<Fault> shuffled = new ArrayList<>(possible);
            Collections.shuffle(shuffled, random);
            schedule.addAll(shuffled);
        }
        // A replica must copy the start of the log again before retention deletes the messages of the migrated store.
        Collections.swap(schedule, 0, Math.max(0, schedule.indexOf(LostFiles.LOSE_FIRST_SEGMENTS)));
        return schedule.subList(0, rounds);
    }

    private static void run(Fault fault, Fault.Scene scene) throws Exception {
        LOG.info("fault begins fault=[{}] master=[{}]", fault, scene.master());
        scene.traffic().setFaulty(true);
        if (scene.cluster().bucket().isPresent()) {
            // So that uploads are in progress, and earlier messages leave the local disks.
            scene.traffic().sendBallast(30);
        }
        fault.run(scene);
        scene.traffic().awaitService();
        Machine master = scene.cluster().awaitRepaired();
        LOG.info("cluster repaired fault=[{}] master=[{}]", fault, master);
        scene.traffic().setFaulty(false);
        scene.traffic().betweenFaults(master);
        if (scene.cluster().bucket().isEmpty()) {
            MigratedStore.assertNothingReturned(scene.cluster());
        }
    }

    private void check(Cluster cluster, Traffic traffic) throws Exception {
        traffic.pause();
        cluster.awaitRepaired();
        cluster.machines.forEach(traffic::assertStored);
        for (ReplicaState state : ReplicaState.values()) {
            Inspector.nowOrEventually("equal state").untilAsserted(() -> state.assertEqual(cluster));
        }
        Inspector.nowOrEventually("the name servers' state")
                .untilAsserted(() -> NameServerState.assertRightEverywhere(cluster));
        if (cluster.bucket().isPresent()) {
            TierOutage.assertTierIsIntact(cluster);
            TierOutage.assertBackupIsComplete(cluster, directory);
        } else {
            cluster.inspector.assertEqualLogs(cluster.brokers());
        }
        traffic.resume();
    }
}

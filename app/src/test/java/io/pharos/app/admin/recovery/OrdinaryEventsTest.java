package io.pharos.app.admin.recovery;

import io.pharos.app.fixture.ReplicaRig;
import io.pharos.suite.internal.Tags;
import io.pharos.testcluster.Directories;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Events after which a group with controllers needs no command. */
@Tag(Tags.INTEGRATION)
class OrdinaryEventsTest {
    @TempDir
    private Path directory;

    private final List<String> sent = new ArrayList<>();
    private ReplicaRig rig;

    @AfterEach
    void stop() {
        rig.close();
    }

    /** 0 is the name server. It starts first, in the middle and last, and the former master first and last. */
    @Test
    void powerCutWithAnyOrderOfStarts() throws Exception {
        rig = new ReplicaRig(directory, 1);
        rig.startGroup(3);
        for (List<Integer> order : List.of(List.of(0, 3, 2, 1), List.of(2, 0, 1, 3), List.of(1, 3, 2, 0))) {
            int master = rig.awaitHealthy();
            sent.addAll(rig.send(master, "before " + order, 3, 10));
            rig.stopNameServers();
            for (int machine = 1; machine <= 3; machine++) {
                rig.stop(machine);
                Files.writeString(rig.directory(machine).resolve("abort"), "");
            }

            for (int server : order) {
                if (server == 0) {
                    rig.startNameServers();
                } else {
                    rig.launch((master + server + 1) % 3 + 1);
                }
            }

            checkCluster();
        }
    }

    @Test
    void machineReturnsToItsSnapshot() throws Exception {
        rig = new ReplicaRig(directory, 3);
        rig.startGroup(3);
        sent.addAll(rig.send(1, "before", 3, 10));
        List<Path> disks = List.of(rig.directory(3), rig.nameServerDirectory(3));
        stopMachine();
        for (Path disk : disks) {
            Directories.copy(disk, snapshotOf(disk));
        }
        startMachine();
        rig.awaitHealthy();
        rig.awaitOutput("broker elect b --replica 3", "Replica 3 at");
        sent.addAll(rig.send(rig.awaitHealthy(), "since", 3, 10));

        stopMachine();
        for (Path disk : disks) {
            rig.moveAway(disk);
            Files.move(snapshotOf(disk), disk);
        }
        startMachine();

        checkCluster();
    }

    private void checkCluster() {
        rig.awaitOutput("doctor", "No problems found");
        sent.addAll(rig.send(rig.awaitHealthy(), "after " + sent.size(), 1, 10));
        rig.awaitMessagesEverywhere(sent);
    }

    private void stopMachine() {
        rig.stop(3);
        rig.stopNameServer(3);
    }

    private void startMachine() throws Exception {
        rig.startNameServer(3);
        rig.launch(3);
    }

    private static Path snapshotOf(Path disk) {
        return disk.resolveSibling(disk.getFileName() + "-snapshot");
    }
}

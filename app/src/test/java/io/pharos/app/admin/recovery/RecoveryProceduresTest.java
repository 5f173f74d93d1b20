package io.pharos.app.admin.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pharos.admin.internal.recovery.RecoveryStep;
import io.pharos.admin.internal.recovery.RecoverySteps;
import io.pharos.app.fixture.ManualPage;
import io.pharos.app.fixture.ReplicaRig;
import io.pharos.protocol.internal.controller.ResetController;
import io.pharos.protocol.internal.replication.RuntimeKeys;
import io.pharos.suite.internal.Tags;
import io.pharos.testcluster.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The procedures of failover.md, step by step. */
@Tag(Tags.INTEGRATION)
class RecoveryProceduresTest {
    private static final ManualPage PAGE = new ManualPage("cluster/failover.md");
    private static final String COMPLETE = "The recovery is complete";

    @TempDir
    private Path directory;

    private ReplicaRig rig;

    @AfterEach
    void stop() {
        rig.close();
    }

    @Test
    void forcedElectionCostsTheStateNothingButTheLostRecords() throws Exception {
        rig = new ReplicaRig(directory, 1);
        rig.startGroup(3);
        List<String> sent = rig.send(1, "m", 1, 10);
        rig.stop(2);
        rig.start(2);
        rig.awaitHealthy();
        rig.send(1, "timer", 20, 10, "TIMER_DELAY_SEC=3600");
        rig.awaitHealthy();
        Path checkpoint = rig.directory(2).resolve("checkpoint");
        byte[] early = Files.readAllBytes(checkpoint);
        rig.stop(2);
        // After a kill, the log is confirmed only up to the last checkpoint.
        Files.write(checkpoint, early);
        rig.send(1, "lost", 5, 10);
        rig.crash(1, 3);

        rig.start(2);
        rig.forceElection("", 2, "Replica 1 is down and was in sync");
        rig.start(1);
        rig.awaitHealthy();
        rig.awaitOutput("broker elect b --replica 1", "is the master of b");

        rig.awaitMessagesEverywhere(sent);
        await().untilAsserted(() -> assertThat(rig.info(1, "timerCongestNum")).isEqualTo("20"));
    }

    @Test
    void forcedElectionChoosesTheLatestEpochBeforeTheLongestLog() throws Exception {
        rig = new ReplicaRig(directory, 1, "minInSyncReplicas=1");
        rig.startGroup(3);
        List<String> sent = new ArrayList<>(rig.send(1, "m", 1, 10));
        rig.stop(2);
        rig.stop(3);
        rig.send(1, "superseded", 1, 99_000);
        rig.crash(1);
        rig.start(2);
        rig.forceElection("", 2);
        rig.start(3);
        rig.awaitHealthy();
        sent.addAll(rig.send(2, "small", 20, 10));
        rig.stop(3);
        await().until(() -> rig.info(2, "pharosSyncStateSet").equals("2"));
        rig.crash(2);
        rig.start(1);
        rig.start(3);

        rig.awaitOutput("doctor", "run 'pharos recover b'");
        rig.awaitOutput("recover --yes", "Replica 2 is down and was in sync", "pharos recover b --replica 3");
        await().pollDelay(Duration.ZERO)
                .untilAsserted(() -> assertThat(rig.run("broker elect b --force --dry-run"))
                        .contains("Replica 3 would become the master", "Replica 2 is down and was in sync")
                        .containsPattern("Replica 1 truncates 99\\d{3} bytes .* a later master had already replaced"));
        rig.awaitOutput("broker elect b --force --replica 1", "They may hold acknowledged messages", "add --yes");
        rig.forceElection("", 3);

        rig.awaitMessagesEverywhere(sent);
    }

    @Test
    void lostMachineIsReplacedAndRemoved() throws Exception {
        rig = new ReplicaRig(directory, 1);
        rig.startGroup(3);
        List<String> sent = rig.send(1, "m", 3, 10);
        rig.awaitOutput("replica remove b 3", "is running or in the sync state set");
        rig.awaitOutput("replica remove b 9", "has no replica 9");
        rig.stop(3);

        rig.start(4);

        rig.awaitMessagesEverywhere(sent);
        rig.awaitOutput("doctor", "pharos replica remove b 3");
        rig.awaitOutput("replica remove b 3", "Removed replica 3 of b");
        await().pollDelay(Duration.ZERO)
                .untilAsserted(() -> assertThat(rig.run("cluster"))
                        .contains(rig.broker(4).ref().address())
                        .doesNotContain("DOWN"));
    }

    @Test
    void commandsFindAllControllersWhenTheBrokersNameOnlyOne() throws Exception {
        rig = new ReplicaRig(directory, 3);
        for (int machine = 1; machine <= 2; machine++) {
            rig.start(machine, "controllerAddr=" + rig.controller(1));
        }
        rig.awaitHealthy();
        rig.awaitOutput("cluster", rig.controller(1), rig.controller(2), rig.controller(3));

        rig.stopNameServer(1);

        rig.awaitOutput("broker elect b --replica 2", "Replica 2 at");
        assertThat(rig.awaitHealthy()).isEqualTo(2);
        await().pollDelay(Duration.ZERO)
                .untilAsserted(() -> assertThat(rig.run("doctor"))
                        .contains(rig.controller(1))
                        .doesNotContain("no controller is the leader"));
    }

    private static List<String> typed(String heading) throws IOException {
        return PAGE.blocks(heading, "sh")
                .get(0)
                .lines()
                .map(line -> line.substring("pharos ".length()).replace("broker-a", "b"))
                .toList();
    }

    @Test
    void twoLostMachinesAreRecoveredAlthoughTheSurvivorStartsLast() throws Exception {
        List<String> commands = typed("Two machines, or a majority of the controllers");
        List<String> sent = new ArrayList<>(loseTwoMachines());
        rig.startNameServer(1);
        rig.startNameServer(2);
        rig.launch(2);
        rig.launch(3);
        rig.awaitOutput("recover --yes --wait 0s", "Start all of their name servers", "not complete");
        rig.startNameServer(3);

        rig.awaitOutput("doctor", "run 'pharos recover'");
        rig.awaitOutput(commands.get(0), "Only 1 of 3 controllers have their state");
        rig.awaitOutput(commands.get(1), "confirmation required");
        // A command that was interrupted has reached only one controller.
        rig.admin().call(rig.controller(2), new ResetController());
        rig.awaitOutput(commands.get(1) + " --yes --wait 1s", "is empty, so the group starts without its messages");

        assertThatThrownBy(() -> rig.send(2, "refused", 1, 10)).hasMessageContaining("no master");
        rig.awaitOutput("doctor", "run 'pharos recover b'");
        rig.start(1);
        rig.awaitOutput(commands.get(1) + " --yes", COMPLETE);
        assertThat(rig.awaitHealthy()).isEqualTo(1);
        sent.addAll(rig.send(1, "after", 1, 10));
        rig.awaitMessagesEverywhere(sent);
        rig.awaitOutput("doctor", "No problems found");
        rig.awaitOutput(commands.get(1), "Nothing needs to be recovered");
    }

    @Test
    void controllersThatACommandHasChangedAreRebuiltWhileTheGroupServes() throws Exception {
        rig = new ReplicaRig(directory, 3);
        rig.startGroup(2);
        List<String> sent = new ArrayList<>(rig.send(1, "before", 1, 10));
        rig.awaitOutput("controller remove n3", "From now on");
        await().untilAsserted(() -> assertThatThrownBy(() -> rig.admin().call(rig.controller(1), new ResetController()))
                .hasMessageContaining("have a leader"));
        rig.stopNameServers();
        rig.moveAway(rig.nameServerDirectory(2));
        rig.moveAway(rig.nameServerDirectory(3));
        rig.startNameServers();
        sent.addAll(rig.send(1, "during", 1, 10));

        rig.awaitOutput("recover --dry-run", "Only 1 of 3 controllers");
        rig.awaitOutput("recover --yes", COMPLETE);

        assertThat(rig.awaitHealthy()).isEqualTo(1);
        rig.awaitOutput("broker elect b", " at " + rig.broker(2).ref().address() + " is the master");
        sent.addAll(rig.send(rig.awaitHealthy(), "after", 1, 10));
        rig.awaitMessagesEverywhere(sent);
    }

    @Test
    void replicaThatLagsIsElectedOnlyByChoice() throws Exception {
        String choice = typed("Choose between copies").get(0) + " --yes";
        rig = new ReplicaRig(directory, 1);
        rig.startGroup(3);
        List<String> sent = rig.send(1, "m", 3, 10);
        rig.awaitHealthy();
        rig.stop(3);
        rig.send(1, "given up", 1, 10);
        rig.crash(1, 2);
        rig.start(3);
        rig.start(4);

        rig.awaitOutput("recover --yes", "Replica 1 is down and was in sync", "'pharos recover b --replica 3'");
        assertThat(rig.info(3, RuntimeKeys.ROLE)).isEqualTo("slave");
        await().untilAsserted(() -> assertThat(rig.run("doctor"))
                .contains("if it is gone for good, run 'pharos recover b'")
                .doesNotContain("replica remove"));
        rig.awaitOutput("recover b --replica 9 --yes --wait 0s", "has no running replica 9");

        // The command is interrupted after its first step.
        await().ignoreExceptions().untilAsserted(() -> {
            RecoveryStep first = new RecoverySteps(rig.admin(), "b", 3L).next().get(0);
            assertThat(first.kind()).isEqualTo(RecoveryStep.Kind.ELECT);
            first.action().run();
        });
        rig.awaitOutput(choice, "forget the replicas [1, 2]", COMPLETE);
        rig.awaitMessagesEverywhere(sent);
        rig.awaitOutput("recover", "Nothing needs to be recovered");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void groupThatFormedWithoutTheSurvivorGivesWayToIt(boolean isUsed) throws Exception {
        rig = new ReplicaRig(directory, 1);
        rig.startGroup(2);
        List<String> sent = rig.send(1, "m", 3, 10);
        rig.crash(1, 2);
        rig.stopNameServers();
        rig.moveAway(rig.directory(2));
        rig.moveAway(rig.nameServerDirectory(1));
        rig.startNameServers();
        rig.start(2);
        rig.start(3);
        int master = rig.awaitHealthy();
        if (isUsed) {
            rig.send(master, "meanwhile", 1, 10);
        }

        rig.start(1);

        rig.awaitOutput("doctor", "may hold the only copy", "pharos recover");
        if (isUsed) {
            rig.awaitOutput("broker elect b --force --yes", "replica 3 has the best log of the oldest one");
            rig.awaitOutput("recover --yes", "has an unrelated log", "'pharos recover b --replica 3'");
            assertThat(rig.messages(master)).containsExactly("meanwhile0");
            rig.awaitOutput("recover b --replica 3 --yes", COMPLETE);
        } else {
            rig.start(4);
            rig.stop(4);
            rig.awaitOutput("recover --yes", "Replica 4 is down, and may have more", "--replica 3'");
            rig.start(4);
            rig.awaitOutput("recover --yes", "Replica 3 becomes the master");
        }
        rig.awaitMessagesEverywhere(sent);
        if (isUsed) {
            assertThat(rig.directory(2).resolve("commitlog-displaced")).isNotEmptyDirectory();
        }
    }

    @Test
    void lossOfAllDisksIsReportedUntilTheyReturn() throws Exception {
        rig = new ReplicaRig(directory, 1);
        rig.startGroup(2);
        List<String> sent = rig.send(1, "m", 3, 10);
        for (int machine = 2; machine >= 1; machine--) {
            rig.stop(machine);
            Files.move(rig.directory(machine), directory.resolve("disk" + machine));
        }
        rig.start(1);
        rig.start(2);
        rig.forceElection(" --replica 3", 3);
        rig.awaitHealthy();
        rig.awaitOutput("doctor", "[store_replaced] b");

        for (int machine = 2; machine >= 1; machine--) {
            rig.stop(machine);
            rig.moveAway(rig.directory(machine));
            Files.move(directory.resolve("disk" + machine), rig.directory(machine));
        }
        rig.start(2);
        rig.start(1);
        rig.awaitOutput("broker elect b --force --yes", "is the master");
        rig.awaitMessagesEverywhere(sent);
        await().untilAsserted(() -> assertThat(rig.run("doctor")).doesNotContain("store_replaced"));
    }

    private List<String> loseTwoMachines() throws Exception {
        rig = new ReplicaRig(directory, 3);
        rig.startGroup(3);
        List<String> sent = rig.send(1, "m", 3, 10);
        rig.stopNameServers();
        for (int machine = 1; machine <= 3; machine++) {
            rig.stop(machine);
        }
        for (int machine = 2; machine <= 3; machine++) {
            rig.moveAway(rig.directory(machine));
            rig.moveAway(rig.nameServerDirectory(machine));
        }
        return sent;
    }

    @Test
    void runningGroupSurvivesTheLossOfAllControllerDirectories() throws Exception {
        rig = new ReplicaRig(directory, 1);
        rig.startGroup(2);
        List<String> sent = new ArrayList<>(rig.send(1, "before", 1, 10));
        rig.stopNameServers();
        rig.moveAway(rig.nameServerDirectory(1));
        rig.startNameServers();
        sent.addAll(rig.send(1, "during", 1, 10));

        rig.awaitOutput(
                "broker elect b --force --dry-run",
                rig.broker(1).ref().address(),
                rig.broker(2).ref().address());
        rig.awaitOutput(
                "broker elect b --force --yes", " at " + rig.broker(1).ref().address() + " is the master");

        rig.awaitOutput("broker elect b", " at " + rig.broker(2).ref().address() + " is the master");
        rig.awaitHealthy();
        sent.addAll(rig.send(2, "after", 1, 10));
        rig.awaitMessagesEverywhere(sent);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void singleBrokerBecomesAGroupAndKeepsServing(boolean emptyReplicaFirst) throws Exception {
        rig = new ReplicaRig(directory, 1);
        rig.start(1, "enableControllerMode=false");
        List<String> sent = new ArrayList<>(rig.send(1, "single", 2, 10));
        rig.stop(1);
        if (emptyReplicaFirst) {
            rig.start(2);
            await().until(() -> rig.info(2, "pharosRole").equals("master"));
        }

        rig.start(1);

        await().until(() -> rig.info(1, "pharosRole").equals("master"));
        rig.awaitHealthy();
        sent.addAll(rig.send(1, "alone", 2, 10));
        if (!emptyReplicaFirst) {
            assertThat(rig.info(1, "pharosMinInSyncReplicas")).isEqualTo("1");
            rig.start(2);
        }
        rig.awaitMessagesEverywhere(sent);
        await().until(() -> rig.info(1, "pharosMinInSyncReplicas").equals("2"));
    }

    @Test
    void doctorDoesNotAdviseAnEmptyGroupWhileASurvivorRuns() throws Exception {
        rig = new ReplicaRig(directory, 1);
        rig.startGroup(3);
        List<String> sent = rig.send(1, "m", 3, 10);
        rig.stopNameServers();
        rig.stop(1);
        rig.stop(3);
        for (Path lost : List.of(
                rig.directory(1), rig.directory(3), rig.nameServerDirectory(1).resolve("controller"))) {
            rig.moveAway(lost);
        }
        rig.startNameServers();
        rig.start(1);
        rig.start(3);

        rig.awaitOutput("doctor", "run 'pharos recover b'");

        rig.awaitOutput("recover b --yes", COMPLETE);
        assertThat(rig.awaitHealthy()).isEqualTo(2);
        rig.awaitMessagesEverywhere(sent);
    }

    @Test
    void restoredControllersStillFailOver() throws Exception {
        rig = new ReplicaRig(directory, 1);
        rig.startGroup(3);
        Path state = rig.nameServerDirectory(1).resolve("controller");
        Path snapshot = directory.resolve("snapshot");
        rig.stopNameServers();
        Directories.copy(state, snapshot);
        rig.startNameServers();
        rig.awaitOutput("broker elect b --replica 3", "Replica 3 at");
        rig.awaitHealthy();
        rig.awaitOutput("broker elect b --replica 2", "Replica 2 at");
        List<String> sent = new ArrayList<>(rig.send(rig.awaitHealthy(), "m", 3, 10));
        String epoch = rig.info(2, RuntimeKeys.MASTER_EPOCH);

        rig.stopNameServers();
        rig.moveAway(state);
        Files.move(snapshot, state);
        rig.startNameServers();

        await().until(() -> !rig.info(2, RuntimeKeys.MASTER_EPOCH).equals(epoch));
        assertThat(rig.awaitHealthy()).isEqualTo(2);
        rig.crash(2);
        sent.addAll(rig.send(rig.awaitHealthy(), "after", 3, 10));
        rig.awaitMessagesEverywhere(sent);
    }
}

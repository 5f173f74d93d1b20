package io.pharos.app.admin.restart;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.restart.StopCheck;
import io.pharos.app.fixture.ReplicaRig;
import io.pharos.suite.internal.Tags;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag(Tags.INTEGRATION)
class OkToStopTest {
    private static final String YES = "OK to stop";

    @TempDir
    private Path directory;

    private ReplicaRig rig;

    @AfterEach
    void stop() {
        rig.close();
    }

    @Test
    void oneReplicaAtATimeGetsAYesAlsoAfterTheControllersRestarted() throws Exception {
        rig = new ReplicaRig(directory, 3);
        rig.startGroup(3);
        List<CompletableFuture<String>> answers = Stream.of(1, 2, 3)
                .map(machine -> CompletableFuture.supplyAsync(
                        () -> rig.run("ok-to-stop --wait 3s " + address(machine)), task -> new Thread(task).start()))
                .toList();
        List<Integer> winners = Stream.of(1, 2, 3)
                .filter(machine -> answers.get(machine - 1).join().contains(YES))
                .toList();
        assertThat(winners).hasSizeLessThan(2);
        int first = winners.isEmpty() ? 1 : winners.get(0);
        int second = first % 3 + 1;
        rig.awaitOutput("ok-to-stop " + address(first).replace("127.0.0.1", "localhost"), YES, address(first));

        for (int machine = 1; machine <= 3; machine++) {
            rig.stopNameServer(machine);
            rig.startNameServers();
        }
        rig.awaitOutput("ok-to-stop " + address(second), address(first) + " has the permission to stop");

        rig.stop(first);
        rig.awaitOutput(
                "ok-to-stop " + address(second), "b needs 2 replicas in sync, and would have 1", address(first));
        rig.start(first);
        rig.awaitOutput("ok-to-stop " + address(second), YES);

        // The unused yes expires.
        assertThat(new StopCheck(rig.admin()).ask(address(first), Duration.ZERO).refusal())
                .isNotNull();
        rig.advanceClock(StopCheck.LIFETIME);
        assertThat(new StopCheck(rig.admin())
                        .ask(address(first), Duration.ofMinutes(1))
                        .refusal())
                .isNull();
    }

    @Test
    void controllersKeepTheirQuorum() throws Exception {
        rig = new ReplicaRig(directory, 3);
        rig.startGroup(2);
        rig.awaitOutput("ok-to-stop " + address(2), "would have 1; add a replica");
        rig.awaitOutput("ok-to-stop " + rig.controller(1), YES + " name server " + rig.nameServer(1));
        assertThat(rig.run("ok-to-stop " + rig.nameServer(2))).doesNotContain(YES);
        // A caller that was given one name server finds the others.
        rig.awaitOutput("ok-to-stop " + rig.nameServer(2) + " -n " + rig.nameServer(3), "has the permission to stop");

        rig.stopNameServer(1);
        rig.awaitOutput("ok-to-stop " + rig.nameServer(2), "would lose their quorum", rig.controller(1));
        rig.startNameServers();
        rig.awaitOutput("ok-to-stop -o json " + rig.nameServer(2), "\"ok\":true");
    }

    @Test
    void brokerWithoutReplicasNeedsItsWritesStopped() throws Exception {
        rig = new ReplicaRig(directory, 1);
        rig.start(1, "enableControllerMode=false");
        rig.awaitOutput("ok-to-stop " + address(1), "pharos fence set b");
        assertThat(rig.run("ok-to-stop " + rig.nameServer(1))).contains("the only name server");
        assertThat(rig.run("ok-to-stop " + rig.controller(1) + "x")).contains("port");
        assertThat(rig.run("ok-to-stop 127.0.0.1:1")).contains("no such server");

        assertThat(rig.run("fence set b --yes")).contains("fence set");
        assertThat(rig.run("ok-to-stop " + address(1))).contains("producers get 35 s");
        rig.advanceClock(Duration.ofSeconds(36));
        assertThat(new StopCheck(rig.admin()).ask(address(1), Duration.ZERO).refusal())
                .isNull();
    }

    private String address(int machine) {
        return rig.broker(machine).ref().address();
    }
}

package io.pharos.interop.program;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.interop.peer.Lab;
import io.pharos.interop.program.Cluster.Servers;
import io.pharos.suite.internal.Tags;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Apache RocketMQ's clients get what the manual promises in {@link FixedPrograms}. */
@Tag(Tags.CLUSTER)
class FixedProgramsTest {
    static Stream<Batch> batches() {
        return Stream.of(FixedPrograms.afterAKill(), FixedPrograms.behindABalancer());
    }

    /** In every run, the same programs go through a restart, and {@code SmokeTest} has these clients in an election. */
    @Test
    @Tag(Tags.SOAK)
    void noPromiseIsBrokenByAnElection() {
        noPromiseIsBroken(FixedPrograms.throughAnElection());
    }

    /** {@code GroupStartTest} replays these clients' requests in every run. */
    @Test
    @Tag(Tags.SOAK)
    void broadcastingConsumersSkipNothingOfANewStore() {
        noPromiseIsBroken(FixedPrograms.withNewStores());
    }

    @Test
    @Tag(Tags.SOAK)
    void aMemberThatStartsAfterResetsIsNotSuspended() {
        noPromiseIsBroken(FixedPrograms.withAStartAfterResets());
    }

    /** {@code SdkBugsTest} replays this client's calls in every run. */
    @Test
    @Tag(Tags.SOAK)
    void stoppedNodeCanaryHandsItsMessagesBack() {
        noPromiseIsBroken(FixedPrograms.withAStoppedNodeCanary());
    }

    /** {@code MovedKeysInteropTest} and {@code GeneratedMovesTest} check the rule in every run. */
    @Test
    @Tag(Tags.SOAK)
    void movedKeysKeepTheirOrder() {
        noPromiseIsBroken(FixedPrograms.withMovedKeys());
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("batches")
    void noPromiseIsBroken(Batch batch) {
        String lab = getClass().getSimpleName() + "-" + batch.topology();

        assertThat(BatchRun.run(lab, new Servers(Lab.ownClasspath()), batch))
                .filteredOn(result -> result.violation().isPresent())
                .isEmpty();
    }

    @Test
    @Tag(Tags.SOAK)
    void lanesSkipAndRepeatNothing() {
        noPromiseIsBroken(FixedPrograms.withLanes());
    }

    /** {@code AttemptsTest} and {@code GrpcAttemptsTest} check the rule in every run. */
    @Test
    @Tag(Tags.SOAK)
    void onlyItsOwnFailureMakesADeadLetter() {
        noPromiseIsBroken(FixedPrograms.withIncidents());
    }
}

package io.pharos.broker.state.offset;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.broker.MasterLog;
import io.pharos.broker.client.session.FakeConnection;
import io.pharos.broker.state.offset.ReplicatedOffsets.LocalCommit;
import io.pharos.broker.state.position.PositionRules;
import io.pharos.broker.state.position.QueueCaller;
import io.pharos.broker.state.position.SubscriptionTime;
import io.pharos.protocol.broker.ConsumerOffsets;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.testkit.ManualClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OffsetsTest {
    private static final Path FILE = Path.of("/store/config/consumerOffset.json");

    private final MemoryFileOps files = new MemoryFileOps();
    private final FakeQueues queues = new FakeQueues();
    private final ManualClock clock = new ManualClock();

    @TempDir
    private Path directory;

    private MasterLog log;
    private Offsets offsets;

    @BeforeEach
    void openEmpty() throws Exception {
        queues.queue("T", 0, 10, 100).queue("T", 1, 0, 0).queue("U", 0, 0, 50);
        clock.jumpWallTo(77);
        log = new MasterLog(directory, clock);
        open();
    }

    @AfterEach
    void close() {
        log.close();
    }

    private Offsets open() throws IOException {
        return open(Long.MAX_VALUE);
    }

    /** Restarts after a crash. */
    private Offsets open(long maxOffsets) throws IOException {
        offsets = log.start(() -> log.openOffsets(FILE, files, queues, maxOffsets));
        return offsets;
    }

    /** Runs the broker's periodic work, which ends with a snapshot. */
    private void snapshot() throws IOException {
        offsets.maintain();
        offsets.note();
        log.snapshot();
    }

    /** Pulls as a consumer that chooses its offsets. */
    private void seek(long offset) {
        QueueCaller caller =
                new QueueCaller(QueueCaller.Kind.LITE_PULL, new FakeConnection(1, clock), "c", null, "G", "T", 0);
        var unused =
                offsets.positions().pull(caller, offset, false, PositionRules.Buffer.UNKNOWN, SubscriptionTime.UNKNOWN);
    }

    @Test
    void aCommitMovesForwardAndNeverBack() {
        assertThat(offsets.find("G", "T", 0)).isEmpty();

        assertThat(offsets.commit("G", "T", 0, 20)).isEqualTo(Commit.TAKEN);
        assertThat(offsets.commit("G", "T", 0, 19)).isEqualTo(Commit.LOWER);
        assertThat(offsets.commit("G", "T", 0, 20)).isEqualTo(Commit.SAME);
        assertThat(offsets.commit("G", "T", 0, 100)).isEqualTo(Commit.TAKEN);

        assertThat(offsets.find("G", "T", 0)).hasValue(100);
        assertThat(offsets.find("G", "T", 1)).isEmpty();
        assertThat(offsets.find("H", "T", 0)).isEmpty();
    }

    @Test
    void copyCannotExceedTheLimit() throws Exception {
        Offsets small = open(10);
        small.commit("G", "T", 0, 20);
        assertThat(small.copy("G", "H", List.of("T"))).isOne();

        assertThatThrownBy(() -> small.copy("G", "I", List.of("T"))).hasMessageContainingAll("group[I]", "PHAROS_HEAP");
        assertThat(small.find("I", "T", 0)).isEmpty();
        assertThat(small.copy("G", "H", List.of("T"))).isOne();
    }

    @Test
    void existingOffsetsStillAdvanceWhenTheTableIsFull() throws Exception {
        Offsets small = open(10);
        small.commit("G", "T", 0, 20);
        small.pulled("H", "T", 0, 10, 30);
        assertThatThrownBy(() -> small.commit("I", "T", 0, 20))
                .isInstanceOf(RequestFailed.class)
                .hasMessageContaining("group[I] topic[T] queue[0]")
                .hasMessageContaining("PHAROS_HEAP");
        small.pulled("I", "T", 0, 10, 30);
        assertThat(small.findPulled("I", "T", 0)).isEmpty();
        assertThat(small.commit("G", "T", 0, 21)).isEqualTo(Commit.TAKEN);
        small.pulled("H", "T", 0, 30, 40);
        assertThat(small.findPulled("H", "T", 0)).hasValue(40);

        small.deleteGroup("H");
        snapshot();
        assertThat(small.commit("I", "T", 0, 20)).isEqualTo(Commit.TAKEN);
    }

    @Test
    void allStatedOffsetsFitAlthoughTheirQueuesArePulledToo() throws Exception {
        Offsets small = open(10);
        for (int queueId = 0; queueId < 10; queueId++) {
            queues.queue("W", queueId, 0, 5);
            small.pulled("G" + queueId % 2, "W", queueId, 0, 5);
            assertThat(small.commit("G" + queueId % 2, "W", queueId, 5)).isEqualTo(Commit.TAKEN);
        }

        assertThatThrownBy(() -> small.commit("G1", "W", 0, 5))
                .hasMessageContaining("10 of at most 10 offsets, for 2 of at most 2 pairs of group and topic");
    }

    @Test
    void anOffsetThatTheQueueCannotHaveIsRefusedByNameAndChangesNothing() {
        offsets.commit("G", "T", 0, 20);

        assertThatThrownBy(() -> offsets.commit("G", "T", 0, 101))
                .isInstanceOf(RequestFailed.class)
                .hasMessage("offset 101 of group[G] topic[T] queue[0] refused: it must be from 0 to 100, where the"
                        + " queue ends")
                .satisfies(
                        failure -> assertThat(((RequestFailed) failure).code()).isEqualTo(29));
        assertThatThrownBy(() -> offsets.commit("G", "T", 0, -1)).hasMessageContaining("offset -1 of group[G]");
        assertThatThrownBy(() -> offsets.commit("G", "T", 1, 1)).hasMessageContaining("from 0 to 0");
        assertThatThrownBy(() -> offsets.commit("G", "T", 2, 0)).hasMessageContaining("the topic has no such queue");
        assertThatThrownBy(() -> offsets.commit("G", "a@b", 0, 0)).hasMessageContaining("topic[a@b] refused");
        assertThatThrownBy(() -> offsets.commit("", "T", 0, 0)).hasMessageContaining("group[] topic[T] refused");
        assertThat(offsets.find("G", "T", 0)).hasValue(20);
        assertThat(offsets.topicsOf("G")).containsExactly("T");
    }

    @Test
    void offsetBelowTheOldestMessageAndZeroInAnEmptyQueueAreAccepted() {
        assertThat(offsets.commit("G", "T", 0, 3)).isEqualTo(Commit.TAKEN);
        assertThat(offsets.commit("G", "T", 1, 0)).isEqualTo(Commit.TAKEN);

        assertThat(offsets.of("G", "T")).isEqualTo(Map.of(0, 3L, 1, 0L));
    }

    @Test
    void offsetOfLostMessagesIsReplaced() {
        offsets.commit("G", "T", 0, 100);
        queues.queue("T", 0, 10, 90);

        assertThat(offsets.commit("G", "T", 0, 90)).isEqualTo(Commit.TAKEN);
        assertThat(offsets.commit("G", "T", 0, 89)).isEqualTo(Commit.LOWER);
    }

    private void commitBeyondWhatSurvivesAPowerFailure() throws IOException {
        offsets.commit("G", "T", 0, 100);
        offsets.commit("G", "U", 0, 50);
        offsets.reset("H", "T", 0, 99);
        snapshot();
        queues.queue("T", 0, 10, 90).restart();
    }

    @Test
    void offsetOfLostMessagesMovesBackToTheQueueEndAtStartup() throws Exception {
        commitBeyondWhatSurvivesAPowerFailure();
        Offsets again = open();
        queues.queue("T", 0, 10, 200);

        assertThat(again.findReset("H", "T", 0)).hasValue(90);
        assertThat(again.find("G", "T", 0)).as("new messages are not left out").hasValue(90);
        assertThat(again.of("G", "U")).isEqualTo(Map.of(0, 50L));
        snapshot();
        assertThat(open().find("G", "T", 0)).hasValue(90);
    }

    @Test
    void formerMasterForwardsOnlyTheOffsetsThatPopsHaveNotReached() {
        offsets.popProgress().add(new PopProgress() {
            @Override
            public long consumed(String group, String topic, int queueId) {
                return 20;
            }
        });
        offsets.commit("pops", "T", 0, 20, false);
        offsets.commit("pulls", "T", 0, 21, false);

        log.role().becomeSlave();

        assertThat(offsets.replicated().localCommits())
                .containsExactlyInAnyOrder(
                        new LocalCommit("pops", "T", Map.of()), new LocalCommit("pulls", "T", Map.of(0, 21L)));
    }

    @Test
    void offsetsThatAnApacheMasterHasDeletedAreRemoved() {
        log.role().becomeSlave();
        offsets.replicated().adopt(table("{\"offsetTable\":{\"T@G\":{0:50},\"U@G\":{0:5}}}"));

        offsets.replicated().adopt(table("{\"offsetTable\":{\"U@G\":{0:6}}}"));

        assertThat(offsets.all().offsets()).isEqualTo(Map.of("U@G", Map.of(0, 6L)));
    }

    private static ConsumerOffsets table(String json) {
        return ConsumerOffsets.decode(StandardCharsets.UTF_8.encode(json));
    }

    @Test
    void offsetOfAGroupThatIsOfflineForTwoStartupsMovesBackToo() throws Exception {
        commitBeyondWhatSurvivesAPowerFailure();
        open();
        queues.queue("T", 0, 10, 200);
        assertThat(queues.maxOffset("T", 0)).as("others use the queue").isEqualTo(200);
        snapshot();
        queues.restart();
        assertThat(open().find("G", "T", 0)).hasValue(90);
    }

    @Test
    void fileHasApacheRocketMqFormatAndIsWrittenOnlyAfterAChange() throws Exception {
        snapshot();
        assertThat(files.writes).isZero();

        offsets.commit("G", "T", 0, 12);
        snapshot();

        assertThat(files.text(FILE))
                .isEqualTo("{\"dataVersion\":{\"counter\":1,\"stateVersion\":0,\"timestamp\":77},"
                        + "\"offsetTable\":{\"T@G\":{0:12}}}");
        int writes = files.writes;
        offsets.commit("G", "T", 0, 12);
        offsets.commit("G", "T", 0, 11);
        offsets.pulled("G", "T", 0, 0, 30);
        snapshot();
        assertThat(files.writes).isEqualTo(writes);
        assertThat(open().find("G", "T", 0)).hasValue(12);
    }

    @Test
    void apacheFileIsLoaded() throws Exception {
        files.put(FILE, """
                {
                \t"dataVersion":{"counter":4,"stateVersion":0,"timestamp":1},
                \t"offsetTable":{"T@G":{0:12,"1":0},"%RETRY%G@G":{0:1}},"pullOffsetTable":{}}""");

        Offsets loaded = open();

        assertThat(loaded.of("G", "T")).isEqualTo(Map.of(0, 12L, 1, 0L));
        assertThat(loaded.topicsOf("G")).containsExactly("%RETRY%G", "T");
        assertThat(loaded.groupsOf("T")).containsExactly("G");
        assertThat(loaded.all().dataVersion().counter()).isEqualTo(4);
    }

    @Test
    void impossibleEntriesOfAFileAreLeftOutAndTheOthersKept() throws Exception {
        files.put(FILE, "{\"offsetTable\":{\"T@G\":{0:12,-1:3,1:-1},\"nobody\":{0:1},\"T@a@b\":{0:7}}}");

        Offsets loaded = open();

        assertThat(loaded.of("G", "T")).isEqualTo(Map.of(0, 12L));
        assertThat(loaded.find("a@b", "T", 0)).hasValue(7);
        assertThat(loaded.all().offsets()).containsOnlyKeys("T@G", "T@a@b");
    }

    @Test
    void startupFailsIfEveryCopyIsCorrupt() throws Exception {
        offsets.commit("G", "T", 0, 12);
        snapshot();
        files.corruptAll();

        for (int start = 0; start < 2; start++) {
            assertThatThrownBy(this::open)
                    .isInstanceOf(IOException.class)
                    .hasMessageContainingAll(FILE.toString(), "to start without consumer offsets");
        }
        files.put(FILE, "{\"offsetTable\":{}}");
        assertThat(open().find("G", "T", 0)).isEmpty();
    }

    @Test
    void corruptFileIsReplacedByItsLastGeneration() throws Exception {
        offsets.commit("G", "T", 0, 12);
        snapshot();
        files.put(FILE, "{\"offsetTable\":{\"T@G\":{0:");

        assertThat(open().find("G", "T", 0)).hasValue(12);
    }

    @Test
    void afterAResetACommitOfWhatWasConsumedBeforeDoesNotCount() {
        offsets.commit("G", "T", 0, 80);
        offsets.reset("G", "T", 0, 30);
        offsets.followReset("G", "T", 0);
        offsets.pulled("G", "T", 0, 30, 40);
        assertThat(offsets.commit("G", "T", 0, 80)).as("by the previous owner").isEqualTo(Commit.RESET_PENDING);
        offsets.pulled("G", "T", 0, 80, 90);
        assertThat(offsets.commit("G", "T", 0, 90)).as("and reads on there").isEqualTo(Commit.RESET_PENDING);
        assertThat(offsets.commit("G", "T", 0, 40)).isEqualTo(Commit.TAKEN);
        offsets.pulled("G", "T", 0, 40, 100);
        assertThat(offsets.commit("G", "T", 0, 90)).isEqualTo(Commit.TAKEN);
    }

    @Test
    void consumerThatSeeksMaySkipWhatAResetWouldRedeliver() {
        offsets.commit("G", "T", 0, 80);
        offsets.reset("G", "T", 0, 30);
        seek(100);
        assertThat(offsets.commit("G", "T", 0, 100))
                .as("the consumer has not followed the reset")
                .isEqualTo(Commit.RESET_PENDING);
        offsets.followReset("G", "T", 0);
        offsets.pulled("G", "T", 0, 30, 40);
        seek(40);
        assertThat(offsets.commit("G", "T", 0, 80))
                .as("messages received before the reset")
                .isEqualTo(Commit.RESET_PENDING);
        seek(100);
        assertThat(offsets.commit("G", "T", 0, 100)).isEqualTo(Commit.TAKEN);
    }

    @Test
    void aResetIsOnDiskAndHoldsCommitsOffUntilItIsFollowed() throws Exception {
        offsets.commit("G", "T", 0, 80);
        offsets.pulled("G", "T", 0, 0, 95);

        offsets.reset("G", "T", 0, 30);
        snapshot();

        assertThat(files.text(FILE))
                .contains("\"offsetTable\":{\"T@G\":{0:30}},\"resetOffsetTable\":{\"T@G\":{\"0\":30}}");
        assertThat(offsets.findPulled("G", "T", 0)).isEmpty();
        Offsets again = open();
        assertThat(again.commit("G", "T", 0, 90)).isEqualTo(Commit.RESET_PENDING);
        assertThat(again.find("G", "T", 0)).hasValue(30);
        assertThat(again.findReset("G", "T", 1)).isEmpty();
        assertThat(again.findReset("G", "T", 0)).hasValue(30);
        again.followReset("G", "T", 0);
        again.pulled("G", "T", 0, 30, 40);
        assertThat(again.findReset("G", "T", 0)).isEmpty();
        assertThat(again.commit("G", "T", 0, 31)).isEqualTo(Commit.TAKEN);
        snapshot();
        assertThat(open().findReset("G", "T", 0)).isEmpty();
        assertThat(open().find("G", "T", 0)).hasValue(31);
    }

    @Test
    void aResetOfManyQueuesIsAllOrNothing() {
        offsets.commit("G", "T", 0, 80);

        assertThatThrownBy(() -> offsets.reset("G", "T", Map.of(0, 30L, 1, 1L)))
                .hasMessageContaining("reset to 1 of group[G] topic[T] queue[1] refused: it must be from 0 to 0");

        assertThat(offsets.of("G", "T")).isEqualTo(Map.of(0, 80L));
        offsets.reset("G", "T", Map.of(0, 30L, 1, 0L));
        assertThat(offsets.of("G", "T")).isEqualTo(Map.of(0, 30L, 1, 0L));
        assertThat(offsets.findReset("G", "T", 1)).hasValue(0);
    }

    @Test
    void loggedCommitsAndResetsSurviveACrashBeforeTheSnapshot() throws Exception {
        offsets.commit("G", "T", 0, 12);
        offsets.note();
        offsets.reset("H", "T", 0, 30);

        open();

        assertThat(files.writes).isZero();
        assertThat(offsets.find("G", "T", 0)).hasValue(12);
        assertThat(offsets.findReset("H", "T", 0)).hasValue(30);
    }

    @Test
    void aResetThatTheLogRefusesHasNoEffect() throws Exception {
        offsets.commit("G", "T", 0, 80);
        offsets.note();
        log.store().log().fence("no master");

        assertThatThrownBy(() -> offsets.reset("G", "T", 0, 30))
                .isInstanceOf(RequestFailed.class)
                .hasMessage("change not stored: no master");

        assertThat(offsets.find("G", "T", 0)).hasValue(80);
        assertThat(offsets.findReset("G", "T", 0)).isEmpty();
        assertThat(open().find("G", "T", 0)).hasValue(80);
    }

    @Test
    void failedWriteIsRetried() throws Exception {
        offsets.commit("G", "T", 0, 80);
        files.failAfter(0);

        assertThatThrownBy(this::snapshot)
                .isInstanceOf(IOException.class)
                .hasMessageContaining(FILE.toString())
                .hasMessageContaining("disk full");

        files.repair();
        snapshot();
        assertThat(open().find("G", "T", 0)).hasValue(80);
    }

    @Test
    void aDeletedTopicOrGroupIsGoneOnDiskToo() throws Exception {
        offsets.commit("G", "T", 0, 20);
        offsets.reset("H", "T", 0, 30);
        offsets.commit("G", "U", 0, 40);
        snapshot();

        offsets.deleteTopic("T");

        assertThat(offsets.find("G", "T", 0)).isEmpty();
        assertThat(offsets.findReset("H", "T", 0)).isEmpty();
        assertThat(open().all().offsets()).containsOnlyKeys("U@G");
        offsets.deleteGroup("G");
        assertThat(open().all().offsets()).isEmpty();
    }

    @Test
    void aRefusedDeletionRemovesTheOffsetsOfATopicButNotOfAGroup() throws Exception {
        offsets.commit("G", "T", 0, 20);
        offsets.commit("G", "U", 0, 40);
        log.store().log().fence("no master");

        assertThatThrownBy(() -> offsets.deleteTopic("T")).isInstanceOf(RequestFailed.class);
        assertThatThrownBy(() -> offsets.deleteGroup("G")).isInstanceOf(RequestFailed.class);

        assertThat(offsets.topicsOf("G")).containsExactly("U");
    }

    @Test
    void copyReplacesTheExistingOffsets() throws Exception {
        offsets.commit("G", "T", 0, 20);
        offsets.commit("H", "T", 0, 50);
        offsets.commit("H", "T", 1, 0);
        offsets.reset("H", "T", 0, 60);

        assertThat(offsets.copy("G", "H", List.of("T", "U", "V"))).isEqualTo(1);

        assertThat(offsets.of("H", "T")).isEqualTo(Map.of(0, 20L));
        assertThat(offsets.findReset("H", "T", 0)).isEmpty();
        assertThat(open().of("H", "T")).isEqualTo(Map.of(0, 20L));
        assertThat(offsets.copy("none", "H", List.of("T"))).isZero();
        assertThat(offsets.copy("G", "G", List.of("T"))).isZero();
        assertThat(offsets.of("H", "T")).isEqualTo(Map.of(0, 20L));
    }

    @Test
    void forgetRemovesOneGroupFromOneTopic() throws Exception {
        offsets.reset("G", "T", 0, 20);
        offsets.commit("G", "U", 0, 5);
        offsets.commit("H", "T", 0, 50);
        offsets.note();

        offsets.forget("G", "T");

        assertThat(offsets.topicsOf("G")).containsExactly("U");
        assertThat(open().topicsOf("G")).containsExactly("U");
        assertThat(offsets.groupsOf("T")).containsExactly("H");
        assertThat(offsets.findReset("G", "T", 0)).isEmpty();
    }

    @Test
    void pullPositionIsNotAConsumerOffset() {
        offsets.pulled("G", "T", 0, 0, 30);

        assertThat(offsets.findPulled("G", "T", 0)).isEqualTo(OptionalLong.of(30));
        assertThat(offsets.find("G", "T", 0)).isEmpty();
        assertThat(offsets.topicsOf("G")).isEmpty();
        assertThat(offsets.all().offsets()).isEmpty();
    }

    @Test
    void aStoreThatCannotBeReadRefusesACommitAndKeepsTheOffset() {
        offsets.commit("G", "T", 0, 20);
        queues.breakDown();

        assertThatThrownBy(() -> offsets.commit("G", "T", 0, 21)).isInstanceOf(UncheckedIOException.class);
        assertThat(offsets.find("G", "T", 0)).hasValue(20);
    }
}

package io.pharos.broker;

import static io.pharos.broker.DeferredRig.GROUP;
import static io.pharos.broker.DeferredRig.TOPIC;
import static io.pharos.protocol.message.SysFlag.COMMIT;
import static io.pharos.protocol.message.SysFlag.ROLLBACK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pharos.broker.core.message.TransactionFormat;
import io.pharos.protocol.broker.DeleteTopicInBroker;
import io.pharos.protocol.broker.EndTransaction;
import io.pharos.protocol.broker.ResumeCheckHalfMessage;
import io.pharos.protocol.broker.SendBack;
import io.pharos.protocol.broker.SendMessage;
import io.pharos.protocol.extension.ListTransactions;
import io.pharos.protocol.extension.ResolveTransaction;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ResponseCode;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TransactionTest {
    private static final String OPEN = "pharosOpenTransactions";

    /** Checks happen only when a test moves the clock. */
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    @TempDir
    Path folder;

    private DeferredRig rig;

    private record Half(String id, SendMessage.Answer stored) {
        EndTransaction end(String group, int decision, boolean fromCheck) {
            return new EndTransaction(
                    TOPIC,
                    group,
                    stored.queueOffset(),
                    MessageId.parse(stored.msgId()).physicalOffset(),
                    decision,
                    fromCheck,
                    id);
        }

        EndTransaction end(int decision) {
            return end(GROUP, decision, false);
        }
    }

    @BeforeEach
    void start() throws Exception {
        String millis = Long.toString(TIMEOUT.toMillis());
        rig = new DeferredRig(
                folder, "transactionTimeOut", millis, "transactionCheckInterval", millis, "transactionCheckMax", "2");
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    private Half prepare(String id, String... properties) throws Exception {
        return new Half(
                id,
                rig.send(
                        id,
                        Stream.concat(Stream.of("TRAN_MSG=true", "PGROUP=" + GROUP), Stream.of(properties))
                                .toArray(String[]::new)));
    }

    private List<ListTransactions.Transaction> open() throws Exception {
        return ListTransactions.decodePage(
                rig.ask(new ListTransactions(null, null, 0)).body());
    }

    private MessageRecord nextCheck() throws InterruptedException {
        return Objects.requireNonNull(rig.checks.poll(1, TimeUnit.MINUTES));
    }

    @Test
    void halfAndTimedMessagesCannotBeSentBack() throws Exception {
        for (SendMessage.Answer hidden : List.of(prepare("half").stored(), rig.send("timed", "TIMER_DELAY_SEC=600"))) {
            long offset = MessageId.parse(hidden.msgId()).physicalOffset();
            Command response = rig.ask(new SendBack(offset, "readers", -1, null, null, false, null));
            assertThat(response.code()).isEqualTo(ResponseCode.NO_PERMISSION);
            assertThat(response.remark()).contains("was never delivered");
        }
        assertThat(rig.bodies("%DLQ%readers")).isEmpty();
    }

    @Test
    void theFirstDecisionHoldsAndRepeatedCommitsDeliverOnce() throws Exception {
        Half kept = prepare("kept", "TAGS=paid");
        Half dropped = prepare("dropped");
        assertThat(rig.bodies(TOPIC)).isEmpty();

        List<CompletableFuture<Command>> commits =
                Stream.generate(() -> rig.asking(kept.end(COMMIT))).limit(20).toList();
        assertThat(commits).allMatch(commit -> commit.join().code() == 0);
        assertThat(rig.ask(dropped.end(ROLLBACK)).code()).isZero();
        assertThat(rig.ask(dropped.end(COMMIT)).remark()).contains("already rolled back");
        assertThat(rig.ask(kept.end(ROLLBACK)).remark()).contains("already committed");
        rig.restart(() -> null);
        assertThat(rig.ask(kept.end(COMMIT)).remark()).contains("has ended");

        assertThat(rig.bodies(TOPIC)).containsExactly("kept");
        assertThat(MessageProperties.parse(rig.records(TOPIC).get(0).properties()))
                .containsEntry("TAGS", "paid")
                .doesNotContainKeys("TRAN_MSG", "REAL_TOPIC");
        assertThat(rig.stat(OPEN)).isZero();
        assertThat(String.join("", rig.bodies(TransactionFormat.OP_TOPIC))).isIn("0,1,", "1,0,");
    }

    @Test
    void pipelinedDecisionsKeepTheirOrder() throws Exception {
        for (int i = 0; i < 50; i++) {
            Half half = prepare("m" + i);
            CompletableFuture<Command> commit = rig.asking(half.end(COMMIT));
            assertThat(rig.ask(half.end(ROLLBACK)).code()).isEqualTo(ResponseCode.ILLEGAL_OPERATION);
            assertThat(commit.get().code()).isZero();
        }
        assertThat(rig.bodies(TOPIC)).hasSize(50);
        assertThat(rig.stat(OPEN)).isZero();
    }

    @Test
    void onlyItsOwnGroupEndsATransaction() throws Exception {
        Half half = prepare("mine");
        Half plain = new Half("plain", rig.send("plain", "PGROUP=" + GROUP, "REAL_TOPIC=" + TOPIC, "REAL_QID=0"));

        assertThat(rig.ask(half.end("others", COMMIT, false)).remark()).contains("The producer group wrong");
        assertThat(rig.ask(plain.end(COMMIT)).code()).isEqualTo(ResponseCode.SYSTEM_ERROR);
        assertThat(rig.ask(half.end(5)).remark()).contains("commitOrRollback");
        assertThat(rig.ask(half.end(0)).code()).isZero();

        assertThat(open()).extracting(ListTransactions.Transaction::id).containsExactly("mine");
        assertThat(rig.bodies(TOPIC)).containsExactly("plain");
    }

    @Test
    void checksCountOnlyWithAProducerAndEndInTheDiscardTopic() throws Exception {
        prepare("slow");
        for (int round = 0; round < 3; round++) {
            rig.advance(TIMEOUT);
            // A delivered timer shows that the work loop has run at the new time.
            rig.trySend("Ticks", "tick", "TIMER_DELAY_MS=400");
            int ticks = round + 1;
            await().until(() -> rig.bodies("Ticks").size() == ticks);
        }
        assertThat(open()).extracting(ListTransactions.Transaction::checks).containsExactly(0);

        rig.connectProducer();
        MessageRecord check = nextCheck();
        assertThat(check.topic()).isEqualTo(TOPIC);
        assertThat(MessagingFixture.body(check)).isEqualTo("slow");
        await().until(() -> open().get(0).checks() == 1);
        rig.restart(() -> null);
        rig.connectProducer();
        rig.advance(TIMEOUT);
        assertThat(MessageProperties.get(nextCheck().properties(), MessageProperties.CHECK_TIMES))
                .isEqualTo("2");
        // A check that is not counted after an interval is sent again, which would postpone the discard.
        await().until(() -> open().get(0).checks() == 2);
        rig.advance(TIMEOUT);
        rig.awaitBodies(TransactionFormat.DISCARD_TOPIC, "slow");
        await().until(() -> rig.stat(OPEN) == 0);

        MessageRecord discarded = rig.records(TransactionFormat.DISCARD_TOPIC).get(0);
        ResumeCheckHalfMessage resume =
                new ResumeCheckHalfMessage(MessageId.text(discarded.storeHost(), discarded.physicalOffset()));
        assertThat(rig.ask(resume).code()).isZero();
        assertThat(rig.ask(resume).remark()).contains("already open");
        assertThat(rig.ask(new ResolveTransaction("slow", true)).code()).isZero();
        assertThat(rig.bodies(TOPIC)).containsExactly("slow");
    }

    @Test
    void immunityDefersTheCheckButNotTheDecision() throws Exception {
        Half immune = prepare("immune", "CHECK_IMMUNITY_TIME_IN_SECONDS=3600");
        Half usual = prepare("usual");
        rig.connectProducer();

        rig.advance(TIMEOUT);
        assertThat(MessagingFixture.body(nextCheck())).isEqualTo("usual");
        rig.ask(usual.end(ROLLBACK));
        rig.advance(Duration.ofHours(1));
        assertThat(MessagingFixture.body(nextCheck())).isEqualTo("immune");

        assertThat(rig.ask(immune.end(COMMIT)).code()).isZero();
        assertThat(rig.ask(immune.end(GROUP, COMMIT, true)).code()).isZero();
        assertThat(rig.bodies(TOPIC)).containsExactly("immune");
    }

    /** Lets all open transactions reach the retention time. */
    private void discardAll() {
        rig.advance(Duration.ofDays(3));
        await().until(() -> rig.stat(OPEN) == 0);
    }

    private ResumeCheckHalfMessage resume(int index) throws Exception {
        MessageRecord discarded = rig.records(TransactionFormat.DISCARD_TOPIC).get(index);
        return new ResumeCheckHalfMessage(MessageId.text(discarded.storeHost(), discarded.physicalOffset()));
    }

    @Test
    void discardedTransactionAcceptsItsFirstDecisionAlsoAfterARestart() throws Exception {
        Half early = prepare("early");
        Half late = prepare("late");
        Half dropped = prepare("dropped");
        discardAll();

        assertThat(rig.ask(early.end("others", COMMIT, true)).remark()).contains("The producer group wrong");
        List<CompletableFuture<Command>> commits =
                Stream.generate(() -> rig.asking(early.end(COMMIT))).limit(20).toList();
        assertThat(commits).allMatch(commit -> commit.join().code() == 0);
        assertThat(rig.ask(dropped.end(ROLLBACK)).code()).isZero();
        rig.restart(() -> null);

        assertThat(rig.ask(early.end(COMMIT)).code()).isNotZero();
        assertThat(rig.ask(dropped.end(COMMIT)).code()).isNotZero();
        assertThat(rig.ask(late.end(COMMIT)).code()).isZero();
        assertThat(rig.ask(resume(0)).remark()).contains("after it was discarded");
        assertThat(rig.bodies(TOPIC)).containsExactly("early", "late");
    }

    @Test
    void reopenedTransactionAndItsOriginalCommitOnce() throws Exception {
        Half byProducer = prepare("producer");
        Half byOperator = prepare("operator");
        discardAll();
        assertThat(rig.ask(resume(0)).code()).isZero();
        assertThat(rig.ask(resume(1)).code()).isZero();

        assertThat(rig.ask(new ResolveTransaction("operator", true)).code()).isZero();
        assertThat(rig.ask(byProducer.end(COMMIT)).code()).isZero();
        rig.ask(byOperator.end(COMMIT));

        assertThat(rig.stat(OPEN)).isZero();
        assertThat(rig.bodies(TOPIC)).containsExactly("operator", "producer");
    }

    @Test
    void commitsThatRaceWithTheDiscardAreDeliveredOnce() throws Exception {
        rig.close();
        rig = new DeferredRig(
                folder, "transactionTimeOut", "20", "transactionCheckInterval", "10", "transactionCheckMax", "1");
        List<Half> halves = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            halves.add(prepare("m" + i));
        }
        rig.connectProducer();
        await().pollInterval(Duration.ofMillis(1))
                .until(() -> !rig.bodies(TransactionFormat.DISCARD_TOPIC).isEmpty());

        List<CompletableFuture<Command>> commits = Collections.nCopies(2, halves).stream()
                .flatMap(List::stream)
                .map(half -> rig.asking(half.end(GROUP, COMMIT, true)))
                .toList();

        assertThat(commits).allMatch(commit -> commit.join().code() == 0);
        assertThat(rig.bodies(TOPIC)).hasSize(50).doesNotHaveDuplicates();
    }

    @Test
    void commitWaitsForAHalfMessageWhoseSendDidNotWaitForTheFlush() throws Exception {
        rig.close();
        rig = new DeferredRig(folder, "flushDiskType", "SYNC_FLUSH");
        for (int i = 0; i < 50; i++) {
            assertThat(rig.ask(prepare("m" + i, "WAIT=false").end(COMMIT)).remark())
                    .isNull();
        }
        assertThat(rig.bodies(TOPIC)).hasSize(50);
    }

    @Test
    void delaysStartAtTheCommit() throws Exception {
        rig.ask(prepare("timed", "TIMER_DELAY_SEC=3600").end(COMMIT));
        rig.ask(prepare("level", "DELAY=18").end(COMMIT));
        assertThat(rig.bodies(TOPIC)).isEmpty();
        assertThat(rig.stat(OPEN)).isZero();

        rig.advance(Duration.ofHours(1));
        rig.awaitBodies(TOPIC, "timed");
        rig.advance(Duration.ofHours(1));
        rig.awaitBodies(TOPIC, "timed", "level");
    }

    @Test
    void aCorruptHalfMessageStopsNoOtherCheck() throws Exception {
        prepare("corrupt-body");
        prepare("intact");
        rig.restart(() -> DeferredRig.corrupt(folder.resolve("commitlog"), "corrupt-body"));
        rig.connectProducer();

        rig.advance(TIMEOUT);

        assertThat(MessagingFixture.body(nextCheck())).isEqualTo("intact");
        await().until(() -> rig.stat(OPEN) == 1);
    }

    @Test
    void deletingATopicEndsItsTransactions() throws Exception {
        Half half = prepare("old");
        assertThat(rig.ask(new DeleteTopicInBroker(TOPIC)).code()).isZero();
        rig.send("new");

        assertThat(rig.ask(half.end(COMMIT)).code()).isNotZero();
        assertThat(rig.stat(OPEN)).isZero();
        assertThat(rig.bodies(TOPIC)).containsExactly("new");
    }
}

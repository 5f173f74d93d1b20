package io.pharos.broker.consume.pull;

import static io.pharos.broker.MessagingFixture.message;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.MessagingFixture;
import io.pharos.broker.client.filter.TagSelection;
import io.pharos.broker.client.session.FakeConnection;
import io.pharos.broker.client.session.PullGroups.Subscribed;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.frame.ResponseCode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HeldPullsTest {
    @TempDir
    private Path folder;

    private MessagingFixture broker;

    @BeforeEach
    void open() throws Exception {
        broker = new MessagingFixture(folder, new PullSettings(true, 1_000, true, 3), false);
    }

    @AfterEach
    void close() {
        broker.close();
    }

    private void send(String body, String tag) {
        send(broker, body, tag);
    }

    private static void send(MessagingFixture to, String body, String tag) {
        Reply reply = to.ask(message("T", "TAGS\u0001" + tag + "\u0002", body), to.client)
                .join();
        assertThat(reply.code()).isZero();
    }

    private CompletableFuture<Reply> pull(PullMessage request) {
        return broker.ask(request, broker.client);
    }

    private static List<String> bodies(Reply reply) {
        assertThat(reply.code()).as(String.valueOf(reply.remark())).isZero();
        return MessagingFixture.records(reply.body()).stream()
                .map(MessagingFixture::body)
                .toList();
    }

    @Test
    void appendCompletesTheLongPolls() {
        CompletableFuture<Reply> first = pull(Pulls.held(0, null));
        CompletableFuture<Reply> second = pull(Pulls.held(0, null));
        assertThat(first).isNotDone();
        assertThat(broker.pulling.waiting()).isEqualTo(2);
        send("a", "t");
        assertThat(bodies(first.join())).containsExactly("a");
        assertThat(bodies(second.join())).containsExactly("a");
        assertThat(broker.pulling.waiting()).isZero();
    }

    @Test
    void deletionMovesWaitingPullsAndLetsAnOldBroadcastingConsumerKeepItsBuffer() {
        send("a", "t");
        CompletableFuture<Reply> waiting = pull(Pulls.held(1, null));
        broker.subscriptions.put(2L, new Subscribed(true, true, false, 1, TagSelection.ALL));
        CompletableFuture<Reply> broadcasting = broker.ask(Pulls.held("h", 1), new FakeConnection(2, broker.clock));

        broker.offsets.replicated().topicDeleted("T", broker.store.logEnd());
        broker.pulling.deleted("T");

        assertThat(waiting.join().code()).isEqualTo(ResponseCode.PULL_OFFSET_MOVED);
        assertThat(waiting.join().ext().get("nextBeginOffset")).isEqualTo("0");
        assertThat(broadcasting.join().code()).isEqualTo(ResponseCode.PULL_RETRY_IMMEDIATELY);
        assertThat(broadcasting.join().ext().get("nextBeginOffset")).isEqualTo("0");
    }

    /** A pull for a given subscription version, with a long poll of ten seconds. */
    private CompletableFuture<Reply> pullBy(long version) {
        return pull(by(version));
    }

    private static PullMessage by(long version) {
        return new PullMessage(false, "g", "T", 0, 0, 32, PullMessage.SUSPEND, 0, 10_000, null, version, "TAG", null);
    }

    private void subscribe(long version) {
        broker.subscriptions.put(1L, new Subscribed(true, false, true, version, TagSelection.ALL));
    }

    @Test
    void pullThatOvertookItsHeartbeatIsServedWhenThatArrives() {
        send("a", "t");
        subscribe(1);
        CompletableFuture<Reply> early = pullBy(2);
        assertThat(broker.pulling.subscribed(broker.client)).isTrue();
        assertThat(early).as("another heartbeat").isNotDone();
        subscribe(2);
        assertThat(broker.pulling.subscribed(new FakeConnection(2, broker.clock)))
                .isFalse();
        assertThat(early).as("another client's heartbeat").isNotDone();
        assertThat(broker.pulling.subscribed(broker.client)).isFalse();
        assertThat(bodies(early.join())).containsExactly("a");
        assertThat(broker.pulling.waiting()).isZero();
    }

    @Test
    void pullOfAnUnknownConsumerIsServedOnceItIsAMemberAgain() {
        send("a", "t");
        CompletableFuture<Reply> early = pullBy(1);
        subscribe(1);
        broker.scheduler.advance(Duration.ofMillis(250));
        assertThat(bodies(early.join())).containsExactly("a");
    }

    @Test
    void pullThatWaitedForItsHeartbeatPollsForTheRemainingTime() {
        CompletableFuture<Reply> early = pullBy(1);
        broker.scheduler.advance(Duration.ofSeconds(8));
        subscribe(1);
        assertThat(broker.pulling.subscribed(broker.client)).isFalse();
        assertThat(early).isNotDone();
        broker.scheduler.advance(Duration.ofMillis(2_250));
        assertThat(early.join().code()).isEqualTo(19);
    }

    @Test
    void oneFailingPullDoesNotBlockTheOthers() {
        send("a", "t");
        List<CompletableFuture<Reply>> early = List.of(pullBy(1), pullBy(1));
        RuntimeException broken = new IllegalStateException("broken");
        broker.failNext(broken);
        subscribe(1);

        assertThat(broker.pulling.subscribed(broker.client)).isFalse();

        assertThat(early).allMatch(CompletableFuture::isDone);
        assertThat(early.stream().filter(pull -> pull.join().code() == 0)).hasSize(1);
    }

    @Test
    void aPullIsRefusedWhenNoHeartbeatComesOrTheBrokerStops() {
        CompletableFuture<Reply> unknown = pullBy(1);
        subscribe(1);
        CompletableFuture<Reply> ahead = pullBy(2);
        broker.subscriptions.clear();
        broker.scheduler.advance(Duration.ofSeconds(9));
        assertThat(unknown).isNotDone();
        broker.scheduler.advance(Duration.ofSeconds(1));
        assertThat(unknown.join().code()).isEqualTo(24);
        assertThat(ahead.join().code()).isEqualTo(24);
        subscribe(1);
        CompletableFuture<Reply> last = pullBy(2);
        broker.pulling.releaseAll();
        assertThat(last.join().code()).isEqualTo(25);
        assertThat(pullBy(2).join().code()).isEqualTo(25);
    }

    @Test
    void pullsThatWaitForTheirHeartbeatUseSlotsToo() {
        List<CompletableFuture<Reply>> early = List.of(pullBy(1), pullBy(1));
        assertThat(early).noneMatch(CompletableFuture::isDone);
        assertThat(pullBy(1).join().code()).as("refused at once").isEqualTo(24);
        assertThat(pull(Pulls.held(0, null)).join().code()).as("no slot").isEqualTo(2);

        subscribe(1);
        assertThat(broker.pulling.subscribed(broker.client)).isFalse();
        assertThat(early).as("they wait for messages now").noneMatch(CompletableFuture::isDone);
        send("a", "t");
        assertThat(early).allMatch(pull -> pull.join().code() == 0);
    }

    @Test
    void aThousandPullsOfAConnectionWaitForItsHeartbeatAndTheOthersAreRefused() throws Exception {
        PullSettings large = new PullSettings(true, 1_000, true, 10_000);
        try (MessagingFixture other = new MessagingFixture(folder.resolve("roomy"), large, false)) {
            for (int i = 0; i < 1_000; i++) {
                assertThat(other.ask(by(1), other.client)).isNotDone();
            }
            assertThat(other.ask(by(1), other.client).join().code()).isEqualTo(24);
            assertThat(other.ask(by(1), new FakeConnection(2, other.clock))).isNotDone();
        }
    }

    @Test
    void rejectionOfAPullThatWaitedForItsHeartbeatIsRecorded() {
        FakeConnection gone = new FakeConnection(2, broker.clock);
        subscribe(1);
        CompletableFuture<Reply> ahead = pullBy(2);
        CompletableFuture<Reply> unwanted = broker.ask(by(1), gone);
        gone.close();
        broker.scheduler.advance(Duration.ofSeconds(10));
        assertThat(unwanted).isDone();
        assertThat(ahead.join().code()).isEqualTo(25);
        assertThat(broker.heard)
                .containsExactly("refused g T 0 the consumer's subscription not latest: its heartbeat is under way");
    }

    @Test
    void filteredMessagesDoNotWakeALongPollAndAreNotScannedAgain() {
        CompletableFuture<Reply> waiting = pull(Pulls.held(0, "wanted"));
        send("a", "other");
        send("b", "other");
        assertThat(waiting).isNotDone();
        broker.scheduler.advance(Duration.ofSeconds(10));
        Reply nothing = waiting.join();
        assertThat(nothing.code()).isEqualTo(19);
        assertThat(PullMessage.Answer.from(nothing.ext()).nextOffset())
                .as("the filtered messages are skipped")
                .isEqualTo(2);
        CompletableFuture<Reply> again = pull(Pulls.held(2, "wanted"));
        send("c", "wanted");
        assertThat(bodies(again.join())).containsExactly("c");
    }

    @Test
    void messageIsReadOnlyForMatchingLongPolls() throws Exception {
        AtomicInteger missed = new AtomicInteger();
        TagSelection picky =
                TagSelection.of(new int[] {"mine".hashCode()}).beside(TagSelection.ALL, missed::incrementAndGet);
        PullSettings large = new PullSettings(true, 1_000, true, 100);
        try (MessagingFixture other = new MessagingFixture(folder.resolve("tags"), large, false)) {
            other.subscriptions.put(1L, new Subscribed(true, false, true, 1, picky));
            List<CompletableFuture<Reply>> held = new ArrayList<>(List.of(other.ask(by(1), other.client)));
            for (int i = 1; i < 20; i++) {
                held.add(other.ask(Pulls.held(0, "tag" + i), new FakeConnection(20 + i, other.clock)));
            }
            other.looks.set(0);

            send(other, "a", "tag7");
            assertThat(bodies(held.remove(7).join())).containsExactly("a");
            assertThat(other.looks).hasValue(1);
            assertThat(held).noneMatch(CompletableFuture::isDone);
            assertThat(missed).as("counted once as skipped").hasValue(1);

            send(other, "b", "mine");
            Reply reply = held.remove(0).join();
            assertThat(bodies(reply)).containsExactly("b");
            assertThat(other.looks).hasValue(2);
            assertThat(missed).hasValue(1);
        }
    }

    @Test
    void longPollEndsAtItsRequestedTimeout() {
        CompletableFuture<Reply> waiting = pull(Pulls.held(0, null));
        broker.scheduler.advance(Duration.ofMillis(9_750));
        assertThat(waiting).isNotDone();
        broker.scheduler.advance(Duration.ofMillis(500));
        assertThat(waiting.join().code()).isEqualTo(19);
    }

    @Test
    void resetIsSentToLongPolls() {
        send("a", "t");
        CompletableFuture<Reply> waiting = pull(Pulls.held(1, null));
        CompletableFuture<Reply> other = broker.ask(Pulls.held("h", 1), broker.client);
        broker.offsets.reset("g", "T", 0, 0);
        broker.pulling.reset("g", "T", Set.of(0, 1));
        Reply moved = waiting.join();
        assertThat(moved.code()).isEqualTo(21);
        assertThat(PullMessage.Answer.from(moved.ext()).nextOffset()).isZero();
        assertThat(other).isNotDone();
        assertThat(bodies(pull(Pulls.held(0, null)).join())).containsExactly("a");

        CompletableFuture<Reply> atTarget = pull(Pulls.held(1, null));
        broker.offsets.reset("g", "T", 0, 1);
        broker.pulling.reset("g", "T", Set.of(0));
        assertThat(atTarget).as("it already waits at the reset's target").isNotDone();
        assertThat(broker.offsets.findReset("g", "T", 0)).isEmpty();
    }

    @Test
    void longPollOfAClosedConnectionEnds() {
        FakeConnection gone = new FakeConnection(9, broker.clock);
        CompletableFuture<Reply> waiting = broker.ask(Pulls.held(0, null), gone);
        gone.close();
        broker.scheduler.advance(Duration.ofMillis(250));
        assertThat(waiting).isDone();
        assertThat(broker.pulling.waiting()).isZero();
    }

    @Test
    void connectionUsesNoMoreSlotsThanItLeavesFree() throws Exception {
        try (MessagingFixture other =
                new MessagingFixture(folder.resolve("places"), new PullSettings(true, 1_000, true, 8), false)) {
            List<CompletableFuture<Reply>> held = new ArrayList<>();
            List<Integer> slots = new ArrayList<>();
            for (int i = 0; i < 5; i++) {
                FakeConnection connection = new FakeConnection(20 + i, other.clock);
                int before = held.size();
                CompletableFuture<Reply> response = other.ask(Pulls.held(0, null), connection);
                while (!response.isDone()) {
                    held.add(response);
                    response = other.ask(Pulls.held(0, null), connection);
                }
                assertThat(response.join().code()).isEqualTo(2);
                assertThat(response.join().remark()).contains("too many long polls on this broker");
                slots.add(held.size() - before);
            }
            assertThat(slots).containsExactly(4, 2, 1, 1, 0);

            other.pulling.releaseAll();
            assertThat(held).allMatch(response -> response.join().code() == 19);
        }
    }

    @Test
    void pullWithALongSubscriptionUsesMoreThanOneSlot() {
        PullMessage longSubscription = Pulls.held(0, "a || ".repeat(40) + "b");
        CompletableFuture<Reply> held = pull(longSubscription);
        assertThat(held).isNotDone();
        assertThat(pull(longSubscription).join().code()).isEqualTo(2);
        CompletableFuture<Reply> usual = broker.ask(Pulls.held(0, "a"), new FakeConnection(9, broker.clock));
        assertThat(usual).isNotDone();

        send("for both", "a");
        assertThat(bodies(held.join())).isEqualTo(bodies(usual.join()));
        assertThat(pull(Pulls.held(1, null))).isNotDone();
        assertThat(pull(Pulls.held(1, null))).as("all slots are free again").isNotDone();
    }

    @Test
    void slotIsFreedWhenItsPullCompletes() {
        for (int i = 0; i < 10; i++) {
            CompletableFuture<Reply> first = pull(Pulls.held(i, null));
            CompletableFuture<Reply> second = pull(Pulls.held(i, null));
            assertThat(pull(Pulls.held(i, null)).join().code()).isEqualTo(2);
            send("a", "t");
            assertThat(first).isDone();
            assertThat(second).isDone();
        }
    }

    @Test
    void withoutLongPollingPullsWaitBriefly() throws Exception {
        try (MessagingFixture other =
                new MessagingFixture(folder.resolve("short"), new PullSettings(false, 1_000, true, 3), false)) {
            CompletableFuture<Reply> waiting = other.ask(Pulls.held(0, null), other.client);
            other.scheduler.advance(Duration.ofMillis(750));
            assertThat(waiting).isNotDone();
            other.scheduler.advance(Duration.ofMillis(250));
            assertThat(waiting.join().code()).isEqualTo(19);
        }
    }

    /**
     * A message that arrives while a pull is about to wait must complete it. No timeout helps, because time stands
     * still.
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noMessageIsMissedBetweenTheReadAndTheWait(boolean syncFlush) throws Exception {
        int rounds = syncFlush ? 300 : 3_000;
        PullSettings settings = new PullSettings(true, 1_000, true, 3);
        try (MessagingFixture raced = new MessagingFixture(folder.resolve("race"), settings, syncFlush)) {
            CountDownLatch over = new CountDownLatch(1);
            Thread producer = new Thread(() -> {
                for (int i = 0; i < rounds; i++) {
                    send(raced, "m" + i, i % 3 == 0 ? "wanted" : "other");
                }
                over.countDown();
            });
            producer.start();
            List<String> got = new ArrayList<>();
            long offset = 0;
            while (got.size() < (rounds + 2) / 3) {
                Reply reply =
                        raced.ask(Pulls.held(offset, "wanted"), raced.client).get(60, TimeUnit.SECONDS);
                offset = PullMessage.Answer.from(reply.ext()).nextOffset();
                if (reply.code() == 0) {
                    got.addAll(bodies(reply));
                } else {
                    assertThat(reply.code()).as(String.valueOf(reply.remark())).isEqualTo(20);
                }
            }
            assertThat(over.await(60, TimeUnit.SECONDS)).isTrue();
            producer.join();
            assertThat(got).doesNotHaveDuplicates().first().isEqualTo("m0");
            assertThat(got).isSortedAccordingTo((a, b) -> Integer.compare(number(a), number(b)));
        }
    }

    private static int number(String body) {
        return Integer.parseInt(body.substring(1));
    }
}

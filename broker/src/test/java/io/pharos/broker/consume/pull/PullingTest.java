package io.pharos.broker.consume.pull;

import static io.pharos.broker.MessagingFixture.message;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.MessagingFixture;
import io.pharos.broker.client.filter.TagSelection;
import io.pharos.broker.client.session.FakeConnection;
import io.pharos.broker.client.session.PullGroups.Rights;
import io.pharos.broker.client.session.PullGroups.Subscribed;
import io.pharos.protocol.broker.PullMessage;
import io.pharos.protocol.frame.Command;
import io.pharos.protocol.frame.ExtFields;
import io.pharos.protocol.frame.LentBody;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.remoting.Exchange;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PullingTest {
    @TempDir
    private Path folder;

    private MessagingFixture broker;

    @BeforeEach
    void open() throws Exception {
        broker = new MessagingFixture(folder);
    }

    @AfterEach
    void close() {
        broker.close();
    }

    private void send(String body, String tag) {
        assertThat(broker.ask(message("T", "TAGS\u0001" + tag + "\u0002", body)).code())
                .isZero();
    }

    private void send(int messages) {
        for (int i = 0; i < messages; i++) {
            send("m" + i, "t" + i % 3);
        }
    }

    private static List<String> bodies(Reply reply) {
        assertThat(reply.code()).as(String.valueOf(reply.remark())).isZero();
        return MessagingFixture.records(reply.body()).stream()
                .map(MessagingFixture::body)
                .toList();
    }

    private static void assertResponse(Reply reply, int code, String status, long next, long min, long max) {
        assertThat(reply.code()).isEqualTo(code);
        assertThat(reply.remark()).isEqualTo(status);
        assertThat(PullMessage.Answer.from(reply.ext())).isEqualTo(new PullMessage.Answer(0, next, min, max));
        assertThat(reply.body().hasRemaining()).isFalse();
    }

    private void assertRefused(PullMessage request, int code, String remark) {
        Reply reply = broker.ask(request);
        assertThat(reply.remark()).contains(remark);
        assertThat(reply.code()).isEqualTo(code);
    }

    @Test
    void messagesAreReturnedInOrderWithTheNextOffset() {
        send(5);
        Reply reply = broker.ask(Pulls.at(2));
        assertThat(bodies(reply)).containsExactly("m2", "m3", "m4");
        assertThat(PullMessage.Answer.from(reply.ext())).isEqualTo(new PullMessage.Answer(0, 5, 0, 5));
    }

    @Test
    void countAndBytesLimitAResponse() {
        send(100);
        assertThat(bodies(broker.ask(Pulls.of(0, 0, 7, PullMessage.SUBSCRIPTION, null))))
                .hasSize(7);
        assertThat(bodies(broker.ask(Pulls.of(0, 0, 1_000, PullMessage.SUBSCRIPTION, null))))
                .hasSize(32);
        Reply few = broker.ask(Pulls.of(0, 0, 32, PullMessage.SUBSCRIPTION, 600));
        assertThat(few.body().remaining()).isBetween(300, 600);
        assertThat(PullMessage.Answer.from(few.ext()).nextOffset())
                .isEqualTo(bodies(few).size());
        assertThat(bodies(broker.ask(Pulls.of(0, 0, 32, PullMessage.SUBSCRIPTION, 1))))
                .as("one comes whatever its size")
                .containsExactly("m0");
    }

    @Test
    void offsetOutOfRangeGetsApacheRocketMqsResponse() {
        assertResponse(broker.ask(Pulls.at(0)), 19, "NO_MATCHED_LOGIC_QUEUE", 0, 0, 0);
        assertResponse(broker.ask(Pulls.at(5)), 21, "NO_MATCHED_LOGIC_QUEUE", 0, 0, 0);
        send(3);
        assertResponse(broker.ask(Pulls.at(3)), 19, "OFFSET_OVERFLOW_ONE", 3, 0, 3);
        assertResponse(broker.ask(Pulls.at(4)), 21, "OFFSET_OVERFLOW_BADLY", 3, 0, 3);
        assertResponse(broker.ask(Pulls.at(Long.MAX_VALUE)), 21, "OFFSET_OVERFLOW_BADLY", 3, 0, 3);
        assertResponse(broker.ask(Pulls.at(-1)), 21, "OFFSET_TOO_SMALL", 0, 0, 3);
        assertResponse(broker.ask(Pulls.at(Long.MIN_VALUE)), 21, "OFFSET_TOO_SMALL", 0, 0, 3);
    }

    @Test
    void eachMemberGetsWhatItsOwnSubscriptionWants() {
        send(6);
        broker.subscribe(1, "t0");
        broker.subscribe(2, "t1 || t2");
        PullMessage request = Pulls.of(0, 0, 32, 0, null);
        assertThat(bodies(broker.ask(request))).containsExactly("m0", "m3");
        assertThat(bodies(
                        broker.ask(request, new FakeConnection(2, broker.clock)).join()))
                .containsExactly("m1", "m2", "m4", "m5");
        broker.subscribe(1, "none");
        assertResponse(broker.ask(request), 20, "NO_MATCHED_MESSAGE", 6, 0, 6);
    }

    @Test
    void aStalePullResumesAtTheGroupOffset() {
        send(5);
        broker.subscribe(1, "*");
        assertThat(bodies(broker.ask(Pulls.of(0, 0, 1, 0, null)))).containsExactly("m0");
        broker.offsets.commit("g", "T", 0, 3);
        assertResponse(broker.ask(Pulls.of(0, 1, 32, 0, null)), 20, "CONSUMED_MEANWHILE", 3, 0, 5);
        assertThat(bodies(broker.ask(Pulls.of(0, 3, 32, 0, null)))).containsExactly("m3", "m4");
        assertThat(bodies(broker.ask(Pulls.of(0, 2, 1, 0, null))))
                .as("a rewind")
                .containsExactly("m2");
    }

    @Test
    void pullAndBroadcastConsumersMayReadAnyOffset() {
        send(5);
        broker.offsets.commit("g", "T", 0, 3);
        broker.subscriptions.put(1L, new Subscribed(true, false, false, 1, TagSelection.ALL));
        assertThat(bodies(broker.ask(Pulls.of(0, 2, 32, 0, null)))).containsExactly("m2", "m3", "m4");
        broker.subscriptions.clear();
        assertThat(bodies(broker.ask(Pulls.at(2)))).containsExactly("m2", "m3", "m4");
    }

    @Test
    void pullOfAnUnknownMemberOrANewerSubscriptionIsRejected() {
        send(1);
        PullMessage request = Pulls.of(0, 0, 32, 0, null);
        assertRefused(request, 24, "the consumer's group info not exist");
        broker.subscriptions.put(1L, new Subscribed(false, false, true, 1, TagSelection.ALL));
        assertRefused(request, 24, "the consumer's subscription not exist");
        broker.subscriptions.put(1L, new Subscribed(true, false, true, 1, TagSelection.ALL));
        PullMessage newer = new PullMessage(false, "g", "T", 0, 0, 32, 0, 0, 0, null, 2, "TAG", null);
        assertRefused(newer, 25, "the consumer's subscription not latest");
        broker.subscriptions.put(1L, new Subscribed(true, true, false, 1, TagSelection.ALL));
        broker.rights = new Rights(true, false, true);
        assertRefused(request, 16, "can not consume by broadcast way");
    }

    @Test
    void forbiddenPullIsRejectedWithTheReason() {
        send(1);
        assertRefused(Pulls.of(4, 0, 32, PullMessage.SUBSCRIPTION, null), 29, "queueId[4] is illegal");
        assertRefused(Pulls.of(-1, 0, 32, PullMessage.SUBSCRIPTION, null), 29, "queueId[-1] is illegal");
        PullMessage unknown =
                new PullMessage(false, "g", "no", 0, 0, 32, PullMessage.SUBSCRIPTION, 0, 0, null, 0, null, null);
        assertRefused(unknown, 17, "topic[no] not exist");
        PullMessage sql =
                new PullMessage(false, "g", "T", 0, 0, 32, PullMessage.SUBSCRIPTION, 0, 0, "a > 1", 0, "SQL92", null);
        assertRefused(sql, 1, "does not support consumer to filter message by SQL92");
        broker.rights = new Rights(false, true, true);
        assertRefused(Pulls.at(0), 16, "subscription group no permission, g");
        broker.rights = new Rights(true, true, false);
        assertRefused(Pulls.at(0), 16, "the consumer group[g] is forbidden for topic[T]");
        broker.rights = new Rights(true, true, true);
        broker.topics.put(new TopicConfig("T", 4, 4, 2, 0, false, "SINGLE_TAG", Map.of()));
        assertRefused(Pulls.at(0), 16, "the topic[T] pulling message is forbidden");
        assertThat(broker.heard)
                .as("the reason is recorded")
                .endsWith("refused g T 0 the topic[T] pulling message is forbidden");
        broker.permission = 2;
        assertRefused(Pulls.at(0), 16, "the broker[b] pulling message is forbidden");
    }

    @Test
    void litePullsAreServedIfEnabled() throws Exception {
        send(1);
        PullMessage lite =
                new PullMessage(true, "g", "T", 0, 0, 32, PullMessage.SUBSCRIPTION, 0, 0, null, 0, "TAG", null);
        assertThat(bodies(broker.ask(lite))).containsExactly("m0");
        try (MessagingFixture strict =
                new MessagingFixture(folder.resolve("strict"), new PullSettings(true, 1_000, false, 100), false)) {
            assertThat(strict.ask(lite).code()).isEqualTo(16);
        }
    }

    @Test
    void pullCommitsItsOffsetAndAResetIsRepeatedUntilFollowed() {
        send(5);
        broker.subscribe(1, "*");
        PullMessage committing =
                new PullMessage(false, "g", "T", 0, 4, 32, PullMessage.COMMIT, 3, 0, null, 0, "TAG", null);
        assertThat(bodies(broker.ask(committing))).containsExactly("m4");
        assertThat(broker.offsets.find("g", "T", 0)).hasValue(3);
        broker.offsets.reset("g", "T", 0, 1);
        assertResponse(broker.ask(committing), 21, "OFFSET_RESET", 1, 0, 5);
        assertThat(broker.offsets.find("g", "T", 0))
                .as("the commit does not undo the reset")
                .hasValue(1);
        assertResponse(broker.ask(committing), 21, "OFFSET_RESET", 1, 0, 5);
        assertThat(bodies(broker.ask(Pulls.at(1)))).hasSize(4);
        assertThat(bodies(broker.ask(Pulls.at(4)))).hasSize(1);
    }

    @Test
    void firstAccessToAQueueRunsOffTheEventLoop() throws Exception {
        send(2);
        broker.close();
        broker = new MessagingFixture(folder);
        List<Runnable> waiting = new ArrayList<>();
        broker.disk = waiting::add;
        int flags = PullMessage.SUBSCRIPTION | PullMessage.COMMIT;
        CompletableFuture<Reply> first = broker.ask(
                new PullMessage(false, "g", "T", 0, 1, 32, flags, 1, 0, null, 0, "TAG", null), broker.client);
        assertThat(broker.offsets.find("g", "T", 0))
                .as("a commit opens the queue too")
                .isEmpty();
        broker.disk = Runnable::run;
        waiting.forEach(Runnable::run);
        assertThat(bodies(first.join())).containsExactly("m1");
        assertThat(broker.offsets.find("g", "T", 0)).hasValue(1);
    }

    @Test
    void oldMessagesAreReadOffTheEventLoop() throws Exception {
        send(2);
        assertThat(bodies(broker.ask(Pulls.at(0)))).as("they came a moment ago").hasSize(2);
        broker.close();
        broker = new MessagingFixture(folder);
        send(1);
        assertThat(bodies(broker.ask(Pulls.at(2))))
                .as("the first access to a queue")
                .containsExactly("m0");
        List<Runnable> waiting = new ArrayList<>();
        broker.disk = waiting::add;
        CompletableFuture<Reply> old = broker.ask(Pulls.at(0), broker.client);
        FakeConnection gone = new FakeConnection(2, broker.clock);
        CompletableFuture<Reply> unwanted = broker.ask(Pulls.at(0), gone);
        gone.close();
        assertThat(old).as("the machine may have been rebooted").isNotDone();
        assertThat(bodies(broker.ask(Pulls.at(2)))).as("meanwhile").containsExactly("m0");
        waiting.forEach(Runnable::run);
        assertThat(bodies(old.join())).containsExactly("m0", "m1", "m0");
        assertThat(unwanted.join().code()).isEqualTo(2);

        waiting.clear();
        CompletableFuture<Reply> late = broker.ask(Pulls.at(0), broker.client);
        broker.clock.advance(Duration.ofSeconds(21));
        waiting.forEach(Runnable::run);
        assertThat(late.join().remark()).contains("reads are behind by 21000 ms");
        assertThat(broker.heard)
                .as("no rejection is recorded for a closed connection")
                .filteredOn(line -> line.startsWith("refused"))
                .singleElement()
                .asString()
                .endsWith("reads are behind by 21000 ms");

        broker.disk = task -> {
            throw new RejectedExecutionException("full");
        };
        assertThat(broker.ask(Pulls.at(0)).code())
                .as("consumers come again after a second")
                .isEqualTo(2);
    }

    @Test
    void messagesAreDeliveredFromThePageCacheWithoutACopy() throws Exception {
        send("body", "t");
        long at = broker.records("T", 0).get(0).physicalOffset();
        Command request = Command.request(11, 1, ExtFields.EMPTY, Command.NO_BODY);
        LentBody lent = Objects.requireNonNull(broker.pulling
                .pull(Pulls.at(0), new Exchange(broker.client, request, null))
                .toCompletableFuture()
                .join()
                .lent());
        try (FileChannel log = FileChannel.open(
                folder.resolve("commitlog").resolve("00000000000000000000"), StandardOpenOption.WRITE)) {
            log.write(ByteBuffer.wrap(new byte[] {77}), at + 4);
        }
        assertThat(lent.parts()).hasSize(1);
        assertThat(lent.parts().get(0).get(4)).as("what the file holds now").isEqualTo((byte) 77);
        lent.release();
    }

    @Test
    void offsetOfACorruptMessageIsSkipped() throws Exception {
        send(5);
        long corrupt = broker.records("T", 0).get(2).physicalOffset();
        broker.close();
        try (FileChannel log = FileChannel.open(
                folder.resolve("commitlog").resolve("00000000000000000000"), StandardOpenOption.WRITE)) {
            assertThat(log.write(ByteBuffer.allocate(40), corrupt)).isEqualTo(40);
        }
        Files.delete(folder.resolve("checkpoint"));
        Files.writeString(folder.resolve("abort"), "1");
        broker = new MessagingFixture(folder);
        Reply reply = broker.ask(Pulls.at(2));
        assertThat(bodies(reply)).containsExactly("m3", "m4");
        assertThat(PullMessage.Answer.from(reply.ext())).isEqualTo(new PullMessage.Answer(0, 5, 0, 5));
        assertThat(bodies(broker.ask(Pulls.at(0)))).containsExactly("m0", "m1", "m3", "m4");
        assertThat(broker.store.damagedMessages()).isEqualTo(1);
    }
}

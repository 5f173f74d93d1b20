package io.pharos.broker.consume.lite;

import static io.pharos.protocol.internal.lite.LiteSubscription.Action.COMPLETE_ADD;
import static io.pharos.protocol.internal.lite.LiteSubscription.Action.PARTIAL_ADD;
import static io.pharos.protocol.internal.lite.LiteSubscription.Action.PARTIAL_REMOVE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.protocol.broker.ChangeInvisibleTime;
import io.pharos.protocol.broker.LiteGroup;
import io.pharos.protocol.internal.lite.LiteSubscription;
import io.pharos.protocol.internal.lite.LiteSubscription.Start;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Single rules of lite topics, on a manual clock. */
class LiteServiceTest {
    private static final long HOUR = 3_600_000;

    @TempDir
    private Path directory;

    private LiteWorld world;
    private LitePopped last;

    @BeforeEach
    void start() throws IOException {
        world = new LiteWorld(directory);
        world.settled(world.subscribe(PARTIAL_ADD, "x", List.of("a", "b")));
    }

    @AfterEach
    void stop() {
        world.close();
    }

    private void send(String... bodies) {
        Stream.of(bodies).forEach(body -> world.send(body.substring(0, 1), body, 0));
        world.settle();
    }

    /** Each message as its body, followed by an exclamation mark for each retry. */
    private List<String> pop(String client, int max, String attemptId) {
        last = world.settled(world.pop(client, max, HOUR, 0, attemptId));
        List<String> messages = last.deliveries().stream()
                .map(message -> LiteWorld.body(message.record()) + "!".repeat(message.retries()))
                .toList();
        last.release();
        return messages;
    }

    private List<String> pop() {
        return pop("x", 32, null);
    }

    private void ackAll() {
        last.deliveries().forEach(message -> world.settled(world.service.ack(LiteWorld.receipt(last, message))));
    }

    private void pass(Duration time) {
        world.clock.advance(time);
        world.service.tick();
        world.settle();
    }

    private void maintain() {
        world.service.maintain();
        world.settle();
    }

    @Test
    void retriesSurviveARestartAndEndInADeadLetter() throws IOException {
        send("a0");
        for (int retries = 0; retries <= LiteWorld.MAX_RETRIES; retries++) {
            assertThat(pop()).containsExactly("a0" + "!".repeat(retries));
            if (retries % 2 == 0) {
                world.takeSnapshot();
            }
            world.crash(0);
            assertThat(pop()).isEmpty();
            pass(Duration.ofHours(1));
        }
        send("a1");

        assertThat(pop()).containsExactly("a1");
        assertThat(world.deadLetters).containsExactly("a0");
    }

    @Test
    void messagesAfterAFailingOneKeepTheirRetries() throws IOException {
        send("a0", "a1", "a2", "a3");
        pop();
        world.settled(
                world.service.ack(LiteWorld.receipt(last, last.deliveries().get(0))));
        for (int retries = 1; retries <= LiteWorld.MAX_RETRIES; retries++) {
            pass(Duration.ofHours(1));
            assertThat(pop("x", retries == 2 ? 2 : 32, null)).startsWith("a1" + "!".repeat(retries), "a2");
            world.crash(0);
        }
        pass(Duration.ofHours(1));

        assertThat(pop()).containsExactly("a2", "a3");
        assertThat(world.deadLetters).containsExactly("a1");
    }

    @Test
    void subscriberThatThisBrokerMissedGetsTheNameOfASilentHolder() throws IOException {
        world.settings = new LiteGroup(LiteWorld.TOPIC, true, false, false, 100, false);
        send("a0");
        world.crash(0);
        maintain();

        assertThat(world.settled(world.subscribe(COMPLETE_ADD, "y", List.of("a"))))
                .as("names that y must give up")
                .isEmpty();
        pass(Duration.ofSeconds(46));
        assertThat(world.settled(world.subscribe(COMPLETE_ADD, "y", List.of("a"))))
                .isEmpty();

        assertThat(pop("y", 32, null)).containsExactly("a0");
    }

    @Test
    void subscriberThatThisBrokerMissedWaitsUntilALiveHolderGivesTheNameUp() {
        world.settings = new LiteGroup(LiteWorld.TOPIC, true, false, false, 100, false);
        send("a0");
        maintain();
        for (int renewal = 0; renewal < 3; renewal++) {
            pass(Duration.ofSeconds(30));
            world.settled(world.subscribe(COMPLETE_ADD, "x", List.of("a", "b")));
            assertThat(world.settled(world.subscribe(COMPLETE_ADD, "y", List.of("a"))))
                    .isEmpty();
            assertThat(pop("y", 32, null)).isEmpty();
        }

        world.settled(world.subscribe(COMPLETE_ADD, "x", List.of("b")));
        world.settled(world.subscribe(COMPLETE_ADD, "y", List.of("a")));

        assertThat(pop("y", 32, null)).containsExactly("a0");
    }

    @Test
    void aSuspensionWakesAWaitingPopAndCountsNoRetry() {
        send("a0");
        pop();
        world.settled(world.service.changeInvisibleTime(
                new ChangeInvisibleTime(
                        LiteWorld.receipt(last, last.deliveries().get(0)), 500, true),
                -1));
        CompletableFuture<LitePopped> waiting = world.pop("x", 1, HOUR, 10_000, null);

        pass(Duration.ofMillis(499));
        assertThat(waiting).isNotDone();
        pass(Duration.ofMillis(1));

        assertThat(world.settled(waiting).deliveries())
                .extracting(LitePopped.Delivery::retries)
                .containsExactly(0);
    }

    @Test
    void aRepeatedAttemptGetsItsMessagesAgainAfterAFailover() throws IOException {
        send("a0", "a1");
        assertThat(pop("x", 32, "lost")).containsExactly("a0", "a1");
        world.crash(0);

        assertThat(pop("x", 32, "lost")).containsExactly("a0", "a1");
        assertThat(pop("x", 32, "next")).isEmpty();
    }

    @Test
    void offsetOptionsMoveTheGroupOnlyForANewSubscription() {
        send("c0", "c1");
        pass(Duration.ofSeconds(1));
        long later = world.clock.wallMillis();
        send("c2", "c3", "c4");

        assertThat(from(Start.Type.TAIL_N, 2)).containsExactly("c3", "c4");
        assertThat(from(Start.Type.POLICY, Start.MIN)).hasSize(5);
        assertThat(from(Start.Type.TIMESTAMP, later)).containsExactly("c2", "c3", "c4");
        assertThat(from(Start.Type.TAIL_N, 1)).as("from the group's offset").containsExactly("c1", "c2", "c3", "c4");
        assertThat(from(Start.Type.POLICY, Start.MAX)).isEmpty();
        assertThat(from(Start.Type.OFFSET, 4)).containsExactly("c4");
        ackAll();
        subscribe(new Start(Start.Type.OFFSET, 0));
        assertThat(pop()).isEmpty();
    }

    private void subscribe(Start start) {
        world.settled(world.service.subscribe(
                new LiteSubscription(PARTIAL_ADD, "x", LiteWorld.GROUP, LiteWorld.TOPIC, List.of("c"), start)));
    }

    private List<String> from(Start.Type type, long value) {
        world.settled(world.subscribe(PARTIAL_REMOVE, "x", List.of("c")));
        subscribe(new Start(type, value));
        return pop();
    }

    @Test
    void anEvictionWaitsForTheHolderUnlessItResets() {
        world.settings = new LiteGroup(LiteWorld.TOPIC, true, false, false, 100, false);
        send("a0");
        pop();
        LitePopped holding = last;
        send("a1");

        world.settled(world.subscribe(PARTIAL_ADD, "y", List.of("a")));

        assertThat(world.counted).containsEntry("evicted x", 1L);
        assertThat(world.settled(world.subscribe(COMPLETE_ADD, "x", List.of("a", "b"))))
                .containsExactly("a");
        assertThat(pop("y", 32, null)).isEmpty();
        last = holding;
        ackAll();
        assertThat(pop()).isEmpty();
        assertThat(pop("y", 32, null)).containsExactly("a1");
        world.settings = new LiteGroup(LiteWorld.TOPIC, true, true, true, 100, false);
        world.settled(world.subscribe(PARTIAL_ADD, "x", List.of("a")));
        assertThat(pop()).containsExactly("a0", "a1");
        ackAll();
        world.settled(world.subscribe(PARTIAL_REMOVE, "x", List.of("a")));
        world.settled(world.subscribe(PARTIAL_ADD, "x", List.of("a")));
        assertThat(pop()).containsExactly("a0", "a1");
    }

    @Test
    void renewalDoesNotUndoAnEvictionAfterTheNewHolderHasLeft() {
        world.settings = new LiteGroup(LiteWorld.TOPIC, true, false, false, 100, false);
        world.settled(world.subscribe(PARTIAL_ADD, "y", List.of("a")));
        world.settled(world.subscribe(PARTIAL_REMOVE, "y", List.of("a")));
        send("a0");

        assertThat(world.settled(world.subscribe(COMPLETE_ADD, "x", List.of("a", "b"))))
                .containsExactly("a");

        assertThat(pop()).isEmpty();
        world.settled(world.subscribe(PARTIAL_ADD, "x", List.of("a")));
        assertThat(pop()).containsExactly("a0");
    }

    @Test
    void subscriptionsAreBoundedAndThoseOfSilentClientsEnd() {
        List<String> many =
                IntStream.range(0, 100).mapToObj(number -> "n" + number).toList();
        assertThatThrownBy(() -> world.settled(world.subscribe(PARTIAL_ADD, "x", many)))
                .hasMessageContaining(LiteGroup.QUOTA);
        world.settled(world.subscribe(PARTIAL_ADD, "y", many));
        assertThatThrownBy(() -> world.settled(world.subscribe(COMPLETE_ADD, "z", many)))
                .hasMessageContaining("maxLiteSubscriptionCount");

        maintain();
        pass(Duration.ofMinutes(2));
        pop();
        pass(Duration.ofMinutes(2));
        maintain();

        assertThat(world.service.subscriptionCount()).isEqualTo(2);
    }

    @Test
    void expiryReportsUnconsumedMessagesAndTheNameStartsAgain() {
        send("a0", "a1", "a2", "c0");
        pop("x", 1, null);
        ackAll();
        pass(Duration.ofHours(9));
        send("b0");
        pass(Duration.ofMinutes(61));
        world.settled(world.subscribe(COMPLETE_ADD, "x", List.of("a")));

        maintain();

        assertThat(world.counted).containsEntry("expired", 2L).containsEntry("unconsumed", 3L);
        assertThat(world.service.names()).isOne();
        send("a0 again");
        assertThat(pop()).containsExactly("a0 again");
        assertThat(last.deliveries().get(0).offset()).isZero();
    }

    @Test
    void aClockJumpExpiresNoName() {
        world.holdClockJumps(Duration.ofDays(1));
        send("a0");
        world.clock.jumpWallTo(world.clock.wallMillis() + Duration.ofDays(730).toMillis());

        maintain();

        assertThat(world.service.names()).isOne();
    }

    @Test
    void aFailedReadSkipsNothingAndRetentionIsReported() throws IOException {
        send("a0", "c0", "a1", "a2", "a3");
        assertThat(pop("x", 1, null)).containsExactly("a0");
        pass(Duration.ofHours(1));
        world.cold = true;
        world.unreadable = true;
        assertThatThrownBy(this::pop).hasMessageContaining("the bucket does not respond");
        world.unreadable = false;
        world.minOffset = 3;
        maintain();
        assertThat(world.settled(new LiteAdmin(world.service).totals())
                        .get(LiteWorld.TOPIC)
                        .groups())
                .singleElement()
                .satisfies(group -> assertThat(group.lag()).isEqualTo(2));
        assertThat(pop()).as("the name is not read again at once").isEmpty();
        pass(Duration.ofSeconds(5));

        List<String> rest = new ArrayList<>(pop());
        ackAll();
        rest.addAll(pop());

        assertThat(rest).containsExactly("a2", "a3");
        assertThat(world.counted)
                .containsEntry("skipped", 2L)
                .containsEntry("expired", 1L)
                .containsEntry("unconsumed", 1L);
        ackAll();
        world.minOffset = 5;
        maintain();
        world.takeSnapshot();
        world.crash(0);
        assertThat(world.service.names()).isZero();
        send("a0 again");
        assertThat(pop()).containsExactly("a0 again");
    }

    @Test
    void aLostIndexFailsTheStartWithARemedy() throws IOException {
        send("a0");
        world.takeSnapshot();
        Files.delete(directory.resolve("lite/lite-0-0"));

        assertThatThrownBy(() -> world.crash(0)).hasMessageContaining("lite-0-0 is missing or truncated; restore it");
    }
}

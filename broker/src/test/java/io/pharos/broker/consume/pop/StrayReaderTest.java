package io.pharos.broker.consume.pop;

import static io.pharos.broker.consume.pop.PopWorld.GROUP;
import static io.pharos.broker.consume.pop.PopWorld.TOPIC;
import static io.pharos.broker.consume.pop.PopWorld.idsOf;
import static io.pharos.broker.consume.pop.PullWorld.LITE_PULL;
import static io.pharos.broker.consume.pop.PullWorld.PUSH;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.client.session.FakeConnection;
import io.pharos.broker.consume.pop.PullWorld.Consumer;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.frame.Reply;
import io.pharos.protocol.internal.group.GetQueueHolders.Held;
import io.pharos.protocol.internal.keys.PopMode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Pops take a queue while an application that pulls restarts. They have an invisible time of 150 s. */
class StrayReaderTest {
    private static final long LONG_POLL_MILLIS = 110_000;
    private static final long INVISIBLE_MILLIS = 150_000;
    private static final GroupQueue QUEUE = new GroupQueue(GROUP, TOPIC, 0);

    private PopWorld world;
    private PullWorld pulls;
    private Holder stray;
    private boolean isOrdered;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        world = new PopWorld(directory, new PopService.Limits(10_000, 100, 100, MemoryBudget.unlimited()));
        pulls = new PullWorld(world);
        stray = new Holder("stray", Holder.Kind.STATELESS, new FakeConnection(1, world.clock));
    }

    @AfterEach
    void close() {
        world.close();
    }

    private void send(int messages) {
        for (int i = 0; i < messages; i++) {
            world.send(0, "tag");
        }
        world.settle();
    }

    private Popped pop(int max) {
        PopMessage request =
                new PopMessage(GROUP, TOPIC, -1, max, INVISIBLE_MILLIS, 0, 0, true, null, null, isOrdered, null);
        CompletableFuture<Popped> popped = world.service.pop(request, 0, stray, () -> true, () -> null);
        world.settle();
        return popped.join();
    }

    /** An instance finishes the first message and stops. Three more messages arrive. */
    private void runAndStop(Consumer old) {
        send(1);
        old.pull(32);
        old.commit(1);
        old.unregister();
        old.crash();
        pulls.pass(2);
        send(3);
    }

    private Consumer startInstance(String type) {
        pulls.pass(1);
        return pulls.join(type);
    }

    @ParameterizedTest
    @EnumSource(names = {"STATELESS", "POLLING", "FORWARDED"})
    void concurrentApplicationGoesOnWhenAStrayReceiverStaysSilent(Holder.Kind kind) {
        stray = new Holder("stray", kind, stray.connection());
        runAndStop(pulls.join(PUSH));
        pop(2);
        Consumer restarted = startInstance(PUSH);
        CompletableFuture<Reply> waiting = restarted.poll(32, LONG_POLL_MILLIS);
        pulls.pass(8);
        assertThat(waiting).isNotDone();
        pulls.pass(2);

        assertThat(waiting).isDone();
        assertThat(restarted.pull(32)).containsExactly(1L, 2L, 3L);
        assertThat(idsOf(pop(32))).isEmpty();
        restarted.commit(4);
        assertThat(pulls.groupOffset()).isEqualTo(4);
        assertThat(world.service.unacknowledged()).isZero();
    }

    @Test
    void receiverThatAcknowledgesOrRenewsKeepsItsMessages() {
        runAndStop(pulls.join(PUSH));
        long popTime = pop(3).popTime();
        CompletableFuture<Reply> waiting = startInstance(PUSH).poll(32, LONG_POLL_MILLIS);
        for (long offset = 1; offset < 3; offset++) {
            pulls.pass(7);
            var unusedAck = world.service.ack(QUEUE, List.of(offset), popTime);
            pulls.pass(7);
            var unused = world.service.changeInvisibleTime(QUEUE, 3, popTime, INVISIBLE_MILLIS, false);
        }
        pulls.pass(7);

        assertThat(waiting).isNotDone();
    }

    @ParameterizedTest
    @ValueSource(strings = {"orderly", "lite pull", "ordered pop", "keys", "pop listener", "late", "never pulled"})
    void silentReceiverKeepsItsMessagesWhereARepeatCouldHarm(String reason) {
        isOrdered = reason.equals("ordered pop");
        if (reason.equals("keys")) {
            world.group = world.group.withAttributes(Map.of(PopMode.MAX_INFLIGHT, "1"));
        } else if (reason.equals("pop listener")) {
            stray = new Holder("stray", Holder.Kind.LISTENER, stray.connection());
        }
        if (reason.equals("never pulled")) {
            send(4);
        } else {
            runAndStop(pulls.join(PUSH));
        }
        pulls.pass(reason.equals("late") ? 610 : 0);
        pop(2);
        String type = reason.equals("lite pull") ? LITE_PULL : PUSH;
        Consumer restarted = startInstance(type);
        for (int second = 0; second < 140; second += 20) {
            restarted.join(type, "CLUSTERING");
            if (reason.equals("orderly")) {
                restarted.lock();
            }
            assertThat(restarted.pull(32)).isEmpty();
            pulls.pass(20);
        }
        pulls.pass(10);

        assertThat(restarted.pull(32)).contains(1L, 2L, 3L);
    }

    @ParameterizedTest
    @ValueSource(strings = {PUSH, LITE_PULL})
    void workerLeavesTheQueueToARestartedApplicationOnceItHoldsNothing(String type) {
        runAndStop(pulls.join(type));
        Popped first = pop(1);
        Consumer restarted = startInstance(type);
        restarted.lock();
        CompletableFuture<Reply> waiting = restarted.poll(32, LONG_POLL_MILLIS);
        Popped second = pop(1);
        world.ack(first);
        pulls.pass(1);
        assertThat(waiting).isNotDone();
        assertThat(world.ack(second)).containsExactly("0/2");

        assertThat(idsOf(pop(1))).isEmpty();
        pulls.pass(1);
        assertThat(waiting).isDone();
        assertThat(idsOf(pop(1))).isEmpty();
        assertThat(restarted.pull(32)).containsExactly(3L);
    }

    @Test
    void instanceGetsBackAQueueThatARebalanceHasTakenFromIt() {
        Consumer old = pulls.join(PUSH);
        old.pull(32);
        pop(1);
        Consumer restarted = startInstance(PUSH);
        restarted.pull(32);
        for (int second = 0; second < 15; second++) {
            old.pull(32);
            pop(1);
            pulls.pass(1);
        }
        runAndStop(old);
        assertThat(world.ack(pop(1))).containsExactly("0/1");
        assertThat(restarted.pull(32)).isEmpty();

        assertThat(idsOf(pop(1))).isEmpty();
        assertThat(restarted.pull(32)).containsExactly(2L, 3L);
    }

    @Test
    void holdersAndWaitingConsumersAreNamed() {
        QueueHandover handover = world.service.handover();
        runAndStop(pulls.join(PUSH));
        pop(2);
        Consumer orderly = startInstance(PUSH);
        orderly.lock();
        var unused = orderly.poll(32, LONG_POLL_MILLIS);
        pulls.pass(15);
        Held popped = new Held(TOPIC, 0, true, List.of("stray"));
        assertThat(handover.holders(GROUP)).containsExactly(popped);
        assertThat(handover.overlaps())
                .containsExactly(new Overlap(QUEUE, popped, List.of("client-101"), OptionalLong.of(1)));

        pulls.reset(1);
        assertThat(orderly.pull(32)).containsExactly(1L, 2L, 3L);
        assertThat(handover.overlaps()).isEmpty();
        pop(1);
        Held pulled = new Held(TOPIC, 0, false, List.of("client-101"));
        assertThat(handover.overlaps())
                .containsExactly(new Overlap(QUEUE, pulled, List.of("stray"), OptionalLong.empty()));
        assertThat(handover.holders("another")).isEmpty();
    }

    @Test
    void oldInstanceTakesNothingFromThePopsOfADeliberateChange() {
        Consumer survivor = pulls.join(PUSH);
        runAndStop(pulls.join(PUSH));
        Popped job = pop(1);
        CompletableFuture<Reply> waiting = survivor.poll(32, LONG_POLL_MILLIS);
        pulls.pass(60);
        world.ack(job);

        assertThat(world.ack(pop(1))).containsExactly("0/2");
        assertThat(waiting).isNotDone();
    }

    @Test
    void pullsThatBeganAfterThePopsGiveNoInstancePriority() {
        send(1);
        world.ack(pop(1));
        pulls.pass(3);
        runAndStop(pulls.join(PUSH));
        world.ack(pop(1));
        var unused = startInstance(PUSH).poll(32, LONG_POLL_MILLIS);

        assertThat(idsOf(pop(1))).hasSize(1);
    }

    @Test
    void instanceThatHasStoppedWhileItWaitedGetsNoQueue() {
        runAndStop(pulls.join(PUSH));
        world.ack(pop(1));
        Consumer failed = startInstance(PUSH);
        var unused = failed.poll(32, LONG_POLL_MILLIS);
        failed.unregister();

        assertThat(idsOf(pop(1))).containsExactly("0/2");
    }
}

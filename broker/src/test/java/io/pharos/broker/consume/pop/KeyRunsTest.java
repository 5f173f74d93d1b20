package io.pharos.broker.consume.pop;

import static io.pharos.broker.consume.pop.PopWorld.TOPIC;
import static io.pharos.broker.consume.pop.PopWorld.idsOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.broker.client.session.FakeConnection;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.protocol.internal.keys.KeyRuns;
import io.pharos.protocol.internal.keys.PopMode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Several messages of one key in a response. {@link PopModelTest} adds faults. */
class KeyRunsTest {
    @TempDir
    Path directory;

    private PopWorld world;

    @BeforeEach
    void start() throws IOException {
        world = new PopWorld(directory, new PopService.Limits(10_000, 100, 100, MemoryBudget.unlimited()));
        world.group = world.group.withAttributes(Map.of(PopMode.MAX_INFLIGHT, "1"));
    }

    @AfterEach
    void close() {
        world.close();
    }

    private List<String> send(int queueId, String key, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> world.send(TOPIC, queueId, Map.of(PopMode.ORDERING_KEY, key)))
                .toList();
    }

    private Popped pop(KeyRuns runs, int max) {
        return world.pop(new Holder("c", Holder.Kind.POLLING, runs, new FakeConnection(1, world.clock)), 1, max, 0)
                .join();
    }

    private Popped pop(int max) {
        return pop(KeyRuns.ALWAYS, max);
    }

    private CompletableFuture<Void> ack(Popped popped, int position) {
        Popped.Delivery message = popped.deliveries().get(position);
        CompletableFuture<Void> result =
                world.service.ack(message.queue(), List.of(message.record().queueOffset()), popped.popTime());
        world.settle();
        return result;
    }

    @ParameterizedTest
    @CsvSource({
        "NEVER,,1",
        "NEVER,4,1",
        "IF_GROUP_ALLOWS,,1",
        "IF_GROUP_ALLOWS,4,4",
        "ALWAYS,,10",
        "ALWAYS,4,4",
        "ALWAYS,1,1"
    })
    void consumerAndGroupDecideTheLength(KeyRuns consumer, String maxRun, int expected) {
        if (maxRun != null) {
            world.group = world.group.withAttributes(Map.of(PopMode.MAX_INFLIGHT, "1", PopMode.MAX_RUN, maxRun));
        }
        List<String> sent = send(0, "hot", 10);

        assertThat(idsOf(pop(consumer, 32))).isEqualTo(sent.subList(0, expected));
    }

    @Test
    void nothingOfAKeyFollowsUntilItsRunHasEnded() {
        List<String> sent = send(0, "hot", 5);
        Popped run = pop(3);
        ack(run, 0).join();
        ack(run, 1).join();

        assertThat(pop(32).deliveries()).isEmpty();
        ack(run, 2).join();
        assertThat(idsOf(pop(32))).isEqualTo(sent.subList(3, 5));
    }

    @Test
    void runsShareTheRoomThatOtherKeysLeave() {
        send(0, "a", 20);
        send(1, "b", 20);
        IntStream.range(0, 4).forEach(i -> send(2, "cold" + i, 1));

        Popped popped = pop(10);

        assertThat(idsOf(popped)).containsExactly("0/0", "0/1", "0/2", "1/0", "1/1", "1/2", "2/0", "2/1", "2/2", "2/3");
        assertThat(popped.runs()).containsExactly(List.of(0, 1, 2), List.of(3, 4, 5));
    }

    @Test
    void runEndsWhereItsKeyChangesTheQueue() {
        List<String> before = send(1, "hot", 2);
        List<String> after = send(0, "hot", 2);

        assertThat(world.ack(pop(32))).isEqualTo(before);
        assertThat(world.ack(pop(32))).isEqualTo(after);
    }

    @Test
    void failureWithdrawsTheLaterMessagesWithoutUsingAnAttempt() {
        List<String> sent = send(0, "hot", 4);
        Popped run = pop(32);
        ack(run, 0).join();
        Popped.Delivery failed = run.deliveries().get(1);
        var unused = world.service.changeInvisibleTime(failed.queue(), 1, run.popTime(), 1_000, false);
        world.pass(1);

        Popped retry = pop(32);
        assertThat(retry.deliveries()).extracting(Popped.Delivery::retries).containsExactly(1);
        assertThat(ack(run, 2)).isCompletedExceptionally();
        assertThat(world.ack(retry)).containsExactly(sent.get(1));
        for (String id : sent.subList(2, 4)) {
            Popped next = pop(32);
            assertThat(next.deliveries()).extracting(Popped.Delivery::retries).containsExactly(0);
            assertThat(world.ack(next)).containsExactly(id);
        }
    }

    @Test
    void consumerThatPassesAFailedMessageGetsTheLaterOnesAgainAfterIt() {
        List<String> sent = send(0, "hot", 3);
        Popped run = pop(32);

        CompletableFuture<Void> second = ack(run, 1);
        world.pass(1);
        assertThatThrownBy(second::join).hasMessageContaining("an earlier message of its key is not acknowledged");
        assertThat(ack(run, 2)).isCompletedExceptionally();

        world.pass(10);
        assertThat(Stream.generate(() -> world.ack(pop(32))).limit(3).flatMap(List::stream))
                .isEqualTo(sent);
    }

    @Test
    void acknowledgementsMayOvertakeEachOtherOnTheirWay() {
        send(0, "hot", 3);
        Popped run = pop(32);

        List<CompletableFuture<Void>> results = List.of(ack(run, 2), ack(run, 1), ack(run, 0));
        world.pass(1);

        assertThat(results).allSatisfy(result -> assertThat(result).isCompleted());
        assertThat(world.service.unacknowledged()).isZero();
    }

    @Test
    void newMasterDeliversALostRunInOrder() throws IOException {
        List<String> sent = send(0, "hot", 4);
        ack(pop(3), 0).join();

        world.crash(0);
        assertThat(pop(32).deliveries()).isEmpty();
        world.pass(11);

        assertThat(Stream.generate(() -> world.ack(pop(32))).limit(3).toList())
                .containsExactly(sent.subList(1, 2), sent.subList(2, 3), sent.subList(3, 4));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void newMasterAcceptsNoAcknowledgementAfterALostOne(boolean hasServedAPop) throws IOException {
        world.group = world.group.withAttributes(Map.of(PopMode.MAX_INFLIGHT, "1", PopMode.MAX_RUN, "10"));
        List<String> sent = send(0, "hot", 4);
        Popped run = pop(32);
        world.crash(0);
        if (hasServedAPop) {
            assertThat(pop(32).deliveries()).isEmpty();
        }

        List<CompletableFuture<Void>> results = List.of(ack(run, 0), ack(run, 2), ack(run, 3));
        world.pass(11);

        assertThat(results)
                .extracting(CompletableFuture::isCompletedExceptionally)
                .containsExactly(false, true, true);
        assertThat(Stream.generate(() -> world.ack(pop(32))).limit(3).flatMap(List::stream))
                .isEqualTo(sent.subList(1, 4));
    }

    @Test
    void failedMessageHoldsUpNoAcknowledgementOfAnotherKey() {
        world.group = world.group.withAttributes(Map.of(PopMode.MAX_INFLIGHT, "1", PopMode.MAX_RUN, "10"));
        send(0, "failing", 1);
        send(0, "other", 1);

        assertThat(ack(pop(32), 1)).isCompleted();
    }

    @Test
    void groupWithoutRetriesGetsNoRuns() {
        world.maxRetries = 0;
        send(0, "hot", 3);

        assertThat(pop(32).deliveries()).hasSize(1);
    }

    @Test
    void messagesWithoutAKeyFormNoRun() {
        IntStream.range(0, 3).forEach(i -> world.send(TOPIC, 0, Map.of()));

        Popped popped = pop(32);

        assertThat(popped.deliveries()).hasSize(3);
        assertThat(popped.runs()).isEmpty();
    }
}

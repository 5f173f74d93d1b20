package io.pharos.broker.consume.pop;

import static io.pharos.broker.consume.pop.PopWorld.GROUP;
import static io.pharos.broker.consume.pop.PopWorld.TOPIC;
import static io.pharos.broker.consume.pop.PopWorld.idsOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.client.session.FakeConnection;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.protocol.broker.PopNotification;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.internal.pop.GetBlockedKeys;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.suite.internal.Soak;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pops of a group with {@code key.max.inflight}. {@link PopModelTest} adds faults. */
@Tag(Tags.SCALED)
class KeyedPopTest {
    /** The limits shrink with the heap, so a sixteenth of the default heap must hold a sixteenth of a million. */
    private static final int SCALE = Soak.count(16, 1);

    private static final int MILLION = 1_000_000 / SCALE;

    @TempDir
    Path directory;

    private PopWorld world;

    private void start(int limit, long heapBytes) throws IOException {
        world = new PopWorld(directory, new PopService.Limits(heapBytes / 120, 100, 100, new MemoryBudget(heapBytes)));
        setLimit(limit);
    }

    private void start(int limit) throws IOException {
        start(limit, (256 << 20) / SCALE);
    }

    private void setLimit(int limit) {
        world.group = world.group.withAttributes(
                limit == 0 ? Map.of() : Map.of(PopMode.MAX_INFLIGHT, Integer.toString(limit)));
    }

    @AfterEach
    void close() {
        world.close();
    }

    private String send(int queueId, String key) {
        return world.send(TOPIC, queueId, Map.of(PopMode.ORDERING_KEY, key));
    }

    private Popped pop(int max) {
        return world.pop("c", 1, max, 0).join();
    }

    private GetBlockedKeys.Answer report(String key) {
        return world.service.keyReports().describe(new GetBlockedKeys(GROUP, TOPIC, key), false);
    }

    @Test
    void seesPastAMillionMessagesOfOneKeyAlsoAfterARestart() throws IOException {
        start(1);
        IntStream.rangeClosed(0, MILLION).forEach(i -> send(0, "deep"));
        String other = send(0, "other");
        assertThat(idsOf(pop(1))).containsExactly("0/0");
        assertThat(world.ack(pop(32))).containsExactly(other);

        world.takeSnapshot();
        world.crash(0);
        String later = send(0, "other");

        assertThat(world.ack(pop(32))).containsExactly(later);
        assertThat(report(null).keys()).singleElement().satisfies(key -> {
            assertThat(key.key()).isEqualTo("deep");
            assertThat(key.waiting()).isEqualTo(MILLION);
        });
        world.service.publishOffsets();
        assertThat(world.offsets.find(GROUP, TOPIC, 0)).hasValue(0);
        assertThat(world.service.acknowledgedAfter(GROUP, TOPIC, 0, 0)).isEqualTo(2);
    }

    @Test
    void onlyOrderPerKeyHoldsTheKeysOfAMove() throws IOException {
        start(1);
        send(0, "moved");
        MessageRecord record = pop(1).deliveries().get(0).record();
        IntPredicate holds =
                limit -> new PendingKeys(new KeyRule(limit, PopMode.ORDERING_KEY, false), List.of(), List.of(), 0)
                        .isHeld(record, (key, queueId, offset) -> true);

        assertThat(holds).accepts(1).rejects(2);
    }

    @Test
    void aMillionKeysAreInFlightAtOnce() throws IOException {
        start(1);
        IntStream.range(0, MILLION).forEach(i -> send(i % 3, "key" + i));
        send(0, "key7");

        int received = 0;
        for (int count = 1; count > 0; received += count) {
            count = pop(1_000).deliveries().size();
        }

        assertThat(received).isEqualTo(MILLION);
    }

    @Test
    void pastTheBoundOtherKeysWaitAndTheReportSaysSo() throws IOException {
        start(100, 600_000);
        IntStream.range(0, 20_000).forEach(i -> send(0, "deep"));
        String other = send(1, "other");
        Popped held = pop(1_000);

        assertThat(pop(32).deliveries()).isEmpty();
        assertThat(report(null).full()).isTrue();

        List<String> received = new ArrayList<>();
        for (; !held.deliveries().isEmpty(); held = pop(1_000)) {
            received.addAll(world.ack(held));
        }
        assertThat(Set.copyOf(received)).hasSize(20_001).hasSameSizeAs(received).contains(other);
        assertThat(report(null).full()).isFalse();
    }

    @Test
    void smallTenantsDoNotWaitForABacklogThatNeverReachesItsLimit() throws IOException {
        start(10_000);
        IntStream.range(0, 20_000).forEach(i -> send(i % 3, "big"));
        Set<String> small = new HashSet<>();
        IntStream.range(0, 200).forEach(i -> small.add(send(i % 3, "small" + i % 20)));

        IntStream.range(0, 15).forEach(i -> world.ack(pop(32)).forEach(small::remove));

        assertThat(small).isEmpty();
    }

    @Test
    void aFailedMessageComesFirstUntilItIsADeadLetter() throws IOException {
        start(1);
        String bad = send(2, "a");
        String next = send(0, "a");
        for (int attempt = 0; attempt <= PopWorld.MAX_RETRIES; attempt++) {
            assertThat(idsOf(pop(32))).containsExactly(bad);
            world.pass(11);
        }

        Popped after = world.pop("c", 1, 32, 5_000).getNow(Popped.NOTHING);

        assertThat(world.deadLetters).containsExactly(bad);
        assertThat(idsOf(after)).containsExactly(next);
        assertThat(after.deliveries().get(0).retries()).isZero();
    }

    @Test
    void aNotificationWaitsUntilAKeyIsFree() throws IOException {
        start(1);
        send(0, "a");
        send(0, "a");
        Popped first = pop(32);
        CompletableFuture<Boolean> notified = world.service.awaitMessages(
                new PopNotification(GROUP, TOPIC, -1, 5_000, 0, false, null),
                Holder.Kind.POLLING,
                new FakeConnection(1, world.clock),
                () -> true,
                () -> null);
        world.settle();
        assertThat(notified).isNotDone();

        world.ack(first);

        assertThat(notified).isCompletedWithValue(true);
    }

    @Test
    void anOrderedGroupKeepsItsOrderThereAndBack() throws IOException {
        start(0);
        world.group = world.group.withOrder(true);
        List.of("a", "a", "", "", "a", "b").forEach(key -> send(0, key));
        assertThat(idsOf(pop(2))).containsExactly("0/0", "0/1");
        world.pass(11);

        setLimit(1);
        assertThat(world.ack(pop(32))).containsExactly("0/0", "0/2", "0/5");

        setLimit(0);
        assertThat(world.ack(pop(32))).containsExactly("0/1");
        assertThat(world.ack(pop(32))).containsExactly("0/3");
        assertThat(world.ack(pop(32))).containsExactly("0/4");
        assertThat(pop(32).deliveries()).isEmpty();
        assertThat(world.service.keyReports().waitingMessages()).isZero();
    }

    @Test
    void aPopThatWasPlannedBeforeAResetDoesNotOvertakeTheReplay() throws IOException {
        start(1);
        IntStream.range(0, 3).forEach(i -> send(0, "a"));
        world.ack(pop(1));

        world.offsets.commit(GROUP, TOPIC, 0, 0, true);
        world.service.restartAt(new GroupQueue(GROUP, TOPIC, 0), 0);

        assertThat(idsOf(pop(32))).containsExactly("0/0");
    }

    @Test
    void aKeyIsFoundWhileNoConsumerRuns() throws IOException {
        start(2);
        List.of("a", "b", "b", "c").forEach(key -> send(1, key));
        assertThat(pop(32).deliveries()).hasSize(4);
        world.crash(0);

        assertThat(report("b").keys()).extracting(GetBlockedKeys.Key::offset).containsExactly(1L);
        assertThat(report(null).keys()).extracting(GetBlockedKeys.Key::key).containsExactly("a", "b", "c");
    }

    @Test
    void messagesWithoutAKeyKeepTheOrderOfTheirQueueInAnOrderedTopic() throws IOException {
        start(1);
        world.isTopicOrdered = true;
        List.of(0, 0, 1).forEach(queueId -> world.send(queueId, "tag"));

        assertThat(world.ack(pop(32))).containsExactly("0/0", "1/0");
        assertThat(world.ack(pop(32))).containsExactly("0/1");
    }
}

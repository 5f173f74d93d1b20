package io.pharos.broker.consume.pop;

import static io.pharos.broker.consume.pop.PopWorld.GROUP;
import static io.pharos.broker.consume.pop.PopWorld.QUEUES;
import static io.pharos.broker.consume.pop.PopWorld.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.broker.client.session.FakeConnection;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.broker.state.offset.PopProgress;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.broker.PopReceipt;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.internal.keys.KeyRuns;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.suite.internal.Soak;
import io.pharos.suite.internal.Tags;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Seeded runs of pops, acknowledgements, failed commits, crashes and clock moves against a model of the promises. */
@Tag(Tags.SCALED)
class PopModelTest {
    private static final PopService.Limits ROOMY =
            new PopService.Limits(1_000_000, 100, 10_000, MemoryBudget.unlimited());
    private static final int STEPS = 4_000;

    @TempDir
    Path directory;

    private PopWorld world;
    private Random random;
    private boolean ordered;

    /** 0 for a group without keys. */
    private int keyLimit;

    /** The wanted messages of each key, in the order of their sends to any queue. */
    private final Map<String, List<String>> byKey = new HashMap<>();

    private final Set<String> wanted = new TreeSet<>();
    private final Set<String> acknowledged = new HashSet<>();

    /** An acknowledgement was sent, whatever became of it. */
    private final Set<String> consumed = new HashSet<>();

    private final Map<String, Holding> holders = new HashMap<>();
    private final List<Holding> receipts = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private int redeliveries;
    private KeyRuns runs = KeyRuns.NEVER;
    private int deliveriesInRuns;

    /** What a consumer was promised. */
    private static final class Holding {
        String id;
        GroupQueue queue;
        long offset;
        long popTime;
        long until;
        int changes;
        boolean hasExpired;

        /** The message before it in its run. */
        Holding previous;
    }

    static LongStream seeds() {
        return Soak.seeds(24, 600);
    }

    static LongStream fewerSeeds() {
        return Soak.seeds(8, 600);
    }

    @AfterEach
    void close() {
        world.close();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void nothingIsLostAndNoMessageHasTwoHolders(long seed) throws IOException {
        world = new PopWorld(directory, ROOMY);
        random = new Random(seed);
        ordered = seed % 3 == 0;
        run();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void keysKeepTheirOrderAndTheirLimit(long seed) throws IOException {
        world = new PopWorld(directory, ROOMY);
        random = new Random(seed);
        keyLimit = seed % 3 == 0 ? 3 : 1;
        world.group = world.group.withAttributes(Map.of(PopMode.MAX_INFLIGHT, Integer.toString(keyLimit)));
        run();
    }

    @ParameterizedTest
    @MethodSource("fewerSeeds")
    void runsKeepTheOrderOfTheirKeys(long seed) throws IOException {
        world = new PopWorld(directory, ROOMY);
        random = new Random(seed);
        keyLimit = 1;
        runs = KeyRuns.ALWAYS;
        world.group = world.group.withAttributes(Map.of(PopMode.MAX_INFLIGHT, "1"));
        run();
        assertThat(deliveriesInRuns).isPositive();
    }

    private void run() throws IOException {
        for (int step = 0; step < STEPS; step++) {
            step();
            noteExpiries();
            checkOffsets();
        }
        drain();

        assertThat(violations).isEmpty();
        assertThat(redeliveries).isPositive();
        assertThat(wanted).allMatch(this::isFinished);
        assertThat(world.service.unacknowledged()).isZero();
        for (int queueId = 0; queueId < QUEUES; queueId++) {
            assertThat(world.offsets.find(GROUP, TOPIC, queueId)).hasValue(world.maxOffset(TOPIC, queueId));
        }
    }

    private void step() throws IOException {
        int dice = random.nextInt(200);
        if (dice < 25) {
            boolean matches = random.nextInt(4) > 0;
            String key = keyLimit == 0 ? "" : "k".repeat(random.nextInt(1 + random.nextInt(12)));
            String id = world.send(
                    TOPIC, random.nextInt(QUEUES), Map.of("TAGS", matches ? "Aa" : "BB", PopMode.ORDERING_KEY, key));
            if (matches) {
                wanted.add(id);
                byKey.computeIfAbsent(key, same -> new ArrayList<>()).add(id);
            }
        } else if (dice < 50) {
            pop(
                    1 + random.nextInt(runs == KeyRuns.NEVER ? 5 : 24),
                    1 + random.nextInt(3_000),
                    random.nextInt(2) * 500L);
        } else if (dice < 80 && !receipts.isEmpty()) {
            ack(receipts.remove(Math.max(0, receipts.size() - 1 - random.nextInt(4))));
        } else if (dice < 90 && !receipts.isEmpty()) {
            change(receipts.get(Math.max(0, receipts.size() - 1 - random.nextInt(6))));
        } else if (dice < 135) {
            world.confirm();
        } else if (dice < 175) {
            world.runTask();
        } else if (dice < 190) {
            world.timer.advance(Duration.ofMillis(random.nextInt(200)));
        } else if (dice < 192) {
            world.clock.jumpWallTo(world.clock.wallMillis() + random.nextInt(4_000) - 2_000);
        } else if (dice < 196) {
            world.failCommit(random.nextBoolean());
        } else if (dice < 198) {
            byte[] replayed = world.newService(world).component().snapshot().encode();
            assertThat(replayed).isEqualTo(world.service.component().snapshot().encode());
            world.takeSnapshot();
        } else {
            world.crash(random.nextInt(3));
        }
    }

    private void pop(int max, long invisibleMillis, long waitMillis) {
        // The two tags have the same hash.
        PopMessage request =
                new PopMessage(GROUP, TOPIC, -1, max, invisibleMillis, waitMillis, 0, true, "TAG", "Aa", ordered, null);
        CompletableFuture<?> unused = world.service
                .pop(
                        request,
                        max % 2 == 0 ? max : 0,
                        new Holder("c", Holder.Kind.POLLING, runs, new FakeConnection(1, world.clock)),
                        () -> true,
                        () -> null)
                .thenAccept(popped -> {
                    Set<String> batch = new HashSet<>();
                    popped.deliveries()
                            .forEach(delivery -> delivered(delivery, popped.popTime(), invisibleMillis, batch));
                    popped.release();
                });
    }

    private void delivered(Popped.Delivery delivery, long popTime, long invisibleMillis, Set<String> batch) {
        Holding holding = new Holding();
        holding.id = PopWorld.idOf(delivery.record());
        holding.queue = delivery.queue();
        holding.offset = delivery.record().queueOffset();
        holding.popTime = popTime;
        holding.until = popTime + invisibleMillis;
        Holding earlier = holders.put(holding.id, holding);
        redeliveries += earlier == null ? 0 : 1;
        check(wanted.contains(holding.id), "does not match the filter", holding);
        check(!acknowledged.contains(holding.id), "delivered after its acknowledgement", holding);
        check(earlier == null || earlier.until <= popTime || isWithdrawn(earlier), "has two holders", holding);
        check(delivery.retries() <= PopWorld.MAX_RETRIES, "retried too often", holding);
        for (long offset = 0; ordered && offset < holding.offset; offset++) {
            String before = holding.queue.queueId() + "/" + offset;
            check(!wanted.contains(before) || isFinished(before) || batch.contains(before), "is out of order", holding);
        }
        byKey.forEach((key, ids) -> {
            List<String> before = ids.subList(0, Math.max(0, ids.indexOf(holding.id)));
            if (delivery.runStart() >= 0) {
                before.stream().filter(batch::contains).forEach(id -> holding.previous = holders.get(id));
            }
            long ahead = before.stream()
                    .filter(id -> !isFinished(id) && !(delivery.runStart() >= 0 && batch.contains(id)))
                    .count();
            check(key.isEmpty() || ahead < keyLimit, "overtakes " + ahead + " messages of its key", holding);
        });
        deliveriesInRuns += holding.previous == null ? 0 : 1;
        batch.add(holding.id);
        receipts.add(holding);
    }

    /** Whether the time of an earlier message of its run has ended before its acknowledgement was confirmed. */
    private static boolean isWithdrawn(Holding holding) {
        return holding.previous != null && (holding.previous.hasExpired || isWithdrawn(holding.previous));
    }

    private void noteExpiries() {
        for (Holding holding : runs == KeyRuns.NEVER ? List.<Holding>of() : holders.values()) {
            holding.hasExpired |= holding.until <= world.clock.wallMillis() && !acknowledged.contains(holding.id);
        }
    }

    private void ack(Holding holding) {
        boolean current = holders.get(holding.id).equals(holding);
        try {
            CompletableFuture<Void> result = world.service.ack(holding.queue, List.of(holding.offset), holding.popTime);
            if (current && !result.isCompletedExceptionally()) {
                consumed.add(holding.id);
            }
            CompletableFuture<?> unused = result.thenRun(() -> acknowledged.add(holding.id));
        } catch (RequestFailed refused) {
            violations.add("ack threw " + refused);
        }
    }

    private void change(Holding holding) {
        long millis = random.nextInt(3_000);
        int change = ++holding.changes;
        holding.until = Math.min(holding.until, world.clock.wallMillis() + millis);
        try {
            CompletableFuture<?> unused = world.service
                    .changeInvisibleTime(holding.queue, holding.offset, holding.popTime, millis, false)
                    .thenAccept(visibleAt -> {
                        check(holders.get(holding.id).equals(holding), "extended by an earlier holder", holding);
                        holding.until = change == holding.changes ? visibleAt : holding.until;
                    });
        } catch (RequestFailed refused) {
            assertThat(refused.code()).isEqualTo(PopCodes.NO_MESSAGE);
        }
    }

    private boolean isFinished(String id) {
        return consumed.contains(id) || world.deadLetters.contains(id);
    }

    /** A pull consumer that took over at the consumer offset would lose nothing. */
    private void checkOffsets() {
        for (int queueId = 0; queueId < QUEUES; queueId++) {
            long committed = world.offsets.find(GROUP, TOPIC, queueId).orElse(0);
            for (long offset = Math.max(0, committed - 8); offset < committed; offset++) {
                String id = queueId + "/" + offset;
                if (wanted.contains(id) && !isFinished(id)) {
                    violations.add("the consumer offset has passed " + id);
                }
            }
        }
    }

    private void drain() {
        world.settle();
        world.clock.jumpWallTo(world.clock.wallMillis() + 100_000);
        for (int round = 0; round < 200; round++) {
            pop(32, 1_000, 0);
            world.settle();
            receipts.forEach(this::ack);
            receipts.clear();
            world.settle();
            world.timer.advance(Duration.ofMillis(500));
        }
    }

    private void check(boolean holds, String otherwise, Holding holding) {
        if (!holds) {
            violations.add(holding.id + " " + otherwise);
        }
    }

    @Test
    void aGroupAtItsLimitGetsOnlyRedeliveriesAndOthersAreServed() throws IOException {
        world = new PopWorld(directory, new PopService.Limits(20, 100, 100, MemoryBudget.unlimited()));
        IntStream.range(0, 30).forEach(i -> world.send(0, "a"));
        assertThat(popNow(GROUP, 10, 0).join().deliveries()).hasSize(10);

        assertThatThrownBy(popNow(GROUP, 10, 0)::join).hasMessageContaining("10 unacknowledged messages");
        assertThat(popNow("other", 3, 0).join().deliveries()).hasSize(3);
        world.timer.advance(Duration.ofSeconds(1));
        assertThat(popNow(GROUP, 32, 0).join().deliveries()).hasSize(10).allMatch(again -> again.retries() == 1);
    }

    @Test
    void groupThatFillsTheLeasesThroughManyTopicsLeavesAReserveForOthers() throws IOException {
        MemoryBudget memory = MemoryBudget.unlimited();
        world = new PopWorld(directory, new PopService.Limits(160, 1_000, 100, memory));
        IntStream.range(0, 160)
                .forEach(n ->
                        assertThat(popNew(GROUP, "t" + n).join().deliveries()).hasSize(1));

        assertThatThrownBy(() -> popNew(GROUP, "further").join()).hasMessageContainingAll(GROUP, "160 in all topics");
        assertThat(memory.limits())
                .flatMap(limit -> limit.warning().stream().toList())
                .containsExactly("is at 100% of its limit of 160 unacknowledged messages, and group[" + GROUP
                        + "] has 160 of them");
        // Of a reserve of 10, a second group gets 8 and leaves the rest.
        IntStream.range(0, 8)
                .forEach(n -> assertThat(popNew("second", "s" + n).join().deliveries())
                        .hasSize(1));
        assertThatThrownBy(() -> popNew("second", "further").join()).hasMessageContaining("group[second]");
        assertThat(popNew("third", "last").join().deliveries()).hasSize(1);
    }

    private CompletableFuture<Popped> popNew(String group, String topic) {
        world.send(topic, 0, "a");
        CompletableFuture<Popped> result = world.service.pop(
                new PopMessage(group, topic, -1, 1, 1_000, 0, 0, true, null, null, false, null),
                0,
                Holder.polling(new FakeConnection(1, world.clock)),
                () -> true,
                () -> null);
        world.settle();
        return result;
    }

    @Test
    void bulkPopShrinksNearTheLimitOnLeases() throws IOException {
        world = new PopWorld(directory, new PopService.Limits(300, 100, 100, MemoryBudget.unlimited()));
        IntStream.range(0, 250).forEach(i -> world.send(0, "a"));

        assertThat(popNow(GROUP, 100, 0).join().deliveries()).hasSize(100);
        assertThat(popNow(GROUP, 100, 0).join().deliveries()).hasSize(32);
    }

    @Test
    void oneGroupCannotTakeAllLongPolls() throws IOException {
        world = new PopWorld(directory, new PopService.Limits(20, 100, 10, MemoryBudget.unlimited()));
        List<CompletableFuture<Popped>> waiting =
                IntStream.range(0, 5).mapToObj(i -> popNow(GROUP, 1, 5_000)).toList();

        assertThatThrownBy(() -> popNow(GROUP, 1, 5_000).join()).hasMessageContaining("too many pops wait");
        assertThat(popNow("other", 1, 5_000)).isNotDone();
        world.timer.advance(Duration.ofMillis(4_900));
        assertThat(waiting).noneMatch(CompletableFuture::isDone);
        world.timer.advance(Duration.ofMillis(200));
        assertThat(waiting).allMatch(poll -> poll.join().deliveries().isEmpty());
        assertThat(world.service.waitingPolls()).isZero();
    }

    private CompletableFuture<Popped> popNow(String group, int max, long waitMillis) {
        CompletableFuture<Popped> result = world.service.pop(
                new PopMessage(
                        group, TOPIC, -1, Math.min(max, 32), 1_000, waitMillis, 0, true, null, null, false, null),
                max > 32 ? max : 0,
                Holder.polling(new FakeConnection(1, world.clock)),
                () -> true,
                () -> null);
        world.settle();
        return result;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rewindHoldsIfOffsetsArePublishedBeforeItIsConfirmed(boolean beforeItsRecord) throws IOException {
        world = new PopWorld(directory, ROOMY);
        IntStream.range(0, 3).forEach(i -> world.send(0, "Aa"));
        pop(3, 1_000, 0);
        world.settle();
        receipts.forEach(this::ack);
        world.settle();

        world.offsets.commit(GROUP, TOPIC, 0, 1, true);
        if (beforeItsRecord) {
            world.service.publishOffsets();
        }
        world.service.offsetCommitted(new GroupQueue(GROUP, TOPIC, 0), 1);
        world.service.publishOffsets();
        world.settle();

        assertThat(popNow(GROUP, 32, 0).join().deliveries())
                .extracting(delivery -> delivery.record().queueOffset())
                .containsExactly(1L, 2L);
    }

    @Test
    void orderedRetryKeepsAnExtensionThatIsNotConfirmedYet() throws IOException {
        world = new PopWorld(directory, ROOMY);
        ordered = true;
        wanted.addAll(List.of(world.send(0, "Aa"), world.send(0, "Aa")));
        pop(2, 1_000, 0);
        world.settle();
        Holding second = receipts.get(1);
        CompletableFuture<Long> extension =
                world.service.changeInvisibleTime(second.queue, second.offset, second.popTime, 5_000, false);
        world.timer.advance(Duration.ofSeconds(1));

        pop(2, 1_000, 10_000);
        world.settle();

        assertThat(extension).isCompletedWithValue(second.popTime + 5_000);
        assertThat(redeliveries).isZero();
        world.timer.advance(Duration.ofMillis(4_100));
        world.settle();
        assertThat(redeliveries).isEqualTo(2);
    }

    @Test
    void nextPopFollowsAResetOfARetryQueue() throws IOException {
        world = new PopWorld(directory, ROOMY);
        world.offsets.popProgress().add(new PopProgress() {
            @Override
            public void offsetsReset(String group, String topic) {
                world.service.offsetsReset(group, topic);
            }
        });
        String retries = PopReceipt.storedTopic(GROUP, TOPIC, 2);
        world.retryQueues.add(new GroupQueue(GROUP, retries, 0));
        assertThat(popNow(GROUP, 32, 0).join().deliveries()).isEmpty();
        world.send(retries, 0, "moved");
        String kept = world.send(retries, 0, "kept");

        world.offsets.reset(GROUP, retries, 0, 1);

        assertThat(popNow(GROUP, 32, 0).join().deliveries())
                .extracting(delivery -> PopWorld.idOf(delivery.record()))
                .containsExactly(kept);
    }
}

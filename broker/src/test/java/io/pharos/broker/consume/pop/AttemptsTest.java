package io.pharos.broker.consume.pop;

import static io.pharos.broker.consume.pop.PopWorld.idsOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.client.session.FakeConnection;
import io.pharos.broker.consume.pop.Holder.Kind;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.PopNotification;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.internal.pop.GetPopConsumers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Only its own failure makes a message a dead letter. */
class AttemptsTest {
    private static final int MESSAGES = 60;

    private PopWorld world;
    private int consumers;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        world = new PopWorld(directory, new PopService.Limits(10_000, 100, 100, MemoryBudget.unlimited()));
        world.maxRetries = 0;
    }

    @AfterEach
    void stop() {
        world.close();
    }

    private Holder newConsumer(Kind kind) {
        return new Holder("c" + ++consumers, kind, new FakeConnection(consumers, world.clock));
    }

    private Popped pop(Holder holder) {
        Popped popped = world.pop(holder, 0, 32, 0).join();
        popped.deliveries()
                .forEach(one -> world.service.delivered(
                        one.queue(), List.of(one), popped.popTime(), GetPopConsumers.holderOf(holder.id())));
        return popped;
    }

    /** A push consumer fetches three responses ahead. A crash loses all that the consumer has. */
    @ParameterizedTest
    @CsvSource({
        "PUSH, 0, plain",
        "PUSH, 2, plain",
        "PUSH, 1, keys",
        "PUSH, 1, ordered",
        "POLLING, 0, plain",
        "POLLING, 2, keys",
        "LISTENER, 0, plain",
        "FORWARDED, 1, plain"
    })
    void onlyTheMessagesThatCrashBecomeDeadLetters(Kind kind, int retries, String mode) {
        world.maxRetries = retries;
        world.group = GroupConfig.decode(
                        UTF_8.encode("{\"groupName\":\"g\",\"consumeMessageOrderly\":" + mode.equals("ordered") + "}"))
                .withAttributes(mode.equals("keys") ? Map.of(PopMode.MAX_INFLIGHT, "1") : Map.of());
        List<String> sent = IntStream.range(0, MESSAGES)
                .mapToObj(i -> world.send(PopWorld.TOPIC, i % 3, Map.of(PopMode.ORDERING_KEY, "k" + i % 12)))
                .toList();
        Set<String> bad = Set.of(sent.get(7), sent.get(41));
        Set<String> processed = new HashSet<>();

        Holder consumer = newConsumer(kind);
        for (int round = 0; round < 1_000 && processed.size() + world.deadLetters.size() < MESSAGES; round++) {
            List<Popped> cache =
                    kind == Kind.PUSH ? List.of(pop(consumer), pop(consumer), pop(consumer)) : List.of(pop(consumer));
            assertThat(cache).flatMap(Popped::deliveries).allMatch(one -> one.retries() <= retries);
            if (cache.stream().flatMap(popped -> idsOf(popped).stream()).anyMatch(bad::contains)) {
                consumer.connection().close();
                consumer = newConsumer(kind);
            } else {
                cache.forEach(popped -> processed.addAll(world.ack(popped)));
            }
            world.pass(cache.get(0).deliveries().isEmpty() ? 11 : 0);
        }

        assertThat(world.deadLetters).isEqualTo(bad);
        assertThat(processed).hasSize(MESSAGES - 2);
    }

    @Test
    void pollingConsumerThatStillRunsFailsAMessageBySilence() {
        List<String> sent = List.of(world.send(0, "a"), world.send(1, "a"));
        pop(newConsumer(Kind.POLLING));
        world.pass(11);

        assertThat(idsOf(pop(newConsumer(Kind.POLLING)))).isEmpty();
        assertThat(world.deadLetters).hasSameElementsAs(sent);
    }

    @ParameterizedTest
    @CsvSource({"LISTENER, false", "LISTENER, true", "ISOLATED, false"})
    void listenerThatFreezesFailsOnlyWhatItHasReported(Kind kind, boolean broadcasts) {
        world.group = world.group.withAttributes(Map.of(PopMode.BROADCAST, Boolean.toString(broadcasts)));
        Holder listener = newConsumer(kind);
        pop(listener);
        List<String> sent =
                IntStream.range(0, 7).mapToObj(i -> world.send(0, "a")).toList();
        Popped held = pop(listener);
        for (Popped.Delivery one : held.deliveries()) {
            long offset = one.record().queueOffset();
            // The first message has failed, and the others are renewed.
            world.service
                    .attempts()
                    .changing(
                            new Attempts.Key(one.queue(), offset), held.popTime(), offset == 0 ? 1_000 : 10_000, false);
        }
        world.pass(11);

        List<String> processed = new ArrayList<>();
        sent.forEach(each -> processed.addAll(world.ack(pop(listener))));

        assertThat(processed).isEqualTo(sent.subList(1, 7));
        assertThat(world.deadLetters).containsExactly(sent.get(0));
    }

    @Test
    void suspectWaitsForThePrefetchedMessagesAndHoldsUpOnlyItsConsumer() {
        String suspect = world.send(0, "a");
        pop(newConsumer(Kind.PUSH));
        world.pass(6);
        Holder next = newConsumer(Kind.PUSH);
        world.send(0, "a");
        Popped prefetched = pop(next);
        world.pass(5);
        String later = world.send(0, "a");

        assertThat(idsOf(pop(next))).isEmpty();
        world.ack(prefetched);
        assertThat(idsOf(pop(next))).containsExactly(suspect);
        assertThat(idsOf(pop(next))).isEmpty();
        assertThat(idsOf(pop(newConsumer(Kind.PUSH)))).containsExactly(later);
    }

    @Test
    void secondBrokerGroupDelaysTheRunThatDecides() {
        world.brokerRank = 1;
        String suspect = world.send(0, "a");
        for (int crashes = 0; crashes < 2; crashes++) {
            assertThat(idsOf(pop(newConsumer(Kind.PUSH)))).containsExactly(suspect);
            world.pass(11);
        }

        CompletableFuture<Popped> waiting = world.pop(newConsumer(Kind.PUSH), 0, 32, 30_000);
        world.pass(9);
        assertThat(waiting).isNotDone();
        world.pass(2);
        assertThat(idsOf(waiting.getNow(Popped.NOTHING))).containsExactly(suspect);
    }

    @Test
    void newMasterSparesThePrefetchOfAPushConsumer() throws IOException {
        String held = world.send(0, "a");
        pop(newConsumer(Kind.PUSH));
        world.crash(0);
        world.pass(11);

        assertThat(idsOf(pop(newConsumer(Kind.PUSH)))).containsExactly(held);
    }

    @ParameterizedTest
    @CsvSource({"true, 1", "false, 0"})
    void popBeforeTheHeartbeatGetsASuspectIfPushConsumersPop(boolean assignsPop, int deliveries) throws IOException {
        world.assignsPop = assignsPop;
        world.send(0, "a");
        assertThat(idsOf(pop(newConsumer(Kind.PUSH)))).hasSize(1);
        world.crash(0);
        world.pass(11);

        Popped popped = pop(Holder.polling(new FakeConnection(++consumers, world.clock)));

        assertThat(idsOf(popped)).hasSize(deliveries);
    }

    @Test
    void invisibleTimeThatEndsInAPauseIsNoFailure() {
        Attempts attempts = new Attempts(world.clock, group -> true, world::brokerRank, 10);
        Attempts.Key key = Attempts.Key.ofLite("g", "t", "name", 0);
        Holder consumer = newConsumer(Kind.POLLING);
        long popTime = world.clock.wallMillis();
        attempts.deliveredLast(key, consumer, popTime, 2_000);
        attempts.sweep();
        world.pass(3);
        attempts.sweep();

        assertThat(attempts.judge(key, popTime, consumer, () -> false)).isEqualTo(Attempts.Verdict.DELIVER);
    }

    @Test
    void consumerThatWaitsForItsNextSuspectIsNotifiedOnlyAtTheNextTick() {
        List.of("a", "b").forEach(tag -> world.send(0, tag));
        pop(newConsumer(Kind.PUSH));
        world.pass(11);
        Holder next = newConsumer(Kind.POLLING);
        assertThat(idsOf(pop(next))).hasSize(1);
        assertThat(idsOf(pop(next))).isEmpty();

        var request = new PopNotification(PopWorld.GROUP, PopWorld.TOPIC, -1, 20_000, 0, false, null);
        CompletableFuture<Boolean> notified =
                world.service.awaitMessages(request, Holder.Kind.POLLING, next.connection(), () -> true, () -> null);
        world.settle();
        assertThat(notified).isNotDone();
        world.pass(1);
        assertThat(notified).isCompletedWithValue(true);
    }
}

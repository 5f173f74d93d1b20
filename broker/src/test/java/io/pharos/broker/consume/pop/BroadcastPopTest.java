package io.pharos.broker.consume.pop;

import static io.pharos.broker.consume.pop.PopWorld.GROUP;
import static io.pharos.broker.consume.pop.PopWorld.TOPIC;
import static io.pharos.broker.consume.pop.PopWorld.idsOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.protocol.broker.PopReceipt;
import io.pharos.protocol.internal.keys.PopMode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Pops of a group with {@code pop.broadcast}. */
class BroadcastPopTest {
    private static final int SILENCE = (int) PopMode.SILENCE.toSeconds();

    @TempDir
    Path directory;

    private PopWorld world;

    @BeforeEach
    void start() throws IOException {
        world = new PopWorld(directory, new PopService.Limits(100_000, 10_000, 10_000, MemoryBudget.unlimited()));
        setBroadcast(true);
    }

    @AfterEach
    void close() {
        world.close();
    }

    private void setBroadcast(boolean on) {
        world.group = world.group.withAttributes(Map.of(PopMode.BROADCAST, Boolean.toString(on)));
    }

    private Popped pop(String client) {
        return world.pop(client, 0, 32, 0).join();
    }

    private void subscribe(String... clients) {
        for (String client : clients) {
            assertThat(pop(client).deliveries()).isEmpty();
        }
    }

    private long offset() {
        world.pass(2);
        return world.offsets.find(GROUP, TOPIC, 0).orElse(-1);
    }

    @Test
    void aThousandClientsEachReceiveEverythingThroughARestart() throws IOException {
        world.send(0, "before");
        List<CompletableFuture<Popped>> waiting = IntStream.range(0, 1_000)
                .mapToObj(i -> world.pop("c" + i, 0, 32, 5_000))
                .toList();
        String first = world.send(0, "a");
        world.settle();
        world.takeSnapshot();
        world.crash(0);
        String second = world.send(1, "a");

        for (int i = 0; i < 1_000; i++) {
            assertThat(world.ack(waiting.get(i).getNow(Popped.NOTHING))).containsExactly(first);
            assertThat(world.ack(pop("c" + i))).containsExactly(second);
        }
        assertThat(offset()).isEqualTo(2);
    }

    @Test
    void clientsThatReturnAfterALostStoreStartAtTheLoss() {
        world.offsets.replicated().storeVerified("1".repeat(16), true);
        String id = world.send(0, "a");

        world.pass(60);
        assertThat(idsOf(pop("returning"))).containsExactly(id);
        world.pass(121);
        subscribe("new");
    }

    @Test
    void eachClientRetriesForItselfAndTheGroupIsWhereTheSlowestIs() {
        subscribe("good", "failing");
        String id = world.send(0, "a");
        assertThat(idsOf(pop("failing"))).containsExactly(id);
        assertThat(world.ack(pop("good"))).containsExactly(id);
        world.pass(11);
        assertThat(offset()).isZero();

        assertThat(pop("good").deliveries()).isEmpty();
        assertThat(world.ack(pop("failing"))).containsExactly(id);
        assertThat(offset()).isEqualTo(1);
    }

    @Test
    void aSilentClientHoldsNothingBackAndSkipsNothingWhenItReturns() throws IOException {
        subscribe("silent");
        String id = world.send(0, "a");
        world.pass(SILENCE - 10);
        world.crash(0);
        world.pass(SILENCE - 10);
        assertThat(offset()).as("a new master waits the whole time").isZero();

        world.pass(12);
        assertThat(offset()).isEqualTo(1);
        assertThat(world.service.keyReports().broadcastInstances()).isZero();

        assertThat(idsOf(world.pop("silent", 2_000L * SILENCE, 32, 0).join())).containsExactly(id);
        assertThat(offset()).isZero();
    }

    @Test
    void aClientThatHoldsAMessageStays() {
        subscribe("slow");
        world.send(0, "a");
        Popped held = pop("slow");
        CompletableFuture<Long> unused =
                world.service.changeInvisibleTime(held.deliveries().get(0).queue(), 0, held.popTime(), 600_000, false);

        world.pass(2 * SILENCE);

        assertThat(world.ack(held)).hasSize(1);
    }

    @Test
    void aClientGoesBackOnceIfItsFirstRequestLackedItsAge() {
        world.send(0, "before");
        world.pass(5);
        String missed = world.send(0, "a");
        world.pass(5);
        assertThat(world.pop("late", 1, 32, 0).join().deliveries()).isEmpty();

        assertThat(world.ack(world.pop("late", 6_000, 32, 0).join())).containsExactly(missed);
        world.pass(1);
        assertThat(world.pop("late", 7_000, 32, 0).join().deliveries()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aResetReachesEveryClient(boolean whileNoneRuns) {
        subscribe("a", "b");
        String id = world.send(0, "a");
        world.ack(pop("a"));
        world.ack(pop("b"));
        world.pass(whileNoneRuns ? SILENCE + 5 : 1);

        world.offsets.reset(GROUP, TOPIC, 0, 0);
        assertThat(offset()).isZero();

        assertThat(world.ack(pop("a"))).containsExactly(id);
        assertThat(world.ack(pop("b"))).containsExactly(id);
        assertThat(offset()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 300})
    void aResetAfterTheClientsHaveStoppedReachesTheirSuccessors(int secondsUntilStart) {
        subscribe("stopped");
        String id = world.send(0, "a");
        world.ack(pop("stopped"));

        world.offsets.reset(GROUP, TOPIC, 0, 0);
        world.pass(secondsUntilStart);

        assertOnlyTheNextClientsReceive(id);
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 300})
    void aDeadLetterResentAfterTheClientsHaveStoppedReachesTheirSuccessors(int secondsUntilStart) {
        subscribe("stopped");
        String retries = PopReceipt.storedTopic(GROUP, TOPIC, 2);
        world.retryQueues.add(new GroupQueue(GROUP, retries, 0));

        String id = world.send(retries, 0, "resent");
        world.pass(secondsUntilStart);

        assertOnlyTheNextClientsReceive(id);
    }

    private void assertOnlyTheNextClientsReceive(String id) {
        assertThat(world.ack(pop("a"))).containsExactly(id);
        world.pass(5);
        assertThat(world.ack(pop("b"))).containsExactly(id);
        world.pass(65);
        subscribe("a", "b", "later");
    }

    @Test
    void turningItOnAndOffLosesNothing() {
        setBroadcast(false);
        subscribe("a");
        String backlog = world.send(0, "a");
        world.pass(5);

        setBroadcast(true);
        assertThat(world.ack(pop("a"))).containsExactly(backlog);
        assertThat(world.ack(pop("b"))).containsExactly(backlog);
        String unfinished = world.send(0, "a");
        world.ack(pop("a"));
        world.pass(1);

        setBroadcast(false);
        assertThat(world.ack(pop("b"))).containsExactly(unfinished);
        assertThat(pop("a").deliveries()).isEmpty();
        assertThat(world.service.keyReports().broadcastInstances()).isZero();
    }

    @Test
    void aResentDeadLetterReachesEveryClient() {
        subscribe("a", "b");
        String retries = PopReceipt.storedTopic(GROUP, TOPIC, 2);
        world.retryQueues.add(new GroupQueue(GROUP, retries, 0));
        String id = world.send(retries, 0, "resent");

        assertThat(world.ack(pop("a"))).containsExactly(id);
        assertThat(world.ack(pop("b"))).containsExactly(id);
        world.pass(1);
        assertThat(world.offsets.find(GROUP, retries, 0)).hasValue(1);
    }

    @Test
    void aPopWithoutAClientIsRefused() {
        assertThatThrownBy(() -> pop("")).hasMessageContaining("does not tell who its client is");
    }
}

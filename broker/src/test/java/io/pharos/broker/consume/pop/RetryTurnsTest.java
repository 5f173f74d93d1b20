package io.pharos.broker.consume.pop;

import static io.pharos.broker.consume.pop.PopWorld.GROUP;
import static io.pharos.broker.consume.pop.PopWorld.TOPIC;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.client.session.FakeConnection;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.message.MessageProperties;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The messages of a retry topic, such as resent dead letters, take their key's turn in an ordered group. */
class RetryTurnsTest {
    private static final String RETRIES = "%RETRY%" + GROUP + "+" + TOPIC;

    private PopWorld world;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        world = new PopWorld(directory, new PopService.Limits(10_000, 100, 100, MemoryBudget.unlimited()));
        world.group = GroupConfig.decode(UTF_8.encode("{\"groupName\":\"g\",\"consumeMessageOrderly\":true}"));
        world.retryQueues.add(new GroupQueue(GROUP, RETRIES, 0));
    }

    @AfterEach
    void close() {
        world.close();
    }

    /** Each character is the key of a message. */
    private void send(String topic, int queueId, String keys) {
        keys.chars().forEach(key -> world.send(topic, queueId, Map.of(PopMode.ORDERING_KEY, Character.toString(key))));
        world.settle();
    }

    private Popped pop(int max) {
        return world.pop("c", 1, max, 0).join();
    }

    /** A key in upper case is from the retry topic. */
    private static List<String> keysOf(Popped popped) {
        return popped.deliveries().stream()
                .map(one -> {
                    String key = MessageProperties.get(one.record().properties(), PopMode.ORDERING_KEY);
                    return one.queue().topic().equals(RETRIES) ? key.toUpperCase(Locale.ROOT) : key;
                })
                .toList();
    }

    @Test
    void resentMessageWaitsForItsKeyAndThenComesFirst() {
        send(TOPIC, 1, "aaa");
        Popped running = pop(1);
        send(RETRIES, 0, "a");
        send(TOPIC, 2, "b");
        assertThat(keysOf(pop(32))).containsExactly("b");

        world.ack(running);
        Popped resent = pop(32);
        assertThat(keysOf(resent)).containsExactly("A");

        CompletableFuture<Popped> waiting = world.pop("c", 1, 32, 5_000);
        world.pass(1);
        assertThat(waiting).isNotDone();
        world.ack(resent);
        assertThat(keysOf(waiting.getNow(Popped.NOTHING))).containsExactly("a", "a");
    }

    @Test
    void failingResentMessageHoldsUpOnlyItsKeysQueueAlsoAfterARestart() throws IOException {
        send(RETRIES, 0, "a");
        pop(1);
        world.crash(0);
        send(TOPIC, 1, "cad");
        send(TOPIC, 2, "b");

        assertThat(world.ack(pop(32))).containsExactlyInAnyOrder("1/0", "2/0");
        world.pass(11);
        assertThat(keysOf(pop(32))).containsExactly("A");
    }

    @Test
    void deliveryThatIsNotConfirmedYetHoldsItsKey() {
        pop(1);
        send(TOPIC, 1, "a");
        send(RETRIES, 0, "a");
        PopMessage request = new PopMessage(GROUP, TOPIC, -1, 1, 10_000, 0, 0, true, null, null, true, null);
        Holder holder = Holder.polling(new FakeConnection(1, world.clock));

        List<CompletableFuture<Popped>> pops = List.of(
                world.service.pop(request, 0, holder, () -> true, () -> null),
                world.service.pop(request, 0, holder, () -> true, () -> null));
        world.settle();

        assertThat(pops).flatMap(popped -> keysOf(popped.join())).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void retriesTakeTheirKeysTurnInAGroupWithKeys(boolean restarts) throws IOException {
        world.group = GroupConfig.of(GROUP).withAttributes(Map.of(PopMode.MAX_INFLIGHT, "1"));
        send(TOPIC, 1, "aa");
        Popped running = pop(32);
        send(RETRIES, 0, "ab");
        send(TOPIC, 1, "ab");
        if (restarts) {
            world.crash(0);
        }
        Popped otherKey = pop(32);
        assertThat(keysOf(otherKey)).containsExactly("B");

        for (String next : List.of("a", "A", "a")) {
            assertThat(keysOf(pop(32))).isEmpty();
            world.ack(running);
            running = pop(32);
            assertThat(keysOf(running)).containsExactly(next);
        }
        world.ack(otherKey);
        assertThat(keysOf(pop(32))).containsExactly("b");
    }

    @Test
    void retriesOfAGroupWithKeysWaitForTheQueuesThatPullsStillHave() {
        world.group = GroupConfig.of(GROUP).withAttributes(Map.of(PopMode.MAX_INFLIGHT, "1"));
        PullWorld pulls = new PullWorld(world);
        PullWorld.Consumer old = pulls.join(PullWorld.PUSH);
        send(TOPIC, 0, "a");
        old.pull(32);
        send(RETRIES, 0, "a");
        send(TOPIC, 1, "b");
        assertThat(keysOf(pop(32))).containsExactly("b");

        old.crash();
        Popped running = pop(32);
        assertThat(keysOf(running)).containsExactly("a");
        world.ack(running);
        assertThat(keysOf(pop(32))).containsExactly("A");
    }

    @ParameterizedTest
    @CsvSource({"1,", "5,", "1, pop.broadcast", "5, key.max.inflight"})
    void noKeyHasTwoHolders(int max, String attribute) {
        world.group = world.group.withAttributes(
                attribute == null ? Map.of() : Map.of(attribute, attribute.startsWith("key") ? "1" : "true"));
        pop(1);
        List.of("abab", "cddc", "eeff").forEach(keys -> send(TOPIC, (keys.charAt(0) - 'a') / 2, keys.repeat(5)));
        send(RETRIES, 0, "acebdf".repeat(5));
        Random random = new Random(max);
        List<Popped> held = new ArrayList<>();
        int processed = 0;

        for (int step = 0; step < 1_000 && processed < 90; step++) {
            held.add(pop(max));
            held.removeIf(popped -> popped.deliveries().isEmpty());
            List<String> keys =
                    held.stream().flatMap(popped -> keysOf(popped).stream()).toList();
            assertThat(keys).noneMatch(key -> key.charAt(0) < 'a' && keys.contains(key.toLowerCase(Locale.ROOT)));
            if (!held.isEmpty() && random.nextBoolean()) {
                processed += world.ack(held.remove(random.nextInt(held.size()))).size();
            }
        }

        assertThat(processed).isEqualTo(90);
    }
}

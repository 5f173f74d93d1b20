package io.pharos.broker.consume.lite;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.broker.AckMessage;
import io.pharos.protocol.broker.ChangeInvisibleTime;
import io.pharos.protocol.broker.LiteGroup;
import io.pharos.protocol.broker.PopCodes;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.internal.lite.LiteSubscription;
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
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Clients subscribe, pop, acknowledge and suspend at random, while commits fail, reads fail and the broker crashes. Each name
 * must keep its order, have one holder, and lose no message.
 */
@Tag(Tags.SCALED)
class LiteModelTest {
    private static final List<String> NAMES = List.of("a", "b", "c", "d");
    private static final List<String> CLIENTS = List.of("x", "y", "z");
    private static final int STEPS = 4_000;

    private final Map<String, Integer> sent = new HashMap<>();
    private final List<Held> held = new ArrayList<>();

    /** For each message, its acknowledgements that were not refused. */
    private final Map<String, Integer> maybeFinished = new HashMap<>();

    private final Set<String> finished = new HashSet<>();
    private final List<Throwable> violations = new ArrayList<>();
    private LiteWorld world;
    private Random random;
    private int deliveries;

    /** A delivery. Its client may rely on it until {@code until}. */
    private static final class Held {
        final AckMessage receipt;
        final String body;
        long until;
        int changes;

        Held(AckMessage receipt, String body, long until) {
            this.receipt = receipt;
            this.body = body;
            this.until = until;
        }
    }

    static LongStream seeds() {
        return Soak.seeds(9, 300);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void eachNameKeepsItsOrderAndHasOneHolder(long seed, @TempDir Path directory) throws IOException {
        random = new Random(seed);
        try (LiteWorld started = new LiteWorld(directory)) {
            world = started;
            world.settings = new LiteGroup(LiteWorld.TOPIC, seed % 3 == 1, false, false, 100, seed % 3 == 2);
            for (int step = 0; step < STEPS; step++) {
                step();
                assertThat(violations).as("step %d", step).isEmpty();
            }
            assertThat(deliveries).isGreaterThan(50);
            consumeTheRest();
            assertThat(violations).isEmpty();
            sent.forEach((name, count) -> IntStream.range(0, count)
                    .mapToObj(number -> name + number)
                    .forEach(body -> assertThat(isFinished(body)).as(body).isTrue()));
            assertThat(world.service.unacknowledged()).isZero();
            assertThat(world.counted).doesNotContainKey("skipped");
        }
    }

    private <T> T any(List<T> items) {
        return items.get(random.nextInt(items.size()));
    }

    private void step() throws IOException {
        int dice = random.nextInt(200);
        if (dice < 70) {
            world.runTask();
        } else if (dice < 115) {
            world.confirm();
        } else if (dice < 130) {
            String name = any(NAMES);
            world.send(name, name + (sent.merge(name, 1, Integer::sum) - 1), random.nextInt(2));
        } else if (dice < 145) {
            pop(any(CLIENTS), 1 + random.nextInt(5), 100 + random.nextInt(3_000), random.nextInt(2) * 500L);
        } else if (dice < 170 && !held.isEmpty()) {
            ack(held.remove(random.nextInt(held.size())));
        } else if (dice < 175 && !held.isEmpty()) {
            extend(any(held));
        } else if (dice < 186) {
            world.clock.advance(Duration.ofMillis(random.nextInt(200)));
            world.service.tick();
        } else if (dice < 191 && !world.settings.wildcard()) {
            LiteSubscription.Action action = random.nextInt(3) > 0
                    ? LiteSubscription.Action.PARTIAL_ADD
                    : any(List.of(LiteSubscription.Action.values()));
            var unused = world.subscribe(action, any(CLIENTS), List.of(any(NAMES), any(NAMES)));
        } else {
            fault(dice);
        }
    }

    private void fault(int dice) throws IOException {
        switch (dice) {
            case 191, 192 -> world.failCommit(random.nextBoolean());
            case 193 -> world.takeSnapshot();
            case 194 -> world.crash(random.nextInt(3));
            case 195 -> world.service.maintain();
            default -> {
                world.cold = random.nextBoolean();
                world.unreadable = random.nextInt(4) == 0;
            }
        }
    }

    private void pop(String client, int max, long invisibleMillis, long waitMillis) {
        Set<String> finishedBefore = Set.copyOf(finished);
        var unused = world.pop(client, max, invisibleMillis, waitMillis, null).thenAccept(popped -> {
            try {
                check(popped, invisibleMillis, finishedBefore);
            } catch (AssertionError violation) {
                violations.add(violation);
            }
        });
    }

    private void check(LitePopped popped, long invisibleMillis, Set<String> finishedBefore) {
        List<Held> earlier = List.copyOf(held);
        Set<String> inBatch = new HashSet<>();
        for (LitePopped.Delivery message : popped.deliveries()) {
            String name = message.name();
            String body = LiteWorld.body(message.record());
            assertThat(body).isEqualTo(name + message.offset());
            assertThat(finishedBefore).doesNotContain(body);
            assertThat(message.retries()).isBetween(0, LiteWorld.MAX_RETRIES);
            assertThat(LongStream.range(0, message.offset())
                            .mapToObj(offset -> name + offset)
                            .filter(before -> !inBatch.contains(before) && !isFinished(before)))
                    .as("overtaken by %s", body)
                    .isEmpty();
            for (Held other : earlier) {
                long otherPopTime = other.receipt.receipt().popTime();
                boolean overlaps = otherPopTime <= popped.popTime()
                        ? other.until > popped.popTime()
                        : popped.popTime() + invisibleMillis > otherPopTime;
                assertThat(name.equals(other.receipt.liteTopic()) && overlaps)
                        .as("%s is delivered while %s is held", body, other.body)
                        .isFalse();
            }
            inBatch.add(body);
            held.add(new Held(LiteWorld.receipt(popped, message), body, popped.popTime() + invisibleMillis));
            deliveries++;
        }
        popped.release();
    }

    private boolean isFinished(String body) {
        return maybeFinished.getOrDefault(body, 0) > 0 || world.deadLetters.contains(body);
    }

    private void ack(Held message) {
        maybeFinished.merge(message.body, 1, Integer::sum);
        var unused = world.service.ack(message.receipt).whenComplete((done, failure) -> {
            if (failure == null) {
                finished.add(message.body);
            } else if (failure.getCause() instanceof RequestFailed refusal && refusal.code() == PopCodes.NO_MESSAGE) {
                maybeFinished.merge(message.body, -1, Integer::sum);
            }
        });
    }

    /** Until the change has succeeded, the client can rely only on the earlier of the two times. */
    private void extend(Held message) {
        long millis = random.nextInt(2_000);
        int change = ++message.changes;
        message.until = Math.min(message.until, world.clock.wallMillis() + millis);
        var unused = world.service
                .changeInvisibleTime(new ChangeInvisibleTime(message.receipt, millis, random.nextBoolean()), -1)
                .thenAccept(visibleAt -> message.until = change == message.changes ? visibleAt : message.until);
    }

    private void consumeTheRest() {
        world.unreadable = false;
        world.settle();
        if (!world.settings.wildcard()) {
            world.settled(world.subscribe(LiteSubscription.Action.PARTIAL_ADD, "last", NAMES));
        }
        for (int round = 0; round < 150; round++) {
            world.clock.advance(Duration.ofSeconds(4));
            world.service.tick();
            pop("last", 32, 1_000, 0);
            world.settle();
            held.forEach(this::ack);
            held.clear();
            world.settle();
        }
    }
}

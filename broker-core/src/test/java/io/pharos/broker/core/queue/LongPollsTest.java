package io.pharos.broker.core.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.broker.core.memory.MemoryBudget;
import io.pharos.protocol.message.Host;
import io.pharos.store.MessageStore;
import io.pharos.store.QueueName;
import io.pharos.store.ReadLimits;
import io.pharos.store.StoreSettings;
import io.pharos.testkit.ManualClock;
import io.pharos.testkit.ManualScheduler;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LongPollsTest {
    private static final QueueName QUEUE = new QueueName("T", 0);

    private final ManualClock clock = new ManualClock();
    private final ManualScheduler timer = new ManualScheduler(clock);
    private final List<String> events = Collections.synchronizedList(new ArrayList<>());
    private final LongPollQuota quota = new LongPollQuota(10, MemoryAccount.unlimited());
    private MessageStore store;
    private LongPolls polls;

    private class Poll implements LongPoll {
        private final String name;
        private final long offset;
        private final boolean shared;
        private final long deadlineNanos =
                clock.monotonicNanos() + Duration.ofSeconds(1).toNanos();

        Poll(String name, long offset, boolean shared) {
            this.name = name;
            this.offset = offset;
            this.shared = shared;
        }

        @Override
        public boolean isWokenBy(long nextOffset, OptionalLong lastTagsCode) {
            return offset < nextOffset;
        }

        @Override
        public boolean isDue(long nowNanos) {
            return nowNanos >= deadlineNanos;
        }

        @Override
        public boolean isShared() {
            return shared;
        }

        @Override
        public void wake() {
            events.add("woke " + name);
        }

        @Override
        public void expire(long nowNanos) {
            events.add("expired " + name);
        }

        @Override
        public void release() {
            events.add("released " + name);
        }
    }

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        store = MessageStore.open(
                StoreSettings.in(directory, Host.parse("127.0.0.1:1")).withSizes(1 << 20, 1_000),
                ReadLimits.DEFAULT,
                1L << 30,
                clock,
                (topic, queueId, next) -> {});
        polls = new LongPolls(new LocalQueues(store), MemoryBudget.unlimited(), clock);
        polls.start(timer);
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void arrivalWakesThePollsBeforeItOnceAndSharedOnesEachTime() {
        polls.add(QUEUE, new Poll("first", 1, false));
        polls.add(QUEUE, new Poll("ahead", 5, false));
        polls.add(QUEUE, new Poll("second", 2, false));
        polls.add(new QueueName("T", LongPolls.ANY_QUEUE), new Poll("pop", 0, true));

        polls.arrived("T", 0, 3);
        polls.arrived("T", 0, 3);
        polls.arrived("T", 1, 9);
        polls.arrived("Other", 0, 9);

        assertThat(events).containsExactly("woke first", "woke second", "woke pop", "woke pop", "woke pop");
    }

    @Test
    void pollExpiresAtItsDeadlineAndTheRestIsReleased() {
        polls.add(QUEUE, new Poll("old", 0, false));
        timer.advance(Duration.ofMillis(900));
        polls.add(QUEUE, new Poll("young", 0, false));
        assertThat(events).isEmpty();

        timer.advance(Duration.ofMillis(200));
        polls.releaseAll();

        assertThat(events).containsExactly("expired old", "released young");
        assertThat(polls.queues()).isEmpty();
    }

    @Test
    void ownerLeavesAsManySlotsAsItHolds() {
        quota.acquire("a", "a", 5);

        assertThat(quota.hasRoomFor("a", "a", 1)).isFalse();
        assertThat(quota.hasRoomFor("b", "b", 5)).isTrue();
    }

    @Test
    void groupWithManyConnectionsLeavesAReserveForOthers() {
        LongPollQuota shared = new LongPollQuota(160, MemoryAccount.unlimited());
        for (int connection = 0; connection < 1_000 && shared.hasRoomFor(connection, "big", 1); connection++) {
            shared.acquire(connection, "big", 1);
        }

        assertThat(shared.holding("big")).isEqualTo("group[big] has 160 of them");
        assertThat(shared.used()).isEqualTo(160);
        assertThat(shared.hasRoomFor("other", "small", 10)).isTrue();
        assertThat(shared.hasRoomFor("other", "small", 11)).isFalse();
    }

    /** The thread that removes a poll may be faster than the one that has just added it. */
    @Test
    void allSlotsAreFreeAgainHoweverSoonPollsAreWoken() throws Exception {
        int rounds = 200_000;
        AtomicInteger woken = new AtomicInteger();
        Thread producer = new Thread(() -> {
            while (woken.get() < rounds) {
                polls.arrived("T", 0, 1);
            }
        });
        producer.start();
        for (int i = 0; i < rounds; i++) {
            quota.acquire("a", "a", 1);
            polls.add(QUEUE, new Poll("", 0, false) {
                @Override
                public void removed() {
                    quota.release("a", "a", 1);
                }

                @Override
                public void wake() {
                    woken.incrementAndGet();
                }
            });
        }
        producer.join();

        assertThat(woken).hasValue(rounds);
        assertThat(quota.hasRoomFor("a", "a", 10)).isTrue();
    }
}

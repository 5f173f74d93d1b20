package io.pharos.broker.client.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.broker.core.memory.MemoryAccount;
import io.pharos.protocol.broker.LockQueues;
import io.pharos.protocol.broker.MessageQueue;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.testkit.ManualClock;
import java.time.Duration;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the per-host limit on locks. {@link ClientsTest} tests lock ownership. */
class QueueLocksTest {
    private static final int QUEUES = 62_500;

    private final ManualClock clock = new ManualClock();
    private final FakeConnection first = new FakeConnection(1, clock);
    private final FakeConnection second = new FakeConnection(2, clock);
    private final QueueLocks locks = new QueueLocks(
            clock,
            name -> name.equals("t")
                    ? new TopicConfig(name, QUEUES, QUEUES, 6, 0, false, "SINGLE_TAG", Map.of())
                    : null,
            false,
            MemoryAccount.unlimited());

    private static LockQueues request(String group, String topic, int from, int to) {
        return new LockQueues(
                false,
                group,
                "a",
                IntStream.range(from, to)
                        .mapToObj(queue -> new MessageQueue(topic, "b", queue))
                        .collect(Collectors.toCollection(TreeSet::new)),
                false);
    }

    @Test
    void onlyExistingQueuesAreLocked() {
        assertThat(locks.lock(request("g", "t", -2, 1), first)).containsExactly(new MessageQueue("t", "b", 0));
        assertThat(locks.lock(request("g", "t", QUEUES, QUEUES + 2), first)).isEmpty();
        assertThat(locks.lock(request("g", "made-up", 0, 100), first)).isEmpty();
        assertThat(locks.size()).isOne();
    }

    @Test
    void oneHostGetsAtMostHalfOfTheLocksAndKeepsThem() {
        assertThat(locks.lock(request("g", "t", 0, QUEUES), first)).hasSize(QUEUES);
        assertThat(locks.lock(request("h", "t", 0, QUEUES), second)).hasSize(QUEUES);

        assertThatThrownBy(() -> locks.lock(request("i", "t", 0, 1), second))
                .isInstanceOf(RequestFailed.class)
                .hasMessageStartingWith(
                        "no queue locked for group[i]: clients on 10.0.0.9 have 125000 of 125000 locks");
        assertThat(locks.lock(request("h", "t", 0, QUEUES), first))
                .as("renewed, over another connection")
                .hasSize(QUEUES);
        clock.advance(Duration.ofSeconds(35));
        locks.orphanAll(second.id());
        assertThat(locks.expireOrphans()).isEmpty();
        assertThat(locks.size()).isEqualTo(2 * QUEUES);

        locks.orphanAll(first.id());
        assertThat(locks.expireOrphans()).containsExactlyInAnyOrder("g", "h");
        assertThat(locks.size()).isZero();
        assertThat(locks.lock(request("i", "t", 0, 1), second)).hasSize(1);
    }
}

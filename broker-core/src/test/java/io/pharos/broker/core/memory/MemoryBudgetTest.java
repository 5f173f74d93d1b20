package io.pharos.broker.core.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class MemoryBudgetTest {
    private static final int MIB = 1 << 20;

    private final MemoryBudget budget = new MemoryBudget(64L * MIB);
    private final MemoryAccount topics = budget.open("topics", MemoryBudget.Kind.STORED, MIB);
    private final MemoryAccount leases = budget.open("leases", MemoryBudget.Kind.STORED, MIB);
    private final MemoryAccount clients = budget.open("clients", MemoryBudget.Kind.TRANSIENT, MIB);

    @Test
    void poolsAndTablesDivideTheHeapAndDoNotTakeFromEachOther() {
        for (MemoryPool.Use use : MemoryPool.Use.values()) {
            MemoryPool pool = budget.reserve(use);
            pool.countBy(pool::capacityBytes);
        }

        long pools = budget.pools().stream().mapToLong(MemoryPool::usedBytes).sum();
        assertThat(pools + budget.capacityBytes()).isEqualTo(budget.heapBytes());
        assertThat(clients.hasRoomFor(36)).isTrue();
    }

    @Test
    void aPoolHasALargestSizeUnlessItsOwnerNeedsMore() {
        MemoryBudget large = new MemoryBudget(4096L * MIB);

        assertThat(large.reserve(MemoryPool.Use.DELAYED_SENDS).capacityBytes()).isEqualTo(64L * MIB);
        assertThat(large.reserve(MemoryPool.Use.GRPC_CALLS, 300L * MIB).capacityBytes())
                .isEqualTo(300L * MIB);
    }

    @Test
    void storedTablesShareTheirPartAndLeaveTheRestToClients() {
        topics.countBy(() -> 20);
        leases.countBy(() -> 7);

        assertThat(leases.hasRoomFor(1)).isTrue();
        assertThat(leases.hasRoomFor(2)).isFalse();
        assertThat(clients.hasRoomFor(9)).isTrue();
        assertThat(clients.hasRoomFor(10)).isFalse();
    }

    @Test
    void fullBudgetLeavesEachTableItsMinimumAndNamesTheLargest() {
        topics.countBy(() -> 40);

        assertThat(leases.hasRoomFor(1)).isTrue();
        assertThat(topics.hasRoomFor(0)).isTrue();
        assertThatThrownBy(() -> leases.require(2, 1, "not leased"))
                .hasMessageContaining("not leased: the broker's memory budget is used up (topics 40 MiB");
    }

    @Test
    void reserveAlsoLiesAboveTheWholeBudget() {
        MemoryBudget full = new MemoryBudget(6_400);
        MemoryAccount heartbeats =
                full.open("heartbeats", MemoryBudget.Kind.TRANSIENT, 1).countBy(() -> 2_000);
        MemoryAccount topics = full.open("topics", MemoryBudget.Kind.STORED, 1).countBy(() -> 1_600);

        for (MemoryAccount account : full.accounts()) {
            assertThat(account.hasRoomFor(1, 1_000)).isFalse();
            assertThat(account.hasRoomFor(100, 0)).isTrue();
            assertThat(account.hasRoomFor(101, 0)).isFalse();
        }
        assertThat(heartbeats.usedBytes() + topics.usedBytes()).isEqualTo(full.capacityBytes());
        assertThat(full.limits())
                .flatMap(limit -> limit.warning().stream().toList())
                .containsExactly(
                        "is at 100% of its limit of 3600 bytes for all tables, and table[heartbeats] has 2000 of them");
    }
}

package io.pharos.broker.core.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TableLimitTest {
    private final OwnerCounts owners = new OwnerCounts();
    private long used;
    private final TableLimit limit = new TableLimit(
            new TableLimit.Description("rows", "rows", "delete some"), () -> 1_600, () -> used, "group", owners);

    private void add(String owner, long count) {
        owners.add(owner, count);
        used += count;
    }

    private long fill(String owner) {
        while (limit.hasRoomFor(owner, 1)) {
            add(owner, 1);
        }
        return owners.usedBy(owner);
    }

    @Test
    void oneOwnerGetsTheWholeCapacityAndEachFurtherOneLeavesRoom() {
        assertThat(fill("first")).isEqualTo(1_600);
        assertThat(fill("second")).isEqualTo(80);
        assertThat(fill("third")).isEqualTo(16);
        assertThatThrownBy(() -> limit.require("first", 1, 1))
                .hasMessageContainingAll("group[first] has 1600", "delete some");
    }

    @Test
    void anyNumberOfOwnersStaysWithinTheReserve() {
        IntStream.range(0, 1_000).forEach(owner -> fill("g" + owner));
        assertThat(used).isEqualTo(1_700);
    }

    @Test
    void warningNamesTheLargestOwnerBeforeTheTableIsFull() {
        add("small", 80);
        add("large", 1_200);
        assertThat(limit.warning()).isEmpty();
        add("small", 80);
        assertThat(limit.warning()).hasValue("is at 85% of its limit of 1600 rows, and group[large] has 1200 of them");
        add("large", -1_200);
        assertThat(owners.names()).containsExactly("small");
    }

    @Test
    void fullBudgetStillServesASmallOwner() {
        MemoryAccount table = new MemoryBudget(6_400)
                .open("rows", MemoryBudget.Kind.STORED, 1)
                .countBy(() -> 2_800);
        assertThat(table.hasRoomFor(1, 2_700)).isFalse();
        assertThat(table.hasRoomFor(1, 100)).isTrue();
        assertThat(table.hasRoomFor(101, 0)).isFalse();
    }
}

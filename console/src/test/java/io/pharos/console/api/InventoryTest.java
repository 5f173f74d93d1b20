package io.pharos.console.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.internal.storage.GetInventory;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class InventoryTest {
    private static final long MINUTE = 60_000;

    private static GetInventory.Answer letters(long nowMinute, long oldestMinute, long newestMinute) {
        return new GetInventory.Answer(
                nowMinute * MINUTE,
                null,
                List.of(new GetInventory.Letters("g", 2, oldestMinute * MINUTE, newestMinute * MINUTE)));
    }

    @Test
    void lettersGrowForTenMinutesByTheClockOfTheirBroker() {
        GetInventory.Answer quiet = letters(100, 80, 90);

        assertThat(new Inventory(List.of(quiet), true).lettersOf("g").growing()).isFalse();
        assertThat(new Inventory(List.of(quiet, letters(20, 5, 11)), true).lettersOf("g"))
                .isEqualTo(new Inventory.Letters(
                        4, Instant.ofEpochMilli(5 * MINUTE), Instant.ofEpochMilli(90 * MINUTE), true));
    }

    @Test
    void whatABrokerHasNotReportedIsUnknownAndNotZero() {
        Inventory partial = new Inventory(List.of(letters(1, 1, 1)), false);

        assertThat(partial.lettersOf("g").pending()).isEqualTo(2);
        assertThat(partial.lettersOf("other")).isNull();
        assertThat(new Inventory(List.of(letters(1, 1, 1)), true).sizeOf("t")).isNull();
    }
}

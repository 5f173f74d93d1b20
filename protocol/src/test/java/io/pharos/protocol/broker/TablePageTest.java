package io.pharos.protocol.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.route.DataVersion;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TablePageTest {
    private static final DataVersion NOW = new DataVersion(0, 5, 2);
    private static final DataVersion BEFORE = new DataVersion(0, 4, 1);

    private static SortedMap<String, Integer> table(int size) {
        SortedMap<String, Integer> table = new TreeMap<>();
        for (int i = 0; i < size; i++) {
            table.put(String.valueOf((char) ('a' + i)), i);
        }
        return table;
    }

    @Test
    void requestWithoutPagingGetsTheWholeTable() {
        assertThat(TablePage.WHOLE.of(table(9), NOW)).isEqualTo(table(9));
    }

    @Test
    void pageStartsAtTheRequestedIndex() {
        assertThat(new TablePage(3, 2, NOW).of(table(9), NOW)).containsOnlyKeys("d", "e");
        assertThat(new TablePage(9, 2, NOW).of(table(9), NOW)).isEmpty();
        assertThat(new TablePage(0, Integer.MAX_VALUE, null).of(table(9), NOW)).hasSize(9);
    }

    @Test
    void changedTableRestartsFromTheBeginning() {
        assertThat(new TablePage(3, 2, BEFORE).of(table(9), NOW)).containsOnlyKeys("a", "b");
        assertThat(new TablePage(3, 2, null).of(table(9), NOW)).containsOnlyKeys("a", "b");
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 1", "7, 2", "7, 3", "7, 6", "8, 3", "12, 4", "26, 5"})
    void apacheClientMissesNoEntry(int size, int pageSize) {
        SortedMap<String, Integer> read = new TreeMap<>();
        DataVersion version = null;
        // The stop condition of 5.5.0 clients.
        do {
            read.putAll(new TablePage(read.size(), pageSize, version).of(table(size), NOW));
            version = NOW;
        } while (read.size() < size - 1);

        assertThat(read).isEqualTo(table(size));
    }
}

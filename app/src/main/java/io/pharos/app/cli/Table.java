package io.pharos.app.cli;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Aligned columns. A null cell is unknown and is shown as {@code -}. */
public final class Table {
    private static final int GAP = 2;

    /** A longer cell does not widen its column. */
    private static final int MAX_WIDTH = 64;

    private final List<List<String>> rows = new ArrayList<>();

    public Table(String... headers) {
        rows.add(List.of(headers));
    }

    /** Adds a row with one cell for each header. */
    public void row(@Nullable Object... cells) {
        rows.add(Arrays.stream(cells).map(Table::text).toList());
    }

    List<String> lines() {
        int[] widths = new int[rows.get(0).size()];
        for (List<String> row : rows) {
            Arrays.setAll(
                    widths,
                    i -> Math.max(widths[i], Math.min(MAX_WIDTH, row.get(i).length())));
        }
        return rows.stream().map(row -> align(row, widths)).toList();
    }

    private static String align(List<String> row, int[] widths) {
        StringBuilder line = new StringBuilder();
        for (int i = 0; i < widths.length; i++) {
            line.append(row.get(i))
                    .append(" ".repeat(GAP + Math.max(0, widths[i] - row.get(i).length())));
        }
        return line.toString().stripTrailing();
    }

    private static String text(@Nullable Object cell) {
        if (cell instanceof Collection<?> items) {
            return items.isEmpty() ? "-" : items.stream().map(String::valueOf).collect(Collectors.joining(","));
        }
        if (cell instanceof Boolean flag) {
            return flag ? "yes" : "no";
        }
        return cell == null ? "-" : cell.toString();
    }
}

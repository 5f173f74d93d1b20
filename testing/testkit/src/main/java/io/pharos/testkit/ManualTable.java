package io.pharos.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * A generated table in the manual.
 *
 * @param page the name of a file in {@code docs/reference}
 * @param after the table is the first one that starts at this line or later
 */
public record ManualTable(String page, String after) {
    private Path file() {
        return Path.of("../docs/reference", page);
    }

    /** The lines of the table, without its header. */
    public List<String> rows() throws IOException {
        return rowsIn(Files.readAllLines(file()));
    }

    private List<String> rowsIn(List<String> lines) {
        int header = lines.indexOf(after);
        if (header < 0) {
            throw new AssertionError(page + " lacks the line " + after);
        }
        while (!lines.get(header).startsWith("|")) {
            header++;
        }
        int end = header + 2;
        while (end < lines.size() && lines.get(end).startsWith("|")) {
            end++;
        }
        return lines.subList(header + 2, end);
    }

    /** Fails unless the table has these rows. With {@code -Dtables.write=true}, it writes them instead. */
    public void check(Collection<String> generated) throws IOException {
        List<String> lines = new ArrayList<>(Files.readAllLines(file()));
        List<String> rows = rowsIn(lines);
        if (Boolean.getBoolean("tables.write")) {
            rows.clear();
            rows.addAll(generated);
            Files.write(file(), lines);
        } else if (!rows.equals(List.copyOf(generated))) {
            throw new AssertionError(page + " is outdated after '" + after
                    + "'; run this test with -Dtables.write=true. Missing rows: "
                    + generated.stream().filter(row -> !rows.contains(row)).toList());
        }
    }
}

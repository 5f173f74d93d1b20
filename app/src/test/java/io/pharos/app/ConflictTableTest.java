package io.pharos.app;

import io.pharos.protocol.internal.options.Conflict;
import io.pharos.testkit.ManualTable;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Generates the manual's table of conflicting options. With {@code -Dtables.write=true}, it writes the table. */
class ConflictTableTest {
    @Test
    void conflictsAreDocumented() throws IOException {
        new ManualTable("consumer-groups.md", "## Options that do not combine")
                .check(Conflict.ALL.stream()
                        .map(row -> "| %s | %s | %s | %s |"
                                .formatted(
                                        row.first().label(),
                                        row.second().label(),
                                        row.second().isWayToConsume() ? "Reported" : "Refused",
                                        Character.toUpperCase(row.remedy().charAt(0))
                                                + row.remedy().substring(1) + "."))
                        .toList());
    }
}

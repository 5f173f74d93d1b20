package io.pharos.app.apply;

import io.pharos.admin.internal.compare.Differences;
import io.pharos.protocol.internal.catalog.kind.CatalogKind;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * One step of a plan.
 *
 * @param broker the group that it changes; {@code all} for the deletion of a topic or a consumer group
 * @param destructive whether it deletes something, or hides messages
 */
record Change(Kind action, FileItem target, String broker, String detail, boolean destructive, Runnable apply) {
    enum Kind {
        CREATE("+"),
        UPDATE("~"),
        DELETE("-");

        private final String symbol;

        Kind(String symbol) {
            this.symbol = symbol;
        }
    }

    /** For JSON output. */
    record View(Kind action, String subject, String broker, String detail) {}

    String subject() {
        return target.type() == CatalogKind.QUOTA
                ? "quota of " + target.name()
                : target.type().describe(target.name());
    }

    View view() {
        return new View(action, subject(), broker, detail);
    }

    String line() {
        return action.symbol + " " + subject() + " on " + broker + (detail.isEmpty() ? "" : ": " + detail);
    }

    /** The settings that differ, such as {@code queues 4 -> 8}. Empty if none does. */
    static String difference(Map<String, Object> before, Map<String, Object> after) {
        Map<String, Map<String, Object>> sides = new LinkedHashMap<>();
        sides.put("file", after);
        sides.put("broker", before);
        return Differences.of(sides).keySet().stream()
                .map(key -> key + " " + (before.isEmpty() ? "" : before.getOrDefault(key, "none") + " -> ")
                        + after.getOrDefault(key, "none"))
                .collect(Collectors.joining(", "));
    }
}

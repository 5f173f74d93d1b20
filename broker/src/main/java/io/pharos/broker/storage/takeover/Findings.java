package io.pharos.broker.storage.takeover;

import io.pharos.protocol.frame.Quoted;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** What a takeover check found, counted by kind and name. */
final class Findings {
    private static final int MAX_NAMES = 20;

    enum Kind {
        COMPACTED_TOPIC("compacted topics", "copy and delete them"),
        STATIC_TOPIC("static topics", "consume and delete them"),
        LITE_TOPIC("lite topics and light queues, by parent", "consume their messages and delete the parents"),
        POP("unacknowledged pop messages", "let their consumers acknowledge them"),
        UNCHECKED("parts that could not be checked", "make sure that nothing is pending there");

        private final String label;
        private final String remedy;

        Kind(String label, String remedy) {
            this.label = label;
            this.remedy = remedy;
        }
    }

    private final Map<Kind, SortedMap<String, Integer>> counts = new EnumMap<>(Kind.class);

    void add(Kind kind, String name) {
        counts.computeIfAbsent(kind, first -> new TreeMap<>()).merge(name, 1, Integer::sum);
    }

    /** One phrase for each kind: count, names and remedy. */
    List<String> describe() {
        List<String> phrases = new ArrayList<>();
        counts.forEach((kind, names) -> {
            int total = names.values().stream().mapToInt(Integer::intValue).sum();
            String shown = names.keySet().stream()
                    .limit(MAX_NAMES)
                    .map(Quoted::bounded)
                    .collect(Collectors.joining(", "));
            String more = names.size() > MAX_NAMES ? " and " + (names.size() - MAX_NAMES) + " more" : "";
            phrases.add(kind.label + ": " + total + " [" + shown + more + "], " + kind.remedy);
        });
        return phrases;
    }
}

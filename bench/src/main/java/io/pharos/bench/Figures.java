package io.pharos.bench;

import com.google.common.math.Quantiles;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** The values of all rounds of a benchmark, by figure and server. */
final class Figures {
    private final Map<String, Map<Server.Kind, List<Double>>> values = new TreeMap<>();

    void add(Server.Kind kind, String name, double value) {
        values.computeIfAbsent(name, first -> new HashMap<>())
                .computeIfAbsent(kind, first -> new ArrayList<>())
                .add(value);
    }

    void add(Server.Kind kind, Map<String, Double> round) {
        round.forEach((name, value) -> add(kind, name, value));
    }

    /** A Markdown table. */
    String table() {
        StringBuilder table = new StringBuilder("| Figure | Apache | Pharos |\n|---|---:|---:|");
        values.forEach((name, servers) -> table.append("\n| " + name + " | "
                + summary(servers.getOrDefault(Server.Kind.ORIGINAL, List.of())) + " | "
                + summary(servers.getOrDefault(Server.Kind.PHAROS, List.of())) + " |"));
        return table.toString();
    }

    /** The median, and the range if there are several rounds. */
    static String summary(List<Double> rounds) {
        if (rounds.isEmpty()) {
            return "";
        }
        String range = " (" + number(Collections.min(rounds)) + " to " + number(Collections.max(rounds)) + ")";
        return number(median(rounds)) + (rounds.size() == 1 ? "" : range);
    }

    static double median(List<Double> rounds) {
        return Quantiles.median().compute(rounds);
    }

    static String number(double value) {
        return String.format(Locale.ROOT, value < 100 ? "%.2f" : "%,.0f", value);
    }
}

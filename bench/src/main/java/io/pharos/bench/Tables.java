package io.pharos.bench;

import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;

/** Measured values as Markdown. */
final class Tables {
    private Tables() {}

    /** Writes the median of every metric of a workload, by size and server. */
    static void details(StringBuilder text, Results results, String workload) {
        List<String> metrics = results.metrics(workload);
        text.append("\n### ").append(workload).append("\n\n| size | server |");
        metrics.forEach(metric -> text.append(' ').append(metric).append(" |"));
        text.append("\n|---|---|").append("---:|".repeat(metrics.size())).append('\n');
        for (String size : results.sizes(workload)) {
            for (Server.Kind server : Server.Kind.values()) {
                if (results.median(workload, size, server, metrics.get(0)).isEmpty()) {
                    continue;
                }
                text.append("| ").append(size).append(" | ");
                text.append(server.name().toLowerCase(Locale.ROOT)).append(" |");
                for (String metric : metrics) {
                    OptionalDouble value = results.median(workload, size, server, metric);
                    text.append(' ').append(value.isEmpty() ? "" : number(value.getAsDouble()));
                    text.append(" |");
                }
                text.append('\n');
            }
        }
    }

    /** Formats a number with only its meaningful digits. */
    static String number(double value) {
        double magnitude = Math.abs(value);
        String format = magnitude >= 100 || value == Math.rint(value) ? "%,.0f" : magnitude >= 10 ? "%.1f" : "%.2f";
        return String.format(Locale.ROOT, format, value);
    }
}

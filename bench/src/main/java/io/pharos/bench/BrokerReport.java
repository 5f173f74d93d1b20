package io.pharos.bench;

import java.util.List;
import java.util.OptionalDouble;

/** Writes the broker results as Markdown: first the targets, then every metric of every workload. */
final class BrokerReport {
    private static final String SIZE = "-";

    private static final List<Ratio> RATIOS = List.of(
            new Ratio("send-1x1", Measured.MESSAGE_CPU, 0.5),
            new Ratio("send-16x8", Measured.MESSAGE_CPU, 0.5),
            Ratio.atLeast("send-16x8", Measured.MESSAGE_RATE, 1.5),
            new Ratio("batch-16x8", Measured.MESSAGE_CPU, 0.6),
            Ratio.atLeast("sync-16x8", Measured.MESSAGE_RATE, 1.5),
            new Ratio("sync-16x8", Measured.P99, 0.5),
            new Ratio("pull-4", Measured.MESSAGE_CPU, 0.6),
            new Ratio("deliver-1000", Measured.MESSAGE_CPU, 0.4),
            new Ratio("deliver-1000", Measured.P99, 0.5),
            new Ratio("deliver-5000", Measured.MESSAGE_CPU, 0.4),
            new Ratio("deliver-5000", Measured.P99, 0.5),
            new Ratio("groups-heartbeat", Measured.MESSAGE_CPU, 0.3),
            new Ratio("groups-join", Measured.ALL_TOLD, 0.5),
            new Ratio("crash", Measured.START_WALL, 1.0 / 3));

    private static final List<Limit> LIMITS = List.of(
            new Limit("sync-16x8", Measured.WRITTEN, 3),
            new Limit("groups-join", Measured.NOTICE_RATE, 1),
            new Limit("groups-join", Measured.UNTOLD, 0),
            new Limit("groups-leave", Measured.MEDIAN, 20_000),
            new Limit("groups-leave", Measured.MISSING, 0),
            new Limit("idle", Measured.CORE_SHARE, 1));

    private static final List<String> WORKLOADS = List.of(
            "send-1x1",
            "send-16x8",
            "batch-16x8",
            "sync-16x8",
            "pull-4",
            "deliver-1000",
            "deliver-5000",
            "groups-heartbeat",
            "groups-join",
            "groups-leave",
            "crash",
            "start",
            "idle");

    private final Results results;

    /**
     * A target for Pharos relative to Apache RocketMQ.
     *
     * @param bound the bound for Pharos's value divided by Apache RocketMQ's
     * @param isMinimum whether the bound is a minimum instead of a maximum
     */
    private record Ratio(String workload, String metric, double bound, boolean isMinimum) {
        Ratio(String workload, String metric, double max) {
            this(workload, metric, max, false);
        }

        static Ratio atLeast(String workload, String metric, double min) {
            return new Ratio(workload, metric, min, true);
        }

        boolean isReached(double share) {
            return isMinimum ? share >= bound : share <= bound;
        }
    }

    /** An absolute upper limit for a metric of Pharos. */
    private record Limit(String workload, String metric, double max) {}

    BrokerReport(Results results) {
        this.results = results;
    }

    String markdown() {
        StringBuilder text = new StringBuilder();
        text.append("### Wanted and measured\n\n");
        text.append("Medians of the rounds; in brackets the distance of the largest round from the smallest, as a"
                + " share.\n\n");
        text.append("| Workload | Metric | Apache | Pharos | Pharos / Apache | Target | Met |\n");
        text.append("|---|---|---:|---:|---:|---:|---|\n");
        RATIOS.forEach(ratio -> ratio(text, ratio));
        LIMITS.forEach(limit -> limit(text, limit));
        for (String workload : WORKLOADS) {
            if (!results.sizes(workload).isEmpty()) {
                Tables.details(text, results, workload);
            }
        }
        return text.toString();
    }

    private void ratio(StringBuilder text, Ratio ratio) {
        OptionalDouble apache = median(ratio.workload, Server.Kind.ORIGINAL, ratio.metric);
        OptionalDouble pharos = median(ratio.workload, Server.Kind.PHAROS, ratio.metric);
        if (apache.isEmpty() || pharos.isEmpty()) {
            return;
        }
        double share = pharos.getAsDouble() / apache.getAsDouble();
        String wanted = (ratio.isMinimum ? "at least " : "at most ") + Tables.number(ratio.bound) + " x";
        row(text, ratio.workload, ratio.metric, Tables.number(share), wanted, ratio.isReached(share));
    }

    private void limit(StringBuilder text, Limit limit) {
        OptionalDouble pharos = median(limit.workload, Server.Kind.PHAROS, limit.metric);
        if (pharos.isPresent()) {
            String wanted = "at most " + Tables.number(limit.max);
            row(text, limit.workload, limit.metric, "", wanted, pharos.getAsDouble() <= limit.max);
        }
    }

    private void row(StringBuilder text, String workload, String metric, String share, String wanted, boolean reached) {
        text.append("| %s | %s | %s | %s | %s | %s | %s |%n"
                .formatted(
                        workload,
                        metric,
                        cell(workload, Server.Kind.ORIGINAL, metric),
                        cell(workload, Server.Kind.PHAROS, metric),
                        share,
                        wanted,
                        reached ? "yes" : "**no**"));
    }

    private String cell(String workload, Server.Kind server, String metric) {
        OptionalDouble median = median(workload, server, metric);
        if (median.isEmpty()) {
            return "";
        }
        double value = median.getAsDouble();
        String spread = value == 0 ? "" : " (" + Tables.number(results.spread(workload, SIZE, server, metric)) + ")";
        return Tables.number(value) + spread;
    }

    private OptionalDouble median(String workload, Server.Kind server, String metric) {
        return results.median(workload, SIZE, server, metric);
    }
}

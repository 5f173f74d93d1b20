package io.pharos.bench;

import java.util.List;
import java.util.OptionalDouble;

/** Writes what brokers were measured at as Markdown: first what is wanted, then every metric of every work. */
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

    private static final List<String> WORKS = List.of(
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
     * What Pharos must do better than the original.
     *
     * @param bound of the share that Pharos has of the original's value
     * @param more whether it must have at least that, not at most
     */
    private record Ratio(String work, String metric, double bound, boolean more) {
        Ratio(String work, String metric, double most) {
            this(work, metric, most, false);
        }

        static Ratio atLeast(String work, String metric, double least) {
            return new Ratio(work, metric, least, true);
        }

        boolean isReached(double share) {
            return more ? share >= bound : share <= bound;
        }
    }

    /** What a metric of Pharos must not exceed, whatever the original does. */
    private record Limit(String work, String metric, double most) {}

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
        for (String work : WORKS) {
            if (!results.sizes(work).isEmpty()) {
                Tables.details(text, results, work);
            }
        }
        return text.toString();
    }

    private void ratio(StringBuilder text, Ratio ratio) {
        OptionalDouble original = median(ratio.work, Server.Kind.ORIGINAL, ratio.metric);
        OptionalDouble pharos = median(ratio.work, Server.Kind.PHAROS, ratio.metric);
        if (original.isEmpty() || pharos.isEmpty()) {
            return;
        }
        double share = pharos.getAsDouble() / original.getAsDouble();
        String wanted = (ratio.more ? "at least " : "at most ") + Tables.number(ratio.bound) + " x";
        row(text, ratio.work, ratio.metric, Tables.number(share), wanted, ratio.isReached(share));
    }

    private void limit(StringBuilder text, Limit limit) {
        OptionalDouble pharos = median(limit.work, Server.Kind.PHAROS, limit.metric);
        if (pharos.isPresent()) {
            String wanted = "at most " + Tables.number(limit.most);
            row(text, limit.work, limit.metric, "", wanted, pharos.getAsDouble() <= limit.most);
        }
    }

    private void row(StringBuilder text, String work, String metric, String share, String wanted, boolean reached) {
        text.append("| %s | %s | %s | %s | %s | %s | %s |%n"
                .formatted(
                        work,
                        metric,
                        cell(work, Server.Kind.ORIGINAL, metric),
                        cell(work, Server.Kind.PHAROS, metric),
                        share,
                        wanted,
                        reached ? "yes" : "**no**"));
    }

    private String cell(String work, Server.Kind server, String metric) {
        OptionalDouble median = median(work, server, metric);
        if (median.isEmpty()) {
            return "";
        }
        double value = median.getAsDouble();
        String spread = value == 0 ? "" : " (" + Tables.number(results.spread(work, SIZE, server, metric)) + ")";
        return Tables.number(value) + spread;
    }

    private OptionalDouble median(String work, Server.Kind server, String metric) {
        return results.median(work, SIZE, server, metric);
    }
}

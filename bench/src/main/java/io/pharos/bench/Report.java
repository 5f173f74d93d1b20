package io.pharos.bench;

import java.util.List;
import java.util.OptionalDouble;

/** Writes the results as Markdown: first the targets, then every metric of every workload. */
final class Report {
    private static final List<Target> TARGETS = List.of(
            new Target("route-8x32", "", Measured.CPU, 5),
            new Target("route-scaling", "", Measured.CPU, 5),
            new Target("route-64x1", "", Measured.CPU, 3),
            new Target("register-same-bytes", "10x100", Measured.CPU, 5),
            new Target("register-same-topics", "10x100", Measured.CPU, 5),
            new Target("register-deflated", "10x100", Measured.CPU, 5),
            new Target("register-same-bytes", "16x2000", Measured.CPU, 10),
            new Target("register-same-topics", "16x2000", Measured.CPU, 10),
            new Target("register-deflated", "16x2000", Measured.CPU, 50),
            new Target("register-same-bytes", "32x10000", Measured.CPU, 10),
            new Target("register-same-topics", "32x10000", Measured.CPU, 10),
            new Target("register-deflated", "32x10000", Measured.CPU, 200),
            new Target("register-one-changed", "32x10000", Measured.CPU, 2),
            new Target("heartbeat", "", Measured.CPU, 5),
            new Target("storm", "32x10000", Measured.P99, 20),
            new Target("memory", "32x10000", Measured.RESIDENT, 3),
            new Target("memory", "32x10000", Measured.RESIDENT_LATER, 3),
            new Target("start", "-", Measured.START_WALL, 3),
            new Target("start", "-", Measured.START_CPU, 3),
            new Target("idle", "-", Measured.ACCEPT_BYTES, 1),
            new Target("idle", "-", Measured.ACCEPT_CPU, 3));

    /** Targets for features that Apache RocketMQ does not have. */
    private static final List<Limit> LIMITS = List.of(
            new Limit("watch", Measured.P99, 100_000),
            new Limit("watch", Measured.CPU, 20),
            new Limit("probe", Measured.CORE_SHARE, 0.5));

    private static final List<String> WORKLOADS = List.of(
            "route-8x32",
            "route-64x1",
            "route-scaling",
            "poll-8x32",
            "echo-64x1",
            "register-same-bytes",
            "register-same-topics",
            "register-deflated",
            "register-one-changed",
            "heartbeat",
            "echo-per-broker",
            "storm",
            "watch",
            "probe",
            "probe-off",
            "paired-with",
            "paired-without",
            "memory",
            "start",
            "idle");

    private final Results results;

    /** @param size empty for every size that was measured */
    private record Target(String workload, String size, String metric, int divisor) {}

    /** An upper limit for a metric of Pharos, at every measured size. */
    private record Limit(String workload, String metric, double max) {}

    Report(Results results) {
        this.results = results;
    }

    String markdown() {
        StringBuilder text = new StringBuilder();
        targets(text);
        limits(text);
        for (String workload : WORKLOADS) {
            if (!results.sizes(workload).isEmpty()) {
                Tables.details(text, results, workload);
            }
        }
        return text.toString();
    }

    private void targets(StringBuilder text) {
        text.append("### Targets\n\n");
        text.append("| Workload | Size | Metric | Apache | Pharos | Apache / Pharos | Target (min) | Met |\n");
        text.append("|---|---|---|---:|---:|---:|---:|---|\n");
        for (Target target : TARGETS) {
            List<String> sizes = target.size.isEmpty() ? results.sizes(target.workload) : List.of(target.size);
            for (String size : sizes) {
                OptionalDouble apache = median(target, size, Server.Kind.ORIGINAL);
                OptionalDouble pharos = median(target, size, Server.Kind.PHAROS);
                if (apache.isEmpty() || pharos.isEmpty()) {
                    continue;
                }
                double ratio = apache.getAsDouble() / pharos.getAsDouble();
                text.append("| %s | %s | %s | %s | %s | %s | %d | %s |%n"
                        .formatted(
                                target.workload,
                                size,
                                target.metric,
                                Tables.number(apache.getAsDouble()),
                                Tables.number(pharos.getAsDouble()),
                                Tables.number(ratio),
                                target.divisor,
                                ratio >= target.divisor ? "yes" : "**no**"));
            }
        }
    }

    private void limits(StringBuilder text) {
        text.append("\n### Targets for Pharos only\n\n");
        text.append("| Workload | Size | Metric | Pharos | Target (max) | Met |\n|---|---|---|---:|---:|---|\n");
        for (Limit limit : LIMITS) {
            for (String size : results.sizes(limit.workload)) {
                results.median(limit.workload, size, Server.Kind.PHAROS, limit.metric)
                        .ifPresent(value -> limit(text, limit.workload, size, limit.metric, value, limit.max));
            }
        }
        for (String size : results.sizes("poll-8x32")) {
            OptionalDouble poll = results.median("poll-8x32", size, Server.Kind.PHAROS, Measured.CPU);
            OptionalDouble full = results.median("route-8x32", size, Server.Kind.PHAROS, Measured.CPU);
            if (poll.isPresent() && full.isPresent()) {
                double share = poll.getAsDouble() / full.getAsDouble();
                limit(text, "poll-8x32", size, "of the CPU of route-8x32", share, 0.5);
            }
        }
        for (String size : results.sizes("paired-with")) {
            OptionalDouble with = results.median("paired-with", size, Server.Kind.PHAROS, Measured.CPU);
            OptionalDouble without = results.median("paired-without", size, Server.Kind.PHAROS, Measured.CPU);
            if (with.isPresent() && without.isPresent()) {
                double spread = results.spread("paired-without", size, Server.Kind.PHAROS, Measured.CPU);
                double ratio = with.getAsDouble() / without.getAsDouble();
                // Too low is as wrong as too high: it means that the servers differ in more than the enabled features.
                text.append("| paired-with | %s | of the CPU of paired-without | %s | 1 +- %s | %s |%n"
                        .formatted(
                                size,
                                Tables.number(ratio),
                                Tables.number(spread),
                                Math.abs(ratio - 1) <= spread ? "yes" : "**not shown**"));
            }
        }
    }

    private static void limit(
            StringBuilder text, String workload, String size, String metric, double value, double max) {
        text.append("| %s | %s | %s | %s | %s | %s |%n"
                .formatted(
                        workload,
                        size,
                        metric,
                        Tables.number(value),
                        Tables.number(max),
                        value <= max ? "yes" : "**no**"));
    }

    private OptionalDouble median(Target target, String size, Server.Kind server) {
        return results.median(target.workload, size, server, target.metric);
    }
}

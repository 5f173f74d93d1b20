package io.pharos.interop.deploy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the shipped rules and dashboard. */
final class Monitoring {
    static final Path RULES = Path.of("../../dist/src/archive/monitoring/alerts.yml");

    private static final Pattern METRIC = Pattern.compile("\\b(pharos|rocketmq)_\\w+");

    private Monitoring() {}

    static List<Node> rules() throws IOException {
        return Node.parse(Files.readString(RULES)).get(0).list("groups.0.rules");
    }

    static List<String> dashboardQueries() throws IOException {
        return Node.parse(Files.readString(RULES.resolveSibling("dashboard.json"))).get(0).list("panels").stream()
                .flatMap(panel -> panel.list("targets").stream())
                .map(target -> target.text("expr"))
                .toList();
    }

    /** The metrics that the rules and the dashboard read. A histogram's series count as the histogram. */
    static List<String> metrics() throws IOException {
        return Stream.concat(rules().stream().map(rule -> rule.text("expr")), dashboardQueries().stream())
                .flatMap(query -> METRIC.matcher(query).results().map(MatchResult::group))
                .map(name -> name.replaceFirst("_(bucket|count)$", ""))
                .distinct()
                .toList();
    }
}

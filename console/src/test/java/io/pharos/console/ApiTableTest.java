package io.pharos.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.testkit.ManualTable;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Generates the table in {@code console-api.md} from a running console: a row for each route, with every field that the route
 * names when it refuses an unknown one. The explanations in a row are written by hand, and are kept.
 */
class ApiTableTest {
    private static final Pattern PATH_PARAMETER = Pattern.compile("\\{(\\w)\\w*}");
    private static final Pattern KNOWN_FIELDS = Pattern.compile("this request takes \\[([^]]+)]");

    private final ManualTable table = new ManualTable("console-api.md", "## Requests");

    @Test
    void everyRouteIsListedWithItsFields(@TempDir Path directory) throws Exception {
        Map<String, String> written =
                table.rows().stream().collect(Collectors.toMap(row -> row.split("`", -1)[1], row -> row));
        List<String> rows = new ArrayList<>();
        try (ConsoleFixture cluster = new ConsoleFixture(directory)) {
            Console console = cluster.startConsole();
            ApiClient api = new ApiClient(console);
            assertThat(fieldsOf(api, "POST /topics")).contains("name");
            for (String route : routesOf(console)) {
                rows.add(row(route, fieldsOf(api, route), written.getOrDefault(route, "||||")));
            }
        }

        table.check(rows);
        assertThat(rows).as("each row describes its response").noneMatch(row -> row.endsWith("|  |"));
    }

    private static List<String> routesOf(Console console) {
        return console.routes().stream()
                .filter(route -> route.contains(" /api/"))
                .map(route -> PATH_PARAMETER
                        .matcher(route.replace("/api", ""))
                        .replaceAll(name -> name.group(1).toUpperCase(Locale.ROOT)))
                .sorted(Comparator.comparing(ApiTableTest::pathOf).thenComparing(Comparator.naturalOrder()))
                .toList();
    }

    private static String pathOf(String route) {
        return route.substring(route.indexOf('/'));
    }

    private static List<String> fieldsOf(ApiClient api, String route) throws Exception {
        String method = route.substring(0, route.indexOf(' '));
        boolean isGet = method.equals("GET");
        Matcher known = KNOWN_FIELDS.matcher(api.send(
                        method,
                        "/api" + pathOf(route) + (isGet ? "?unknown=1" : ""),
                        isGet ? "" : "{\"unknown\":1}",
                        "X-Requested-With",
                        "test")
                .body());
        return known.find() ? List.of(known.group(1).split(", ", -1)) : List.of();
    }

    private static String row(String route, List<String> fields, String written) {
        String[] cells = written.split("\\|", -1);
        Stream<String> missing =
                fields.stream().map(field -> "`" + field + "`").filter(field -> !cells[2].contains(field));
        String all = Stream.concat(Stream.of(cells[2].strip()), missing)
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining(", "));
        return "| `" + route + "` | " + all + " | " + cells[3].strip() + " |";
    }
}

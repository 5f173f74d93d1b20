package io.pharos.bench.results;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The figures of one benchmark. They are stored as tab-separated lines. Not thread-safe. */
public final class Results {
    private final Map<List<String>, Figure> figures = new LinkedHashMap<>();

    /** A missing file has no figures. */
    public static Results read(Path file) throws IOException {
        Results results = new Results();
        if (Files.exists(file)) {
            Files.readAllLines(file).stream().skip(1).map(Figure::parse).forEach(results::put);
        }
        return results;
    }

    private void put(Figure figure) {
        figures.put(List.of(figure.workload(), figure.subject(), figure.metric()), figure);
    }

    public Optional<Figure> find(String workload, String subject, String metric) {
        return Optional.ofNullable(figures.get(List.of(workload, subject, metric)));
    }

    /** Adds the value of the next round. */
    public void add(String workload, String subject, String metric, double value) {
        List<Double> rounds = new ArrayList<>();
        find(workload, subject, metric).ifPresent(earlier -> rounds.addAll(earlier.values()));
        rounds.add(value);
        put(new Figure(workload, subject, metric, false, rounds));
    }

    /** Replaces what the file has for the same workloads and subjects, and keeps its other figures. */
    public void mergeInto(Path file) throws IOException {
        Results merged = read(file);
        for (Figure fresh : figures.values()) {
            merged.figures
                    .values()
                    .removeIf(old -> old.workload().equals(fresh.workload())
                            && old.subject().equals(fresh.subject()));
        }
        merged.figures.putAll(figures);
        List<String> lines = new ArrayList<>(List.of(Figure.HEADER));
        merged.figures.values().forEach(figure -> lines.add(figure.line()));
        Files.createDirectories(file.toAbsolutePath().getParent());
        Files.write(file, lines);
    }

    /** A Markdown table with a column for each subject. */
    public String table() {
        List<String> subjects =
                figures.values().stream().map(Figure::subject).distinct().toList();
        Set<String> rows = new LinkedHashSet<>();
        rows.add("| Workload | Metric | " + String.join(" | ", subjects) + " |");
        rows.add("|---|---|" + "---:|".repeat(subjects.size()));
        for (Figure figure : figures.values()) {
            String cells = subjects.stream()
                    .map(subject -> find(figure.workload(), subject, figure.metric()))
                    .map(found -> found.map(cell -> cell.show(Figure::number)).orElse(""))
                    .collect(Collectors.joining(" | "));
            rows.add("| " + figure.workload() + " | " + figure.metric() + " | " + cells + " |");
        }
        return String.join("\n", rows);
    }
}

package io.pharos.bench.results;

import com.google.common.math.Quantiles;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One metric of one subject in one workload.
 *
 * @param isSummary whether the rounds are lost, so that only the published, rounded numbers remain
 * @param values of each round; for a summary, the median and any minimum and maximum
 */
public record Figure(String workload, String subject, String metric, boolean isSummary, List<Double> values) {
    static final String HEADER =
            "workload\tsubject\tmetric\tkind\tvalues (of each round; of a summary: median, min, max)";

    public double median() {
        return Quantiles.median().compute(values);
    }

    /** The median, and the range if there are several values. */
    public String show(Function<Double, String> number) {
        String range =
                " (" + number.apply(Collections.min(values)) + " to " + number.apply(Collections.max(values)) + ")";
        return number.apply(median()) + (values.size() == 1 ? "" : range);
    }

    public static String number(double value) {
        return String.format(Locale.ROOT, value < 100 ? "%.2f" : "%,.0f", value);
    }

    String line() {
        String numbers = values.stream()
                .map(value -> String.format(Locale.ROOT, "%.4f", value).replaceAll("\\.?0+$", ""))
                .collect(Collectors.joining(" "));
        return String.join("\t", workload, subject, metric, isSummary ? "summary" : "rounds", numbers);
    }

    static Figure parse(String line) {
        String[] columns = line.split("\t", -1);
        if (columns.length != 5 || !columns[3].matches("summary|rounds")) {
            throw new IllegalArgumentException("the line [" + line + "] must have the columns " + HEADER);
        }
        List<Double> values =
                Stream.of(columns[4].split(" ", -1)).map(Double::valueOf).toList();
        return new Figure(columns[0], columns[1], columns[2], columns[3].equals("summary"), values);
    }
}

package io.pharos.interop.peer;

import java.util.Arrays;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Normalizes a tool's output for comparison: it sorts lines, replaces addresses with names, and masks everything that
 * differs between two runs against one server.
 */
public final class Printed {
    private static final Pattern LIST = Pattern.compile("\\[([^\\]]*)]");

    private final Map<String, String> names;

    /** Takes the names that replace the expected addresses and directories. */
    public Printed(Map<String, String> names) {
        this.names = Map.copyOf(names);
    }

    /**
     * The text in its normal form.
     *
     * @param measured whether its numbers are measurements, in which case their values and the number of such lines are
     *     ignored
     */
    public String normal(String text, boolean measured) {
        Stream<String> lines = text.lines()
                .map(this::named)
                .map(line -> line.replaceAll("\\b[0-9a-fA-F.:]+@\\d+(#\\d+)?", "CLIENT"))
                .map(line -> line.replaceAll("\\$\\$Lambda\\S+|(?<=[a-z])@[0-9a-f]{1,8}\\b", "@HASH"))
                .map(line -> line.replaceAll("\\b127\\.0\\.0\\.1:\\d+", "PEER"))
                .map(line -> line.replaceAll("TPS: [0-9.]+", "TPS"))
                .map(line -> line.replaceAll("[0-9A-F]{32,}", "ID"))
                .map(line -> line.replaceAll("\\b[1-4]\\d{12}\\b", "MILLIS"))
                .map(line -> line.replaceAll("\\b2\\d{3}-\\d\\d-\\d\\d[ #]\\d\\d:\\d\\d:\\d\\d([,.:]\\d{3})?", "TIME"))
                .map(line ->
                        measured ? line.replaceAll("(?<!CODE: |CODE: \\d{1,4}|\\d)[-+]?[0-9][0-9.,:E-]*", "N") : line)
                // The unit depends on the measured value too.
                .map(line -> measured ? line.replaceAll("\\bN ([KMGT]i)?B\\b", "N BYTES") : line)
                .map(line -> line.replaceAll(" +", " "))
                // Pharos names the refused keys as well.
                .map(line -> line.replaceAll("(config in black list\\.) Keys:.*", "$1"))
                .map(Printed::sortedLists)
                .sorted();
        return (measured ? lines.distinct() : lines).collect(Collectors.joining("\n"));
    }

    /** Returns the error messages without their stack frames. */
    public String causes(String errors) {
        return normal(
                errors.lines()
                        .filter(line -> line.contains("Exception") || line.contains("CODE:"))
                        .collect(Collectors.joining("\n")),
                true);
    }

    /** Like {@link #causes}, but without the server's remarks. */
    public String codes(String errors) {
        return causes(errors).replaceAll("DESC: [^\n]*", "DESC");
    }

    private String named(String line) {
        String named = line;
        for (Map.Entry<String, String> name : names.entrySet()) {
            named = named.replace(name.getKey(), name.getValue());
        }
        return named;
    }

    /** Queues come in the order of the tool's hash tables. */
    private static String sortedLists(String line) {
        return line.startsWith("{\"result\"")
                ? LIST.matcher(line)
                        .replaceAll(list -> Arrays.stream(list.group(1).split("(?<=}),", -1))
                                .sorted()
                                .collect(Collectors.joining(",", "[", "]")))
                : line;
    }
}

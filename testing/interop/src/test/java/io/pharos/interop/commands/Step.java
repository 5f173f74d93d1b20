package io.pharos.interop.commands;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A line of a scenario. The start of {@code scenarios.txt} explains its forms.
 *
 * @param fails whether the exit code is not 0
 */
record Step(String line, boolean fails, String input, List<String> words, boolean inBackground) {
    private static final Pattern FORM = Pattern.compile("(! )?(?:seq (\\d+) (\\d+) \\| |echo (\\S+) \\| )?(.+?)( &)?");
    private static final Pattern WORD = Pattern.compile("'([^']*)'|(\\S+)");

    /** The commands and verbs that change nothing, and so can be repeated until the servers have settled. */
    private static final Set<String> QUERIES = Set.of(
            "list",
            "describe",
            "find",
            "trace",
            "status",
            "get",
            "check",
            "denials",
            "export",
            "cluster",
            "doctor",
            "explain");

    static Step parse(String line) {
        Matcher parts = FORM.matcher(line);
        if (!parts.matches()) {
            throw new IllegalArgumentException("not a step: " + line);
        }
        String input = parts.group(2) == null
                ? Objects.requireNonNullElse(parts.group(4), "")
                : IntStream.rangeClosed(Integer.parseInt(parts.group(2)), Integer.parseInt(parts.group(3)))
                        .mapToObj(number -> number + "\n")
                        .collect(Collectors.joining());
        List<String> words = WORD.matcher(parts.group(5))
                .results()
                .map(word -> Objects.requireNonNullElse(word.group(1), word.group()))
                .toList();
        return new Step(line, parts.group(1) != null, input, words, parts.group(6) != null);
    }

    /** False for a step that the test performs itself. */
    boolean isCommand() {
        return !words.get(0).startsWith("@");
    }

    boolean isQuery() {
        return words.stream().limit(2).anyMatch(QUERIES::contains);
    }
}

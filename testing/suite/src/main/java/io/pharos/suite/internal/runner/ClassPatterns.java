package io.pharos.suite.internal.runner;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Selects classes by patterns in Surefire's form, separated by commas. A pattern matches the end of a class's path, as in
 * {@code io/pharos/store/*Test}. It can end in {@code #method*+other}, and {@code !} before it excludes its classes.
 */
final class ClassPatterns {
    private final List<String> patterns;

    ClassPatterns(String patterns) {
        this.patterns = List.of(patterns.split(",", -1));
    }

    /** A regular expression for the selected methods of a class, or empty if the class is not selected. */
    Optional<String> methodsOf(String className) {
        if (patterns.stream()
                .anyMatch(pattern -> pattern.startsWith("!") && matches(pattern.substring(1), className))) {
            return Optional.empty();
        }
        return patterns.stream()
                .filter(pattern -> matches(pattern, className))
                .findFirst()
                .map(pattern -> pattern.contains("#") ? pattern.substring(pattern.indexOf('#') + 1) : "*")
                .map(globs -> Stream.of(globs.split("\\+", -1))
                        .map(ClassPatterns::toExpression)
                        .collect(Collectors.joining("|")));
    }

    private static boolean matches(String pattern, String className) {
        String glob = pattern.replaceFirst("#.*", "").replaceFirst("\\.java$", "");
        return className.replace('.', '/').matches("(.*/)?" + toExpression(glob));
    }

    private static String toExpression(String glob) {
        return Pattern.compile("\\*\\*/|\\*\\*|\\*|[^\\w/]").matcher(glob).replaceAll(part -> switch (part.group()) {
            case "**/" -> "(.*/)?";
            case "**" -> ".*";
            case "*" -> "[^/]*";
            default -> "\\\\$0";
        });
    }
}

package io.pharos.interop.commands;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A script that starts on an empty cluster.
 *
 * @param wrongResult what the release got wrong, so that the script is not compared; null for nothing
 */
record Scenario(String title, @Nullable String wrongResult, List<Step> steps) {
    private static final String WRONG = "wrong in the release: ";

    static List<Scenario> read(Path file) throws IOException {
        return Stream.of(Files.readString(file).split("(?m)^== ", -1))
                .skip(1)
                .map(Scenario::parse)
                .toList();
    }

    private static Scenario parse(String text) {
        List<String> lines = text.lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .toList();
        boolean isWrong = lines.get(1).startsWith(WRONG);
        return new Scenario(
                lines.getFirst(),
                isWrong ? lines.get(1).substring(WRONG.length()) : null,
                lines.stream().skip(isWrong ? 2 : 1).map(Step::parse).toList());
    }
}

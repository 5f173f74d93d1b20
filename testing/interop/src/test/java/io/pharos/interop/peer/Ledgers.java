package io.pharos.interop.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads the ledgers of agents. Tests poll them, so each line is parsed only once. */
final class Ledgers {
    private record Parsed(String text, List<List<String>> lines) {}

    private final Map<Path, Parsed> parsed = new HashMap<>();

    /** The words of each whole line; none if there is no file yet. */
    synchronized List<List<String>> read(Path file) {
        if (!Files.exists(file)) {
            return List.of();
        }
        try {
            String text = Files.readString(file);
            String complete = text.substring(0, text.lastIndexOf('\n') + 1);
            Parsed before = parsed.get(file);
            if (before == null || !complete.startsWith(before.text())) {
                before = new Parsed("", List.of());
            }
            List<List<String>> lines = new ArrayList<>(before.lines());
            for (String line :
                    complete.substring(before.text().length()).lines().toList()) {
                lines.add(Arrays.stream(line.split(" ", -1))
                        .map(word -> URLDecoder.decode(word, UTF_8))
                        .toList());
            }
            parsed.put(file, new Parsed(complete, lines));
            return Collections.unmodifiableList(lines);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }
}

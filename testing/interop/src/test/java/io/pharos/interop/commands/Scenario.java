package io.pharos.interop.commands;

import io.pharos.interop.peer.PreviousBuild;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * A script that starts on an empty cluster.
 *
 * @param corrected the releases whose result was wrong, each with that result
 */
record Scenario(String title, Map<PreviousBuild, String> corrected, List<Step> steps) {
    static List<Scenario> read(Path file) throws IOException {
        List<Scenario> scenarios = new ArrayList<>();
        for (String line : Files.readAllLines(file)) {
            if (line.startsWith("== ")) {
                scenarios.add(new Scenario(line.substring(3), new EnumMap<>(PreviousBuild.class), new ArrayList<>()));
            } else if (!line.isBlank() && !line.startsWith("#")) {
                scenarios.get(scenarios.size() - 1).add(line);
            }
        }
        return scenarios;
    }

    private void add(String line) {
        if (!line.startsWith("wrong in ")) {
            steps.add(Step.parse(line));
            return;
        }
        String[] parts = line.substring("wrong in ".length()).split(": ", 2);
        if (parts.length < 2 || parts[1].isBlank()) {
            throw new IllegalArgumentException("name the wrong result: " + line);
        }
        corrected.put(PreviousBuild.valueOf(parts[0]), parts[1]);
    }
}

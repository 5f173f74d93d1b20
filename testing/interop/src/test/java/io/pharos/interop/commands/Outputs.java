package io.pharos.interop.commands;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Compares what a script reads from standard output: the lines of messages, and the members of JSON. New members are allowed. */
final class Outputs {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** The members that hold a wording, a measurement, a version or a random value. Only their presence is compared. */
    private static final Pattern VARYING = Pattern.compile(
            "detail|problems?|remedy|reason|summary|recallHandle|__SHARDINGKEY|revision|connection|version|featureLevel"
                    + "|nextCursor|commitLogOffset|seconds|.*(Millis|Seconds|PerSecond|Bytes|Percent)");

    /** Addresses, message ids and times, which differ between two clusters. */
    private static final Pattern GENERATED =
            Pattern.compile("127\\.0\\.0\\.1:\\d+|\\p{XDigit}{32,}|\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z|\\b\\d{13}\\b");

    private final List<String> differences = new ArrayList<>();

    private Outputs() {}

    static List<String> differences(String released, String current) throws JsonProcessingException {
        Outputs outputs = new Outputs();
        List<String> expected = released.lines().toList();
        List<String> actual = current.lines().toList();
        if (expected.size() != actual.size()) {
            return List.of("printed " + actual + " instead of " + expected);
        }
        for (int i = 0; i < expected.size(); i++) {
            if (expected.get(i).startsWith("{")) {
                outputs.compare("", JSON.readTree(expected.get(i)), JSON.readTree(actual.get(i)));
            } else {
                outputs.compareText("line " + (i + 1), expected.get(i), actual.get(i));
            }
        }
        return outputs.differences;
    }

    private void compare(String path, JsonNode expected, JsonNode actual) {
        if (expected.isObject() && actual.isObject()) {
            expected.properties().forEach(member -> {
                String name = member.getKey();
                if (!actual.has(name)) {
                    differences.add(path + "." + name + " is missing");
                } else if (!VARYING.matcher(name).matches()) {
                    compare(path + "." + name, member.getValue(), actual.get(name));
                }
            });
        } else if (expected.isArray() && actual.isArray() && expected.size() == actual.size()) {
            for (int i = 0; i < expected.size(); i++) {
                compare(path + "[" + i + "]", expected.get(i), actual.get(i));
            }
        } else {
            compareText(path, expected.toString(), actual.toString());
        }
    }

    private void compareText(String place, String expected, String actual) {
        if (!GENERATED
                .matcher(expected)
                .replaceAll("?")
                .equals(GENERATED.matcher(actual).replaceAll("?"))) {
            differences.add(place + " is " + actual + " instead of " + expected);
        }
    }
}

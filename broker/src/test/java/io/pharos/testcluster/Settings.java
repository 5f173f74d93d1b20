package io.pharos.testcluster;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Converts settings to and from the form {@code key=value}, which this package uses. */
public final class Settings {
    private Settings() {}

    /** The last value of a key counts. */
    public static Map<String, String> parse(List<String> settings) {
        Map<String, String> values = new LinkedHashMap<>();
        for (String setting : settings) {
            int separator = setting.indexOf('=');
            if (separator < 0) {
                throw new IllegalArgumentException("the setting '" + setting + "' is not key=value");
            }
            values.put(setting.substring(0, separator), setting.substring(separator + 1));
        }
        return values;
    }

    public static String[] of(Map<String, String> values) {
        return values.entrySet().stream()
                .map(entry -> entry.getKey() + "=" + entry.getValue())
                .toArray(String[]::new);
    }

    /** Converts keys and values that alternate. */
    public static String[] ofPairs(String... keysAndValues) {
        if (keysAndValues.length % 2 != 0) {
            throw new IllegalArgumentException("the last key has no value: " + List.of(keysAndValues));
        }
        return IntStream.range(0, keysAndValues.length / 2)
                .mapToObj(pair -> keysAndValues[2 * pair] + "=" + keysAndValues[2 * pair + 1])
                .toArray(String[]::new);
    }
}

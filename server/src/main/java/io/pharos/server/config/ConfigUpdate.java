package io.pharos.server.config;

import io.pharos.protocol.frame.Quoted;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A run-time update, split into accepted and rejected entries. A faulty entry does not affect the others. */
final class ConfigUpdate {
    private static final int MAX_PROBLEMS_SHOWN = 10;

    private final Map<ConfigKey<?>, Object> accepted = new LinkedHashMap<>();
    private final List<String> problems = new ArrayList<>();
    private final Settings current;

    /** {@code validator} throws {@link IllegalArgumentException} for settings that cannot be used. */
    ConfigUpdate(Map<String, String> entries, Settings current, Function<Settings, ?> validator) {
        this.current = current;
        entries.forEach(this::parse);
        // Some values are valid only together, so single entries are tried only if the whole fails.
        if (validate(validator) != null) {
            Map<ConfigKey<?>, Object> candidates = new LinkedHashMap<>(accepted);
            accepted.clear();
            candidates.forEach((key, value) -> {
                accepted.put(key, value);
                String problem = validate(validator);
                if (problem != null) {
                    accepted.remove(key);
                    problems.add("key " + key + ": " + problem);
                }
            });
        }
    }

    Map<ConfigKey<?>, Object> accepted() {
        return accepted;
    }

    /** The remark of the error response; null if nothing was rejected. */
    @Nullable
    String failure() {
        if (problems.isEmpty()) {
            return null;
        }
        int shown = Math.min(problems.size(), MAX_PROBLEMS_SHOWN);
        return (accepted.isEmpty()
                        ? "config update refused, nothing changed: "
                        : "config update applied only to " + accepted.keySet() + "; refused: ")
                + String.join("; ", problems.subList(0, shown))
                + (shown < problems.size() ? "; and " + (problems.size() - shown) + " more" : "");
    }

    private void parse(String name, String text) {
        ConfigKey<?> key = current.catalog().find(name);
        if (key == null) {
            problems.add(current.catalog().unknown(name, ""));
        } else if (key.use() == ConfigKey.Use.LIVE) {
            parseLive(key, text);
        } else if (key.isSecret() || !text.trim().equals(String.valueOf(current.get(key)))) {
            problems.add("key " + name + " cannot change at run time"
                    + (key.use() == ConfigKey.Use.START ? ", set it in the file and restart" : ", it has no effect"));
        }
    }

    private void parseLive(ConfigKey<?> key, String text) {
        String entry = "key " + key + " value [" + Quoted.bounded(text) + "]: ";
        if (text.trim().chars().anyMatch(c -> c == '\\' || Character.isISOControl(c))) {
            problems.add(entry + "it must not contain backslashes or control characters");
            return;
        }
        try {
            accepted.put(key, key.parse(text));
        } catch (IllegalArgumentException invalid) {
            problems.add(entry + invalid.getMessage());
        }
    }

    private @Nullable String validate(Function<Settings, ?> validator) {
        try {
            Object unused = validator.apply(current.with(accepted));
            return null;
        } catch (IllegalArgumentException invalid) {
            return Quoted.bounded(String.valueOf(invalid.getMessage()));
        }
    }
}

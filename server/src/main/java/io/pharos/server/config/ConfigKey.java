package io.pharos.server.config;

import java.math.BigInteger;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The declaration of one configuration key: its name, its valid values and its effect. Immutable; equality is identity.
 *
 * @param <T> Boolean, Long or String
 */
public final class ConfigKey<T> {
    private final String name;
    private final Class<T> type;
    private final T defaultValue;
    private final Values values;
    private final Use use;
    private final String description;

    private ConfigKey(String name, Class<T> type, T defaultValue, Values values, Use use, String description) {
        this.name = name;
        this.type = type;
        this.defaultValue = defaultValue;
        this.values = values;
        this.use = use;
        this.description = description;
    }

    /** Declares a boolean key. */
    public static ConfigKey<Boolean> flag(String name, boolean defaultValue, Use use, String description) {
        return new ConfigKey<>(name, Boolean.class, defaultValue, Values.of(Form.FREE), use, description);
    }

    /** Declares an integer key with values from {@code min} to {@code max}. */
    public static ConfigKey<Long> number(
            String name, long defaultValue, long min, long max, Use use, String description) {
        return new ConfigKey<>(
                name, Long.class, defaultValue, new Values(Form.FREE, min, max, List.of()), use, description);
    }

    /** Declares a string key. An empty value means none. */
    public static ConfigKey<String> text(String name, String defaultValue, Use use, String description) {
        return new ConfigKey<>(name, String.class, defaultValue, Values.of(Form.FREE), use, description);
    }

    /** Declares a key with a fixed set of values. */
    public static ConfigKey<String> choice(
            String name, String defaultValue, List<String> choices, Use use, String description) {
        Values values = new Values(Form.FREE, 0, 0, List.copyOf(choices));
        return new ConfigKey<>(name, String.class, defaultValue, values, use, description);
    }

    /** Declares a key for a file or directory path. An empty value means none. */
    public static ConfigKey<String> path(String name, String defaultValue, String description) {
        return new ConfigKey<>(name, String.class, defaultValue, Values.of(Form.PATH), Use.PLACE, description);
    }

    /** Declares a string key whose value is never shown. It is empty by default. */
    public static ConfigKey<String> secret(String name, Use use, String description) {
        return new ConfigKey<>(name, String.class, "", Values.of(Form.SECRET), use, description);
    }

    /** The name as written in files. */
    public String name() {
        return name;
    }

    /** The default value. An empty string means none. */
    public T defaultValue() {
        return defaultValue;
    }

    /** Whether and when a setting has an effect. */
    public Use use() {
        return use;
    }

    /** What the key does, in one sentence. */
    public String sentence() {
        return description;
    }

    /** Whether the value must never be shown. */
    public boolean isSecret() {
        return values.form() == Form.SECRET;
    }

    /** Describes the valid values, for error messages and reference pages. */
    public String range() {
        if (type == Boolean.class) {
            return "true or false";
        }
        if (type == Long.class) {
            return "a whole number from " + values.min() + " to " + values.max();
        }
        if (values.form() == Form.PATH) {
            return "a path";
        }
        return values.choices().isEmpty() ? "a text" : "one of " + String.join(", ", values.choices());
    }

    /**
     * Parses a value.
     *
     * @throws IllegalArgumentException if it is not in {@link #range()}, which the message states
     */
    public T parse(String text) {
        String trimmed = text.trim();
        if (type == Boolean.class) {
            String lower = trimmed.toLowerCase(Locale.ROOT);
            if (!lower.equals("true") && !lower.equals("false")) {
                throw new IllegalArgumentException("it must be " + range());
            }
            return type.cast(Boolean.valueOf(lower));
        }
        if (type == Long.class) {
            return type.cast(parseNumber(trimmed));
        }
        if (values.form() == Form.PATH) {
            checkPath(trimmed);
        }
        if (!values.choices().isEmpty() && !values.choices().contains(trimmed)) {
            throw new IllegalArgumentException("it must be " + range());
        }
        return type.cast(trimmed);
    }

    boolean isText() {
        return type == String.class && values.choices().isEmpty();
    }

    boolean isPath() {
        return values.form() == Form.PATH;
    }

    /** The nearest bound for a number out of range, or the choice that differs only in case; otherwise null. */
    @Nullable
    String nearestValid(String text) {
        if (type == Boolean.class) {
            return "false"; // Apache RocketMQ reads anything but "true" as false.
        }
        if (type == Long.class && text.matches("[-+]?[0-9]+")) {
            return new BigInteger(text)
                    .max(BigInteger.valueOf(values.min()))
                    .min(BigInteger.valueOf(values.max()))
                    .toString();
        }
        return values.choices().stream()
                .filter(text::equalsIgnoreCase)
                .findFirst()
                .orElse(null);
    }

    T cast(Object value) {
        return type.cast(value);
    }

    private Long parseNumber(String text) {
        try {
            long number = Long.parseLong(text);
            if (number >= values.min() && number <= values.max()) {
                return number;
            }
        } catch (NumberFormatException notANumber) {
            throw new IllegalArgumentException("it must be " + range(), notANumber);
        }
        throw new IllegalArgumentException("it must be " + range());
    }

    private static void checkPath(String text) {
        try {
            Path unused = Path.of(text);
        } catch (InvalidPathException noPath) {
            throw new IllegalArgumentException(
                    "it must be a path; the system or its locale (LANG) has no such characters", noPath);
        }
    }

    @Override
    public String toString() {
        return name;
    }

    /** The constraints on a value besides its type. */
    private record Values(Form form, long min, long max, List<String> choices) {
        static Values of(Form form) {
            return new Values(form, 0, 0, List.of());
        }
    }

    private enum Form {
        FREE,
        PATH,
        SECRET
    }

    /** Whether and when a setting has an effect. */
    public enum Use {
        /** At once when it is updated over the network, and from the file at the next start. */
        LIVE,
        /** At the next start. */
        START,
        /** At the next start. A run-time update is rejected as blacklisted, because the key names a location. */
        PLACE,
        /** Never. The key exists in Apache RocketMQ, so this server accepts and reports it. */
        NONE,
        /**
         * Never. Like {@link #NONE}, but for a key of Apache RocketMQ's outbound client, which it does not report
         * either.
         */
        HIDDEN
    }
}

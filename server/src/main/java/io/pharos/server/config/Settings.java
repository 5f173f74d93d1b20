package io.pharos.server.config;

import io.pharos.protocol.frame.Quoted;
import io.pharos.remoting.access.AddressList;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All settings of one server. Immutable; an update creates a new instance. Subclasses add accessors for the server's
 * own keys.
 */
public class Settings {
    private final KeyCatalog catalog;
    private final Map<ConfigKey<?>, Object> values;
    private final Map<String, String> extras;
    private final List<String> remarks;

    Settings(KeyCatalog catalog, Map<ConfigKey<?>, Object> values, Map<String, String> extras, List<String> remarks) {
        this.catalog = catalog;
        this.values = Map.copyOf(values);
        this.extras = Map.copyOf(extras);
        this.remarks = List.copyOf(remarks);
    }

    /** Copies the settings. */
    protected Settings(Settings settings) {
        this.catalog = settings.catalog;
        this.values = settings.values;
        this.extras = settings.extras;
        this.remarks = settings.remarks;
    }

    /** The catalog of the keys. */
    public final KeyCatalog catalog() {
        return catalog;
    }

    /** The value of a key, its default when it was not set. */
    public final <T> T get(ConfigKey<T> key) {
        Object value = values.get(key);
        return value == null ? key.defaultValue() : key.cast(value);
    }

    /** The value of a numeric key whose range fits into an int. */
    public final int whole(ConfigKey<Long> key) {
        return Math.toIntExact(get(key));
    }

    /** Whether a key was set explicitly, even to its default. */
    public final boolean isSet(ConfigKey<?> key) {
        return values.containsKey(key);
    }

    /** One sentence per key that is unknown or has no effect, for the startup log. */
    public final List<String> remarks() {
        return remarks;
    }

    /**
     * The address list of a key; null for all addresses.
     *
     * @throws IllegalArgumentException naming an invalid entry. This cannot happen after the configuration was
     *     validated
     */
    public final @Nullable AddressList addresses(ConfigKey<String> key) {
        String text = get(key);
        return text.equals("*") ? null : AddressList.parse(text);
    }

    /** The names that a key holds, separated by semicolons. */
    public final Set<String> names(ConfigKey<String> key) {
        return items(key).collect(Collectors.toUnmodifiableSet());
    }

    /** The semicolon-separated items of a key, in order and without duplicates. */
    public final List<String> list(ConfigKey<String> key) {
        return items(key).distinct().toList();
    }

    /** The absolute path of the file or directory that a key names. */
    public final Path place(ConfigKey<String> key) {
        return Path.of(get(key)).toAbsolutePath().normalize();
    }

    /**
     * All settings as sorted {@code key=value} lines that end in LF, which is how Apache RocketMQ returns its
     * configuration. Keys without a value are omitted, as they are there, and so are secrets.
     */
    public final String printed() {
        SortedMap<String, String> lines = new TreeMap<>(extras);
        // Apache RocketMQ's 4.x tools fail without this key.
        lines.put(SettingsReader.USE_TLS, String.valueOf(get(ServerKeys.TLS_ENABLE)));
        for (ConfigKey<?> key : catalog.all()) {
            boolean shown = key.use() != ConfigKey.Use.HIDDEN || values.containsKey(key);
            String value = String.valueOf(get(key));
            if (shown && !value.isEmpty() && !key.isSecret()) {
                lines.put(key.name(), value);
            }
        }
        return lines(lines);
    }

    /** {@code key=value} lines in the order of a map, each ended by LF. */
    static String lines(Map<String, ?> entries) {
        StringBuilder text = new StringBuilder();
        entries.forEach(
                (key, value) -> text.append(key).append('=').append(value).append('\n'));
        return text.toString();
    }

    final Settings with(Map<ConfigKey<?>, Object> changes) {
        Map<ConfigKey<?>, Object> changed = new HashMap<>(values);
        changed.putAll(changes);
        return new Settings(catalog, changed, extras, remarks);
    }

    /** These settings with further keys, which take the values that were read as those of unknown keys. */
    final Settings declaring(List<ConfigKey<?>> keys) {
        Map<ConfigKey<?>, Object> known = new HashMap<>(values);
        Map<String, String> unknown = new HashMap<>(extras);
        List<String> remaining = new ArrayList<>(remarks);
        for (ConfigKey<?> key : keys) {
            if (SecuritySettings.looksSecret(key.name())) {
                // The value of such a key is dropped while the key is unknown.
                throw new IllegalArgumentException(key.name() + " looks like a secret; add it to the catalog instead");
            }
            String text = unknown.remove(key.name());
            if (text != null) {
                known.put(key, parse(key, text));
                remaining.removeIf(remark -> remark.startsWith("unknown key [" + key.name() + "]"));
            }
        }
        return new Settings(catalog.with(keys), known, unknown, remaining);
    }

    private static Object parse(ConfigKey<?> key, String text) {
        try {
            return key.parse(text);
        } catch (IllegalArgumentException invalid) {
            throw new IllegalArgumentException(
                    key.name() + "=[" + Quoted.bounded(text) + "]: " + invalid.getMessage(), invalid);
        }
    }

    private Stream<String> items(ConfigKey<String> key) {
        return Stream.of(get(key).split(";", -1)).map(String::trim).filter(item -> !item.isEmpty());
    }
}

package io.pharos.server.config;

import io.pharos.base.internal.NearestName;
import io.pharos.protocol.frame.Quoted;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** All keys that one kind of server knows, by name. Immutable. */
public final class KeyCatalog {
    private static final int MAX_TYPOS = 3;

    private final String server;
    private final Map<String, ConfigKey<?>> byName;

    private KeyCatalog(String server, Map<String, ConfigKey<?>> byName) {
        this.server = server;
        this.byName = Collections.unmodifiableMap(byName);
    }

    /**
     * Collects the keys of a server: those of {@link ServerKeys} and its own.
     *
     * @param server the server's name in error messages, such as {@code name server}
     * @param declaring the class whose public constants are the server's own keys
     * @param unused further keys, which have no effect
     * @throws IllegalArgumentException when two keys have one name
     */
    public static KeyCatalog of(String server, Class<?> declaring, List<ConfigKey<?>> unused) {
        Map<String, ConfigKey<?>> byName = new LinkedHashMap<>();
        addConstants(ServerKeys.class, byName);
        addConstants(declaring, byName);
        unused.forEach(key -> add(key, byName));
        return new KeyCatalog(server, byName);
    }

    /** This catalog with further keys. */
    KeyCatalog with(List<ConfigKey<?>> keys) {
        Map<String, ConfigKey<?>> all = new LinkedHashMap<>(byName);
        keys.forEach(key -> add(key, all));
        return new KeyCatalog(server, all);
    }

    /** The server's name in error messages. */
    public String server() {
        return server;
    }

    /** The key of a name; null when there is none. */
    public @Nullable ConfigKey<?> find(String name) {
        return byName.get(name);
    }

    /** All keys, in the order of their declaration. */
    public Collection<ConfigKey<?>> all() {
        return byName.values();
    }

    /** Describes an unknown key, and suggests the one that was probably meant. */
    String unknown(String name, String where) {
        return "unknown key [" + Quoted.bounded(name) + "]" + where
                + NearestName.of(name, byName.keySet(), MAX_TYPOS)
                        .map(nearest -> ", did you mean " + nearest + "?" + unitOf(nearest))
                        .orElse("");
    }

    /** A time that was written for a misspelt key is often in seconds. */
    private String unitOf(String name) {
        ConfigKey<?> key = byName.get(name);
        return key != null && key.sentence().startsWith("Milliseconds") ? " Its unit is milliseconds." : "";
    }

    private static void addConstants(Class<?> declaring, Map<String, ConfigKey<?>> byName) {
        for (Field field : declaring.getFields()) {
            if (Modifier.isStatic(field.getModifiers()) && field.getType() == ConfigKey.class) {
                try {
                    add((ConfigKey<?>) field.get(null), byName);
                } catch (IllegalAccessException notPublic) {
                    throw new IllegalArgumentException(declaring + " must be public", notPublic);
                }
            }
        }
    }

    private static void add(ConfigKey<?> key, Map<String, ConfigKey<?>> byName) {
        if (byName.put(key.name(), key) != null) {
            throw new IllegalArgumentException("declared twice: " + key.name());
        }
    }
}

package io.pharos.server.config;

import java.util.List;

/** The keys of a server that exists only in tests. */
public final class TestKeys {
    public static final ConfigKey<String> FILE = ConfigKey.path("file", "", "The file given by -c.");
    public static final ConfigKey<Long> LEAST = ConfigKey.number("least", 1, 0, 100, ConfigKey.Use.LIVE, "At least.");
    public static final ConfigKey<Long> MOST = ConfigKey.number("most", 10, 0, 100, ConfigKey.Use.LIVE, "At most.");
    public static final ConfigKey<Boolean> FIXED = ConfigKey.flag("fixed", true, ConfigKey.Use.START, "Fixed.");

    static final KeyCatalog ALL = KeyCatalog.of(
            "test server", TestKeys.class, List.of(ConfigKey.text("old", "x", ConfigKey.Use.NONE, "No longer used.")));

    private TestKeys() {}
}

package io.pharos.broker.config;

import static io.pharos.server.config.ConfigKey.flag;
import static io.pharos.server.config.ConfigKey.number;
import static io.pharos.server.config.ConfigKey.text;

import io.pharos.server.config.ConfigKey;
import io.pharos.server.config.ConfigKey.Use;
import io.pharos.server.config.Settings;
import io.pharos.store.object.ObjectStores;
import java.net.URL;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The broker's keys for tiered storage. */
public final class TierKeys {
    /** As the URL, makes the master forget the tier. */
    public static final String OFF = "off";

    public static final ConfigKey<String> URL = text(
            "tieredStoreUrl",
            "",
            Use.PLACE,
            "The location of tiered storage: file:///DIRECTORY or s3://BUCKET/PREFIX, the same on all replicas. off gives it up, with its messages.");
    public static final ConfigKey<Long> WINDOW_SECONDS = number(
            "tieredWindowSeconds", 900, 1, 86_400, Use.START, "The longest time that a message waits for its upload.");
    public static final ConfigKey<Long> LOCAL_BYTES = number(
            "tieredLocalBytes",
            0,
            0,
            Long.MAX_VALUE,
            Use.START,
            "Uploaded segments are deleted while the commit log is larger than this; 0 leaves it to fileReservedTime and the disk limits.");
    public static final ConfigKey<Boolean> BACKUP = flag(
            "tieredBackup",
            false,
            Use.START,
            "Also uploads the broker's state, so that pharos restore can rebuild the broker.");

    public static final List<ConfigKey<?>> ALL = List.of(URL, WINDOW_SECONDS, LOCAL_BYTES, BACKUP);

    private TierKeys() {}

    /** Whether the settings name an object store. */
    public static boolean isConfigured(Settings config) {
        return !config.get(URL).isEmpty() && !config.get(URL).equals(OFF);
    }

    /** What is wrong with these keys, a sentence each. */
    public static List<String> problems(Settings config) {
        if (!isConfigured(config)) {
            return Stream.of(config.get(BACKUP) ? BACKUP : null, config.get(LOCAL_BYTES) > 0 ? LOCAL_BYTES : null)
                    .filter(Objects::nonNull)
                    .map(key -> key + " needs tiered storage; set tieredStoreUrl, or remove the key")
                    .toList();
        }
        try {
            ObjectStores.check(config.get(URL), S3Keys.settings(config));
            return List.of();
        } catch (IllegalArgumentException invalid) {
            return List.of(URL + ": " + invalid.getMessage());
        }
    }
}
